"""Rooms that are drawn from a seed, with the causes that their verdicts must name."""
import random
import re
from dataclasses import dataclass, field

STEPS = 12
SERVED = ("server", "async", "fedavg", "large-batch")
STRATEGIES = ("ring", "tree", "pipeline", "zero", "gossip", *SERVED)
CAUSES = ("none", "slow link", "slow download", "changed link", "slow CPU", "packet loss", "slow link, one leaves", "two slow links",
          "slow link and host")


@dataclass
class Room:
    """Machine 0 is the host, and machine k is desk-k. Rates are in Mbit/s."""
    strategy: str
    cause: str
    rates: list[float]
    guilty: list[int] = field(default_factory=list)
    download: float = 0  # of the first guilty desk, if it differs from its upload
    later_rate: float = 0  # of the first guilty desk, from the fourth step on
    loss_percent: int = 0
    leaves: int = 0  # an innocent desk that is killed in the fourth step

    @property
    def desks(self):
        return len(self.rates) - 1

    def settings(self):
        algorithm = {"ring": {"kind": "all_reduce", "collective": "ring"}, "tree": {"kind": "all_reduce", "collective": "tree"},
                     "pipeline": {"kind": "pipeline", "micro_batches": 4}, "zero": {"kind": "zero", "stage": 2},
                     "gossip": {"kind": "gossip"},
                     "server": {"kind": "parameter_server"}, "async": {"kind": "parameter_server", "mode": "async"},
                     "fedavg": {"kind": "federated", "clients": self.desks, "fraction": 1},
                     "large-batch": {"kind": "large_batch", "clients": self.desks, "fraction": 1}}[self.strategy]
        batch = 2048 if self.cause == "slow CPU" else 256 if self.strategy == "pipeline" else 32
        return {"algorithm": algorithm, "batch": batch, "data": {"kind": "digits", "train": max(1536, batch * self.desks), "test": 100},
                "model": {"kind": "mlp", "hidden": [128] * (self.desks - 1 if self.strategy == "pipeline" else 1)},
                "stop": {"rounds" if "clients" in algorithm else "steps": STEPS},
                "evaluate_every": 3 if self.later_rate or self.leaves else 0}

    def expected(self):
        """The patterns that the cause must match."""
        if self.cause == "slow CPU":
            return [rf"desk-{self.guilty[0]}\b.*(straggler|compute time)"]
        patterns = [rf"desk-{desk}'s [^;]*link" for desk in self.guilty]
        patterns += ["since (step|round) [3-6]"] * bool(self.later_rate) + ["packet loss"] * bool(self.loss_percent)
        if self.cause == "slow link and host":
            patterns.append("host's")
        host_limits = self.strategy in SERVED and self.rates[0] < self.desks * self.rates[1]
        return patterns or ["host's .*link" if host_limits else "links|transfers"]

    def judge(self, cause):
        """A verdict is wrong if it blames something that is not there, and unexplained if it misses something."""
        innocent = {int(desk) for desk in re.findall(r"desk-(\d+)", cause.split("; the limit may")[0])} - set(self.guilty)
        invented = re.search("Wi-Fi|relay" + "|packet loss" * (not self.loss_percent) + "|slow since" * (not self.later_rate), cause)
        other_kind = re.search(r"desk-\d+'s [^;]*link" if self.cause == "slow CPU" else "straggler|slower comput", cause)
        if innocent or invented or other_kind:
            return "WRONG"
        return "explained" if all(re.search(pattern, cause) for pattern in self.expected()) else "unexplained"


def draw_room(draw, strategy=None, cause=None):
    """A planted cause is large enough to cost at least half of a step."""
    cause = cause or draw.choice(CAUSES)
    fitting = {"slow link and host": SERVED, "slow link, one leaves": ("ring", "tree", "server", "gossip")}.get(cause, STRATEGIES)
    strategy = strategy or draw.choice(fitting)
    desks = draw.randint(4 if "two" in cause or "leaves" in cause else 3, 5)
    usual = draw.choice([200, 300] if cause == "slow CPU" else [30, 50, 100])
    room = Room(strategy, cause, [usual * draw.choice([1, 1, 10] if strategy not in SERVED or cause == "none" else [10])] + [usual] * desks)
    slow = usual / draw.uniform(6, 14)
    room.guilty = draw.sample(range(1, desks + 1), {"none": 0, "two slow links": 2}.get(cause, 1))
    if cause == "slow CPU" and strategy == "pipeline":
        room.guilty = [1]  # The first layer has most of the work.
    elif cause == "slow download":
        room.download = slow
    elif cause == "changed link":
        room.later_rate = slow
    elif cause == "packet loss":
        room.loss_percent = draw.choice([10, 15])
    elif cause != "slow CPU":
        for desk in room.guilty:
            room.rates[desk] = slow
    if cause == "slow link and host":
        room.rates[0] = slow * desks * draw.uniform(0.9, 1.1)
    if "leaves" in cause:
        room.leaves = draw.choice([desk for desk in range(1, desks + 1) if desk not in room.guilty])
    return room


def draw_rooms(seed, count, strategy=None, cause=None):
    draw = random.Random(seed)
    return [draw_room(draw, strategy, cause) for _ in range(count)]
