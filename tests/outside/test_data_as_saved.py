"""Data gives the same result by its path and from a settings file, in any encoding, and among a project's other files."""
import datetime
import json
import unittest

import numpy
from command_line import CommandLineTest

SHORT = '--set=stop={"steps":2}', "--set=run_on=simulated"
ROUNDS = '--set=stop={"rounds":1}', "--set=run_on=simulated"


class DataAsSaved(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.draw = numpy.random.default_rng(8)

    def rows(self, count, classes="xy"):
        return [[*self.draw.normal(size=2).round(2), classes[i % 2]] for i in range(count)]

    def table(self, name, rows, header="a,b,label", encoding="utf-8"):
        self.write(name, "").write_text(header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in rows), encoding)

    def data(self, *arguments):
        return self.json("run", *arguments)["data"]

    def test_a_settings_file_reads_what_the_path_reads(self):
        self.table("t.csv", [*self.rows(60), ["", 1, "x"], ["NA", 2, "y"]])
        labels = numpy.arange(80) % 2
        numpy.savez(self.folder / "rows.npz", x=self.draw.normal(5000, 900, (80, 3)), y=labels)
        numpy.savez(self.folder / "series.npz", x=self.draw.normal(0, [1, 100, 9000], (80, 50, 3)), y=labels)
        for kind, path in ("csv", "t.csv"), ("npy", "rows.npz"), ("npy", "series.npz"):
            self.write("run.json", json.dumps({"batch": 4, "model": {"kind": "mlp"}, "data": {"kind": kind, "path": path}}))
            data = self.data("run.json", *SHORT)
            self.assertEqual((data["fingerprint"], data["standardised"]), (self.data(path, *SHORT)["fingerprint"], True))

    def test_latest_follows_seconds_and_zones(self):
        start = datetime.datetime(2024, 3, 1, tzinfo=datetime.UTC)
        for step, zones in (0.05, [0]), (600, [-8, 0, 5.5]):
            offsets = [datetime.timezone(datetime.timedelta(hours=zone)) for zone in zones]
            times = [(start + datetime.timedelta(seconds=step * i)).astimezone(offsets[i % len(zones)]) for i in range(200)]
            rows = [[time.isoformat(), i % 7, i + 0.5] for i, time in enumerate(times)]
            self.table("t.csv", self.draw.permutation(rows), "when,a,target")
            self.assertEqual(self.data("t.csv", "--set=data.hold_out=latest", *SHORT)["target"]["mean"], 80)

    def test_dates_that_cannot_be_read_are_named(self):
        self.table("t.csv", [[f"week {i}", *row] for i, row in enumerate(self.rows(60))], "date,a,b,label")
        self.assertIn("cannot read the dates in date", " ".join(self.data("t.csv", "--set=data.hold_out=latest", *SHORT)["warnings"]))

    def test_an_encoding_is_shown_and_can_be_chosen(self):
        for encoding, classes in ("cp1250", ["śliwka", "żółty"]), ("shift_jis", ["犬", "猫"]), ("utf-16le", ["é", "ü"]):
            self.table("t.csv", [[row[2], *row] for row in self.rows(60, classes)], "kind,a,b,label", encoding)
            said = self.cli("run", "t.csv", *SHORT, code=2 if encoding == "utf-16le" else 0).stderr
            self.assertIn("data.encoding", said)
            data = self.data("t.csv", f"--set=data.encoding={encoding}", f"--weights={encoding}.safetensors", *SHORT)
            self.assertEqual(data["classes"], classes)
            self.assertIn(encoding, " ".join(data["notes"]))
            self.assertEqual(self.cli("infer", f"{encoding}.safetensors", "t.csv").stderr, "")
        self.assertIn("data.encoding", self.cli("run", "t.csv", "--set=data.encoding=martian", code=2).stderr)

    def test_a_long_table_is_unicode_wherever_its_beginning_ends(self):
        for shift in range(3):
            self.table("t.csv", [[i % 9, "犬猫"[i % 2] * 30] for i in range(50_000)], "a" * (1 + shift) + ",label")
            self.assertNotIn("Unicode", self.cli("predict", "t.csv").stdout)

    def test_a_union_of_the_clients_is_no_client(self):
        parts = {name: self.rows(40) for name in ("east", "north", "west")}
        for name, rows in parts.items():
            self.table(f"sites/{name}.csv", rows)
            self.write(f"sites/{name}.xlsx", "PK\3\4")
        alone = self.data("sites", *ROUNDS)["fingerprint"]
        union = [[name, f"{a:.4f}", b, label] for name in parts for a, b, label in parts[name]]
        self.table("sites/everything.csv", self.draw.permutation(union), "site,a,b,label")
        data = self.data("sites", *ROUNDS)
        self.assertEqual(data["fingerprint"], alone)
        self.assertIn("everything.csv", " ".join(data["warnings"]))
        self.table("sites/everything.csv", self.rows(120))
        self.assertEqual(len(self.json("run", "sites", *ROUNDS)["clients"]), 4)
        self.assertEqual(self.data("sites", "--set=data.ignore_files=everything.csv", *ROUNDS)["fingerprint"], alone)
        self.assertIn("no table south.csv", self.cli("run", "sites", "--set=data.ignore_files=south.csv", code=2).stderr)
        self.write("sites/south.xlsx", "PK\3\4")
        self.assertIn("south.xlsx", self.cli("run", "sites", code=2).stderr)

    def test_loose_images_are_no_class_and_no_client(self):
        def images(folder, count):
            for index in range(count):
                self.write(f"{folder}/{index}.pgm", "").write_bytes(b"P5 4 4 255\n" + self.draw.bytes(16))
        for label in "ab":
            for folder in "sites/east", "sites/west", "plain":
                images(f"{folder}/{label}", 12)
        images("sites/unsorted", 30)
        images("plain/examples", 2)
        for folder in "sites", "plain":
            data = self.data(folder, '--set=model={"kind":"logistic"}', *SHORT)
            self.assertEqual(data["classes"], ["a", "b"])
            self.assertRegex(" ".join(data["warnings"]), "Skipped .*(unsorted|examples)")

    def leaf(self, name, users, count, sample=None):
        own = {user: {"x": [sample or self.draw.normal(size=(2, 2)).tolist() for _ in range(count)], "y": [i % 3 for i in range(count)]}
               for user in users}
        self.write(name, json.dumps({"users": users, "num_samples": [count] * len(users), "user_data": own}, indent=1))

    def test_the_users_of_leaf_files_are_clients(self):
        for shard, users in enumerate((["u,1", "u2"], ["u3"])):
            for part, count in ("train", 12), ("test", 3), ("all_data", 15):
                self.leaf(f"data/{part}/all_data_{shard}.json", users, count)
        self.write("data/meta/settings.json", "{}")
        report = self.json("run", "data", *ROUNDS)
        self.assertEqual([(one["name"], one["test_samples"]) for one in report["clients"]], [("u,1", 3), ("u2", 3), ("u3", 3)])
        self.assertEqual((report["data"]["train"], report["data"]["classes"]), (36, ["0", "1", "2"]))
        self.assertEqual(len(self.json("run", "data/all_data/all_data_0.json", *ROUNDS)["clients"]), 2)

    def test_other_leaf_files_are_refused_with_the_place(self):
        self.leaf("words.json", ["romeo"], 3, "wherefore art thou")
        self.assertIn("user romeo, sample 1", self.cli("run", "words.json", code=2).stderr)
        for text in ('{"users": ["a"], "user_data": {"a": {"x": [[1], [2', '{"users": []}',
                     '{"user_data": {"a": {"x": [[1], [2]], "y": [0]}}}'):
            self.assertIn("bad.json", self.cli("run", self.write("bad.json", text), code=2).stderr)


if __name__ == "__main__":
    unittest.main()
