"""Replaces the ways in which a script starts its own ranks, and gives them what real processes would inherit."""
from __future__ import annotations

import ast
import builtins
import multiprocessing
import multiprocessing.queues
import os
import shutil
import sys
import traceback
import types
from multiprocessing.process import BaseProcess
from typing import Any, Callable, NamedTuple, Sequence

import torch

from . import generators, payloads, rank, reach, sources
from .devices import placement, plain_tensors, reachable_tensors
from .patching import Function, NotSimulated, ignore, returning, wrap
from .world import Engine, World

_GUARD_HOOK = "__rondo_main_guard__"


class Child(NamedTuple):
    run: Callable[[], object]
    seeds: generators.States


def _share_tensors(arguments: object) -> bool:
    """Moves the tensors to shared memory, as passing them to a spawned process does. False if there is no room."""
    most_descriptors = 500
    with plain_tensors():
        tensors = [tensor for tensor in reachable_tensors(arguments) if tensor.layout == torch.strided and payloads.has_values(tensor)]
        size = sum(map(payloads.byte_count, tensors))
        if len(tensors) > most_descriptors or (os.path.isdir("/dev/shm") and 2 * size > shutil.disk_usage("/dev/shm").free):
            return False
        try:
            for tensor in tensors:
                tensor.share_memory_()
        except RuntimeError:
            return False
    return True


def _is_helper(process: BaseProcess) -> bool:
    """True for a process that is no rank, such as one that prepares data. In doubt, a process counts as a rank."""
    return not reach.may_join(process) and reach.may_join(*(frame for frame, _ in traceback.walk_stack(sys._getframe())))


class Spawner:
    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._started: list[Child] = []
        self._start_method = multiprocessing.get_start_method()
        self._seeds_at_guard: generators.States | None = None
        self._unshared = sources.Site()

    def install(self) -> None:
        multiprocessing.set_start_method("fork", force=True)  # only a fork inherits the simulator
        for module in (torch.multiprocessing, sys.modules["torch.multiprocessing.spawn"]):
            for name in ("spawn", "start_processes"):
                setattr(module, name, self._spawn)
        for module in (torch.multiprocessing, multiprocessing):
            setattr(module, "set_start_method", self._set_start_method)
        wrap(BaseProcess, "start", self._start)
        for owner, name in ((BaseProcess, "join"), (BaseProcess, "is_alive"),
                            (multiprocessing.queues.Queue, "get"), (multiprocessing.queues.SimpleQueue, "get")):
            wrap(owner, name, self._wait)
        setattr(builtins, _GUARD_HOOK, self._reach_guard)

    @staticmethod
    def mark_guard(script: ast.Module) -> None:
        """A spawned process runs the script again, but not its `if __name__ == "__main__":`. Seeds from there do not reach it."""
        for statement in script.body:
            if isinstance(statement, ast.If) and all(word in ast.unparse(statement.test) for word in ("__name__", "__main__")):
                hook = ast.Expr(ast.Call(ast.Name(_GUARD_HOOK, ast.Load()), [], []))
                statement.body.insert(0, ast.fix_missing_locations(ast.copy_location(hook, statement)))

    def run_started(self) -> None:
        """Runs the processes that the script has started with Process.start() as ranks."""
        children, self._started = self._started, []
        if children:
            self._run_world(len(children), children.__getitem__)

    def _reach_guard(self) -> None:
        self._seeds_at_guard = generators.seeded_states()

    def _set_start_method(self, method: str, force: bool = False) -> None:
        self._start_method = method

    def _may_spawn(self) -> bool:
        own = rank.current()
        return own.index == 0 and own.call_count == 0 and own.is_caller() and not own.is_spawned

    def _inheritance(self, start_method: str, arguments: object) -> generators.States:
        """Passes the arguments on, and returns the seeds that reach the process."""
        seeds = generators.seeded_states()
        if start_method == "fork":
            seeds.pop("random", None)  # Python seeds it again after a fork
            return seeds
        if not _share_tensors(arguments):
            self._unshared = sources.current_site()
        return seeds if self._seeds_at_guard is None else self._seeds_at_guard

    def _spawn(self, fn: Function, args: Sequence[Any] = (), nprocs: int = 1, join: bool = True, daemon: bool = False,
               start_method: str = "spawn", **options: Any) -> Any:
        if not self._may_spawn():
            raise NotSimulated("A rank cannot spawn further ranks.")
        seeds = self._inheritance(start_method, (getattr(fn, "__self__", None), getattr(fn, "keywords", None), args))
        self._run_world(nprocs, lambda number: Child(lambda: fn(number, *args), seeds))
        return None if join else types.SimpleNamespace(join=returning(True), pids=returning([]), processes=[])

    def _run_world(self, size: int, child_of: Callable[[int], Child]) -> None:
        def body(number: int) -> None:
            child = child_of(number)
            for restore in child.seeds.values():
                restore()
            if self._unshared.file:
                rank.current().notice("gets copies of the tensors among its arguments, because they do not fit into this computer's "
                                      "shared memory. Real processes would see each other's changes to them.", self._unshared)
            child.run()
        rank.current().has_spawned = True
        placement.record_host_tensors()  # a rank cannot list the objects that it inherits
        self._engine.socket.sendall(rank.encode([{"do": "spawn", "amount": int(size), **sources.current_site()._asdict()}]))
        World(self._engine, size, body, is_spawned=True).run()

    def _start(self, original: Function, process: BaseProcess) -> None:
        if not sources.is_user_code(sys._getframe(2).f_code.co_filename) or not self._may_spawn() or _is_helper(process):
            original(process)
            return
        # The world size is known only when the script first waits for its processes. From then on, they have exited.
        self._started.append(Child(process.run, self._inheritance(getattr(process, "_start_method") or self._start_method, process)))
        setattr(process, "_popen", types.SimpleNamespace(pid=None, wait=returning(0), poll=returning(0),
                                                         terminate=ignore, kill=ignore, close=ignore))

    def _wait(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        self.run_started()
        return original(*args, **kwargs)
