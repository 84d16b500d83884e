"""Reading the records of imagined jobs: verdicts, hangs, long runs, GPUs and damaged folders."""
import csv
import json
import os
import random
import re
import subprocess
import sys
import unittest

from command_line import CLI, ROOT, CommandLineTest
from depth import EXHAUSTIVE
from played_job import Plan, play
from watch_records import PHASES, SECOND, Cause, Job, call, plant, plant_delay, watch, write_week


class RecordsTest(CommandLineTest):
    def job(self, **options):
        return Job(self.folder / "job", **options)

    def report(self, *options):
        return json.loads(self.cli("trace", "job", "--json", *options).stdout.replace("\xa0", " "))


class Steps(RecordsTest):
    def test_a_slow_loader_is_named_although_the_clocks_differ(self):
        for clocks in ({}, {1: 2_500_000}, {0: -86_400 * SECOND}):
            with self.subTest(clocks=clocks):
                self.setUp()
                job = self.job(world=3, clocks=clocks)
                job.steps(30, {2: 50_000})
                job.end()
                report = self.report("--what-if", "no_straggler")
                self.assertRegex(report["bottleneck"]["text"], "^Rank 2 .*is a straggler: its data loading takes 50 ms longer per step")
                self.assertEqual((report["status"], report["steps"], report["analysed_steps"]), ("finished", 30, [3, 30]))
                self.assertAlmostEqual(report["train_loss"], 1 + 1 / 30)
                self.assertAlmostEqual(report["what_if"]["step_seconds"], 0.05, places=3)
                self.assertEqual([(one["bytes"], one["calls"]) for one in report["collectives"]], [(4000, 28)])
                self.assertNotIn("traffic", report)

    def test_a_week_is_bounded_and_keeps_its_slowest_step(self):
        write_week(self.folder / "job", world=2)
        self.assertLess(sum(file.stat().st_size for file in (self.folder / "job").iterdir()), 8_000_000)
        report = self.report("--record", "week.rondo")
        self.assertEqual(report["steps"], 12_096_000)
        self.assertIn("step 5,000,001: 3.05 s, against a median of 50 ms. Rank 1 stalls in step 5,000,001: its data loading takes 3 s",
                      " ".join(report["notices"]))
        self.assertLess((self.folder / "week.rondo").stat().st_size, 8_000_000)
        self.cli("export", "week.rondo", "--to", "csv", "--out", "week.csv")
        with open(self.folder / "week.csv", newline="") as file:
            losses = {int(row["step"]): float(row["train_loss"]) for row in csv.DictReader(file) if row["train_loss"]}
        self.assertTrue({1, 2048, 1 << 20, 5_000_001, 12_096_000} <= losses.keys() and len(losses) < 40_000)
        self.assertEqual([step for step, loss in losses.items() if abs(loss - 0.5 - 1 / step) > 1e-6], [])

    def test_restarts_continue_the_steps(self):
        first = self.job()
        first.steps(7)
        first.fact(1, "exit", first.time, "ValueError: lost", "train.py", 4)
        self.assertEqual(self.report()["problem"]["text"], "At train.py:4, rank 1 raises ValueError: lost.")
        second = self.job(world=3, age=30)
        second.steps(5)
        second.end()
        report = self.report()
        self.assertEqual((report["status"], report["steps"], report["world_size"], "problem" in report), ("finished", 12, 3, False))
        self.assertIn("The latest start came after step 7.", report["notices"][0])

    def test_a_diverged_loss_is_reported_with_its_last_finite_step(self):
        job = self.job()
        job.steps(5)
        job.number += 1
        job.logs[0].write([job.step_of(0, {})])
        number, begin, end, _, detail = job.step_of(1, {})
        job.logs[1].write([[number, begin, end, "diverged", detail]])
        job.time = end
        job.end()
        self.assertRegex(self.report()["notices"][0], "^The loss has diverged.* step 5.$")

    def test_a_change_of_speed_is_timed_and_a_steady_job_rarely(self):
        schedule, step, timed = watch.TimingSchedule(0), watch.Step(1, 0, True), set()
        while step.number <= 1000:
            step.end = step.begin + (5000 if 200 <= step.number < 600 else 1000)
            timed |= {step.number} if step.timed else set()
            step = watch.Step(step.number + 1, step.end, schedule.times_next(step))
        for change in (0, 200, 600):
            self.assertLessEqual(set(range(change + 17, change + 33)), timed)
        self.assertLess(len(timed), 200)

    def test_untimed_steps_of_another_speed_qualify_the_verdict(self):
        job = self.job()
        job.steps(9)
        for number in range(10, 16):
            for log in job.logs:
                log.write([[number, job.time, job.time + 100_000, 1.0, None]])
            job.time += 100_000
        job.end()
        self.assertRegex(self.report()["notices"][0], "^The verdict may not hold.* 100 ms instead of 50 ms.$")

    def test_a_rank_that_misses_calls_gets_no_verdict(self):
        job = self.job()
        job.steps(9, {1: 50_000})
        job.fact(0, "blind", "It has too many tags")
        job.end()
        self.assertRegex(self.report()["bottleneck"]["text"], "^The records do not decide.*too many tags")

    def test_a_gpu_job_has_a_timeline_only_from_its_profiler(self):
        job = self.job(gpu=True)
        job.steps(20, {1: 50_000})
        job.end()
        report = self.report()
        self.assertIn("do not decide", report["bottleneck"]["text"])
        self.assertEqual(report["verdict"]["headline"], "Bottleneck unknown")
        self.assertEqual((report["time_split"], [(one["bytes"], one["transfer_seconds"]) for one in report["collectives"]]),
                         ([], [(4000, None)]))
        self.assertAlmostEqual(report["step_seconds"], 0.1)
        for rank, trace in enumerate(play(Plan(data=2, slow_ranks=(0,), slowdown=2))[0]):
            self.write(f"job/profile/rank{rank}.json", json.dumps(trace))
            job.fact(rank, "profile", 10)
        report = self.report("--record", "gpu.rondo")
        self.assertEqual((report["bottleneck"]["rank"], report["analysed_steps"], report["steps"]), (0, [10, 12], 20))


