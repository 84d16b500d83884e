"""Converted models train as they do in PyTorch, and whatever Rondo would compute differently is refused."""
import copy
import json
import os
import re
import socket
import subprocess
import sys
import unittest
import warnings

import numpy
import torch
from command_line import CLI, ROOT, CommandLineTest, manual_example
from depth import exhaustive_only, sample
from torch import nn
from torch.nn import functional

sys.path[:0] = [str(ROOT / "resources/python"), str(ROOT / "resources/bench")]
from ddp_gloo import COURSE_MODELS, model_of  # noqa: E402
from rondo.models import UnsupportedModelError, convert, load_weights, tensor_file  # noqa: E402

SAMPLES, STEPS, RATE = 24, 5, 0.05
PIPELINE = {"kind": "pipeline", "micro_batches": 2}
STRATEGIES = {
    "all-reduce": {"algorithm": {"kind": "all_reduce"}, "batch": SAMPLES // 2},
    "processes": {"algorithm": {"kind": "all_reduce"}, "batch": SAMPLES // 2, "run_on": "processes"},
    "server": {"algorithm": {"kind": "parameter_server", "servers": 3}, "batch": SAMPLES // 2},
    "zero": {"algorithm": {"kind": "zero", "stage": 3}, "batch": SAMPLES // 2},
    "pipeline": {"algorithm": PIPELINE},
    "zero bubble": {"algorithm": {**PIPELINE, "schedule": "zb_h1"}},
    "recomputation": {"algorithm": {**PIPELINE, "recompute": True}},
    "fedavg": {"algorithm": {"kind": "federated", "clients": 2, "fraction": 1}, "stop": {"rounds": STEPS}},
}


class Custom(nn.Module):
    def __init__(self, function, **parts):
        super().__init__()
        self.function = function
        for name, part in parts.items():
            setattr(self, name, part)

    def forward(self, x):
        return self.function(self, x)


class KeptInEvaluation(nn.Sequential):
    def __init__(self, channels):
        super().__init__(nn.BatchNorm2d(channels))

    def train(self, mode=True):
        return super().train(False)


def residual(*branch, shortcut=()):
    return Custom(lambda m, x: m.skip(x) + m.branch(x), branch=nn.Sequential(*branch), skip=nn.Sequential(*shortcut))


def cnn():
    return nn.Sequential(
        nn.Conv2d(3, 6, 4, padding=3, bias=False), nn.Tanh(), nn.MaxPool2d(3, 2, 1), nn.Conv2d(6, 8, 3, padding="same"), nn.ReLU(),
        nn.AvgPool2d(3, 1, 1), nn.AdaptiveMaxPool2d(4), residual(nn.Sigmoid(), nn.Conv2d(8, 8, 1)), nn.AdaptiveAvgPool2d(2),
        Custom(lambda m, x: m.out(x.view(x.size(0), -1)).log_softmax(1), out=nn.Linear(32, 4, bias=False)))


def resnet():
    def conv(inputs, outputs, kernel, stride=1):
        return nn.Conv2d(inputs, outputs, kernel, stride, kernel // 2, bias=False), nn.BatchNorm2d(outputs)

    return nn.Sequential(*conv(3, 8, 3), nn.ReLU(), residual(*conv(8, 8, 3), nn.ReLU(True), *conv(8, 8, 3)), nn.ReLU(),
                         residual(*conv(8, 12, 3, 2), nn.ReLU(), *conv(12, 12, 3), shortcut=conv(8, 12, 1, 2)), nn.ReLU(),
                         Custom(lambda _, x: x.mean((2, 3))), nn.Linear(12, 4))


def mobile():
    return nn.Sequential(
        nn.Conv2d(3, 6, (1, 5), padding=(0, 2)), nn.LeakyReLU(0.2), nn.MaxPool2d((2, 1)),
        residual(nn.Conv2d(6, 6, 3, padding=1, groups=6, bias=False), nn.BatchNorm2d(6), nn.ReLU6(True), nn.Conv2d(6, 6, 1, groups=2)),
        nn.Conv2d(6, 4, (3, 2), (1, 2), (2, 0)), nn.GroupNorm(2, 4), nn.SiLU(), nn.AdaptiveAvgPool2d((2, 3)),
        Custom(lambda m, x: m.out(x.clone().to("cpu").flatten(1).unsqueeze(2).squeeze(2)), out=nn.Linear(24, 4)))


def mlp():
    return nn.Sequential(nn.Flatten(), nn.Dropout(0.1), nn.Linear(432, 16), nn.Tanh(), nn.Dropout(0.4), nn.Linear(16, 16, bias=False),
                         residual(nn.Linear(16, 8), nn.Dropout(), nn.Linear(8, 16), shortcut=[nn.Linear(16, 16)]), nn.Linear(16, 4))


def floats(model):
    return torch.cat([tensor.flatten() for tensor in model.state_dict().values() if tensor.is_floating_point()])


class Models(CommandLineTest):
    def setUp(self):
        super().setUp()
        torch.manual_seed(1)
        self.x, self.y = torch.randn(SAMPLES, 3, 12, 12), torch.arange(SAMPLES) % 4
        self.save("data.npz", self.x)

    def save(self, name, x):
        numpy.savez(self.folder / name, x_train=x.numpy(), y_train=self.y.numpy(), x_test=x.numpy() / 2, y_test=self.y.numpy())

    def trained(self, model, *options, **settings):
        self.write("run.json", json.dumps({
            "run_on": "simulated", "workers": 2, "batch": SAMPLES, "data": {"kind": "npy", "path": "data.npz"}, "stop": {"steps": STEPS},
            "optimizer": {"kind": "sgd", "learning_rate": RATE}, **settings}))
        self.report = self.json("run", convert(model, self.x[:1], self.folder), "--weights", "end.safetensors", *options)
        result = copy.deepcopy(model).eval()
        load_weights(result, self.folder / "end.safetensors")
        return result

    def halves(self, settings, steps=STEPS):
        """Which samples shared their batch statistics in each step. One-hot samples write that into a running mean."""
        self.save("marks.npz", torch.eye(SAMPLES))
        halves, before = [], 0
        for step in range(1, steps + 1):
            self.write("marks.json", json.dumps({
                "run_on": "simulated", "workers": 2, "batch": SAMPLES // 2, "data": {"kind": "npy", "path": "marks.npz"},
                "model": {"kind": "layers", "layers": ["norm batch"]}, "stop": {"steps": step}, **settings}))
            self.cli("run", "marks.json", "--weights", "marks.safetensors")
            mean = tensor_file.read(self.folder / "marks.safetensors")[0]["input.norm.running_mean"]
            halves.append(mean - 0.9 * before > 1e-3)
            before = mean
        return halves

    def reference(self, model, halves, statistics):
        """The running statistics are the `first` worker's, the clients' `mean`, or those of the micro-batches `in turn`."""
        model = copy.deepcopy(model)
        for half in halves:
            parts = []
            for samples in half, ~half:
                parts.append(copy.deepcopy(parts[0] if parts and statistics == "in turn" else model))
                parts[-1].zero_grad()
                functional.cross_entropy(parts[-1](self.x[samples]), self.y[samples]).backward()
            for own, one, other in zip(model.parameters(), parts[0].parameters(), parts[1].parameters(), strict=True):
                own.data -= RATE * (one.grad + other.grad) / 2
            for own, one, other in zip(model.buffers(), parts[0].buffers(), parts[1].buffers(), strict=True):
                own.copy_({"first": one, "mean": (one + other) / 2, "in turn": other}[statistics])
        return model.eval()

    def test_five_steps_equal_pytorchs(self):
        batches = self.halves({})
        clients = self.halves({"algorithm": {"kind": "federated", "clients": 2, "fraction": 0.5}}, steps=1) * STEPS
        for make in sample((resnet, cnn, mobile), 3):
            model = make()
            for name, settings in sample(STRATEGIES.items(), 3):
                with self.subTest(model=make.__name__, strategy=name):
                    statistics = {"federated": "mean", "pipeline": "in turn"}.get(settings["algorithm"]["kind"], "first")
                    expected = self.reference(model, clients if name == "fedavg" else batches, statistics)
                    error = (floats(self.trained(model, **settings)) - floats(expected)).abs().max()
                    moved = max((a - b).abs().max() for a, b in zip(model.parameters(), expected.parameters(), strict=True))
                    print(f"{make.__name__}, {name}: the weights moved by {moved:.0e} and differ by {error:.0e}")
                    self.assertLess(error, moved / 100)
                    self.assertAlmostEqual(self.report["test_loss"], functional.cross_entropy(expected(self.x / 2), self.y).item(), 3)

    @exhaustive_only
    def test_dropout_and_augmentation_do_not_depend_on_the_strategy(self):
        model, augmented = mlp(), ("--set=data.random_crop=2", "--set=data.random_flip=true")
        expected = floats(self.trained(model, *augmented, workers=1))
        self.assertGreater((expected - floats(self.trained(model, *augmented, workers=1, seed=2))).abs().max(), 1e-3)
        others = {"tensor": {"algorithm": {"kind": "tensor"}}, "accumulation": {"workers": 1, "accumulation": 3}, **STRATEGIES}
        del others["fedavg"]
        for name, settings in others.items():
            with self.subTest(name):
                torch.testing.assert_close(floats(self.trained(model, *augmented, **settings)), expected)

    @exhaustive_only
    def test_dropout_zeroes_its_fraction_and_scales_the_rest(self):
        """With zero weights, a step on one image of ones leaves the mask in the weights."""
        self.save("data.npz", torch.ones_like(self.x))
        for layer, unit in (nn.Dropout(0.25), 1), (nn.Dropout2d(0.25), 144):
            model = nn.Sequential(layer, nn.Flatten(), nn.Linear(432, 4, bias=False))
            nn.init.zeros_(model[2].weight)
            mask = self.trained(model, workers=1, batch=1, stop={"steps": 1})[2].weight.max(0).values / (RATE * 0.75)
            torch.testing.assert_close(mask, (mask[::unit] > 0).repeat_interleave(unit) / 0.75)
            if unit == 1:
                self.assertAlmostEqual((mask == 0).float().mean().item(), 0.25, delta=0.1)

    @exhaustive_only
    def test_frozen_batch_norm_keeps_its_statistics_in_a_pipeline(self):
        model = resnet()
        trained = self.trained(model, "--set=model.frozen=2", **STRATEGIES["recomputation"])
        self.assertTrue(torch.equal(floats(trained[:4]), floats(model[:4])))
        torch.testing.assert_close(floats(trained), floats(self.trained(model, "--set=model.frozen=2", workers=1, accumulation=2)))

    @exhaustive_only
    def test_resuming_is_exact(self):
        model = nn.Sequential(nn.Dropout2d(0.2), resnet())
        hybrid = {"workers": 4, "batch": 6, "algorithm": {"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 1, "micro_batches": 2},
                  "optimizer": {"kind": "adam", "weight_decay": 0.1}}
        for settings in STRATEGIES["all-reduce"], STRATEGIES["recomputation"], STRATEGIES["fedavg"], hybrid:
            with self.subTest(settings):
                options = "--set=data.random_crop=1", "--set=data.normalise=true"
                whole = self.trained(model, *options, **settings)
                self.trained(model, *options, "--checkpoint=half.ckpt", **{**settings, "stop": {"steps": 2}})
                self.assertTrue(torch.equal(floats(self.trained(model, *options, "--resume=half.ckpt", **settings)), floats(whole)))

    @exhaustive_only
    def test_torchscript_gives_the_modules_outputs(self):
        for make in cnn, resnet, mobile, mlp:
            trained = self.trained(make())
            self.cli("export", "end.safetensors", "--to", "torch", "--inputs", "preprocessed", "--out", "model.pt")
            torch.testing.assert_close(torch.jit.load(self.folder / "model.pt")(self.x), trained(self.x) if make is not cnn
                                       else trained[-1].out(trained[:-1](self.x).flatten(1)))

    def test_a_guard_is_followed_only_if_shapes_decide_it(self):
        x, layer = torch.randn(3, 4), nn.Linear(4, 4)
        for index, guard in enumerate((lambda x: x.dim() == 1, lambda x: len(x.shape) > 2, lambda x: x.size(1) != 4, lambda x: x.ndim < 2)):
            convert(Custom(lambda m, x, guard=guard: m.a(x * 2 if guard(x) else x), a=layer), x, self.folder / str(index))
        for guard in lambda x: x.size(0) == 1, lambda x: len(x) > 4, lambda x: x.abs().max().item() > 100:
            with self.assertRaisesRegex(UnsupportedModelError, "cannot trace"):
                convert(Custom(lambda m, x, guard=guard: m.a(x * 2 if guard(x) else x), a=layer), x, self.folder / "refused")

    def test_other_operations_are_refused_by_name_and_line(self):
        def in_place(m, x):
            x.mul_(2)
            return m.a(x)

        for words, function in {
                "cat at": lambda m, x: torch.cat([m.a(x), x], 1),
                "mul at": lambda m, x: m.a(x * 1.0001), "mul_ at": in_place, "used twice": lambda m, x: m.a(m.a(x)),
                "cannot trace": lambda m, x: m.a(x) if x.sum() > 0 else x, "return the logits": lambda m, x: m.a(x).softmax(1),
                "end with a linear": lambda m, x: m.a(x).relu(), "self.training": lambda m, x: m.a(functional.dropout(x)),
                "in place": lambda m, x: m.b(m.a(x.relu_()) + x), "outside a standard layer": lambda m, x: m.a(x + m.b.bias),
                "may differ": lambda m, x: m.a(x.tanh() if m.training else x), "float32": lambda m, x: m.a(x.to(torch.half).float()),
                "gradient of its": lambda m, x: m.b((y := m.a(x)).detach() + m.c(y)),
                "output would differ": lambda m, x: m.b(m.a(x.contiguous().relu_()) + x),
                "nested": lambda m, x: m.b(m.a(x) + x + x.relu())}.items():
            with self.subTest(words), self.assertRaisesRegex(UnsupportedModelError, rf"(?=.*{words}).* at test_models.py:\d+: .*launch"):
                layers = {name: nn.Linear(4, 4) for name in "abc"}
                convert(Custom(function, **layers), torch.randn(3, 4), self.folder / "refused")
        for words, layer in {"dilation=1": nn.Conv2d(3, 3, 1, dilation=2), "momentum": nn.BatchNorm2d(3, momentum=0.01),
                             "ceil_mode": nn.MaxPool2d(1, ceil_mode=True), "ELU (0)": nn.ELU(),
                             "still updates its running statistics": nn.BatchNorm2d(3).requires_grad_(False),
                             "evaluation mode": KeptInEvaluation(3),
                             "whole layers": nn.Sequential(nn.Conv2d(3, 3, 1), nn.Conv2d(3, 3, 1).requires_grad_(False)),
                             "hook": nn.utils.spectral_norm(nn.Conv2d(3, 3, 1))}.items():
            with self.subTest(words), self.assertRaisesRegex(UnsupportedModelError, re.escape(words)):
                convert(nn.Sequential(layer, nn.Flatten(), nn.Linear(432, 4)), self.x, self.folder / "refused")
        self.assertFalse((self.folder / "refused").exists())

    def test_a_frozen_backbone_stays_as_it_is(self):
        def without_gradients(m, x):
            with torch.no_grad():
                x = m.backbone(x)
            return m.head(x)

        backbone = nn.Sequential(*resnet()[:-1], nn.Dropout(0.5))
        plain = nn.Sequential(nn.Flatten(), nn.Linear(432, 12), nn.Tanh())
        for model in (nn.Sequential(backbone.requires_grad_(False).eval(), nn.Linear(12, 4)),
                      Custom(without_gradients, backbone=plain, head=nn.Linear(12, 4))):
            expected = copy.deepcopy(model)
            sgd = torch.optim.SGD(expected.parameters(), RATE, weight_decay=0.1)
            for _ in range(STEPS):
                sgd.zero_grad(set_to_none=True)
                functional.cross_entropy(expected(self.x), self.y).backward()
                sgd.step()
            for name in "server", "fedavg":
                trained = self.trained(model, **STRATEGIES[name], optimizer={"learning_rate": RATE, "weight_decay": 0.1})
                torch.testing.assert_close(floats(trained), floats(expected))

    def test_one_output_and_milestones_equal_pytorchs(self):
        self.y = self.y % 2
        self.save("data.npz", self.x)
        for last in nn.Sigmoid(), nn.Identity():
            model = nn.Sequential(nn.Flatten(), nn.Linear(432, 8), nn.Tanh(), nn.Linear(8, 1), Custom(lambda _, x: x.squeeze(1)), last)
            expected = copy.deepcopy(model)
            sgd = torch.optim.SGD(expected.parameters(), 0.5)
            schedule = torch.optim.lr_scheduler.MultiStepLR(sgd, [1, 4], 0.3)
            for _ in range(STEPS):
                sgd.zero_grad()
                functional.binary_cross_entropy_with_logits(expected[:-1](self.x), self.y.float()).backward()
                sgd.step()
                schedule.step()
            optimizer = {"learning_rate": 0.5, "schedule": "step", "milestones": [1, 4], "decay_factor": 0.3}
            for algorithm in {"kind": "tensor"}, PIPELINE:
                torch.testing.assert_close(floats(self.trained(model, algorithm=algorithm, optimizer=optimizer)), floats(expected))

    def test_the_loaded_module_has_the_runs_loss_on_raw_values(self):
        self.x = torch.randn(SAMPLES, 3) * torch.tensor([9, 0.01, 50]) + torch.tensor([54, 0.3, -240])
        self.save("data.npz", self.x)
        data = {"kind": "npy", "path": "data.npz", "standardise": True}
        trained = self.trained(nn.Sequential(nn.Linear(3, 8), nn.ReLU(), nn.Linear(8, 4)), data=data)
        self.assertAlmostEqual(functional.cross_entropy(trained(self.x / 2), self.y).item(), self.report["test_loss"], 3)
        before = tensor_file.read(self.folder / "end.safetensors")[0]
        convert(trained, self.x, self.folder / "again")
        torch.testing.assert_close(tensor_file.read(self.folder / "again/initial.safetensors")[0], before, atol=1e-4, rtol=0)

        unfoldable = nn.Sequential(nn.Linear(3, 4, bias=False))
        with warnings.catch_warnings(record=True) as said:
            warnings.simplefilter("always")
            self.trained(unfoldable, data=data)
            scaling = load_weights(unfoldable, self.folder / "end.safetensors")
        self.assertIn("scaled inputs", str(said[-1].message))
        self.assertAlmostEqual(functional.cross_entropy(unfoldable(scaling(self.x / 2)), self.y).item(), self.report["test_loss"], 3)

    def test_weights_of_another_model_change_nothing(self):
        self.trained(mlp())
        other = nn.Sequential(*mlp()[:-1], nn.Linear(16, 5))
        before = floats(other)
        with self.assertRaisesRegex(ValueError, r"shape \(4, 16\) for fc6.weight"):
            load_weights(other, self.folder / "end.safetensors")
        self.assertTrue(torch.equal(floats(other), before))

    def test_a_file_runs_only_after_the_engine_has_replied_to_the_first_line(self):
        """Otherwise a busy engine reads two lines at once, and rejects this Python."""
        (file := self.folder / "net.py").write_text("import select, torch\n"
                                                    "assert not select.select([3], [], [], 0)[0], 'the reply is unread'\n"
                                                    "net = torch.nn.Sequential(torch.nn.Linear(3, 2))\n")
        engine, python = map(self.enterContext, socket.socketpair())
        engine.sendall(b"{}\n")
        command = [sys.executable, ROOT / "resources/python/rondo_launch.py", "--convert", file, "net", self.folder / "converted", "3"]
        subprocess.run(["sh", "-c", 'exec "$@" 3<&0', "sh", *command], stdin=python, check=True)
        self.assertEqual([json.loads(line) for line in engine.recv(4096).splitlines()], [[{"do": "clock", "text": ""}]] * 2)

    def test_the_benchmark_trains_its_peers_models(self):
        for name in "resnet", *COURSE_MODELS:
            example = torch.rand(2, 3, 32, 32) if name in COURSE_MODELS else torch.rand(1, 1, 28, 28)
            files = convert(model_of(name), example, self.folder / name), ROOT / f"resources/bench/{name}.json"
            self.assertEqual(*(json.loads(file.read_text())["model"]["layers"] for file in files))

    @exhaustive_only
    def test_the_manuals_example(self):
        subprocess.run([sys.executable, "-B", "-c", manual_example("pytorch-models.md", "load_weights")], cwd=self.folder, check=True,
                       env={**os.environ, "PYTHONPATH": sys.path[0], "PATH": f"{os.path.dirname(CLI)}:{os.environ['PATH']}"})


if __name__ == "__main__":
    unittest.main()
