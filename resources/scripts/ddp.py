"""DistributedDataParallel, as written for GPUs.

The all-reduce overlaps with the backward pass.
"""
import os

import rondo
import torch
import torch.distributed as dist
from torch import nn

dist.init_process_group("nccl")
gpu = int(os.environ["LOCAL_RANK"])
layers = [nn.Linear(256, 256) for _ in range(6)]
model = nn.parallel.DistributedDataParallel(
    nn.Sequential(*layers).to(gpu),
    device_ids=[gpu], bucket_cap_mb=0.25)
optimiser = torch.optim.Adam(model.parameters())

for step in range(10):
    x = torch.randn(1024, 256, device=gpu)
    loss = (model(x) - x).square().mean()
    optimiser.zero_grad()
    loss.backward()
    optimiser.step()
    rondo.log(loss=loss)
    if dist.get_rank() == 0:
        print(f"step {step + 1}: loss {loss:.3f}")
