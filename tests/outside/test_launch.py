"""Scripts that work: their values, bytes and simulated time."""
import os
import subprocess
import unittest

from command_line import CLUSTER, INIT, PYTHON, ROOT, CommandLineTest, manual_example
from depth import exhaustive_only

TRAINING = """
        import copy
        from torch import nn
        torch.manual_seed(0)
        net = nn.Sequential(*(layer for _ in range(4) for layer in (nn.Linear(96, 96), nn.Tanh()))).cuda()
        alone, inputs = copy.deepcopy(net), torch.randn(n, 2048, 96)
        def train(model, optimiser, batch):
            for step in range(3):
                optimiser.zero_grad()
                loss = model(batch.cuda()).square().mean()
                loss.backward()
                optimiser.step()
                if model is not alone:
                    rondo.log(loss=loss)
        def compare(parameters):
            with __import__('rondo.exercise').exercise.Check.uncharged():
                train(alone, torch.optim.SGD(alone.parameters(), lr=1), inputs.flatten(0, 1))
            assert max((a - b).abs().max() for a, b in zip(parameters, alone.parameters())) < 1e-6"""


class Launch(CommandLineTest):
    def test_ring_has_the_textbook_cost_and_repeats_exactly(self):
        arguments = ["launch", ROOT / "resources/scripts/ring_all_reduce.py", "--workers", 8, *CLUSTER]
        report = self.json(*arguments, "--record", "a.rondo")
        self.assertIn("rank 7 has the sum 28", self.last.stderr)
        self.assertEqual(round(report["seconds"] * 1e9), 3_235_008)
        self.assertEqual([rank["sent"] for rank in report["traffic"]["per_rank"]], [1_835_008] * 8)
        self.assertEqual((report["message_rounds"], report["bottleneck"]["kind"]), (14, "link"))
        self.assertNotIn("model", report["spec"])
        self.assertEqual(self.json("replay", "a.rondo"), report)
        self.assertEqual({**self.json(*arguments), "wall_seconds": 0}, {**report, "wall_seconds": 0})
        self.cli("export", "a.rondo", "--to", "perfetto", "--out", "a.pftrace")
        self.assertIn(b"ring_all_reduce.py:20", (self.folder / "a.pftrace").read_bytes())

    def test_collectives_have_the_right_values_and_times(self):
        self.launch("""
        def took(steps, size, call, *args, **kwargs):
            dist.barrier()
            begin = time.perf_counter_ns()
            call(*args, **kwargs)
            dist.barrier()
            assert time.perf_counter_ns() - begin == steps * (100_000 + size), call
        for dtype in (torch.float32, torch.bfloat16, torch.int64):
            def full(value, count=30):
                return torch.full((count,), value, dtype=dtype)
            size, parts, y = 30 * full(0).element_size(), [full(0) for _ in range(n)], full(rank + 1)
            took(4, size // 3, dist.all_reduce, y); assert y.eq(6).all()
            took(2, size, dist.all_gather, parts, full(rank)); assert [p[0] for p in parts] == [0, 1, 2]
            took(2, size, dist.reduce_scatter, y, parts); assert y.eq(3 * rank).all()
            took(2, size, dist.broadcast, y, 2); assert y.eq(6).all()
            took(2, size, dist.scatter, y, parts if rank == 1 else None, 1); assert y.eq(rank).all()
            took(2, size, dist.reduce, y, 0, dist.ReduceOp.MAX); assert y.eq(rank or 2).all()
            took(2, size, dist.gather, y, parts if rank == 2 else None, 2); assert parts[0][0] == 2 * (rank == 2)
            took(2, size // 3, dist.all_to_all_single, y, full(rank)); assert y[::10].tolist() == [0, 1, 2]
        uneven, matrix, objects = torch.zeros(3), torch.ones(2, 2), [None] * n
        dist.all_to_all_single(uneven, torch.full((3 * rank,), 1.0 * rank), [0, 1, 2], [rank] * 3)
        assert uneven.tolist() == [1, 2, 2]
        ends = dist.new_group([0, 2], backend='gloo')
        if rank != 1:
            dist.all_reduce(matrix[:, 0], group=ends)
            assert matrix.tolist() == [[2, 1], [2, 1]]
        dist.all_gather_object(objects, 'x' * rank)
        assert objects == ['', 'x', 'xx']
        """, workers=3)

    def test_tags_any_source_polling_and_batches(self):
        self.launch("""
        if rank == 0:
            assert [dist.recv(x, tag=7), dist.recv(x, tag=7)] == [2, 1]
        else:
            time.sleep(3 - rank)
            dist.send(x, 0, tag=7)
        works = dist.batch_isend_irecv([dist.P2POp(dist.irecv, x, (rank - 1) % n), dist.P2POp(dist.isend, x * rank, (rank + 1) % n)])
        while not all(work.is_completed() for work in works):
            pass
        assert x[0] == (rank - 1) % n
        """, workers=3)

    def test_ddp_equals_one_worker(self):
        report = self.launch(TRAINING + """
        model = nn.parallel.DistributedDataParallel(net, device_ids=[rank], bucket_cap_mb=0.03)
        train(model, torch.optim.SGD(model.parameters(), lr=1), inputs[rank])
        compare(net.parameters())
        """, "--record", "a.rondo", workers=3)
        self.assertEqual(report["steps"], 3)
        self.assertGreater(report["train_loss"], 0)
        phases = report["phases"]["1"]
        product = 2 * 2048 * 96 * 96 / 100e9
        self.assertAlmostEqual(phases["forward"], 3 * 4 * product, delta=1e-7)
        self.assertAlmostEqual(phases["backward_input"], 3 * 7 * product, delta=1e-7)
        self.assertGreater(phases["update"], 0)

    @exhaustive_only
    def test_example_hides_transfers_and_names_a_straggler(self):
        report = self.json("launch", ROOT / "resources/scripts/ddp.py", "--workers", 2,
                           "--set", 'cluster.overrides=[{"worker": 1, "speed": 0.5}]')
        self.assertEqual((report["bottleneck"]["kind"], report["bottleneck"]["rank"], report["steps"]), ("worker", 1, 10))
        self.assertGreater(report["overlap"][1], 0.4)

    @exhaustive_only
    def test_ddp_options_and_zero_optimiser(self):
        self.launch(TRAINING + """
        from torch.distributed.algorithms.ddp_comm_hooks.default_hooks import allreduce_hook
        from torch.distributed.optim import ZeroRedundancyOptimizer
        start = nn.Sequential(nn.SyncBatchNorm(96), net[0])
        for option in ('find_unused_parameters', 'static_graph', 'gradient_as_bucket_view'):
            alone = nn.Sequential(nn.BatchNorm1d(96), copy.deepcopy(net[0]))
            model = nn.parallel.DistributedDataParallel(copy.deepcopy(start), **{option: True})
            model.register_comm_hook(None, allreduce_hook)
            train(model, ZeroRedundancyOptimizer(model.parameters(), torch.optim.SGD, lr=1), inputs[rank])
            compare(model.parameters())
        """)

    @exhaustive_only
    def test_fsdp2_dtensor_and_pipelining(self):
        if subprocess.run([PYTHON, "-c", "from torch.distributed.fsdp import fully_shard"], capture_output=True).returncode:
            self.skipTest("needs PyTorch 2.6 or later")
        self.launch(TRAINING + """
        from torch.distributed.fsdp import fully_shard
        from torch.distributed.pipelining import PipelineStage, Schedule1F1B
        from torch.distributed.tensor.parallel import ColwiseParallel, RowwiseParallel, parallelize_module
        split = parallelize_module(copy.deepcopy(net), dist.init_device_mesh('cuda', (n,)),
                                   {'0': ColwiseParallel(), '2': RowwiseParallel()})
        assert (split(inputs[0]) - net(inputs[0])).abs().max() < 1e-6
        from torch.distributed.tensor import Replicate, Shard, distribute_tensor
        heads, mask, mesh = torch.randn(2, 3, 5, 8, requires_grad=True), torch.randn(5, 5), split[0].weight.device_mesh
        sharded = distribute_tensor(heads.detach(), mesh, [Shard(1)]).requires_grad_()
        for query, bias in ((heads, mask), (sharded, distribute_tensor(mask, mesh, [Replicate()]))):
            nn.functional.scaled_dot_product_attention(query, query, query, bias).square().sum().backward()
        assert (sharded.grad.full_tensor() - heads.grad).abs().max() < 1e-4
        stage, losses = PipelineStage(copy.deepcopy(net[4 * rank:4 * rank + 4]), rank, n, torch.device('cuda', rank)), []
        schedule = Schedule1F1B(stage, 4, nn.functional.mse_loss)
        schedule.step(inputs[0]) if rank == 0 else schedule.step(target=inputs[1], losses=losses)
        assert rank == 0 or abs(sum(losses) / 4 - nn.functional.mse_loss(net(inputs[0]), inputs[1])) < 1e-6
        for module in (net[0], net[2], net):
            fully_shard(module)
        train(net, torch.optim.SGD(net.parameters(), lr=1), inputs[rank])
        compare([parameter.full_tensor() for parameter in net.parameters()])
        from torch.distributed.checkpoint.state_dict import StateDictOptions, set_model_state_dict
        ones = {name: torch.ones_like(value) for name, value in alone.state_dict().items() if rank == 0}
        set_model_state_dict(net, ones, options=StateDictOptions(full_state_dict=True, broadcast_from_rank0=True))
        assert net[0].weight.full_tensor().eq(1).all()
        """)

    def test_convolutions_and_attention_are_charged(self):
        report = self.launch("""
        torch.nn.Conv2d(4, 8, 3, groups=2)(torch.ones(5, 4, 12, 12)).sum().backward()
        tokens = torch.ones(3, 20, 16)
        attention = torch.nn.MultiheadAttention(16, 2, batch_first=True)
        attention(tokens, tokens, tokens, need_weights=False)
        with torch.inference_mode():
            attention.eval()(tokens, tokens, tokens, need_weights=False)
        """)
        convolution, attention = 2 * (5 * 8 * 10 * 10) * (2 * 3 * 3), 8 * 60 * 16 * 16 + 4 * 60 * 20 * 16
        self.assertEqual(round(report["seconds"] * 100e9), 2 * convolution + 2 * attention)
        self.assertIn("sent nothing", report["notices"][0])

    def test_gpu_idioms(self):
        self.launch("""
        assert torch.cuda.device_count() == n and dist.get_backend() == 'nccl'
        torch.cuda.set_device(rank)
        on_gpu = x.to(rank)
        start, end = torch.cuda.Event(enable_timing=True), torch.cuda.Event(enable_timing=True)
        start.record()
        dist.all_reduce(on_gpu, async_op=True)
        torch.cuda.synchronize()
        end.record()
        assert (x[0], on_gpu[0], start.elapsed_time(end)) == (1, 2, 0.200016)
        assert on_gpu.device == torch.device('cuda', rank) and on_gpu.cuda() is on_gpu and not on_gpu.cpu().is_cuda
        assert torch.nn.LayerNorm(4).half()(on_gpu.half()).dtype == torch.float16
        assert torch.Tensor(2, 3).shape == (2, 3)
        assert torch.cuda.LongTensor([1]).type('torch.cuda.FloatTensor').dtype == torch.float32
        from datetime import datetime, timezone
        began = datetime.now(timezone.utc)
        torch.cuda.cudart().cudaProfilerStart()
        with torch.autograd.profiler.emit_nvtx():
            time.sleep(500)
        assert round((datetime.now(timezone.utc) - began).total_seconds()) == 500
        """)

    def test_what_only_nccl_allows(self):
        chained = """
        works = [dist.all_reduce(x, async_op=True) for _ in range(3)]
        works[-1].wait()
        assert x[0] == 8"""
        self.launch(chained + """
        parts, group = [torch.zeros(1), torch.zeros(2)], dist.new_group(pg_options=dist.ProcessGroupNCCL.Options())
        dist.all_gather(parts, x[:rank + 1] + rank, group)
        assert torch.cat(parts).tolist() == [8, 9, 9]
        from torch.distributed.algorithms.ddp_comm_hooks.default_hooks import bf16_compress_hook
        model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(4, 1))
        model.register_comm_hook(None, bf16_compress_hook)
        model(x * rank).backward()
        assert model.module.weight.grad.eq(4).all()
        """)
        uneven = "dist.all_gather([torch.zeros(1), torch.zeros(2)], x[:rank + 1])"
        for script, kind in ((chained, "never_waited"), (uneven, "mismatch")):
            self.assertEqual(self.launch(script, init=INIT.replace("nccl", "gloo"), code=1)["problem"]["kind"], kind)

    def test_changing_a_send_buffer_gets_a_notice(self):
        [notice] = self.launch("""
        first = dist.isend(x[:2], 1 - rank)
        second = dist.isend(x[2:], 1 - rank)
        x[3] = 5
        for work in (first, second):
            dist.recv(torch.empty(2))
            work.wait()
        """, init=INIT.replace("nccl", "gloo"))["notices"]
        self.assertIn("isend() at script.py:4 changes before wait()", notice)

    def test_spawned_ranks_and_processes(self):
        report = self.launch("""
        import torch.multiprocessing as mp
        def work(rank, n, queue):
            dist.init_process_group('gloo', 'tcp://localhost:1', rank=rank, world_size=n)
            x = torch.ones(6)
            dist.all_reduce(x)
            queue.put(int(x[0]))
        print('launcher', time.time() > 0)
        mp.set_start_method('spawn')
        queue = mp.Queue()
        processes = [mp.Process(target=work, args=(rank, 2, queue)) for rank in range(2)]
        [process.start() for process in processes]
        assert [queue.get(), queue.get()] == [2, 2]
        [process.join() for process in processes]
        mp.spawn(work, args=(3, queue), nprocs=3)
        """, workers=3, init="\n")
        self.assertEqual(self.last.stderr.count("launcher"), 1)
        self.assertEqual(report["traffic"]["payload_bytes"], 96)
        self.assertIn("last spawn", report["notices"][0])

    def test_arguments_output_and_files(self):
        script = self.script("print(sys.argv[1:], '\\x1b[31mred\\x1b]0;title'); log = open(f'{rank}.txt', 'w'); log.write('kept')")
        printed = self.cli("launch", script, "--", "--json", "[a,b]", "--").stdout
        self.assertIn("['--json', '[a,b]', '--'] red\\u001b]0;title", printed)
        self.assertEqual((self.folder / "3.txt").read_text(), "kept")

    @exhaustive_only
    def test_manual_example_also_runs_without_rondo_cli(self):
        script = self.write("train.py", manual_example("pytorch-scripts.md", "rondo.span"))
        self.assertEqual(self.json("launch", script)["steps"], 5)
        variables = {"RANK": "0", "WORLD_SIZE": "1", "MASTER_ADDR": "127.0.0.1", "MASTER_PORT": "0", "GLOO_SOCKET_IFNAME": "lo",
                     "USE_LIBUV": "0"}
        subprocess.run([PYTHON, "-B", script], env={**os.environ, **variables, "PYTHONPATH": ROOT / "resources/python"}, check=True)


if __name__ == "__main__":
    unittest.main()
