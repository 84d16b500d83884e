"""The peer of `rondo-cli bench training`: PyTorch DistributedDataParallel over Gloo, with one process and one thread per worker.

Usage: ddp_gloo.py WORKERS BATCH

For each line "MODEL STEPS" on standard input it trains that many steps and prints the samples per second of all workers together.
A single worker trains without DDP, on all cores, as PyTorch does by default.
The processes stay alive in between, because starting them takes longer than a measurement.
"""
import multiprocessing
import os
import sys
import tempfile
import time
from multiprocessing.connection import Connection

THREADS = len(os.sched_getaffinity(0)) if sys.argv[1:2] == ["1"] else 1
os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = str(THREADS)
os.environ.pop("GOMP_SPINCOUNT", None)  # Rondo sets it for itself.
os.environ["GLOO_SOCKET_IFNAME"] = "lo"

import torch  # noqa: E402 (the thread counts must be set first)
import torch.distributed as dist  # noqa: E402
from torch import nn  # noqa: E402

SAMPLES = 4096


class Block(nn.Module):  # type: ignore[misc]
    def __init__(self, inputs: int, outputs: int, stride: int) -> None:
        super().__init__()
        self.branch = nn.Sequential(normalised_conv(inputs, outputs, 3, stride), nn.ReLU(True), normalised_conv(outputs, outputs, 3, 1))
        self.shortcut = normalised_conv(inputs, outputs, 1, stride) if stride > 1 else nn.Identity()

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        return torch.relu(self.branch(x) + self.shortcut(x))


class InvertedResidual(nn.Module):  # type: ignore[misc]
    def __init__(self, inputs: int, outputs: int, stride: int, expansion: int) -> None:
        super().__init__()
        wide = inputs * expansion
        widening = [normalised_conv(inputs, wide, 1, 1), nn.ReLU6(True)] if expansion > 1 else []
        self.branch = nn.Sequential(*widening, normalised_conv(wide, wide, 3, stride, wide), nn.ReLU6(True),
                                    normalised_conv(wide, outputs, 1, 1))
        self.has_shortcut = stride == 1 and inputs == outputs

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        return x + self.branch(x) if self.has_shortcut else self.branch(x)


def normalised_conv(inputs: int, outputs: int, kernel: int, stride: int, groups: int = 1) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, kernel, stride, kernel // 2, groups=groups, bias=False), nn.BatchNorm2d(outputs))


def cifar_lenet() -> nn.Module:
    return nn.Sequential(nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Flatten(),
                         nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10))


def wide_mlp() -> nn.Module:
    return nn.Sequential(nn.Flatten(), nn.Linear(3072, 512), nn.ReLU(), nn.Linear(512, 256), nn.ReLU(), nn.Linear(256, 10))


def vgg11() -> nn.Module:
    layers = []
    for widths in (3, 64), (64, 128), (128, 256, 256), (256, 512, 512), (512, 512, 512):
        for inputs, outputs in zip(widths, widths[1:]):
            layers += [nn.Conv2d(inputs, outputs, 3, padding=1), nn.BatchNorm2d(outputs), nn.ReLU()]
        layers.append(nn.MaxPool2d(2))
    return nn.Sequential(*layers, nn.Flatten(), nn.Linear(512, 10))


