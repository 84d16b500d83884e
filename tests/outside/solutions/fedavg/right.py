import torch
import torch.distributed as dist


def server(weights, samples):
    updates = {rank: torch.empty_like(weights) for rank in samples}
    for work in [dist.irecv(updates[rank], rank) for rank in samples] + [dist.isend(weights, rank) for rank in samples]:
        work.wait()
    weights.copy_(sum(samples[rank] * update for rank, update in updates.items()) / sum(samples.values()))


def client(weights, train):
    dist.recv(weights, 0)
    train(weights)
    dist.send(weights, 0)
