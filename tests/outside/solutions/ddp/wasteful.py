import torch
import torch.distributed as dist


def backward(model, loss):
    loss.backward()
    bucket = torch.stack([parameter.grad for parameter in model.parameters()])
    dist.all_reduce(bucket)
    for parameter, gradient in zip(model.parameters(), bucket):
        parameter.grad = gradient / dist.get_world_size()
