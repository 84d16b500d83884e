import torch
from rondo.exercise import Check

check = Check()
n = check.world_size
count = 2**18 // n
outputs = [torch.zeros(count) for _ in range(n)]
check.function("all_to_all")(outputs, [check.floats(check.rank * n + peer, count) for peer in range(n)])
for peer in range(n):
    check.expect(f"outputs[{peer}]", outputs[peer], check.floats(peer * n + check.rank, count))

necessary = (n - 1) * 4 * count
check.target("bytes_per_rank", necessary, "Send each block straight to the rank that needs it.", minimum=necessary)
check.target("dependent_rounds", n - 1, "Let all ranks send at once, each to a different rank.")
check.target("seconds", (n - 1) * check.message_seconds(4 * count), "In round k, let every rank send to the rank k places after it.")
