#!/usr/bin/env python3
"""Records an unmodified PyTorch job, so that Rondo can show it live and explain a straggler or a hang.

    python3 rondo_watch.py run [--profile STEP] FOLDER COMMAND...   runs any launcher, whose ranks write records into FOLDER
    python3 rondo_watch.py send FOLDER                              prints the records as they come, for `rondo-cli follow -`

It needs only the standard library and PyTorch, and opens no port. The training thread only appends to bounded queues, which a
background thread writes. Rondo's manual describes the records under "Watching a real job".
"""
from __future__ import annotations

import atexit
import collections
import contextlib
import functools
import heapq
import importlib.machinery
import json
import marshal
import math
import operator
import os
import re
import sys
import threading
import time
import traceback
import weakref
from types import CodeType, FrameType, FunctionType, MethodType, ModuleType
from typing import Any, Callable, Iterator, List, cast

Record = List[Any]
Function = Callable[..., Any]

HEADER = b'["rondo_watch",1]\n'
RECORD_FILE = re.compile(r"(launcher|rank\d+)-(\d+)-(kept|steps|beats)-(\d+)\.jsonl")
TICK_SECONDS, BEAT_SECONDS = 0.5, 1.0
SEGMENT_BYTES = {"kept": 8 << 20, "steps": 1 << 20, "beats": 128 << 10}
MAX_QUEUED, MAX_RECENT_CALLS, MAX_STEP_EVENTS, MAX_CHANNELS, MAX_SOURCE_BYTES, MAX_KEPT_STARTS = 4096, 256, 2048, 4096, 200_000, 16
TIMED_STEPS, SLOWEST_STEPS, KEPT_DETAIL_BYTES = 16, 16, 2 << 20
OTHER, LOAD, BACKWARD, UPDATE, WAIT, POST = range(6)
BETWEEN, UNSEEN = 5, 6  # A step's totals have these after the first five phases, and count posting as waiting.
LAST_CALLS, LAST_CALL_BYTES = 64, 1024
MIN_EXCHANGED_ELEMENTS = 16  # A smaller collective is taken for a metric, unless the model is that small too.
# The first name that an operator's name contains, without underscores, gives its kind.
KINDS = ("barrier", "all_reduce", "all_gather", "reduce_scatter", "all_to_all", "broadcast", "reduce", "gather", "scatter", "send", "recv")
ENCODER = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False, check_circular=False)
MODULE_CODE = sys._getframe().f_code
EPOCH = time.time_ns() - time.monotonic_ns()

current: Watcher | None = None  # the hooks do nothing without one
has_optimiser = False


def now() -> int:
    """Unix microseconds that never run backwards."""
    return (EPOCH + time.monotonic_ns()) // 1000


CLOCK = map((1000).__rfloordiv__, map(EPOCH.__add__, iter(time.monotonic_ns, None)))  # now(), without a Python frame


def as_callback(function: Function, arguments: Iterator[Any]) -> Function:
    """Calls a built-in function with the next argument. On Gloo's threads, each Python frame would map and unmap a new stack."""
    return functools.partial(next, map(function, arguments))


def await_native_threads(deadline: float) -> None:
    """Waits until each thread that Python did not start has been seen asleep. After a callback, Gloo's thread needs the GIL again to
    release it, and on a busy machine that can be much later."""
    def is_running(thread: str) -> bool:
        with contextlib.suppress(OSError, IndexError), open(f"/proc/self/task/{thread}/stat", "rb") as status:
            return status.read().rpartition(b")")[2].split()[0] == b"R"
        return False

    with contextlib.suppress(OSError):
        for _ in range(2):  # The first time, a thread may only have been waiting for the GIL.
            threads = set(os.listdir("/proc/self/task")) - {str(thread.native_id) for thread in threading.enumerate()}
            while threads and time.monotonic() < deadline:
                time.sleep(0.005)
                threads = set(filter(is_running, threads))


def warn(text: str) -> None:
    with contextlib.suppress(Exception):
        print(f"rondo_watch: {text}", file=sys.stderr, flush=True)


# The records' files

class Stream:
    """A series of files, of which only the last two are kept. Records that cannot be written are dropped and counted."""

    def __init__(self, folder: str, owner: str, kind: str) -> None:
        self.prefix, self.max_bytes = os.path.join(folder, f"{owner}-{kind}-"), SEGMENT_BYTES[kind]
        self.rotates = kind != "kept"
        self.segment = self.size = self.dropped = 0
        self.torn = False  # the last write may have ended within a line

    def write(self, lines: list[bytes]) -> bool:
        if not lines:
            return True
        try:
            if self.size > self.max_bytes:
                if not self.rotates:
                    raise OSError("the file is full")
                self.segment, self.size = self.segment + 1, 0
                with contextlib.suppress(OSError):
                    os.remove(f"{self.prefix}{self.segment - 2}.jsonl")
            # The file is closed each time, which makes NFS show it to other hosts.
            with open(f"{self.prefix}{self.segment}.jsonl", "ab") as file:
                head = (b"\n" if self.torn and file.tell() else b"") + (HEADER if self.torn or not file.tell() else b"")
                self.size += file.write(head + b"".join(lines))
            self.torn = False
        except OSError:
            self.torn, self.dropped = True, self.dropped + len(lines)
        return not self.torn


def encoded(record: Record) -> bytes:
    return ENCODER.encode(record).encode(errors="replace") + b"\n"


def record_files(folder: str) -> list[tuple[str, int, str, int, str]]:
    """Their owner, start, kind, segment and name, in the order in which they are read."""
    matches = filter(None, map(RECORD_FILE.fullmatch, os.listdir(folder)))
    files = [(match[1], int(match[2]), match[3], int(match[4]), match[0]) for match in matches]
    return sorted(files, key=lambda file: (file[0] != "launcher", ("kept", "beats", "steps").index(file[2]), file))


def remove_old_starts(folder: str, owner: str) -> None:
    """However often a job restarts, a rank keeps all files of its last two starts, and the thinned steps of some more."""
    files = [file for file in record_files(folder) if file[0] == owner]
    starts = sorted({file[1] for file in files}, reverse=True)
    for _, start, kind, _, name in files:
        if starts.index(start) >= (MAX_KEPT_STARTS if kind == "kept" else 2):
            os.remove(os.path.join(folder, name))


def is_thinned_out(number: int) -> bool:
    """The first 2,048 steps are kept, and then 1,024 of each doubling."""
    return number % (1 << max(0, number.bit_length() - 11)) != 0


class StepLog:
    """Writes every step into the rotating files, and the first, the slowest and a thinned sample also into the kept file."""

    def __init__(self, folder: str, rank: int, start: int) -> None:
        self.identity = [rank, start]
        self.kept, self.latest = (Stream(folder, f"rank{rank}-{start}", kind) for kind in ("kept", "steps"))
        self.slowest: list[int] = []  # a heap of durations
        self.typical = 0.0
        self.detail_bytes = 0
        self.thinned: list[bytes] = []  # The rotating files have them meanwhile, so they are written in batches.

    def is_among_slowest(self, duration: int) -> bool:
        typical, self.typical = self.typical, 0.9 * self.typical + 0.1 * min(duration, 2 * self.typical) if self.typical else duration
        # Beyond its budget, the kept file takes only much slower steps, of which there can be only a few.
        threshold = 2 * max(self.slowest) if self.detail_bytes > KEPT_DETAIL_BYTES and self.slowest else 1.5 * typical
        if duration <= threshold or (len(self.slowest) == SLOWEST_STEPS and duration <= self.slowest[0]):
            return False
        (heapq.heappush if len(self.slowest) < SLOWEST_STEPS else heapq.heapreplace)(self.slowest, duration)
        return True

    def write(self, steps: list[Record], is_last: bool = False) -> None:
        """Each step is [number, begin, end, loss, detail], and perhaps its own totals and those of all steps so far."""
        kept, latest, detail_bytes = self.thinned, [], self.detail_bytes
        for number, begin, end, loss, detail, *totals in steps:
            latest.append(encoded(["step", *self.identity, number, begin, end, loss, detail, *totals]))
            if number <= TIMED_STEPS // 2 or self.is_among_slowest(end - begin):
                kept.append(latest[-1])
                self.detail_bytes += len(latest[-1])
            elif not is_thinned_out(number):
                kept.append(encoded(["step", *self.identity, number, begin, end, loss, None, *totals]) if detail else latest[-1])
        segment = self.latest.segment
        self.latest.write(latest)
        if is_last or len(kept) >= 64 or self.detail_bytes > detail_bytes or self.latest.segment > segment:
            self.kept.write(kept)
            kept.clear()


