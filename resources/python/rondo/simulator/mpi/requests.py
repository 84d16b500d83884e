"""MPI's requests and statuses, on the simulator's posted calls."""
from __future__ import annotations

from typing import Any, Callable, Sequence

from .. import rank
from ..calls import Call, open_calls
from ..payloads import Part
from . import Partial
from .buffers import DATATYPES, Datatype

ANY_SOURCE = ANY_TAG = -1
PROC_NULL, UNDEFINED = -2, -32766
Decoder = Callable[[list[bytes]], Any]  # makes a call's result from what has arrived


class MpiError(RuntimeError):
    pass


class Status(Partial):
    def __init__(self, source: int = ANY_SOURCE, tag: int = ANY_TAG, count: int = 0) -> None:
        self.source, self.tag, self.count, self.error = source, tag, count, 0

    def Get_source(self) -> int:
        return self.source

    def Get_tag(self) -> int:
        return self.tag

    def Get_error(self) -> int:
        return self.error

    def Get_count(self, datatype: Datatype = DATATYPES["BYTE"]) -> int:
        return UNDEFINED if self.count % datatype.size else self.count // datatype.size

    Get_elements = Get_count


class MpiCall(Call):
    is_finalized = False
    _is_first = True

    def __init__(self, kind: str, decode: Decoder, bufferable: bool) -> None:
        rank.current().require_main_thread()
        if MpiCall.is_finalized:
            raise MpiError("MPI cannot be used after MPI.Finalize()")
        if MpiCall._is_first:
            MpiCall._is_first = False
            rank.current().request("notice", text="NumPy's computation takes no simulated time, so MPI.Wtime() and the timeline show only "
                                   "communication, time.sleep() and PyTorch's computation.")
        super().__init__(kind, [], "", on_gpu=False)
        self._decode, self._bufferable = decode, bufferable
        self.result: Any = None

    def _deliver(self, parts: list[Part]) -> None:
        self.result = self._decode([part or b"" for part in parts])

    def abandon(self) -> None:
        wait = "wait()" if self.name.islower() else "Wait()"
        if not self.completes_on_use:
            if not self.complete("poll") and not self._bufferable:
                rank.current().fail("never_waited", f"exits without calling {wait} on its {self.name}()", self.site, api="mpi")
            rank.current().notice(f"never calls {wait} on its {self.name}(). MPI guarantees nothing about a request or its buffer until "
                                  "then, and Rondo fills a receive buffer only then.", self.site)
        self.complete()


class ProbeCall(MpiCall):
    def abandon(self) -> None:
        open_calls.pop(self.id, None)


class Request(Partial):
    """Like MPI_REQUEST_NULL, it is false once it has been waited for. A message to or from PROC_NULL has a status but no call."""

    def __init__(self, call: MpiCall | None = None, status: Status | None = None) -> None:
        self._call, self._status = call, status

    def __bool__(self) -> bool:
        return self._status is not None

    def __eq__(self, other: object) -> bool:
        return self is other or (isinstance(other, Request) and not self and not other)

    def _has_completed(self, **fields: Any) -> bool:
        return self._call is None or self._call.complete("poll", **fields)

    def wait(self, status: Status | None = None) -> Any:
        call, own_status = self._call, self._status
        self._call = self._status = None
        if call:
            call.complete()
        if status is not None:
            vars(status).update(vars(own_status or Status()))
        return call and call.result

    def test(self, status: Status | None = None) -> tuple[bool, Any]:
        return (True, self.wait(status)) if self._has_completed(api="mpi") else (False, None)

    @staticmethod
    def waitall(requests: Sequence[Request], statuses: list[Status] | None = None) -> list[Any]:
        statuses = [] if statuses is None else statuses
        statuses += [Status() for _ in range(len(statuses), len(requests))]
        return [request.wait(status) for request, status in zip(requests, statuses)]

    @staticmethod
    def testall(requests: Sequence[Request], statuses: list[Status] | None = None) -> tuple[bool, list[Any] | None]:
        done = all(request._has_completed(api="mpi") for request in requests)
        return done, Request.waitall(requests, statuses) if done else None

    @staticmethod
    def _take_any(requests: Sequence[Request], status: Status | None, **fields: Any) -> tuple[int, bool, Any]:
        for index, request in enumerate(requests):
            if request and request._has_completed(**fields):
                return index, True, request.wait(status)
        return UNDEFINED, not any(requests), None

    @staticmethod
    def testany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, bool, Any]:
        return Request._take_any(requests, status, api="mpi")

    @staticmethod
    def waitany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, Any]:
        while True:  # the engine suspends a rank that only polls
            index, done, result = Request._take_any(requests, status)
            if done:
                return index, result

    def Wait(self, status: Status | None = None) -> bool:
        self.wait(status)
        return True

    def Test(self, status: Status | None = None) -> bool:
        return self.test(status)[0]

    @staticmethod
    def Waitall(requests: Sequence[Request], statuses: list[Status] | None = None) -> bool:
        Request.waitall(requests, statuses)
        return True

    @staticmethod
    def Testall(requests: Sequence[Request], statuses: list[Status] | None = None) -> bool:
        return Request.testall(requests, statuses)[0]

    @staticmethod
    def Waitany(requests: Sequence[Request], status: Status | None = None) -> int:
        return Request.waitany(requests, status)[0]

    @staticmethod
    def Testany(requests: Sequence[Request], status: Status | None = None) -> tuple[int, bool]:
        return Request.testany(requests, status)[:2]

    def Free(self) -> None:
        if self._call:
            self._call.completes_on_use = True
        self._call = self._status = None
