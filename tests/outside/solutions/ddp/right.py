import torch
import torch.distributed as dist


def backward(model, loss):
    parameters, ready, buckets = list(model.parameters()), [], []

    def collect(gradient):
        ready.append(gradient)
        if len(ready) == 2:
            bucket = torch.stack(ready) / dist.get_world_size()
            buckets.append((bucket, dist.all_reduce(bucket, async_op=True)))
            ready.clear()

    for parameter in parameters:
        parameter.register_hook(collect)
    loss.backward()
    for bucket, work in buckets:
        work.wait()
        for gradient in bucket:
            parameters.pop().grad = gradient
