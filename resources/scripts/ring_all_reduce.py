"""A ring all-reduce from sends and receives.

Try replacing isend() by send() to see a deadlock.
"""
import torch
import torch.distributed as dist

dist.init_process_group("gloo")
rank, n = dist.get_rank(), dist.get_world_size()
right, left = (rank + 1) % n, (rank - 1) % n

x = torch.full((2**18,), float(rank))
chunks = x.tensor_split(n)

for step in range(2 * (n - 1)):
    outgoing = chunks[(rank - step) % n]
    target = chunks[(rank - step - 1) % n]
    incoming = torch.empty_like(target)
    sending = dist.isend(outgoing, right)
    dist.recv(incoming, left)
    sending.wait()
    if step < n - 1:  # reduce-scatter
        target += incoming
    else:  # all-gather
        target.copy_(incoming)

assert x.eq(sum(range(n))).all()
print(f"rank {rank} has the sum {x[0]:g}")
