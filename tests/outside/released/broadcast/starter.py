import torch
import torch.distributed as dist


def broadcast(x: torch.Tensor, src: int) -> None:
    rank, size = dist.get_rank(), dist.get_world_size()
    raise NotImplementedError(f"write what rank {rank} of {size} does")
