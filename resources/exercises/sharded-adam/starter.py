from typing import Callable

import torch
import torch.distributed as dist


def step(weights: torch.Tensor, gradient: torch.Tensor,
         adam: Callable[..., None]) -> None:
    rank, size = dist.get_rank(), dist.get_world_size()
    raise NotImplementedError(f"write what rank {rank} of {size} does")
