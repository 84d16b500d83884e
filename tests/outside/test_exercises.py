"""Every exercise with a right and a wrong solution, and under --all with another right one, a wasteful one, the laziest and its starter."""
import functools
import unittest
from pathlib import Path

from command_line import CommandLineTest
from depth import EXHAUSTIVE

SOLUTIONS = Path(__file__).resolve().parent / "solutions"
# The last target at the largest world size (in ns, or else in messages), the feedback on wasteful.py, and an edit that breaks right.py.
EXERCISES = {
    "broadcast": (303_072, "too many rounds (7 instead of 3", ("(rank - src) % size", "rank")),
    "ring-all-reduce": (3_235_008, "each rank sends 4× the necessary bytes", ("target + incoming", "incoming")),
    "halving-doubling": (2_435_008, "too many rounds (14 instead of 6", ("own +=", "own -=")),
    "all-to-all": (1_617_504, "too many rounds", ("outputs[rank].copy_(inputs[rank])", "pass")),
    "ddp": (36_983_572, "1.27× the best known time", (" / dist.get_world_size()", "")),
    "sharded-adam": (16_080_064, "8× the allowed memory", ("total / size", "total")),
    "pipeline-1f1b": (33_000_000, "8× the allowed memory", ("index - warm_up,", "0,")),
    "fedavg": (9_188_608, "1.75× the best known time", ("samples[rank] * update", "update")),
    "tensor-parallel": (1_494_912, "1.5× the necessary bytes", ("        dist.all_reduce(gradient)\n", "")),
    "experts": (12, "2.63× the necessary bytes", ("top.softmax(1)", "top.sigmoid()")),
    "ring-attention": (4_966_080, "1.07× the necessary bytes", ("(rank - step) % size", "(rank + step) % size")),
}
# What lazy.py is told. It gets the right values without the exercise's technique.
LAZY = {
    "broadcast": r"too many rounds \(7 instead of 3 .* pass it on",
    "ring-all-reduce": "the necessary bytes .* chunks",
    "halving-doubling": "the necessary bytes .* Halve the range",
    "all-to-all": "8× the necessary bytes .* straight to the rank",
    "ddp": "too many messages .* four buckets",
    "sharded-adam": r"not updated by adam\(\)",
    "pipeline-1f1b": "best known time .* Fill the pipeline",
    "fedavg": "best known time .* Post the receives first",
    "tensor-parallel": "the necessary bytes .* The weights stay on their ranks",
    "experts": "the necessary bytes .* only its own",
    "ring-attention": "the allowed memory .* running softmax",
}


class Exercises(CommandLineTest):
    def check(self, name):
        target, feedback, edit = EXERCISES[name]
        self.assertEqual([exercise["name"] for exercise in self.json("exercise", "list")["exercises"]], list(EXERCISES))
        costs = self.json("exercise", "check", name, SOLUTIONS / name / "right.py")["costs"]
        if costs[-1]["name"] == "rounds":
            self.assertEqual(costs[-1]["target"], target)
        else:
            self.assertAlmostEqual(costs[-1]["target"] * 1e9, target, delta=10)
        self.assertTrue(any(cost["workers"] % 2 for cost in costs))
        if name != "ring-attention":  # its targets leave room for temporary tensors and for a second message
            self.assertTrue(all(cost["measured"] > 0.999 * cost["target"] for cost in costs), costs)
        wrong = self.write("wrong.py", (SOLUTIONS / name / "right.py").read_text().replace(*edit))
        self.assertEqual(self.json("exercise", "check", name, wrong, code=1)["problem"]["kind"], "wrong_result")
        if not EXHAUSTIVE and name != "broadcast":
            return

        self.assertTrue(self.json("exercise", "check", name, SOLUTIONS / name / "also_right.py")["passed"])
        wasteful = self.json("exercise", "check", name, SOLUTIONS / name / "wasteful.py", code=1)
        self.assertTrue(wasteful["correct"], wasteful)
        self.assertIn(feedback, wasteful["feedback"])
        self.assertRegex(self.json("exercise", "check", name, SOLUTIONS / name / "lazy.py", code=1)["feedback"], LAZY[name])

        starter = self.json("exercise", "start", name, "new/folder")["file"]
        self.assertIn("NotImplementedError", self.json("exercise", "check", name, starter, code=1)["feedback"])
        self.assertIn("exists", self.cli("exercise", "start", name, "new/folder", code=2).stderr)


for exercise_name in EXERCISES:
    setattr(Exercises, f"test_{exercise_name}", functools.partialmethod(Exercises.check, exercise_name))

if __name__ == "__main__":
    unittest.main()
