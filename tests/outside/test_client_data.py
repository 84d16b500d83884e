"""Tables that name their clients, and each client's accuracy, which PyTorch recomputes from the exported weights."""
import json
import random
import shutil
import struct
import unittest

import numpy
import torch
from command_line import ROOT, CommandLineTest
from depth import exhaustive_only, sample
from PIL import Image

SIZES = {"east": 300, "north, 2": 200, "west": 60}


def visits(client, part):
    """The rule is reversed at one clinic, so the shared model must fail there."""
    draw = random.Random(client + part)
    points = [(round(draw.gauss(0, 1), 3), round(draw.gauss(0, 1), 2)) for _ in range(SIZES[client])]
    return [(a, b, "ill" if (a + draw.gauss(0, 0.5) > b) != (client == "west") else "well") for a, b in points]


def table(rows):
    return "a,b,label\n" + "".join(f"{a},{b},{label}\n" for a, b, label in rows)


def tensors_in(file):
    data = file.read_bytes()
    start = 8 + struct.unpack("<Q", data[:8])[0]
    return [torch.frombuffer(bytearray(data[start:][slice(*entry["data_offsets"])]), dtype=torch.float32).view(entry["shape"])
            for name, entry in json.loads(data[8:start]).items() if name != "__metadata__"]


