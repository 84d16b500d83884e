"""Rooms that are drawn from a seed, with the causes that their verdicts must name."""
import random
import re
from dataclasses import dataclass, field

STEPS = 12
SERVED = ("server", "async", "fedavg", "large-batch")
STRATEGIES = ("ring", "tree", "pipeline", "zero", "gossip", *SERVED)
CAUSES = ("none", "slow link", "slow download", "changed link", "slow CPU", "packet loss", "slow link, one leaves", "two slow links",
          "slow link and host", "distant host", "sampled clients", "temporary slowdown", "changed link, relayed", "standstills",
          *["changed uplink", "mended uplink"] * 2, *["sites", "home lines"] * 3)
WITH_SITES = ("sites", "home lines", "changed uplink", "mended uplink")
MAX_DESKS = 12
HOST_DELAY = 0.025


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
    sites: list[tuple[list[int], float]] = field(default_factory=list)  # the desks behind each uplink, and its rate
    speedups: list[tuple[float, float]] = field(default_factory=list)  # of each uplink's two directions over that rate

    @property
    def recovers(self):
        """The changed link is fast again from the tenth step on."""
        return self.cause == "temporary slowdown"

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
        if self.cause == "sampled clients":
            algorithm |= {"clients": 20, "fraction": 0.1}
        batch = 2048 if self.cause == "slow CPU" else 256 if self.strategy == "pipeline" else 32
        steps = 8 * STEPS if self.cause == "mended uplink" else STEPS * (1 + self.recovers)
        changes = self.later_rate or self.leaves or self.cause in ("standstills", "changed uplink", "mended uplink")
        return {"algorithm": algorithm, "batch": batch, "data": {"kind": "digits", "train": max(1536, batch * self.desks), "test": 100},
                "model": {"kind": "mlp", "hidden": [128] * (self.desks - 1 if self.strategy == "pipeline" else 1)},
                "stop": {"rounds" if "clients" in algorithm else "steps": steps}, "evaluate_every": 3 if changes else 0}

    def expected(self):
        """The patterns that the verdict must match."""
        if self.cause == "slow CPU":
            return [rf"desk-{self.guilty[0]}\b.*(straggler|compute time)"]
        if self.cause == "standstills":
            return [rf"desk-{self.guilty[0]}\b.*straggler"]
        if self.cause == "mended uplink":
            return ["links|transfers|host's .*link|steps 1 to|rounds 1 to"]
        if self.sites:
            return ["uplink to the switch of"]
        # If a machine exchanges data with only one other, either may be at fault.
        in_pair = r"|connection between [^;]*desk-{0}\b" * bool(self.later_rate or (self.download and self.strategy in SERVED))
        patterns = [(r"desk-{0}'s [^;]*link" + in_pair).format(desk) for desk in self.guilty]
        when = "(describes|In) (step|round)s [3-6] to (8|9|10|11)\\b" if self.recovers else "since (step|round) [3-6]"
        patterns += [when] * bool(self.later_rate) + ["packet loss"] * bool(self.loss_percent)
        if self.cause == "slow link and host":
            patterns.append("host's")
        host_limits = self.strategy in SERVED and self.rates[0] < (2 if self.cause == "sampled clients" else self.desks) * self.rates[1]
        return patterns or ["host's .*link" if host_limits else "links|transfers"]

    def judge_measurements(self, report):
        """No healthy desk may be listed as slow, and a site that is certain must be a real one."""
        found = [[] for _ in report["measured_sites"]]
        for machine in report["machines"]:
            desk = int(machine["name"].removeprefix("desk-"))
            if machine["site"] is not None:
                found[machine["site"]].append(desk)
            # One of a pair stands for both.
            is_slow = not machine["at_least"] and (machine["mbit_per_s"] or self.rates[desk]) < self.rates[desk] / 4
            if is_slow and desk not in self.guilty and f"between {machine['name']} and" not in report["bottleneck"]["text"]:
                return "WRONG"
        certain = sorted(desks for desks, site in zip(found, report["measured_sites"]) if site["certain"])
        if not all(any(set(desks) <= set(real) for real, _ in self.sites) for desks in certain):
            return "WRONG"
        if self.cause == "mended uplink":
            return "WRONG" if certain else "explained"
        for (desks, rate), (up, down) in zip(self.sites, self.speedups):
            site = next((site for own, site in zip(found, report["measured_sites"]) if own == desks and site["certain"]), None)
            # A direction that is faster than a desk's own link may show only a lower bound.
            pairs = [(site["up_mbit_per_s"], rate * up), (site["down_mbit_per_s"], rate * down)] if site else []
            if not site or not all(0.6 * min(real, self.rates[1]) < measured < 1.3 * real for measured, real in pairs):
                return "unexplained"
        return "explained"

    def judge(self, report, simulated_by_real):
        """A verdict is wrong if it blames something that is not there, and unexplained if it misses something."""
        text, measured = report["bottleneck"]["text"], self.judge_measurements(report)
        # A pair is as guilty as one of its machines, and the machines behind an uplink are not blamed.
        pairs = [{int(desk) for desk in re.findall(r"\d+", pair)} for pair in re.findall(r"between (\S+ and (?:the host|\S+))", text)]
        blamed = re.sub(r"between \S+ and (the host|\S+)|(switch|traffic) of (desk-\d+(, | and )?)+|because .*", "", text)
        innocent = {int(desk) for desk in re.findall(r"desk-(\d+)", blamed)} - set(self.guilty)
        absent = ["Wi-Fi", "relay", "frozen", *["packet loss"] * (not self.loss_percent), *["slow since"] * (not self.later_rate),
                  *["uplink"] * (not self.sites), *["host's"] * (self.cause == "sampled clients"),
                  *["latency"] * (self.cause == "distant host"),
                  r"desk-\d+'s [^;]*link" if self.cause in ("slow CPU", "standstills") else "straggler|slower comput"]
        if innocent or re.search("|".join(absent), text) or not all(pair & set(self.guilty) for pair in pairs):
            return "WRONG"
        if measured == "WRONG" or (self.cause == "distant host" and simulated_by_real > 1.3):
            return "WRONG"
        first = text.split(" Another cause")[0]
        return measured if all(re.search(pattern, first) for pattern in self.expected()) else "unexplained"


