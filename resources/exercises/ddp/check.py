import functools
import itertools

import torch
from rondo.exercise import Check

LAYERS, WIDTH, SAMPLES, DISTINCT_SAMPLES, BUCKETS = 8, 512, 256, 8, 4
LAYER_BYTES, REPEATS = 4 * WIDTH * WIDTH, SAMPLES // DISTINCT_SAMPLES
check = Check(allowed=["all_reduce"], strict=True)
n = check.world_size


def samples_of(rank: int, width: int) -> torch.Tensor:
    """A batch repeats these few samples, so that every rank can afford to compute the gradients of all ranks."""
    return check.floats(rank, DISTINCT_SAMPLES * width).view(-1, width)


def step_seconds(cuts: tuple[int, ...]) -> float:
    """Buckets end after these numbers of layers. Each layer's backward pass has two products, except that of the first layer."""
    product = 2 * SAMPLES * WIDTH * WIDTH / check.flops_per_second
    end = 0.0
    for first, last in zip((0, *cuts), (*cuts, LAYERS)):
        ready = (LAYERS + min(2 * last, 2 * LAYERS - 1)) * product
        end = max(end, ready) + 2 * (n - 1) * check.message_seconds((last - first) * LAYER_BYTES / n)
    return end


def make_model(width: int) -> torch.nn.Module:
    model = torch.nn.Sequential(*(torch.nn.Linear(width, width, bias=False) for _ in range(LAYERS)))
    # The first layer's gradient is the last to be computed.
    model[0].weight.register_hook(lambda gradient: pending_at_the_end.append(check.pending_calls))
    return model


def mean_gradients(model: torch.nn.Module, width: int) -> tuple[torch.Tensor, ...]:
    """Computed from detached weights, which have none of the solution's hooks."""
    weights = [parameter.detach().requires_grad_() for parameter in model.parameters()]
    outputs = functools.reduce(torch.nn.functional.linear, weights, torch.cat([samples_of(rank, width) for rank in range(n)]))
    return tuple(torch.autograd.grad(outputs.square().sum() * REPEATS / n, weights))


torch.manual_seed(0)
pending_at_the_end: list[int] = []
small = check.random.randint(9, 40)
for width, step in check.cases("step {1} of a model with {0}×{0} layers", (WIDTH, 1), (small, 1), (small, 2), (small, 3)):
    if step == 1:
        model = make_model(width)
    model.zero_grad(set_to_none=step == 2)
    with check.uncharged():
        expected = mean_gradients(model, width)
    check.function("backward")(model, model(samples_of(check.rank, width).repeat(REPEATS, 1)).square().sum())
    for index, parameter in enumerate(model.parameters()):
        check.expect(f"the gradient of layer {index}", parameter.grad, expected[index], tolerance=1e-4)

necessary = 2 * (n - 1) * LAYERS * LAYER_BYTES / n
check.target("bytes_per_rank", necessary, "Reduce each gradient only once.", minimum=necessary)
check.target("rounds", BUCKETS * 2 * (n - 1), "Every all-reduce costs 2(N−1) latencies, so join gradients into at most four buckets.")
advice = ("The all-reduces already overlap with the backward pass, so try other bucket sizes. Nothing is sent until the first bucket is "
          "full, and the last bucket starts only when the backward pass has ended." if any(pending_at_the_end) else
          "Start each bucket's all-reduce during the backward pass with async_op=True, and wait only at its end.")
check.target("seconds", min(map(step_seconds, itertools.combinations(range(1, LAYERS), BUCKETS - 1))), advice)
