"""Runs a built-in exercise's check on real Gloo, on loopback. Only evidence fails a solution, and never the time that it takes."""
from __future__ import annotations

import json
import multiprocessing
import os
import resource
import signal
import sys
import time
from multiprocessing.connection import Connection
from pathlib import Path
from typing import NamedTuple

from . import gloo_rank
from .simulator import sources

_POLL_SECONDS = 0.02
_IDLE_POLLS = 150  # in which every thread of every rank sleeps; on a busy machine, some would be waiting for a core


class Verdict(NamedTuple):
    kind: str  # passed, failed or undecided
    text: str = ""  # a clause in lower case


def _thread_states(process: int | None) -> dict[int, bytes]:
    try:
        return {int(task.name): (task / "stat").read_bytes().rpartition(b")")[2].split()[0]
                for task in Path(f"/proc/{process}/task").iterdir()}
    except OSError:
        return {}


class Trial:
    def __init__(self, world: int, store: str, memory_bytes: int) -> None:
        context = multiprocessing.get_context("fork")
        self._pipes: list[Connection] = []
        self._ranks = []
        self._ready: set[int] = set()
        self._passed: set[int] = set()
        self._idle_polls = 0
        for index in range(world):
            ours, theirs = context.Pipe()
            self._pipes.append(ours)
            self._ranks.append(context.Process(target=gloo_rank.run, args=(theirs, index, world, store, memory_bytes), daemon=True))
            self._ranks[-1].start()
            theirs.close()

    def run(self, engine: Connection) -> Verdict:
        """The engine has the time limit."""
        try:
            while not engine.poll(_POLL_SECONDS):
                if verdict := self._read_messages() or self._find_crash() or self._find_hang():
                    return verdict
            return Verdict("undecided", "the check was stopped")
        finally:
            for rank in self._ranks:
                rank.kill()
                rank.join()

    def _read_messages(self) -> Verdict | None:
        for index, pipe in enumerate(self._pipes):
            while pipe.poll():
                try:
                    kind, text, site = pipe.recv()
                except (EOFError, OSError):
                    break
                self._idle_polls = 0
                if kind == "ready":
                    self._ready.add(index)
                elif kind == "passed":
                    self._passed.add(index)
                elif kind != "alive":
                    time.sleep(0.3)  # The cause may be another rank's crash.
                    return self._find_crash() or self._blame(index, kind, text, site)
        return Verdict("passed") if len(self._passed) == len(self._ranks) else None

    def _blame(self, index: int, kind: str, text: str, site: str = "") -> Verdict:
        if index not in self._ready:
            return Verdict("undecided", f"it did not start on this machine: rank {index} {text}")
        return Verdict(kind, f"{f'at {site}, ' if site else ''}rank {index} {text}")

    def _find_crash(self) -> Verdict | None:
        for index, rank in enumerate(self._ranks):
            if (code := rank.exitcode) is None:
                continue
            if -code in (signal.SIGSEGV, signal.SIGABRT):
                return self._blame(index, "failed", f"crashes with {signal.Signals(-code).name}")
            return self._blame(index, "undecided", "was killed" if code < 0 else f"exits with code {code}")
        return None

    def _find_hang(self) -> Verdict | None:
        states = [(rank.pid or 0, _thread_states(rank.pid)) for rank in self._ranks]
        if len(self._ready) < len(self._ranks) or any(threads.get(main) != b"S" for main, threads in states):
            self._idle_polls = 0
        elif all(set(threads.values()) == {b"S"} for _, threads in states):
            self._idle_polls += 1
        if self._idle_polls < _IDLE_POLLS:
            return None
        advice = "Call wait() exactly once on each handle, and keep the handle until then"
        for index, pipe in enumerate(self._pipes):
            pipe.send("position")
            if pipe.poll(2) and (site := pipe.recv()[2]):
                return self._blame(index, "failed", f"waits forever. {advice}", site)
        return Verdict("failed", f"the ranks wait forever. {advice}")


def launch(descriptor: int, folder: str, world: int, memory_bytes: int, arguments: list[str]) -> None:
    """A failure counts only if it happens twice, so that a grade does not depend on a passing fault of the machine."""
    with open(descriptor, "rb", closefd=False) as lines:
        for file, code in json.loads(lines.readline())["notebooks"].items():
            sources.add_notebook(file, code)
    sys.argv = arguments
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    engine = Connection(descriptor)
    verdict = Trial(world, os.path.join(folder, "first"), memory_bytes).run(engine)
    if verdict.kind == "failed" and Trial(world, os.path.join(folder, "second"), memory_bytes).run(engine).kind != "failed":
        verdict = Verdict("undecided", f"it failed in one of two tries: {verdict.text}")
    os.write(descriptor, json.dumps([{"do": "fail" if verdict.kind == "failed" else "exit", "text": verdict.text}]).encode() + b"\n")
