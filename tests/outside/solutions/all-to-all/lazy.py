import torch
import torch.distributed as dist


def all_to_all(outputs, inputs):
    """An all-gather, of which each rank keeps its own blocks."""
    rank, own = dist.get_rank(), torch.stack(inputs)
    everything = [own.clone() for _ in inputs]
    peers = [peer for peer in range(len(inputs)) if peer != rank]
    for work in [dist.isend(own, peer) for peer in peers] + [dist.irecv(everything[peer], peer) for peer in peers]:
        work.wait()
    for output, blocks in zip(outputs, everything):
        output.copy_(blocks[rank])
