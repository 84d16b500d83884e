"""Forks the ranks and relays between them and the engine. Only one rank runs at a time, so a run repeats exactly."""
from __future__ import annotations

import atexit
import contextlib
import faulthandler
import gc
import io
import json
import multiprocessing.util
import os
import re
import select
import signal
import socket
import tempfile
import traceback
from multiprocessing.context import ForkProcess
from typing import Any, Callable, NoReturn

from . import calls, generators, rank, sources
from .channel import Channel
from .patching import NotSimulated
from .payloads import Payload, PayloadStore
from .sources import Site

_GPU_KERNEL_PACKAGES = ("triton", "flash_attn", "apex", "xformers", "transformer_engine", "cupy")
_NO_CUDA = re.compile(r"not compiled with CUDA|not linked with support for cuda|no attribute '_cuda_|no NVIDIA driver")


class Engine:
    """The connection to rondo-cli."""

    def __init__(self, descriptor: int) -> None:
        self.socket = socket.socket(fileno=descriptor)
        self.socket.set_inheritable(False)
        self._lines = self.socket.makefile("rb")
        self._next_line = b""

    def peek(self) -> Any:
        self._next_line = self._next_line or self._lines.readline() or end_all_processes()
        return json.loads(self._next_line)

    def receive(self) -> Any:
        answer, self._next_line = self.peek(), b""
        return answer


def end_all_processes() -> NoReturn:
    """rondo-cli does this itself, unless it has been killed. It gave these processes a group of their own."""
    os.killpg(0, signal.SIGKILL)
    raise SystemExit(1)


class World:
    def __init__(self, engine: Engine, size: int, body: Callable[[int], None], is_spawned: bool = False) -> None:
        self._engine, self._size, self._body, self._is_spawned = engine, size, body, is_spawned
        self._processes: dict[int, tuple[ForkProcess, Channel]] = {}  # by their number, in the order of starting
        self._numbers = list(range(size))  # of each rank's process
        self._settled: set[int] = set()  # the ranks that keep their process
        self._payloads = PayloadStore()
        self._crash_log = tempfile.TemporaryFile()
        self._running = 0

    def run(self) -> None:
        """Returns when the engine says that all ranks have exited."""
        _flush_open_files()
        gc.freeze()  # a collection in a rank would otherwise copy all of PyTorch's objects
        handler = signal.signal(signal.SIGUSR1, self._forward_signal)
        while "rank" in (answer := self._engine.receive()):
            self._running = answer["rank"]
            requests, payloads = self._resume(self._running, answer)
            while isinstance(requests, int):
                self._grant(self._running, requests)
                requests, payloads = self._resume(self._running, {"now_ns": answer.get("now_ns", 0)})
            if b'"do": "exit"' in requests:
                self._settled.add(self._running)
            self._engine.socket.sendall(requests)
            for payload in payloads:
                self._payloads.add(self._running, Payload(*payload))
        signal.signal(signal.SIGUSR1, handler)
        self._crash_log.close()
        for process, channel in self._processes.values():
            channel.socket.close()
            process.join(1)

    def _forward_signal(self, number: int, frame: object) -> None:
        if (running := self._processes.get(self._numbers[self._running])) and running[0].pid:
            os.kill(running[0].pid, number)

    def _grant(self, index: int, wanted: int) -> None:
        """Exchanges the processes of two ranks that have not communicated yet."""
        if 0 <= wanted < self._size and self._settled.isdisjoint((index, wanted)):
            self._numbers[index], self._numbers[wanted] = self._numbers[wanted], self._numbers[index]
            index = wanted
        self._settled.add(index)

    def _resume(self, index: int, answer: dict[str, Any]) -> tuple[bytes | int, list[Any]]:
        """Runs a rank until it has requests and their payloads, or claims another rank."""
        number = self._numbers[index]
        try:
            if number not in self._processes:
                self._fork(index)
            else:
                completed = {call: (sender, own_round, self._payloads.take(index, call, sender, sender_call))
                             for call, sender, sender_call, own_round in answer.get("completed", ())}
                self._processes[number][1].send((index, answer["now_ns"], completed))
            requests, payloads = self._receive(*self._processes[number])
            return requests, payloads
        except (EOFError, ConnectionError):
            return rank.encode([self._describe_end(self._processes[number][0])]), []
        except (RuntimeError, MemoryError, OSError) as error:
            return rank.encode([{"do": "fail", "text": f"cannot continue ({type(error).__name__}: {error})"}]), []

    def _fork(self, index: int) -> None:
        near, far = map(Channel, socket.socketpair())
        process = ForkProcess(target=self._run_rank, args=(index, far))
        process.start()
        far.socket.close()
        self._processes[self._numbers[index]] = process, near

    def _receive(self, process: ForkProcess, channel: Channel) -> Any:
        poll = select.poll()
        poll.register(channel.socket, select.POLLIN)
        poll.register(self._engine.socket, select.POLLHUP)
        # The children of a rank that has crashed keep its channel open.
        while not (ready := dict(poll.poll(200))):
            if not process.is_alive() and not poll.poll(0):
                raise EOFError
        if self._engine.socket.fileno() in ready:
            end_all_processes()
        return channel.receive()

    def _describe_end(self, process: ForkProcess) -> dict[str, Any]:
        process.join()
        code = process.exitcode or 0
        if code == 0:
            return {"do": "exit"}
        self._crash_log.seek(0)
        stack = re.findall(r'File "(.*)", line (\d+)', self._crash_log.read().decode(errors="replace"))
        text = f"exits with code {code}" if code > 0 else f"crashes ({signal.strsignal(-code)})"
        if code == -signal.SIGKILL:
            text = "was killed, probably because this computer ran out of memory"
        return {"do": "fail", "text": text, **sources.first_site((file, int(line)) for file, line in stack)._asdict()}

    def _run_rank(self, index: int, channel: Channel) -> None:
        own = rank.Rank(index, self._size, channel, self._is_spawned)
        rank.become(own)
        faulthandler.enable(self._crash_log, all_threads=False)
        signal.signal(signal.SIGUSR1, _report_position)
        atexit._clear()
        _prepare_environment(self._numbers[index], self._size)
        site = Site()
        try:
            self._body(self._numbers[index])
        except SystemExit as stop:
            site = _site_of(stop)
            if stop.code:
                own.fail("exception", f"calls exit({stop.code!r})", site)
        except BaseException as error:
            own.fail("exception", _explain(error), _site_of(error))
        atexit._run_exitfuncs()
        calls.check_all_waited()
        _flush_open_files()
        own.finish("exit", site, name="end")
        getattr(multiprocessing.util, "_exit_function")()  # flushes queues; Python 3.13 has it among the cleared exit functions


