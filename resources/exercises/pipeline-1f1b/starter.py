from typing import Any

import torch
import torch.distributed as dist


def receive(stage: Any, source: int) -> torch.Tensor:
    x = torch.empty(stage.shape)
    dist.recv(x, source)
    return x


def run_stage(stage: Any, micro_batches: int) -> None:
    rank, size = dist.get_rank(), dist.get_world_size()
    raise NotImplementedError(f"write what rank {rank} of {size} does")
