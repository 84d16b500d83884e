"""What the check.py of an exercise needs. Every rank runs that file; resources/manual/exercises.md has an example."""
from __future__ import annotations

import ast
import contextlib
import functools
import inspect
import math
import random
import sys
import traceback
import types
from pathlib import Path
from typing import Any, Callable, Collection, Iterator, NoReturn, TypeVar

import torch
import torch.distributed as dist

from . import wrong_values
from .simulator import backend_rules, calls, meter, process_group, rank, sources
from .simulator.devices import tensors_in
from .simulator.peak_memory import PeakMemory
from .simulator.uneven_timing import timing

Case = TypeVar("Case")
COSTS = ("bytes_per_rank", "total_bytes", "memory", "rounds", "dependent_rounds", "seconds")
POINT_TO_POINT = ("send", "recv")
_SECONDS_PER_CASE = 100  # of simulated time, far more than a case takes
# The kinds of call, each with the other names that PyTorch has for it.
_OTHER_NAMES = {
    "send": "isend send_object_list batch_isend_irecv", "recv": "irecv recv_object_list batch_isend_irecv",
    "barrier": "monitored_barrier", "broadcast": "broadcast_object_list", "reduce": "", "all_reduce": "all_reduce_coalesced",
    "gather": "gather_object", "scatter": "scatter_object_list", "all_to_all": "all_to_all_single",
    "all_gather": "all_gather_into_tensor all_gather_single all_gather_object all_gather_coalesced _all_gather_base",
    "reduce_scatter": "reduce_scatter_tensor reduce_scatter_single _reduce_scatter_base"}


def _kinds_named(name: str) -> set[str]:
    return {kind for kind, others in _OTHER_NAMES.items() if name in (kind, *others.split())}


def _parameter_count(source: str, function: str) -> int | None:
    with contextlib.suppress(SyntaxError):
        for statement in ast.parse(source).body:
            if isinstance(statement, ast.FunctionDef) and statement.name == function:
                return len(statement.args.posonlyargs + statement.args.args)
    return None


