"""Installs the simulator and runs the script.

Rank 0 starts first. If it spawns processes, it was the script's launcher: the other ranks never start, and each spawn is a new world."""
from __future__ import annotations

import ast
import contextlib
import importlib
import multiprocessing
import os
import re
import resource
import sys
import traceback
import types
from typing import Callable

import torch

from . import clocks, cuda, generators, meter, mpi, process_group, rank, sources
from .devices import DeviceMapping, placement
from .spawner import Spawner
from .uneven_timing import timing
from .world import Engine, World, end_all_processes


def _preload(source: str) -> None:
    """Imports once what every rank would otherwise import for itself."""
    modules = ["numpy.random", "torch.cuda.nccl", "torch.distributed.device_mesh"]
    if re.search(r"\b(nn|optim|compile|fsdp|pipelining)\b", source):
        modules.append("torch._dynamo")
    modules += re.findall(r"^(?:from|import) (torch\.distributed\.[\w.]+)", source, re.MULTILINE)
    for module in modules:
        with contextlib.suppress(Exception):  # the script meets the same error, at its own line
            importlib.import_module(module)


def limit_memory(extra_bytes: int) -> None:
    """Limits what each process may allocate beyond PyTorch itself."""
    with open("/proc/self/statm") as pages:
        limit = int(pages.read().split()[0]) * resource.getpagesize() + extra_bytes
    resource.setrlimit(resource.RLIMIT_AS, (limit, limit))


def _script_body(arguments: list[str], source: bytes | str, spawner: Spawner) -> Callable[[int], None]:
    def body(index: int) -> None:
        sys.argv = arguments
        sys.path.insert(0, os.path.dirname(os.path.realpath(arguments[0])))
        main = sys.modules["__main__"] = types.ModuleType("__main__")
        main.__file__ = arguments[0]
        script = ast.parse(source, arguments[0])
        spawner.mark_guard(script)
        with DeviceMapping(), meter.Meter():
            exec(compile(script, arguments[0], "exec", dont_inherit=True), vars(main))
            spawner.run_started()
    return body


def launch(descriptor: int, memory_bytes: int, arguments: list[str]) -> None:
    """Runs the script once for every world that the engine asks for. This process never runs the script's code."""
    try:
        engine = Engine(descriptor)
        for file, code in engine.peek()["notebooks"].items():
            sources.add_notebook(file, code)
        source = sources.read(arguments[0])
        text = source if isinstance(source, str) else source.decode(errors="replace")
        placement.is_certain = not re.search(r"cuda\.\w+Tensor", text)
        torch.set_num_threads(1)
        _preload(text)
        generators.install()
        process_group.install()
        mpi.install()
        meter.install()
        cuda.install()
        clocks.install()
        spawner = Spawner(engine)
        spawner.install()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if memory_bytes:
            limit_memory(memory_bytes)
        while True:
            placement.gpu_count = engine.peek()["world_size"]
            World(engine, placement.gpu_count, _script_body(arguments, source, spawner)).run()
            timing.earlier_runs += 1
            for lingering in multiprocessing.active_children():
                lingering.kill()
            engine.socket.sendall(rank.encode([{"do": "clock"}]))
    except Exception:
        traceback.print_exc()
    finally:
        end_all_processes()
