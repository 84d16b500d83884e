"""Scripts get the numbers and times of a real cluster, and a notice for what would go wrong there."""
import csv
import unittest

from command_line import INIT, CommandLineTest

GLOO = INIT.replace("nccl", "gloo")
SPAWNED = """import random, numpy, torch.multiprocessing as mp
def gathered(rank, value):
    dist.init_process_group('gloo', rank=rank, world_size=2)
    dist.all_gather_object(values := [None, None], value)
    return values
"""


class Fidelity(CommandLineTest):
    def assert_notices(self, report, *expected):
        self.assertEqual(len(report["notices"]), len(expected), report["notices"])
        for line, words in expected:
            self.assertTrue(any(notice.startswith(f"At script.py:{line}, rank") and words in notice for notice in report["notices"]),
                            (line, words, report["notices"]))

    def test_a_barrier_also_waits_for_the_groups_earlier_collectives(self):
        body = "other = dist.new_group(); dist.all_reduce(x, async_op=True); dist.barrier(%s); assert x[0] == n"
        self.assert_notices(self.launch(body % "", init=GLOO))
        self.assertEqual(self.launch(body % "other", init=GLOO, code=1)["problem"]["kind"], "never_waited")

    def test_messages_that_need_their_tags_get_a_notice_under_nccl(self):
        body = """
        x = x.cuda()
        for order in ((1, 2), (2, 1)):
            works = [dist.irecv(x.clone(), 0, tag=tag) for tag in order] if rank else [dist.isend(x, 1, tag=tag) for tag in (1, 2)]
            for work in works: work.wait()
        """
        self.assert_notices(self.launch(body), (5, "NCCL ignores tags"))
        self.assert_notices(self.launch(body.replace("(2, 1)", "(1, 2)")))
        self.assert_notices(self.launch(body, init=GLOO))

    def test_a_process_that_is_no_rank_may_start_before_the_group(self):
        report = self.launch("""
        import multiprocessing as mp
        class Reader(mp.Process):
            def run(self): self._args[0].send(torch.ones(1).item())
        def train(value):
            dist.init_process_group('gloo')
            dist.all_reduce(x := torch.tensor([value]))
            assert x == 6
        def main():
            queue, (near, far) = mp.Queue(), mp.Pipe()
            helpers = [mp.Process(target=lambda: queue.put(1)), Reader(args=(far,))]
            for helper in helpers: helper.start()
            helpers[0].join()
            train(queue.get() + near.recv())
        if __name__ == '__main__':
            main()
        """, init="", workers=3)
        self.assertEqual((report["world_size"], report["notices"]), (3, []))

    def test_rounds_are_the_longest_chain_of_messages(self):
        for body, rounds in (("rank and dist.recv(x, rank - 1); rank < 7 and dist.send(x, rank + 1)", 7),
                             ("dist.broadcast(x, 0); dist.all_reduce(torch.ones(8))", 3 + 14),
                             ("[w.wait() for w in [(dist.irecv if rank % 2 else dist.isend)(x + 0, rank ^ 1) for _ in range(5)]]", 1)):
            self.assertEqual(self.launch(body, init=GLOO, workers=8)["dependent_rounds"], rounds)

    def test_spawned_ranks_inherit_seeds_from_above_the_guard_and_share_their_arguments(self):
        self.launch("""
        torch.manual_seed(3); numpy.random.seed(3)
        first = torch.rand(1)
        def work(rank, box):
            a, b = gathered(rank, (torch.rand(1).item(), numpy.random.rand(), random.random()))
            assert [x == y for x, y in zip(a, b)] == [True, True, False], (a, b)
            box['draws'][rank] = a[0]
            box['model'].cuda(rank).bias.data += 1
        if __name__ == '__main__':
            second = torch.rand(1)
            torch.manual_seed(4); random.seed(4)
            box = {'draws': torch.zeros(2), 'model': torch.nn.Linear(1, 1)}
            bias = box['model'].bias.item()
            mp.spawn(work, args=(box,), nprocs=2)
            assert box['draws'].eq(second).all() and box['model'].bias.item() == bias
        """, init=SPAWNED)

    def test_processes_take_the_ranks_that_they_ask_for(self):
        report = self.launch("""
        def work(rank):
            time.sleep(rank)
            assert gathered(rank, rank) == [0, 1] and dist.get_rank() == rank
            dist.send(torch.ones(1000), 0) if rank else dist.recv(torch.ones(1000), 1)
        processes = [mp.Process(target=work, args=(rank,)) for rank in (1, 0)]
        [process.start() for process in processes]
        [process.join() for process in processes]
        """, init=SPAWNED)
        self.assertGreater(report["traffic"]["per_rank"][1]["sent"], report["traffic"]["per_rank"][0]["sent"] + 3900)

    def test_gpu_moves_seeds_batch_norm_and_float16(self):
        report = self.launch("""
        import numpy
        from torch import nn
        from torch.utils.checkpoint import checkpoint
        for attempt in ('before the first use of a GPU', 'after it'):
            hosts = [torch.ones(4).chunk(2)[1], torch.from_numpy(numpy.ones(2)), nn.LayerNorm(2).weight.data, next(iter(torch.ones(2, 2)))]
            for host in hosts:
                dist.all_reduce(moved := host.to(rank))
                assert host.eq(1).all() and moved.eq(2).all() and moved.cuda() is moved and not host.is_cuda
        layer = nn.Linear(4, 4).to(rank)
        layer(x.cuda()).sum().backward()
        assert layer.weight.is_cuda and layer.bias.grad.to(rank) is layer.bias.grad

        def agree(value):
            dist.all_gather(both := [value + 0, value + 0], value)
            return torch.equal(*both)
        torch.manual_seed(0); torch.cuda.manual_seed(100 + rank)
        assert agree(torch.rand(8).cuda()) and not agree(torch.rand(8, device='cuda'))
        ones = torch.ones(64, device='cuda', requires_grad=True)
        (kept := checkpoint(nn.functional.dropout, ones, use_reentrant=True)).sum().backward()
        assert torch.equal(kept, ones.grad) and not agree(ones.grad)

        whole = (torch.randn(64, 2) + 2000).requires_grad_()
        own = whole.detach().chunk(2)[rank].cuda().requires_grad_()
        for outputs in (nn.BatchNorm1d(2).double()(whole.double()), nn.SyncBatchNorm(2).cuda()(own)):
            outputs.pow(3).sum().backward()
        assert (own.grad - whole.grad.chunk(2)[rank].cuda()).abs().max() < 0.01

        with torch.autocast('cuda'):
            half = nn.functional.linear(x.cuda(), torch.eye(4).cuda() * (rank + 3))
        parts = [torch.empty(4, dtype=torch.float16, device=rank) for _ in range(2)]
        dist.all_gather(parts, half)
        assert [part[0] for part in parts] == [3, 4]
        dist.recv(parts[1], 0) if rank else dist.send(half, 1)
        assert parts[1][0] == 4 - rank
        """)
        self.assert_notices(report)

    def test_times_and_right_scripts_on_gloo(self):
        report = self.launch("""
        def took(work):
            dist.barrier()
            begin = time.perf_counter_ns()
            work()
            return time.perf_counter_ns() - begin
        y, lstm, up = torch.ones(8, 16, 16), torch.nn.LSTM(16, 64), torch.nn.ConvTranspose1d(16, 64, 3)
        for work in (lambda: torch.einsum('bij,bjk->bik', y, y.repeat(1, 1, 9)), lambda: lstm(y), lambda: up(y)):
            assert took(torch.inference_mode()(work)) == took(torch.no_grad()(work)) > 1000

        def overlapped(handle_of):
            handle = handle_of(dist.all_reduce(torch.ones(250_000), async_op=True))
            time.sleep(0.02)
            handle.wait()
        for handle_of in (lambda work: work.get_future(), lambda work: work.get_future().then(lambda future: future.value())):
            assert took(lambda: overlapped(handle_of)) == 20_000_000
        assert torch.futures.wait_all([dist.all_reduce(x, async_op=True).get_future()])[0][0][0] == 2

        dist.irecv(incoming := torch.zeros(4), 1 - rank)
        torch.cuda.synchronize()
        dist.send(x, 1 - rank)
        assert incoming[0] == 2

        model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(1, 1, bias=False))
        with model.join(divide_by_initial_world_size=False):
            for step in range(1 + rank):
                model.zero_grad()
                model(torch.ones(1, 1) + 2 * rank).sum().backward()
                assert model.module.weight.grad.item() == 2 + step
        """, init=GLOO)
        self.assert_notices(report)

    def test_what_would_go_wrong_on_gloo_gets_a_notice(self):
        report = self.launch("""
        from datetime import timedelta
        dist.new_group([rank])
        dist.all_reduce(torch.ones(2, 3)[:, 0])
        dist.all_reduce(torch.ones(2, 3).t())
        work = dist.all_reduce(x, async_op=True)
        x.numpy()
        x[::2].sum()
        work.wait()
        time.sleep(3 * rank)
        dist.barrier(async_op=True).wait(timedelta(seconds=1))
        handle = dist.isend(x, 1) if rank == 0 else dist.recv(x, 0)
        dist.barrier()
        """, "--record", "a.rondo", init=GLOO)
        self.assert_notices(report, (4, "but rank 1 calls it for rank 1"), (5, "not contiguous"), (8, "before it has called wait()"),
                            (9, "uses a view"), (12, "timeout of 1"), (13, "never calls wait()"))
        self.cli("export", "a.rondo", "--to", "csv", "--table", "spans", "--out", "spans.csv")
        spans = list(csv.DictReader((self.folder / "spans.csv").read_text().splitlines()))
        self.assertIn(("sleep", str(self.folder / "script.py"), "11"), [(span["name"], span["file"], span["line"]) for span in spans])
        self.assertEqual({span["bucket"] for span in spans}, {""})

    def test_what_would_go_wrong_on_nccl_gets_a_notice(self):
        report = self.launch("""
        dist.all_reduce(torch.tensor([x.cuda().sum().item()]))
        dist.all_reduce(x, group=dist.new_group(backend='gloo'))
        dist.all_gather_object([None, None], rank)
        dist.all_reduce(torch.ones(2, 3, device=rank).t())
        dist.recv(x.cuda()) if rank else dist.send(x.cuda(), 1)
        """)
        self.assert_notices(report, (3, "on the CPU"), (6, "not contiguous"), (7, "without a source"))

    def test_a_thread_and_stray_arguments_are_named(self):
        problem = self.launch("""
        import threading
        (thread := threading.Thread(target=lambda: dist.all_reduce(x))).start()
        thread.join()
        """, code=1)["problem"]
        self.assertIn("At script.py:4, rank 0 communicates from another thread", problem["text"])
        self.assertIn("train.py -- --epochs", self.cli("launch", "script.py", "--epochs", 1, code=2).stderr)


if __name__ == "__main__":
    unittest.main()
