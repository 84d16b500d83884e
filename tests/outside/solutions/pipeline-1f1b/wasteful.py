import torch
import torch.distributed as dist


def run_stage(stage, micro_batches):
    rank, size = dist.get_rank(), dist.get_world_size()
    sends = []

    def run(function, index, source, destination):
        incoming = None
        if 0 <= source < size:
            incoming = torch.empty(stage.shape)
            dist.recv(incoming, source)
        outgoing = function(index, incoming)
        if 0 <= destination < size:
            sends.append(dist.isend(outgoing, destination))

    warm_up = micro_batches
    for index in range(micro_batches + warm_up):
        if index < micro_batches:
            run(stage.forward, index, rank - 1, rank + 1)
        if index >= warm_up:
            run(stage.backward, index - warm_up, rank + 1, rank - 1)
    for work in sends:
        work.wait()
