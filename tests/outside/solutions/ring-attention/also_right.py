import torch
import torch.distributed as dist


def positions(rank: int, tokens: int) -> torch.Tensor:
    """Where a rank's tokens are in the sequence."""
    chunks = torch.arange(dist.get_world_size() * tokens)
    chunks = chunks.view(-1, tokens // 2)
    return torch.cat([chunks[rank], chunks[-1 - rank]])


def ring_attention(q, k, v):
    """Sends the keys and the values in one batch, and merges in double precision."""
    rank, size, tokens = dist.get_rank(), dist.get_world_size(), q.shape[1]
    total, weight, peak = 0, 0, torch.full((*q.shape[:2], 1), -1e30, dtype=torch.float64)
    for step in range(size):
        incoming = torch.empty_like(k), torch.empty_like(v)
        operations = [dist.P2POp(dist.isend, each, (rank + 1) % size) for each in (k, v)]
        operations += [dist.P2POp(dist.irecv, each, (rank - 1) % size) for each in incoming]
        works = dist.batch_isend_irecv(operations) if step < size - 1 else []
        future = positions((rank - step) % size, tokens) > positions(rank, tokens)[:, None]
        scores = (q.double() @ k.double().transpose(1, 2) / q.shape[2]**0.5).masked_fill(future, -torch.inf)
        new_peak = torch.maximum(peak, scores.amax(2, keepdim=True))
        scale, shares, peak = (peak - new_peak).exp(), (scores - new_peak).exp(), new_peak
        total, weight = total * scale + shares @ v.double(), weight * scale + shares.sum(2, keepdim=True)
        for work in works:
            work.wait()
        k, v = incoming
    return (total / weight).float()
