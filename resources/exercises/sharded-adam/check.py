import torch
from rondo.exercise import Check

check = Check(allowed=["send", "recv", "broadcast", "reduce", "all_reduce", "gather", "all_gather", "scatter", "reduce_scatter",
                       "all_to_all"])
n = check.world_size
count = 2**21 // n * n
state_bytes = 0


def adam(weights: torch.Tensor, gradient: torch.Tensor) -> None:
    """Adam's first step. The large epsilon makes it depend on the gradient's scale, so a sum does not pass for a mean."""
    global state_bytes
    moments = gradient.clone(), gradient.square()
    state_bytes += sum(4 * moment.numel() for moment in moments)
    weights -= moments[0] / (moments[1].sqrt() + 1)


weights, expected = check.floats(n, count), check.floats(n, count)
check.function("step")(weights, check.floats(check.rank, count), adam)
held = state_bytes
adam(expected, sum(check.floats(rank, count) for rank in range(n)) / n)
check.expect("the weights", weights, expected)

shard_bytes, rounds = 4 * count / n, 2 * (n - 1)
advice = "An all-reduce is a reduce-scatter followed by an all-gather. Make the update between the two."
necessary = rounds * shard_bytes
check.target("bytes_per_rank", necessary, advice, minimum=necessary)
check.target("memory", 2 * shard_bytes, "Let each rank update only its own shard of the weights.", measured=held)
check.target("rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(shard_bytes), advice)
