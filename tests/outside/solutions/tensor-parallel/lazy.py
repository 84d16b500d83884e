import torch
import torch.distributed as dist


def whole(shard, dim):
    shards = [torch.empty_like(shard) for _ in range(dist.get_world_size())]
    dist.all_gather(shards, shard.detach())
    shards[dist.get_rank()] = shard
    return torch.cat(shards, dim)


def mlp(x, up, down):
    """Every rank gathers the weights and computes the whole MLP."""
    return torch.nn.functional.gelu(x @ whole(up, 1)) @ whole(down, 0)
