import torch
import torch.distributed as dist


def run_stage(stage, micro_batches):
    """One micro-batch at a time."""
    rank, size = dist.get_rank(), dist.get_world_size()
    for index in range(micro_batches):
        for run, direction in ((stage.forward, 1), (stage.backward, -1)):
            x = None
            if rank - direction in range(size):
                dist.recv(x := torch.empty(stage.shape), rank - direction)
            y = run(index, x)
            if rank + direction in range(size):
                dist.send(y, rank + direction)
