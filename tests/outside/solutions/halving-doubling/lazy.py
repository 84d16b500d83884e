import torch
import torch.distributed as dist


def all_reduce(x):
    """Everyone sends everything to everyone, all at once."""
    others = {peer: torch.empty_like(x) for peer in range(dist.get_world_size()) if peer != dist.get_rank()}
    for work in [dist.isend(x, peer) for peer in others] + [dist.irecv(other, peer) for peer, other in others.items()]:
        work.wait()
    x += sum(others.values())
