from rondo.exercise import Check

check = Check(strict=True)
n, size = check.world_size, 2**20
levels = n.bit_length() - 1
for count in check.cases("x has {} values", size // 4, 2**levels * check.random.randrange(3, 99, 2), 2**levels, 2**levels * 6, repeat=True):
    x = check.floats(check.rank, count)
    check.function("all_reduce")(x)
    check.expect("x", x, sum(check.floats(rank, count) for rank in range(n)))

hand_over = int(n > 2**levels)
messages = [size / 2**level for level in range(1, levels + 1)] + [size] * hand_over
check.target("bytes_per_rank", 2 * sum(messages) - hand_over * size, "Halve the range that you send in every round.",
             minimum=2 * (n - 1) * size / n)
check.target("dependent_rounds", 2 * (levels + hand_over), "Exchange with partners at distances 1, 2, 4 and so on.")
check.target("seconds", 2 * sum(map(check.message_seconds, messages)), "With isend(), both partners can send at the same time.")
