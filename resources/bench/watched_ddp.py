"""The CPU time of a DDP step of about 50 ms on two Gloo ranks, in seconds: watched_ddp.py STEPS [watched]

Each step trains a small model, and then multiplies matrices for exactly 40 ms of CPU time. That keeps the caches as cold as a real step
does, but keeps the noise of a shared machine from hiding a difference of 1%. The watcher's threads are included.
"""
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path


def train(steps: int, store: str, rank: int) -> None:
    import torch
    import torch.distributed as dist
    torch.set_num_threads(1)
    dist.init_process_group("gloo", init_method=f"file://{store}", rank=rank, world_size=2)
    layers = torch.nn.Sequential(*(torch.nn.Linear(256, 256) for _ in range(8)))
    model = torch.nn.parallel.DistributedDataParallel(layers, bucket_cap_mb=1)
    optimiser = torch.optim.SGD(model.parameters(), lr=0.001)
    warm_up, matrix, began = 3, torch.ones(256, 256), 0.0
    samples = torch.utils.data.TensorDataset(torch.ones(8 * (warm_up + steps), 256))
    for step, [batch] in enumerate(torch.utils.data.DataLoader(samples, batch_size=8)):
        if step == warm_up:
            began = time.process_time()
        until = time.thread_time() + 0.040
        while time.thread_time() < until:
            matrix.mm(matrix)
        optimiser.zero_grad()
        model(batch).square().mean().backward()
        optimiser.step()
    if rank == 0:
        print((time.process_time() - began) / steps)


def main() -> None:
    if len(sys.argv) == 4:
        return train(int(sys.argv[1]), sys.argv[2], int(sys.argv[3]))
    with tempfile.TemporaryDirectory() as folder:
        watcher = [sys.executable, str(Path(__file__).parents[1] / "python/rondo_watch.py"), "run", folder] if sys.argv[2:] else []
        environment = {**os.environ, "GLOO_SOCKET_IFNAME": "lo", "OPENBLAS_NUM_THREADS": "1", "OMP_NUM_THREADS": "1"}
        ranks = [subprocess.Popen([*watcher, sys.executable, __file__, sys.argv[1], f"{folder}/store", rank], env=environment)
                 for rank in "01"]
        sys.exit(max(abs(rank.wait()) for rank in ranks))


if __name__ == "__main__":
    main()
