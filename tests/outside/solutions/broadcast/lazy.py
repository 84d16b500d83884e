import torch.distributed as dist


def broadcast(x, src):
    """A chain."""
    rank, size = dist.get_rank(), dist.get_world_size()
    if rank != src:
        dist.recv(x, (rank - 1) % size)
    if (rank + 1) % size != src:
        dist.send(x, (rank + 1) % size)
