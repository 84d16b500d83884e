import torch
import torch.distributed as dist


def backward(model: torch.nn.Module, loss: torch.Tensor) -> None:
    rank, size = dist.get_rank(), dist.get_world_size()
    loss.backward()
    raise NotImplementedError(f"write what rank {rank} of {size} does")
