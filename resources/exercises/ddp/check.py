import itertools

import torch
from rondo.exercise import Check

LAYERS, WIDTH, SAMPLES, DISTINCT_SAMPLES, BUCKETS = 8, 512, 256, 8, 4
LAYER_BYTES = 4 * WIDTH * WIDTH
check = Check(allowed=["all_reduce"])
n = check.world_size


def samples_of(rank: int) -> torch.Tensor:
    """A batch repeats these few samples, so that every rank can afford to compute the gradients of all ranks."""
    return check.floats(rank, DISTINCT_SAMPLES * WIDTH).view(-1, WIDTH)


def step_seconds(cuts: tuple[int, ...]) -> float:
    """Buckets end after these numbers of layers. Each layer's backward pass has two products, except that of the first layer."""
    product = 2 * SAMPLES * WIDTH * WIDTH / check.flops_per_second
    end = 0.0
    for first, last in zip((0, *cuts), (*cuts, LAYERS)):
        ready = (LAYERS + min(2 * last, 2 * LAYERS - 1)) * product
        end = max(end, ready) + 2 * (n - 1) * check.message_seconds((last - first) * LAYER_BYTES / n)
    return end


torch.manual_seed(0)
model = torch.nn.Sequential(*(torch.nn.Linear(WIDTH, WIDTH, bias=False) for _ in range(LAYERS)))
parameters, repeats = list(model.parameters()), SAMPLES // DISTINCT_SAMPLES
with check.uncharged():
    mean_loss = model(torch.cat([samples_of(rank) for rank in range(n)])).square().sum() * repeats / n
    expected = torch.autograd.grad(mean_loss, parameters)
# The first layer's gradient is the last to be computed.
pending_at_the_end: list[int] = []
parameters[0].register_hook(lambda gradient: pending_at_the_end.append(check.pending_calls))
check.function("backward")(model, model(samples_of(check.rank).repeat(repeats, 1)).square().sum())
for index, parameter in enumerate(parameters):
    check.expect(f"the gradient of layer {index}", parameter.grad, expected[index], tolerance=1e-4)

necessary = 2 * (n - 1) * LAYERS * LAYER_BYTES / n
check.target("bytes_per_rank", necessary, "Reduce each gradient only once.", minimum=necessary)
check.target("rounds", BUCKETS * 2 * (n - 1), "Every all-reduce costs 2(N−1) latencies, so join gradients into at most four buckets.")
advice = ("The all-reduces already overlap with the backward pass, so try other bucket sizes. Nothing is sent until the first bucket is "
          "full, and the last bucket starts only when the backward pass has ended." if any(pending_at_the_end) else
          "Start each bucket's all-reduce during the backward pass with async_op=True, and wait only at its end.")
check.target("seconds", min(map(step_seconds, itertools.combinations(range(1, LAYERS), BUCKETS - 1))), advice)
