import functools
import itertools

import torch
from rondo.exercise import Check

LAYERS, WIDTH, SAMPLES, BUCKETS = 8, 512, 256, 4
LAYER_BYTES = 4 * WIDTH * WIDTH
check = Check(allowed=["all_reduce"])
n = check.world_size
expected = {}


def remember(layer: int, gradient: torch.Tensor) -> None:
    """The ranks' losses differ by a factor, so each rank can tell the mean from its own gradient."""
    expected[layer] = gradient / (check.rank + 1) * (n + 1) / 2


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
for index, parameter in enumerate(model.parameters()):
    parameter.register_hook(functools.partial(remember, index))
check.function("backward")(model, (check.rank + 1) * model(torch.randn(SAMPLES, WIDTH)).square().sum())
if len(expected) < LAYERS:
    check.fail("does not run the backward pass")
for index, parameter in enumerate(model.parameters()):
    check.expect(f"the gradient of layer {index}", parameter.grad, expected[index])

check.target("bytes_per_rank", 2 * (n - 1) * LAYERS * LAYER_BYTES / n, "Reduce each gradient only once.")
check.target("rounds", BUCKETS * 2 * (n - 1), "Every all-reduce costs 2(N−1) latencies, so join gradients into at most four buckets.")
check.target("seconds", min(map(step_seconds, itertools.combinations(range(1, LAYERS), BUCKETS - 1))),
             "Start each bucket's all-reduce during the backward pass, and wait only at its end.")
