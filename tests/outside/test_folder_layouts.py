"""Data folders as people lay them out, and tables with copies of their rows."""
import json
import random
import re
import shutil
import unittest

import numpy
from command_line import ROOT, CommandLineTest
from depth import sample
from PIL import Image

WORDS = {"train": ["train", "training", "train set", "train data"], "test": ["test", "testing", "test set", "held out"],
         "validation": ["val", "valid", "validation", "dev", "eval", "val set"]}
CLIENTS = [[], [], ["client 1", "client 2", "client 10"], ["valencia", "contest", "devon"], ["site x", "site y", "site z"]]
SHORT = '--set=stop={"steps":3}', "--set=run_on=simulated"


def points(count, seed):
    draw = numpy.random.default_rng(seed)
    return draw.normal(size=(count, 3)).round(3), numpy.arange(count) % 2


def table(*columns, header):
    return header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in zip(*columns, strict=True))


class Layout:
    """Names and writes the files of a folder, in a style that is drawn from a seed."""

    def __init__(self, seed):
        draw = random.Random(seed)
        self.format = draw.choice(["csv", "csv", "two tables", "npz", "npy", "images"])
        self.clients = draw.choice(CLIENTS)
        self.separator = draw.choice(["_", "-", ".", " ", ""])
        self.case = str.title if not self.separator else draw.choice([str.lower, str.upper, str.title])
        self.words = {part: draw.choice(words) for part, words in WORDS.items()}
        self.order = draw.choice([1, -1])
        self.nests = draw.random() < 0.5
        self.wrapper = draw.choice(["", "", "data/"]) if self.format != "images" else ""
        self.parts = draw.choice([["test"], ["validation"], ["validation", "test"]])
        self.common = draw.choice([None, None, "", "global"]) if self.clients else None
        self.contents = draw.choice([("x", "y"), ("features", "labels")]) if self.clients != CLIENTS[-1] else ("features", "labels")

    def spelt(self, words):
        return self.separator.join(map(self.case, words.split()))

    def name(self, client, part, content=""):
        pieces = [self.spelt(piece) for piece in (client, self.words[part])[::self.order] if piece]
        return self.wrapper + self.separator.join(filter(None, [("/" if self.nests else self.separator).join(pieces), self.spelt(content)]))

    def write(self, folder, client, part, count, seed):
        def place(ending, content=""):
            file = folder / (self.name(client, part, content) + ending)
            file.parent.mkdir(parents=True, exist_ok=True)
            return file

        x, y = points(count, seed)
        if self.format == "csv":
            place(".csv").write_text(table(*x.T, y, header="a,b,c,label"))
        elif self.format == "two tables":
            place(".csv", self.contents[0]).write_text(table(*x.T, header="a,b,c"))
            place(".csv", self.contents[1]).write_text(table(numpy.array(["dry soil", "wet soil"])[y], header="ground"))
        elif self.format == "npz":
            numpy.savez(place(".npz"), x=x, y=y)
        elif self.format == "npy":
            numpy.save(place(".npy", self.contents[0]), x)
            numpy.save(place(".npy", self.contents[1]), y)
        else:
            for i, label in enumerate(y):
                pixels = numpy.random.default_rng([seed, i]).integers(256, size=(4, 4), dtype="u1")
                Image.fromarray(pixels).save(place(f"/{('day', 'night')[label]}/{i}.pgm"))

    def write_held_out(self, folder, seed):
        """Returns the number of test samples."""
        owners = (self.clients or [""]) if self.common is None else [self.common]
        for index, owner in enumerate(owners):
            for part in self.parts:
                self.write(folder, owner, part, 6 if part == "test" else 4, seed + 10 * index + len(part))
        return len(owners) * (6 if "test" in self.parts else 4)


