"""A machine trains on its own files with the host's schema, and nothing about them reaches the wire."""
import json
import random
import re
import subprocess
import unittest

import numpy
from class_programs import Tap, unmasked
from command_line import CLI, CommandLineTest
from depth import exhaustive_only
from PIL import Image

CODE = "K7M-Q2X"


def patients(seed, low, high):
    draw = random.Random(seed)
    return [(age, draw.choice("fm"), "child" if age < 30 else "adult" if age < 60 else "senior")
            for age in (round(draw.uniform(low, high), 1) for _ in range(300))]


class PrivateData(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.write("teacher.csv", "age,sex,label\n" + "".join(f"{age},{sex},{label}\n" for age, sex, label in patients(1, 0, 90)))

    def join(self, own, data=None, **settings):
        """Returns what the worker has printed."""
        self.write("run.json", json.dumps({
            "run_on": "class", "workers": 1, "batch": 10, "data": data or {"kind": "csv", "path": "teacher.csv"}, "stop": {"steps": 12},
            "model": {"kind": "logistic"}, "optimizer": {"kind": "sgd", "learning_rate": 0.3},
            "algorithm": {"kind": "federated", "clients": 1, "fraction": 1}, **settings}))
        host = self.enterContext(subprocess.Popen(
            [CLI, "host", "run.json", "--listen=127.0.0.1:0", "--code", CODE, "--plain",
             "--report=report.json", "--weights=end.safetensors"],
            cwd=self.folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(host.kill)
        tap = Tap(int(next(found[1] for line in host.stdout if (found := re.search(r"127\.0\.0\.1:(\d+)", line)))))
        with tap.listener:
            worker = subprocess.run([CLI, "worker", f"--join=ws://127.0.0.1:{tap.listener.getsockname()[1]}", "--code", CODE, "--relay",
                                     "--name=clinic", "--plain", "--no-reconnect", "--data", own],
                                    cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=200)
        host.communicate(timeout=200)
        wire = b"".join(unmasked(bytes(stream)) for stream in tap.streams)
        self.assertEqual([words in wire for words in (b"clinic", b"secret", b"accuracy on")], [True, False, False])
        self.has_refused = b"does not fit the run" in wire
        return worker.stderr

    def accuracy(self):
        return json.loads((self.folder / "report.json").read_text())["test_accuracy"]

    def test_columns_and_classes_match_by_name_and_the_scaling_is_the_hosts(self):
        rows = "".join(f"{label};secret {age};{sex};{age}\n" for age, sex, label in patients(2, 30, 90))
        self.write("secret/visits.csv", "Label;secret note;Sex;Age\n" + rows.replace(".", ","))
        shown = re.search(r"round 12 started from has ([\d.]+)% accuracy on this machine's 300 training", self.join("secret"))
        self.write("new.csv", "age,sex\n54,f\n66,m\n")
        self.assertEqual([row["name"] for row in self.json("infer", "end.safetensors", "new.csv")["predictions"]], ["adult", "senior"])
        self.join("secret/visits.csv", stop={"steps": 11})
        predictions = self.json("infer", "end.safetensors", "secret/visits.csv")["predictions"]
        correct = sum(row["name"] == patient[2] for row, patient in zip(predictions, patients(2, 30, 90), strict=True))
        self.assertAlmostEqual(float(shown[1]), correct / 3, delta=0.51)

    @exhaustive_only
    def test_a_mismatch_is_explained_only_on_the_machine(self):
        for table, words in (("age,sex,label\n40,f,secretary\n", 'class "secretary"'), ("secret,sex,label\n40,f,adult\n", "column age"),
                             ("age,sex,label\n40,f,adult\nsecret,m,adult\n", "line 3.*secret"), ("age,sex\n40,f\n", "no column label")):
            with self.subTest(words):
                self.write("secret.csv", table + table.splitlines()[1] + "\n")
                self.assertRegex(self.join("secret.csv"), words)
                self.assertTrue(self.has_refused)

    @exhaustive_only
    def test_images_and_arrays(self):
        draw = numpy.random.default_rng(3)
        for folder, side, names in ("teacher", 8, ["dark", "light"]), ("secret", 16, ["dark", "Light"]):
            for label, name in enumerate(names):
                (self.folder / folder / name).mkdir(parents=True)
                for i in range(30):
                    pixels = draw.integers(0, 90, (side, side), "uint8") + 150 * label
                    Image.fromarray(pixels).save(self.folder / folder / name / f"{i}.png")
        data = {"kind": "images", "path": "teacher", "side": 8, "normalise": True}
        numpy.savez(self.folder / "secret.npz", x=draw.random((40, 8, 8)) / 3 + 0.6, y=["light"] * 40)
        for own in "secret", "secret.npz":
            self.assertIn("100% accuracy", self.join(own, data))
            self.assertEqual(self.accuracy(), 1)

    @exhaustive_only
    def test_a_run_without_clients_says_that_it_ignores_the_data(self):
        self.assertIn("ignores this machine's own data (--data)", self.join("teacher.csv", algorithm={"kind": "all_reduce"}))


if __name__ == "__main__":
    unittest.main()
