import torch.distributed as dist


def all_to_all(outputs, inputs):
    rank, size = dist.get_rank(), dist.get_world_size()
    outputs[rank].copy_(inputs[rank])
    for sender in range(size):
        if sender != rank:
            dist.recv(outputs[sender], sender)
            continue
        for peer in set(range(size)) - {rank}:
            dist.send(inputs[peer], peer)
