"""Ranks in a ring average their vectors with their left neighbour's, until all nearly agree.

Try replacing isend() by send() to see a deadlock.
"""
import torch
import torch.distributed as dist

dist.init_process_group("gloo")
rank, n = dist.get_rank(), dist.get_world_size()
right, left = (rank + 1) % n, (rank - 1) % n

x = torch.full((2**16,), float(rank))
incoming = torch.empty_like(x)

for step in range(8):
    sending = dist.isend(x, right)
    dist.recv(incoming, left)
    sending.wait()
    x = (x + incoming) / 2

print(f"rank {rank} has {x[0]:.2f}")
