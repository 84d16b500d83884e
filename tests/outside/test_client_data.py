"""Tables that name their clients, and each client's accuracy, which PyTorch recomputes from the exported weights."""
import json
import random
import struct
import unittest

import torch
from command_line import CommandLineTest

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

    def test_a_shuffled_split_has_no_client_feature_and_only_estimates(self):
        kept, shuffled = self.train(), self.train("split.kind=iid")
        self.assertEqual(shuffled["parameters"], kept["parameters"])
        self.assertEqual((shuffled["client_scores_are_estimates"], shuffled["clients"][2]["name"]), (True, "2"))
        self.assertNotIn("worst_client_accuracy", self.train("split.kind=iid", "privacy.kind=dp"))

    def test_row_numbers_and_the_clients_name_are_no_features(self):
        for name, client in ("NA", "east"), ("EU", "west"):
            rows = table(visits(client, "sites")).splitlines()[1:]
            self.write(f"regions/{name}.csv", ",site,a,b,label\n" + "".join(f"{i},{client},{row}\n" for i, row in enumerate(rows)))
        report = self.json("run", "regions")
        self.assertEqual([client["name"] for client in report["clients"]], ["EU", "NA"])
        self.assertEqual([column["name"] for column in report["data"]["columns"] if column["role"] == "feature"], ["a", "b"])

    def test_an_error_names_the_clients_file(self):
        for text, message in (("a,label\n1,ill\n2,well\n", "west.csv: lacks b, a column of east.csv"),
                              ("a,b,label\n\n1,2,ill\n3,,well\n", "line 4 of west.csv")):
            self.write("sites/west.csv", text)
            self.assertIn(message, self.cli("run", "sites", "--set=data.missing=refuse", code=2).stderr)
        self.write("held/test.csv", table(visits("west", "held")))
        self.assertIn("train/test split", self.cli("run", "held", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
