"""MPI's reductions, for buffers and for Python objects."""
from __future__ import annotations

import functools
import operator
from typing import Any, Sequence

import numpy

from ..patching import Function
from . import Partial, refuse


class Op(Partial):
    def __init__(self, name: str, for_objects: Function, for_arrays: Any = None, kinds: str = "") -> None:
        """`kinds` are NumPy's letters for the dtypes on which MPI defines the operation."""
        self.name, self.for_arrays = f"MPI.{name}", for_arrays
        self._for_objects, self._kinds = for_objects, kinds

    def __call__(self, left: Any, right: Any) -> Any:
        return self._for_objects(left, right)

    def name_for(self, buffer: numpy.ndarray) -> str:
        if self.for_arrays is None:
            refuse(f"{self.name} for buffers")
        if buffer.dtype.kind not in self._kinds:
            raise TypeError(f"{self.name} is not defined for {buffer.dtype.name} (MPI_ERR_OP)")
        return self.name


OPERATIONS = {op.name.partition(".")[2]: op for op in (
    Op("SUM", operator.add, numpy.add, "iufc"),
    Op("PROD", operator.mul, numpy.multiply, "iufc"),
    Op("MAX", max, numpy.maximum, "iuf"),
    Op("MIN", min, numpy.minimum, "iuf"),
    Op("LAND", lambda left, right: bool(left) and bool(right), numpy.logical_and, "biu"),
    Op("LOR", lambda left, right: bool(left) or bool(right), numpy.logical_or, "biu"),
    Op("LXOR", lambda left, right: bool(left) != bool(right), numpy.logical_xor, "biu"),
    Op("BAND", operator.and_, numpy.bitwise_and, "iu"),
    Op("BOR", operator.or_, numpy.bitwise_or, "iu"),
    Op("BXOR", operator.xor, numpy.bitwise_xor, "iu"),
    # Of two equal values, both keep the one with the lower index.
    Op("MAXLOC", lambda left, right: (min if left[0] == right[0] else max)(tuple(left), tuple(right))),
    Op("MINLOC", lambda left, right: min(tuple(left), tuple(right))))}
SUM = OPERATIONS["SUM"]


def reduce_buffers(parts: Sequence[bytes], dtype: str, name: str) -> bytes:
    with numpy.errstate(all="ignore"):
        total = functools.reduce(OPERATIONS[name.partition(".")[2]].for_arrays, (numpy.frombuffer(part, dtype) for part in parts))
    return bytes(total.astype(dtype, copy=False).data)
