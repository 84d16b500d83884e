import torch
import torch.distributed as dist


def all_reduce(x):
    rank, size = dist.get_rank(), dist.get_world_size()
    passing = x.clone()
    for _ in range(size - 1):
        sending = dist.isend(passing, (rank + 1) % size)
        passing = torch.empty_like(x)
        dist.recv(passing, (rank - 1) % size)
        sending.wait()
        x += passing
