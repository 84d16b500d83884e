"""Profiler traces: generated ones with known times, and real ones if ../shared has them."""
import gzip
import json
import subprocess
import unittest

from command_line import PYTHON, ROOT, CommandLineTest, manual_example

REAL = ROOT.parent / "shared/data/traces"


def gpu_job(forward=(1000, 1000), transfer=200, load=0, gap=0, first_step=1, steps=3, late_start=0, call="all_reduce"):
    """A trace for each rank. A step loads data, idles, and runs a forward kernel, a collective and an update of 100 µs."""
    period, traces = load + gap + max(forward) + transfer + 100, []
    for rank, own in enumerate(forward):
        events = []

        def add(category, name, begin, length, thread=1, **arguments):
            events.append({"ph": "X", "cat": category, "name": name, "tid": thread, "ts": 1e6 * first_step + begin, "dur": length,
                           "args": arguments})

        def kernel(scope, name, launch, begin, length, stream=7):
            add("user_annotation", scope, launch - 1, 2, **{"Input Dims": [[250_000]], "Input type": ["float"]})
            add("cuda_runtime", "cudaLaunchKernel", launch, 0.5, correlation=len(events))
            add("kernel", name, begin, length, stream, correlation=len(events) - 1, device=0)

        for step in range(steps):
            begin, end = step * period - (late_start if step == 0 and rank == 0 else 0), (step + 1) * period
            ready = begin + load + gap
            add("user_annotation", f"ProfilerStep#{first_step + step}", begin, end - begin)
            add("user_annotation", "enumerate(DataLoader)#_SingleProcessDataLoaderIter.__next__", begin, load)
            kernel("DistributedDataParallel.forward", "void gemm<float>()", ready, ready, own)
            kernel("nccl:" + call, "ncclDevKernel_SendRecv(x)", ready + 5, ready + own, end - 100 - ready - own, 20)
            kernel("Optimizer.step#SGD.step", "sgd", ready + 10, end - 100, 100)
        traces.append({"distributedInfo": {"rank": rank, "world_size": len(forward)}, "traceEvents": events[::-1],
                       "baseTimeNanoseconds": 1_700_000_000_000_000_001})
    return traces


