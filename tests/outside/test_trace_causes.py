"""Verdicts and what-ifs on played jobs. The truth comes from playing the job again without its cause."""
import json
import random
import shutil
import unittest
from dataclasses import replace

from command_line import CommandLineTest
from depth import EXHAUSTIVE
from played_job import Plan, play

CAUSES = ("none", "slow gpu", "slow host", "slow loader", "stall", "link", "data", "cpu", "bubble")
OWN_KERNELS = ("void vllm::cross_device_reduce_2stage<half, 2>(int)", "void (anonymous namespace)::one_shot_all_reduce_kernel<float>()",
               "void deep_ep::intranode::dispatch<2, 768>(int4*)", "ncclDevKernel_AllReduce_Sum_f32_RING_LL(ncclWork*)")


def random_job(seed):
    """A plan with one planted cause, the same plan without it, and the kind of verdict that it should get."""
    pick, cause = random.Random(seed), CAUSES[seed % len(CAUSES)]
    stages = pick.choice((2, 3, 4) if cause == "bubble" else (1, 1, 2, 3))
    data, tensor = pick.choice(((4, 2), (2, 4), (8, 1)) if cause == "slow host" else ((2, 1), (1, 2), (3, 1), (2, 2), (1, 4), (4, 2)))
    sound = Plan(data, tensor, stages, micro_batches=max(pick.randint(1, 4), 8 * (stages - 1)), steps=pick.randint(3, 4), seed=seed,
                 kernel=pick.uniform(2000, 20_000), noise=pick.uniform(0, 0.04), batches_messages=pick.random() < 0.5,
                 synchronises=cause in ("slow loader", "stall", "data") or pick.random() < 0.7,
                 tensor_kernel=pick.choice(("", "", *OWN_KERNELS)), late_start=pick.choice((0, 0, 3e6)),
                 clock_offset=pick.choice((0, 0, 7000)) if data > 1 else 0)
    size, step = pick.uniform(0.5, 1.5), 3 * sound.kernel * sound.micro_batches
    one = {"slow_ranks": (pick.randrange(sound.size),)}
    changes = {"none": {}, "slow gpu": {**one, "slowdown": 1 + size / 2}, "slow host": {"slow_ranks": (4, 5, 6, 7), "slowdown": 1 + size},
               "slow loader": {**one, "slow_loading": size * step}, "stall": {**one, "stall": 4 * size * step},
               "link": {"transfer": size * (step if tensor * stages == 1 else 2 * sound.kernel)}, "data": {"loading": size * step},
               "cpu": {"python": (2.5 + size) * sound.kernel}, "bubble": {"micro_batches": pick.randint(1, 2)}}[cause]
    return replace(sound, **changes), sound, "worker" if "slow_ranks" in changes else cause


