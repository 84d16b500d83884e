"""What the check.py of an exercise needs. Every rank runs that file; resources/manual/exercises.md has an example."""
from __future__ import annotations

import runpy
import sys
from typing import Any, Callable, Collection, NoReturn

import torch
import torch.distributed as dist

from .simulator import calls, meter, process_group, rank, sources

COSTS = ("bytes_per_rank", "total_bytes", "memory", "rounds", "seconds")
POINT_TO_POINT = ("send", "recv")


class Check:
    """Creating it initialises the process group and loads the solution."""
    uncharged = staticmethod(meter.uncharged)

    def __init__(self, allowed: Collection[str] = POINT_TO_POINT) -> None:
        """`allowed` are the kinds of call that the solution may make, besides barriers."""
        self._site = sources.Site(sys.argv[1])
        self.latency, self.bytes_per_second, self.flops_per_second = map(float, sys.argv[2:5])
        sources.hide(sys.argv[0])
        dist.init_process_group("gloo")
        self.rank: int = dist.get_rank()
        self.world_size: int = dist.get_world_size()
        self.peers: Collection[int] = range(self.world_size)  # the ranks to which this one may send
        self._allowed = allowed
        process_group.observers.append(self._check_call)
        sys.path.append(self._site.file.rpartition("/")[0])
        self._solution = runpy.run_path(self._site.file, run_name="solution")

    def _check_call(self, call: calls.Call, kind: str, peer: int) -> None:
        if kind not in (*self._allowed, "barrier"):
            self.fail(f"calls {call.name}(), but this exercise allows only {' and '.join(self._allowed)}")
        if kind == "send" and peer not in self.peers:
            self.fail(f"sends to rank {peer}, but it has links only to {sorted(self.peers)}")

    def function(self, name: str) -> Callable[..., Any]:
        """A function of the solution."""
        found: Callable[..., Any] | None = self._solution.get(name)
        if not callable(found):
            self.fail(f"finds no function {name}(). Keep the names of the starter file")
        if hasattr(found, "__code__"):
            self._site = sources.Site(found.__code__.co_filename, found.__code__.co_firstlineno)
        return found

    def fail(self, text: str) -> NoReturn:
        """`text` continues "Rank 2 "."""
        site = sources.current_site()
        rank.current().fail("wrong_result", text, site if site.file else self._site)

    def values(self, seed: int, count: int) -> torch.Tensor:
        """Small whole numbers as float32, whose sums are exact in any order. Every rank gets the same ones for a seed."""
        return torch.randint(-99, 100, (count,), generator=torch.Generator().manual_seed(seed), dtype=torch.float32)

    def expect(self, what: str, actual: Any, expected: torch.Tensor, tolerance: float = 1e-5) -> None:
        """`tolerance` is relative to the largest expected value."""
        if not isinstance(actual, torch.Tensor) or actual.shape != expected.shape:
            self.fail(f"has no tensor of shape {list(expected.shape)} as {what}")
        wrong = ~((actual - expected).abs() <= tolerance * expected.abs().max()).flatten()
        if wrong.any():
            first = int(wrong.nonzero()[0])
            self.fail(f"has {int(wrong.sum()):,} of {len(wrong):,} values wrong in {what}: element {first} is "
                      f"{float(actual.flatten()[first]):g} instead of {float(expected.flatten()[first]):g}")

    def compute(self, seconds: float, phase: str = "other") -> None:
        """Lets the rank compute for some simulated time. The other phases are forward, backward_input and update."""
        rank.current().compute(round(seconds * self.flops_per_second), phase)

    def message_seconds(self, size: float) -> float:
        return self.latency + size / self.bytes_per_second

    def target(self, cost: str, amount: float, advice: str = "", measured: float | None = None) -> None:
        """Limits a cost. Every rank calls it once for each cost, after it has checked its values. Only memory needs `measured`."""
        if cost not in COSTS:
            raise ValueError(f"the costs are {', '.join(COSTS)}, not {cost}")
        rank.current().request("target", name=cost, amount=amount, text=advice, measured=measured)
