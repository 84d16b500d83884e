import torch
import torch.distributed as dist


def server(weights, samples):
    """The clients send their changes, which the server takes in any order."""
    sends = [dist.isend(weights, rank) for rank in sorted(samples, reverse=True)]
    total, change = torch.zeros_like(weights, dtype=torch.float64), torch.empty_like(weights)
    for _ in samples:
        count = samples[dist.recv(change)]
        total += change.double() * count
    for work in sends:
        work.wait()
    weights += total / sum(samples.values())


def client(weights, train):
    dist.recv(weights, 0)
    start = weights.clone()
    train(weights)
    dist.send(weights - start, 0)
