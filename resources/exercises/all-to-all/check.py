import math

import torch
from rondo.exercise import Check

check = Check(strict=True)
n = check.world_size
count = 2**18 // n
for shape in check.cases("tensors of shape {}", [count], [1], [check.random.randint(2, 99)], [3, check.random.randint(2, 9)], repeat=True):
    def block(sender: int, receiver: int, shape: list[int] = shape) -> torch.Tensor:
        return check.floats(sender * n + receiver, math.prod(shape)).view(shape)

    outputs, inputs = [torch.full(shape, 7.0) for _ in range(n)], [block(check.rank, peer) for peer in range(n)]
    check.function("all_to_all")(list(outputs), list(inputs))  # The solution could replace the items of its lists.
    for peer in range(n):
        check.expect(f"outputs[{peer}]", outputs[peer], block(peer, check.rank))
        check.expect(f"inputs[{peer}], which must not change", inputs[peer], block(check.rank, peer))

necessary = (n - 1) * 4 * count
check.target("bytes_per_rank", necessary, "Send each block straight to the rank that needs it.", minimum=necessary)
check.target("dependent_rounds", n - 1, "Let all ranks send at once, each to a different rank.")
check.target("seconds", (n - 1) * check.message_seconds(4 * count), "In round k, let every rank send to the rank k places after it.")
