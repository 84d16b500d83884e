import torch
import torch.distributed as dist


def all_reduce(x):
    """Pads x to equal chunks, and sends to the left."""
    rank, size = dist.get_rank(), dist.get_world_size()
    chunks = torch.nn.functional.pad(x, (0, -len(x) % size)).view(size, -1)

    def pass_on(index):
        incoming = torch.empty_like(chunks[0])
        for work in dist.batch_isend_irecv([dist.P2POp(dist.irecv, incoming, (rank + 1) % size),
                                            dist.P2POp(dist.isend, chunks[index % size], (rank - 1) % size)]):
            work.wait()
        return incoming

    for step in range(1, size):
        chunks[(rank + step + 1) % size] += pass_on(rank + step)
    for step in range(1, size):
        chunks[(rank + step) % size] = pass_on(rank + step - 1)
    x[:] = chunks.flatten()[:len(x)]
