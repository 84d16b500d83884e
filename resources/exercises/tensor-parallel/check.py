import torch
from rondo.exercise import Check

TOKENS, WIDTH, HIDDEN_PER_RANK = 96, 256, 512  # as in a large model, the weights are larger than x
check = Check(allowed=["send", "recv", "broadcast", "reduce", "all_reduce", "gather", "all_gather", "scatter", "reduce_scatter",
                       "all_to_all"], strict=True)
n = check.world_size


def matrix(seed: int, rows: int, columns: int) -> torch.Tensor:
    return check.floats(seed, rows * columns).view(rows, columns) / (16 if rows * columns > 10_000 else 1)


def leaf(values: torch.Tensor) -> torch.Tensor:
    return values.detach().clone().requires_grad_()


others = [(n * rows_per_rank, *check.random.sample(range(2, 30), 2)) for rows_per_rank in (1, 5)]
for tokens, width, hidden in check.cases("x of shape [{0}, {1}], up of shape [{1}, {2}]", (TOKENS, WIDTH, HIDDEN_PER_RANK), *others,
                                         repeat=True):
    own = slice(check.rank * hidden, (check.rank + 1) * hidden)
    whole_x, a, b = leaf(matrix(0, tokens, width)), leaf(matrix(1, width, n * hidden)), leaf(matrix(2, n * hidden, width))
    with check.uncharged():
        expected = torch.nn.functional.gelu(whole_x @ a) @ b
        expected.backward(matrix(3, tokens, width))

    x, up, down = leaf(whole_x), leaf(a[:, own]), leaf(b[own])
    y = check.function("mlp")(x, up, down)
    check.expect("y", y.detach() if isinstance(y, torch.Tensor) else y, expected.detach())
    if not y.requires_grad:
        check.fail("returns a y that autograd cannot trace back to x")
    y.backward(matrix(3, tokens, width))
    check.expect("x.grad", x.grad, whole_x.grad)
    check.expect("up.grad", up.grad, a.grad[:, own])
    check.expect("down.grad", down.grad, b.grad[own])

chunk_bytes, rounds = 4 * TOKENS * WIDTH / n, 4 * (n - 1)
advice = ("The weights stay on their ranks. Sum the partial outputs in the forward pass, and the partial gradients of x in the backward "
          "pass. Nothing else needs to travel.")
check.target("bytes_per_rank", rounds * chunk_bytes, advice)
check.target("dependent_rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(chunk_bytes), advice)
