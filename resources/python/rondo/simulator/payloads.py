"""The values in messages, and the arithmetic of collectives. The engine sees only their sizes."""
from __future__ import annotations

import ctypes
import functools
from typing import NamedTuple, Optional, Sequence

import torch

Part = Optional[bytes]  # the memory of a tensor; None if it has only a shape
REDUCTIONS = {"SUM": torch.add, "AVG": torch.add, "PRODUCT": torch.mul, "MIN": torch.minimum, "MAX": torch.maximum,
              "BAND": torch.bitwise_and, "BOR": torch.bitwise_or, "BXOR": torch.bitwise_xor}


class Float16Part(bytes):
    dtype = torch.float16


class BFloat16Part(bytes):
    dtype = torch.bfloat16


_PART_TYPES: dict[torch.dtype, type[bytes]] = {torch.float16: Float16Part, torch.bfloat16: BFloat16Part}


def converted(part: bytes, dtype: torch.dtype) -> bytes:
    """Autocast computes in bfloat16 where the script expects float16, so the two ends of a call may differ in that."""
    own = getattr(part, "dtype", dtype)
    return part if own == dtype or not part else read(torch.frombuffer(bytearray(part), dtype=own).to(dtype)) or b""


def has_values(tensor: torch.Tensor) -> bool:
    return not tensor.is_meta and type(tensor).__name__ != "FakeTensor"


def byte_count(tensor: torch.Tensor) -> int:
    return int(tensor.numel() * tensor.element_size())


def _dense(tensor: torch.Tensor) -> torch.Tensor:
    """A contiguous tensor with the same values, whose memory can be read directly."""
    if type(tensor) in (torch.Tensor, torch.nn.Parameter) and tensor.is_contiguous():
        return tensor
    return torch.empty(tensor.shape, dtype=tensor.dtype, device="cpu").copy_(tensor.detach())


def read(tensor: torch.Tensor) -> Part:
    if not has_values(tensor):
        return None
    dense = _dense(tensor)
    return _PART_TYPES.get(dense.dtype, bytes)((ctypes.c_char * byte_count(dense)).from_address(_address(dense)))


def write(tensor: torch.Tensor, data: bytes) -> None:
    """`data` must have the tensor's size."""
    dense = _dense(tensor)
    ctypes.memmove(_address(dense), data, len(data))
    if dense is not tensor:
        tensor.data.copy_(dense)


def _address(dense: torch.Tensor) -> int:
    address: int = dense.data_ptr()
    if address == 0 and dense.numel() > 0:
        raise RuntimeError("the tensor's storage has been freed")
    return address


class Payload(NamedTuple):
    """What a rank contributes to a call. Ranks are numbered within the group."""
    call: int
    kind: str
    parts: list[Part]
    collective: Optional[tuple[str, int]] = None  # the group, and the number of the collective in it
    member: int = 0
    root: int = 0
    dtype: str = ""
    op: str = ""


def _reduce(parts: Sequence[Part], like: Payload) -> Part:
    """Reduces in rank order, so that results repeat exactly."""
    if not all(parts):
        return parts[0]
    if like.op.startswith("MPI."):
        from .mpi.operations import reduce_buffers  # other scripts run without NumPy
        return reduce_buffers([part or b"" for part in parts], like.dtype, like.op)
    dtype = getattr(parts[0], "dtype", None) or getattr(torch, like.dtype)
    tensors = (torch.frombuffer(bytearray(converted(part or b"", dtype)), dtype=dtype) for part in parts)
    total = functools.reduce(lambda left, right: REDUCTIONS[like.op](left, right, out=left), tensors)
    if like.op == "AVG":
        total.div_(len(parts), rounding_mode=None if total.is_floating_point() else "trunc")
    return read(total)


def _results(members: list[Payload]) -> list[list[Part]]:
    first, size = members[0], len(members)
    columns = [list(column) for column in zip(*(member.parts for member in members))]
    if first.kind in ("all_reduce", "reduce"):
        return [[_reduce(columns[0], first)]] * size
    if first.kind in ("all_gather", "gather"):
        return [columns[0] if first.kind == "all_gather" or member == first.root else [] for member in range(size)]
    if first.kind == "reduce_scatter":
        return [[_reduce(column, first)] for column in columns]
    if first.kind == "scatter":
        return [[part] for part in members[first.root].parts]
    if first.kind == "all_to_all":
        return columns
    return [members[first.root].parts] * size  # a broadcast or a barrier


class PayloadStore:
    """Holds what the ranks have posted until its receivers wait for it."""

    def __init__(self) -> None:
        self._sent: dict[tuple[int, int], list[Part]] = {}  # by rank and call
        self._probes: set[tuple[int, int]] = set()
        self._ready: dict[tuple[int, int], list[Part]] = {}
        self._collective_of: dict[tuple[int, int], tuple[str, int]] = {}
        self._members: dict[tuple[str, int], list[tuple[int, Payload]]] = {}

    def add(self, rank: int, payload: Payload) -> None:
        if payload.kind == "probe":
            self._probes.add((rank, payload.call))
        elif payload.kind == "changed":
            self._change(rank, payload)
        elif payload.collective is None:
            self._sent[rank, payload.call] = payload.parts
        else:
            self._collective_of[rank, payload.call] = payload.collective
            self._members.setdefault(payload.collective, []).append((rank, payload))

    def _change(self, rank: int, payload: Payload) -> None:
        """Replaces the values of a call, unless they have been taken."""
        key = rank, payload.call
        if key in self._sent:
            self._sent[key] = payload.parts
        elif key in self._collective_of:
            dict(self._members[self._collective_of[key]])[rank].parts[:] = payload.parts

    def take(self, rank: int, call: int, sender: int, sender_call: int) -> list[Part]:
        """The result of a call that has completed; empty for a send. Only a receive or probe has a `sender`."""
        if (rank, call) in self._probes:
            self._probes.remove((rank, call))
            return self._sent.get((sender, sender_call), [])
        if sender >= 0:
            return self._sent.pop((sender, sender_call))
        if (rank, call) in self._collective_of:
            members = sorted(self._members.pop(self._collective_of[rank, call]), key=lambda entry: entry[1].member)
            for (member, payload), result in zip(members, _results([payload for _, payload in members])):
                del self._collective_of[member, payload.call]
                self._ready[member, payload.call] = result
        return self._ready.pop((rank, call), [])
