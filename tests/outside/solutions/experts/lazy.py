import torch
import torch.distributed as dist


def moe(x, logits, expert):
    """Every expert computes every token, and one all-reduce sums the results."""
    rank, size = dist.get_rank(), dist.get_world_size()
    rows = x.new_empty(size, len(x), x.shape[1] + size)
    top, chosen = logits.topk(2)
    dist.all_gather(list(rows), torch.cat([x, torch.zeros_like(logits).scatter(1, chosen, top.softmax(1))], 1))
    total = expert(rows[..., :-size]) * rows[..., rank - size, None]
    dist.all_reduce(total)
    return total[rank]
