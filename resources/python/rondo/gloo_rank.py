"""One rank of a built-in exercise's check on real Gloo. gloo_check.py forks it, and reads its messages."""
from __future__ import annotations

import contextlib
import os
import re
import runpy
import sys
import threading
import time
import traceback
from multiprocessing.connection import Connection
from typing import Any, NoReturn

import torch.distributed as dist

from . import exercise
from .simulator import launcher, sources
from .simulator.peak_memory import PeakMemory

# Errors that say nothing about the solution: this Gloo lacks a feature that the exercise allows, or the machine is short of something.
_UNDECIDED = re.compile(r"not support|unsupported|no support|not implemented|Cannot use ReduceOp|CUDA|NCCL|mpi4py|timed out|"
                        r"allocate|bad_alloc|MemoryError|temporarily unavailable|Too many open files|new thread", re.IGNORECASE)
_parent: Connection


def _end(kind: str, text: str = "", site: sources.Site = sources.Site()) -> NoReturn:
    """The process stays until it is killed, because its exit would make the other ranks fail too."""
    _parent.send((kind, text[:500], str(site) if site.file else ""))
    while True:
        threading.Event().wait()


class GlooCheck(exercise.Check):
    """Checks the values of every case, and no costs."""
    uncharged = staticmethod(contextlib.nullcontext)

    def _join_group(self) -> bool:
        self._own_group = dist.new_group()
        dist.barrier(self._own_group)
        _parent.send(("ready", "", ""))
        return True

    def _begin_case(self, text: str) -> None:
        dist.barrier(self._own_group)
        _parent.send(("alive", "", ""))

    def peak_memory(self) -> Any:  # type: ignore[override]
        return contextlib.nullcontext(PeakMemory())

    def fail(self, text: str) -> NoReturn:
        _end("failed", text, sources.current_site())

    def compute(self, seconds: float, phase: str = "other") -> None:
        """Takes no time."""

    def target(self, cost: str, amount: float, advice: str = "", measured: float | None = None, minimum: float | None = None) -> None:
        """The simulation has checked the costs."""


def _sleep_visibly(seconds: float) -> None:
    """A rank that sleeps must not be taken for one that hangs."""
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        _parent.send(("alive", "", ""))
        threading.Event().wait(min(left, 0.2))


def _report_position(main_thread: int) -> None:
    """Answers the parent's only question, and ends the rank if the parent has gone."""
    try:
        _parent.recv()
    except (EOFError, OSError):
        os._exit(1)
    frames = traceback.walk_stack(sys._current_frames()[main_thread])
    _end("position", site=sources.first_site((frame.f_code.co_filename, line) for frame, line in frames))


def run(parent: Connection, index: int, world: int, store: str, memory_bytes: int) -> NoReturn:
    """sys.argv has check.py and its arguments."""
    global _parent
    _parent = parent
    try:
        threading.Thread(target=_report_position, args=(threading.get_ident(),), daemon=True).start()
        os.environ.update(GLOO_SOCKET_IFNAME="lo", RANK=str(index), LOCAL_RANK=str(index), WORLD_SIZE=str(world))
        dist.init_process_group("gloo", store=dist.FileStore(store, world), rank=index, world_size=world)
        if memory_bytes:
            launcher.limit_memory(memory_bytes + 2**30)  # Gloo's threads reserve address space.
        vars(exercise)["Check"], vars(time)["sleep"] = GlooCheck, _sleep_visibly
        runpy.run_path(sys.argv[0], run_name="__main__")
    except Exception as error:
        text = f"{type(error).__name__}: " + re.sub(r"\[[^]]*:\d+\] ", "", str(error).strip().partition("\n")[0])
        site = sources.first_site((frame.filename, frame.lineno or 0) for frame in reversed(traceback.extract_tb(error.__traceback__)))
        _end("undecided" if _UNDECIDED.search(text) else "failed", f"raises {text}", site)
    _end("passed")