class Causes(CommandLineTest):
    def trace(self, traces, *options):
        shutil.rmtree(self.folder / "job", ignore_errors=True)
        for index, trace in enumerate(traces):
            self.write(f"job/{index}.json", json.dumps(trace))
        return self.json("trace", "job", *options)

    def verdict(self, plan):
        return self.trace(play(plan)[0])["bottleneck"]["text"].replace("\u00a0", " ")

    def test_planted_causes_are_found_and_no_other(self):
        in_lockstep = (1271, 1469)  # unnamed groups whose calls end together by chance
        seeds, found = range(2250) if EXHAUSTIVE else (*range(40), *in_lockstep), 0
        for seed in seeds:
            plan, sound, kind = random_job(seed)
            traces, step = play(plan)
            report = self.trace(traces, "--what-if", "speed=1")
            verdict = report["bottleneck"]
            with self.subTest(plan=plan, verdict=verdict["text"]):
                self.assertIn(verdict["kind"], (kind, "none"))
                self.assertAlmostEqual(report["step_seconds"] / step, 1, delta=0.01)
                self.assertAlmostEqual(report["what_if"]["step_seconds"] / report["step_seconds"], 1, delta=0.001)
                if verdict["kind"] == "worker":
                    self.assertIn(verdict.get("rank"), plan.slow_ranks)
                if verdict["kind"] in ("worker", "data", "link", "cpu"):
                    self.assertAlmostEqual(verdict["fraction"], 1 - play(sound)[1] / step, delta=0.04)
                found += verdict["kind"] == kind
        print(f"{found} of {len(seeds)} jobs get their planted cause")
        self.assertGreaterEqual(found, 0.95 * len(seeds))

    def test_verdicts_say_who_where_and_when(self):
        plan = Plan(data=4, tensor=4, steps=8, kernel=10_000, noise=0)
        self.assertIn("Ranks 4–7 on host node1 are stragglers: their computation takes 15.5 ms longer per step",
                      self.verdict(replace(plan, slow_ranks=(4, 5, 6, 7), slowdown=1.5)))
        self.assertIn("stalls only in step 2 of 8: its work on the CPU (checkpoint) takes 300 ms longer.",
                      self.verdict(replace(plan, slow_ranks=(0,), stall=300_000)))
        self.assertIn("occurs in step 2 of 8", self.verdict(replace(plan, slow_ranks=range(16), stall=300_000)))
        self.assertIn("no single rank is always late", self.verdict(Plan(data=32, steps=8, noise=20)))

    def test_a_straggler_that_moves_between_layers_costs_all_its_waits(self):
        plan = Plan(data=1, tensor=4, micro_batches=4, noise=0)
        traces, _ = play(replace(plan, hot_slowdown=2))
        self.assertAlmostEqual(self.trace(traces, "--what-if", "no_straggler")["what_if"]["step_seconds"] / play(plan)[1], 1, delta=0.03)

    def test_a_warm_up_is_left_out(self):
        plan = Plan(data=2, steps=5, loading=6000, noise=0)
        report = self.trace(play(replace(plan, warm_up=1e6))[0])
        self.assertEqual(report["bottleneck"]["kind"], "data")
        self.assertAlmostEqual(report["step_seconds"] / play(plan)[1], 1, delta=0.02)
        self.assertIn("warm-up", " ".join(report["notices"]))

    def test_a_named_block_without_operators_is_no_computation(self):
        parts = (("user_annotation", "ProfilerStep#{}", 0, 1000), ("user_annotation", "read_shard", 0, 700),
                 ("cpu_op", "aten::mm", 700, 300))
        events = [{"ph": "X", "cat": category, "name": name.format(step), "pid": 1, "tid": 1, "ts": 1000 * step + begin, "dur": length}
                  for step in range(2, 6) for category, name, begin, length in parts]
        verdict = self.trace([{"traceEvents": events}])["bottleneck"]
        self.assertEqual((verdict["kind"], "read_shard" in verdict["text"]), ("cpu", True), verdict)

    def test_the_time_to_unpack_a_batch_hides_no_straggler(self):
        plan = Plan(data=4, kernel=20_000, loading=8000, batch_period=1, slow_ranks=(2,), slowdown=1.5)
        self.assertIn("Rank 2 is a straggler", self.verdict(plan))

    def test_a_cause_costs_what_its_what_if_gains(self):
        plan = Plan(data=2, stages=3, micro_batches=6)
        for change, planted in (("no_straggler", {"slow_ranks": (2,), "slowdown": 2}), ("no_loading", {"loading": 50_000}),
                                ("no_transfers", {"transfer": 4000}), ("no_cpu_overhead", {"python": 9000})):
            report = self.trace(play(replace(plan, **planted))[0], "--what-if", change)
            self.assertAlmostEqual(report["bottleneck"]["fraction"], 1 - report["what_if"]["step_seconds"] / report["step_seconds"])

    def test_estimates_respect_the_cpu_and_the_loader(self):
        plan = Plan(data=2, micro_batches=20, steps=10, kernel=100)
        for limit in ({}, {"python": 120}, {"python": 120, "synchronises": False}, {"python": 400}, {"batch_period": 12_000}):
            limited = replace(plan, **limit)
            for change, changed in (("speed=2", {"kernel": 50}), ("speed=0.25", {"kernel": 400}),
                                    ("loading=1.5", {"batch_period": limited.batch_period / 1.5})):
                estimate = self.trace(play(limited)[0], "--what-if", change)["what_if"]["step_seconds"]
                self.assertAlmostEqual(estimate / play(replace(limited, **changed))[1], 1, delta=0.04, msg=(limit, change))

    def test_missing_evidence_gives_no_confident_verdict(self):
        traces, _ = play(Plan(stages=4, micro_batches=2))
        self.assertRegex(self.trace(traces[1:2])["bottleneck"]["text"], "cannot tell.*Profile every rank")
        self.assertIn("does not decide why ranks 6–7 wait", self.verdict(Plan(data=8, slow_ranks=range(6), slowdown=1.5)))
        [trace], _ = play(Plan(steps=6))
        kernels = [event for event in trace["traceEvents"] if event["cat"] == "kernel"]
        trace["traceEvents"] = [event for event in trace["traceEvents"] if event not in kernels[6:]]
        self.assertIn("Kernels are missing", self.trace([trace])["bottleneck"]["text"])

    def test_other_spellings_and_damage_keep_the_verdict(self):
        plan = Plan(data=4, slow_ranks=(2,), slowdown=2, noise=0)

        def changed(change):
            return [{**trace, "traceEvents": [event | change(event, rank) for event in trace["traceEvents"]]}
                    for rank, trace in enumerate(play(plan)[0])]

        def merged(change):
            return [{"traceEvents": [event for trace in changed(change) for event in trace["traceEvents"]]}]
        traces, overlong, lost = (play(plan)[0] for _ in range(3))
        next(event for event in overlong[0]["traceEvents"] if event["cat"] == "kernel")["dur"] += 2 ** 32 / 1000
        lost[0]["traceEvents"].insert(0, lost[0]["traceEvents"][0] | {"ts": 0})
        front_end = {"traceEvents": [event for event in traces[0]["traceEvents"] if event["name"] == "aten::addmm"]}
        expected = self.trace(traces)
        for notice, variant in [
                ("", changed(lambda event, _: {"ts": str(event["ts"]), "dur": str(event["dur"])})),
                ("", changed(lambda event, _: {"cat": event["cat"].replace("cuda", "xpu")})),
                ("", changed(lambda event, _: {"cat": event["cat"].replace("cuda", "privateuse1")})),
                ("", changed(lambda event, _: {"cat": event["cat"].replace("cuda", "mtia").replace("kernel", "mtia_ccp_events")})),
                ("merged", merged(lambda event, rank: {"args": event["args"] | {"rank": rank}})),
                ("merged", merged(lambda event, rank: {"pid": f"[TP0{rank}] 7"})),
                ("shortened 1 kernel", overlong), ("1 damaged event", lost), ("no rank, GPU", [front_end, *traces])]:
            report = self.trace(variant)
            for key in ("bottleneck", "phases", "step_seconds"):
                self.assertEqual(report[key], expected[key], notice)
            self.assertIn(notice, " ".join(report["notices"]))
        self.assertIn("several processes", self.cli("trace", self.write("a.json", json.dumps(merged(lambda *_: {})[0])), code=2).stderr)

    def test_a_closure_keeps_its_phases(self):
        [trace], _ = play(Plan(noise=0))
        expected = self.trace([trace])["phases"]
        trace["traceEvents"] = [event | {"name": "Optimizer.step#LBFGS.step"} if event["name"].startswith("ProfilerStep") else
                                event | {"args": event["args"] | {"Sequence number": 1}}
                                for event in trace["traceEvents"] if event["name"] not in ("forward", "Optimizer.step#SGD.step")]
        self.assertEqual(self.trace([trace])["phases"], expected)

    def test_a_root_or_an_open_send_does_not_wait(self):
        def traces(*ranks):
            return [{"distributedInfo": {"rank": rank, "world_size": 2},
                     "traceEvents": [{"ph": "X", "cat": "cpu_op", "name": name, "tid": 1, "ts": begin, "dur": end - begin,
                                      "args": {"Concrete Inputs": ["", "", str(1 - rank)]}} for name, begin, end in events]}
                    for rank, events in enumerate(ranks)]
        report = self.trace(traces([("ProfilerStep#1", 0, 9000), ("gloo:broadcast", 0, 10)],
                                   [("ProfilerStep#1", 0, 9000), ("gloo:broadcast", 8000, 8100)]))
        self.assertEqual((report["latest_rank"], report["collectives"][0]["waiting_seconds"]), (1, 0))
        report = self.trace(traces([("c10d::send", 5000, 5020), ("gloo:send", 5010, 9000), ("aten::mm", 5030, 8990)],
                                   [("c10d::recv_", 0, 20), ("gloo:recv", 10, 5100), ("aten::mm", 5110, 9000)]))
        self.assertAlmostEqual(report["collectives"][0]["transfer_seconds"], 100e-6)


if __name__ == "__main__":
    unittest.main()