class ClientData(CommandLineTest):
    def setUp(self):
        super().setUp()
        for client in SIZES:
            for part in "sites", "held":
                self.write(f"{part}/{client}.csv", table(visits(client, part)))

    def train(self, *changes):
        return self.json("run", "sites", "--weights", "model.safetensors", '--set=model={"kind":"logistic"}', "--set=stop.rounds=5",
                         "--set=data.standardise=false", *(f"--set={change}" for change in changes))

    def test_each_accuracy_equals_pytorchs(self):
        report = self.train("data.test_path=held")
        bias, weight = sorted(tensors_in(self.folder / "model.safetensors"), key=torch.Tensor.dim)
        self.assertEqual({client["name"]: client["test_samples"] for client in report["clients"]}, SIZES)
        for client in report["clients"]:
            rows = visits(client["name"], "held")
            predicted = torch.nn.functional.linear(torch.tensor([row[:2] for row in rows]), weight, bias).argmax(1)
            correct = sum(report["data"]["classes"][label] == row[2] for label, row in zip(predicted, rows, strict=True))
            self.assertAlmostEqual(client["test_accuracy"], correct / len(rows))
        self.assertEqual(report["worst_client_accuracy"], report["clients"][2]["test_accuracy"])
        self.assertLess(report["worst_client_accuracy"], 0.3)

    def test_class_scores_equal_pytorchs(self):
        report = self.train("data.test_path=held")
        bias, weight = sorted(tensors_in(self.folder / "model.safetensors"), key=torch.Tensor.dim)
        rows = [row for client in SIZES for row in visits(client, "held")]
        outputs = torch.nn.functional.linear(torch.tensor([row[:2] for row in rows]), weight, bias)
        predicted = [report["data"]["classes"][label] for label in outputs.argmax(1)]
        labels = [row[2] for row in rows]
        for scores in report["class_scores"]:
            correct = sum(a == b == scores["name"] for a, b in zip(predicted, labels, strict=True))
            self.assertAlmostEqual(scores["precision"], correct / predicted.count(scores["name"]))
            self.assertAlmostEqual(scores["recall"], correct / labels.count(scores["name"]))
        self.assertAlmostEqual(report["macro_f1"], sum(scores["f1"] for scores in report["class_scores"]) / 2)

    def test_baselines_equal_separate_runs(self):
        """With full batches, the order of the samples does not matter."""
        common = "data.test_path=held", "batch=1000", "optimizer.learning_rate=0.3", "algorithm.local_epochs=2"
        report = self.train(*common, "algorithm.baselines=true")
        self.assertIn("Training alone is better for west.", " ".join(report["notices"]))
        self.assertEqual(report["weights_sha256"], self.train(*common)["weights_sha256"])
        for client in report["clients"]:
            for key, path in ("alone_accuracy", f"sites/{client['name']}.csv"), ("pooled_accuracy", "sites"):
                alone = self.train(*common[1:3], f"data.path={path}", f"data.test_path=held/{client['name']}.csv", "workers=1",
                                   'algorithm={"kind":"single"}', 'split={"kind":"iid"}', 'stop={"epochs":10}')
                self.assertAlmostEqual(client[key], alone["test_accuracy"])

    def test_test_files_beside_the_training_files_equal_a_test_folder(self):
        expected = self.train("data.test_path=held")
        for index, (train, test) in enumerate(sample((("{}/train.csv", "{}/test.csv"), ("train/{}.csv", "Test/{}.csv"),
                                                      ("{}.csv", "{}_test.csv"), ("train-{}.csv", "validation-{}.csv")), 2)):
            for client in SIZES:
                self.write(f"own{index}/" + train.format(client), table(visits(client, "sites")))
                self.write(f"own{index}/" + test.format(client), table(visits(client, "held")))
            report = self.train(f"data.path=own{index}")
            self.assertEqual(report["weights_sha256"], expected["weights_sha256"])
            self.assertEqual(*([(one["name"], one["test_accuracy"]) for one in run["clients"]] for run in (report, expected)))
        self.write("sites/south_test.csv", table(visits("west", "held")))
        self.assertIn("matching no client's training file: south_test.csv", " ".join(self.train()["data"]["warnings"]))

    def test_an_archive_for_each_client_equals_their_tables(self):
        def arrays(client, part, dtype):
            rows = visits(client, part)
            return numpy.array([row[:2] for row in rows], dtype), numpy.array([row[2] for row in rows])

        (self.folder / "arrays").mkdir()
        for client, dtype in zip(SIZES, ("f4", "f8", "f4"), strict=True):
            (x, y), (x_test, y_test) = arrays(client, "sites", dtype), arrays(client, "held", dtype)
            numpy.savez(self.folder / f"arrays/{client}.npz", x_train=x, y_train=y, x_test=x_test, y_test=y_test)
        options = "--set=batch=1000", "--set=stop.rounds=5", '--set=model={"kind":"logistic"}'
        tables, archives = self.json("run", "sites", "--set=data.test_path=held", *options), self.json("run", "arrays", *options)
        for key in "name", "test_samples", "test_accuracy":
            self.assertEqual(*([client[key] for client in report["clients"]] for report in (tables, archives)))

    def test_a_copy_of_the_other_clients_rows_is_named_but_chance_repeats_are_not(self):
        self.write("sites/all.csv", table([*visits("east", "sites"), *visits("west", "sites")[:5]]))
        self.assertIn("The client all has copies of the samples of east", " ".join(self.train()["data"]["warnings"]))
        draw = random.Random(1)
        for client, size in ("big", 3000), ("small", 60):
            self.write(f"coarse/{client}.csv", table([(draw.randrange(25), draw.randrange(25), draw.choice("xy")) for _ in range(size)]))
        self.assertNotIn("copies", " ".join(self.json("run", "coarse", "--set=stop.rounds=1")["data"]["warnings"]))

    def test_full_width_labels_are_merged(self):
        expected = self.train()["weights_sha256"]
        self.write("sites/west.csv", table(visits("west", "sites")).replace("well", "ｗｅｌｌ").replace("ill", "ＩＬＬ"))
        report = self.train()
        self.assertEqual((report["data"]["classes"], report["weights_sha256"]), (["ill", "well"], expected))

    def images(self, *folders, count=12):
        for folder in folders:
            (self.folder / folder).mkdir(parents=True)
            for i in range(count):
                Image.new("L", (8, 8), i + 200 * folder.lower().endswith("day")).save(self.folder / folder / f"{i}.png")

    def test_a_folder_of_images_for_each_client(self):
        self.images("cameras/gate/day", "cameras/gate/night", "cameras/roof/Day", "cameras/roof/night", "cameras/cellar/night")
        report = self.json("run", "cameras", "--set=stop.rounds=2")
        self.assertEqual([client["name"] for client in report["clients"]], ["cellar", "gate", "roof"])
        self.assertEqual(report["data"]["classes"], ["day", "night"])
        self.assertEqual(sum(client["test_samples"] for client in report["clients"]), 12)

    @exhaustive_only
    def test_classes_deep_below_a_folder_beside_the_docs(self):
        self.images("set/raw/v2/day", "set/raw/v2/night")
        self.images("set/docs", count=2)
        self.assertEqual(self.json("run", "set", "--set=stop.steps=1")["data"]["classes"], ["day", "night"])

    @exhaustive_only
    def test_totals_and_titles_change_nothing(self):
        def fingerprint(text):
            return self.json("run", self.write("one.csv", text), "--set=stop.steps=1")["data"]["fingerprint"]

        rows = visits("west", "sites")
        clean = "site,a,b,label\n" + "".join(f"{'xyz'[i % 3]},{a},{b},{label}\n" for i, (a, b, label) in enumerate(rows))
        for total in "Total,,12.5,60", "TOTAL:,3,4,60", "Mean,0.1,0.2,", ",1,2,Sum":
            self.assertEqual(fingerprint(f"{clean}{total}\n"), fingerprint(clean), total)
        self.assertNotEqual(fingerprint(clean + "Total,1,2,ill\n"), fingerprint(clean))
        from_r = '"a" "b" "label"\n' + "".join(f'"{i + 1}" {a} {b} "{label}"\n' for i, (a, b, label) in enumerate(rows))
        for title in "Visits of the clinic", "Visits of the clinic in 2024":
            for text in from_r, from_r.replace('"', ""):
                self.assertEqual(fingerprint(f"{title}\n{text}"), fingerprint(table(rows)), title)

    def test_checkpoints_of_earlier_readings_resume(self):
        """Resuming checks the fingerprint of the samples."""
        clients = {"split": {"kind": "column", "column": "site"}, "algorithm": {"kind": "federated", "clients": 4, "fraction": 1}}
        for name, data, more in (("floats.npz", {"kind": "npy"}, {}), ("title.csv", {"kind": "csv"}, {}),
                                 ("docs.zip", {"kind": "images", "side": 4}, {}),
                                 ("total.csv", {"kind": "csv", "missing": "fill", "keep_totals": True}, clients)):
            file = ROOT / "tests/outside/released/readings" / name
            self.write("run.json", json.dumps({"run_on": "simulated", "workers": 1, "batch": 4, "model": {"kind": "logistic"},
                                               "stop": {"steps": 4}, "data": {**data, "path": str(file)}, **more}))
            self.assertEqual(self.json("run", "run.json", "--resume", file.with_suffix(".ckpt"))["steps"], 4)

    @exhaustive_only
    def test_a_resumed_run_cannot_add_the_row_of_totals(self):
        run = "run", ROOT / "tests/outside/released/readings/total.csv", "--set", "workers=1"
        self.cli(*run, "--set", 'stop={"steps":2}', "--checkpoint", "state.ckpt")
        self.cli(*run, "--set", 'stop={"steps":4}', "--set", "data.keep_totals=true", "--resume", "state.ckpt", code=2)
        self.assertIn("checkpoint", self.last.stderr)

    @exhaustive_only
    def test_a_checkpoint_resumes_on_a_copy_after_its_data_has_gained_a_client(self):
        whole = self.json("run", "sites", "--set=stop.rounds=4")
        self.cli("run", "sites", "--set=stop.rounds=2", "--checkpoint", "state.ckpt")
        shutil.copytree(self.folder / "sites", self.folder / "backup")
        self.write("sites/south.csv", table(visits("west", "later")))
        rest = "--set=stop.rounds=4", "--resume", "state.ckpt"
        self.assertEqual(self.json("run", "backup", *rest)["weights_sha256"], whole["weights_sha256"])
        self.cli("run", "sites", *rest, code=2)
        self.assertIn("checkpoint", self.last.stderr)

    def test_files_as_people_save_them_equal_one_clean_table(self):
        self.write("all.csv", "site,a,b,label\n" + "".join(
            f'"{client}",{a},{b},{label}\n' for client in SIZES for a, b, label in visits(client, "sites")))
        expected = self.train("data.path=all.csv", "split.column=site")["weights_sha256"]
        self.assertEqual(self.train("data.path=all.csv", "data.client=site")["weights_sha256"], expected)
        german = "Besuche 2024\r\nLabel;B;A\r\n" + "".join(f"{label};{b};{a}\r\n" for a, b, label in visits("west", "sites"))
        (self.folder / "sites/west.csv").write_bytes(german.replace(".", ",").encode("utf-16"))
        (self.folder / "sites/east.csv").unlink()
        rows = visits("east", "sites")
        self.write("sites/east/2023.csv", table(rows[:1]))
        self.write("sites/east/2024.tsv", table(rows[1:]).replace(",", "\t"))
        self.write("sites/._west.csv", "\0")
        self.assertEqual(self.train()["weights_sha256"], expected)

    @exhaustive_only
    def test_a_shuffled_split_has_no_client_feature_and_only_estimates(self):
        kept, shuffled = self.train(), self.train("split.kind=iid")
        self.assertEqual(shuffled["parameters"], kept["parameters"])
        self.assertEqual((shuffled["client_scores_are_estimates"], shuffled["clients"][2]["name"]), (True, "2"))
        self.assertNotIn("worst_client_accuracy", self.train("split.kind=iid", "privacy.kind=dp", "data.test=0.2"))

    def test_row_numbers_and_the_clients_name_are_no_features(self):
        for name, client in ("NA", "east"), ("EU", "west"):
            rows = table(visits(client, "sites")).splitlines()[1:]
            self.write(f"regions/{name}.csv", ",site,a,b,label\n" + "".join(f"{i},{client},{row}\n" for i, row in enumerate(rows)))
        report = self.json("run", "regions")
        self.assertEqual([client["name"] for client in report["clients"]], ["EU", "NA"])
        self.assertEqual([column["name"] for column in report["data"]["columns"] if column["role"] == "feature"], ["a", "b"])

    @exhaustive_only
    def test_an_error_names_the_clients_file(self):
        for text, message in (("a,label\n1,ill\n2,well\n", "west.csv: lacks b, a column of east.csv"),
                              ("a,b,label\n\n1,2,ill\n3,,well\n", "line 4 of west.csv")):
            self.write("sites/west.csv", text)
            self.assertIn(message, self.cli("run", "sites", "--set=data.missing=refuse", code=2).stderr)
        self.write("held/train.csv", table(visits("west", "held")))
        self.assertIn("train/test split", self.cli("run", "held", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