class Check:
    """Creating it initialises the process group and loads the solution."""
    uncharged = staticmethod(meter.uncharged)
    peak_memory = PeakMemory

    def __init__(self, allowed: Collection[str] = POINT_TO_POINT, strict: bool = False) -> None:
        """`allowed` names the functions of torch.distributed that the solution may call, besides barriers. Each allows its variants too.
        With `strict`, a call that would fail on Gloo fails the check; otherwise it only gets a note."""
        backend_rules.is_strict = strict
        self._check_file, self._site = sys.argv[0], sources.Site(sys.argv[1])
        self.latency, self.bytes_per_second, self.flops_per_second = map(float, sys.argv[2:5])
        sources.hide(self._check_file)
        self._tries_all_cases = self._join_group()
        self.rank: int = dist.get_rank()
        self.world_size: int = dist.get_world_size()
        self.peers: Collection[int] = range(self.world_size)  # the ranks to which this one may send
        self.random = random.Random(f"{self.world_size} {timing.earlier_runs}")  # the same on every rank, and in every check
        self._case = 0
        self._allow([allowed] if isinstance(allowed, str) else allowed, sys._getframe(1).f_lineno)
        self._inputs: set[int | None] = set()  # the checksums of the tensors that the solution was given
        self._in_solution = False
        process_group.observers.append(self._check_call)
        sys.path.append(self._site.file.rpartition("/")[0])
        solution = sys.modules["solution"] = types.ModuleType("solution")
        solution.__file__ = self._site.file
        self._solution = vars(solution)
        self._run_solution(lambda: exec(compile(sources.read(self._site.file), self._site.file, "exec", dont_inherit=True), self._solution))

    def _join_group(self) -> bool:
        """Returns True if this run checks only values."""
        dist.init_process_group("gloo")
        if sys.argv[5:] and timing.earlier_runs >= int(sys.argv[5]):
            timing.begin()
        return timing.is_on

    def _allow(self, names: Collection[str], line: int) -> None:
        self._allowed_names = [str(name).rpartition(".")[2].removesuffix("()") for name in names]
        self._allowed_kinds = {"barrier"}.union(*map(_kinds_named, self._allowed_names))
        unknown = [name for name in self._allowed_names if not (_kinds_named(name) or hasattr(dist, name) or hasattr(calls.Work, name))]
        self._naming_mistake = unknown and (f"allows {unknown[0]!r}, which is not a function of torch.distributed. The kinds of call are "
                                            f"{', '.join(_OTHER_NAMES)}.", sources.Site(self._check_file, line))
        if self._naming_mistake:
            rank.current().notice(*self._naming_mistake)

    def _run_solution(self, action: Callable[[], Any], has_starter_signature: bool = False) -> Any:
        """An exception without a line of the solution would be taken for the check's own, although a wrong signature causes one too."""
        before, self._in_solution = self._in_solution, True
        try:
            return action()
        except Exception as error:
            files = [frame.filename for frame in traceback.extract_tb(error.__traceback__)] + [getattr(error, "filename", None) or "<>"]
            if has_starter_signature or any(map(sources.is_user_code, map(str, files))):
                raise
            self.fail(f"cannot run the solution ({type(error).__name__}: {error}). Keep the functions and parameters of the starter file")
        finally:
            self._in_solution = before

    def _exercise_text(self, name: str) -> str:
        return Path(self._check_file).with_name(name).read_text(errors="replace")

    def _check_call(self, call: calls.Call, kind: str, peer: int) -> None:
        if kind not in self._allowed_kinds:
            if self._naming_mistake:  # the check may have meant to allow this call
                rank.current().fail("exception", *self._naming_mistake)
            if not self._in_solution and not call.site.file:
                raise RuntimeError(f"the check itself calls {call.name}(), which would count as the solution's cost")
            self.fail(f"calls {call.name}(), but this exercise allows only {' and '.join(self._allowed_names) or 'barriers'}")
        if kind == "send" and peer not in self.peers:
            self.fail(f"sends to rank {peer}, but it has links only to {sorted(self.peers)}")

    def function(self, name: str) -> Callable[..., Any]:
        """A function of the solution."""
        found: Callable[..., Any] | None = self._solution.get(name)
        starter = self._exercise_text("starter.py")
        if not callable(found):
            if "def " in starter and name not in starter + self._exercise_text("statement.md"):
                raise NameError(f"neither starter.py nor statement.md mentions a function {name}()")
            self.fail(f"finds no function {name}(). Keep the names of the starter file")
        if not inspect.isroutine(found) and not isinstance(found, functools.partial):
            return found
        has_starter_signature = False
        if (code := getattr(found, "__code__", None)) and sources.is_user_code(code.co_filename):
            self._site = sources.Site(code.co_filename, code.co_firstlineno)
            has_starter_signature = _parameter_count(starter, name) == code.co_argcount
        return functools.wraps(found)(functools.partial(self._call_solution, found, has_starter_signature))

    def _call_solution(self, function: Callable[..., Any], has_starter_signature: bool, /, *args: Any, **kwargs: Any) -> Any:
        self._inputs.update(map(wrong_values.checksum, tensors_in((*args, *kwargs.values()))))
        return self._run_solution(lambda: function(*args, **kwargs), has_starter_signature)

    def cases(self, words: str, timed: Case, *others: Case, repeat: bool = False) -> Iterator[Case]:
        """Yields the case whose costs count, and then the others if this run checks only values. In each, floats() and values() give
        other numbers. The feedback names a case by `words`, formatted with the case or its items.
        With `repeat`, two cases come again, which finds values that a solution keeps from an earlier call of the same size."""
        again = ((timed, *others)[-1], *others[:1]) if repeat else ()
        for self._case, case in enumerate((timed, *others, *again) if self._tries_all_cases else (timed,)):
            if self._case:
                text = words.format(*case) if isinstance(case, tuple) else words.format(case)
                self._begin_case(text + (", as in an earlier call" if self._case > len(others) else ""))
            yield case

    def _begin_case(self, text: str) -> None:
        """All ranks begin a case together, so that a receive from any rank cannot take a message of the next case."""
        now = rank.current().ask("clock") / 1e9
        rank.current().request("sleep", amount=max(0.0, self._case * _SECONDS_PER_CASE - now), name="next case")
        rank.current().request("case", amount=self._case + 1, text=text)

    def _generator(self, seed: int) -> torch.Generator:
        return torch.Generator().manual_seed(seed + 1_000_003 * self._case)

    def fail(self, text: str) -> NoReturn:
        """`text` continues "Rank 2 "."""
        site = sources.current_site()
        rank.current().fail("wrong_result", text, site if site.file else self._site)

    def floats(self, seed: int, count: int) -> torch.Tensor:
        """Normally distributed float32 values, which no narrower type can hold. Every rank gets the same ones for a seed."""
        return torch.randn(count, generator=self._generator(seed), dtype=torch.float32)

    def values(self, seed: int, count: int) -> torch.Tensor:
        """Small whole numbers as float32, whose sums are exact in any order. Every rank gets the same ones for a seed."""
        return torch.randint(-99, 100, (count,), generator=self._generator(seed), dtype=torch.float32)

    def expect(self, what: str, actual: Any, expected: torch.Tensor, tolerance: float = 1e-5) -> None:
        """`tolerance` is relative to the largest expected value."""
        if not isinstance(actual, torch.Tensor) or actual.shape != expected.shape:
            self.fail(f"has no tensor of shape {list(expected.shape)} as {what}")
        wrong = ~((actual - expected).abs() <= tolerance * expected.abs().max()).flatten()
        if wrong.any():
            first = int(wrong.nonzero()[0])
            is_race = timing.is_on and not self._case  # The same input has passed at equal speeds.
            cause = "" if is_race else wrong_values.likely_cause(actual, expected, tolerance, self.world_size, self._inputs)
            self.fail(f"has {int(wrong.sum()):,} of {len(wrong):,} values wrong in {what}: element {first} is "
                      f"{float(actual.flatten()[first]):g} instead of {float(expected.flatten()[first]):g}. {cause}".strip())

    @property
    def pending_calls(self) -> int:
        """The calls that this rank has started, and not yet waited for."""
        return len(calls.open_calls)

    def compute(self, seconds: float, phase: str = "other") -> None:
        """Lets the rank compute for some simulated time. The other phases are forward, backward_input and update."""
        rank.current().compute(round(seconds * self.flops_per_second), phase)

    def message_seconds(self, size: float) -> float:
        return self.latency + size / self.bytes_per_second

    def target(self, cost: str, amount: float, advice: str = "", measured: float | None = None, minimum: float | None = None) -> None:
        """Limits a cost. Every rank calls it once for each cost, after it has checked its values. Only memory needs `measured`.
        A solution that needs less than `minimum` is incorrect."""
        if cost not in COSTS:
            raise ValueError(f"the costs are {', '.join(COSTS)}, not {cost}")
        figures = {key: float(value) for key, value in dict(amount=amount, measured=measured, minimum=minimum).items() if value is not None}
        if "amount" not in figures or not all(map(math.isfinite, figures.values())):
            raise ValueError(f"the target for {cost} needs finite numbers, not {figures}")
        if cost == "memory" and measured is None:
            rank.current().notice("sets a memory target without measured=, so every solution meets it. This is a mistake of the exercise.",
                                  sources.Site(self._check_file, sys._getframe(1).f_lineno))
        rank.current().request("target", sources.Site(), None, name=cost, text=str(advice), **figures)