class FolderLayouts(CommandLineTest):
    def test_a_held_out_file_never_changes_the_weights(self):
        for seed in sample(range(150), 15):
            layout, folder = Layout(seed), self.folder / f"set{seed}"
            with self.subTest(seed=seed, **vars(layout)):
                for index, client in enumerate(layout.clients or [""]):
                    layout.write(folder, client, "train", 20, index)
                reports = []
                for held_out in 100, 200:
                    tests = layout.write_held_out(folder, held_out)
                    reports.append(self.json("run", folder, "--set=run_on=simulated", '--set=model={"kind":"logistic"}',
                                             '--set=stop={"rounds":1}' if layout.clients else SHORT[0]))
                first, second = reports
                self.assertEqual((first["data"]["train"], first["data"]["test"]), (20 * max(1, len(layout.clients)), tests))
                names = [re.sub(r"(?i)set|data|[\W_]", "", one["name"]).lower() for one in first.get("clients", [])]
                self.assertEqual(sorted(names), sorted(client.replace(" ", "") for client in layout.clients))
                self.assertEqual(first["weights_sha256"], second["weights_sha256"])
                self.assertNotEqual(first["test_loss"], second["test_loss"])
                self.assertIn("Test data: ", " ".join(first["data"]["notes"]))

    def read(self, *names, code=0):
        """The report on a folder with a table of 20 rows under each name."""
        shutil.rmtree(self.folder / "set", ignore_errors=True)
        for index, name in enumerate(names):
            x, y = points(20, index)
            self.write(f"set/{name}.csv", table(*x.T, y, header="a,b,c,label"))
        return self.json("run", "set") if code == 0 else self.cli("run", "set", code=code).stderr

    def test_names_that_could_mean_two_things(self):
        for names, clients, train in (
                (["client1", "client2", "test1", "test2"], "client1 client2", 40), (["east", "west", "val"], "east west", 40),
                (["dev1", "dev2", "dev3"], "dev1 dev2 dev3", 48), (["x", "y", "z"], "x y z", 48),
                (["lyon", "paris", "val_thorens"], "lyon paris val_thorens", 48),
                (["east", "west", "easttest", "westval"], "east west", 40), (["iristrain", "iristest"], "", 20),
                (["contest", "protest", "interval"], "contest interval protest", 48), (["heart"], "", 16), (["train"], "", 16),
                (["a+trn", "b+trn", "a+tst"], "a b", 40), (["split=train/rows", "split=unseen/rows"], "", 20),
                (["EastTrainSet", "WestTrainSet", "East\u00a0val"], "East West", 40),
                (["heart", "heart_train", "heart_test", "sample_submission"], "", 20),
                (["east/train", "east/backup/old", "west/train", "server/test"], "east west", 40)):
            with self.subTest(names):
                report = self.read(*names)
                self.assertEqual((" ".join(one["name"] for one in report.get("clients", [])), report["data"]["train"]), (clients, train))
        self.assertIn("train.csv looks like part of a train/test split", self.read("train", "east", "west", code=2))
        self.assertIn("has no training file", self.read("test", "val", code=2))

    def test_a_category_that_only_the_test_file_has_is_no_input(self):
        x, y = points(30, 1)
        self.write("set/train.csv", table(x[:, 0], ["oak", "elm", "ash"] * 10, y, header="a,tree,label"))
        hashes = set()
        for trees in ["oak", "elm", "ash"], ["oak", "yew", ""]:
            self.write("set/test.csv", table(x[:, 1], trees * 10, y, header="a,tree,label"))
            hashes.add(self.json("run", "set", *SHORT)["weights_sha256"])
        self.assertEqual(len(hashes), 1)

    def test_the_test_file_does_not_move_the_ranges_of_a_label(self):
        x, _ = points(60, 1)
        self.write("set/train.csv", table(*x.T, header="a,b,price"))
        results = set()
        for shift in 0, 5:
            self.write("set/test.csv", table(*(points(40, 2)[0] + shift).T, header="a,b,price"))
            report = self.json("run", "set", "--set=data.label=price in 3 ranges", *SHORT)
            results.add((report["weights_sha256"], *report["data"]["classes"]))
        self.assertEqual(len(results), 1)

    def test_the_test_images_do_not_change_the_white_level(self):
        draw, labels = numpy.random.default_rng(1), numpy.arange(20) % 2
        (self.folder / "set").mkdir()
        for pixels in draw.normal(size=(20, 6, 6)), draw.integers(3000, size=(20, 6, 6)), draw.integers(17, size=(20, 6, 6)):
            numpy.savez(self.folder / "set/train.npz", x=pixels, y=labels)
            hashes = set()
            for factor in 1, 5:
                numpy.savez(self.folder / "set/val.npz", x=pixels[::-1] * factor, y=labels)
                report = self.json("run", "set", *SHORT)
                hashes.add(report["weights_sha256"])
                self.assertEqual("far outside the range" in " ".join(report["data"]["warnings"]), factor > 1)
            self.assertEqual(len(hashes), 1)

    def test_labels_must_match_their_features(self):
        x, y = points(30, 1)
        self.write("set/X_train.csv", table(range(30), *x.T, header="id,a,b,c"))
        self.write("set/X_test.csv", table(range(30), *x.T, header="id,a,b,c"))
        self.write("set/y_train.csv", table(range(30), y, header="id,sick"))
        data = self.json("run", "set", *SHORT)["data"]
        self.assertEqual((data["label"], data["train"]), ("sick", 24))
        self.assertIn("Not used: X_test.csv", data["notes"])
        for text, message in ((table(range(29, -1, -1), y, header="id,sick"), "in another order"),
                              (table(y[:25], header="sick"), "one label for each of the 30 rows")):
            self.write("set/y_train.csv", text)
            self.assertIn(message, self.cli("run", "set", code=2).stderr)

    def test_the_header_and_index_of_pandas_are_no_data(self):
        x, y = points(30, 1)
        for part in "train", "test":
            self.write(f"set/X_{part}.csv", table(range(90, 0, -3), *x.T, header=",0,1,2"))
            self.write(f"set/y_{part}.csv", table(range(90, 0, -3), y, header=",0"))
        data = self.json("run", "set", *SHORT)["data"]
        self.assertEqual((data["train"], [one["name"] for one in data["columns"] if one["role"] == "feature"]), (30, ["0", "1", "2"]))

    def test_a_test_file_without_labels_is_not_used(self):
        x, y = points(30, 1)
        self.write("set/train.csv", table(*x.T, y, header="a,b,c,Survived"))
        self.write("set/test.csv", table(*x.T, header="a,b,c"))
        data = self.json("run", "set", *SHORT)["data"]
        self.assertEqual((data["train"], data["test"]), (24, 6))
        self.assertIn("lack a column of the training files, Survived", " ".join(data["warnings"]))

    def test_netpbm_files_equal_png_files(self):
        def fingerprint(ending, save):
            for i in range(12):
                file = self.folder / ending / "ab"[i % 2] / f"{i}.{ending[:3]}"
                file.parent.mkdir(parents=True, exist_ok=True)
                save(Image.fromarray(numpy.random.default_rng(i).integers(2, size=(5, 11), dtype="u1") * 255), file)
            return self.json("run", ending, *SHORT)["data"]["fingerprint"]

        def as_text(image, file):
            file.write_text("P2\n# grey\n11 5\n1000\n" + " ".join(str(value // 255 * 1000) for value in image.getdata()))

        expected = fingerprint("png", Image.Image.save)
        for ending, save in (("pgm", Image.Image.save), ("pgm-text", as_text), ("ppm", lambda image, file: image.convert("RGB").save(file)),
                             ("pbm", lambda image, file: image.convert("1").save(file))):
            self.assertEqual(fingerprint(ending, save), expected, ending)

    def test_a_non_breaking_space_is_a_space(self):
        x, y = points(40, 1)
        self.write("one.csv", table(x[:, 0], ["red oak", "red\u00a0oak", "elm", "elm\u00a0"] * 10, y, header="a,tree,label"))
        self.assertEqual(len(self.json("run", "one.csv", *SHORT)["data"]["columns"][1]["categories"]), 2)

    def test_runs_on_misread_folders_resume_and_branch_and_say_so(self):
        for name, held_out in ("more_clients", "east_val.csv"), ("same_clients", "east/val.csv"):
            folder = ROOT / "tests/outside/released/readings" / name
            report = self.json("run", folder, '--set=model={"kind":"logistic"}', "--set=stop.rounds=2",
                               "--resume", folder.with_suffix(".ckpt"), "--record", f"{name}.rondo")
            self.assertEqual(report["steps"], 2)
            for one in report, self.json("branch", f"{name}.rondo", "--at", 2, "--set=stop.rounds=3"):
                self.assertIn(f"read by the earlier rules, so {held_out} is training data", " ".join(one["data"]["warnings"]))


class Copies(CommandLineTest):
    def train(self, rows, *changes):
        random.Random(1).shuffle(rows)
        header = ",".join(f"probe_{letter}" for letter in "abcdefghijkl"[:len(rows[0]) - 1]) + ",label"
        report = self.json("run", self.write("rows.csv", table(*zip(*rows, strict=True), header=header)), SHORT[1], *changes)
        return report, "are also training samples" in json.dumps(report["data"]["warnings"])

    def test_copies_stay_together_unless_that_is_turned_off(self):
        draw = random.Random(2)
        rows = [[round(draw.gauss(0, 1), 2) for _ in range(12)] + [draw.randrange(2)] for _ in range(300)]
        report, warned = self.train(rows * 4, '--set=stop={"steps":600}', "--set=data.group_copies=false")
        self.assertTrue(warned and report["test_accuracy"] > 0.8)
        report, warned = self.train(rows * 4, '--set=stop={"steps":600}')
        self.assertTrue(not warned and report["test_accuracy"] < 0.7)
        self.assertTrue(self.train(rows + rows[:60], SHORT[0], "--set=data.group_copies=false")[1])
        numpy.savez(self.folder / "rows.npz", x=numpy.array(rows * 4)[:, :12], y=numpy.array(rows * 4)[:, 12])
        for grouped in "false", "auto":
            data = self.json("run", "rows.npz", *SHORT, f"--set=data.group_copies={grouped}")["data"]
            self.assertEqual(("leaks" in data, "copies_together" in data), (grouped == "false", grouped == "auto"))

    def test_repeats_by_chance_are_no_copies(self):
        draw = random.Random(3)
        coarse = [[draw.choice("abc"), draw.randrange(8), draw.randrange(2), draw.randrange(9)] for _ in range(1500)]
        sparse = [[int(draw.random() < 0.1) for _ in range(12)] for _ in range(1500)]
        for rows in coarse, sparse:
            report, warned = self.train([[*row, row[2]] for row in rows], SHORT[0])
            self.assertFalse(warned or "copies_together" in report["data"])
        products = [[round(draw.random(), 3) for _ in range(6)] for _ in range(500)]
        self.assertFalse(self.train([[*draw.choice(products), draw.randrange(2)] for _ in range(1200)], SHORT[0],
                                    "--set=data.group_copies=false")[1])


if __name__ == "__main__":
    unittest.main()
