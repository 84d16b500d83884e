import torch
from rondo.exercise import Check

TOKENS, WIDTH, TOP_K = 96, 512, 2
check = Check(allowed=["send", "recv", "broadcast", "reduce", "all_reduce", "gather", "all_gather", "scatter", "reduce_scatter",
                       "all_to_all"], strict=True)
n = check.world_size


def tokens_of(rank: int) -> torch.Tensor:
    return check.floats(rank, tokens * width).view(tokens, width)


def logits_of(rank: int) -> torch.Tensor:
    """The router prefers the later experts. Rank 0 has no token for the last one, and rank 1 none for the first. With five ranks,
    expert 2 gets no token at all."""
    logits = check.floats(100 + rank, tokens * n).view(tokens, n) + torch.linspace(0, 1, n) + offset
    logits[:, -1] -= 20 * (rank == 0)
    logits[:, 0] -= 20 * (rank == 1)
    logits[:, 2] -= 20 * (n == 5)
    return logits


def apply_expert(index: int, rows: torch.Tensor) -> torch.Tensor:
    if not isinstance(rows, torch.Tensor) or rows.shape[-1:] != (width,):
        check.fail(f"gives its expert something else than rows of {width} values")
    return torch.tanh(rows @ check.floats(200 + index, width * width).view(width, width) / width**0.5)


necessary = 0
others = [(count, check.random.randint(3, 40), offset) for count, offset in ((check.random.randint(5, 50), -200), (1, 0), (n, 200))]
for tokens, width, offset in check.cases("x of shape [{}, {}], logits around {}", (TOKENS, WIDTH, 0), *others, repeat=True):
    x = tokens_of(check.rank)
    y = check.function("moe")(x, logits_of(check.rank), lambda rows: apply_expert(check.rank, rows))
    with check.uncharged():
        top, chosen = logits_of(check.rank).topk(TOP_K)
        weights = torch.zeros(tokens, n).scatter(1, chosen, top.softmax(1))
        expected = sum(weights[:, index, None] * apply_expert(index, tokens_of(check.rank)) for index in range(n))
        necessary += 2 * 4 * width * sum(int((logits_of(rank).topk(TOP_K).indices != rank).sum()) for rank in range(n))
    check.expect("the result", y, expected, tolerance=5e-5 if offset else 2e-5)
    check.expect("x, which must not change", x, tokens_of(check.rank))

check.target("total_bytes", necessary, "Sort the tokens by expert, and send each expert only its own, without padding.", minimum=necessary)
check.target("rounds", 3 * (n - 1), "Exchange the counts, the tokens and the outputs with one all-to-all each.")
