"""The futures of calls. A wait inside C++ would block without the engine seeing it, so a future completes before such a wait."""
from __future__ import annotations

import contextlib
import enum
from typing import Any, Iterator, Protocol, Sequence

import torch

from .patching import Function, wrap


class Work(Protocol):
    """What a future needs of its calls."""

    def wait(self) -> bool:
        """Blocks until they have completed."""

    def is_completed(self) -> bool:
        """Asks the engine."""

    def has_ended(self) -> bool:
        """Does not ask the engine."""

    def result(self) -> list[torch.Tensor]:
        """Their output tensors."""


class Completion(enum.Enum):
    ON_WAIT = enum.auto()
    AFTER_BACKWARD = enum.auto()  # just before DDP's own callback waits for it, which keeps the overlap
    AT_ONCE = enum.auto()


class Futures:
    def __init__(self) -> None:
        self._completion = Completion.ON_WAIT
        self._pending: dict[torch.futures.Future, tuple[Work, list[torch.Tensor]]] = {}
        self._awaited_by_script: list[torch.futures.Future] = []

    def install(self) -> None:
        is_done = torch._C.Future.done

        def wait(original: Function, future: torch.futures.Future) -> Any:
            # A future from then() does not tell which call it follows.
            while self._pending and not is_done(future):
                self._complete(future if future in self._pending else next(iter(self._pending)))
            return original(future)

        def wait_all(original: Function, futures: Sequence[torch.futures.Future]) -> Any:
            return [future.wait() for future in futures] if self._pending else original(futures)

        def poll(original: Function, future: torch.futures.Future) -> Any:
            for each in list(self._awaited_by_script):
                if each in self._pending:
                    self._pending[each][0].is_completed()
            return original(future)
        for name, wrapper in (("wait", wait), ("value", wait), ("done", poll)):
            wrap(torch._C.Future, name, wrapper)
        wrap(torch.futures, "wait_all", wait_all)

    @contextlib.contextmanager
    def completing(self, completion: Completion) -> Iterator[None]:
        before, self._completion = self._completion, completion
        try:
            yield
        finally:
            self._completion = before

    def of(self, work: Work, by_user: bool) -> torch.futures.Future:
        future = torch.futures.Future()
        self._pending[future] = work, work.result()
        if self._completion is Completion.AFTER_BACKWARD:
            torch.autograd.Variable._execution_engine.queue_callback(lambda: self._complete(future))
        elif self._completion is Completion.ON_WAIT and by_user:
            self._awaited_by_script.append(future)
        else:
            self._complete(future)
        return future

    def run_callbacks(self) -> None:
        """Completes the script's futures whose calls are known to have ended."""
        for future in list(self._awaited_by_script):
            if future in self._pending and self._pending[future][0].has_ended():
                self._complete(future)

    def _complete(self, future: torch.futures.Future) -> None:
        if future not in self._pending:
            return
        work, tensors = self._pending.pop(future)
        if future in self._awaited_by_script:
            self._awaited_by_script.remove(future)
        with self.completing(Completion.AT_ONCE):
            work.wait()
            future.set_result(tensors)


futures = Futures()
