import torch
import torch.distributed as dist


def step(weights, gradient, adam):
    rank, size = dist.get_rank(), dist.get_world_size()
    shard = weights.chunk(size)[rank].clone()
    total = torch.empty_like(shard)
    dist.reduce_scatter(total, list(gradient.chunk(size)))
    adam(shard, total / size)
    dist.all_gather(list(weights.chunk(size)), shard)
