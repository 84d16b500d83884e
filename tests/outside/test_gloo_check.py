"""Real Gloo overrules the simulation's grade of a built-in exercise, but only with evidence."""
import shutil
import unittest

from command_line import ROOT, CommandLineTest
from depth import exhaustive_only

BROADCAST = """import os, signal, sys, time, torch, torch.distributed as dist
real, kept = "rondo.gloo_rank" in sys.modules, dict()
def broadcast(x, src):
    size = dist.get_world_size()
    place, reach = (dist.get_rank() - src) % size, 1
    while reach < size:
        if place < reach and place + reach < size:
            dist.send(x, (place + reach + src) % size, tag={tag})
        elif reach <= place < 2 * reach:
            handle = dist.irecv(x, (place - reach + src) % size, tag={tag})
            handle.wait()
            {then}
        reach *= 2
"""


class GlooCheck(CommandLineTest):
    def feedback(self, code, then="pass", tag=0, exercise="broadcast"):
        result = self.json("exercise", "check", exercise, self.write("mine.py", BROADCAST.format(then=then, tag=tag)), code=code)
        self.assertEqual(result["correct"], code == 0)
        return result["feedback"]

    def test_a_second_wait_hangs(self):
        self.assertRegex(self.feedback(1, "handle.wait()"), r"fails on real Gloo with 3 ranks: at mine.py:12, rank \d waits forever")

    def test_a_negative_tag_fails_only_a_built_in_exercise(self):
        self.assertRegex(self.feedback(1, tag=-2), "real Gloo .* raises .*[Tt]ag")
        self.feedback(0, tag=-2, exercise=shutil.copytree(ROOT / "resources/exercises/broadcast", self.folder / "teacher"))

    def test_a_kept_buffer_fails(self):
        self.assertIn("as in an earlier call", self.feedback(1, "x.copy_(kept.setdefault((x.shape, src), x.clone()))"))

    def test_a_killed_rank_decides_nothing(self):
        self.assertRegex(self.feedback(0, "if real: os.kill(os.getpid(), signal.SIGKILL)"), "could not confirm .* was killed")

    @exhaustive_only
    def test_a_slow_rank_does_not_hang(self):
        for delay in "time.sleep(7)", "all(time.time() < kept[0] + 7 for _ in iter(int, 1))":
            then = f"if real and not kept: kept[0] = time.time(); {delay}"
            self.assertEqual(self.feedback(0, then), "Correct, and it meets every target.")


if __name__ == "__main__":
    unittest.main()