class Traces(CommandLineTest):
    def trace(self, traces, *options, code=0):
        files = [self.write(f"job/{index}.json", trace if isinstance(trace, str) else json.dumps(trace))
                 for index, trace in enumerate(traces)]
        return self.json("trace", *files, *options) if code == 0 else self.cli("trace", *files, *options, code=code).stderr

    def step_us(self, traces, change):
        return round(self.trace(traces, "--what-if", change)["what_if"]["step_seconds"] * 1e6)

    def test_straggler_has_its_phase_and_the_others_wait(self):
        report = self.trace(gpu_job((1000, 1000, 3000, 1000)), "--record", "a.rondo")
        self.assertEqual((report["world_size"], report["steps"], report["latest_rank"], report["bottleneck"]["rank"]), (4, 3, 2, 2))
        self.assertIn("forward pass takes 2\u00a0ms longer", report["bottleneck"]["text"])
        self.assertEqual(report["time_split"][0], {"rank": 0, "compute": 0.0033, "transfer": 0.0006, "waiting": 0.006, "idle": 0})
        self.assertEqual(report["phases"]["0"]["update"], 0.0003)
        [collective] = report["collectives"]
        self.assertEqual((collective["name"], collective["bytes"], collective["calls"]), ("all_reduce", 1_000_000, 3))
        self.assertAlmostEqual(collective["bus_gb_per_s"], 7.5)
        self.assertFalse({"traffic", "train_loss", "predicted"} & report.keys())
        self.assertEqual(self.json("replay", "a.rondo"), report)

    def test_verdicts(self):
        for kind, options in (("none", {}), ("link", {"transfer": 2000}), ("data", {"load": 2000}), ("cpu", {"gap": 2000}),
                              ("link", {"transfer": 2000, "call": "coalesced"}), ("none", {"late_start": 5000})):
            self.assertEqual(self.trace(gpu_job(**options))["bottleneck"]["kind"], kind, options)

    def test_what_if(self):
        job = gpu_job((1000, 3000), transfer=2020)
        for change, expected in (("speed=1", 5120), ("no_straggler", 3120), ("bandwidth=2", 4120), ("bandwidth=0.5", 7120),
                                 ("speed=2", 3570), ("overlap", 3100)):
            self.assertEqual(self.step_us(job, change), expected, change)
        self.assertEqual(self.step_us(gpu_job(transfer=5000, steps=100), "overlap"), 5001)  # the link is always busy
        self.trace(job, "--what-if", "no_straggler", "--record", "b.rondo")
        estimate = self.json("replay", "b.rondo")
        self.assertEqual((estimate["estimated"], estimate["bottleneck"]["kind"]), (True, "link"))
        self.assertIn("bandwidth=FACTOR", self.trace(job, "--what-if", "bandwidth=0", code=2))

    def test_subgroups_are_matched_separately(self):
        traces = gpu_job((1000, 3000)) + gpu_job((1000, 1000), transfer=2200)
        for rank, trace in enumerate(traces):
            trace["distributedInfo"] = {"rank": rank, "world_size": 4}
            for event in trace["traceEvents"]:
                event["args"].update({"Process Group Name": str(rank // 2), "Group size": 2})
        self.assertEqual([split["waiting"] for split in self.trace(traces)["time_split"]], [0.006, 0, 0, 0])

    def test_files_as_people_have_them_give_the_same_times(self):
        first, second = gpu_job((1000, 3000), steps=200)  # several pieces of the reader
        expected = self.trace([first, second])["time_split"]
        text = json.dumps(second, indent=1)
        variants = {
            "invalid strings": (text.replace("gemm<float>", 'C:\\users\t"gemm" }, {x').replace('"device": 0', '"a": inf, "b": '), 0),
            "byte order mark": ("\ufeff" + text.replace("\n", "\r\n"), 0),
            "metadata last": (dict(reversed(second.items()), deviceProperties=[{}, {}]), 0),
            "another clock": ({**second, "baseTimeNanoseconds": second["baseTimeNanoseconds"] + 10**7}, 1),
        }
        for name, (variant, notices) in variants.items():
            report = self.trace([first, variant])
            self.assertEqual((report["time_split"], len(report["notices"])), (expected, notices), name)

    def test_windows_missing_ranks_and_missing_markers(self):
        windows = gpu_job() + gpu_job(first_step=11, steps=2) + gpu_job(first_step=21)[:1]
        report = self.trace(windows)
        self.assertEqual((report["ranks"], report["steps"]), ([0, 1], 2))
        self.assertIn("3 profiling windows", report["notices"][0])
        report = self.trace(gpu_job((1000, 1000, 1000, 3000))[1::2])
        self.assertEqual((report["ranks"], report["bottleneck"]["rank"], report["collectives"][0]["bus_gb_per_s"]), ([1, 3], 3, None))
        report = self.trace([json.dumps(trace).replace("ProfilerStep", "x") for trace in gpu_job((1000, 3000))])
        self.assertEqual((report["steps"], report["bottleneck"]["rank"]), (3, 1))
        self.assertAlmostEqual(report["step_seconds"], 0.0033, delta=1e-5)

    def test_events_far_beyond_the_steps_get_a_notice(self):
        report = self.trace([json.dumps(trace).replace("ProfilerStep#2", "x") for trace in gpu_job(steps=2)])
        self.assertEqual(report["steps"], 1)
        self.assertIn("beyond its steps", report["notices"][0])

    def test_long_wait_before_the_first_kernel_counts_only_within_a_marked_step(self):
        traces = gpu_job(load=5000, steps=1)
        report = self.trace(traces)
        self.assertEqual(report["bottleneck"]["kind"], "data")
        self.assertAlmostEqual(report["time_split"][0]["idle"], 0.005)
        self.assertEqual(self.step_us(traces, "bandwidth=2"), 6210)
        report = self.trace([json.dumps(trace).replace("ProfilerStep", "x") for trace in traces])
        self.assertEqual(report["time_split"][0]["idle"], 0)
        self.assertIn("before the first", report["notices"][0])

    def test_truncated_and_foreign_files(self):
        packed = gzip.compress(json.dumps(gpu_job(steps=200)[0]).encode())
        (self.folder / "cut.json.gz").write_bytes(packed[:len(packed) // 2])
        report = self.json("trace", ".")
        self.assertTrue(50 < report["steps"] < 150 and "truncated" in report["notices"][0], report["notices"])
        for text, words in (("", "not a profiler trace"), ('{"a": 1}', "not a profiler trace"), ('{"traceEvents": []}', "no PyTorch")):
            self.assertIn(words, self.trace([text], code=2))
        self.assertIn("one job at a time", self.trace([gpu_job()[0], gpu_job((1, 1, 1))[2]], code=2))
        self.assertIn("a trace", self.cli("trace", ".", "--record", "cut.json.gz", code=2).stderr)

    def test_manual(self):
        (self.folder / "traces").mkdir()
        subprocess.run([PYTHON, "-c", manual_example("profiler-traces.md", "schedule")], cwd=self.folder, check=True)
        self.assertEqual(self.json("trace", "traces")["steps"], 3)
        verdict = self.json("trace", ROOT / "resources/traces/slow-data-loader")["bottleneck"]["text"].replace("\u00a0", " ")
        self.assertIn(verdict, (ROOT / "resources/manual/profiler-traces.md").read_text())


@unittest.skipUnless(REAL.is_dir(), f"{REAL} is missing")
class RealTraces(CommandLineTest):
    def test_all_open_with_the_reference_figures(self):
        for file in REAL.glob("*/figures.txt"):
            with self.subTest(file.parent.name):
                report = self.json("trace", file.parent, "--what-if", "speed=1")
                self.assertAlmostEqual(report["what_if"]["step_seconds"] / report["step_seconds"], 1, delta=0.03)
                ranks = json.loads(file.read_text())["ranks"]
                self.assertEqual(report["ranks"], list(map(int, ranks)))
                for figures, split, overlap in zip(ranks.values(), report["time_split"], report["overlap"]):
                    if gpu := figures.get("gpu"):
                        self.assertAlmostEqual(split["compute"] * 1e6, gpu["compute"], delta=1)
                        if file.parent.name != "old-format-2021":  # the reference does not recognise its memory copies
                            self.assertAlmostEqual(split["idle"] * 1e6, gpu["idle"], delta=1)
                        self.assertAlmostEqual(100 * (overlap or 0), gpu["overlap_percent"] or 0, delta=0.01)

    def test_figures_that_were_computed_from_the_events(self):
        """SOURCES.md has them, in microseconds."""
        names = ("ddp-4-ranks-merged", "vllm-rank-0-of-8", "ddp-cpu-ahead-rank-0-of-8", "qwen-launch-limit", "sglang-blocked-cpu",
                 "ascend-npu")
        merged, vllm, ahead, qwen, sglang, ascend = (self.json("trace", REAL / name, "--what-if", "speed=2") for name in names)
        for split, compute, idle in zip([*merged["time_split"], *vllm["time_split"]], (47634, 43711, 43631, 42112, 8652),
                                        (48853, 49133, 46978, 87408, 72891), strict=True):
            self.assertAlmostEqual(split["compute"] * 1e6, compute, delta=1)
            self.assertAlmostEqual(split["idle"] * 1e6, idle, delta=1)
        self.assertEqual([sum(row["calls"] for row in report["collectives"]) for report in (merged, vllm)], [21, 74])
        self.assertRegex(merged["bottleneck"]["text"], r"wait for the CPU.*Rank 3 .*100% of the waiting")
        for report, step in ((merged, 46100), (ahead, (18980 + 18983 + 18554) / 3), (qwen, 33131), (ascend, 14092)):
            self.assertAlmostEqual(report["step_seconds"] * 1e6 / step, 1, delta=0.02)
        self.assertGreater(qwen["what_if"]["step_seconds"] * 1e6, 28834)
        self.assertNotRegex(" ".join(ahead["unknown"] + qwen["unknown"] + ascend["unknown"]), "record_shapes|ProfilerActivity")
        for report in (sglang, ascend):
            self.assertIn("does not decide", report["bottleneck"]["text"])

    def test_verdicts_and_removing_a_straggler(self):
        dlrm = self.json("trace", REAL / "dlrm-8-ranks")
        self.assertEqual((dlrm["bottleneck"]["kind"], dlrm["latest_rank"]), ("cpu", 7))
        slow, even = (self.json("trace", REAL / f"cpu-ddp-torch2.6-{name}", "--what-if", "no_straggler") for name in ("slow", "even"))
        self.assertEqual((slow["bottleneck"]["rank"], even["bottleneck"]["kind"]), (1, "none"))
        self.assertAlmostEqual(slow["what_if"]["step_seconds"] / even["step_seconds"], 1, delta=0.1)
        late = self.json("trace", REAL / "cpu-fsdp-slow")
        self.assertEqual((late["bottleneck"]["kind"], late["bottleneck"]["rank"], late["latest_rank"]), ("worker", 1, 1))


if __name__ == "__main__":
    unittest.main()