def _flush_open_files() -> None:
    """A forked process ends without closing the files that the script left open."""
    for value in gc.get_objects():
        if type(value) in (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom):
            with contextlib.suppress(OSError, ValueError):
                value.flush()


def _report_position(number: int, frame: object) -> None:
    if not rank.current().blocked:
        rank.current().finish("exit", sources.current_site())


def _prepare_environment(index: int, size: int) -> None:
    os.environ.update(dict.fromkeys(("RANK", "LOCAL_RANK", "ROLE_RANK"), str(index)))
    os.environ.update(dict.fromkeys(("WORLD_SIZE", "LOCAL_WORLD_SIZE", "ROLE_WORLD_SIZE"), str(size)))
    os.environ.update(GROUP_RANK="0", GROUP_WORLD_SIZE="1", MASTER_ADDR="127.0.0.1", MASTER_PORT="29500", TORCHELASTIC_RUN_ID="none",
                      TORCHELASTIC_RESTART_COUNT="0", TORCHELASTIC_MAX_RESTARTS="0")
    generators.seed_rank(index)


def _site_of(error: BaseException) -> Site:
    places = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    if isinstance(error, SyntaxError) and error.filename:
        places.append((error.filename, error.lineno or 0))
    site = sources.first_site(reversed(places))
    # An exercise's check is at fault if no solution is running, and for a mistyped name anywhere.
    innermost = next((Site(*place) for place in reversed(places) if not sources.is_runtime(place[0])), site)
    is_faulty_check = sources.is_hidden(innermost.file) and (not site.file or isinstance(error, (NameError, ImportError)))
    return innermost if is_faulty_check else site


def _explain(error: BaseException) -> str:
    """Prints the traceback from the user's first frame on, and returns what the rank did."""
    frames = traceback.extract_tb(error.__traceback__)
    first = next((index for index, frame in enumerate(frames) if not sources.is_runtime(frame.filename)), len(frames))
    traceback.print_exception(type(error), error, error.__traceback__, limit=first - len(frames))
    missing = (error.name or "").partition(".")[0] if isinstance(error, ImportError) else ""
    for package in _GPU_KERNEL_PACKAGES:
        if package == missing or any(f"-packages/{package}/" in frame.filename for frame in frames):
            return f"uses {package}, whose kernels need a real GPU. Use PyTorch's own operators"
    if any(frame.filename.endswith(("/fully_sharded_data_parallel.py", "/distributed/fsdp/__init__.py")) for frame in frames):
        return "uses FSDP, whose first version needs a real GPU. Use fully_shard (FSDP2) from PyTorch 2.6 or later"
    if isinstance(error, NotSimulated):
        return f"uses something that cannot be simulated. {error}"
    if _NO_CUDA.search(str(error)):
        return f"makes a call that needs a real GPU ({error})"
    if isinstance(error, MemoryError) or "can't allocate memory" in str(error):
        return "runs out of memory"
    return f"raises {type(error).__name__}" + (f": {error}" if str(error) else "")
