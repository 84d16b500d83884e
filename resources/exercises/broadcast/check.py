import math

from rondo.exercise import Check

check = Check(strict=True)
n, size = check.world_size, 1024
others = [([check.random.randint(1, 999)], source) for source in range(n)]
for shape, source in check.cases("x of shape {}, src = {}", ([size // 4], n // 2), ([3, 5], n - 1), *others, repeat=True):
    x = check.floats(check.rank, math.prod(shape)).view(shape)
    check.function("broadcast")(x, source)
    check.expect("x", x, check.floats(source, math.prod(shape)).view(shape))

rounds = math.ceil(math.log2(n))
advice = "Every rank that has the data can pass it on, which doubles their number in each round."
necessary = (n - 1) * size
check.target("total_bytes", necessary, "Each rank needs to receive the data only once.", minimum=necessary)
check.target("dependent_rounds", rounds, advice)
check.target("seconds", rounds * check.message_seconds(size), advice)
