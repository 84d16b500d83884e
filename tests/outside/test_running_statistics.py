"""No optimiser, clipping, compression or attack touches the running statistics of batch normalisation.

The model normalises its input, and every step or client sees samples with the same mean and variance. The statistics therefore follow
from the number of forward passes alone, whatever happens to the weights."""
import json
import sys
import unittest

import numpy
import torch
from command_line import ROOT, CommandLineTest
from depth import exhaustive_only, sample

sys.path.insert(0, str(ROOT / "resources/python"))
from rondo.models import tensor_file  # noqa: E402

ROW, STEPS = torch.tensor([3.0, -2.0, 0.5, 7.0, 1.0]), 4
SERVER, CLIENTS = {"kind": "parameter_server"}, {"kind": "federated", "clients": 4, "fraction": 1}
HYBRID = {"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 1, "micro_batches": 1}
DECAY, CLIP, TOP_K = {"weight_decay": 0.5}, {"clip_norm": 0.01}, {"kind": "top_k", "density": 0.1}
FLIP = {"kind": "sign_flip", "fraction": 0.5}
# The settings, and the forward passes of one step or round.
RUNS = {
    "server": ({"algorithm": {**SERVER, "servers": 3}, "optimizer": {"kind": "adam", **DECAY}, "compression": TOP_K}, 1),
    "clipped pipeline": ({"algorithm": {"kind": "pipeline", "micro_batches": 2}, "workers": 2, "optimizer": CLIP}, 2),
    "fedadam": ({"algorithm": {**CLIENTS, "server": {"kind": "adam"}, "proximal_mu": 1, "local_epochs": 2}, "optimizer": DECAY,
                 "compression": {"kind": "sign"}}, 4),
    "compressed gossip": ({"algorithm": {"kind": "gossip"}, "compression": {"kind": "sign"}}, 1),
    "compressed hybrid": ({"algorithm": HYBRID, "compression": TOP_K, "optimizer": CLIP}, 1),
    "async": ({"algorithm": {**SERVER, "mode": "async"}, "optimizer": CLIP}, 4),
    "stale": ({"algorithm": {**SERVER, "mode": "stale", "staleness": 2, "read_my_writes": True}}, 1),
    "accumulating server": ({"algorithm": SERVER, "accumulation": 2, "attack": FLIP}, 2),
    "server on processes": ({"algorithm": SERVER, "run_on": "processes", "workers": 2, "compression": {"kind": "quantize"}}, 1),
    "attacked gossip": ({"algorithm": {"kind": "gossip"}, "attack": FLIP}, 1),
    "pipedream": ({"algorithm": {"kind": "pipeline", "micro_batches": 2, "schedule": "pipedream"}, "workers": 2}, 2),
    "clipped zero": ({"algorithm": {"kind": "zero", "stage": 3}, "optimizer": {**CLIP, **DECAY}}, 1),
    "fedsgd": ({"algorithm": {"kind": "large_batch", "clients": 4, "fraction": 1}, "optimizer": {**CLIP, **DECAY}}, 1),
    "server rate": ({"algorithm": {**CLIENTS, "server": {"kind": "average", "learning_rate": 1.5}}, "optimizer": {"kind": "nesterov"}}, 2),
    "site rounds": ({"algorithm": {**CLIENTS, "site_rounds": 3, "server": {"kind": "adam"}}}, 2),
    "scaffold": ({"algorithm": {**CLIENTS, "correction": "scaffold"}, "attack": FLIP}, 2),
    "fednova": ({"algorithm": {**CLIENTS, "correction": "fednova"}}, 2),
    "masked fednova": ({"algorithm": {**CLIENTS, "correction": "fednova"}, "privacy": {"kind": "secure_aggregation"}}, 2),
    "median": ({"algorithm": CLIENTS, "attack": {"kind": "alie", "fraction": 0.5}, "defence": {"kind": "median"}}, 2),
}


class RunningStatistics(CommandLineTest):
    def setUp(self):
        super().setUp()
        x, y = ROW.repeat(32, 1).numpy(), numpy.arange(32) % 2
        numpy.savez(self.folder / "data.npz", x_train=x, y_train=y, x_test=x, y_test=y)

    def train(self, settings, *options, steps=STEPS, code=0):
        self.write("run.json", json.dumps({
            "run_on": "simulated", "workers": 4, "batch": 4, "data": {"kind": "npy", "path": "data.npz", "standardise": False},
            "stop": {"steps": steps},
            "model": {"kind": "layers", "layers": ["norm batch", "linear 3", "norm batch", "tanh"]}, **settings}))
        done = self.cli("run", "run.json", "--weights", "end.safetensors", "--json", *options, code=code)
        return done.stderr if code else (json.loads(done.stdout), tensor_file.read(self.folder / "end.safetensors")[0])

    def test_the_statistics_are_those_of_the_forward_passes(self):
        for name, (settings, passes) in sample(RUNS.items(), 5):
            with self.subTest(name):
                report, tensors = self.train(settings)
                expected = torch.nn.BatchNorm1d(len(ROW))
                for _ in range(STEPS * passes):
                    expected(ROW.repeat(2, 1))
                torch.testing.assert_close(tensors["input.norm.running_mean"], expected.running_mean)
                torch.testing.assert_close(tensors["input.norm.running_var"], expected.running_var)
                if settings.get("run_on") is None:
                    predicted = self.json("predict", "run.json")["payload_bytes_per_step"]
                    self.assertEqual(report["traffic"]["payload_bytes"], STEPS * predicted)

    def test_late_updates_never_overshoot(self):
        slow = {"devices": [{"kind": "phone", "fraction": 0.5}, {"kind": "laptop", "fraction": 0.5}]}
        _, tensors = self.train({"algorithm": {**CLIENTS, "buffer": 1, "local_epochs": 20}, "cluster": slow}, steps=12)
        self.assertGreaterEqual(tensors["input.norm.running_var"].min(), 0)
        torch.testing.assert_close(tensors["input.norm.running_mean"], ROW, atol=0.01, rtol=0)

    @exhaustive_only
    def test_resuming_is_exact(self):
        for name, (settings, _) in RUNS.items():
            with self.subTest(name):
                whole = self.train(settings)[1]
                self.train(settings, "--checkpoint=half.ckpt", steps=2)
                torch.testing.assert_close(self.train(settings, "--resume=half.ckpt")[1], whole, atol=0, rtol=0)

    def test_what_cannot_cover_them_is_refused_with_that_reason(self):
        self.assertIn("does not cover the running statistics", self.train({"algorithm": SERVER, "defence": {"kind": "median"}}, code=2))
        self.assertIn("reveal the data", self.train({"algorithm": CLIENTS, "privacy": {"kind": "differential_privacy"}}, code=2))


if __name__ == "__main__":
    unittest.main()
