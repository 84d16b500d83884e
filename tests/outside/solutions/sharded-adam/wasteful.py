import torch.distributed as dist


def step(weights, gradient, adam):
    dist.all_reduce(gradient)
    adam(weights, gradient / dist.get_world_size())
