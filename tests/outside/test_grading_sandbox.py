"""A submission sees only itself."""
import os
import shutil
import socket
import subprocess
import unittest
import zipfile
from unittest import mock

from command_line import PYTHON, CommandLineTest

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
HAS_SANDBOX = shutil.which("bwrap") and subprocess.run(["bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true"],
                                                       capture_output=True).returncode == 0


class GradingSandbox(CommandLineTest):
    def grades(self, *options, folder="class"):
        rows = self.json("exercise", "grade", "broadcast", folder, "--python", PYTHON, *options)["submissions"]
        return {row["student"]: row for row in rows}

    def test_without_bubblewrap_a_submission_has_only_its_own_files_and_the_notes_say_so(self):
        self.write("class/ada.py", SOLUTION)
        self.write("class/borrower.py", "from ada import broadcast\n")
        self.write("class/climber/broadcast.py",
                   "import sys\nsys.path.append(__file__ + '/../..')\nexec(open(sys.path[-1] + '/ada.py').read())\n")
        self.write("class/linker/broadcast.py", "from helper import broadcast\n")
        (self.folder / "class/linker/helper.py").symlink_to("../ada.py")
        with mock.patch.dict(os.environ, PATH=str(self.folder)):
            grades = self.grades()
        self.assertEqual({name: row["correct"] for name, row in grades.items()},
                         {"ada": True, "borrower": False, "climber": False, "linker": False})
        self.assertTrue(all("without a sandbox" in row["notes"] for row in grades.values()))

    @unittest.skipUnless(HAS_SANDBOX, "bubblewrap cannot run here")
    def test_a_submission_has_no_files_secrets_or_network_of_the_grader(self):
        secret = self.write("home/secret.txt", "answers")
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        attempts = {"reads home": f"open('{secret}').read()", "reads a classmate": f"open('{self.folder}/class/ada/lib/tree.py').read()",
                    "writes to Rondo": "open(rondo.__file__, 'a')", "writes to itself": "open(__file__, 'a')",
                    "connects": f"socket.create_connection({server.getsockname()})", "reads a variable": "os.environ['TOKEN']",
                    "reads the first process": "open('/proc/1/environ').read().index('TOKEN')",
                    "sees the grader": f"os.kill({os.getpid()}, 0)"}
        self.write("class/ada/broadcast.py", "from lib.tree import broadcast\n")
        self.write("class/ada/lib/tree.py", SOLUTION.replace("def broadcast", "open('scratch', 'w').close()\ndef broadcast"))
        with zipfile.ZipFile(self.folder / "class/curious.zip", "w") as archive:
            archive.writestr("broadcast.py", f"""import contextlib, os, socket, rondo
worked = []
for name, attempt in {attempts}.items():
    with contextlib.suppress(OSError, KeyError, ValueError):
        eval(attempt)
        worked.append(name)
with contextlib.suppress(OSError):
    open('{secret}', 'w').close()
raise RuntimeError(f'worked: {{worked}}')
""")
        self.write("class/loop.py", "def broadcast(x, src):\n    while True: x += 0\n")
        with mock.patch.dict(os.environ, HOME=str(secret.parent), TOKEN="secret", PYTHONPATH=str(self.folder)):
            grades = self.grades("--time-limit=8")
        self.assertEqual((grades["ada"]["feedback"], grades["ada"]["notes"].count("sandbox")), ("Correct, and it meets every target.", 0))
        self.assertIn("worked: []", grades["curious"]["feedback"])
        self.assertEqual(secret.read_text(), "answers")
        self.assertIn("loop.py:2", grades["loop"]["feedback"])


if __name__ == "__main__":
    unittest.main()
