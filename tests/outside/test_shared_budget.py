"""Asynchronous workers that share their steps. Updates are counted by the server's staleness histogram."""
import json
import unittest

from command_line import CommandLineTest
from depth import exhaustive_only

SETTINGS = {"run_on": "simulated", "workers": 4, "batch": 10, "data": {"kind": "moons", "train": 430},
            "model": {"kind": "mlp", "hidden": [32]}, "stop": {"steps": 52},
            "algorithm": {"kind": "parameter_server", "mode": "async", "divide_by": "workers", "shared_budget": True},
            "cluster": {"device_gflops": 0.001, "link": {"latency_us": 1}, "overrides": [{"worker": 0, "speed": 0.25}]}}


class SharedBudget(CommandLineTest):
    def train(self, *changes, options=()):
        return self.json("run", self.write("run.json", json.dumps(SETTINGS)), *(f"--set={change}" for change in changes), *options)

    def test_fast_workers_take_over_the_stragglers_steps(self):
        shared, own = self.train(), self.train("algorithm.shared_budget=false")
        self.assertEqual((sum(shared["staleness"]["histogram"]), sum(own["staleness"]["histogram"]), own["steps"]), (208, 208, 52))
        # The speeds add up to 3.25, whereas equal shares take as long as four workers at 0.25.
        self.assertAlmostEqual(own["seconds"] / shared["seconds"], 3.25, delta=0.25)
        self.assertIn("finishes alone", own["verdict"]["text"])
        self.assertNotIn("alone", self.train("algorithm.shared_budget=false", 'stop={"seconds":1}')["verdict"]["text"])
        self.assertNotIn("alone", shared["verdict"]["text"])

    def test_the_stragglers_cost_is_what_a_run_without_it_saves(self):
        slow, equal = self.train("workers=2", "stop.steps=200"), self.train("workers=2", "stop.steps=200", "cluster.overrides=[]")
        self.assertAlmostEqual(slow["bottleneck"]["fraction"], 1 - equal["seconds"] / slow["seconds"], delta=0.03)

    def test_every_runtime_spends_the_whole_budget(self):
        for runtime in "simulated", "threads", "processes":
            with self.subTest(runtime):
                report = self.train(f"run_on={runtime}", 'stop={"epochs":3}')
                self.assertEqual((report["status"], sum(report["staleness"]["histogram"])), ("finished", 4 * 3 * 11))

    @exhaustive_only
    def test_a_resumed_run_equals_an_uninterrupted_one(self):
        for unit, first, whole in ("steps", 20, 22), ("epochs", 4, 5), ("steps", 20, 20):
            with self.subTest(unit=unit, whole=whole):
                self.train(f'stop={{"{unit}":{first}}}', options=["--checkpoint", f"{whole}.ckpt"])
                stop = f'stop={{"{unit}":{whole}}}'
                resumed, straight = self.train(stop, options=["--resume", f"{whole}.ckpt"]), self.train(stop)
                for key in "status", "weights_sha256", "seconds", "staleness":
                    self.assertEqual(resumed[key], straight[key], key)


if __name__ == "__main__":
    unittest.main()