class WholeRun(RecordsTest):
    def test_planted_causes_are_found_and_none_is_invented(self):
        cases, found, draw = 400 if EXHAUSTIVE else 20, 0, random.Random(int(os.environ.get("RONDO_SEED", 1)))
        for number in range(cases):
            self.setUp()
            cause = plant(self.folder / "job", draw)
            verdict = self.report()["bottleneck"]
            with self.subTest(number=number, cause=cause, verdict=verdict["text"]):
                if not cause.fraction:
                    self.assertEqual((verdict["kind"], verdict["rank"]), ("none", None))
                elif cause.gpu:
                    self.assertEqual((verdict["kind"], verdict["rank"]), ("none", None))
                    self.assertEqual(set(re.findall(r"Rank (\d+)", verdict["text"])) - {str(cause.rank)}, set())
                    if "of the time" not in verdict["text"]:
                        continue
                elif "do not decide" in verdict["text"]:
                    continue
                else:
                    self.assertEqual(verdict["rank"], cause.rank)
                    self.assertRegex(verdict["text"], PHASES[cause.phase])
                    self.assertAlmostEqual(verdict["fraction"], cause.fraction, delta=0.1)
                found += 1
        print(f"{found} of {cases} causes found")
        self.assertGreaterEqual(found, 0.95 * cases)

    def test_a_hosts_times_do_not_show_that_its_gpu_is_idle(self):
        """A loop that reads its loss every 20 steps, a loader that the GPU may hide, and one rank's slow loader."""
        jobs = [("periodic", None, watch.BETWEEN, 20, "The host waits in some of the steps"),
                ("steady", None, watch.LOAD, 1, "The host waits for data loading"),
                ("steady", 1, watch.LOAD, 1, "Rank 1 waits longer than the others in its data loading")]
        for pattern, rank, phase, period, words in jobs:
            self.setUp()
            plant_delay(self.folder / "job", random.Random(1), Cause(pattern, rank, phase, 0.9, 200, 2, True), period, 0)
            report = self.report()
            self.assertEqual((report["verdict"]["headline"], report.get("pauses")), ("Bottleneck unknown", None))
            self.assertEqual((report["bottleneck"]["kind"], report["bottleneck"]["rank"]), ("none", None))
            self.assertRegex(report["bottleneck"]["text"], f"the GPU may be busy.*{words}.*--profile")
            self.assertNotRegex(" ".join([report["verdict"]["text"], *report["notices"]]), "pause|stall|straggler|slowest")

    def test_small_calls_are_limited_by_latency(self):
        for elements, headline in (32, "Limited by latency"), (10**6, "Limited by bandwidth"):
            self.setUp()
            job = self.job()
            for number in range(1, 21):
                begins = range(10_000, 60_000, 1000)
                calls = [call("all_gather", 50 * number + i, 9, elements=elements, begin=at, end=at + 950) for i, at in enumerate(begins)]
                marks = [mark for at in begins for mark in ([at, watch.WAIT], [at + 950, watch.OTHER])]
                for log in job.logs:
                    log.write([[number, job.time, job.time + 61_000, 1.0, [marks, calls]]])
                job.time += 61_000
            job.end()
            self.assertEqual(self.report()["verdict"]["headline"], headline)

    def test_released_records_get_no_all_clear_if_untimed_steps_were_slow(self):
        job = self.job()
        job.steps(9)
        for log in job.logs:
            log.write([[10, job.time, job.time + 5 * SECOND, 1.0, None]])
        job.number, job.time = 10, job.time + 5 * SECOND
        job.steps(20)
        job.end()
        report = self.report()
        self.assertIn("do not decide", report["bottleneck"]["text"])
        self.assertEqual(report["verdict"]["headline"], "Bottleneck unknown")
        self.assertEqual(report["pauses"], [{"step": 10, "seconds": 5, "rank": None, "phase": ""}])


