"""The arithmetic of MPI's Cartesian topologies. Ranks fill a grid in row-major order."""
from __future__ import annotations

import math
from typing import Any, Sequence

import numpy

from .requests import PROC_NULL, MpiError


def compute_dims(nnodes: int, dims: Any) -> list[int]:
    """As in Open MPI, each prime factor, the largest first, goes to the smallest of the dimensions that are 0."""
    sizes = [0] * int(dims) if numpy.ndim(dims) == 0 else [int(size) for size in dims]
    rest, remainder = divmod(nnodes, math.prod(size for size in sizes if size))
    free = [1] * sizes.count(0)
    if remainder or rest < 1 or min(sizes, default=0) < 0 or (rest > 1 and not free):
        raise MpiError(f"{nnodes} ranks cannot fill a grid of {sizes} (MPI_ERR_DIMS)")
    factors: list[int] = []
    while rest > 1:
        factors.append(next(factor for factor in range(2, rest + 1) if rest % factor == 0))
        rest //= factors[-1]
    for factor in reversed(factors):
        free[free.index(min(free))] *= factor
    free.sort()
    return [size or free.pop() for size in sizes]


class Grid:
    def __init__(self, dims: Sequence[int], periods: Any) -> None:
        self.dims = [int(size) for size in dims]
        self.periods = [int(bool(each)) for each in ([periods] * len(self.dims) if numpy.ndim(periods) == 0 else periods)]
        if len(self.periods) != len(self.dims):
            raise ValueError(f"expected {len(self.dims)} periods, one for each dimension, but got {len(self.periods)}")
        if min(self.dims, default=1) < 1:
            raise MpiError(f"the dimensions {self.dims} must be positive (MPI_ERR_DIMS)")
        self.size = math.prod(self.dims)

    def coords(self, rank: int) -> list[int]:
        if not 0 <= rank < self.size:
            raise MpiError(f"there is no rank {rank} in a grid of {self.dims} (MPI_ERR_RANK)")
        return [int(rank) // math.prod(self.dims[axis + 1:]) % size for axis, size in enumerate(self.dims)]

    def rank_at(self, coords: Sequence[int]) -> int:
        """PROC_NULL beyond an edge that is not periodic."""
        if len(coords) != len(self.dims):
            raise ValueError(f"expected {len(self.dims)} coordinates, but got {len(coords)}")
        rank = 0
        for place, size, is_periodic in zip(coords, self.dims, self.periods):
            if not is_periodic and not 0 <= place < size:
                return PROC_NULL
            rank = rank * size + int(place) % size
        return rank

    def shifted(self, rank: int, axis: int, distance: int) -> int:
        if not 0 <= axis < len(self.dims):
            raise MpiError(f"a grid of {self.dims} has no direction {axis} (MPI_ERR_DIMS)")
        return self.rank_at([place + distance * (index == axis) for index, place in enumerate(self.coords(rank))])

    def part(self, axes: Sequence[int]) -> Grid:
        return Grid([self.dims[axis] for axis in axes], [self.periods[axis] for axis in axes])
