import torch
import torch.distributed as dist


def positions(rank: int, tokens: int) -> torch.Tensor:
    """Where a rank's tokens are in the sequence."""
    chunks = torch.arange(dist.get_world_size() * tokens)
    chunks = chunks.view(-1, tokens // 2)
    return torch.cat([chunks[rank], chunks[-1 - rank]])


def ring_attention(q, k, v):
    """Collects all blocks before it computes."""
    rank, size, tokens = dist.get_rank(), dist.get_world_size(), q.shape[1]
    blocks = [torch.stack([k, v])]
    for _ in range(size - 1):
        sending = dist.isend(blocks[-1], (rank + 1) % size)
        blocks.append(torch.empty_like(blocks[0]))
        dist.recv(blocks[-1], (rank - 1) % size)
        sending.wait()
    keys, values = torch.cat(blocks, 2)
    future = torch.cat([positions((rank - step) % size, tokens) for step in range(size)]) > positions(rank, tokens)[:, None]
    return (q @ keys.transpose(1, 2) / q.shape[2]**0.5).masked_fill(future, -torch.inf).softmax(2) @ values
