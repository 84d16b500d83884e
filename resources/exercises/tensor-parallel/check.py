import torch
from rondo.exercise import Check

TOKENS, WIDTH, HIDDEN_PER_RANK = 96, 256, 512  # as in a large model, the weights are larger than x
check = Check(allowed=["send", "recv", "broadcast", "reduce", "all_reduce", "gather", "all_gather", "scatter", "reduce_scatter",
                       "all_to_all"])
n = check.world_size
own = slice(check.rank * HIDDEN_PER_RANK, (check.rank + 1) * HIDDEN_PER_RANK)


def matrix(seed: int, rows: int, columns: int) -> torch.Tensor:
    return check.floats(seed, rows * columns).view(rows, columns) / 16


def leaf(values: torch.Tensor) -> torch.Tensor:
    return values.detach().clone().requires_grad_()


whole_x, a, b = leaf(matrix(0, TOKENS, WIDTH)), leaf(matrix(1, WIDTH, n * HIDDEN_PER_RANK)), leaf(matrix(2, n * HIDDEN_PER_RANK, WIDTH))
with check.uncharged():
    expected = torch.nn.functional.gelu(whole_x @ a) @ b
    expected.backward(matrix(3, TOKENS, WIDTH))

x, up, down = leaf(whole_x), leaf(a[:, own]), leaf(b[own])
y = check.function("mlp")(x, up, down)
check.expect("y", y.detach() if isinstance(y, torch.Tensor) else y, expected.detach())
if not y.requires_grad:
    check.fail("returns a y that autograd cannot trace back to x")
y.backward(matrix(3, TOKENS, WIDTH))
check.expect("x.grad", x.grad, whole_x.grad)
check.expect("up.grad", up.grad, a.grad[:, own])
check.expect("down.grad", down.grad, b.grad[own])

chunk_bytes, rounds = 4 * TOKENS * WIDTH / n, 4 * (n - 1)
advice = ("The weights stay on their ranks. Sum the partial outputs in the forward pass, and the partial gradients of x in the backward "
          "pass. Nothing else needs to travel.")
check.target("bytes_per_rank", rounds * chunk_bytes, advice)
check.target("dependent_rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(chunk_bytes), advice)
