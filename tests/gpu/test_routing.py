"""Which trainer gets a run: from the terminal, in a set of runs, from the window, and in a class."""
import json
import os
import random
import re
import shutil
import subprocess
import sys
import unittest
import zlib
from pathlib import Path
from unittest import mock

from trainers import ADAM, GIVEN, RING, TRAINER, Runner, TrainerTest, header_of, settings_with

ROOT = Path(__file__).resolve().parents[2]
CLI = GIVEN / "app/rondo-cli"
os.environ["RONDO_GPU_TRAINER"] = str(TRAINER)
LARGE = {"model": {"kind": "layers", "layers": ["conv 48 3x3", "tanh", "conv 24 3x3", "tanh", "adaptive avgpool 2"]}, "batch": 20,
         "data.test": 4, "stop.steps": 2}
CUDA = {"device": "cuda"}
NONE = {"RONDO_GPU_TRAINER": ""}


class EventProgram:
    """One that writes a stream of events. `seen` has the unpacked blocks that were read."""

    def __init__(self, process):
        self.process, self.seen, self.blocks = process, b"", self.read_blocks()

    def read_blocks(self):
        self.process.stdout.read(8)
        while prefix := self.process.stdout.read(12):
            block = zlib.decompress(self.process.stdout.read(int.from_bytes(prefix[:4], "little")))
            self.seen += block
            yield block

    def send(self, **command):
        self.process.stdin.write(json.dumps(command).encode() + b"\n")
        self.process.stdin.flush()

    def wait_for(self, pattern):
        return next(found for block in self.blocks if (found := re.search(pattern, block, re.DOTALL)))

    def ending(self):
        """The status and the device in the next report."""
        return tuple(map(bytes.decode, self.wait_for(rb'\{"status":"(\w+)".*?"samples_per_second":[^,]*,"device":"(\w+)"').groups()))


