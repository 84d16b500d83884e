"""Shared by the tests of scripts, exercises and traces. Usage of each: test_NAME.py BUILD [unittest's options].

RONDO_PYTHON chooses another PyTorch than that of the Python that runs the tests."""
import json
import os
import shlex
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

import warm_trainer

ROOT = Path(__file__).resolve().parents[2]
CLI = str(Path(sys.argv.pop(1)).resolve() / "app/rondo-cli")
TRAINER_COMMANDS = "run", "branch", "infer"
PYTHON = os.environ.setdefault("RONDO_PYTHON", sys.executable)
# Debian's PyTorch is imported sooner without the OpenCV and FFmpeg that it links.
os.environ.setdefault("LD_LIBRARY_PATH", str(Path(CLI).with_name("stand_ins")))
# α = 100 µs, β = 1 GB/s, 100 GFLOP/s
CLUSTER = ["--set", "cluster.link.latency_us=100", "--set", "cluster.link.gbit_per_s=8", "--set", "cluster.device_gflops=100"]
PREAMBLE = "import os, sys, time, rondo, torch, torch.distributed as dist\n"
INIT = "dist.init_process_group('nccl'); rank, n = dist.get_rank(), dist.get_world_size(); x = torch.ones(4)\n"
WARM = tempfile.TemporaryDirectory()
WARM_PYTHON = Path(WARM.name, "python")
WARM_PYTHON.write_text("#!/bin/sh\nexec " + shlex.join(
    [PYTHON, "-S", str(ROOT / "tests/outside/warm_python.py"), WARM.name, str(os.getpid())]) + ' "$@"\n')
WARM_PYTHON.chmod(0o700)


def manual_example(page, containing):
    """A block of code, or the file that a block of shell commands writes."""
    blocks = (ROOT / "resources/manual" / page).read_text().split("```")[1::2]
    code = next(block.partition("\n")[2] for block in blocks if containing in block)
    return code.split("<<'END'\n")[-1].partition("\nEND\n")[0]


class CommandLineTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def cli(self, *arguments, code=0):
        """Pass `--python PYTHON` to a command that must start Python as users do."""
        words = list(map(str, arguments))
        options = {"cwd": self.folder, "env": {**os.environ, "RONDO_PYTHON": str(WARM_PYTHON)}, "timeout": 200}
        if words[0] in TRAINER_COMMANDS:
            self.last = warm_trainer.run(Path(CLI).with_name("rondo-trainer"), words, **options)
        else:
            self.last = subprocess.run([CLI, *words], capture_output=True, text=True, **options)
        self.assertEqual(self.last.returncode, code, self.last.stderr + self.last.stdout[:1500])
        return self.last

    def json(self, *arguments, code=0):
        return json.loads(self.cli(*arguments, "--json", code=code).stdout)

    def write(self, name, text):
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def script(self, body, init=INIT):
        """The body begins at line 3."""
        return self.write("script.py", PREAMBLE + init + textwrap.dedent(body).lstrip("\n"))

    def launch(self, body, *options, workers=2, code=0, init=INIT):
        return self.json("launch", self.script(body, init), "--workers", workers, *CLUSTER, *options, code=code)
