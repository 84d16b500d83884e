"""A model or checkpoint that may be better is never destroyed, and a healthy run leaves no extra files."""
import json
import random
import os
import signal
import subprocess
import time
import unittest

from command_line import CLI, CommandLineTest
from depth import sample

WILD = "--set", "optimizer.learning_rate=50"
SETTINGS = {"run_on": "simulated", "workers": 2, "batch": 16, "data": {"kind": "csv", "path": "flats.csv", "label": "price"},
            "model": {"kind": "mlp", "hidden": [8]}, "optimizer": {"kind": "sgd", "learning_rate": 0.02}, "stop": {"steps": 100}}
FEDERATED = "--set", 'algorithm={"kind":"federated","clients":4,"fraction":1}'


class GoodModels(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.flats(seed=1)
        self.write("run.json", json.dumps(SETTINGS))
        (self.folder / "out").mkdir()

    def flats(self, seed):
        draw = random.Random(seed)
        sizes = [(round(draw.uniform(30, 120), 1), round(draw.uniform(0, 80), 1)) for _ in range(400)]
        self.write("flats.csv", "area,age,price\n" + "".join(f"{area},{age},{3000 * area - 500 * age:.1f}\n" for area, age in sizes))

    def train(self, *options):
        return self.json("run", "run.json", *options)

    def files(self):
        return {file.name: file.read_bytes() for file in (self.folder / "out").iterdir()}

    def first(self, option, name, *options):
        """Leaves a good file, and nothing else."""
        for file in (self.folder / "out").iterdir():
            file.unlink()
        self.train(option, f"out/{name}", *options)
        return self.files()[name]

    def interrupt(self, how, *options):
        """Ends a run that has paused after 160 of its 200 steps, once it has written a periodic checkpoint."""
        file = self.folder / options[options.index("--checkpoint") + 1]
        before = file.read_bytes() if file.exists() else None
        process = self.enterContext(subprocess.Popen(
            [CLI, "run", "run.json", "--set", "stop.steps=200", "--checkpoint-every", "50", *options], cwd=self.folder,
            env=os.environ | {"RONDO_PAUSE_AT": "160"}, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        self.assertIn(b"paused\n", process.stderr)
        while process.poll() is None and (not file.exists() or file.read_bytes() == before):
            time.sleep(0.01)
        process.send_signal(how)
        process.wait(100)

    def test_a_diverged_model_is_saved_beside_the_good_one(self):
        for name in sample(["m.safetensors", "m.onnx", "m.pt"], 3):
            good = self.first("--weights", name)
            report = self.train("--weights", f"out/{name}", *WILD)
            self.assertTrue(report["diverged"])
            beside = name.replace(".", "-step-100.")
            self.assertEqual((sorted(self.files()), self.files()[name]), ([beside, name], good))
            self.assertIn(beside, report["notices"][-1])

    def test_a_healthy_run_replaces_its_model_whatever_its_seed_and_rate(self):
        for option, name, changes in (("--weights", "m.safetensors", ("--set", "seed=2")),
                                      ("--checkpoint", "c.safetensors", ("--set", "seed=2")),
                                      *sample([("--weights", f"m.{kind}", ("--set", "seed=2")) for kind in ("onnx", "pt")], 2)):
            good = self.first(option, name)
            self.train(option, f"out/{name}", "--set", "optimizer.learning_rate=0.03", *changes)
            self.assertEqual(list(self.files()), [name])
            self.assertNotEqual(self.files()[name], good)

    def test_a_short_trial_keeps_the_trained_model_in_every_format(self):
        outputs = ("--weights", "m.onnx"), ("--checkpoint", "c.safetensors"), ("--weights", "m.safetensors"), ("--weights", "m.pt")
        for option, name in sample(outputs, 2):
            good = self.first(option, name)
            report = self.train(option, f"out/{name}", "--set", "stop.steps=8")
            kept, = set(self.files()) - {name}
            self.assertEqual(self.files()[kept], good)
            self.assertRegex(report["notices"][-1], f"kept as out/{kept}, because this run's test R² is")

    def test_a_c_file_is_replaced_only_by_the_same_task(self):
        classes = "--set", "data.label=price in 2 ranges"
        self.first("--weights", "m.c", *classes)
        self.train("--weights", "out/m.c", *classes, "--set", "optimizer.learning_rate=0.03")
        good, = self.files().values()
        self.train("--weights", "out/m.c", *classes, "--set", "model.hidden=[9]")
        kept, = set(self.files()) - {"m.c"}
        self.assertEqual(self.files()[kept], good)

    def test_another_model_or_other_data_keeps_the_earlier_file(self):
        outputs = [("--weights", "m.safetensors"), ("--checkpoint", "c.safetensors"), ("--weights", "m.onnx"), ("--weights", "m.pt")]
        changes = [(1, "model.hidden=[9]"), (2, "seed=1"), (2, "seed=2"), (1, "data.label=area")]
        for (option, name), (data, change) in sample([(output, one) for output in outputs for one in changes], 5):
            with self.subTest(name=name, data=data, change=change):
                self.flats(seed=1)
                good = self.first(option, name)
                self.flats(seed=data)
                report = self.train(option, f"out/{name}", "--set", change)
                kept, = set(self.files()) - {name}
                self.assertEqual(self.files()[kept], good)
                self.assertTrue(any(kept in notice for notice in report["notices"]))

    def test_weights_never_take_the_place_of_a_checkpoint_or_a_foreign_file(self):
        good = self.first("--checkpoint", "c.safetensors")
        self.write("out/notes.safetensors", "my notes")
        for name in "c", "notes":
            self.train("--weights", f"out/{name}.safetensors")
        self.assertEqual([self.files()[f"{name}-earlier.safetensors"] for name in ("c", "notes")], [good, b"my notes"])

    def test_a_diverging_resume_leaves_its_checkpoint_as_it_was(self):
        """With a rate of 1.5, some periodic checkpoints are written before the divergence shows."""
        resume = "--resume", "out/c.safetensors", "--checkpoint", "out/c.safetensors", "--set", "stop.steps=200"
        variants = [(("--checkpoint-every", "1", "--set", "optimizer.learning_rate=1.5"), ()), (WILD, ()),
                    (("--checkpoint-every", "7", *WILD), ()), (("--checkpoint-every", "1", *WILD), FEDERATED),
                    (("--checkpoint-every", "1", *WILD, "--set", "run_on=processes"), ()),
                    (("--checkpoint-every", "3", *WILD), ("--set", "algorithm.kind=parameter_server", "--set", "algorithm.mode=async"))]
        for options, strategy in sample(variants, 3):
            with self.subTest(options=options, strategy=strategy):
                good = self.first("--checkpoint", "c.safetensors", *strategy)
                self.assertTrue(self.train(*resume, *strategy, *options)["diverged"])
                self.assertEqual(self.files()["c.safetensors"], good)
                self.assertIn(len(self.files()), (2, 3), list(self.files()))  # the diverged state, and the last one before it
                self.assertGreater(self.train(*resume, *strategy)["test_r2"], 0.9)

    def test_a_healthy_resume_replaces_its_checkpoint_also_if_it_is_stopped(self):
        self.first("--checkpoint", "c.safetensors")
        self.interrupt(signal.SIGINT, "--resume", "out/c.safetensors", "--checkpoint", "out/c.safetensors")
        self.assertEqual(list(self.files()), ["c.safetensors"])

    def test_a_resume_that_ruins_the_model_without_diverging_keeps_the_checkpoint(self):
        digits = "--set", 'data={"kind":"digits","train":1000,"test":500}', "--set", "model.hidden=[32]"
        good = self.first("--checkpoint", "c.safetensors", *digits, "--set", "optimizer.learning_rate=0.2", "--set", "stop.steps=300")
        report = self.train("--resume", "out/c.safetensors", "--checkpoint", "out/c.safetensors", *digits,
                            "--set", "optimizer.learning_rate=1.5", "--set", "stop.steps=330")
        self.assertFalse(report.get("diverged"))
        self.assertEqual(self.files()["c-step-300.safetensors"], good)

    def test_a_slow_run_that_is_stopped_or_killed_keeps_the_earlier_files(self):
        for how in signal.SIGINT, signal.SIGKILL:
            self.first("--checkpoint", "c.safetensors", "--weights", "out/m.safetensors")
            before = self.files()
            self.interrupt(how, "--checkpoint", "out/c.safetensors", "--weights", "out/m.safetensors",
                           "--set", "optimizer.learning_rate=0.001")
            self.assertEqual(self.files()["c-step-100.safetensors"], before["c.safetensors"])
            self.assertEqual(self.files()["m-earlier.safetensors" if how == signal.SIGINT else "m.safetensors"], before["m.safetensors"])


if __name__ == "__main__":
    unittest.main()