class Routing(TrainerTest):
    program = CLI

    def test_auto_takes_the_gpu_only_where_it_gains(self):
        pipeline = {"workers": 2, "algorithm": {"kind": "pipeline"}}
        for changes, device in ([LARGE], "cuda"), ([], "cpu"), ([LARGE, {"device": "cpu"}], "cpu"), ([LARGE, pipeline], "cpu"):
            report = self.report_of("run", self.file_with(*changes))
            self.assertEqual((report["device"], "gpu" in report), (device, device == "cuda"))
        quiet = self.report_of("run", self.file_with(LARGE), **NONE)
        self.assertEqual((quiet["device"], "GPU" in str(quiet["notices"])), ("cpu", False))

    def test_run_on_the_cpu_never_starts_the_gpu_trainer(self):
        (spy := self.folder / "spy").write_text("#!/bin/sh\ntouch started\n")
        spy.chmod(0o700)
        for changes in [], [LARGE, {"device": "cpu"}]:
            self.call("run", self.file_with(*changes), RONDO_GPU_TRAINER=str(spy))
        with mock.patch.dict(os.environ):  # With a real GPU, auto means the CPU.
            del os.environ["RONDO_GPU_SUBSTITUTE"]
            self.call("run", self.file_with(LARGE), RONDO_GPU_TRAINER=str(spy))
        self.assertFalse((self.folder / "started").exists())

    def test_cuda_is_refused_with_its_reason(self):
        for reason, change in {"model parallelism": {"workers": 2, "algorithm": {"kind": "pipeline"}},
                               "ZeRO": {"workers": 2, "algorithm": {"kind": "zero"}}, "Gloo": RING | {"run_on": "gloo"},
                               "shape-only": {"model.weights": "shape_only"}}.items():
            self.assertRegex(self.call("run", self.file_with(CUDA, change), code=2).stderr, f"device: .*{reason}")
        self.assertIn("app/run --gpu", self.call("run", self.file_with(CUDA), code=2, **NONE).stderr)
        self.assertIn("app/run --gpu", self.call("bench", "gpu", code=2, **NONE).stderr)

    def test_settings_may_come_from_a_pipe(self):
        report = self.report_of("run", "/dev/stdin", "--set", "stop.steps=3", text=json.dumps(settings_with(CUDA)))
        self.assertEqual((report["device"], report["steps"]), ("cuda", 3))

    def test_stored_runs_keep_their_device(self):
        file = self.file_with(LARGE)
        self.call("run", file, "--report", "cpu.json", "--record", "cpu.rondo", **NONE)
        self.call("run", file, "--report", "cuda.json", "--record", "cuda.rondo", "--checkpoint", "cuda.ckpt")
        for device in "cpu", "cuda":
            bits = json.loads((self.folder / f"{device}.json").read_text())["weights_sha256"]
            for command in ["run", f"{device}.json"], ["run", f"{device}.rondo"], ["branch", f"{device}.rondo", "--at", 1]:
                again = self.report_of(*command)
                self.assertEqual((again["device"], again["weights_sha256"]), (device, bits), command)
        for command in ["run", "cuda.json"], ["branch", "cuda.rondo", "--at", 1]:
            self.assertIn("GPU", self.call(*command, code=2, **NONE).stderr)
        self.assertIn("keeps the device", self.call("branch", "cuda.rondo", "--at", 1, "--set", "device=cpu", code=2).stderr)
        resumed = self.report_of("run", "cuda.json", "--resume", "cuda.ckpt", "--set", "stop.steps=3", **NONE)
        self.assertEqual((resumed["device"], resumed["steps"]), ("cpu", 3))
        self.assertIn("continues on the CPU", str(resumed["notices"]))

    def devices_of_sweep(self, *arguments, **environment):
        return [report["device"] for report in self.report_of("run", *arguments, **environment)["runs"]]

    def test_sweep(self):
        self.assertEqual(self.devices_of_sweep(self.file_with(), "--sweep", "device=cuda,cpu,auto"), ["cuda", "cpu", "cpu"])
        file = self.file_with(LARGE)
        self.assertEqual(self.devices_of_sweep(file, "--sweep", "batch=1,20", "--report", "mixed.json"), ["cpu", "cuda"])
        self.assertEqual(self.devices_of_sweep("mixed.json"), ["cpu", "cuda"])
        self.call("run", file, "--sweep", "seed=1,2", "--report", "cpu.json", **NONE)
        self.assertEqual(self.devices_of_sweep("cpu.json"), ["cpu", "cpu"])
        real = file, "--set", "run_on=threads", "--sweep"
        self.assertEqual(self.devices_of_sweep(*real, "batch=1,20"), ["cpu", "cpu"])
        self.assertEqual(self.devices_of_sweep(*real, "seed=1,2"), ["cuda", "cuda"])

    def test_windows_runner_mixes_devices(self):
        with Runner(CLI, self.folder) as runner:
            runs = [runner.train(settings_with(change)) for change in (CUDA, {}, LARGE)]
        self.assertEqual([run["device"] for run in runs], ["cuda", "cpu", "cuda"])
        self.assertEqual(runs[0]["weights_sha256"], self.report_of("run", self.file_with(CUDA))["weights_sha256"])

    def start(self, *arguments):
        process = self.enterContext(subprocess.Popen([CLI, *arguments], cwd=self.folder, env=os.environ | {"HOME": str(self.folder)},
                                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return EventProgram(process)

    def test_windows_engine_switches_between_trainers(self):
        engine = self.start("engine")
        for changes, device in (CUDA, "cuda"), ({}, "cpu"), (LARGE, "cuda"):
            engine.send(do="start", spec=json.dumps(settings_with(changes)), record=f"{device}.rondo")
            self.assertEqual(engine.ending(), ("finished", device))
        engine.send(do="model", file="model.safetensors")
        engine.wait_for(b"Saved the trained model")
        self.assertIn("conv2.weight", header_of(self.folder / "model.safetensors")[0])
        self.assertEqual(json.loads(self.call("replay", "cuda.rondo", "--json").stdout)["device"], "cuda")
        endless = json.dumps(settings_with(CUDA, {"stop.steps": 10 ** 8}))
        engine.send(do="start", spec=endless)
        engine.wait_for(b"The workers train on")
        engine.send(do="stop")
        self.assertEqual(engine.ending(), ("stopped", "cuda"))
        engine.send(do="start", spec=endless)
        engine.wait_for(b"The workers train on")
        subprocess.run(["pkill", "-KILL", "--parent", str(engine.process.pid)], check=True)
        engine.wait_for(b"the GPU trainer has ended unexpectedly")
        engine.send(do="model", file="lost.safetensors")
        engine.wait_for(b"The model was not saved")
        engine.send(do="start", spec=json.dumps(settings_with(CUDA)))
        self.assertEqual(engine.ending(), ("finished", "cuda"))
        engine.send(do="quit")
        engine.process.communicate(timeout=100)
        self.assertEqual(engine.process.returncode, 0)

    def test_viewers_see_the_windows_run_but_not_its_private_samples(self):
        images = [random.Random(number).randbytes(28 * 28) for number in range(40)]
        for number, pixels in enumerate(images):
            (folder := self.folder / "images" / "ab"[number % 2]).mkdir(parents=True, exist_ok=True)
            (folder / f"{number}.pgm").write_bytes(b"P5 28 28 255\n" + pixels)
        engine = self.start("engine")
        engine.send(do="open_room", listen="127.0.0.1:0", plain=True)
        address, code = engine.wait_for(rb"--join (ws://[\d.:]+) --code (\w{3}-\w{3})").groups()
        viewer = self.start("watch", "--join", address, "--code", code, "--plain", "--stream", "--json", "--quiet")
        next(line for line in viewer.process.stderr if b'"joined"' in line)
        engine.send(do="start", spec=json.dumps(settings_with(CUDA, {"data": {"kind": "images", "path": "images"}})))
        self.assertEqual([engine.ending(), viewer.ending()], [("finished", "cuda")] * 2)
        self.assertEqual([any(pixels in program.seen for pixels in images) for program in (engine, viewer)], [True, False])

    def host(self, changes, *workers):
        command = [CLI, "host", self.file_with(RING, {"workers": len(workers)}, *changes), "--listen", "127.0.0.1:0",
                   "--report", "class.json", "--checkpoint", "class.ckpt"]
        host = self.enterContext(subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                                  env=os.environ | {"HOME": str(self.folder)}))
        self.addCleanup(host.kill)
        invitation = next(found for line in host.stdout if (found := re.search(r"--join \S+ --code \S+", line)))[0]
        for number, options in enumerate(workers):
            command = [CLI, "worker", "--quiet", "--name", f"pc{number}", *options, *invitation.split()]
            self.addCleanup(self.enterContext(subprocess.Popen(command)).kill)
        return host.communicate(timeout=200)[0]

    def test_gpu_and_cpu_machines_keep_identical_replicas(self):
        output = self.host([LARGE, ADAM], ["--gpu"], [], [])
        report = json.loads((self.folder / "class.json").read_text())
        self.assertEqual((report["status"], report["device"]), ("finished", "cuda"), output)
        self.assertIn("in place of a GPU", report["gpu"])
        # A checkpoint stores a tensor under all/ only if every rank has sent the same bits.
        tensors = set(header_of(self.folder / "class.ckpt")[0]) - {"__metadata__", "sha256"}
        self.assertEqual(tensors, {"all/weights", "all/optimizer.mean", "all/optimizer.square"})
        alone = self.report_of("run", "run.json", "--set", "device=cpu")
        self.assertAlmostEqual(report["update_l2"] / alone["update_l2"], 1, places=3)
        self.assertNotEqual(report["weights_sha256"], alone["weights_sha256"], "no machine has computed on the GPU")

    def test_class_without_a_gpu_refuses_cuda(self):
        self.assertIn("worker --gpu", self.host([CUDA], [], []))

    def test_upgraded_pytorch_is_noticed(self):
        for folder in "gpu", "site/torch/lib":
            (self.folder / folder).mkdir(parents=True)
        launcher = shutil.copy(ROOT / "app/gpu_trainer/rondo-gpu-trainer", self.folder / "gpu")
        (self.folder / "gpu/rondo-trainer").symlink_to(TRAINER)
        (self.folder / "gpu/python-path").write_text(sys.executable)
        (self.folder / "site/torch/__init__.py").touch()
        for file in "gpu/torch-version.py", "site/torch/version.py":
            (self.folder / file).write_text("__version__ = '2.10.0+cu130'\n")
        own = {"RONDO_GPU_TRAINER": launcher, "PYTHONPATH": str(self.folder / "site")}
        self.assertEqual(self.report_of("run", self.file_with(LARGE), **own)["device"], "cuda")
        (self.folder / "site/torch/version.py").write_text("__version__ = '2.11.0+cu130'\n")
        reason = r"built for PyTorch 2\.10\.0.*2\.11\.0.*app/run --gpu"
        report = self.report_of("run", self.file_with(LARGE), **own)
        self.assertEqual(report["device"], "cpu")
        self.assertRegex(str(report["notices"]), reason)
        self.assertRegex(self.call("run", self.file_with(CUDA), code=2, **own).stderr, reason)

    def test_build_names_the_command_that_installs_pytorch(self):
        done = subprocess.run([sys.executable, "-B", ROOT / "app/setup/gpu_trainer.py", self.folder], capture_output=True, text=True,
                              env=os.environ | {"RONDO_PYTHON": sys.executable})
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"(?s)(has no CUDA|cannot import PyTorch).*pip install torch")


if __name__ == "__main__":
    unittest.main()
