"""Makes the script's clocks read simulated time."""
from __future__ import annotations

import ctypes
import datetime
import gc
import math
import time
import timeit
import types

from . import rank
from .futures import futures
from .patching import replace_for_script
from .sources import current_site
from .uneven_timing import timing

RESOLUTION_NS = 1000  # time.time() cannot resolve much less


class Clock:
    """Two readings always differ, because scripts divide by their difference. The offset keeps the following interval exact."""

    def __init__(self) -> None:
        self._offset = 0
        self._last = -RESOLUTION_NS

    def nanoseconds(self) -> int:
        now = rank.current().ask("clock", current_site()) if rank.current().is_caller() else self._last - self._offset
        self._offset = max(self._offset, self._last + RESOLUTION_NS - now)
        self._last = now + self._offset
        return self._last

    def seconds(self) -> float:
        return self.nanoseconds() / 1e9


clock = Clock()


def _sleep(seconds: float) -> None:
    if not rank.current().is_caller() or not 0 <= seconds < math.inf:
        return time.sleep(seconds)
    if timing.is_on:  # A loop that polls with shorter sleeps would take too long to outlast the delays.
        seconds = max(seconds, 0.001)
    rank.current().request("sleep", current_site(), amount=float(seconds), name="sleep")
    rank.current().ask("clock", current_site())  # the script may be waiting for another rank's file
    futures.run_callbacks()


def _replace_datetime_now(epoch: int) -> None:
    """The class refuses new attributes, and a subclass in its place would break pickling, so this writes to its dictionary."""
    methods = types.SimpleNamespace(now=vars(datetime.datetime)["now"])
    replace_for_script(methods, now=lambda cls, tz=None: cls.fromtimestamp((epoch + clock.nanoseconds()) / 1e9, tz))
    gc.get_referents(vars(datetime.datetime))[0]["now"] = classmethod(methods.now)
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(datetime.datetime))


def install() -> None:
    epoch = time.time_ns()  # scripts name their checkpoints by the date
    for function in (timeit.Timer.__init__, timeit.timeit, timeit.repeat):
        function.__defaults__ = tuple(clock.seconds if value is time.perf_counter else value for value in function.__defaults__ or ())
    timeit.default_timer = clock.seconds
    _replace_datetime_now(epoch)
    replace_for_script(time, sleep=_sleep, perf_counter=clock.seconds, monotonic=clock.seconds,
                       perf_counter_ns=clock.nanoseconds, monotonic_ns=clock.nanoseconds,
                       time=lambda: (epoch + clock.nanoseconds()) / 1e9, time_ns=lambda: epoch + clock.nanoseconds())
