"""An asynchronous run that was stored with the compression costs of Rondo 0.6 continues with them."""
import shutil
import unittest

from command_line import ROOT, CommandLineTest


def timing(report):
    return report["seconds"], report["staleness"]


class EarlierCodecs(CommandLineTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/outside/released/slow_codecs", self.folder, dirs_exist_ok=True)
        self.stored = self.json("replay", "whole.rondo")

    def test_a_checkpoint_resumes_with_its_costs_twice(self):
        self.cli("run", "run.json", "--resume", "half.checkpoint", "--set", "stop.steps=9", "--checkpoint", "later")
        for checkpoint in "half.checkpoint", "later":
            self.assertEqual(timing(self.json("run", "run.json", "--resume", checkpoint)), timing(self.stored))

    def test_a_recording_branches_with_its_costs_twice(self):
        again = self.json("run", "run.json", "--set", "cluster.earlier_codecs=true")
        self.assertEqual(timing(again), timing(self.stored))
        if again["weights_sha256"] != self.stored["weights_sha256"]:
            self.skipTest("this processor or LibTorch rounds differently from the recording's")
        self.assertEqual(timing(self.json("branch", "whole.rondo", "--at", 6, "--record", "branch.rondo")), timing(self.stored))
        self.assertEqual(timing(self.json("branch", "branch.rondo", "--at", 9)), timing(self.stored))

    def test_a_new_run_keeps_the_lower_costs(self):
        new = self.json("run", "run.json", "--record", "new.rondo")
        self.assertLess(new["seconds"], self.stored["seconds"])
        self.assertEqual(timing(self.json("branch", "new.rondo", "--at", 6)), timing(new))


if __name__ == "__main__":
    unittest.main()
