import torch
import torch.distributed as dist


def server(weights, samples):
    """One client after the other."""
    total, update = torch.zeros_like(weights), torch.empty_like(weights)
    for rank, count in samples.items():
        dist.send(weights, rank)
        dist.recv(update, rank)
        total += count * update
    weights.copy_(total / sum(samples.values()))


def client(weights, train):
    dist.recv(weights, 0)
    train(weights)
    dist.send(weights, 0)
