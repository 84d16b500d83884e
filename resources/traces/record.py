"""Records the example trace into the current folder: torchrun --nproc-per-node 3 record.py

Rank 1 needs longer to load a batch, as it would with a slow disk. The example was made with PyTorch 2.10 and Gloo on one computer.
"""
import time
from typing import Any

import torch
import torch.distributed as dist
from torch.profiler import profile, schedule

dist.init_process_group("gloo")
rank = dist.get_rank()


def load_batch(indices: list[int]) -> Any:
    time.sleep(0.08 if rank == 1 else 0.01)
    return torch.randn(1024, 384)


model = torch.nn.parallel.DistributedDataParallel(torch.nn.Sequential(*(torch.nn.Linear(384, 384) for _ in range(3))))
optimiser = torch.optim.SGD(model.parameters(), lr=0.01)
with profile(schedule=schedule(wait=1, warmup=2, active=3, repeat=1), record_shapes=True,
             on_trace_ready=lambda done: done.export_chrome_trace(f"rank{rank}.json.gz")) as profiler:
    for batch in torch.utils.data.DataLoader(range(6), collate_fn=load_batch):
        optimiser.zero_grad()
        model(batch).square().mean().backward()
        optimiser.step()
        profiler.step()
dist.destroy_process_group()
