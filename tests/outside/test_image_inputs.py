"""What a model receives of images and arrays: normalisation, kept values, augmentation and time series."""
import json
import sys
import unittest

import numpy
import torch
from command_line import ROOT, CommandLineTest
from depth import exhaustive_only
from PIL import Image
from torch import nn

sys.path.insert(0, str(ROOT / "resources/python"))
from rondo.models import convert, load_weights  # noqa: E402

MEAN, STD = torch.tensor([0.5, 0.2, 0.1]).view(3, 1, 1), torch.tensor([0.25, 0.1, 0.5]).view(3, 1, 1)
GIVEN = "data.mean=[0.5,0.2,0.1]", "data.std=[0.25,0.1,0.5]"


class ImageInputs(CommandLineTest):
    def setUp(self):
        super().setUp()
        torch.manual_seed(2)
        self.y = torch.arange(120) % 3
        self.stored = (torch.rand(120, 3, 8, 8) * 150 + 60 * nn.functional.one_hot(self.y).view(-1, 3, 1, 1)).byte()
        self.x = (self.stored / 255 - MEAN) / STD
        self.save(self.stored)
        self.use(nn.Sequential(nn.Conv2d(3, 4, 3, padding=1), nn.ReLU(), nn.Dropout(0.1), nn.Flatten(), nn.Linear(256, 3)))

    def save(self, x):
        numpy.savez(self.folder / "data.npz", x_train=x[:80].numpy(), y_train=self.y[:80], x_test=x[80:].numpy(), y_test=self.y[80:])

    def use(self, model):
        self.model = model.eval()
        self.write("run.json", json.dumps({"run_on": "simulated", "workers": 1, "data": {"kind": "npy", "path": "data.npz"},
                                           "optimizer": {"kind": "sgd", "learning_rate": 0.02}, "stop": {"steps": 20}}))
        convert(model, self.x, self.folder)

    def train(self, *changes, weights="end.safetensors"):
        report = self.json("run", "run.json", "--weights", weights, *(f"--set={change}" for change in changes))
        load_weights(self.model, self.folder / weights)
        return report

    def assert_tested_on(self, report, x):
        self.assertAlmostEqual(report["test_loss"], nn.functional.cross_entropy(self.model(x[80:]), self.y[80:]).item(), 5)

    @exhaustive_only
    def test_given_and_computed_statistics(self):
        self.assert_tested_on(self.train(), self.stored / 255)
        self.assertIn("data.mean", self.last.stderr)
        self.assert_tested_on(self.train(*GIVEN, "data.random_crop=2"), self.x)
        report = self.train("data.normalise=true")
        std, mean = torch.std_mean(self.stored[:80] / 255, (0, 2, 3), unbiased=False, keepdim=True)
        torch.testing.assert_close(torch.tensor(report["data"]["image"]["mean"]), mean.flatten())
        self.assert_tested_on(report, (self.stored / 255 - mean) / std)

    def test_all_uses_of_the_weights_follow_the_schema(self):
        accuracy = self.train(*GIVEN)["test_accuracy"]
        expected = self.model(self.x).detach()
        Image.fromarray(self.stored[0].permute(1, 2, 0).numpy()).save(self.folder / "first.png")
        torch.testing.assert_close(torch.tensor(self.json("infer", "end.safetensors", "first.png")["shares"]), expected[0].softmax(0))
        for inputs, x in ("raw", self.stored.float()), ("preprocessed", self.x):
            self.cli("export", "end.safetensors", "--to", "torch", "--inputs", inputs, "--out", "model.pt")
            torch.testing.assert_close(torch.jit.load(self.folder / "model.pt")(x), expected)
        for quantised in self.json("quantize", "end.safetensors")["models"]:
            self.assertAlmostEqual(quantised["accuracy"], accuracy, delta=0.06)
        self.assert_tested_on(self.train("model.start_from=end.safetensors", weights="tuned.safetensors"), self.x)

    @exhaustive_only
    def test_normalised_arrays_keep_their_values_unless_the_weights_were_trained_otherwise(self):
        self.save(self.x)
        self.assert_tested_on(self.train(), self.x)
        levels = ((self.x - self.x.min()).double() * 255 / (self.x.max() - self.x.min())).round().float() / 255
        self.assert_tested_on(self.train("data.keep_values=false"), levels)
        self.assert_tested_on(self.train("model.start_from=end.safetensors", weights="tuned.safetensors"), levels)

    @exhaustive_only
    def test_augmented_images_are_crops_and_mirror_images(self):
        """With zero weights, a step on one image leaves that image in the weights."""
        self.save(self.stored[:1].expand(120, -1, -1, -1))
        model = nn.Sequential(nn.Flatten(), nn.Linear(192, 3, bias=False))
        nn.init.zeros_(model[1].weight)
        self.use(model)
        padded = nn.functional.pad(self.stored[0] / 255, (1, 1, 1, 1))
        crops = torch.stack([padded[:, top:top + 8, left:left + 8] for top in range(3) for left in range(3)])
        possible, seen = ((torch.cat([crops, crops.flip(3)]) - MEAN) / STD).flatten(1), set()
        for seed in range(12):
            self.train(*GIVEN, "data.random_crop=1", "data.random_flip=true", "batch=1", "stop.steps=1", f"seed={seed}")
            image = max(model[1].weight, key=torch.norm) / (0.02 * 2 / 3)
            error, which = (possible - image).abs().amax(1).min(0)
            self.assertLess(error, 1e-4)
            seen.add(which.item())
        self.assertTrue(len(seen) > 4 and min(seen) < 9 <= max(seen), seen)

    @exhaustive_only
    def test_refusals(self):
        for words, *changes in (("2 values.*3 channels", "data.mean=[0.1,0.2]"), ("data.std.0", "data.std=[0]"),
                                ("divide.*by 255", "data.mean=125"), ("less than the image size", "data.random_crop=8"),
                                ("no statistic", "data.normalise=true", 'algorithm={"kind":"federated","clients":10}', "privacy.kind=dp"),
                                ("only to images", 'model={"kind":"mlp"}', "data.read_as=table", "data.random_flip=true")):
            self.assertRegex(self.cli("run", "run.json", *(f"--set={change}" for change in changes), code=2).stderr, words)

    @exhaustive_only
    def test_time_series_are_not_images(self):
        windows = torch.randn(120, 16, 16) * torch.tensor([0.01, 50] * 8) + self.y.view(-1, 1, 1) * 0.03
        for x in windows, windows.transpose(1, 2), windows[:, :, :3]:
            self.save(x)
            self.assertGreater(self.json("run", "data.npz")["test_accuracy"], 0.9)
        self.assertRegex(self.cli("run", "data.npz", "--set=data.read_as=auto").stderr, "note: .* is flattened .*data.read_as")


if __name__ == "__main__":
    unittest.main()
