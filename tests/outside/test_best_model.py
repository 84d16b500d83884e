"""Whatever runs share one file name, the best model that any of them found there survives. NumPy scores the files."""
import json
import os
import random
import signal
import subprocess
import time
import unittest

import numpy
from command_line import CLI, CommandLineTest
from depth import EXHAUSTIVE

CLASSES, FEATURES, MARGIN = 6, 12, 0.0301
SETTINGS = {"run_on": "simulated", "workers": 2, "batch": 8, "data": {"kind": "npy", "path": "blobs.npz", "standardise": False},
            "model": {"kind": "logistic"}, "optimizer": {"kind": "sgd", "learning_rate": 0.05}, "stop": {"steps": 100}}


def header_and_floats(file):
    content = file.read_bytes()
    end = 8 + int.from_bytes(content[:8], "little")
    return json.loads(content[8:end]), numpy.frombuffer(content, "<f4", (FEATURES + 1) * CLASSES, end)


class BestModel(CommandLineTest):
    def setUp(self):
        super().setUp()
        draw = numpy.random.default_rng(1)
        labels = draw.integers(CLASSES, size=900)
        inputs = (draw.normal(size=(CLASSES, FEATURES))[labels] + 1.5 * draw.normal(size=(900, FEATURES))).astype("f4")
        self.inputs, self.labels = inputs[400:], labels[400:]
        numpy.savez(self.folder / "blobs.npz", x_train=inputs[:400], y_train=labels[:400], x_test=self.inputs, y_test=self.labels)
        self.write("run.json", json.dumps(SETTINGS))
        self.out = self.folder / "out"
        self.out.mkdir()
        self.file = self.out / "m.safetensors"

    def accuracy(self, file):
        weights = header_and_floats(file)[1]
        logits = self.inputs @ weights[:-CLASSES].reshape(CLASSES, FEATURES).T + weights[-CLASSES:]
        return float((logits.argmax(1) == self.labels).mean())

    def steps(self):
        return json.loads(header_and_floats(self.file)[0]["__metadata__"]["checkpoint"])["steps_done"]

    def names(self):
        return sorted(file.name for file in self.out.glob("*.safetensors"))

    def train(self, option, steps, *, rate=0.05, seed=1, resume=False, ending=None):
        """`ending` is a signal, which arrives one step after a periodic checkpoint."""
        last = steps + (self.steps() if resume else 0)
        command = ["run", "run.json", option, "out/m.safetensors", f"--set=optimizer.learning_rate={rate}", f"--set=seed={seed}",
                   *["--resume=out/m.safetensors"] * resume]
        if not ending:
            return self.json(*command, f"--set=stop.steps={last}")
        before = self.file.read_bytes() if self.file.exists() else None
        periodic = [f"--checkpoint-every={last}"] if option == "--checkpoint" else []
        with subprocess.Popen([CLI, *command, "--set=stop.steps=100000", *periodic], cwd=self.folder, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, env=os.environ | {"RONDO_PAUSE_AT": str(last + 1)}) as process:
            self.addCleanup(process.kill)
            self.assertIn(b"paused\n", process.stderr)
            while periodic and process.poll() is None and (not self.file.exists() or self.file.read_bytes() == before):
                time.sleep(0.01)
            process.send_signal(ending)
            process.communicate()
        return None

    def test_random_runs_stops_kills_and_resumes_keep_the_best_model(self):
        first_seed = int(os.environ.get("RONDO_SEED", "1"))
        for number in range(first_seed, first_seed + (8 if EXHAUSTIVE else 1)):
            draw, option = random.Random(number), "--weights" if number % 4 == 0 else "--checkpoint"
            best, seed, story = 0, 1, []
            for file in self.out.iterdir():
                file.unlink()
            for _ in range(12):
                resume = option == "--checkpoint" and self.file.exists() and draw.random() < 0.6
                seed = seed if resume else draw.randint(1, 3)
                story.append({"steps": draw.choice([2, 8, 20, 100]), "rate": draw.choice([0.005, 0.05, 0.05, 0.5, 2]), "seed": seed,
                              "resume": resume, "ending": draw.choice([None, None, signal.SIGINT, signal.SIGKILL])})
                best = max(best, self.accuracy(self.file) if self.file.exists() else 0)
                self.train(option, **story[-1])
                remaining = max((self.accuracy(self.out / name) for name in self.names()), default=0)
                self.assertGreaterEqual(remaining, best - MARGIN, (number, story))
            self.assertGreater(best, 0.5)

    def test_small_losses_do_not_add_up(self):
        """Each shorter run is within the margin of the one before it."""
        self.train("--weights", 200)
        scores = [self.accuracy(self.file)]
        for steps in 60, 40, 30, 25, 20, 17, 14:
            self.train("--weights", steps)
            scores.append(self.accuracy(self.file))
        self.assertLess(scores[-1], scores[0] - MARGIN)
        self.assertGreaterEqual(self.accuracy(self.out / "m-earlier.safetensors"), scores[0] - MARGIN)

    def test_a_job_that_is_killed_again_and_again_leaves_no_pile_of_files(self):
        self.train("--checkpoint", 100)
        for _ in range(10 if EXHAUSTIVE else 3):
            self.train("--checkpoint", 20, resume=True, ending=signal.SIGKILL)
            self.assertEqual(len(self.names()), 2)
        self.train("--checkpoint", 20, resume=True)
        self.assertEqual(self.names(), ["m.safetensors"])

    def test_a_ruinous_resume_that_is_killed_leaves_the_decision_to_the_next_run(self):
        self.train("--checkpoint", 100)
        good = self.file.read_bytes()
        self.train("--checkpoint", 2, rate=3, resume=True, ending=signal.SIGKILL)
        self.assertLess(self.accuracy(self.file), self.accuracy(self.out / "m-step-100.safetensors") - MARGIN)
        report = self.train("--checkpoint", 1, rate=1e-6, resume=True)
        self.assertEqual(self.names(), ["m-step-100.safetensors", "m.safetensors"])
        self.assertEqual((self.out / "m-step-100.safetensors").read_bytes(), good)
        self.assertIn("m-step-100.safetensors", report["notices"][-1])
        # A file that a run has kept at its end is the user's.
        self.train("--checkpoint", 1000, resume=True)
        self.assertEqual((self.out / "m-step-100.safetensors").read_bytes(), good)

    def test_another_file_under_the_name_of_a_held_checkpoint_is_never_dropped(self):
        self.train("--checkpoint", 100)
        self.train("--checkpoint", 20, resume=True, ending=signal.SIGKILL)
        held = self.out / "m-step-100.safetensors"
        held.unlink()
        held.write_text("my own notes, which are longer than a checksum")
        self.train("--checkpoint", 20, resume=True)
        self.assertTrue(held.exists())


if __name__ == "__main__":
    unittest.main()
