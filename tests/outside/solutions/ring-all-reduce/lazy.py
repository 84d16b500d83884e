import torch
import torch.distributed as dist


def all_reduce(x):
    """The whole sum travels up the ring and down again."""
    rank, size = dist.get_rank(), dist.get_world_size()
    if rank > 0:
        dist.recv(partial := torch.empty_like(x), rank - 1)
        x += partial
    if rank < size - 1:
        dist.send(x, rank + 1)
        dist.recv(x, rank + 1)
    if rank > 0:
        dist.send(x, rank - 1)