class Hangs(RecordsTest):
    def problem(self, *beats, **options):
        """Each rank's beat has these arguments."""
        self.setUp()
        job = self.job(world=len(beats), **options)
        job.steps(5)
        job.launcher()
        for rank, beat in enumerate(beats):
            job.beat(rank, **{"still": 40, **beat})
        report = self.report()
        problem = report.get("problem", {})
        self.assertEqual(report["status"], "failed" if problem.get("kind") in ("deadlock", "mismatch") else "running")
        return problem

    def test_a_cycle_is_a_deadlock(self):
        ring = [{"posted": [call("send", 1, 20 + rank, (rank + 1) % 3, f"0 {rank}>{(rank + 1) % 3} 0")]} for rank in range(3)]
        problem = self.problem(*ring)
        self.assertEqual((problem["kind"], [(one["line"], one["waits_for"]) for one in problem["ranks"]]),
                         ("deadlock", [(20, [1]), (21, [2]), (22, [0])]))
        self.assertEqual(self.problem(*ring[:2], {**ring[2], "certain": False})["kind"], "stalled")
        self.assertEqual(self.problem(*ring[:2], {"posted": [], "waits": False})["kind"], "stalled")

    def test_collectives_that_differ_are_a_mismatch(self):
        own = {"posted": [call("all_reduce", 6, 12)]}
        self.assertEqual(self.problem(own, {"posted": [call("barrier", 6, 14)]})["text"],
                         "Mismatch: rank 0 calls all_reduce() at train.py:12, but rank 1 calls barrier() at train.py:14.")
        self.assertIn("with 7 float32 elements", self.problem(own, {"posted": [call("all_reduce", 6, 12, elements=7)]})["text"])
        on_gpu = self.problem({**own, "waits": False}, {"posted": [call("barrier", 6, 14)], "waits": False}, gpu=True)
        self.assertEqual(on_gpu["kind"], "mismatch")

    def test_gathers_must_have_equal_parts(self):
        for kind, root, sizes, expected in (("all_gather", -1, (56, 96), "mismatch"), ("reduce_scatter", -1, (8, 8), "stalled"),
                                            ("gather", 0, (8, 4), "stalled"), ("gather", 0, (8, 5), "mismatch")):
            beats = [{"posted": [call(kind, 6, 12, root, elements=size)], "waits": False} for size in sizes]
            self.assertEqual(self.problem(*beats, gpu=True)["kind"], expected)

    def test_ranks_that_wait_for_their_group_are_named(self):
        job = self.job(world=0)
        job.launcher()
        for rank in (0, 2):
            arrival = ["arrival", rank, job.start, 4, "node", "train.py", 3, False]
            watch.Stream(job.folder, f"rank{rank}-0", "beats").write([watch.encoded(arrival)])
        self.assertRegex(self.report()["problem"]["text"], r"ranks 0, 2 on node have waited in init_process_group\(\) at train.py:3 .* 4, "
                                                           "but ranks 1, 3 have not arrived")

    def test_a_slow_transfer_is_only_a_pause(self):
        uneven = [{"posted": [call("all_to_all", 6, 12, elements=size)]} for size in (5, 9)]
        self.assertEqual(self.problem(*uneven)["text"], "No progress for 40 s: ranks 0–1 wait in all_to_all() at train.py:12.")

    def test_a_pause_names_who_waits_for_whom_once_it_is_long(self):
        waiting, loading = {"posted": [call("all_reduce", 6, 12)]}, {"posted": [], "waits": False, "phase": watch.LOAD, "line": 3}
        problem = self.problem(waiting, loading, waiting)
        self.assertEqual(problem["text"],
                         "No progress for 40 s: rank 1 is loading data at train.py:3, and ranks 0, 2 wait in all_reduce() at train.py:12.")
        self.assertEqual([one.get("waits_for") for one in problem["ranks"]], [[1], None, [1]])
        self.assertEqual(self.problem(waiting, {**loading, "still": 1}), {})
        self.assertIn("rank 0 has posted all_reduce()", self.problem({**waiting, "waits": False}, loading, gpu=True)["text"])

    def test_a_silent_rank_is_only_missed(self):
        problem = self.problem({"posted": [call("all_reduce", 6, 12)]}, {"ago": 30, "still": 0})
        self.assertEqual(problem["kind"], "stalled")
        self.assertRegex(problem["text"], r"rank 1 was last seen \d+ s ago at train.py:9")

    def test_records_of_version_1_open(self):
        report = self.json("follow", ROOT / "tests/outside/released/records-1", code=1)
        self.assertEqual((report["steps"], report["problem"]["kind"]), (6, "mismatch"))


