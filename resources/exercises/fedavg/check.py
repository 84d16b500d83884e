import torch
from rondo.exercise import Check

check = Check()
n, size = check.world_size, 2**20
samples = {rank: 10 * rank**2 for rank in range(1, n)}
start = check.floats(0, size // 4)


def train(weights: torch.Tensor) -> None:
    check.expect("the weights that it trains", weights, start)
    weights += check.floats(check.rank, size // 4)


if check.rank == 0:
    weights = start.clone()
    check.function("server")(weights, dict(samples))
    change = sum(count * check.floats(rank, size // 4) for rank, count in samples.items()) / sum(samples.values())
    check.expect("the new weights", weights, start + change)
else:
    check.peers = [0]
    check.function("client")(torch.zeros_like(start), train)

advice = "Each client needs one message in each direction."
necessary = 2 * (n - 1) * size
check.target("total_bytes", necessary, advice, minimum=necessary)
check.target("rounds", n - 1, advice)
check.target("seconds", n * check.message_seconds(size), "Post the receives first, so that updates arrive while the server still sends.")
