import torch.distributed as dist


def all_to_all(outputs, inputs):
    """One blocking receive in each round."""
    rank, size = dist.get_rank(), dist.get_world_size()
    for step in range(1, size):
        sending = dist.isend(inputs[rank - step], (rank - step) % size)
        dist.recv(outputs[(rank + step) % size], (rank + step) % size)
        sending.wait()
    outputs[rank][:] = inputs[rank]
