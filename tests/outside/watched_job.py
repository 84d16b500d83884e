"""Trains on real Gloo ranks, and prints a hash of the weights: watched_job.py KIND [STEPS]"""
import hashlib
import os
import sys
import time

import torch
import torch.distributed as dist
from torch import nn

KIND, STEPS = sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 12
dist.init_process_group("gloo")
rank, world = dist.get_rank(), dist.get_world_size()
torch.manual_seed(0)
layers = nn.Sequential(nn.Linear(64, 256), nn.Tanh(), nn.Linear(256, 256), nn.Tanh(), nn.Linear(256, 64))
torch.manual_seed(1 + rank)


class Samples(torch.utils.data.Dataset):
    def __len__(self):
        return STEPS

    def __getitem__(self, index):
        time.sleep(float(os.environ.get("DELAY", 0)) if rank == 1 else 0)
        return torch.randn(32, 64)


def data_parallel(model):
    def train(batch):
        loss = (model(batch) - batch).square().mean()
        loss.backward()
        return loss.item()
    return train


def own_pipeline(batch):
    losses = []
    for part in batch.chunk(4):
        hidden = torch.empty(8, 256, requires_grad=True)
        if rank == 0:
            output = layers[:2](part)
            dist.send(output.detach(), 1)
            dist.recv(hidden.data, 1)
            output.backward(hidden.data)
        else:
            dist.recv(hidden.data, 0)
            losses.append((layers[2:](hidden) - part).square().mean() / 4)
            losses[-1].backward()
            dist.send(hidden.grad, 0)
    return sum(losses).item() if losses else None


def scheduled_pipeline():
    from torch.distributed.pipelining import PipelineStage, Schedule1F1B
    stage = PipelineStage(layers[2:] if rank else layers[:2], rank, world, torch.device("cpu"))
    schedule = Schedule1F1B(stage, 4, loss_fn=nn.functional.mse_loss)

    def train(batch):
        losses = []
        schedule.step(target=batch, losses=losses) if rank else schedule.step(batch)
        return sum(losses).item() / 4 if losses else None
    return train


def sharded():
    from torch.distributed.fsdp import fully_shard
    for layer in [*layers[::2], layers]:
        fully_shard(layer)
    return data_parallel(layers)


class Residual(nn.Module):
    def __init__(self):
        super().__init__()
        self.layers = layers

    def forward(self, batch):
        return batch + self.layers(batch)


graphs = []
train = {"ddp": lambda: data_parallel(nn.parallel.DistributedDataParallel(layers, bucket_cap_mb=0.1)),
         "pipeline": lambda: own_pipeline, "1f1b": scheduled_pipeline, "fsdp2": sharded,
         "compiled": lambda: data_parallel(torch.compile(nn.parallel.DistributedDataParallel(Residual()),
                                                         backend=lambda graph, _: graphs.append(graph) or graph))}[KIND]()
optimiser = torch.optim.Adam(layers.parameters())
for batch in torch.utils.data.DataLoader(Samples(), batch_size=None):
    optimiser.zero_grad()
    loss = train(batch)
    optimiser.step()
weights = [getattr(one, "to_local", lambda: one)().detach().flatten() for one in layers.parameters()]
digest = hashlib.sha256(repr(torch.cat(weights).tolist()).encode()).hexdigest()
sys.stdout.write(f"result {rank} {digest} {len(graphs)} {loss}\n")
dist.barrier()
dist.destroy_process_group()