def resnet18() -> nn.Module:
    widths = 64, 64, 64, 128, 128, 256, 256, 512, 512
    blocks = [Block(inputs, outputs, outputs // inputs) for inputs, outputs in zip(widths, widths[1:])]
    return nn.Sequential(normalised_conv(3, 64, 7, 2), nn.ReLU(True), nn.MaxPool2d(3, 2, 1), *blocks,
                         nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(512, 10))


def mobilenet_v2() -> nn.Module:
    layers, inputs = [normalised_conv(3, 32, 3, 2), nn.ReLU6(True), InvertedResidual(32, 16, 1, 1)], 16
    for outputs, blocks, stride in (24, 2, 2), (32, 3, 2), (64, 4, 2), (96, 3, 1), (160, 3, 2), (320, 1, 1):
        layers += [InvertedResidual(inputs, outputs, stride, 6), *(InvertedResidual(outputs, outputs, 1, 6) for _ in range(blocks - 1))]
        inputs = outputs
    return nn.Sequential(*layers, normalised_conv(inputs, 1280, 1, 1), nn.ReLU6(True), nn.AdaptiveAvgPool2d(1), nn.Flatten(),
                         nn.Dropout(0.2), nn.Linear(1280, 10))


# For colour images of 32 × 32 pixels. NAME.json has each one's conversion and optimiser.
COURSE_MODELS = {"cifar-lenet": cifar_lenet, "mlp-adam": wide_mlp, "vgg11": vgg11, "resnet18": resnet18, "mobilenet": mobilenet_v2}


def model_of(kind: str) -> nn.Module:
    if kind in COURSE_MODELS:
        return COURSE_MODELS[kind]()
    if kind == "resnet":  # resnet.json has its conversion
        return nn.Sequential(normalised_conv(1, 16, 3, 1), nn.ReLU(True), Block(16, 16, 1), Block(16, 32, 2), Block(32, 64, 2),
                             nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(64, 10))
    if kind == "mlp":
        return nn.Sequential(nn.Flatten(), nn.Linear(784, 200), nn.ReLU(), nn.Linear(200, 200), nn.ReLU(), nn.Linear(200, 10))
    if kind == "lenet":
        return nn.Sequential(
            nn.Conv2d(1, 6, 5, padding=2), nn.MaxPool2d(2), nn.ReLU(),
            nn.Conv2d(6, 16, 5), nn.MaxPool2d(2), nn.ReLU(),
            nn.Flatten(), nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10))
    return nn.Sequential(
        nn.Conv2d(1, 32, 5, padding=2), nn.MaxPool2d(2), nn.ReLU(),
        nn.Conv2d(32, 64, 5, padding=2), nn.MaxPool2d(2), nn.ReLU(),
        nn.Flatten(), nn.Linear(3136, 512), nn.ReLU(), nn.Linear(512, 10))


def seconds_to_train(kind: str, steps: int, batch: int) -> float:
    shape, rate = ((3, 32, 32), 1e-4) if kind in COURSE_MODELS else ((1, 28, 28), 0.03)
    inputs, targets = torch.randn(SAMPLES, *shape), torch.randint(0, 10, (SAMPLES,))
    model = nn.parallel.DistributedDataParallel(model_of(kind)) if dist.get_world_size() > 1 else model_of(kind)
    optimizer = torch.optim.Adam(model.parameters(), rate) if "adam" in kind else torch.optim.SGD(model.parameters(), rate, momentum=0.9)

    def train(count: int) -> None:
        for _ in range(count):
            chosen = torch.randint(0, SAMPLES, (batch,))
            optimizer.zero_grad()
            nn.functional.cross_entropy(model(inputs[chosen]), targets[chosen]).backward()
            optimizer.step()
        dist.barrier()

    train(max(2, steps // 10))  # DDP rebuilds its buckets in the second step.
    begin = time.perf_counter()
    train(steps)
    return time.perf_counter() - begin


def work(rank: int, workers: int, batch: int, store: str, parent: Connection) -> None:
    os.dup2(2, 1)  # Newer versions of Gloo print a greeting, which is no measurement.
    torch.set_num_threads(THREADS)
    dist.init_process_group("gloo", init_method=f"file://{store}", rank=rank, world_size=workers)
    while True:
        kind, steps = parent.recv()
        parent.send(seconds_to_train(kind, steps, batch))


def main() -> None:
    workers, batch = int(sys.argv[1]), int(sys.argv[2])
    context = multiprocessing.get_context("fork")
    with tempfile.TemporaryDirectory() as folder:
        ranks = []
        for rank in range(workers):
            ours, theirs = context.Pipe()
            context.Process(target=work, args=(rank, workers, batch, f"{folder}/store", theirs), daemon=True).start()
            theirs.close()
            ranks.append(ours)
        for line in sys.stdin:
            kind, steps = line.split()
            for connection in ranks:
                connection.send((kind, int(steps)))
            seconds = [connection.recv() for connection in ranks]
            print(workers * batch * int(steps) / seconds[0], flush=True)


if __name__ == "__main__":
    main()