class Deaths(RecordsTest):
    def error(self, *deaths):
        """Each rank has an exit code, and dies some ms after the last step. None is a code that the launcher collected first."""
        self.setUp()
        job = self.job(world=len(deaths))
        job.steps(5)
        for rank, (code, ms) in enumerate(deaths):
            job.fact(rank, "death", job.time + 1000 * ms, code, watch.OTHER, [])
        job.end(code=1, exiting=False)
        return self.json("follow", "job", code=1)["error"]

    def test_a_rank_is_blamed_if_it_was_killed_or_died_clearly_earlier(self):
        for deaths in ([(-15, 10), (-9, 0)], [(None, 10), (-9, 0)], [(-15, 500), (-15, 0)], [(-15, 500), (None, 0)]):
            with self.subTest(deaths):
                self.assertRegex(self.error(*deaths), "^Rank 1 .*first to end")

    def test_no_rank_is_blamed_for_a_sigterm_that_others_may_have_caused_or_shared(self):
        for deaths in ([(-15, 0), (None, 1)], [(-15, 0), (-9, 1)], [(None, 0), (-15, 1)], [(-15, 0), (-15, 1)],
                       [(None, 0), (None, 1), (-15, 500)]):
            with self.subTest(deaths):
                self.assertRegex(self.error(*deaths), "^The job ended early: ranks? 0")


class Input(RecordsTest):
    def finished(self):
        job = self.job()
        job.steps(9)
        job.end()
        return job

    def test_a_pipe_gives_the_report_of_the_folder(self):
        self.finished()
        command = f"(echo Welcome to the cluster; {sys.executable} -B '{watch.__file__}' send job) | '{CLI}' follow - --json"
        piped = json.loads(subprocess.run(command, shell=True, cwd=self.folder, capture_output=True, timeout=60, check=True).stdout)
        self.assertEqual({**piped, "wall_seconds": 0}, {**self.json("follow", "job"), "wall_seconds": 0})
        empty = subprocess.run([CLI, "follow", "-"], input="ssh: no route\n", capture_output=True, text=True, timeout=60)
        self.assertEqual((empty.returncode, "no records arrived" in empty.stderr), (2, True))

    def test_damage_is_counted_and_no_other_file_is_opened(self):
        job, secret = self.finished(), self.folder / "secret.py"
        os.mkfifo(secret)  # Opening it would block.
        job.fact(0, "exit", job.time, "\x1b[2JError", str(secret), 1)
        job.fact(0, "step", 10, -1, 1 << 70, None, None)
        job.logs[0].kept.write([b'["step",0,\n', b"[" * 100_000 + b"\n", b"x" * 5_000_000 + b"\n"])
        os.mkfifo(self.folder / "job/rank2-1-kept-0.jsonl")
        os.symlink("/dev/zero", self.folder / "job/rank3-1-kept-0.jsonl")
        report = self.report("--record", "job.rondo")
        self.assertEqual((report["steps"], report["notices"]), (9, ["Rondo skipped 4 damaged records."]))
        self.assertNotIn("\x1b", self.last.stderr)

    def test_what_cannot_be_read_is_refused_with_its_cause(self):
        job = self.finished()
        kept = next((self.folder / "job").glob("rank0-*-kept-*"))
        self.assertIn("the job's records", self.cli("follow", "job", "--record", kept, code=2).stderr)
        self.assertIn("expected the folder", self.cli("follow", kept, code=2).stderr)
        job.fact(0, "hello", 5000, 0, "node", "train.py")
        self.assertIn("at most 1,024", self.cli("trace", "job", code=2).stderr)
        kept.write_text('["rondo_watch",2]\n')
        self.assertRegex(self.cli("follow", "job", code=2).stderr, f"{kept.name}.*version 2")

    def test_the_command_prints_the_watcher(self):
        self.assertEqual(self.cli("follow", "--watcher").stdout, (ROOT / "resources/python/rondo_watch.py").read_text())


if __name__ == "__main__":
    unittest.main()
