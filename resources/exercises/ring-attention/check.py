import torch
from rondo.exercise import Check

HEADS, TOKENS, HEAD_SIZE = 4, 32, 128  # the tokens of one rank
check = Check(strict=True)
n = check.world_size
check.peers = [(check.rank + 1) % n]
peaks = []
others = [(check.random.randint(1, 3), tokens, check.random.randint(3, 20), kind)
          for tokens, kind in ((6, "very negative"), (2, "ordinary"), (2 * check.random.randint(2, 9), "large"))]
for heads, tokens, size, kind in check.cases("q of shape [{}, {}, {}], {} scores", (HEADS, TOKENS, HEAD_SIZE, "large"), *others,
                                             repeat=True):
    q, k, v = (check.floats(seed, heads * n * tokens * size).view(heads, n * tokens, size) for seed in range(3))
    if kind == "large":
        q[0] *= 40  # Without a shift, exp() overflows in this head.
    if kind == "very negative":  # All scores are about −1000, so exp() gives 0 even in double precision.
        q[..., 0], k[..., 0] = -50 * size**0.5, 20
    chunks = torch.arange(n * tokens).view(2 * n, -1)
    own = torch.cat([chunks[check.rank], chunks[-1 - check.rank]])

    inputs = q[:, own], k[:, own], v[:, own]
    with check.peak_memory() as memory:
        output = check.function("ring_attention")(*inputs)
    peaks.append(memory.bytes)
    with check.uncharged():
        scores = q[:, own].double() @ k.double().transpose(1, 2) / size**0.5
        expected = scores.masked_fill(torch.arange(n * tokens) > own[:, None], -torch.inf).softmax(2) @ v.double()
    check.expect("the output", output, expected.float(), tolerance=3e-3 if kind == "very negative" else 1e-4)
    for name, passed, whole in zip("qkv", inputs, (q, k, v)):
        check.expect(f"{name}, which must not change", passed, whole[:, own])

block_bytes = 2 * 4 * HEADS * TOKENS * HEAD_SIZE
check.target("bytes_per_rank", (n - 1) * block_bytes, "Only keys and values travel, and they need not return to their owner.")
check.target("memory", 12 * block_bytes, "Merge each block into a running softmax when it arrives, and do not keep it.",
             measured=peaks[0])
advice = "Start sending the keys and the values before you wait for either. With isend(), all ranks can send at once."
check.target("dependent_rounds", n - 1, advice)
check.target("seconds", (n - 1) * 2 * check.message_seconds(block_bytes / 2), advice)
