import torch
import torch.distributed as dist


def exchange(outgoing, peer):
    incoming = torch.empty_like(outgoing)
    sending = dist.isend(outgoing, peer)
    dist.recv(incoming, peer)
    sending.wait()
    return incoming


def halve_and_double(x, rank, distance):
    if distance > 0:
        own, other = x.chunk(2)[::-1 if rank & distance else 1]
        own += exchange(other, rank ^ distance)
        halve_and_double(own, rank, distance // 2)
        other.copy_(exchange(own, rank ^ distance))


def all_reduce(x):
    rank, size = dist.get_rank(), dist.get_world_size()
    power = 1 << size.bit_length() - 1
    if rank >= power:
        dist.send(x, rank - power)
        return dist.recv(x, rank - power)
    if rank + power < size:
        extra = torch.empty_like(x)
        dist.recv(extra, rank + power)
        x += extra
    halve_and_double(x, rank, power // 2)
    if rank + power < size:
        dist.send(x, rank + power)
