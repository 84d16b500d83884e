import torch.distributed as dist


def all_to_all(outputs, inputs):
    rank, size = dist.get_rank(), dist.get_world_size()
    outputs[rank].copy_(inputs[rank])
    peers = [(rank + step) % size for step in range(1, size)]
    for work in [dist.isend(inputs[peer], peer) for peer in peers] + [dist.irecv(outputs[peer], peer) for peer in peers]:
        work.wait()
