import torch
import torch.distributed as dist


def run_stage(stage, micro_batches):
    """Writes the schedule down first, and waits for the sends of its gradients alone."""
    rank, size = dist.get_rank(), dist.get_world_size()
    passes = [(index, 1, index) for index in range(micro_batches)]
    passes += [(index + size - rank - 0.5, -1, index) for index in range(micro_batches)]
    sends = {1: [], -1: []}
    for _, direction, index in sorted(passes):
        x = None
        if rank - direction in range(size):
            dist.irecv(x := torch.zeros(stage.shape), rank - direction).wait()
        y = stage.forward(index, x) if direction == 1 else stage.backward(index, x)
        if rank + direction in range(size):
            sends[direction].append(dist.isend(y, rank + direction))
    for work in sends[-1]:
        work.wait()
