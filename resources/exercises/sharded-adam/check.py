import torch
from rondo.exercise import Check

check = Check(allowed=["send", "recv", "broadcast", "reduce", "all_reduce", "gather", "all_gather", "scatter", "reduce_scatter",
                       "all_to_all"], strict=True)
n = check.world_size
count = 2**21 // n * n
passed_to_adam = 0
SIGNATURE = 4e-6  # adam() adds this (rank + 1) times, which is within the tolerance and tells who has updated a weight


def adam_update(gradient: torch.Tensor) -> torch.Tensor:
    """Adam's first step. The large epsilon makes it depend on the gradient's scale, so a sum does not pass for a mean."""
    return gradient / (gradient.abs() + 1)


def adam(weights: torch.Tensor, gradient: torch.Tensor) -> None:
    global passed_to_adam
    passed_to_adam += gradient.numel()
    weights -= adam_update(gradient) - (check.rank + 1) * SIGNATURE


held = 0
for length in check.cases("{} weights", count, *(n * check.random.randrange(301, 999, 2) for _ in range(2)), repeat=True):
    weights = check.floats(n, length)
    check.function("step")(weights, check.floats(check.rank, length), adam)
    expected = check.floats(n, length) - adam_update(sum(check.floats(rank, length) for rank in range(n)) / n)
    check.expect("the weights", weights, expected)
    updated_by = ((weights - expected) / SIGNATURE).round() - 1
    if (unsigned := int((updated_by < 0).sum())) > length / 100:
        check.fail(f"has {unsigned:,} weights that were not updated by adam(). It holds the optimiser state, so call it for this rank's "
                   "shard")
    held = held or 8 * max(passed_to_adam, int((updated_by == check.rank).sum()))

shard_bytes, rounds = 4 * count / n, 2 * (n - 1)
advice = "An all-reduce is a reduce-scatter followed by an all-gather. Make the update between the two."
necessary = rounds * shard_bytes
check.target("bytes_per_rank", necessary, advice, minimum=necessary)
check.target("memory", 2 * shard_bytes, "Let each rank update only its own shard of the weights.", measured=held)
check.target("dependent_rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(shard_bytes), advice)
