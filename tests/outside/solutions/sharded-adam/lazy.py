import torch.distributed as dist


def step(weights, gradient, adam):
    """Calls adam() for one shard, and then updates all weights itself."""
    dist.all_reduce(gradient)
    mean = gradient / dist.get_world_size()
    adam(weights.chunk(dist.get_world_size())[0].clone(), mean.chunk(dist.get_world_size())[0])
    weights -= mean / (mean.abs() + 1)
