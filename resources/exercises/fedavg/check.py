import torch
from rondo.exercise import Check

check = Check(strict=True)
n, size = check.world_size, 2**20
clients = range(1, n)


def train(weights: torch.Tensor) -> None:
    check.expect("the weights that it trains", weights, start)
    weights += check.floats(check.rank, len(start))


def drawn_samples() -> dict[int, int]:
    return {rank: check.random.randint(1, 999) for rank in check.random.sample(clients, len(clients))}


others = [(check.random.randint(10, 999), drawn_samples()) for _ in range(3)]
for count, samples in check.cases("{} weights, samples = {}", (size // 4, {rank: 10 * rank**2 for rank in clients}), *others, repeat=True):
    start = check.floats(0, count)
    if check.rank > 0:
        check.peers = [0]
        check.function("client")(torch.full_like(start, 7), train)
        continue
    weights = start.clone()
    check.function("server")(weights, dict(samples))
    change = sum(own * check.floats(rank, count) for rank, own in samples.items()) / sum(samples.values())
    check.expect("the new weights", weights, start + change)

advice = "Each client needs one message in each direction."
necessary = 2 * (n - 1) * size
check.target("total_bytes", necessary, advice, minimum=necessary)
check.target("rounds", n - 1, advice)
check.target("seconds", n * check.message_seconds(size), "Post the receives first, so that updates arrive while the server still sends.")
