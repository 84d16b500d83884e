import torch.distributed as dist


def backward(model, loss):
    """No buckets."""
    (loss / dist.get_world_size()).backward()
    for parameter in model.parameters():
        dist.all_reduce(parameter.grad)
