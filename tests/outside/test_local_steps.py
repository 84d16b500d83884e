"""algorithm.local_steps against a loop in PyTorch."""
import itertools
import json
import random
import sys
import unittest

import torch
from command_line import ROOT, CommandLineTest

sys.path.insert(0, str(ROOT / "resources/python"))
from rondo.models import tensor_file  # noqa: E402

RATE = 0.4


def rows_of(client, size):
    draw = random.Random(client)
    return [(round(draw.gauss(client / 3 + row % 2, 1), 3), round(draw.gauss(0, 1), 3), row % 2) for row in range(size)]


def trained(start, batches, momentum=0.0, mu=0.0):
    model = start.clone().requires_grad_()
    optimizer = torch.optim.SGD([model], lr=RATE, momentum=momentum)
    for rows in batches:
        optimizer.zero_grad()
        logits = torch.tensor([row[:2] for row in rows], dtype=torch.float64) @ model[:, :2].T + model[:, 2]
        loss = torch.nn.functional.cross_entropy(logits, torch.tensor([row[2] for row in rows]))
        (loss + mu / 2 * (model - start).square().sum()).backward()
        optimizer.step()
    return model.detach()


class LocalSteps(CommandLineTest):
    def clients(self, *sizes):
        for client, size in enumerate(sizes):
            for part in "train", "held":
                lines = [f"{a},{b},{'ny'[label]}\n" for a, b, label in rows_of(client, size)]
                self.write(f"{part}/c{client}.csv", "a,b,label\n" + "".join(lines))
        self.sizes = sizes
        return self.train(1, 64, {"optimizer.learning_rate": 1e-30})[1]

    def train(self, rounds, batch, more=None, **algorithm):
        settings = {"run_on": "simulated", "batch": batch, "stop": {"rounds": rounds}, "model": {"kind": "logistic"},
                    "optimizer": {"kind": "sgd", "learning_rate": RATE}, "data.standardise": False, "data.test_path": "held",
                    "algorithm": {"kind": "federated", "clients": len(self.sizes), "fraction": 1, **algorithm}, **(more or {})}
        options = [f"--set={key}={json.dumps(value)}" for key, value in settings.items()]
        report = self.json("run", "train", *options, "--weights", "end.safetensors")
        bias, weight = sorted(tensor_file.read(self.folder / "end.safetensors")[0].values(), key=torch.Tensor.dim)
        return report, torch.column_stack([weight, bias]).double()

    def test_every_client_makes_as_many_steps_whatever_its_data(self):
        initial = self.clients(5, 31, 12, 2)
        for steps, momentum, mu, place in (7, 0, 0, "simulated"), (3, 0.9, 0.2, "threads"), (1, 0, 0, "processes"):
            with self.subTest(steps=steps, place=place):
                model = initial
                for _ in range(4):
                    model = sum(size * trained(model, [rows_of(client, size)] * steps, momentum, mu)
                                for client, size in enumerate(self.sizes)) / sum(self.sizes)
                found = self.train(4, 64, {"optimizer.momentum": momentum, "run_on": place}, local_steps=steps, proximal_mu=mu)[1]
                self.assertLess((found - model).abs().max(), 1e-5)

    def test_the_steps_pass_over_the_samples_without_replacement(self):
        initial = self.clients(3, 4)
        ends = []
        for client, size in enumerate(self.sizes):
            passes = [[order[:2], order[2:]] for order in itertools.permutations(rows_of(client, size))]
            ways = {tuple(tuple(sorted(batch)) for batch in (first + second)[:3]) for first in passes for second in passes}
            ends.append([size * trained(initial, way) for way in ways])
        found = self.train(1, 2, local_steps=3)[1]
        self.assertLess(min(((a + b) / 7 - found).abs().max() for a, b in itertools.product(*ends)), 1e-6)

    def test_whole_passes_equal_epochs_with_every_correction_and_baseline(self):
        self.clients(10, 10, 10)
        for correction in "scaffold", "fednova":
            by_steps, by_epochs = (self.train(3, 4, correction=correction, **work)[0] for work in ({"local_steps": 6}, {"local_epochs": 2}))
            for key in "weights_sha256", "seconds", "predicted", "samples_per_second":
                self.assertEqual(by_steps[key], by_epochs[key], key)
        by_steps, by_epochs = (self.train(3, 4, baselines=True, **work)[0] for work in ({"local_steps": 3}, {"local_epochs": 1}))
        self.assertEqual(by_steps["clients"], by_epochs["clients"])

    def test_the_prediction_counts_the_samples_of_the_steps(self):
        self.clients(5, 31, 12)
        report = self.train(2, 4, {"cluster.device_gflops": 1e-3}, local_steps=5)[0]
        # Batches of 4 make passes of 4 + 1, 7 × 4 + 3 and 3 × 4 samples.
        self.assertAlmostEqual(report["samples_per_second"] * report["seconds"], 2 * (14 + 20 + 20), places=6)
        self.assertAlmostEqual(report["predicted"]["seconds"] / report["seconds"], 1, places=3)

    def test_local_epochs_beside_them_are_called_unused(self):
        report = self.json("run", "federated", "--set=stop.rounds=1", "--set=algorithm.local_steps=2")
        self.assertIn("algorithm.local_epochs has no effect unless algorithm.local_steps is 0.", report["notices"])


if __name__ == "__main__":
    unittest.main()
