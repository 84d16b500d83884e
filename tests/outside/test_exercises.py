"""Every exercise with a right, a wasteful and a wrong solution; a teacher's own exercise; grading."""
import csv
import unittest
from pathlib import Path

from command_line import CommandLineTest, manual_example

SOLUTIONS = Path(__file__).resolve().parent / "solutions"
# The target in ns at the largest world size, the feedback on wasteful.py, and an edit that makes right.py wrong.
EXERCISES = {
    "broadcast": (303_072, "too many rounds (7 instead of 3", ("(rank - src) % size", "rank")),
    "ring-all-reduce": (3_235_008, "each rank sends 4× the necessary bytes", ("target + incoming", "incoming")),
    "halving-doubling": (2_435_008, "too many rounds (14 instead of 6", ("own +=", "own -=")),
    "all-to-all": (1_617_504, "the best known time", ("outputs[rank].copy_(inputs[rank])", "pass")),
    "ddp": (36_983_572, "1.27× the best known time", (" / dist.get_world_size()", "")),
    "sharded-adam": (16_080_064, "8× the necessary memory", ("total / size", "total")),
    "pipeline-1f1b": (33_000_000, "8× the necessary memory", ("index - warm_up,", "0,")),
    "fedavg": (9_188_608, "1.75× the best known time", ("samples[rank] * update", "update")),
}


class Exercises(CommandLineTest):
    def test_right_wasteful_and_wrong_solutions(self):
        self.assertEqual([exercise["name"] for exercise in self.json("exercise", "list")["exercises"]], list(EXERCISES))
        for name, (nanoseconds, feedback, edit) in EXERCISES.items():
            with self.subTest(name):
                costs = self.json("exercise", "check", name, SOLUTIONS / name / "right.py")["costs"]
                self.assertAlmostEqual(costs[-1]["target"] * 1e9, nanoseconds, delta=10)
                self.assertTrue(any(cost["workers"] % 2 for cost in costs))
                self.assertTrue(all(cost["measured"] > 0.999 * cost["target"] for cost in costs), costs)
                wasteful = self.json("exercise", "check", name, SOLUTIONS / name / "wasteful.py", code=1)
                self.assertTrue(wasteful["correct"], wasteful)
                self.assertIn(feedback, wasteful["feedback"])
                wrong = self.write("wrong.py", (SOLUTIONS / name / "right.py").read_text().replace(*edit))
                self.assertEqual(self.json("exercise", "check", name, wrong, code=1)["problem"]["kind"], "wrong_result")

    def test_starters_run_up_to_their_gap_and_are_never_replaced(self):
        for name in EXERCISES:
            file = self.json("exercise", "start", name, "new/folder")["file"]
            self.assertIn("NotImplementedError", self.json("exercise", "check", name, file, code=1)["feedback"])
        self.assertIn("exists", self.cli("exercise", "start", "ddp", "new/folder", code=2).stderr)

    def own_exercise(self):
        self.write("shift/exercise.json", manual_example("exercises.md", '"workers"'))
        self.write("shift/check.py", manual_example("exercises.md", "Check("))
        self.write("shift/statement.md", "Shift x to the right.")
        self.assertIn("starter.py", self.cli("exercise", "start", "shift", ".", code=2).stderr)
        self.write("shift/starter.py", "")

    def test_grading_an_own_exercise(self):
        self.own_exercise()
        submissions = {
            "a/deep/shift.py": ("w = d.isend(x + 0, (d.get_rank() + 1) % d.get_world_size()); d.recv(x); w.wait()", "meets every target"),
            "=b.py": ("open('stray', 'w'); d.all_reduce(x)", "allows only send and recv"),
            "c.py": ("bytearray(3 * 10**9)", "out of memory"),
            "d.py": ("raise SystemExit", "exited before"),
            "e/notes.txt": ("", "exactly one Python file"),
        }
        for file, (body, _) in submissions.items():
            self.write("in/" + file, f"import torch.distributed as d\ndef shift(x): {body}\n")
        self.cli("exercise", "grade", "shift", "in", "--csv", "grades.csv")
        rows = {row["student"]: row for row in csv.DictReader((self.folder / "grades.csv").read_text().splitlines())}
        for student, (_, words) in zip(("a", "'=b", "c", "d", "e"), submissions.values()):
            self.assertIn(words, rows[student]["feedback"])
            self.assertEqual(rows[student]["passed"], str(int(student == "a")))
        self.assertEqual(list(self.folder.rglob("stray")), [])

    def test_time_limit(self):
        endless = self.write("endless.py", "while True: pass")
        self.assertIn("time limit", self.json("exercise", "check", "broadcast", endless, "--time-limit", 0.3, code=1)["feedback"])


if __name__ == "__main__":
    unittest.main()
