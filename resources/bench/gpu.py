"""`rondo-cli bench gpu`: Rondo's GPU trainer against eager PyTorch on the same GPU.

Usage: gpu.py TRAINER [--json]

Both sides compute in float32 without TF32. PyTorch has its data on the GPU, lets cuDNN choose its fastest algorithms, and never reads
a loss. Rondo repeats its bits, and reports the loss of every step.
"""
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import torch
from torch import nn

DEVICE = os.environ.get("RONDO_GPU_SUBSTITUTE", "cuda")
IS_BRIEF = "RONDO_BRIEF_BENCH" in os.environ
SAMPLES, BATCH, WORKERS = 50_000, 32, 8
CLIENTS, COHORT, CLIENT_BATCH = 1000, 2 if IS_BRIEF else 50, 10
RATE, MOMENTUM = 0.001, 0.9
PFL_LAYERS = ["conv 32 3x3", "relu", "conv 64 3x3", "relu", "pool 2", "dropout 0.25", "linear 128", "relu", "dropout 0.5"]

Settings = dict[str, Any]
Step = Callable[[], None]


def normalised_conv(inputs: int, outputs: int, stride: int = 1) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, 3, stride, 1, bias=False), nn.GroupNorm(8, outputs))


class Block(nn.Module):  # type: ignore[misc]
    """With the shortcut of He et al. that has no parameters."""

    def __init__(self, inputs: int, outputs: int) -> None:
        super().__init__()
        self.branch = nn.Sequential(normalised_conv(inputs, outputs, outputs // inputs), nn.ReLU(True), normalised_conv(outputs, outputs))
        self.padding = (outputs - inputs) // 2

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        shortcut = nn.functional.pad(x[:, :, ::2, ::2], (0, 0, 0, 0, self.padding, self.padding)) if self.padding else x
        return torch.relu(self.branch(x) + shortcut)


def resnet20() -> nn.Module:
    widths = [16] * 4 + [32] * 3 + [64] * 3
    return nn.Sequential(normalised_conv(3, 16), nn.ReLU(True), *map(Block, widths, widths[1:]), nn.AdaptiveAvgPool2d(1), nn.Flatten(),
                         nn.Linear(64, 10))


def lenet() -> nn.Module:
    return nn.Sequential(nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Flatten(),
                         nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10))


def pfl_cnn() -> nn.Module:
    return nn.Sequential(nn.Conv2d(3, 32, 3), nn.ReLU(), nn.Conv2d(32, 64, 3), nn.ReLU(), nn.MaxPool2d(2), nn.Dropout(0.25), nn.Flatten(),
                         nn.Linear(12544, 128), nn.ReLU(), nn.Dropout(0.5), nn.Linear(128, 10))


class Peer:
    def __init__(self, records: torch.Tensor) -> None:
        self.labels = records[:, 0].to(DEVICE).long()
        self.images = (records[:, 1:].to(DEVICE) / 255).view(-1, 3, 32, 32)
        self.place = 0

    def loss(self, model: nn.Module, batch: int) -> torch.Tensor:
        begin = self.place = (self.place + batch) % (SAMPLES - batch)
        return nn.functional.cross_entropy(model(self.images[begin:begin + batch]), self.labels[begin:begin + batch])

    def sgd_step(self, model: nn.Module, workers: int) -> Step:
        """Simulates workers by accumulating their gradients."""
        optimiser = torch.optim.SGD(model.parameters(), RATE, MOMENTUM)

        def step() -> None:
            optimiser.zero_grad()
            for _ in range(workers):
                loss = self.loss(model, BATCH)
                (loss / workers if workers > 1 else loss).backward()
            optimiser.step()
        return step

    def fedavg_round(self, model: nn.Module) -> Step:
        weights = [tensor.detach() for tensor in model.parameters()]
        given = [tensor.clone() for tensor in weights]
        optimiser = torch.optim.SGD(model.parameters(), RATE)

        def one_round() -> None:
            mean = [torch.zeros_like(tensor) for tensor in given]
            for _ in range(COHORT):
                torch._foreach_copy_(weights, given)
                for _ in range(SAMPLES // CLIENTS // CLIENT_BATCH):
                    optimiser.zero_grad()
                    self.loss(model, CLIENT_BATCH).backward()
                    optimiser.step()
                torch._foreach_add_(mean, weights, alpha=1 / COHORT)
            given[:] = mean
        return one_round


def seconds_of(step: Step, count: int) -> float:
    begin = time.perf_counter()
    for _ in range(count):
        step()
    if DEVICE == "cuda":
        torch.cuda.synchronize()
    return (time.perf_counter() - begin) / count


class Rondo:
    def __init__(self, trainer: str, data: Path) -> None:
        self.process = subprocess.Popen([trainer, "runner"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.common = {"device": "cuda", "data": {"kind": "cifar", "path": str(data)}, "batch": BATCH,
                       "optimizer": {"kind": "sgd", "learning_rate": RATE, "momentum": MOMENTUM}}

    def report(self, settings: Settings, steps: int) -> Settings:
        assert self.process.stdin and self.process.stdout
        settings = self.common | settings | {"stop": {"steps": steps}}
        print(json.dumps({"kind": "start", "id": 1, "purpose": "result", "settings": settings}), file=self.process.stdin, flush=True)
        reply = next((reply for reply in map(json.loads, self.process.stdout) if reply["kind"] != "began"), None)
        if not reply or reply["kind"] != "ended" or reply["result"]["status"] != "finished":
            sys.exit(f"rondo-cli bench gpu: a run has failed: {str(reply)[:500]}")
        return dict(reply["result"])


@dataclass
class Row:
    name: str
    model: Callable[[], nn.Module]
    settings: Settings
    steps: int


def rows() -> list[Row]:
    single = {"run_on": "threads", "workers": 1, "algorithm": {"kind": "single"}}
    cifar_lenet = json.loads(Path(__file__).with_name("cifar-lenet.json").read_text())["model"]
    fedavg = {"run_on": "simulated", "batch": CLIENT_BATCH, "model": {"kind": "layers", "layers": PFL_LAYERS},
              "optimizer": {"kind": "sgd", "learning_rate": RATE},
              "algorithm": {"kind": "federated", "clients": CLIENTS, "fraction": COHORT / CLIENTS}}
    return [Row("LeNet, batch 32", lenet, single | {"model": cifar_lenet}, 1500),
            Row("ResNet-20, batch 32", resnet20, single | {"model": {"kind": "resnet20"}}, 200),
            Row("FedAvg round of pfl-research", pfl_cnn, fedavg, 6),
            Row("8 simulated workers, ResNet-20", resnet20, {"run_on": "simulated", "workers": WORKERS, "model": {"kind": "resnet20"}}, 40)]


def measure(row: Row, peer: Peer, rondo: Rondo) -> Settings:
    """Rondo's time is the difference between a long and a short run, on the real clock, so it leaves out the start and the evaluation."""
    model = row.model().to(DEVICE)
    step = peer.fedavg_round(model) if row.model is pfl_cnn else peer.sgd_step(model, row.settings["workers"])
    short, steps, trials = (1, 2, 1) if IS_BRIEF else (3, row.steps, 3)
    first = rondo.report(row.settings, short)
    if first["parameters"] != sum(tensor.numel() for tensor in model.parameters()):
        sys.exit(f"rondo-cli bench gpu: the two sides have different models for {row.name}")
    seconds_of(step, short)
    own, others = [], []
    for _ in range(trials):
        own.append((rondo.report(row.settings, short + steps)["wall_seconds"] - rondo.report(row.settings, short)["wall_seconds"]) / steps)
        others.append(seconds_of(step, max(1, steps // 2)))
    rondo_ms, pytorch_ms = 1000 * statistics.median(own), 1000 * statistics.median(others)
    return {"work": row.name, "gpu": first["gpu"], "rondo_ms": rondo_ms, "pytorch_ms": pytorch_ms, "ratio": pytorch_ms / rondo_ms}


def main(trainer: str, as_json: bool) -> None:
    torch.backends.cudnn.allow_tf32 = torch.backends.cuda.matmul.allow_tf32 = False
    torch.backends.cudnn.benchmark = True
    records = torch.randint(256, (SAMPLES + 10, 3073), dtype=torch.uint8, generator=torch.Generator().manual_seed(1))
    records[:, 0] = torch.arange(len(records)) % 10
    results = []
    with tempfile.TemporaryDirectory() as folder:
        names = [f"data_batch_{number}" for number in range(1, 6)] + ["test_batch"]
        for name, part in zip(names, records.split(SAMPLES // 5)):
            part.numpy().tofile(Path(folder, f"{name}.bin"))
        peer, rondo = Peer(records), Rondo(trainer, Path(folder))
        for row in rows():
            results.append(result := measure(row, peer, rondo))
            print(f"{row.name:32} Rondo {result['rondo_ms']:8.2f} ms   PyTorch {result['pytorch_ms']:8.2f} ms   {result['ratio']:5.2f}×",
                  file=sys.stderr if as_json else sys.stdout, flush=True)
        rondo.process.communicate()
    summary = f"{results[0]['gpu']}, PyTorch {torch.__version__}"
    print(json.dumps({"pytorch": torch.__version__, "rows": results}, indent=2) if as_json else summary)


if __name__ == "__main__":
    main(sys.argv[1], "--json" in sys.argv[2:])
