"""Turns mpi4py's buffer specifications, such as [array, counts, displacements, MPI.DOUBLE], into flat NumPy views."""
from __future__ import annotations

import itertools
from typing import Any

import numpy
import torch

from .. import rank
from ..sources import current_site
from . import Partial, refuse

IN_PLACE = object()


class Datatype(Partial):
    def __init__(self, name: str, code: str) -> None:
        self.name, self.dtype = f"MPI_{name}", numpy.dtype(code)
        self.size: int = self.dtype.itemsize

    def Get_size(self) -> int:
        return self.size


DATATYPES = {name: Datatype(name, code) for code, names in {
    "i1": "CHAR SIGNED_CHAR INT8_T", "i2": "SHORT INT16_T", "i4": "INT INTEGER INTEGER4 INT32_T", "i8": "LONG LONG_LONG INTEGER8 INT64_T",
    "u1": "BYTE UNSIGNED_CHAR UINT8_T", "u2": "UNSIGNED_SHORT UINT16_T", "u4": "UNSIGNED UNSIGNED_INT UINT32_T",
    "u8": "UNSIGNED_LONG UNSIGNED_LONG_LONG UINT64_T", "f4": "FLOAT REAL REAL4", "f8": "DOUBLE DOUBLE_PRECISION REAL8",
    "c8": "COMPLEX C_FLOAT_COMPLEX", "c16": "DOUBLE_COMPLEX C_DOUBLE_COMPLEX", "?": "BOOL C_BOOL"}.items() for name in names.split()}
_DTYPES = {datatype.dtype for datatype in DATATYPES.values()}


def _flat_view(data: Any, datatype: Any) -> numpy.ndarray:
    try:
        array = data.numpy() if isinstance(data, torch.Tensor) else numpy.asarray(memoryview(bytearray() if data is None else data))
    except TypeError:
        raise TypeError(f"expected a buffer such as a NumPy array, not {type(data).__name__}. "
                        "For Python objects, use the lowercase methods, such as send() and bcast()") from None
    if not array.flags.forc:
        raise ValueError("the array is not contiguous. Use a copy from numpy.ascontiguousarray()")
    dtype = array.dtype if datatype is None else numpy.dtype(getattr(datatype, "dtype", datatype))
    dtype = DATATYPES["CHAR"].dtype if dtype == "S1" else dtype
    if dtype not in _DTYPES:
        refuse(f"buffers of {dtype}")
    if dtype != array.dtype and min(dtype.itemsize, array.itemsize) > 1:
        rank.current().notice(f"describes an array of {array.dtype.name} with a datatype for {dtype.name}. MPI reinterprets the bytes, "
                              "and does not convert them.", current_site())
    return array.ravel(order="K").view(dtype)


def _unpack(spec: Any, pair_types: tuple[type, ...]) -> tuple[numpy.ndarray, Any, Any]:
    """The buffer, and its counts and displacements or None. An item of one of the `pair_types` holds both."""
    data, *rest = spec if isinstance(spec, (list, tuple)) and spec else [spec]
    has_datatype = len(rest) > 1 or (rest and isinstance(rest[0], (Datatype, str)))
    array = _flat_view(data, rest.pop() if has_datatype else None)
    if len(rest) == 1 and isinstance(rest[0], pair_types):
        rest = list(rest[0])
    if len(rest) > 2:
        raise ValueError("expected [buffer, counts, displacements, datatype]; a tuple in place of counts means (counts, displacements)")
    counts, displacements = [*rest, None, None][:2]
    return array, counts, displacements


def _section(array: numpy.ndarray, start: Any, count: Any) -> numpy.ndarray:
    start, count = int(start), int(count)  # mpi4py 3 also takes floats
    if count != 0 and not 0 <= start <= start + count <= len(array):
        raise ValueError(f"a count of {count} at displacement {start} does not fit into a buffer of {len(array)} elements")
    return array[start:start + count]


def blocks(spec: Any, ranks: int) -> list[numpy.ndarray]:
    """Equal blocks, one for each rank."""
    array, count, start = _unpack(spec, (list, tuple))
    start = start or 0
    if count is None:
        count, remainder = divmod(len(array) - start, ranks)
        if remainder:
            raise ValueError(f"a buffer of {len(array) - start} elements cannot be divided equally among {ranks} ranks")
    return [_section(array, start + index * count, count) for index in range(ranks)]


def whole(spec: Any) -> numpy.ndarray:
    return blocks(spec, 1)[0]


def uneven_blocks(spec: Any, ranks: int) -> list[numpy.ndarray]:
    """The blocks of Gatherv() and its relatives."""
    array, counts, starts = _unpack(spec, (tuple,))
    if counts is None:
        counts = [len(block) for block in numpy.array_split(array, ranks)]
    elif numpy.ndim(counts) == 0:
        counts = [counts] * ranks
    if starts is None:
        starts = [0, *itertools.accumulate(counts)][:-1]
    elif numpy.ndim(starts) == 0:
        starts = [starts * index for index in range(ranks)]
    if len(counts) != ranks or len(starts) != ranks:
        raise ValueError(f"expected a count and a displacement for each of {ranks} ranks, but got {len(counts)} and {len(starts)}")
    return [_section(array, start, count) for start, count in zip(starts, counts)]


def describe(array: numpy.ndarray) -> dict[str, Any]:
    return {"dtype": array.dtype.name, "element_bytes": array.itemsize}


def fill(outputs: list[numpy.ndarray], parts: list[bytes]) -> None:
    for output, part in zip(outputs, parts):
        output.view("u1")[:len(part)] = numpy.frombuffer(part, "u1")
