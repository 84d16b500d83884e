"""A communicator: its ranks, how it is split, its scans, and its collectives for Python objects, which travel as their pickles."""
from __future__ import annotations

import functools
import pickle
from typing import Any, Callable, NoReturn

from .. import rank
from ..patching import Function
from ..sources import current_site
from .buffer_collectives import BufferCollectives
from .buffers import IN_PLACE, describe, whole
from .cartesian import Grid
from .messages import OBJECT, Messages, pickled, unpickled
from .operations import SUM, Op
from .requests import PROC_NULL, UNDEFINED, Decoder, MpiError


def _all_unpickled(parts: list[bytes]) -> list[Any]:
    return [pickle.loads(part) for part in parts]


def _name_of(op: Function) -> str:
    return op.name if isinstance(op, Op) else "a function"


class _NullComm:
    def __bool__(self) -> bool:
        return False

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(f"MPI.COMM_NULL has no {name} (MPI_ERR_COMM). Split() returns it for the colour MPI.UNDEFINED")


COMM_NULL = _NullComm()


class Comm(BufferCollectives):
    _splits = 0

    def Get_rank(self) -> int:
        return self.rank

    def Get_size(self) -> int:
        return self.size

    def Split(self, color: int = 0, key: int = 0) -> Comm | _NullComm:
        return self._split(color, key, Comm)

    def _split(self, color: int, key: int, create: Callable[[str, list[int]], Comm]) -> Comm | _NullComm:
        color, key = int(color), int(key)
        if color < 0 and color != UNDEFINED:
            raise MpiError(f"the colour must be MPI.UNDEFINED or at least 0, not {color} (MPI_ERR_ARG)")
        colors, keys = self._exchange_numbers(color), self._exchange_numbers(key)
        self._splits += 1
        if color == UNDEFINED:
            return COMM_NULL
        order = sorted((index for index in range(self.size) if colors[index] == color), key=lambda index: keys[index])
        return create(f"{self._group.key}/{self._splits}.{color}", [self._group.members[index] for index in order])

    def Dup(self) -> Comm | _NullComm:
        return self.Split()

    def Clone(self) -> Comm | _NullComm:
        return self.Dup()

    def Create_cart(self, dims: Any, periods: Any = None, reorder: bool = False) -> Comm | _NullComm:
        """Ranks keep their numbers, which MPI allows also with `reorder`."""
        grid = Grid(dims, periods)
        if grid.size > self.size:
            raise MpiError(f"a grid of {grid.dims} needs {grid.size} ranks, but there are {self.size} (MPI_ERR_ARG)")
        return self._split(0 if self.rank < grid.size else UNDEFINED, 0, functools.partial(Cartcomm, grid))

    def Free(self) -> None:
        """A simulated communicator holds nothing that needs to be released."""

    def Abort(self, errorcode: int = 0) -> NoReturn:
        rank.current().fail("exception", f"calls Abort({errorcode})", current_site())

    def _share(self, kind: str, objects: list[Any], decode: Decoder, root: int | None = None, **fields: Any) -> Any:
        """There is one object for each rank, one for all of them, or none."""
        parts = [pickled(each) for each in objects]
        sizes = [len(part) for part in parts] or [0]
        return self._post(kind, parts, root, decode, sends=sizes * (self.size // len(sizes)), **OBJECT, **fields).wait()

    def _one_for_each_rank(self, objects: Any) -> list[Any]:
        listed = [None] * self.size if objects is None else list(objects)
        if len(listed) != self.size:
            raise ValueError(f"expected {self.size} items, one for each rank, but got {len(listed)}")
        return listed

    def barrier(self) -> None:
        self.Ibarrier().wait()

    def bcast(self, obj: Any, root: int = 0) -> Any:
        return self._share("broadcast", [obj] if root == self.rank else [], unpickled, root)

    def scatter(self, sendobj: Any, root: int = 0) -> Any:
        return self._share("scatter", self._one_for_each_rank(sendobj) if root == self.rank else [], unpickled, root)

    def gather(self, sendobj: Any, root: int = 0) -> Any:
        return self._share("gather", [sendobj], _all_unpickled, root) or None

    def allgather(self, sendobj: Any) -> Any:
        return self._share("all_gather", [sendobj], _all_unpickled)

    def alltoall(self, sendobj: Any) -> Any:
        return self._share("all_to_all", self._one_for_each_rank(sendobj), _all_unpickled)

    def reduce(self, sendobj: Any, op: Function = SUM, root: int = 0) -> Any:
        objects = self._share("reduce", [sendobj], _all_unpickled, root, result_of="gather", op=_name_of(op))
        return functools.reduce(op, objects) if objects else None

    def allreduce(self, sendobj: Any, op: Function = SUM) -> Any:
        return self.bcast(self.reduce(sendobj, op))

    def _begin_scan(self, **fields: Any) -> tuple[Messages, int, int]:
        """A scan is a chain of messages that no receive of the script can match. Returns it, and the previous and the next rank."""
        self._post("barrier", [], None, **fields).wait()
        previous, following = (index if 0 <= index < self.size else PROC_NULL for index in (self.rank - 1, self.rank + 1))
        return Messages(f"{self._group.key} scan", self._group.members), previous, following

    def _scan_objects(self, own: Any, op: Function, inclusive: bool) -> Any:
        chain, previous, following = self._begin_scan(op=_name_of(op), **OBJECT)
        before = chain.recv(source=previous)
        total = op(before, own) if self.rank else unpickled([pickled(own)])
        chain.ssend(total, following)
        return total if inclusive else before

    def _scan_buffers(self, sendbuf: Any, recvbuf: Any, op: Op, inclusive: bool) -> None:
        output, own = whole(recvbuf), whole(recvbuf if sendbuf is IN_PLACE else sendbuf).copy()
        if (output.dtype, len(output)) != (own.dtype, len(own)):
            raise ValueError("the send and receive buffers must have the same datatype and count")
        chain, previous, following = self._begin_scan(op=op.name_for(own), elements=len(own), **describe(own))
        chain.Recv(output, previous)
        total = op.for_arrays(output, own).astype(own.dtype) if self.rank else own
        chain.Ssend(total, following)
        if inclusive:
            output[:] = total

    def scan(self, sendobj: Any, op: Function = SUM) -> Any:
        return self._scan_objects(sendobj, op, inclusive=True)

    def exscan(self, sendobj: Any, op: Function = SUM) -> Any:
        return self._scan_objects(sendobj, op, inclusive=False)

    def Scan(self, sendbuf: Any, recvbuf: Any, op: Op = SUM) -> None:
        self._scan_buffers(sendbuf, recvbuf, op, inclusive=True)

    def Exscan(self, sendbuf: Any, recvbuf: Any, op: Op = SUM) -> None:
        self._scan_buffers(sendbuf, recvbuf, op, inclusive=False)


class Cartcomm(Comm):
    def __init__(self, grid: Grid, key: str, members: list[int]) -> None:
        super().__init__(key, members)
        self._grid = grid
        self.topo = self.dims, self.periods, self.coords = self.Get_topo()
        self.dim = self.ndim = self.Get_dim()

    def Get_topo(self) -> tuple[list[int], list[int], list[int]]:
        return list(self._grid.dims), list(self._grid.periods), self._grid.coords(self.rank)

    def Get_dim(self) -> int:
        return len(self._grid.dims)

    def Get_coords(self, rank: int) -> list[int]:
        return self._grid.coords(rank)

    def Get_cart_rank(self, coords: Any) -> int:
        if (found := self._grid.rank_at(coords)) == PROC_NULL:
            raise MpiError(f"the coordinates {list(coords)} are outside the grid of {self.dims} (MPI_ERR_ARG)")
        return found

    def Shift(self, direction: int, disp: int) -> tuple[int, int]:
        return self._grid.shifted(self.rank, direction, -disp), self._grid.shifted(self.rank, direction, disp)

    def Sub(self, remain_dims: Any) -> Comm | _NullComm:
        if len(remain_dims) != self.ndim:
            raise ValueError(f"expected {self.ndim} items, one for each dimension, but got {len(remain_dims)}")
        corner = self._grid.rank_at([0 if remains else place for place, remains in zip(self._grid.coords(self.rank), remain_dims)])
        grid = self._grid.part([axis for axis in range(self.ndim) if remain_dims[axis]])
        return self._split(corner, 0, functools.partial(Cartcomm, grid))

    def Dup(self) -> Comm | _NullComm:
        return self.Sub([True] * self.ndim)
