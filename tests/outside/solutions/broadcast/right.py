import torch.distributed as dist


def broadcast(x, src):
    rank, size = dist.get_rank(), dist.get_world_size()
    place, reach = (rank - src) % size, 1
    while reach < size:
        if place < reach and place + reach < size:
            dist.send(x, (rank + reach) % size)
        elif reach <= place < 2 * reach:
            dist.recv(x, (rank - reach) % size)
        reach *= 2
