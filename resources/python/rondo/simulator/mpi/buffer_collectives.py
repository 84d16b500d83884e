"""The collectives for buffers. Each blocking one waits for its non-blocking form."""
from __future__ import annotations

import functools
import inspect
from typing import Any, Callable

import numpy

from .buffers import IN_PLACE, blocks, describe, fill, uneven_blocks, whole
from .messages import Messages
from .operations import SUM, Op
from .requests import MpiError, Request

Arrays = list[numpy.ndarray]
Splitter = Callable[[Any, int], Arrays]


def _counts(arrays: Arrays) -> list[int]:
    return [len(array) for array in arrays]


class BufferCollectives(Messages):
    def _only(self, peer: int, count: int) -> list[int]:
        return [count if index == peer else 0 for index in range(self.size)]

    def _collective(self, kind: str, inputs: Arrays, outputs: Arrays, root: int | None = None, **fields: Any) -> Request:
        if inputs and outputs and inputs[0].dtype != outputs[0].dtype:
            raise ValueError(f"the send buffer holds {inputs[0].dtype.name}, but the receive buffer holds {outputs[0].dtype.name}. "
                             "MPI does not convert between datatypes")
        return self._post(kind, [array.tobytes() for array in inputs], root, functools.partial(fill, outputs),
                          **describe((inputs or outputs)[0]), **fields)

    def _receive_buffer(self, recvbuf: Any) -> Any:
        if recvbuf is IN_PLACE or recvbuf is None:
            raise ValueError("this rank needs a receive buffer")
        return recvbuf

    def _reduce(self, kind: str, sendbuf: Any, recvbuf: Any, op: Op, root: int | None = None) -> Request:
        outputs = [whole(self._receive_buffer(recvbuf))] if root in (None, self.rank) else []
        if sendbuf is IN_PLACE and not outputs:
            raise ValueError("only the root may use MPI.IN_PLACE; the other ranks need a send buffer")
        own = outputs[0] if sendbuf is IN_PLACE else whole(sendbuf)
        if outputs and len(own) != len(outputs[0]):
            raise ValueError(f"the send buffer has {len(own)} elements, but the receive buffer has {len(outputs[0])}")
        if outputs and own is not outputs[0] and len(own) > 1 and numpy.may_share_memory(own, outputs[0]):
            raise MpiError("the send and receive buffers overlap (MPI_ERR_BUFFER). Use MPI.IN_PLACE as the send buffer")
        return self._collective(kind, [own], outputs, root, op=op.name_for(own), elements=len(own))

    def _gather(self, split: Splitter, sendbuf: Any, recvbuf: Any, root: int | None = None) -> Request:
        outputs = split(self._receive_buffer(recvbuf), self.size) if root in (None, self.rank) else []
        own = outputs[self.rank] if outputs and sendbuf is IN_PLACE else whole(sendbuf)
        return self._collective("all_gather" if root is None else "gather", [own], outputs, root,
                                sends=[len(own)] * self.size, receives=_counts(outputs))

    def _scatter(self, split: Splitter, sendbuf: Any, recvbuf: Any, root: int) -> Request:
        inputs = split(sendbuf, self.size) if root == self.rank else []
        own = inputs[root].copy() if inputs and recvbuf is IN_PLACE else whole(self._receive_buffer(recvbuf))
        return self._collective("scatter", inputs, [own], root,
                                sends=_counts(inputs) or [0] * self.size, receives=self._only(root, len(own)))

    def _all_to_all(self, split: Splitter, sendbuf: Any, recvbuf: Any) -> Request:
        outputs = split(self._receive_buffer(recvbuf), self.size)
        inputs = outputs if sendbuf is IN_PLACE else split(sendbuf, self.size)
        return self._collective("all_to_all", inputs, outputs, sends=_counts(inputs), receives=_counts(outputs))

    def _reduce_scatter(self, split: Splitter, sendbuf: Any, recvbuf: Any, op: Op) -> Request:
        inputs, own = split(recvbuf if sendbuf is IN_PLACE else sendbuf, self.size), whole(recvbuf)
        if sendbuf is IN_PLACE:
            own = own[:len(inputs[self.rank])]
        return self._collective("reduce_scatter", inputs, [own], op=op.name_for(own),
                                sends=_counts(inputs), receives=[len(own)] * self.size)

    def Ibarrier(self) -> Request:
        return self._post("barrier", [], None)

    def Ibcast(self, buf: Any, root: int = 0) -> Request:
        array = whole(buf)
        inputs, outputs = ([array], []) if root == self.rank else ([], [array])
        return self._collective("broadcast", inputs, outputs, root, elements=len(array))

    def Ireduce(self, sendbuf: Any, recvbuf: Any, op: Op = SUM, root: int = 0) -> Request:
        return self._reduce("reduce", sendbuf, recvbuf, op, root)

    def Iallreduce(self, sendbuf: Any, recvbuf: Any, op: Op = SUM) -> Request:
        return self._reduce("all_reduce", sendbuf, recvbuf, op)

    def Igather(self, sendbuf: Any, recvbuf: Any, root: int = 0) -> Request:
        return self._gather(blocks, sendbuf, recvbuf, root)

    def Igatherv(self, sendbuf: Any, recvbuf: Any, root: int = 0) -> Request:
        return self._gather(uneven_blocks, sendbuf, recvbuf, root)

    def Iallgather(self, sendbuf: Any, recvbuf: Any) -> Request:
        return self._gather(blocks, sendbuf, recvbuf)

    def Iallgatherv(self, sendbuf: Any, recvbuf: Any) -> Request:
        return self._gather(uneven_blocks, sendbuf, recvbuf)

    def Iscatter(self, sendbuf: Any, recvbuf: Any, root: int = 0) -> Request:
        return self._scatter(blocks, sendbuf, recvbuf, root)

    def Iscatterv(self, sendbuf: Any, recvbuf: Any, root: int = 0) -> Request:
        return self._scatter(uneven_blocks, sendbuf, recvbuf, root)

    def Ialltoall(self, sendbuf: Any, recvbuf: Any) -> Request:
        return self._all_to_all(blocks, sendbuf, recvbuf)

    def Ialltoallv(self, sendbuf: Any, recvbuf: Any) -> Request:
        return self._all_to_all(uneven_blocks, sendbuf, recvbuf)

    def Ireduce_scatter_block(self, sendbuf: Any, recvbuf: Any, op: Op = SUM) -> Request:
        return self._reduce_scatter(blocks, sendbuf, recvbuf, op)

    def Ireduce_scatter(self, sendbuf: Any, recvbuf: Any, recvcounts: Any = None, op: Op = SUM) -> Request:
        counts = self._exchange_numbers(len(whole(recvbuf))) if recvcounts is None else list(recvcounts)

        def split(spec: Any, ranks: int) -> Arrays:
            array = whole(spec)
            if len(array) != sum(counts):
                raise ValueError(f"the send buffer has {len(array)} elements, but the receive counts add up to {sum(counts)}")
            return uneven_blocks([array, counts], ranks)
        return self._reduce_scatter(split, sendbuf, recvbuf, op)

    def _exchange_numbers(self, number: int) -> list[int]:
        """Every rank's number. Like a barrier, this takes no simulated time."""
        request = self._post("barrier", [number.to_bytes(4, "big", signed=True)], None, list, result_of="all_gather")
        return [int.from_bytes(part, "big", signed=True) for part in request.wait()]


def _add_blocking_form(name: str) -> None:
    start = getattr(BufferCollectives, "I" + name.lower())
    signature = inspect.signature(start)

    def blocking(*args: Any, **kwargs: Any) -> None:
        signature.bind(*args, **kwargs)  # its error does not name the non-blocking form
        start(*args, **kwargs).wait()
    blocking.__code__ = blocking.__code__.replace(co_name=name)  # the timeline and mistakes take a call's name from the stack
    setattr(BufferCollectives, name, blocking)


for _name in [name for name in vars(BufferCollectives) if name.startswith("I")]:
    _add_blocking_form(_name[1:].capitalize())
