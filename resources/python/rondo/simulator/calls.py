"""Calls that have been posted. Results reach their tensors only at wait(), so a forgotten wait never works by luck."""
from __future__ import annotations

import collections
import datetime
import functools
import sys
from typing import Any, Iterable, Sequence

import torch

from . import backend_rules, payloads, rank
from .devices import plain_tensors
from .futures import futures
from .patching import Function, wrap
from .sources import called_function, current_site
from .uneven_timing import timing


class Call:
    """One send, receive or collective of this rank."""

    def __init__(self, kind: str, outputs: Sequence[torch.Tensor], stream: str, on_gpu: bool) -> None:
        """Calls in the same `stream` run in order, as a group's collectives do in NCCL. It is empty if there is no such guarantee."""
        owner = rank.current()
        self.id = owner.call_count
        self.site = current_site()
        function = called_function()
        self.by_user = bool(function)
        self.name = function or kind
        self.is_gloo_message = self.by_user and kind in ("send", "recv") and not on_gpu
        self.outputs = outputs
        self.stream = stream
        self.on_gpu = on_gpu
        self.completes_on_use = False  # the script has waited for it in a way that need not block yet
        self.sender = -1
        self.collective_in = ""  # its group
        self.done = False
        self._sent: tuple[torch.Tensor, payloads.Part] | None = None
        owner.call_count += 1
        open_calls[self.id] = self
        if self.by_user and outputs and function != "recv":  # recv() waits at once
            unfilled[self] = [_memory_of(tensor) for tensor in outputs]

    def complete(self, action: str = "wait", timeout: float | None = None, **fields: Any) -> bool:
        """Waits for the call, or with "poll" asks whether it has completed."""
        owner = rank.current()
        if not self.done and self.id not in owner.completed:
            timing.before_wait()
            owner.ask(action, current_site(), call=self.id, amount=timeout, **fields)
        if self.id in owner.completed:
            self.sender, own_round, parts = owner.completed.pop(self.id)
            owner.round = max(owner.round, own_round)
            del open_calls[self.id]
            unfilled.pop(self, None)
            self._deliver(parts)
            self.done, self.outputs, self._sent = True, [], None
        futures.run_callbacks()
        return self.done

    def _deliver(self, parts: list[payloads.Part]) -> None:
        with plain_tensors():
            if self.outputs:
                self._fill(parts)
            elif self._sent:
                self._warn_if_changed(*self._sent)

    def complete_on_use(self) -> None:
        self.completes_on_use = True
        if not all(map(_memory_of, self.outputs)):  # its use would go unnoticed
            self.complete()

    def abandon(self) -> None:
        """For a call that is still open when the script ends."""
        self._sent = None
        if not self.by_user:
            self.outputs = []
        elif not self.completes_on_use:
            if not self.complete("poll"):
                rank.current().fail("never_waited", f"exits without calling wait() on its {self.name}()", self.site)
            rank.current().notice(f"never calls wait() on its {self.name}(). It had completed when the rank exited, but a real "
                                  "backend may cancel a call whose handle is dropped, and reports errors only in wait().", self.site)
        self.complete()

    def watch_send_buffer(self, tensor: torch.Tensor, values: payloads.Part) -> None:
        if self.by_user and self.name != "send" and not timing.is_on:  # send() waits at once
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
        received = [payloads.converted(part, self.outputs[0].dtype) for part in received]
        if len(self.outputs) == 1:
            received = [b"".join(received)]
        room, sizes = [payloads.byte_count(tensor) for tensor in self.outputs], [len(part) for part in received]
        if room != sizes:
            rank.current().fail("mismatch", f"gives {self.name}() output tensors of {room} bytes, but the result has {sizes}", self.site)
        for tensor, part in zip(self.outputs, received):
            payloads.write(tensor, part)


open_calls: dict[int, Call] = {}  # those of this process's rank, by id
unfilled: dict[Call, list[range]] = {}  # the memory that the user's open calls will write to


def _span_of(tensor: Any) -> range:
    """The addresses from a tensor's first element to its last."""
    if type(tensor) not in (torch.Tensor, torch.nn.Parameter) or tensor.layout != torch.strided or tensor.is_meta or not tensor.numel():
        return range(0)
    start, last = tensor.data_ptr(), sum((size - 1) * stride for size, stride in zip(tensor.shape, tensor.stride()))
    return range(start, start + (last + 1) * tensor.element_size())


def _memory_of(tensor: Any) -> range:
    span = _span_of(tensor)
    return span if span and tensor.is_contiguous() else range(0)


