"""Scripts that fail or are stopped, and launches that are refused."""
import json
import select
import signal
import subprocess
import os
import unittest

from command_line import CLI, PYTHON, CommandLineTest
from depth import exhaustive_only, sample

MISTAKES = [  # script from line 3, kind, (rank, line) pairs, part of the explanation
    ("dist.send(x, 1 - rank)\ndist.recv(x, 1 - rank)", "deadlock", [(0, 3), (1, 3)], "isend()"),
    ("dist.recv(x, 0, tag=1) if rank else dist.send(x, 1)", "deadlock", [(0, 3), (1, 3)], "tags differ"),
    ("if rank: sys.exit()\ndist.barrier()", "deadlock", [(0, 4)], "rank 1 has already exited at script.py:3"),
    ("work = dist.irecv(x)\nwhile not work.is_completed(): pass", "deadlock", [(0, 4), (1, 4)], "irecv()"),
    ("if rank: dist.recv(x[:3], 0)\nelse: dist.send(x, 1)", "mismatch", [(0, 4), (1, 3)], "3 float32 elements"),
    ("dist.all_reduce(x.int() if rank else x)", "mismatch", [(0, 3), (1, 3)], "int32"),
    ("if rank: dist.barrier()\ndist.all_reduce(x)", "mismatch", [(0, 4), (1, 3)], "same order"),
    ("dist.broadcast(x, rank)", "mismatch", [(0, 3), (1, 3)], "root rank 1"),
    ("dist.all_to_all_single(x, x + 1, [1, 3], [1, 3])", "mismatch", [(0, 3), (1, 3)], "room for 1"),
    ("dist.recv(x, 0) if rank else dist.isend(x, 1)", "never_waited", [(0, 3)], "exits without"),
    ("work = dist.all_reduce(x, async_op=True)\nx /= 2\nwork.wait()", "never_waited", [(0, 3)], "script.py:4, before"),
    ("work = dist.all_reduce(x, async_op=True)\nx.tolist()\nwork.wait()", "never_waited", [(0, 3)], "script.py:4, before"),
    ("1 / (1 - rank)\ndist.barrier()", "exception", [(1, 3)], "ZeroDivisionError"),
    ("pass\nif rank", "exception", [(0, 4)], "SyntaxError"),
    ("import ctypes\nif rank: ctypes.string_at(8)", "exception", [(1, 4)], "Segmentation fault"),
    ("torch.cuda.CUDAGraph()", "exception", [(0, 3)], "need a real GPU"),
    ("from torch.distributed.fsdp import FullyShardedDataParallel as F; F(torch.nn.Linear(2, 2))", "exception", [(0, 3)], "FSDP2"),
]


class Mistakes(CommandLineTest):
    def test_each_has_its_ranks_and_lines(self):
        for script, kind, places, words in sample(MISTAKES, 3):
            with self.subTest(script):
                report = self.launch(script, code=1)
                problem = report["problem"]
                self.assertEqual((report["status"], problem["kind"]), ("failed", kind))
                self.assertEqual([(rank["rank"], rank["line"]) for rank in problem["ranks"]], places)
                self.assertEqual(problem["ranks"][0]["file"], str(self.folder / "script.py"))
                self.assertIn(words, problem["text"] + problem["advice"])

    @exhaustive_only
    def test_no_process_outlives_a_signal(self):
        script = self.script("""
        import subprocess
        print(os.getpid(), os.getppid(), subprocess.Popen(['sleep', '500']).pid)
        while rank: pass
        dist.barrier()
        """)
        for number in (signal.SIGINT, signal.SIGKILL):
            with subprocess.Popen([CLI, "launch", script, "--workers", "2", "--json"], stdout=subprocess.PIPE,
                                  stderr=subprocess.PIPE) as cli:
                processes = [os.pidfd_open(int(pid)) for _ in range(2) for pid in cli.stderr.readline().split()]
                cli.send_signal(number)
                printed = cli.communicate()[0]
            self.assertEqual(len(processes), 6)
            for process in processes:
                self.assertTrue(select.select([process], [], [], 60)[0])
            if number == signal.SIGINT:
                self.assertEqual(json.loads(printed)["status"], "stopped")

    def test_unusable_python_says_what_to_install(self):
        bare = self.write("python", f'#!/bin/sh\nexec {PYTHON} -S -E "$@"\n')
        bare.chmod(0o755)
        for python, words in ((bare, "has no PyTorch"), ("no-such-python", "was not found"), ("/bin/true", "does not work")):
            error = self.cli("launch", self.script(""), "--python", python, code=2).stderr
            self.assertIn(words, error)
            self.assertIn("apt install python3-torch", error)

    def test_bad_input_is_refused(self):
        script = self.script("")
        for arguments, words in ((["missing.py"], "missing.py"), ([script, "--workers", 257], "at most 256"),
                                 ([script, "--set", "batch=3"], "batch"), ([script, "--record", script], "the script")):
            self.assertIn(words, self.cli("launch", *arguments, code=2).stderr)

    def test_settings_cannot_start_a_script(self):
        settings = self.write("run.json", '{"origin": "script", "workers": 2}')
        for command in ("run", "predict"):
            self.assertIn("cannot start", self.cli(command, settings, code=2).stderr)


if __name__ == "__main__":
    unittest.main()