class LastCalls:
    """A rank's phase and latest calls, in local shared memory. If the rank is killed, its node's `run` writes them into the records."""

    def __init__(self, rank: int, start: int) -> None:
        self.memory: Any = bytearray(LAST_CALL_BYTES * (1 + LAST_CALLS))
        self.count, self.file = 0, ""
        with contextlib.suppress(Exception):
            import fcntl
            import mmap
            file = os.path.join(os.environ["RONDO_WATCH_LOCAL"], f"{rank}-{start}-{os.getpid()}")
            self.descriptor = os.open(file + ".new", os.O_CREAT | os.O_RDWR, 0o600)
            os.posix_fallocate(self.descriptor, 0, len(self.memory))  # Writing to a page without room would kill the rank.
            self.memory, self.file = mmap.mmap(self.descriptor, len(self.memory)), file
            fcntl.lockf(self.descriptor, fcntl.LOCK_EX)  # The system releases it when the process ends.
            os.rename(file + ".new", file)

    def add(self, record: Record) -> None:
        self.count += 1
        data, at = marshal.dumps([self.count, record], 2), LAST_CALL_BYTES * (1 + self.count % LAST_CALLS)
        if len(data) <= LAST_CALL_BYTES:
            self.memory[at:at + len(data)] = data

    def discard(self) -> None:
        with contextlib.suppress(OSError):
            os.remove(self.file)

    @staticmethod
    def read(memory: bytes) -> Record:
        """The phase, and the calls in their order."""
        calls = []
        for at in range(LAST_CALL_BYTES, len(memory), LAST_CALL_BYTES):
            with contextlib.suppress(Exception):  # an empty or half-written slot
                calls.append(marshal.loads(memory[at:at + LAST_CALL_BYTES]))
        return [memory[0], [record for _, record in sorted(calls)]]


# What a rank does

@functools.lru_cache(maxsize=None)
def is_user_code(file: str) -> bool:
    libraries = (os.path.dirname(os.__file__), os.path.dirname(sys.modules["torch"].__file__ or "<"))
    return not ("-packages/" in file or file.startswith(("<", *libraries)) or file == MODULE_CODE.co_filename)


def site_of(frame: FrameType | None) -> tuple[str, int]:
    while frame is not None and not is_user_code(frame.f_code.co_filename):
        frame = frame.f_back
    return (frame.f_code.co_filename, frame.f_lineno or 0) if frame else ("", 0)


@functools.lru_cache(maxsize=1024)
def path_beside(script: str, file: str) -> str:
    folder, file = os.path.dirname(script) + os.sep, file and os.path.abspath(file)
    return file[len(folder):] if file.startswith(folder) else file


def main_script() -> str:
    return os.path.abspath(getattr(sys.modules["__main__"], "__file__", None) or "python")


def stack_of(frame: FrameType | None) -> list[tuple[str, int, str]]:
    """The frames outside PyTorch and this file, the outermost first."""
    hidden = (os.path.dirname(sys.modules["torch"].__file__ or "<") + os.sep, MODULE_CODE.co_filename, "<")
    frames = [(each.f_code.co_filename, line or 0, each.f_code.co_name) for each, line in traceback.walk_stack(frame)] if frame else []
    return [each for each in reversed(frames) if not each[0].startswith(hidden)][:64]


def exception_text(error: BaseException) -> tuple[str, tuple[str, int]]:
    """The whole message and the user's innermost line. A DataLoader puts its worker's traceback into the message."""
    sites = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    text = f"{type(error).__name__}: {error}".rstrip(": \n")
    head, mark, remote = text.partition("Original Traceback (most recent call last):")
    if mark:
        sites += [(file, int(line)) for file, line in re.findall(r'File "(.*)", line (\d+)', remote)]
        text = head + re.sub(r"(?m)^  .*\n", "", remote)
    text = " ".join(text.split())
    site = next((site for site in reversed(sites) if is_user_code(site[0])), ("", 0))
    return text if len(text) <= 1500 else f"{text[:750]} ... {text[-750:]}", site


def caller_outside_hooks() -> FrameType | None:
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and frame.f_code.co_filename == MODULE_CODE.co_filename:
        frame = frame.f_back
    return frame


def tensors_in(value: Any) -> list[Any]:
    if not isinstance(value, (list, tuple)):
        return [value] if hasattr(value, "element_size") else []
    return tensors_in(value[0]) if len(value) == 1 else [tensor for item in value for tensor in tensors_in(item)]


def elements_in(tensors: list[Any]) -> int:
    return int(tensors[0].numel() if len(tensors) == 1 else sum(one.numel() for one in tensors))


def bytes_in(tensor: Any) -> int:
    return sum(map(bytes_in, (tensor._values(), tensor._indices()))) if tensor.is_sparse else int(tensor.numel() * tensor.element_size())


@functools.lru_cache(maxsize=None)
def dtype_name(dtype: Any) -> str:
    return str(dtype).rpartition(".")[2]


def is_on_cpu(tensor: Any) -> bool:
    return bool(tensor.device.type == "cpu")


def is_capturing() -> bool:
    """Nothing may be copied or queried while a CUDA graph is recorded."""
    return bool(sys.modules["torch"].cuda.is_current_stream_capturing())


def has_failed(work: Any) -> bool:
    """Gloo fails a call's future, which wakes the rank, before it marks the call as completed."""
    has_ended = False
    with contextlib.suppress(RuntimeError):  # Not every call has a future.
        has_ended = work and (work.is_completed() or work.get_future().done())
    try:
        return bool(has_ended and not type(work).wait.__wrapped__(work))
    except RuntimeError:
        return True


def constant_factor_of(loss: Any) -> float:
    """The power of two by which a tensor was just multiplied, as a loss scale is; otherwise 1."""
    if not type(node := loss.grad_fn).__name__.startswith("MulBackward"):
        return 1.0
    factor: Any = getattr(node, "_saved_other", 1)
    if not isinstance(factor, (int, float)):
        factor = float(factor) if factor is not None and factor.dim() == 0 and is_on_cpu(factor) and not factor.requires_grad else 1
    return float(factor) if factor > 1 and math.frexp(factor)[0] == 0.5 else 1.0


class Scalar:
    """A number, or a tensor's only value. From a GPU it is copied to pinned memory and read later, so the host never waits for it."""

    def __init__(self, tensor: Any) -> None:
        self.value: float | None = None
        if isinstance(tensor, float) or is_on_cpu(tensor):
            self.value = tensor if isinstance(tensor, float) else float(tensor.item())
            return
        torch = sys.modules["torch"]
        self.copy = torch.empty((), dtype=tensor.dtype, device="cpu", pin_memory=True)
        self.copy.copy_(tensor.detach().reshape(()), non_blocking=True)
        self.copied = torch.cuda.Event()
        self.copied.record(torch.cuda.current_stream(tensor.device))

    def has_arrived(self) -> bool:
        if self.value is None and not is_capturing() and self.copied.query():
            self.value = float(self.copy.item())
        return self.value is not None


class Call:
    """One rank's part in a collective or a message. Its number counts the calls on its channel."""

    __slots__ = ("channel", "number", "kind", "peer", "size", "site", "begin", "end", "overlaps", "blocks", "group", "tag")

    def __init__(self, kind: str, group: str, peer: int, tag: int, tensors: list[Any], site: tuple[str, int]) -> None:
        self.kind, self.group, self.peer, self.tag, self.site = kind, group, peer, tag, site
        self.channel, self.number, self.begin = group, 0, now()
        self.size = (elements_in(tensors), tensors[0].dtype if tensors else "", sum(map(bytes_in, tensors)))
        self.end: int | None = None
        # Whether the rank waits for it at once, or at the end of the backward pass. PyTorch may do both in C++, where no hook sees it.
        self.blocks = self.overlaps = False


