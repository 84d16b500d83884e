"""Workers with several threads learn the same, and their runs can be branched on any number of cores."""
import json
import os
import re
import subprocess
import unittest
from unittest import mock

from command_line import CLI, CommandLineTest
from depth import sample

CPUS = os.sched_getaffinity(0)
TOPOLOGY = subprocess.check_output(["lscpu", "--parse=cpu,socket,core"], text=True).splitlines()
# One CPU of each physical core.
CORES = list({core: int(cpu) for cpu, _, core in (line.partition(",") for line in TOPOLOGY) if cpu.isdigit() and int(cpu) in CPUS}.values())
LAYERS = ["conv 64 3x3 stride 2", "norm batch", "relu", "conv 64 3x3 stride 2", "relu", "flatten", "linear 64", "relu"]


class WorkerThreads(CommandLineTest):
    def settings(self, **changes):
        return self.write("run.json", json.dumps({
            "run_on": "threads", "workers": 1, "worker_threads": "auto", "batch": 32, "data": {"kind": "digits", "train": 256, "test": 32},
            "model": {"kind": "layers", "layers": LAYERS}, "stop": {"steps": 4}, "evaluate_every": 2,
            "optimizer": {"kind": "sgd", "learning_rate": 0.01, "momentum": 0.9}, **changes}))

    def train(self, *options, **changes):
        return self.json("run", self.settings(**changes), *options)

    def use_cores(self, count):
        """Returns how many this machine has given. tst_worker_threads has the larger machines."""
        self.addCleanup(os.sched_setaffinity, 0, CPUS)
        os.sched_setaffinity(0, CORES[:count])
        return self.train(stop={"steps": 1})["predicted"]["cores"]

    def in_a_class(self, *environments, **changes):
        host = self.enterContext(subprocess.Popen(
            [CLI, "host", self.settings(workers=len(environments), **changes), "--listen", "127.0.0.1:0", "--report", "report.json"],
            cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(host.kill)
        invitation = next(found for line in host.stdout if (found := re.search(r"--join \S+ --code \S+", line)))[0]
        for number, environment in enumerate(environments):
            command = [CLI, "worker", "--quiet", "--name", f"pc{number}", *invitation.split()]
            self.addCleanup(self.enterContext(subprocess.Popen(command, env=os.environ | environment)).kill)
        host.communicate(timeout=200)
        return json.loads((self.folder / "report.json").read_text())

    def test_openmp_may_grant_fewer_threads(self):
        lenet = {"model": {"kind": "lenet"}, "batch": 64, "worker_threads": 3}
        plain = self.train(**lenet)
        self.use_cores(1)  # A dynamic team then has one thread.
        limits = ("OMP_THREAD_LIMIT", "2", 2), ("OMP_DYNAMIC", "true", 3), ("OMP_THREAD_LIMIT", "1", 1), ("OMP_MAX_ACTIVE_LEVELS", "0", 1)
        for place in "threads", "processes":
            for name, value, threads in limits:
                with self.subTest(place=place, name=name), mock.patch.dict(os.environ, {name: value}):
                    report = self.train(run_on=place, **lenet)
                    self.assertEqual(report["worker_threads"], [threads])
                    self.assertAlmostEqual(report["update_l2"] / plain["update_l2"], 1, places=2)
                    self.assertIn(name, " ".join(report["notices"]))

    def test_tensor_ranks_follow_the_lowest_limit(self):
        report = self.in_a_class({}, {"OMP_THREAD_LIMIT": "2"}, worker_threads=3, algorithm={"kind": "tensor"}, model={"kind": "mlp"})
        self.assertEqual(report["worker_threads"], [2, 2])
        self.assertRegex(" ".join(report["notices"]), r"\(pc1\) to 2 threads instead of 3")

    def test_auto_divides_the_cores_and_a_branch_keeps_the_count(self):
        cores = self.use_cores(2)
        self.assertEqual(self.train(workers=2)["worker_threads"], [1, 1])
        self.assertEqual(self.train(model={"kind": "mlp", "hidden": [16]})["worker_threads"], [1])
        self.assertEqual(self.train("--record", "run.rondo", run_on="processes")["worker_threads"], [cores])
        self.use_cores(1)
        self.assertEqual(self.json("branch", "run.rondo", "--at", 2, "--record", "branch.rondo")["worker_threads"], [1])
        self.cli("branch", "branch.rondo", "--at", 3)

    def test_every_strategy_learns_as_with_one_thread(self):
        strategies = [{"kind": kind} for kind in ("all_reduce", "parameter_server", "zero", "pipeline")]
        for algorithm in sample([*strategies, {"kind": "federated", "clients": 2, "fraction": 1}], 2):
            with self.subTest(algorithm):
                stop = {"rounds": 1} if "clients" in algorithm else {"steps": 4}
                one, three = (self.train(workers=2, worker_threads=count, algorithm=algorithm, stop=stop) for count in (1, 3))
                self.assertEqual(three["worker_threads"], [3, 3])
                self.assertAlmostEqual(three["update_l2"] / one["update_l2"], 1, places=2)

    def test_a_simulation_ignores_it(self):
        one, three = (self.train(run_on="simulated", worker_threads=count) for count in (1, 3))
        self.assertEqual((one["weights_sha256"], one["notices"]), (three["weights_sha256"], three["notices"]))
        self.assertNotIn("worker_threads", three)

    def test_a_worker_started_over_ssh_leaves_a_core(self):
        cores = self.use_cores(2)
        for environment, threads in ({}, cores), ({"RONDO_LAUNCH": "test:1:"}, 1):
            self.assertEqual(self.in_a_class(environment)["worker_threads"], [threads])

    def test_wrong_counts_are_refused(self):
        for count in 0, "many", 1.5:
            self.assertRegex(self.cli("run", self.settings(worker_threads=count), code=2).stderr, "worker_threads: .*auto")
        self.assertIn("at most 10", self.cli("run", self.settings(workers=100, batch=1, worker_threads=11), code=2).stderr)


if __name__ == "__main__":
    unittest.main()
