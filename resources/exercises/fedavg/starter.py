from typing import Callable

import torch
import torch.distributed as dist


def server(weights: torch.Tensor, samples: dict[int, int]) -> None:
    raise NotImplementedError("your code goes here")


def client(weights: torch.Tensor, train: Callable[..., None]) -> None:
    dist.recv(weights, 0)
    raise NotImplementedError("your code goes here")
