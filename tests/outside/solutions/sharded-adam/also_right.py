import torch
import torch.distributed as dist


def step(weights, gradient, adam):
    """Two all-to-alls, with the mean computed between them."""
    rank, size = dist.get_rank(), dist.get_world_size()
    parts = torch.empty_like(gradient)
    dist.all_to_all_single(parts, gradient)
    shard = weights.view(size, -1)[rank]
    adam(shard, parts.view(size, -1).mean(0))
    dist.all_to_all_single(weights, shard.repeat(size))
