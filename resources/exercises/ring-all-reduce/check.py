from rondo.exercise import Check

check = Check()
n, size = check.world_size, 2**20
check.peers = {(check.rank - 1) % n, (check.rank + 1) % n}
x = check.floats(check.rank, size // 4)
check.function("all_reduce")(x)
check.expect("x", x, sum(check.floats(rank, size // 4) for rank in range(n)))

rounds = 2 * (n - 1)
necessary = rounds * size / n
check.target("bytes_per_rank", necessary, "Cut x into N chunks, and pass on one chunk in each round.", minimum=necessary)
check.target("dependent_rounds", rounds, "A reduce-scatter and an all-gather need N−1 rounds each, if all ranks send at once with isend().")
check.target("seconds", rounds * check.message_seconds(size / n), "With isend(), all ranks can send and receive at the same time.")
