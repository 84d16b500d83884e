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
check.function("backward")(model, model(samples_of(check.rank).repeat(repeats, 1)).square().sum())
for index, parameter in enumerate(parameters):
    check.expect(f"the gradient of layer {index}", parameter.grad, expected[index], tolerance=1e-4)

necessary = 2 * (n - 1) * LAYERS * LAYER_BYTES / n
check.target("bytes_per_rank", necessary, "Reduce each gradient only once.", minimum=necessary)
check.target("rounds", BUCKETS * 2 * (n - 1), "Every all-reduce costs 2(N−1) latencies, so join gradients into at most four buckets.")
check.target("seconds", min(map(step_seconds, itertools.combinations(range(1, LAYERS), BUCKETS - 1))),
             "Start each bucket's all-reduce during the backward pass, and wait only at its end.")
