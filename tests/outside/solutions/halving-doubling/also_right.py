import torch
import torch.distributed as dist


def swap(outgoing, incoming, peer):
    for work in [dist.irecv(incoming, peer), dist.isend(outgoing, peer)]:
        work.wait()
    return incoming


def all_reduce(x):
    """The first odd ranks hand over to their left neighbours, and the distances grow."""
    rank, size = dist.get_rank(), dist.get_world_size()
    extra = size - 2 ** (size.bit_length() - 1)
    active = [each for each in range(size) if each >= 2 * extra or each % 2 == 0]
    if rank not in active:
        dist.send(x, rank - 1)
        dist.recv(x, rank - 1)
        return
    if rank < 2 * extra:
        dist.recv(handed := torch.empty_like(x), rank + 1)
        x += handed
    place, own, history = active.index(rank), x, []
    for bit in range(size.bit_length() - 1):
        low, high = own.tensor_split(2)
        own, other = (high, low) if place >> bit & 1 else (low, high)
        history.append((own, other, active[place ^ 1 << bit]))
        own += swap(other, torch.empty_like(own), history[-1][2])
    for step in reversed(history):
        swap(*step)
    if rank < 2 * extra:
        dist.send(x, rank + 1)
