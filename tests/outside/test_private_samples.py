"""Marked samples of every kind of data reach only the machines that train on them."""
import json
import random
import struct
import unittest

import numpy
from class_programs import Host, events_in
from command_line import CommandLineTest

CLINICS = "east", "north", "south", "west"
UNSCALED = "--set=data.standardise=false"


def forms_of(number):
    return [struct.pack("<f", number), struct.pack("<d", number), repr(number).encode()]


class PrivateSamples(CommandLineTest):
    """Each function that plants data returns the byte strings by which its samples can be recognised."""

    def images(self, folder):
        draw, marks = random.Random(folder), []
        for index in range(40):
            marks.append(draw.randbytes(1024))
            file = self.folder / folder / ("clear", "spot")[index % 2] / f"{index}.pgm"
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(b"P5 32 32 255\n" + marks[-1])
        return marks

    def table(self, file, features, regression=False):
        draw = random.Random(file)
        rows = [[round(draw.uniform(1, 9), 8) for _ in range(features + regression)] for _ in range(150)]
        lines = [",".join(map(repr, row)) + ("" if regression else ",ill" if row[0] > 5 else ",well") for row in rows]
        self.write(file, ",".join("abcde"[:features]) + ",label\n" + "\n".join(lines) + "\n")
        return [form for row in rows for number in row for form in forms_of(number)]

    def untidy_table(self, file):
        rows = [f"{'Müller-secret' if row == 3 else f'name{row}'},{'secret-cell' if row == 7 else row * 37 % 101},{row % 2}"
                for row in range(200)]
        (self.folder / file).write_bytes(("name,dose,label\n" + "\n".join(rows)).encode("cp1252"))
        return [b"secret"]

    def arrays(self, file, shape):
        values = numpy.random.default_rng(1).integers(0, 256, (100, *shape), "uint8")
        numpy.savez(self.folder / file, x=values, y=numpy.arange(100) % 2)
        return [sample.tobytes() for sample in values]

    def text(self, file):
        draw = random.Random(2)
        words = ["".join(draw.choices("abcdefgh", k=12)) for _ in range(300)]
        self.write(file, " ".join(words))
        return [word.encode() for word in words]

    def found(self, marks, haystack):
        return sum(mark in haystack for mark in marks)

    def everything_written(self, source, *options):
        """By a simulated run, and by the commands that read its recording."""
        out = self.folder / "out"
        out.mkdir(exist_ok=True)
        done = self.cli("run", source, "--set=run_on=simulated", '--set=stop={"steps":4}', "--set=evaluate_every=2", *options,
                        "--record=out/run.rondo", "--report=out/report.json", "--weights=out/end.safetensors", "--checkpoint=out/end.ckpt")
        printed = done.stdout + done.stderr + self.cli("replay", "out/run.rondo").stdout
        for kind in "csv", "perfetto", "tensorboard":
            self.cli("export", "out/run.rondo", "--to", kind, "--out", f"out/{kind}")
        return printed.encode() + events_in(out / "run.rondo") + b"".join(file.read_bytes() for file in out.rglob("*") if file.is_file())

    def test_nothing_that_a_run_writes_has_a_sample(self):
        kinds = {"scans": (self.images("scans"), []),
                 "points.csv": (self.table("points.csv", 2), [UNSCALED]),
                 "rows.csv": (self.table("rows.csv", 5), [UNSCALED]),
                 "prices.csv": (self.table("prices.csv", 3, regression=True), [UNSCALED]),
                 "untidy.csv": (self.untidy_table("untidy.csv"), ["--set=data.numeric=[\"dose\"]"]),
                 "pictures.npz": (self.arrays("pictures.npz", (28, 28)), []),
                 "text.json": (self.text("letters.txt"), [])}
        self.write("text.json", json.dumps({"data": {"kind": "text", "path": "letters.txt", "train": 64, "test": 16},
                                            "model": {"kind": "transformer"}, "stop": {"steps": 1}}))
        for source, (marks, options) in kinds.items():
            with self.subTest(source):
                self.assertEqual(self.found(marks, self.everything_written(source, *options)), 0)
                for file in (self.folder / "out").glob("*.*"):
                    file.unlink()

    def test_shared_samples_are_recorded(self):
        for source, marks, options in (("scans", self.images("scans"), []), ("points.csv", self.table("points.csv", 2), [UNSCALED]),
                                       ("prices.csv", self.table("prices.csv", 3, regression=True), [UNSCALED])):
            with self.subTest(source):
                self.cli("run", source, '--set=stop={"steps":2}', "--set=data.share_samples=true", *options, "--record=run.rondo")
                self.assertGreaterEqual(self.found(marks, events_in(self.folder / "run.rondo")), 20)

    def train_class(self, source, workers, *options):
        """Returns the report, and what each worker and a viewer have received."""
        host = Host(self, source, "--plain", f"--set=workers={workers}", *options)
        viewer = host.join("--record=watched.rondo", command="watch")
        host.wait_for("viewer is watching")
        taps = [host.tap() for _ in range(workers)]
        for number, tap in enumerate(taps, 1):
            host.join("--relay", "--quiet", f"--name=machine-{number}", port=tap.port)
            host.wait_for(f"^{number} of")
        report = host.finish()
        viewer.communicate(timeout=60)
        return report, [tap.received() for tap in taps], events_in(self.folder / "watched.rondo")

    def test_a_federated_worker_gets_only_its_clients_samples_and_the_result_is_the_simulated_one(self):
        marks = [self.images(f"clinics/{name}") for name in CLINICS]
        options = ["--set=stop.rounds=2", "--set=data.random_flip=true", "--set=privacy.kind=secure_aggregation"]
        report, received, watched = self.train_class("clinics", 3, *options)
        has = [[self.found(clinic, wire) > 0 for clinic in marks] for wire in received]
        self.assertEqual(has, [[True, False, False, True], [False, True, False, False], [False, False, True, False]])
        self.assertEqual(sum(self.found(clinic, wire) for clinic in marks for wire in received), report["data"]["train"])
        self.assertEqual(self.found(sum(marks, []), watched), 0)
        self.assertEqual(report["weights_sha256"], self.json("run", "clinics", "--set=run_on=simulated", *options)["weights_sha256"])

    def test_a_survivor_gets_the_samples_of_the_clients_that_it_takes_over(self):
        marks = [self.images(f"clinics/{name}") for name in CLINICS[:2]]
        host = Host(self, "clinics", "--plain", "--set=workers=2", '--set=stop={"rounds":100000}', "--set=evaluate_every=1")
        tap = host.tap()
        host.join("--relay", "--quiet", port=tap.port)
        host.wait_for("^1 of")
        leaver = host.join("--relay")
        host.wait_for("^step +[1-9]")
        self.assertEqual([self.found(clinic, tap.received()) > 0 for clinic in marks], [True, False])
        leaver.kill()
        host.wait_for("continuing from step .* with 1 worker")
        host.wait_for("^step +[1-9]")
        host.process.send_signal(2)
        host.process.communicate(timeout=100)
        self.assertEqual([self.found(clinic, tap.received()) > 0 for clinic in marks], [True, True])

    def test_a_worker_with_a_partition_gets_only_that(self):
        marks = self.images("scans")
        options = ['--set=split={"kind":"labels","per_worker":1}', '--set=stop={"steps":5}', "--set=batch=4",
                   "--set=algorithm.kind=all_reduce"]
        report, received, _ = self.train_class("scans", 2, *options)
        by_label = [[self.found(marks[label::2], wire) for label in (0, 1)] for wire in received]
        self.assertEqual([counts.count(0) for counts in by_label], [1, 1])
        self.assertEqual(sum(map(sum, by_label)), report["data"]["train"])
        simulated = self.json("run", "scans", "--set=run_on=simulated", "--set=workers=2", *options)
        self.assertEqual(report["weights_sha256"], simulated["weights_sha256"])

    def test_phones_need_shared_samples(self):
        numpy.savez(self.folder / "digits.npz", x=numpy.random.default_rng(1).integers(0, 256, (900, 28, 28), "uint8"),
                    y=numpy.arange(900) % 10)
        data = "--set=data=" + json.dumps({"kind": "npy", "path": "digits.npz"})
        self.assertIn("data.share_samples", self.cli("host", "phones", "--phones", "--listen=127.0.0.1:0", data, code=2).stderr)
        Host(self, "phones", "--phones", data, "--set=data.share_samples=true")


if __name__ == "__main__":
    unittest.main()
