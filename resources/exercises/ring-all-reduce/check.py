from rondo.exercise import Check

check = Check(strict=True)
n, size = check.world_size, 2**20
check.peers = {(check.rank - 1) % n, (check.rank + 1) % n}
# The remainders make chunks of every pattern of lengths.
others = [n * check.random.randint(2, 99) + remainder for remainder in range(n)]
for count in check.cases("x has {} values", size // 4, *others, n + 1, repeat=True):
    x = check.floats(check.rank, count)
    check.function("all_reduce")(x)
    check.expect("x", x, sum(check.floats(rank, count) for rank in range(n)))

rounds = 2 * (n - 1)
necessary = rounds * size / n
check.target("bytes_per_rank", necessary, "Cut x into N chunks, and pass on one chunk in each round.", minimum=necessary)
check.target("dependent_rounds", rounds, "A reduce-scatter and an all-gather need N−1 rounds each, if all ranks send at once with isend().")
check.target("seconds", rounds * check.message_seconds(size / n), "With isend(), all ranks can send and receive at the same time.")
