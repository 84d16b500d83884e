"""Calls that have been posted. Results reach their tensors only at wait(), so a forgotten wait never works by luck."""
from __future__ import annotations

import collections
import contextlib
from typing import Any, Iterable, Iterator, Sequence

import torch

from . import payloads, rank
from .devices import plain_tensors
from .patching import Function, wrap
from .sources import called_function, current_site


class Call:
    """One send, receive or collective of this rank."""

    def __init__(self, kind: str, outputs: Sequence[torch.Tensor], stream: str) -> None:
        """Calls in the same `stream` run in order, as a group's collectives do in NCCL. It is empty if there is no such guarantee."""
        owner = rank.current()
        self.id = owner.call_count
        self.site = current_site()
        function = called_function()
        self.by_user = bool(function)
        self.name = function or kind
        self.outputs = outputs
        self.stream = stream
        self.sender = -1
        self.done = False
        self._sent: tuple[torch.Tensor, payloads.Part] | None = None
        owner.call_count += 1
        owner.open_calls[self.id] = self
        if self.by_user and outputs and function != "recv":  # recv() waits at once
            unfilled[self] = [_memory_of(tensor) for tensor in outputs]

    def complete(self, action: str = "wait") -> bool:
        """Waits for the call, or with "poll" asks whether it has completed."""
        owner = rank.current()
        if not self.done and self.id not in owner.completed:
            owner.ask(action, current_site(), call=self.id)
        if self.id in owner.completed:
            self.sender, parts = owner.completed.pop(self.id)
            del owner.open_calls[self.id]
            unfilled.pop(self, None)
            with plain_tensors():
                if self.outputs:
                    self._fill(parts)
                elif self._sent:
                    self._warn_if_changed(*self._sent)
            self.done, self.outputs, self._sent = True, [], None
        return self.done

    def watch_send_buffer(self, tensor: torch.Tensor, values: payloads.Part) -> None:
        if self.by_user and self.name != "send":  # send() waits at once
            self._sent = tensor, values

    def _warn_if_changed(self, tensor: torch.Tensor, values: payloads.Part) -> None:
        """This is only a warning, because a reply may have told the script that the message has arrived."""
        if payloads.read(tensor) != values:
            rank.current().request("notice", text=f"The tensor of {self.name}() at {self.site} changes before wait(). "
                                   "Rondo sent the old values, but a real backend may send the new ones.")

    def _fill(self, parts: list[payloads.Part]) -> None:
        received = [part for part in parts if part is not None]
        if len(received) < len(parts) or not payloads.has_values(self.outputs[0]):
            return
        if len(self.outputs) == 1:
            received = [b"".join(received)]
        room, sizes = [payloads.byte_count(tensor) for tensor in self.outputs], [len(part) for part in received]
        if room != sizes:
            rank.current().fail("mismatch", f"gives {self.name}() output tensors of {room} bytes, but the result has {sizes}", self.site)
        for tensor, part in zip(self.outputs, received):
            payloads.write(tensor, part)


unfilled: dict[Call, list[range]] = {}  # the memory that the user's open calls will write to


def _memory_of(tensor: Any) -> range:
    if type(tensor) not in (torch.Tensor, torch.nn.Parameter) or tensor.layout != torch.strided or tensor.is_meta:
        return range(0)
    start = tensor.data_ptr()
    return range(start, start + payloads.byte_count(tensor)) if tensor.is_contiguous() else range(0)


def check_ready(values: Iterable[Any], stream: str = "") -> None:
    """Ends the run if one of the tensors is the output of a call that the user has not waited for."""
    for used in filter(None, map(_memory_of, values)):
        for call, outputs in list(unfilled.items()):
            if not any(max(used.start, output.start) < min(used.stop, output.stop) for output in outputs):
                continue
            if not stream or call.stream != stream:
                rank.current().fail("never_waited", f"uses the tensor of {call.name}() at {current_site()}, before it has called wait()",
                                    call.site)
            call.complete()


def complete_all() -> None:
    for call in list(rank.current().open_calls.values()):
        call.complete()


def check_all_waited() -> None:
    """Call it when the script ends. Libraries may leave calls open, which are completed here."""
    for call in rank.current().open_calls.values():
        if call.by_user:
            rank.current().fail("never_waited", f"exits without calling wait() on its {call.name}()", call.site)
        call.outputs = []
    complete_all()


class Work(torch._C._distributed_c10d.Work):  # type: ignore[misc]
    # PyTorch's C++ may hold a Work without keeping its Python half alive.
    _unwaited: set[Work] = set()
    _recent: collections.deque[Work] = collections.deque(maxlen=4096)

    def __init__(self, calls: list[Call], members: list[int], tensors: Sequence[torch.Tensor]) -> None:
        super().__init__()
        self._calls, self._members, self._tensors = calls, members, list(tensors)
        if not all(call.by_user for call in calls):
            Work._unwaited.add(self)

    def wait(self, timeout: object = None) -> bool:
        for call in self._calls:
            call.complete()
        if self in Work._unwaited:
            Work._unwaited.remove(self)
            Work._recent.append(self)
            if sum(tensor.numel() for tensor in self._tensors) > 1024:  # DDP's join() reads small results later
                self._tensors = []
        return True

    synchronize = block_current_stream = wait

    def is_completed(self) -> bool:
        return all(call.complete("poll") for call in self._calls)

    def source_rank(self) -> int:
        return self._members.index(self._calls[0].sender)

    _source_rank = source_rank

    def result(self) -> list[torch.Tensor]:
        return self._tensors

    def get_future(self) -> torch.futures.Future:
        return futures.of(self)


class Futures:
    """DDP waits for its futures inside C++, where the engine would not see it block. Futures that are created during the backward
    pass therefore complete at its end, just before DDP's own callback, which keeps the overlap. All others complete at once."""

    def __init__(self) -> None:
        self._deferring = False
        self._pending: collections.deque[tuple[Work, list[torch.Tensor], torch.futures.Future]] = collections.deque()

    def install(self) -> None:
        def wait(original: Function, future: torch.futures.Future) -> Any:
            if not future.done():
                self._complete()
            return original(future)
        wrap(torch._C.Future, "wait", wait)

    @contextlib.contextmanager
    def deferring(self, enabled: bool) -> Iterator[None]:
        before, self._deferring = self._deferring, enabled
        try:
            yield
        finally:
            self._deferring = before

    def of(self, work: Work) -> torch.futures.Future:
        future = torch.futures.Future()
        tensors = work.result()
        if self._deferring:
            self._pending.append((work, tensors, future))
            torch.autograd.Variable._execution_engine.queue_callback(self._complete)
        else:
            work.wait()
            future.set_result(tensors)
        return future

    def _complete(self) -> None:
        with self.deferring(False):
            while self._pending:
                work, tensors, future = self._pending.popleft()
                work.wait()
                future.set_result(tensors)


futures = Futures()


def _read_values(original: Function, tensor: torch.Tensor, /, *args: Any, **kwargs: Any) -> Any:
    if unfilled and rank.current().is_caller():
        check_ready([tensor])
    return original(tensor, *args, **kwargs)


def install() -> None:
    futures.install()
    for name in ("tolist", "__repr__"):  # they read a tensor without an operator that the meter would see
        wrap(torch.Tensor, name, _read_values)