def _overwrites(output: range, tensor: Any, used: range) -> bool:
    """A tensor with gaps counts only if it lies within the output."""
    overlap = range(max(used.start, output.start), min(used.stop, output.stop))
    return bool(overlap) and (overlap == used or tensor.is_contiguous())


def check_ready(values: Iterable[Any], stream: str = "", reader: str = "") -> None:
    """Ends the run if one of the tensors is the output of a call that the user has not waited for. There is only a notice for a
    strided view, and for a `reader` such as numpy(), whose result the script may not use until later."""
    for tensor in values:
        used = _span_of(tensor)
        for call, outputs in list(unfilled.items()):
            if not any(_overwrites(output, tensor, used) for output in outputs):
                continue
            if call.completes_on_use or (stream and call.stream == stream):
                call.complete()
            elif reader or not tensor.is_contiguous():
                rank.current().notice(f"{reader or 'uses a view of'} the tensor of {call.name}() at {call.site} before it has called "
                                      "wait(), so it may get the old values.", current_site())
            else:
                rank.current().fail("never_waited", f"uses the tensor of {call.name}() at {current_site()}, before it has called wait()",
                                    call.site)


def synchronize() -> None:
    """torch.cuda.synchronize() does not block for Gloo's calls."""
    for call in list(open_calls.values()):
        if call.on_gpu or not call.by_user:
            call.complete()
        else:
            call.complete_on_use()


def check_all_waited() -> None:
    """Call it when the script ends. Libraries may leave calls open, which are completed here."""
    while open_calls:
        min(open_calls.values(), key=lambda call: not call.by_user or call.completes_on_use).abandon()


_MAX_POLLS = 20_000  # after which a loop that Gloo would never leave counts as endless


class Work(torch._C._distributed_c10d.Work):  # type: ignore[misc]
    # PyTorch's C++ may hold a Work without keeping its Python half alive.
    _unwaited: set[Work] = set()
    _recent: collections.deque[Work] = collections.deque(maxlen=4096)

    def __init__(self, calls: list[Call], members: list[int], tensors: Sequence[torch.Tensor], timeout: float) -> None:
        super().__init__()
        self._timeout = timeout
        self._calls, self._members, self._tensors = calls, members, list(tensors)
        self._polls = 0
        if not all(call.by_user for call in calls):
            Work._unwaited.add(self)

    def wait(self, timeout: object = None) -> bool:
        seconds = timeout.total_seconds() if isinstance(timeout, datetime.timedelta) else 0
        for call in self._calls:
            call.complete(timeout=seconds or self._timeout)
        if self in Work._unwaited:
            Work._unwaited.remove(self)
            Work._recent.append(self)
            if sum(tensor.numel() for tensor in self._tensors) > 1024:  # DDP's join() reads small results later
                self._tensors = []
        return True

    synchronize = block_current_stream = wait

    def __del__(self) -> None:
        if not backend_rules.is_strict or not rank.current().is_caller() or rank.current().blocked or sys.exc_info()[1]:
            return
        for call in self._calls:
            if call.is_gloo_message and not call.outputs and not call.done and not call.complete("poll"):
                backend_rules.report(backend_rules.DROPPED_SEND, call.site)

    def is_completed(self) -> bool:
        if any(call.is_gloo_message and not call.done for call in self._calls):
            self._polls += 1
            if not backend_rules.is_strict or self._polls > _MAX_POLLS:
                backend_rules.report(backend_rules.POLLING, current_site())
            if backend_rules.is_strict:
                return False
        return all(call.complete("poll") for call in self._calls)

    def has_ended(self) -> bool:
        """Unlike is_completed(), it does not ask the engine."""
        return all(call.done or call.id in rank.current().completed for call in self._calls)

    def source_rank(self) -> int:
        return self._members.index(self._calls[0].sender)

    _source_rank = source_rank

    def result(self) -> list[torch.Tensor]:
        return self._tensors

    def get_future(self) -> torch.futures.Future:
        for call in self._calls:
            if call.by_user:
                call.complete_on_use()
        return futures.of(self, all(call.by_user and not call.done for call in self._calls))


def _read_values(reader: str, original: Function, tensor: torch.Tensor, /, *args: Any, **kwargs: Any) -> Any:
    if unfilled and rank.current().is_caller():
        check_ready([tensor], reader=reader)
    return original(tensor, *args, **kwargs)


def install() -> None:
    futures.install()
    # They read a tensor without an operator that the meter would see.
    for name, reader in {"tolist": "", "__repr__": "", "numpy": "takes a NumPy array of", "__reduce_ex__": "saves",
                         "__deepcopy__": "copies", "__dlpack__": "exports"}.items():
        wrap(torch.Tensor, name, functools.partial(_read_values, reader))
