"""Calls that the simulator can make, but that Gloo or NCCL would refuse or get wrong."""
from __future__ import annotations

from typing import Iterator, Sequence

import torch

from . import rank
from .devices import placement
from .sources import Site

# Gloo treats a tensor as one block of memory in these, which is harmless if only the order of its dimensions differs.
_ELEMENTWISE = ("all_reduce", "reduce", "broadcast", "scatter")
SEND_TO_SELF = "sends a message to its own rank, which makes Gloo raise an error or crash. Copy the tensor instead."
POLLING = "polls a send or receive with is_completed(), which Gloo answers with False until wait() is called. Call wait() instead."
DROPPED_SEND = ("drops the handle of an isend() that has not completed. Gloo then cancels the send, and its receiver may wait forever. "
                "Keep the handle, and call wait() on it.")
is_strict = False  # a strict check ends the run where a script only gets a notice


def report(text: str, site: Site) -> None:
    if is_strict:
        rank.current().fail("exception", text, site)
    rank.current().notice(text, site)


def _has_gaps(tensor: torch.Tensor) -> bool:
    return not tensor.permute(sorted(range(tensor.dim()), key=tensor.stride, reverse=True)).is_contiguous()


def _has_unusable_layout(backend: str, kind: str, tensor: torch.Tensor) -> bool:
    if tensor.is_contiguous() or (backend != "nccl" and kind == "all_gather"):
        return False
    if backend == "nccl":
        return not any(tensor.is_contiguous(memory_format=order) for order in (torch.channels_last, torch.channels_last_3d))
    return kind not in _ELEMENTWISE or _has_gaps(tensor)


def violations(backend: str, kind: str, name: str, inputs: Sequence[torch.Tensor], outputs: Sequence[torch.Tensor], op: str,
               from_any_source: bool) -> Iterator[str]:
    """Each continues "Rank 2 ". `name` is the function that the script has called."""
    if "object" in name:
        return
    in_place = inputs if kind in ("all_gather", "gather") else (*inputs, *outputs)
    if kind == "reduce_scatter" or (name == "all_to_all" and backend != "nccl"):  # these copy their inputs
        in_place = outputs
    if any(_has_unusable_layout(backend, kind, tensor) for tensor in in_place):
        yield f"gives {name}() a tensor that is not contiguous. A real backend refuses it or uses the wrong elements. Call contiguous()."
    if backend != "nccl":
        return
    if placement.is_certain and any(not tensor.is_meta and placement.of(tensor) == "cpu" for tensor in (*inputs, *outputs)):
        yield f"gives {name}() a tensor on the CPU, which NCCL refuses. Move it to the GPU, or use Gloo."
    if op in ("BAND", "BOR", "BXOR"):
        yield f"uses ReduceOp.{op}, which NCCL does not support."
    if from_any_source:
        yield f"calls {name}() without a source rank, which NCCL does not support."
