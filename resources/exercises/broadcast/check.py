import math

from rondo.exercise import Check

check = Check()
n, size = check.world_size, 1024
source = n // 2
x = check.floats(check.rank, size // 4)
check.function("broadcast")(x, source)
check.expect("x", x, check.floats(source, size // 4))

rounds = math.ceil(math.log2(n))
advice = "Every rank that has the data can pass it on, which doubles their number in each round."
necessary = (n - 1) * size
check.target("total_bytes", necessary, "Each rank needs to receive the data only once.", minimum=necessary)
check.target("dependent_rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(size), advice)
