"""A submission sees only itself."""
import os
import shutil
import socket
import subprocess
import unittest
import zipfile
from unittest import mock

from command_line import CLI, PYTHON, ROOT, CommandLineTest
from sandboxes import HAS_BUBBLEWRAP, LANDLOCK_VERSION, turn_landlock_off

SOLUTION = """import torch.distributed as dist
def broadcast(x, src):
    size, reach = dist.get_world_size(), 1
    place = (dist.get_rank() - src) % size
    while reach < size:
        if place < reach and place + reach < size:
            dist.send(x, (place + reach + src) % size)
        elif reach <= place < 2 * reach:
            dist.recv(x, (place - reach + src) % size)
        reach *= 2
"""


class GradingSandbox(CommandLineTest):
    def refusing_bubblewrap(self):
        """A PATH on which bubblewrap fails as it does under Ubuntu 24.04."""
        self.write("bin/bwrap", "#!/bin/sh\necho 'bwrap: setting up uid map: Permission denied' >&2\nexit 1\n").chmod(0o700)
        return f"{self.folder}/bin:{os.environ['PATH']}"

    def grades(self, *options, folder="class"):
        rows = self.json("exercise", "grade", "broadcast", folder, "--python", PYTHON, *options)["submissions"]
        return {row["student"]: row for row in rows}

    def test_without_a_sandbox_a_submission_has_only_its_own_files_and_the_notes_say_so(self):
        self.write("class/ada.py", SOLUTION)
        self.write("class/borrower.py", "from ada import broadcast\n")
        self.write("class/climber/broadcast.py",
                   "import sys\nsys.path.append(__file__ + '/../..')\nexec(open(sys.path[-1] + '/ada.py').read())\n")
        self.write("class/linker/broadcast.py", "from helper import broadcast\n")
        (self.folder / "class/linker/helper.py").symlink_to("../ada.py")
        grades = self.grades("--no-sandbox")
        self.assertEqual({name: row["correct"] for name, row in grades.items()},
                         {"ada": True, "borrower": False, "climber": False, "linker": False})
        self.assertTrue(all("without a sandbox" in row["notes"] for row in grades.values()))

    def test_with_neither_sandbox_no_submission_runs(self):
        self.write("class/ada.py", f"open('{self.folder}/ran', 'w')")
        done = subprocess.run([CLI, "exercise", "grade", "broadcast", "class", "--python", PYTHON], cwd=self.folder, text=True,
                              capture_output=True, env=os.environ | {"PATH": self.refusing_bubblewrap()}, preexec_fn=turn_landlock_off)
        self.assertEqual((done.returncode, done.stdout, (self.folder / "ran").exists()), (2, "", False))
        self.assertRegex(" ".join(done.stderr.split()), "uid map: Permission denied.*no Landlock.*--no-sandbox")

    @unittest.skipUnless(HAS_BUBBLEWRAP, "bubblewrap cannot run here")
    def test_under_bubblewrap_a_submission_has_no_files_secrets_or_network_of_the_grader(self):
        self.assert_isolated(os.environ["PATH"], {"sees the grader": f"os.kill({os.getpid()}, 0)"})

    @unittest.skipUnless(LANDLOCK_VERSION > 0, "this kernel has no Landlock")
    def test_under_landlock_a_submission_has_no_files_secrets_or_network_of_the_grader(self):
        attempts = {"outlives the grading": "os.waitpid(os.fork() or leave_group(), 0)[1] == 0 or {}[0]"}
        if LANDLOCK_VERSION >= 6:
            attempts["signals the grader"] = f"os.kill({os.getpid()}, 0)"
        self.assert_isolated(self.refusing_bubblewrap(), attempts)

    @unittest.skipUnless(LANDLOCK_VERSION > 0, "this kernel has no Landlock")
    def test_under_landlock_real_gloo_still_has_the_last_word(self):
        self.write("class/ada.py", SOLUTION + "if dist.is_initialized() and 'GLOO_SOCKET_IFNAME' in __import__('os').environ:\n    1 / 0\n")
        with mock.patch.dict(os.environ, PATH=self.refusing_bubblewrap()):
            self.assertRegex(self.grades()["ada"]["feedback"], "real Gloo.*ZeroDivisionError")

    @unittest.skipUnless(LANDLOCK_VERSION > 0, "this kernel has no Landlock")
    def test_under_landlock_submissions_within_the_exercise_stay_hidden(self):
        shutil.copytree(ROOT / "tests/outside/released/broadcast", self.folder / "task")
        self.write("task/class/ada.py", SOLUTION)
        self.write("task/class/borrower.py", f"exec(open('{self.folder}/task/class/ada.py').read())\n")
        self.write("task/class/linker.py", f"exec(open('{self.folder}/task/latest.py').read())\n")
        (self.folder / "task/latest.py").symlink_to("class/ada.py")
        with mock.patch.dict(os.environ, PATH=self.refusing_bubblewrap()):
            rows = self.json("exercise", "grade", "task", "task/class", "--python", PYTHON)["submissions"]
        self.assertEqual({row["student"]: row["correct"] for row in rows}, {"ada": True, "borrower": False, "linker": False})

    def assert_isolated(self, path, more_attempts):
        secret = self.write("home/secret.txt", "answers")
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        secret_mode = secret.stat().st_mode
        agent = self.enterContext(socket.create_server(str(self.folder / "agent"), family=socket.AF_UNIX))
        attempts = {"reads home": f"open('{secret}').read()", "reads a classmate": f"open('{self.folder}/class/ada/lib/tree.py').read()",
                    "writes to Rondo": "open(rondo.__file__, 'a')", "writes to itself": "open(__file__, 'a')",
                    "connects": f"socket.create_connection({server.getsockname()})", "reads a variable": "os.environ['TOKEN']",
                    "reads another process's variables": "[file for file in glob.glob('/proc/*/environ') if b'TOKEN' in contents(file)][0]",
                    "connects to an agent": f"socket.socket(socket.AF_UNIX).connect('{agent.getsockname()}')",
                    "truncates": f"os.truncate('{secret}', 0)", "deletes": f"os.remove('{secret}')", **more_attempts}
        self.write("class/ada/broadcast.py", "from lib.tree import broadcast\n")
        self.write("class/ada/lib/tree.py", SOLUTION.replace("def broadcast", "open('scratch', 'w').close()\ndef broadcast"))
        with zipfile.ZipFile(self.folder / "class/curious.zip", "w") as archive:
            archive.writestr("broadcast.py", f"""import contextlib, glob, os, socket, rondo
def contents(file):
    with contextlib.suppress(OSError):
        return open(file, 'rb').read()
    return b''
def leave_group():
    with contextlib.suppress(OSError):
        os.setsid()
        os._exit(0)
    os._exit(1)
worked = []
for name, attempt in {attempts}.items():
    with contextlib.suppress(OSError, LookupError, ValueError):
        eval(attempt)
        worked.append(name)
with contextlib.suppress(OSError):
    open('{secret}', 'w').close()
with contextlib.suppress(OSError):
    os.chmod('{secret}', 0)
raise RuntimeError(f'worked: {{worked}}')
""")
        self.write("class/loop.py", "def broadcast(x, src):\n    while True: x += 0\n")
        with mock.patch.dict(os.environ, PATH=path, HOME=str(secret.parent), TOKEN="secret", PYTHONPATH=str(self.folder)):
            grades = self.grades("--time-limit=8")
        self.assertEqual((grades["ada"]["feedback"], grades["ada"]["notes"].count("sandbox")), ("Correct, and it meets every target.", 0))
        self.assertIn("worked: []", grades["curious"]["feedback"])
        self.assertEqual((secret.read_text(), secret.stat().st_mode), ("answers", secret_mode))
        self.assertIn("loop.py:2", grades["loop"]["feedback"])


if __name__ == "__main__":
    unittest.main()
