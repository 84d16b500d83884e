import torch
import torch.distributed as dist


def server(weights, samples):
    updates = {rank: torch.empty_like(weights) for rank in samples}
    for rank in samples:
        dist.send(weights, rank)
    for rank in samples:
        dist.recv(updates[rank], rank)
    weights.copy_(sum(samples[rank] * update for rank, update in updates.items()) / sum(samples.values()))


def client(weights, train):
    dist.recv(weights, 0)
    train(weights)
    dist.send(weights, 0)