def draw_sites(draw, desks, count, usual):
    """Half of the rooms number their desks row by row. At least one desk stays on the host's switch."""
    free = list(range(1, desks + 1))
    if draw.random() < 0.5:
        draw.shuffle(free)
    sites = []
    for later in reversed(range(count)):
        size = draw.randint(2, max(2, min(len(free) - 2 * later - 1, 6)))
        sites.append((sorted(free[-size:]), usual / draw.uniform(6, 14)))
        del free[-size:]
    return sites


def draw_room(draw, strategy=None, cause=None):
    """A planted cause is large enough to cost at least half of a step."""
    cause = cause or draw.choice(CAUSES)
    fitting = {"slow link and host": SERVED, "slow link, one leaves": ("ring", "tree", "server", "gossip"),
               "distant host": ("ring", "tree", "zero", "gossip"), "sampled clients": ("fedavg", "large-batch"),
               "temporary slowdown": tuple(one for one in STRATEGIES if one != "async"),
               "changed uplink": tuple(one for one in STRATEGIES if one != "async"),
               "changed link, relayed": ("server", "fedavg", "large-batch")}.get(cause, STRATEGIES)
    strategy = strategy or draw.choice(fitting)
    has_sites = cause in WITH_SITES
    most = MAX_DESKS if has_sites and strategy != "pipeline" else 5
    desks = draw.randint(4 if "two" in cause or "leaves" in cause or has_sites else 3, most)
    usual = draw.choice([200, 300] if cause == "slow CPU" else [30, 50, 100])
    room = Room(strategy, cause, [usual * draw.choice([1, 1, 10] if strategy not in SERVED or cause == "none" else [10])] + [usual] * desks)
    slow = usual / draw.uniform(6, 14)
    culprits = 0 if has_sites else {"none": 0, "distant host": 0, "sampled clients": 0, "two slow links": 2}.get(cause, 1)
    room.guilty = draw.sample(range(1, desks + 1), culprits)
    if cause == "slow CPU" and strategy == "pipeline":
        room.guilty = [1]  # The first layer has most of the work.
    elif cause == "slow download":
        room.download = slow
    elif cause.startswith("changed link") or room.recovers:
        room.later_rate = slow
    elif has_sites:
        room.sites = draw_sites(draw, desks, draw.randint(1, min(3, (desks - 1) // 2)) if "uplink" not in cause else 1, usual)
        lines = [(1, 3), (1, 25), (1, 25), (25, 1)] if cause == "home lines" else [(1, 1)]
        room.speedups = [draw.choice(lines) for _ in room.sites]
    elif cause == "sampled clients":
        room.rates[0] = usual * (desks - 0.5)
    elif cause == "packet loss":
        room.loss_percent = draw.choice([10, 15])
    elif cause not in ("slow CPU", "standstills"):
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
