"""Workers with several threads learn the same, and their runs can be branched on any number of cores."""
import json
import os
import re
import subprocess
import unittest

from command_line import CLI, CommandLineTest
from depth import sample

CORES = sorted(os.sched_getaffinity(0))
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
        self.addCleanup(os.sched_setaffinity, 0, CORES)
        os.sched_setaffinity(0, CORES[:count])
        if self.train(stop={"steps": 1})["predicted"]["cores"] < count:
            self.skipTest(f"needs {count} cores")

    def test_auto_divides_the_cores_and_a_branch_keeps_the_count(self):
        self.use_cores(2)
        self.assertEqual(self.train(workers=2)["worker_threads"], [1, 1])
        self.assertEqual(self.train(model={"kind": "mlp", "hidden": [16]})["worker_threads"], [1])
        self.assertEqual(self.train("--record", "run.rondo", run_on="processes")["worker_threads"], [2])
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
        self.use_cores(2)
        for environment, threads in ({}, 2), ({"RONDO_LAUNCH": "test:1:"}, 1):
            host = self.enterContext(subprocess.Popen([CLI, "host", self.settings(), "--listen", "127.0.0.1:0", "--report", "report.json"],
                                                      cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
            self.addCleanup(host.kill)
            invitation = next(found for line in host.stdout if (found := re.search(r"--join \S+ --code \S+", line)))[0]
            subprocess.run([CLI, "worker", "--quiet", *invitation.split()], env=os.environ | environment, timeout=200, check=True)
            host.communicate(timeout=200)
            self.assertEqual(json.loads((self.folder / "report.json").read_text())["worker_threads"], [threads])

    def test_wrong_counts_are_refused(self):
        for count in 0, "many", 1.5:
            self.assertRegex(self.cli("run", self.settings(worker_threads=count), code=2).stderr, "worker_threads: .*auto")
        self.assertIn("at most 10", self.cli("run", self.settings(workers=100, batch=1, worker_threads=11), code=2).stderr)


if __name__ == "__main__":
    unittest.main()
