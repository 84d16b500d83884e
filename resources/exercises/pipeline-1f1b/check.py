import math
from typing import Optional

import torch
from rondo.exercise import Check

MICRO_BATCHES, BYTES, FORWARD, BACKWARD = 8, 65536, 1e-3, 2e-3
check = Check(strict=True)
stages, own = check.world_size, check.rank


class Stage:
    """Each pass adds 1 to its input, so a tensor tells its micro-batch and how far it has come."""

    def __init__(self, shape: tuple[int, ...], micro_batches: int) -> None:
        self.shape, self._micro_batches = shape, micro_batches
        self.held: dict[int, Optional[torch.Tensor]] = {}  # the input of each, as autograd would keep it
        self.finished: set[int] = set()
        self.peak = 0

    def _values(self, index: int) -> torch.Tensor:
        if index not in range(self._micro_batches):
            check.fail(f"runs micro-batch {index}, but they are numbered from 0 to {self._micro_batches - 1}")
        return check.floats(index, math.prod(self.shape)).view(self.shape)

    def forward(self, index: int, x: Optional[torch.Tensor] = None) -> torch.Tensor:
        expected = self._values(index) + own
        if own > 0:
            check.expect(f"the input of micro-batch {index}", x, expected)
        if index in self.finished:
            check.fail(f"runs micro-batch {index} again after its backward pass")
        self.held[index] = x
        self.peak = max(self.peak, len(self.held))
        check.compute(FORWARD, "forward")
        return expected + 1

    def backward(self, index: int, gradient: Optional[torch.Tensor] = None) -> torch.Tensor:
        expected = self._values(index) + 2 * stages - own
        if index not in self.held:
            check.fail(f"runs the backward pass of micro-batch {index} without its forward pass")
        if own < stages - 1:
            check.expect(f"the gradient of micro-batch {index}", gradient, expected)
        kept = self.held.pop(index)
        if own > 0:
            check.expect(f"the input of micro-batch {index}, which its backward pass still needs", kept, self._values(index) + own)
        self.finished.add(index)
        check.compute(BACKWARD, "backward_input")
        return expected + 1


peaks = []
others = [(count, (check.random.randint(1, 9), check.random.randint(2, 9))) for count in (13, *range(stages + 1, 0, -1))]
for micro_batches, shape in check.cases("micro_batches = {}, stage.shape = {}", (MICRO_BATCHES, (BYTES // 4,)), *others, repeat=True):
    stage = Stage(shape, micro_batches)
    check.function("run_stage")(stage, micro_batches)
    if missing := set(range(micro_batches)) - stage.finished:
        check.fail(f"never runs the backward pass of micro-batch {min(missing)}")
    peaks.append(stage.peak)

advice = "Each micro-batch needs one message in each direction between neighbouring stages."
necessary = 2 * MICRO_BATCHES * (stages - 1) * BYTES
check.target("total_bytes", necessary, advice, minimum=necessary)
check.target("rounds", min(2, stages - 1) * MICRO_BATCHES, advice)
check.target("memory", (stages - own) * BYTES, "After p−s−1 forward passes, alternate one forward and one backward pass.",
             measured=peaks[0] * BYTES)
check.target("seconds", (MICRO_BATCHES + stages - 1) * (FORWARD + BACKWARD), "Fill the pipeline first, and send with isend().")