class Step:
    def __init__(self, number: int, begin: int, timed: bool) -> None:
        self.number, self.begin, self.end, self.timed = number, begin, begin, timed
        self.marks: list[tuple[int, int]] = []  # the time at which each phase began
        self.calls: list[Call] = []
        self.losses: list[tuple[Scalar, Scalar | None, int]] = []  # with the loss scale and the number of micro-batches
        self.logged: list[float] = []
        self.posted = 0
        self.totals = [0] * (UNSEEN + 1)  # the time in each phase, which is kept for every step
        self.totals_so_far: list[int] = []
        self.has_gradients = False

    def loss(self) -> float | str | None:
        """The sum of the scalars from which the backward passes started, unless rondo.log() has reported it."""
        parts = [(loss.value, scale.value if scale else 1.0, count) for loss, scale, count in self.losses]
        known = [loss / scale / count for loss, scale, count in parts if loss is not None and scale]
        if not self.logged and (not known or len(known) < len(parts)):
            return None
        total = sum(self.logged) / len(self.logged) if self.logged else sum(known)
        return total if math.isfinite(total) else "diverged"

    def phases(self) -> list[list[int]]:
        """The marks, with the waits that happened in C++."""
        waits = [(call.begin, call.end) for call in self.calls if call.blocks and call.end]
        for (begin, phase), (end, _) in zip(self.marks, self.marks[1:]):
            buckets = [call for call in self.calls if call.overlaps and begin <= call.begin < end] if phase == BACKWARD else []
            if buckets:
                waits.append((buckets[-1].begin, min(end, max(call.end or end for call in buckets))))
        edges = [(at, 0, phase) for at, phase in self.marks] + [edge for wait in waits for edge in zip(wait, (1, -1), (0, 0))]
        phases, depth, own = [], 0, OTHER
        for at, change, phase in sorted(edges, key=lambda edge: edge[0]):
            depth, own = depth + change, own if change else phase
            phases.append([min(at, self.end) - self.begin, WAIT if depth > 0 else own])
        return phases


class TimingSchedule:
    """Chooses blocks of steps to time: the first ones, periodic ones, and those after a change of speed, which may be a new straggler.
    The blocks are aligned and the periods are powers of two, so the ranks' choices overlap."""

    def __init__(self, begin: int) -> None:
        self.period, self.timed_until = TIMED_STEPS, 2 * TIMED_STEPS
        self.block_begin, self.timed_duration = begin, 0

    def times_next(self, step: Step) -> bool:
        if step.timed:  # Timing should cost at most 0.2%.
            cost = (120 * len(step.calls) + 10 * len(step.marks) + 80) / (0.002 * max(1, step.end - step.begin))
            self.period = TIMED_STEPS << min(6, max(0, math.ceil(math.log2(cost))))
        if step.number % TIMED_STEPS == 0:
            duration, self.block_begin = step.end - self.block_begin, step.end
            if step.number > 2 * TIMED_STEPS and not self.timed_duration / 1.3 < duration < 1.3 * self.timed_duration:
                self.timed_until = step.number + 2 * TIMED_STEPS  # Another rank may notice it one block later.
            if step.timed:
                self.timed_duration = duration
        return step.number < self.timed_until or step.number % self.period < TIMED_STEPS


