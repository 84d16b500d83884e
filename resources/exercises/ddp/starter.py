import torch
import torch.distributed as dist


def backward(model: torch.nn.Module, loss: torch.Tensor) -> None:
    loss.backward()
    raise NotImplementedError(f"{dist.get_world_size()} ranks")
