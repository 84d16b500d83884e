import torch
from rondo.exercise import Check

HEADS, TOKENS, HEAD_SIZE = 4, 32, 128  # the tokens of one rank
check = Check()
n = check.world_size
check.peers = [(check.rank + 1) % n]
q, k, v = (check.floats(seed, HEADS * n * TOKENS * HEAD_SIZE).view(HEADS, n * TOKENS, HEAD_SIZE) for seed in range(3))
q[0] *= 40  # Without a shift, exp() overflows in this head.
chunks = torch.arange(n * TOKENS).view(2 * n, -1)
own = torch.cat([chunks[check.rank], chunks[-1 - check.rank]])

inputs = q[:, own], k[:, own], v[:, own]
with check.peak_memory() as memory:
    output = check.function("ring_attention")(*inputs)
with check.uncharged():
    scores = q[:, own].double() @ k.double().transpose(1, 2) / HEAD_SIZE**0.5
    expected = scores.masked_fill(torch.arange(n * TOKENS) > own[:, None], -torch.inf).softmax(2) @ v.double()
check.expect("the output", output, expected.float(), tolerance=1e-4)

block_bytes = 2 * 4 * HEADS * TOKENS * HEAD_SIZE
check.target("bytes_per_rank", (n - 1) * block_bytes, "Only keys and values travel, and they need not return to their owner.")
check.target("memory", 12 * block_bytes, "Merge each block into a running softmax when it arrives, and do not keep it.",
             measured=memory.bytes)
advice = "Start sending the keys and the values before you wait for either. With isend(), all ranks can send at once."
check.target("dependent_rounds", n - 1, advice)
check.target("seconds", (n - 1) * 2 * check.message_seconds(block_bytes / 2), advice)
