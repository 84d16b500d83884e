import torch
import torch.distributed as dist


def all_reduce(x):
    rank, size = dist.get_rank(), dist.get_world_size()
    chunks = x.tensor_split(size)
    for step in range(2 * (size - 1)):
        target = chunks[(rank - step - 1) % size]
        incoming = torch.empty_like(target)
        sending = dist.isend(chunks[(rank - step) % size], (rank + 1) % size)
        dist.recv(incoming, (rank - 1) % size)
        sending.wait()
        target.copy_(target + incoming if step < size - 1 else incoming)
