"""The peer of `rondo-cli bench pipeline`: PyTorch's own 1F1B over Gloo, with one process and one thread per stage.

Usage: pipeline.py STAGES LAYERS WIDTH BATCH MICRO_BATCHES STEPS   prints samples per second
"""
import multiprocessing
import os
import sys
import tempfile
import time

os.environ.update(OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1", GLOO_SOCKET_IFNAME="lo")
os.environ.pop("GOMP_SPINCOUNT", None)  # Rondo sets it for itself.

import torch  # noqa: E402 (the thread counts must be set first)
import torch.distributed as dist  # noqa: E402
from torch import nn  # noqa: E402
from torch.distributed.pipelining import PipelineStage, Schedule1F1B  # noqa: E402

STAGES, LAYERS, WIDTH, BATCH, MICRO_BATCHES, STEPS = map(int, sys.argv[1:])
SAMPLES = 4096


def work(rank: int, store: str) -> None:
    result = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)  # Newer versions of Gloo print a greeting, which is no measurement.
    dist.init_process_group("gloo", init_method=f"file://{store}", rank=rank, world_size=STAGES)
    hidden = [nn.Sequential(nn.Linear(WIDTH if layer else 784, WIDTH), nn.ReLU()) for layer in range(LAYERS - 1)]
    part = nn.Sequential(*[*hidden, nn.Linear(WIDTH, 10)][rank * LAYERS // STAGES:(rank + 1) * LAYERS // STAGES])
    schedule = Schedule1F1B(PipelineStage(part, rank, STAGES, torch.device("cpu")), MICRO_BATCHES, loss_fn=nn.functional.cross_entropy)
    optimizer = torch.optim.Adam(part.parameters())
    inputs, targets = torch.rand(SAMPLES, 784), torch.randint(0, 10, (SAMPLES,))

    def train(steps: int) -> None:
        for _ in range(steps):
            chosen = torch.randint(0, SAMPLES, (BATCH,))
            optimizer.zero_grad()
            schedule.step(*([inputs[chosen]] if rank == 0 else []), target=targets[chosen] if rank == STAGES - 1 else None)
            optimizer.step()
        dist.barrier()

    train(5)
    begin = time.perf_counter()
    train(STEPS)
    if rank == 0:
        print(BATCH * STEPS / (time.perf_counter() - begin), file=result, flush=True)
    dist.destroy_process_group()


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        stages = [multiprocessing.get_context("fork").Process(target=work, args=(rank, f"{folder}/store")) for rank in range(STAGES)]
        for stage in stages:
            stage.start()
        for stage in stages:
            stage.join()


if __name__ == "__main__":
    main()
