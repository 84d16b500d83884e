"""The peer of `rondo-cli bench training`: PyTorch DistributedDataParallel over Gloo, with one process and one thread per worker.

Usage: ddp_gloo.py WORKERS BATCH

For each line "MODEL STEPS" on standard input it trains that many steps and prints the samples per second of all workers together.
The processes stay alive in between, because starting them takes longer than a measurement.
"""
import multiprocessing
import os
import sys
import tempfile
import time
from multiprocessing.connection import Connection

os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = "1"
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


def normalised_conv(inputs: int, outputs: int, kernel: int, stride: int) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, kernel, stride, kernel // 2, bias=False), nn.BatchNorm2d(outputs))


def model_of(kind: str) -> nn.Module:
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


def seconds_to_train(kind: str, steps: int, batch: int, inputs: torch.Tensor, targets: torch.Tensor) -> float:
    model = nn.parallel.DistributedDataParallel(model_of(kind))
    optimizer = torch.optim.SGD(model.parameters(), lr=0.03, momentum=0.9)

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
    torch.set_num_threads(1)
    dist.init_process_group("gloo", init_method=f"file://{store}", rank=rank, world_size=workers)
    inputs, targets = torch.rand(SAMPLES, 1, 28, 28), torch.randint(0, 10, (SAMPLES,))
    while True:
        kind, steps = parent.recv()
        parent.send(seconds_to_train(kind, steps, batch, inputs, targets))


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
