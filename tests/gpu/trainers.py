"""Shared by the tests of GPU training. They need only Python's standard library.

Usage of each: test_NAME.py BUILD|TRAINER [unittest's options]. A build folder means its trainer with the stand-in for a GPU.
"""
import array
import copy
import json
import math
import os
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

GIVEN = Path(sys.argv.pop(1)).resolve()
IS_STAND_IN = GIVEN.is_dir()
TRAINER = GIVEN / "tests/stand_in_trainer" if IS_STAND_IN else GIVEN
if IS_STAND_IN:
    os.environ["RONDO_GPU_SUBSTITUTE"] = "privateuseone:0"

# It has no ReLU and no max pooling, at whose kinks a rounding error can change a gradient by far more.
SMOOTH = ["conv 6 5x5 stride 2 no bias", "norm batch", "tanh", "avgpool 2", "dropout 0.2", "linear 24", "tanh"]
BASE = {"run_on": "simulated", "workers": 1, "batch": 12, "algorithm": {"kind": "single"},
        "data": {"kind": "digits", "train": 80, "test": 40}, "model": {"kind": "layers", "layers": SMOOTH},
        "optimizer": {"kind": "sgd", "learning_rate": 0.05}, "stop": {"steps": 9}, "evaluate_every": 4}
ADAM = {"optimizer": {"kind": "adam", "learning_rate": 0.003, "epsilon": 1e-4, "weight_decay": 2}}
RING = {"workers": 3, "batch": 5, "algorithm": {"kind": "all_reduce"}}
FEDAVG = {"workers": 2, "batch": 6, "algorithm": {"kind": "federated", "clients": 4, "fraction": 0.75}, "stop": {"rounds": 3},
          "evaluate_every": 1}
FEDSGD = FEDAVG | {"algorithm": {"kind": "large_batch", "clients": 4, "fraction": 0.75}}


def settings_with(*changes):
    """A key with dots changes one setting of a group, and any other key replaces the group."""
    settings = copy.deepcopy(BASE)
    for change in changes:
        for path, value in change.items():
            *groups, key = path.split(".")
            holder = settings
            for group in groups:
                holder = holder.setdefault(group, {})
            holder[key] = copy.deepcopy(value)
    return settings


def header_of(file):
    content = Path(file).read_bytes()
    end = 8 + struct.unpack("<Q", content[:8])[0]
    return json.loads(content[8:end]), content[end:]


def weights_in(file):
    header, data = header_of(file)
    weights = array.array("f")
    for name in sorted(header):
        if header[name].get("dtype") == "F32":
            weights.frombytes(data[slice(*header[name]["data_offsets"])])
    return weights


def distance(run, reference):
    """Between the final weights, relative to how far the reference's have moved."""
    return math.dist(run["weights"], reference["weights"]) / reference["update_l2"]


class Runner:
    """One process for many runs, because starting CUDA takes seconds."""

    def __init__(self, program, folder):
        self.process = subprocess.Popen([program, "runner"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.folder, self.runs = folder, 0

    def __enter__(self):
        return self

    def __exit__(self, *failure):
        self.process.communicate()

    def train(self, settings):
        """The report, with the final weights and their file."""
        self.runs += 1
        file = self.folder / f"{self.runs}.safetensors"
        print(json.dumps({"kind": "start", "id": self.runs, "purpose": "result", "model": str(file), "settings": settings}),
              file=self.process.stdin, flush=True)
        reply = next((reply for reply in map(json.loads, self.process.stdout) if reply["kind"] != "began"), None)
        assert reply, f"the trainer has ended with {self.process.wait()}"
        assert reply["kind"] == "ended" and reply["result"]["status"] == "finished", str(reply)[:1000]
        return reply["result"] | {"weights": weights_in(file), "file": str(file)}


class TrainerTest(unittest.TestCase):
    program = TRAINER

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def file_with(self, *changes):
        (self.folder / "run.json").write_text(json.dumps(settings_with(*changes)))
        return "run.json"

    def call(self, *arguments, code=0, text=None, **environment):
        done = subprocess.run([self.program, *map(str, arguments)], cwd=self.folder, capture_output=True, text=True, timeout=300,
                              input=text, env=os.environ | environment)
        self.assertEqual(done.returncode, code, done.stderr[-2000:])
        return done

    def report_of(self, *arguments, **options):
        return json.loads(self.call(*arguments, "--json", "--quiet", **options).stdout)
