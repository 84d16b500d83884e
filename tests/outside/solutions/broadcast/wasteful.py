import torch.distributed as dist


def broadcast(x, src):
    rank, size = dist.get_rank(), dist.get_world_size()
    if rank != src:
        return dist.recv(x, src)
    for work in [dist.isend(x, peer) for peer in range(size) if peer != src]:
        work.wait()
