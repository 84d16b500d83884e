import torch.distributed as dist


def broadcast(x, src):
    """Halves the list of ranks again and again."""
    rank = dist.get_rank()
    ranks = [src] + [other for other in range(dist.get_world_size()) if other != src]
    while len(ranks) > 1:
        kept, passed = ranks[:len(ranks) // 2], ranks[len(ranks) // 2:]
        if rank == kept[0]:
            dist.isend(x, passed[0]).wait()
        elif rank == passed[0]:
            dist.recv(x)
        ranks = kept if rank in kept else passed
