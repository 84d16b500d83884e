"""Runs the script, and replaces the ways in which a script starts its own ranks.

Rank 0 starts first. If it spawns processes, it was the script's launcher: the other ranks never start, and each spawn is a new world."""
from __future__ import annotations

import contextlib
import importlib
import multiprocessing
import multiprocessing.queues
import os
import re
import resource
import sys
import traceback
import types
from multiprocessing.process import BaseProcess
from typing import Any, Callable, Sequence

import torch

from . import clocks, cuda, meter, process_group, rank, sources
from .devices import DeviceMapping
from .patching import Function, NotSimulated, ignore, returning, wrap
from .world import Engine, World, end_all_processes


class Spawner:
    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._in_spawned_rank = False
        self._started: list[BaseProcess] = []

    def install(self) -> None:
        for module in (torch.multiprocessing, sys.modules["torch.multiprocessing.spawn"]):
            for name in ("spawn", "start_processes"):
                setattr(module, name, self._spawn)
        for module in (torch.multiprocessing, multiprocessing):
            setattr(module, "set_start_method", ignore)  # only a fork inherits the simulator
        wrap(BaseProcess, "start", self._start)
        for owner, name in ((BaseProcess, "join"), (BaseProcess, "is_alive"),
                            (multiprocessing.queues.Queue, "get"), (multiprocessing.queues.SimpleQueue, "get")):
            wrap(owner, name, self._wait)

    def run_started(self) -> None:
        """Runs the processes that the script has started with Process.start() as ranks."""
        processes, self._started = self._started, []
        if processes:
            self._spawn(lambda index: processes[index].run(), nprocs=len(processes))

    def _may_spawn(self) -> bool:
        own = rank.current()
        return own.index == 0 and own.call_count == 0 and own.is_caller() and not self._in_spawned_rank

    def _spawn(self, fn: Function, args: Sequence[Any] = (), nprocs: int = 1, join: bool = True, *rest: Any, **options: Any) -> Any:
        if not self._may_spawn():
            raise NotSimulated("A rank cannot spawn further ranks.")

        def body(index: int) -> None:
            self._in_spawned_rank = True
            fn(index, *args)
        rank.current().has_spawned = True
        self._engine.socket.sendall(rank.encode([{"do": "spawn", "amount": int(nprocs), **sources.current_site()._asdict()}]))
        World(self._engine, nprocs, body).run()
        return None if join else types.SimpleNamespace(join=returning(True), pids=returning([]), processes=[])

    def _start(self, original: Function, process: BaseProcess) -> None:
        if not sources.is_user_code(sys._getframe(2).f_code.co_filename) or not self._may_spawn():
            original(process)
            return
        # The world size is known only when the script first waits for its processes. From then on, they have exited.
        self._started.append(process)
        setattr(process, "_popen", types.SimpleNamespace(pid=None, wait=returning(0), poll=returning(0),
                                                         terminate=ignore, kill=ignore, close=ignore))

    def _wait(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        self.run_started()
        return original(*args, **kwargs)


def _preload(source: bytes) -> None:
    """Imports once what every rank would otherwise import for itself."""
    modules = ["numpy.random", "torch.cuda.nccl", "torch.distributed.device_mesh"]
    if re.search(rb"\b(nn|optim|compile|fsdp|pipelining)\b", source):
        modules.append("torch._dynamo")
    modules += [name.decode() for name in re.findall(rb"^(?:from|import) (torch\.distributed\.[\w.]+)", source, re.MULTILINE)]
    for module in modules:
        with contextlib.suppress(Exception):  # the script meets the same error, at its own line
            importlib.import_module(module)


def _limit_memory(extra_bytes: int) -> None:
    """Limits what each process may allocate beyond PyTorch itself."""
    with open("/proc/self/statm") as pages:
        limit = int(pages.read().split()[0]) * resource.getpagesize() + extra_bytes
    resource.setrlimit(resource.RLIMIT_AS, (limit, limit))


def _script_body(arguments: list[str], source: bytes, spawner: Spawner) -> Callable[[int], None]:
    def body(index: int) -> None:
        sys.argv = arguments
        sys.path.insert(0, os.path.dirname(os.path.realpath(arguments[0])))
        main = sys.modules["__main__"] = types.ModuleType("__main__")
        main.__file__ = arguments[0]
        with DeviceMapping(), meter.Meter():
            exec(compile(source, arguments[0], "exec", dont_inherit=True), vars(main))
            spawner.run_started()
    return body


def launch(descriptor: int, world_size: int, memory_bytes: int, arguments: list[str]) -> None:
    try:
        engine = Engine(descriptor)
        with open(arguments[0], "rb") as script:
            source = script.read()
        torch.set_num_threads(1)
        multiprocessing.set_start_method("fork", force=True)
        _preload(source)
        process_group.install()
        meter.install()
        cuda.install(world_size)
        clocks.install()
        spawner = Spawner(engine)
        spawner.install()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if memory_bytes:
            _limit_memory(memory_bytes)
        World(engine, world_size, _script_body(arguments, source, spawner)).run()
    except Exception:
        traceback.print_exc()
    finally:
        end_all_processes()
