"""The state of the rank that this process runs, and its requests to the engine."""
from __future__ import annotations

import collections
import json
import math
import os
import threading
from typing import Any, NoReturn

import rondo

from .channel import Channel
from .patching import NotSimulated
from .payloads import Part, Payload
from .sources import Site, called_function, current_site

_MAX_BATCH = 2000
_MAX_TEXT = 4000
_MAIN_THREAD_ONLY = "A simulated rank can communicate only from its main thread. Use async_op=True or Isend() for overlap."


class Rank:
    """Requests are collected until the rank needs an answer. The engine then plays them in simulated time."""

    def __init__(self, index: int, world_size: int, channel: Channel, is_spawned: bool) -> None:
        self.index = index
        self.is_spawned = is_spawned
        self.world_size = world_size
        self.completed: dict[int, tuple[int, int, list[Part]]] = {}  # the sender, round and result of open calls that have completed
        self.round = 0  # the latest round of the calls that it has waited for
        self.call_count = 0
        self.collective_counts: collections.Counter[str] = collections.Counter()
        self.has_optimizer = False
        self.has_spawned = False
        self.blocked = False
        self._channel = channel
        self._owner = (os.getpid(), threading.get_ident())
        self._requests: list[dict[str, Any]] = []
        self._payloads: list[Payload] = []
        self._last_compute: object = None
        self._noticed: set[tuple[Site, str]] = set()
        self._thread_call: Site | None = None
        self._steps = 0
        self._step_has_work = False

    def is_caller(self) -> bool:
        """False in the script's other threads and processes, such as a DataLoader's workers."""
        return self._owner == (os.getpid(), threading.get_ident())

    def require_main_thread(self) -> None:
        """An exception ends only its own thread, so the main thread reports the refusal with its next request."""
        if self.is_caller():
            return
        if called_function():
            self._thread_call = self._thread_call or current_site()
        raise NotSimulated(_MAIN_THREAD_ONLY)

    def request(self, action: str, site: Site = Site(), payload: Payload | None = None, **fields: Any) -> None:
        self.require_main_thread()
        if thread_call := self._thread_call:
            self._thread_call = None
            self.fail("exception", f"communicates from another thread. {_MAIN_THREAD_ONLY}", thread_call)
        if len(self._requests) >= _MAX_BATCH:
            self._requests.append({"do": "clock"})
            self._exchange()
        if rondo._span_names:
            fields["span"] = rondo._span_names[-1][:_MAX_TEXT]
        self._requests.append({"do": action, "file": site.file, "line": site.line, **fields})
        self._last_compute = None
        if payload is not None:
            self._payloads.append(payload)

    def ask(self, action: str, site: Site = Site(), **fields: Any) -> int:
        """Makes a request and blocks until the engine answers with the time in ns. Other ranks run meanwhile."""
        self.request(action, site, **fields)
        return self._exchange()

    def finish(self, action: str, site: Site, **fields: Any) -> None:
        """Makes the rank's last request."""
        self.request(action, site, **fields)
        self._send()

    def fail(self, problem: str, text: str, site: Site, **fields: Any) -> NoReturn:
        """Ends the run. Unlike an exception, the script cannot catch it."""
        self.finish("fail", site, problem=problem, text=text[:_MAX_TEXT], **fields)
        os._exit(1)

    def notice(self, text: str, site: Site) -> None:
        """Warns of something that goes wrong on a real cluster. `text` continues "At script.py:3, rank 2 "."""
        if self.is_caller() and (site, text) not in self._noticed:
            self._noticed.add((site, text))
            self.request("remark", site, text=text)

    def change_payload(self, payload: Payload, text: str, site: Site) -> None:
        """The notice comes first, because the new values may end the run before the rank's other requests are played."""
        self._requests.insert(0, {"do": "remark", "file": site.file, "line": site.line, "text": text})
        self._payloads.append(payload)

    def claim(self, index: int) -> None:
        """A spawned process takes the rank that it asks for, unless another one has asked for it before."""
        self.blocked = True
        self._channel.send((index, []))
        self._receive()

    def compute(self, flops: int, phase: str) -> None:
        site = current_site()
        key = (site, phase, rondo._span_names[-1:])
        self._step_has_work = self._step_has_work or phase != "update"
        if key == self._last_compute:
            self._requests[-1]["amount"] += flops
        else:
            self.request("compute", site, amount=flops, phase=phase)
            self._last_compute = key

    def begin_backward(self) -> None:
        self._step_has_work = True

    def end_step(self) -> None:
        self.request("step")
        self._steps += 1
        self._step_has_work = False

    def optimizer_stepped(self) -> None:
        """Several optimisers that step in a row make one step."""
        if self._step_has_work:
            self.end_step()

    def log_loss(self, loss: float) -> None:
        follows_step = self.has_optimizer and self._steps > 0 and not self._step_has_work
        self.request("loss", step=self._steps - follows_step, amount=loss if math.isfinite(loss) else None)
        if not self.has_optimizer:
            self.end_step()

    def _send(self) -> None:
        self.blocked = True
        self._channel.send((encode(self._requests), [tuple(payload) for payload in self._payloads]))
        self._requests, self._payloads = [], []

    def _exchange(self) -> int:
        self._send()
        return self._receive()

    def _receive(self) -> int:
        self.index, now, completed = self._channel.receive()
        self.completed.update(completed)
        self.blocked = False
        return int(now)


_encoder = json.JSONEncoder(ensure_ascii=False, check_circular=False)
_current: Rank | None = None


def encode(requests: list[dict[str, Any]]) -> bytes:
    return _encoder.encode(requests).encode(errors="replace") + b"\n"


def become(rank: Rank) -> None:
    global _current
    _current = rank
    rondo._on_loss = rank.log_loss


def current() -> Rank:
    assert _current is not None, "this process is not a simulated rank"
    return _current