class Watcher:
    """One rank, from init_process_group() until its process exits."""

    def __init__(self, folder: str, rank: int, world: int) -> None:
        self.folder, self.rank, self.start, self.main = folder, rank, now(), threading.get_ident()
        self.script = main_script()
        self.step, self.schedule = Step(1, self.start, True), TimingSchedule(self.start)
        self.previous: Step | None = None
        self.finished: collections.deque[Step] = collections.deque(maxlen=MAX_QUEUED)
        self.awaiting_loss: collections.deque[Step] = collections.deque()
        self.recent: collections.deque[Call] = collections.deque(maxlen=MAX_RECENT_CALLS)
        self.counts: dict[str, int] = {}
        self.groups: dict[tuple[str, bool], tuple[str, list[int]]] = {}  # by name, and whether the tensors are on the CPU
        self.works: weakref.WeakKeyDictionary[Any, Call] = weakref.WeakKeyDictionary()
        self.latest_work: Any = None  # keeps its Python object alive until the script has it
        self.polled: list[tuple[Callable[[], Any], Call]] = []
        self.has_polled = threading.Event()
        self.callbacks: collections.deque[Call] = collections.deque(maxlen=MAX_RECENT_CALLS)
        self.waiting: Call | None = None
        self.posting_threads: set[int] = set()
        self.phase, self.progress, self.dropped, self.foreign_steps = OTHER, 0, 0, 0
        self.account, self.account_since = OTHER, self.start  # where the present time will be added to the step's totals
        self.saw_gradients = self.awaits_update = False
        self.skipped_steps, self.largest_exchange, self.min_exchange = 0, 0, MIN_EXCHANGED_ELEMENTS
        self.last_calls = LastCalls(rank, self.start)
        self.unawaited_work: Any = None  # of the latest call for which PyTorch waits in C++
        self.call_error = 0  # the id of the latest exception that came out of a call
        self.notices: set[str] = set()
        self.scale: Scalar | None = None
        self.optimiser: Callable[[], Any] = lambda: None
        self.on_gpu = self.waits_with_timeout = self.closed = False
        self.sees_all_calls = True
        self.unhooked_models: list[Any] = []
        self.profiler: Any = None

        self.log, self.beats = StepLog(folder, rank, self.start), Stream(folder, f"rank{rank}-{self.start}", "beats")
        self.facts: collections.deque[Record] = collections.deque(maxlen=MAX_QUEUED)
        self.exit: Record | None = None
        # The step, exception and place of an attempt to exit, and whether the exception came out of a call.
        self.ending: tuple[int, str | None, tuple[str, int], bool] = (0, None, ("", 0), False)
        self.exit_code = 0  # of that attempt, if it is known
        self.is_exiting, self.has_exited = threading.Event(), threading.Event()
        self.cpu_clock = time.pthread_getcpuclockid(self.main)
        self.sources: set[str] = set()
        self.seen_progress, self.moved, self.beat_at, self.state_at = -1, self.start, 0, 0
        restarts = os.environ.get("TORCHELASTIC_RESTART_COUNT", "0")
        self.state_fact("hello", world, int(restarts) if restarts.isdigit() else 0, os.uname().nodename, self.shown(self.script))
        for task in (self.write_periodically, self.poll_async_calls):
            threading.Thread(target=task, daemon=True, name="rondo_watch").start()

    def state_fact(self, kind: str, *fields: Any) -> None:
        self.facts.append([kind, self.rank, self.start, *fields])

    def miss_calls(self, why: str) -> None:
        if self.sees_all_calls:
            self.sees_all_calls = False
            self.state_fact("blind", why)

    def notice(self, text: str) -> None:
        if text not in self.notices:
            self.notices.add(text)
            self.state_fact("notice", text)

    # These run on the job's threads.

    def charge(self, account: int) -> int:
        """Adds the time since the last call to the step's totals, and returns the present time."""
        at = now()
        self.step.totals[self.account] += at - self.account_since
        self.account, self.account_since = account, at
        self.last_calls.memory[0] = account
        return at

    def enter(self, phase: int) -> None:
        totals = self.step.totals
        if phase == LOAD and self.account == OTHER and not (totals[LOAD] or self.step.has_gradients):
            self.account, totals[BETWEEN], totals[OTHER] = BETWEEN, totals[BETWEEN] + totals[OTHER], 0
        at = self.charge(min(phase, WAIT))
        self.phase = phase
        self.progress += 1
        if self.step.timed and len(self.step.marks) <= MAX_STEP_EVENTS:
            self.step.marks.append((at, phase))

    def adopt_thread(self) -> None:
        """The thread that trains need not be the one that joined the group. What it has done in this step was not observed."""
        self.main = threading.get_ident()
        self.cpu_clock = time.pthread_getcpuclockid(self.main)
        self.charge(OTHER)
        self.step.timed, self.step.totals = False, [0] * UNSEEN + [sum(self.step.totals)]

    def during(self, phase: int, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        if threading.get_ident() != self.main:
            return original(*args, **kwargs)
        outer = self.phase
        self.enter(phase)
        try:
            return original(*args, **kwargs)
        finally:
            self.enter(outer)

    def number(self, call: Call) -> None:
        """Both ends of a message use one channel. The sender of a receive from any rank is known only afterwards."""
        if call.kind in ("send", "recv"):
            if call.peer < 0:
                return
            sender, receiver = (self.rank, call.peer) if call.kind == "send" else (call.peer, self.rank)
            call.channel = f"{call.group} {sender}>{receiver} {call.tag}"
        if len(self.counts) >= MAX_CHANNELS and call.channel not in self.counts:
            return self.miss_calls(f"The job uses more than {MAX_CHANNELS:,} tags and groups")
        call.number = self.counts[call.channel] = self.counts.get(call.channel, 0) + 1

    def group_of(self, group: Any, on_cpu: bool) -> tuple[str, list[int]]:
        """Its name and members. Each backend of a group such as "cpu:gloo,cuda:nccl" orders its calls by itself."""
        dist = sys.modules["torch.distributed"]
        key = (getattr(group, "group_name", None) or dist.distributed_c10d._pg_names[group], on_cpu)
        if key not in self.groups:
            members, backends = list(dist.get_process_group_ranks(group)), set()
            with contextlib.suppress(Exception):
                backends = {part.rpartition(":")[2] for part in dist.get_backend_config(group).split(",")}
            self.groups[key] = (f"{key[0]}@{members[0]}{'' if on_cpu or len(backends) < 2 else '/gpu'}", members)
            self.state_fact("group", *self.groups[key])
        return self.groups[key]

    def post(self, kind: str, group: Any, buffers: Any, peer: int, tag: int) -> Call:
        """`peer` is the other end of a message or a collective's root, as a rank of the group."""
        lists = list(map(tensors_in, buffers))
        tensors = lists[0] if len(lists) == 1 else max(lists, key=elements_in, default=[])
        on_cpu = not tensors or is_on_cpu(tensors[0])
        name, members = self.group_of(group, on_cpu)
        tensors = [] if kind == "barrier" else tensors
        if threading.get_ident() != self.main and self.main not in sys._current_frames():
            self.adopt_thread()
        self.on_gpu = self.on_gpu or (bool(tensors) and not on_cpu)
        caller = caller_outside_hooks()
        site = site_of(caller)
        call = Call(kind, name, members[peer] if peer >= 0 else -1, tag, tensors,
                    site if site[0] else site_of(sys._current_frames().get(self.main)))
        file = caller.f_code.co_filename if caller else ""
        if self.phase == BACKWARD and "/autograd/" in file:
            call.overlaps = True
        elif file.endswith(("parallel/distributed.py", "_ops.py")):
            call.blocks = True
        if self.saw_gradients and len(members) > 1 and not (call.blocks and kind == "broadcast"):  # DDP broadcasts its buffers.
            is_training = self.phase in (BACKWARD, UPDATE) or kind in ("send", "recv")
            self.largest_exchange = max(self.largest_exchange, MIN_EXCHANGED_ELEMENTS if is_training else call.size[0])
        self.number(call)
        self.last_calls.add(self.call_fields(call, self.start))
        if call.overlaps and self.account in (BACKWARD, WAIT):  # After its last bucket, the backward pass only waits.
            self.account = BACKWARD
            self.charge(BACKWARD if self.on_gpu else WAIT)
        elif call.blocks and self.phase != WAIT and not self.on_gpu:
            self.charge(UNSEEN)
        self.posting_threads.add(threading.get_ident())
        self.recent.append(call)
        self.progress += 1
        self.step.posted += 1
        if self.step.timed and len(self.step.calls) <= MAX_STEP_EVENTS:
            self.step.calls.append(call)
        return call

    def follow(self, call: Call, work: Any) -> None:
        """NCCL's futures and wait() return before the transfer, so only a CPU can time a call."""
        self.latest_work = None
        if work is None or self.on_gpu:
            return
        if call.overlaps or call.blocks:
            self.unawaited_work = work
            if self.step.timed:
                future = work.get_future()
                future.add_done_callback(as_callback(functools.partial(setattr, call, "end"), CLOCK))
                self.callbacks.append(call)
            return
        self.latest_work, self.works[work] = work, call
        caller = caller_outside_hooks()
        if self.step.timed and caller and caller.f_locals.get("async_op") and len(self.polled) < MAX_RECENT_CALLS:
            self.polled.append((weakref.ref(work), call))
            self.has_polled.set()

    def wait(self, original: Function, work: Any, /, *args: Any, **kwargs: Any) -> Any:
        call, self.latest_work = self.works.pop(work, None), None
        result = self.wait_for(call, bool(args or kwargs), functools.partial(original, work, *args, **kwargs))
        if call:
            caller = caller_outside_hooks()
            call.blocks = bool(caller and caller.f_code.co_filename.endswith("distributed_c10d.py"))  # so posting it was no work either
            if call.kind == "recv" and call.peer < 0:
                with contextlib.suppress(Exception):
                    call.peer = next(members for name, members in self.groups.values() if name == call.group)[work._source_rank()]
                    self.number(call)
        return result

    def communicate(self, phase: int, action: Callable[[], Any]) -> Any:
        try:
            return self.during(phase, action)
        except RuntimeError as error:
            self.call_error = id(error)
            raise

    def came_out_of_call(self, error: BaseException | None) -> bool:
        """Such an exception is usually the consequence of another rank's failure."""
        for _ in range(8):
            if error is None:
                break
            if id(error) == self.call_error or any(kind.__name__ == "DistError" for kind in type(error).__mro__):
                return True
            frames = [frame.f_code.co_filename for frame, _ in traceback.walk_tb(error.__traceback__)]
            if isinstance(error, RuntimeError) and frames and not is_user_code(frames[-1]) and has_failed(self.unawaited_work):
                return True
            error = error.__cause__ or error.__context__
        return False

    def wait_for(self, call: Call | None, has_timeout: bool, wait: Callable[[], Any]) -> Any:
        """A call that holds its rank up ends exactly when the rank's work resumes."""
        is_main, is_open = threading.get_ident() == self.main, call and call.end is None
        if is_main:
            self.waiting, self.waits_with_timeout = call, has_timeout
        result = self.communicate(WAIT, wait)
        if is_main:
            self.waiting = None  # It stays after an exception, which it helps to explain.
        if call and is_open:
            call.end = self.step.marks[-1][0] if is_main and self.step.marks else now()
        return result

    def backward(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        if self.phase == BACKWARD:  # activation checkpointing
            return original(*args, **kwargs)
        with contextlib.suppress(Exception):
            self.note_loss(args[0] if args else kwargs.get("tensors"), args[1] if len(args) > 1 else kwargs.get("grad_tensors"))
        if not has_optimiser and threading.get_ident() != self.main:
            self.adopt_thread()
        while self.unhooked_models:
            hook_reducer(self, self.unhooked_models.pop())
        self.step.has_gradients = self.saw_gradients = self.awaits_update = True
        result = self.during(BACKWARD, original, *args, **kwargs)
        if not has_optimiser:
            self.end_step()
        return result

    def note_loss(self, roots: Any, gradients: Any) -> None:
        [loss] = tensors_in(roots)
        torch, scale, on_cpu = sys.modules["torch"], self.scale, is_on_cpu(loss)
        self.on_gpu = self.on_gpu or not on_cpu
        if type(loss) is not torch.Tensor:
            if type(loss).__torch_dispatch__ is not torch.Tensor.__torch_dispatch__:  # Reading a DTensor may communicate.
                return
            with torch._C.DisableTorchFunction():
                return self.note_loss(loss.detach().as_subclass(torch.Tensor), gradients)
        if loss.numel() != 1 or (gradients is not None and tensors_in(gradients)):
            return
        if not scale and (factor := constant_factor_of(loss)) > 1:
            scale = self.unscale(factor)
        for earlier, _, _ in self.step.losses[-4:]:  # for the heartbeat, in case no optimiser step follows
            earlier.has_arrived()
        if len(self.step.losses) < MAX_STEP_EVENTS and (on_cpu or not is_capturing()):
            self.step.losses.append((Scalar(float(loss.item()) if on_cpu else loss), scale, micro_batches()))

    def unscale(self, factor: float) -> Scalar | None:
        """Libraries such as DeepSpeed scale the loss without GradScaler. In the script's own code, a factor may be part of the loss."""
        if not is_user_code(stack_of(sys._getframe())[-1][0]):
            self.notice("A library multiplies the loss by a power of two, which Rondo takes for a loss scale and divides out.")
            return Scalar(factor)
        if factor >= 128:
            self.notice("The loss includes a large power of two, which may be a loss scale. If so, report the loss with rondo.log().")
        return None

    def log_loss(self, loss: float) -> None:
        """Right after the optimiser's step, it is still about the step that has ended."""
        step = self.previous if self.previous and not self.previous.logged and not self.step.losses else self.step
        if len(step.logged) < MAX_STEP_EVENTS:
            step.logged.append(loss)

    def watched_closure(self, closure: Any) -> Any:
        """A closure's forward pass is no part of the optimiser step. L-BFGS calls it several times, and returns the first loss."""
        first_losses: list[int] = []

        def evaluate(*args: Any, **kwargs: Any) -> Any:
            result = self.during(OTHER, closure, *args, **kwargs)
            first_losses[:] = first_losses or [len(self.step.losses)]
            del self.step.losses[first_losses[0]:]
            return result
        return functools.wraps(closure)(evaluate) if isinstance(closure, (FunctionType, MethodType, functools.partial)) else closure

    def update(self, original: Function, optimiser: Any, /, *args: Any, **kwargs: Any) -> Any:
        if self.phase == UPDATE:  # an optimiser that wraps another
            return original(optimiser, *args, **kwargs)
        if "closure" in kwargs:
            kwargs["closure"] = self.watched_closure(kwargs["closure"])
        if threading.get_ident() != self.main and self.phase == OTHER:
            self.adopt_thread()
        result = self.during(UPDATE, original, optimiser, *map(self.watched_closure, args), **kwargs)
        self.awaits_update = False
        if self.step.number == 1:
            with contextlib.suppress(Exception):
                largest = max(one.numel() for group in optimiser.param_groups for one in group["params"])
                self.min_exchange = min(self.min_exchange, largest)
        if self.saw_gradients and not self.step.has_gradients:  # A wrapper may apply one backward pass in several parts.
            return result
        # Of several optimisers, the first ends the steps for as long as it is in use.
        self.foreign_steps += bool(self.step.losses) and self.phase == OTHER
        if self.optimiser() in (None, optimiser) or self.foreign_steps > TIMED_STEPS:
            self.optimiser, self.foreign_steps = weakref.ref(optimiser), 0
            self.end_step()
        return result

    def end_step(self) -> None:
        step, before = self.step, self.previous.totals_so_far if self.previous else [0] * len(self.step.totals)
        step.end, self.previous, self.unawaited_work = self.charge(self.account), step, None
        step.totals_so_far = list(map(operator.add, before, step.totals))
        self.step = Step(step.number + 1, step.end, self.schedule.times_next(step))
        if self.phase != OTHER:
            self.step.has_gradients = self.phase == BACKWARD
            self.enter(self.phase)
        self.awaiting_loss.append(step)
        with contextlib.suppress(Exception):
            self.collect_losses(MAX_QUEUED // 2)  # With CUDA graphs, a host can be a thousand steps ahead.
            self.advance_profiler()

    def collect_losses(self, max_awaited: int) -> None:
        while self.awaiting_loss:
            scalars = [scalar for loss in self.awaiting_loss[0].losses for scalar in loss[:2] if scalar]
            if not all(scalar.has_arrived() for scalar in scalars) and len(self.awaiting_loss) <= max_awaited:
                return
            self.dropped += len(self.finished) == MAX_QUEUED
            self.finished.append(self.awaiting_loss.popleft())

    def advance_profiler(self) -> None:
        """--profile STEP records three steps from STEP on, after a step of warm-up."""
        first, torch = int(os.environ.get("RONDO_WATCH_PROFILE", "0")), sys.modules["torch"]
        if self.profiler:
            self.profiler.step()
            if self.step.number == first + 3:
                profiler, self.profiler = self.profiler, None
                profiler.stop()
        elif self.step.number == first - 1 and not torch.autograd._profiler_enabled():
            def save(profiler: Any) -> None:
                file = os.path.join(self.folder, "profile", f"rank{self.rank}.json")
                os.makedirs(os.path.dirname(file), exist_ok=True)
                profiler.export_chrome_trace(file)
                self.state_fact("profile", first)
            self.profiler = torch.profiler.profile(schedule=torch.profiler.schedule(wait=0, warmup=1, active=3, repeat=1),
                                                   record_shapes=True, on_trace_ready=save)
            self.profiler.start()

    def note_ending(self, error: BaseException | None, site: tuple[str, int] = ("", 0), code: object = None) -> None:
        """The script may still catch it, so it counts only if no further step ends."""
        text = None
        if error and not isinstance(error, SystemExit):
            text, site = exception_text(error)
        if (text or site[0]) and threading.get_ident() in (self.main, threading.main_thread().ident):
            self.ending = (self.step.number, text, site, bool(text) and self.came_out_of_call(error))
            self.exit_code = code % 256 if isinstance(code, int) else int(code is not None)

    def close(self) -> None:
        if self.closed:
            return
        self.closed = True
        _, error, site, in_call = self.ending if self.ending[0] == self.step.number else (0, None, ("", 0), False)
        deadline = time.monotonic() + 5
        # A callback during Python's shutdown would abort the process.
        while any(call.end is None for call in self.callbacks.copy()) and time.monotonic() < deadline:
            time.sleep(0.01)
        if not self.on_gpu:
            await_native_threads(deadline)
        if self.step.number == 1 and not error:
            if len(self.step.losses) > 1:  # The optimiser was never used, so these may belong to many steps.
                self.step.losses.clear()
            self.end_step()
        with contextlib.suppress(Exception):
            while self.awaiting_loss and not error and time.monotonic() < deadline:
                time.sleep(0.01)
                self.collect_losses(MAX_QUEUED)
        with contextlib.suppress(Exception):
            self.collect_losses(0)
        if not error:  # The script may have caught the error of a call, and then given up.
            with contextlib.suppress(Exception):
                in_call = bool(self.call_error) or has_failed(self.unawaited_work)
        self.exit = ["exit", self.rank, self.start, now(), error, self.shown(site[0]), site[1], in_call, self.exit_code if site[0] else 0]
        self.is_exiting.set()
        self.has_exited.wait(2)  # The background thread writes it, because the disk may be stuck.
        self.last_calls.discard()

    # These run on the background threads.

    def poll_async_calls(self) -> None:
        """A callback could come while Python shuts down, if the script never waits for its call."""
        while not self.closed and self.has_polled.wait():
            self.has_polled.clear()
            while self.polled and not self.closed:
                time.sleep(0.001)
                for entry in list(self.polled):
                    work, call = entry[0](), entry[1]
                    if work is not None and work.is_completed() and not call.end:
                        call.end = now()
                    if work is None or call.end or now() - call.begin > 60e6:
                        self.polled.remove(entry)
                    del work

    def shown(self, file: str) -> str:
        return path_beside(self.script, file)

    def attach_source(self, file: str) -> None:
        if file and file not in self.sources and len(self.sources) < 16:
            self.sources.add(file)
            with contextlib.suppress(OSError), open(file, encoding="utf-8", errors="replace") as source:
                self.state_fact("source", self.shown(file), source.read(MAX_SOURCE_BYTES))

    def call_record(self, call: Call, origin: int) -> Record:
        if self.rank == 0:
            self.attach_source(call.site[0])
        return self.call_fields(call, origin)

    def call_fields(self, call: Call, origin: int) -> Record:
        elements, dtype, size = call.size
        return [call.channel, call.number, call.kind, call.peer, elements, dtype_name(dtype), size, self.shown(call.site[0]),
                call.site[1], call.begin - origin, None if call.end is None or self.on_gpu else call.end - origin]

    def take_steps(self) -> Iterator[Record]:
        """A step waits a little for its open calls, and for rondo.log()."""
        for _ in range(len(self.finished)):
            step = self.finished[0]
            age, is_open = now() - step.end, not self.on_gpu and any(call.end is None for call in step.calls)
            if not self.closed and age < (500_000 if is_open else 50_000):
                return
            self.finished.popleft()
            complete = step.timed and max(len(step.marks), len(step.calls)) <= MAX_STEP_EVENTS
            detail = complete and [None if self.on_gpu else step.phases(), [self.call_record(call, step.begin) for call in step.calls]]
            yield [step.number, step.begin, step.end, step.loss(), detail or None, step.totals, step.totals_so_far]

    def state(self, is_idle: bool) -> Record:
        """What the rank has posted, the calls that hold it up, and whether only their completion can release it."""
        recent = list(self.recent.copy())
        awaited = [self.waiting] if self.waiting else []
        if not awaited and not self.on_gpu and recent and not recent[-1].end and is_idle:
            awaited = [call for call in recent if call.overlaps and call.begin >= self.step.begin] if self.phase == BACKWARD else []
            awaited += recent[-1:] if recent[-1].blocks else []
        has_helpers = any(thread.ident != self.main and (not thread.daemon or thread.ident in self.posting_threads)
                          for thread in threading.enumerate())
        is_certain = bool(self.waiting) and self.phase == WAIT and not self.waits_with_timeout or not self.waiting
        frames = [] if self.closed else stack_of(sys._current_frames().get(self.main))
        stack = [[self.shown(file), line, function] for file, line, function in frames]
        return [dict(self.counts), [self.call_record(call, self.start) for call in recent],
                [index for index, call in enumerate(recent) if call in awaited], is_certain and not has_helpers, stack]

    def beat(self, is_idle: bool) -> None:
        at, progress = now(), self.progress
        if progress != self.seen_progress:
            self.seen_progress, self.moved, self.state_at = progress, at, 0
        sends_state = self.closed or (at - self.moved > 700_000 and at - self.state_at > 10_000_000)
        if not sends_state and at - self.beat_at < BEAT_SECONDS * 1e6:
            return
        file, line = site_of(sys._current_frames().get(self.main))
        state = self.state(is_idle) if sends_state else None
        if self.progress != progress:  # The rank has moved meanwhile, so the state may be inconsistent.
            state = None
        if state:
            self.state_at = at
            self.attach_source(file)
        self.beat_at = at
        dropped = self.dropped + self.log.latest.dropped
        self.beats.write([encoded(["beat", self.rank, self.start, at, progress, at - self.moved, self.phase, self.shown(file), line,
                                   dropped, self.on_gpu, state, *self.health()])])

    def health(self) -> Record:
        """The skipped steps, the present step's losses that are not finite, and whether the rank trains without the others."""
        diverged = sum(not math.isfinite(loss.value or 0) for loss, _, _ in self.step.losses[:])
        return [self.skipped_steps, diverged, self.saw_gradients and self.largest_exchange < self.min_exchange]

    def write_facts(self) -> None:
        facts = list(self.facts.copy())
        if self.log.kept.write([encoded(fact) for fact in facts]):
            for _ in facts:
                self.facts.popleft()

    def write_periodically(self) -> None:
        with contextlib.suppress(Exception):
            self.write_facts()
            remove_old_starts(self.folder, f"rank{self.rank}")
        if self.rank == 0:
            self.attach_source(self.script)
        used = 0.0
        while not self.has_exited.is_set():
            self.is_exiting.wait(TICK_SECONDS)
            last_record = self.exit
            before = used
            with contextlib.suppress(OSError):  # The thread may have ended.
                used = time.clock_gettime(self.cpu_clock)
            with contextlib.suppress(Exception):
                self.write_facts()
                self.log.write(list(self.take_steps()), bool(last_record))
                self.beat(used - before < 0.002)
                if last_record:
                    self.write_facts()
                    self.beats.write([encoded(last_record)])
            if last_record:
                self.has_exited.set()


def micro_batches() -> int:
    """A schedule of torch.distributed.pipelining starts a backward pass from each micro-batch's mean loss."""
    frame = caller_outside_hooks() if "torch.distributed.pipelining" in sys.modules else None
    while frame is not None:
        if frame.f_code.co_filename.endswith("pipelining/schedules.py"):
            schedule = frame.f_locals.get("self")
            if hasattr(schedule, "_n_microbatches"):
                return int(getattr(schedule, "_n_microbatches")) if getattr(schedule, "scale_grads", True) else 1
        frame = frame.f_back
    return 1


# The hooks

def wrap(owner: Any, name: str, wrapper: Function) -> None:
    """`wrapper` gets the original and its arguments. torch.compile sees only the original, so it builds the same graphs."""
    is_compiling = getattr(sys.modules.get("torch.compiler"), "is_dynamo_compiling", bool)
    original = getattr(owner, name)

    @functools.wraps(original)
    def wrapped(*args: Any, **kwargs: Any) -> Any:
        return original(*args, **kwargs) if is_compiling() else wrapper(original, *args, **kwargs)
    setattr(owner, name, wrapped)


def if_watching(method: Function) -> Function:
    def call(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        return method(current, original, *args, **kwargs) if current else original(*args, **kwargs)
    return call


def hide_from_compiler(code: CodeType = MODULE_CODE) -> None:
    sys.modules["torch._dynamo.eval_frame"].skip_code(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            hide_from_compiler(constant)


def kind_named(name: str) -> str | None:
    return next((kind for kind in KINDS if kind.replace("_", "") in name.replace("_", "")), None)


def posted(describe: Callable[[Watcher], Call], start: Callable[[], Any], work_in: Function) -> Any:
    """Starts a call. The watcher's own faults never reach the job."""
    watcher, call = current, None
    if watcher:
        try:
            call = describe(watcher)
        except Exception as error:
            watcher.miss_calls(f"A call could not be recorded ({error!r:.100})")
    # Gloo copies a message while it is posted, which must not look like computation between two calls.
    result = watcher.communicate(POST, start) if watcher and call and call.kind in ("send", "recv") else start()
    if watcher and call:
        with contextlib.suppress(Exception):
            watcher.follow(call, work_in(result))
    return result


@functools.lru_cache(maxsize=None)
def hook_dispatcher() -> Any:
    """Every call passes a c10d operator, also those that DDP and DTensor make from C++. The cache keeps the library alive."""
    torch = sys.modules["torch"]
    c10d, keys_of = torch._C._distributed_c10d, torch._C.DispatchKey
    below = torch._C._dispatch_keyset_full_after(keys_of.BackendSelect)

    def work_in(result: Any) -> Any:
        boxed = result[-1] if isinstance(result, tuple) else result
        return None if boxed is None else c10d.Work.unbox(boxed)

    def kernel(overload: Any, kind: str, places: list[int | None], keys: Any, *args: Any, **kwargs: Any) -> Any:
        def describe(watcher: Watcher) -> Call:
            group, peer, tag = (-1 if place is None else args[place] for place in places)
            return watcher.post(kind, c10d.ProcessGroup.unbox(group), args[:places[0]], peer, tag)
        start = functools.partial(overload.redispatch, keys & below, *args, **kwargs)
        return start() if keys.has(keys_of.Meta) else posted(describe, start, work_in)

    wrap(sys.modules["torch.distributed"], "_broadcast_coalesced",  # DDP waits in C++ for its buffers
         if_watching(lambda watcher, *args, **kwargs: watcher.communicate(WAIT, functools.partial(*args, **kwargs))))
    library = torch.library.Library("c10d", "IMPL")
    for name in [full[len("c10d::"):] for full in torch._C._dispatch_get_all_op_names() if full.startswith("c10d::")]:
        if kind := kind_named(name):
            overload = getattr(torch.ops.c10d, name).default
            arguments = [argument.name for argument in overload._schema.arguments]
            places = [next((arguments.index(one) for one in names if one in arguments), None)
                      for names in (["process_group"], ["dst", "src", "root_rank"], ["tag"])]
            library.impl(name, functools.partial(kernel, overload, kind, places), "BackendSelect", with_keyset=True)
    return library


@functools.lru_cache(maxsize=None)
def hook_methods() -> None:
    """For an older PyTorch, which Python kernels would crash. It has no hook for the calls that DDP makes from C++."""
    torch, dist = sys.modules["torch"], sys.modules["torch.distributed"]

    def method(kind: str, original: Function, group: Any, /, *args: Any, **kwargs: Any) -> Any:
        def describe(watcher: Watcher) -> Call:
            if kind in ("send", "recv"):
                return watcher.post(kind, group, args[:1], args[1] if len(args) > 2 else -1, args[-1])
            return watcher.post(kind, group, args, getattr(args[-1], "rootRank", -1) if args else -1, 0)
        return posted(describe, functools.partial(original, group, *args, **kwargs), lambda work: work)

    def broadcast_buffers(watcher: Watcher, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        call = posted(lambda _: watcher.post("broadcast", args[0], args[1:2], -1, 0),
                      lambda: watcher.recent[-1] if watcher.sees_all_calls else None, lambda _: None)
        return watcher.wait_for(call, False, functools.partial(original, *args, **kwargs))

    def forward(watcher: Watcher, original: Function, model: Any, /, *args: Any, **kwargs: Any) -> Any:
        if model not in hooked:
            hooked.add(model)
            watcher.unhooked_models.append(model)
        return original(model, *args, **kwargs)

    hooked: weakref.WeakSet[Any] = weakref.WeakSet()
    for name in dir(dist.ProcessGroup):
        if kind := kind_named(name):
            wrap(dist.ProcessGroup, name, functools.partial(method, kind))
    wrap(dist, "_broadcast_coalesced", if_watching(broadcast_buffers))
    wrap(torch.nn.parallel.DistributedDataParallel, "forward", if_watching(forward))


def hook_reducer(watcher: Watcher, model: Any) -> None:
    """Replaces DDP's all-reduce with one that hook_methods() sees, where that has the same arithmetic to the last bit."""
    def average(group: Any, bucket: Any) -> Any:
        work = group.allreduce([bucket.buffer().mul_(1 / group.size())])  # div_() would round differently
        future = work.get_future()
        return future.then(as_callback(operator.itemgetter(0), iter(future.value, None)))

    try:
        if model._get_ddp_logging_data().get("comm_hook"):  # the script's own hook
            return
        if model.gradient_as_bucket_view or model._join_config.enable or any(getattr(part, "sparse", False) for part in model.modules()):
            raise RuntimeError
        sys.modules["torch.distributed"]._register_comm_hook(model.reducer, model.process_group, average)
    except Exception:
        watcher.miss_calls("This PyTorch hides DDP's all-reduce with join(), bucket views or sparse gradients")


@functools.lru_cache(maxsize=None)
def hook_training() -> None:
    torch = sys.modules["torch"]

    def scale(watcher: Watcher, original: Function, scaler: Any, /, *args: Any, **kwargs: Any) -> Any:
        result = original(scaler, *args, **kwargs)
        with contextlib.suppress(Exception):
            watcher.scale = Scalar(scaler._scale) if is_on_cpu(scaler._scale) or not is_capturing() else None
        return result

    def skip_overflow(watcher: Watcher, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        if watcher.awaits_update and watcher.scale and watcher.step.has_gradients:
            watcher.skipped_steps += 1
            watcher.end_step()
        watcher.step.losses.clear()  # those of a second optimiser
        watcher.scale, watcher.awaits_update = None, False
        return original(*args, **kwargs)

    def report_exception(watcher: Watcher, original: Function, kind: Any, error: BaseException, trace: Any) -> Any:
        with contextlib.suppress(Exception):
            watcher.note_ending(error)
            watcher.close()
        return original(kind, error, trace)

    def leave(watcher: Watcher, original: Function, /, *args: Any) -> Any:
        """torch.multiprocessing.spawn() and many scripts handle an exception by exiting with an error code."""
        with contextlib.suppress(Exception):
            watcher.note_ending(sys.exc_info()[1] if args and args[0] else None, site_of(sys._getframe()), *args[:1])
        return original(*args)

    def leave_at_once(original: Function, /, *args: Any) -> Any:
        if current and sys.exc_info()[1] or hasattr(sys, "last_value"):
            end_process()
        return original(*args)

    def differentiate(watcher: Watcher, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        watcher.step.has_gradients = True
        return original(*args, **kwargs)

    scaler = getattr(torch.amp, "GradScaler", torch.cuda.amp.GradScaler)
    wrap(scaler, "scale", if_watching(scale))
    wrap(scaler, "update", if_watching(skip_overflow))
    wrap(torch.autograd, "backward", if_watching(Watcher.backward))
    wrap(torch._C._distributed_c10d.Work, "wait", if_watching(Watcher.wait))
    wrap(torch.autograd, "grad", if_watching(differentiate))
    for owner, name in ((torch.utils.data.DataLoader, "__iter__"), (torch.utils.data.dataloader._BaseDataLoaderIter, "__next__")):
        wrap(owner, name, if_watching(lambda watcher, *args: watcher.during(LOAD, *args)))
    wrap(sys, "excepthook", if_watching(report_exception))
    wrap(sys, "exit", if_watching(leave))
    wrap(os, "_exit", leave_at_once)
    atexit.register(end_process)


def start_watching(rank: int, world: int, is_distributed: bool) -> None:
    global current
    stop_watching()
    try:
        torch = sys.modules["torch"]
        if tuple(map(int, torch.__version__.split(".")[:2])) < (1, 13):
            raise RuntimeError("1.13 or later is needed")
        if is_distributed:
            hook_dispatcher() if hasattr(torch._ops.OpOverload, "redispatch") else hook_methods()
        hook_training()
        current = Watcher(os.environ["RONDO_WATCH"], rank, world)
        # A process of multiprocessing skips atexit.
        if finalisers := sys.modules.get("multiprocessing.util"):
            finalisers.Finalize(None, end_process, exitpriority=0)
    except Exception as error:
        warn(f"rank {rank} runs unwatched, because PyTorch {sys.modules['torch'].__version__} cannot be hooked: {error!r}")


def stop_watching() -> None:
    global current
    watcher, current = current, None
    if watcher:
        watcher.close()


def end_process() -> None:
    """Up to Python 3.12, multiprocessing calls this while the exception that ends its process is still active. Python keeps
    an uncaught exception in sys.last_value, also if the script has its own excepthook."""
    with contextlib.suppress(Exception):
        if current:
            current.note_ending(sys.exc_info()[1] or getattr(sys, "last_value", None))
    stop_watching()


@contextlib.contextmanager
def announced_arrival(arguments: dict[str, Any]) -> Iterator[None]:
    """Records that a rank is in init_process_group(), and then that it has got through."""
    def announce(has_joined: bool) -> None:
        with contextlib.suppress(Exception):
            rank, world = (int(os.environ[name.upper()] if arguments.get(name, -1) in (None, -1) else arguments[name])
                           for name in ("rank", "world_size"))
            record = ["arrival", rank, began, world, os.uname().nodename, path_beside(main_script(), file), line, has_joined]
            stream = Stream(os.environ["RONDO_WATCH"], f"rank{rank}-0", "beats")
            writer = threading.Thread(target=stream.write, args=([encoded(record)],), daemon=True)
            writer.start()
            writer.join(0.5)  # The disk may be stuck, and PyTorch may keep the GIL while it waits.

    began, (file, line) = now(), site_of(sys._getframe())
    announce(False)
    yield
    announce(True)


def hook_torch() -> None:
    """Nothing else is hooked until a process trains, so launchers and data loaders stay as they are."""
    torch, dist = sys.modules["torch"], sys.modules["torch.distributed"]
    is_alone = [os.environ.get("WORLD_SIZE", "1") == "1"]

    def initialise(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        if getattr(torch.multiprocessing.current_process(), "_inheriting", False):
            is_alone[0] = False  # A loader's worker imports a script that has no main guard. That is no new start of the job.
            return original(*args, **kwargs)
        with announced_arrival({**dict(zip(("backend", "init_method", "timeout", "world_size", "rank"), args)), **kwargs}):
            result = original(*args, **kwargs)
        is_alone[0] = False
        start_watching(dist.get_rank(), dist.get_world_size(), True)
        return result

    def step(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        if not current and is_alone[0]:
            is_alone[0] = False
            start_watching(0, 1, False)
        return current.update(original, *args, **kwargs) if current else original(*args, **kwargs)

    def construct(original: Function, optimiser: Any, /, *args: Any, **kwargs: Any) -> None:
        global has_optimiser
        original(optimiser, *args, **kwargs)
        has_optimiser = True
        if type(optimiser) not in hooked:
            hooked.add(type(optimiser))
            with contextlib.suppress(Exception):
                wrap(type(optimiser), "step", step)

    if extra := os.environ.get("RONDO_WATCH_AFTER_TORCH"):  # set by `rondo-cli launch --real`
        importlib.import_module("runpy").run_path(extra)
    hooked: set[type] = set()
    wrap(dist.distributed_c10d, "init_process_group", initialise)
    for module in (dist, sys.modules.get("torch.distributed.device_mesh")):
        if module:
            setattr(module, "init_process_group", dist.distributed_c10d.init_process_group)
    wrap(torch.optim.Optimizer, "__init__", construct)
    os.register_at_fork(after_in_child=lambda: globals().update(current=None))


def hook_rondo() -> None:
    def on_loss(loss: float) -> None:
        if current:
            current.log_loss(loss)
    setattr(sys.modules["rondo"], "_on_loss", on_loss)


class RondoStandIn:
    """Gives a script `rondo.log` and `rondo.span` on a cluster that has only this file."""

    def create_module(self, spec: Any) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        def log(*, loss: Any) -> None:
            getattr(module, "_on_loss")(float(getattr(loss, "data", loss)))

        def span(name: str) -> Iterator[None]:
            yield
        vars(module).update(log=log, span=contextlib.contextmanager(span))
        hook_rondo()


class AfterImport:
    """Hooks modules when the script imports them, so that it can still set environment variables first."""

    HOOKS: dict[str, Callable[[], None]] = {"torch": hook_torch, "torch._dynamo": hide_from_compiler, "rondo": hook_rondo}

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self.HOOKS:
            return None
        finders = (finder for finder in sys.meta_path if finder is not self and hasattr(finder, "find_spec"))
        spec = next(filter(None, (finder.find_spec(name, path, target) for finder in finders)), None)
        if name == "rondo" and not (spec and spec.origin):  # A folder of that name is no package.
            return importlib.machinery.ModuleSpec(name, cast(Any, RondoStandIn()))
        if spec and isinstance(spec.loader, importlib.machinery.SourceFileLoader):
            setattr(spec.loader, "exec_module", functools.partial(self.load, spec.loader.exec_module, name))
        return spec

    def load(self, execute: Function, name: str, module: Any) -> None:
        execute(module)
        try:
            self.HOOKS[name]()
        except Exception as error:
            warn(f"the job runs unwatched, because {name} cannot be hooked: {error!r}")


# The commands

SITE_CUSTOMIZE = """import sys
sys.path[:] = [path for path in sys.path if path != {folder!r}]
own = sys.modules.pop("sitecustomize")
if sys.version_info >= (3, 8):
    import importlib.util
    spec = importlib.util.spec_from_file_location("rondo_watch", {copy!r})
    sys.modules["rondo_watch"] = watch = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(watch)
    sys.meta_path.insert(0, watch.AfterImport())
    watch.report_signals()
try:
    import sitecustomize
except ImportError:
    sys.modules["sitecustomize"] = own
"""


def report_signals() -> None:
    """The command tells `run` of each signal that it handles, so that one that reached both is not passed on."""
    with contextlib.suppress(Exception):
        import signal
        path = os.path.join(os.environ["RONDO_WATCH_LOCAL"], f"signals.{os.getppid()}")
        descriptor = os.open(path, os.O_RDWR | os.O_NONBLOCK)
        signal.set_wakeup_fd(descriptor, warn_on_full_buffer=False)

        def stop_in_child() -> None:
            if (other := signal.set_wakeup_fd(-1)) != descriptor:
                signal.set_wakeup_fd(other)
        os.register_at_fork(after_in_child=stop_in_child)


class Node:
    """What `run` observes on its own machine, through a folder in memory: the deaths of ranks, and the signals of the command."""

    def __init__(self, records: str) -> None:
        import tempfile
        self.records = records
        self.folder = tempfile.mkdtemp(prefix="rondo-watch-", dir=os.environ.get("RONDO_WATCH_MEMORY", "/dev/shm"))
        self.ranks: dict[str, threading.Thread] = {}
        self.handled_at: dict[int, float] = {}
        self.passed_at: dict[int, float] = {}
        os.mkfifo(signals := os.path.join(self.folder, f"signals.{os.getpid()}"))
        self.signals = os.open(signals, os.O_RDWR)

    def observe(self) -> None:
        import select
        while True:
            if select.select([self.signals], [], [], 0.1)[0]:
                for number in os.read(self.signals, 64):
                    if time.monotonic() > self.passed_at.pop(number, 0) + 0.2:
                        self.handled_at[number] = time.monotonic()
            self.find_ranks()

    def find_ranks(self) -> None:
        with contextlib.suppress(OSError):
            for name in os.listdir(self.folder):
                thread = threading.Thread(target=self.await_death, args=(name,), daemon=True)
                if "." not in name and self.ranks.setdefault(name, thread) is thread:
                    thread.start()

    def await_death(self, name: str) -> None:
        """A rank that has recorded its exit removes its file. Until its parent notices the death, /proc has its status."""
        import fcntl
        with contextlib.suppress(OSError, ValueError), open(path := os.path.join(self.folder, name), "r+b") as file:
            (rank, start, process), code = map(int, name.split("-")), None
            fcntl.lockf(file, fcntl.LOCK_EX)
            at = now()
            with contextlib.suppress(OSError, IndexError), open(f"/proc/{process}/stat") as stat:
                status = int(stat.read().rpartition(")")[2].split()[49])
                code = -(status & 127) or status >> 8
            os.remove(path)
            stream = Stream(self.records, f"rank{rank}-{start}", "kept")
            stream.segment = 1
            stream.write([encoded(["death", rank, start, at, code, *LastCalls.read(file.read())])] if code != 0 else [])

    def has_reached_command(self, number: int) -> bool:
        """A scheduler signals all processes of a job, in any order."""
        time.sleep(0.25)
        if time.monotonic() < self.handled_at.pop(number, -2) + 2:
            return True
        self.passed_at[number] = time.monotonic()
        return False

    def close(self) -> None:
        import shutil
        self.find_ranks()
        deadline = time.monotonic() + 0.5
        for thread in list(self.ranks.values()):
            with contextlib.suppress(RuntimeError):  # It may not have started yet.
                thread.join(max(0, deadline - time.monotonic()))
        shutil.rmtree(self.folder, ignore_errors=True)


def hooked_environment(folder: str, hooks: str) -> dict[str, str]:
    """Every Python that the launcher starts imports sitecustomize."""
    import shutil
    copy = shutil.copy(os.path.abspath(__file__), os.path.join(hooks, "rondo_watch.py"))
    with open(os.path.join(hooks, "sitecustomize.py"), "w", encoding="utf-8") as file:
        file.write(SITE_CUSTOMIZE.format(folder=hooks, copy=copy))
    return {"PYTHONPATH": os.pathsep.join(filter(None, [hooks, os.environ.get("PYTHONPATH")])), "RONDO_WATCH": folder}


def supervise(command: list[str], environment: dict[str, str], beat: Callable[[], Any], node: Node | None) -> int:
    """Runs the command as if this process were not there: signals reach it, and it is killed if this process is."""
    import ctypes
    import signal
    import subprocess
    passed_on = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2}
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGCHLD, *passed_on})
    set_option = getattr(ctypes.CDLL(None), "prctl", lambda *_: 0)

    def prepare() -> None:
        set_option(1, signal.SIGKILL)  # PR_SET_PDEATHSIG
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    def beat_periodically() -> None:
        while True:
            beat()
            time.sleep(5 * BEAT_SECONDS)

    job = subprocess.Popen(command, env={**os.environ, **environment}, preexec_fn=prepare, close_fds=False)
    for task in [beat_periodically, node.observe] if node else [beat_periodically]:
        threading.Thread(target=task, daemon=True).start()
    while job.poll() is None:
        received = signal.sigwaitinfo({signal.SIGCHLD, *passed_on})
        # A terminal's Ctrl-C has reached the job already.
        if received.si_signo in passed_on and received.si_pid != 0 and not (node and node.has_reached_command(received.si_signo)):
            job.send_signal(received.si_signo)
    return job.returncode


def run(folder: str, command: list[str], profiled_step: int = 0) -> int:
    """Returns the command's exit code, which is negative if a signal ended it."""
    import shutil
    import tempfile
    folder, start, hooks, environment = os.path.abspath(folder), now(), "", {}
    try:
        os.makedirs(folder, mode=0o700, exist_ok=True)
        hooks = tempfile.mkdtemp(prefix=".hooks-", dir=folder)  # Other nodes see it too if the folder is shared.
        environment = {**hooked_environment(folder, hooks), "RONDO_WATCH_PROFILE": str(profiled_step)}
    except OSError as error:
        warn(f"the job runs unwatched, because {folder} cannot be written: {error.strerror}")
    node = None
    with contextlib.suppress(OSError):
        node = Node(folder)
        environment["RONDO_WATCH_LOCAL"] = node.folder
    stream = Stream(folder, f"launcher-{start}", "beats")

    def beat(code: int | None = None) -> None:
        stream.write([encoded(["launcher", start, now(), code])])

    def finish() -> None:
        if node:
            node.close()
        beat(code)
        shutil.rmtree(hooks, ignore_errors=True)

    try:
        code = supervise(command, environment, beat, node)
    except OSError as error:
        warn(f"{command[0]}: {error.strerror}")
        code = 127 if isinstance(error, FileNotFoundError) else 126
    last = threading.Thread(target=finish, daemon=True)  # The disk may be stuck.
    last.start()
    last.join(2)
    return code


def send(folder: str) -> int:
    """Prints whole lines only, and after each pass the time, until the reader closes the pipe."""
    offsets: dict[str, int] = {}
    output, patience = sys.stdout.buffer, time.monotonic() + 10
    while not os.path.isdir(folder):
        if time.monotonic() > patience:
            warn(f"{folder}: no such folder")
            return 2
        time.sleep(TICK_SECONDS)
    with contextlib.suppress(BrokenPipeError, KeyboardInterrupt):
        output.write(HEADER)
        while True:
            began = now()
            offsets = {file[4]: offsets.get(file[4], 0) for file in record_files(folder)}
            for name in offsets:
                lines = b""
                with contextlib.suppress(OSError), open(os.open(os.path.join(folder, name), os.O_NONBLOCK | os.O_NOFOLLOW), "rb") as file:
                    file.seek(offsets[name])
                    lines = file.read(2 * SEGMENT_BYTES["kept"])
                offsets[name] += output.write(lines[:lines.rfind(b"\n") + 1])
            output.write(encoded(["now", began]))
            output.flush()
            time.sleep(TICK_SECONDS)
    os._exit(0)  # Python would try to flush the closed pipe again.


def main() -> None:
    import argparse
    import signal
    parser = argparse.ArgumentParser(prog="rondo_watch.py", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="action", required=True)
    running = commands.add_parser("run", help="run a command, and record its ranks")
    running.add_argument("--profile", type=int, metavar="STEP", help="record three steps from this one with torch.profiler")
    running.add_argument("folder")
    running.add_argument("command", nargs=argparse.REMAINDER)
    commands.add_parser("send", help="print a folder's records as they come").add_argument("folder")
    arguments = parser.parse_args()
    if arguments.action == "send":
        sys.exit(send(arguments.folder))
    if not arguments.command:
        running.error("name the command to run, as in: run FOLDER torchrun --nproc_per_node 4 train.py")
    if arguments.profile is not None and arguments.profile < 3:
        running.error("--profile: expected step 3 or later")
    code = run(arguments.folder, arguments.command, arguments.profile or 0)
    if code < 0:
        with contextlib.suppress(OSError):  # SIGKILL has no handler.
            signal.signal(-code, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, {-code})
        os.kill(os.getpid(), -code)
    sys.exit(code)


if __name__ == "__main__":
    main()
