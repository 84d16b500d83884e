from typing import Callable

import torch
import torch.distributed as dist


def server(weights: torch.Tensor, samples: dict[int, int]) -> None:
    raise NotImplementedError(f"{len(samples)} clients")


def client(weights: torch.Tensor, train: Callable[..., None]) -> None:
    raise NotImplementedError(f"client {dist.get_rank()}")
