from typing import Optional

import torch
from rondo.exercise import Check

MICRO_BATCHES, BYTES, FORWARD, BACKWARD = 8, 65536, 1e-3, 2e-3
check = Check()
stages, own = check.world_size, check.rank


class Stage:
    """Each pass adds 1 to its input, so a tensor tells its micro-batch and how far it has come."""
    shape = (BYTES // 4,)

    def __init__(self) -> None:
        self.held: set[int] = set()
        self.finished: set[int] = set()
        self.peak = 0

    def forward(self, index: int, x: Optional[torch.Tensor] = None) -> torch.Tensor:
        expected = check.floats(index, BYTES // 4) + own
        if own > 0:
            check.expect(f"the input of micro-batch {index}", x, expected)
        self.held.add(index)
        self.peak = max(self.peak, len(self.held))
        check.compute(FORWARD, "forward")
        return expected + 1

    def backward(self, index: int, gradient: Optional[torch.Tensor] = None) -> torch.Tensor:
        expected = check.floats(index, BYTES // 4) + 2 * stages - own
        if index not in self.held:
            check.fail(f"runs the backward pass of micro-batch {index} without its forward pass")
        if own < stages - 1:
            check.expect(f"the gradient of micro-batch {index}", gradient, expected)
        self.held.remove(index)
        self.finished.add(index)
        check.compute(BACKWARD, "backward_input")
        return expected + 1


stage = Stage()
check.function("run_stage")(stage, MICRO_BATCHES)
if missing := set(range(MICRO_BATCHES)) - stage.finished:
    check.fail(f"never runs the backward pass of micro-batch {min(missing)}")

advice = "Each micro-batch needs one message in each direction between neighbouring stages."
necessary = 2 * MICRO_BATCHES * (stages - 1) * BYTES
check.target("total_bytes", necessary, advice, minimum=necessary)
check.target("rounds", min(2, stages - 1) * MICRO_BATCHES, advice)
check.target("memory", (stages - own) * BYTES, "After p−s−1 forward passes, alternate one forward and one backward pass.",
             measured=stage.peak * BYTES)
check.target("seconds", (MICRO_BATCHES + stages - 1) * (FORWARD + BACKWARD), "Fill the pipeline first, and send with isend().")
