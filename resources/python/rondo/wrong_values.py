"""Explains a wrong tensor by the mistakes that students make most often."""
from __future__ import annotations

import zlib
from typing import Any

import torch

from .simulator import payloads
from .simulator.devices import plain_tensors


def checksum(tensor: Any) -> int | None:
    """None for anything but an ordinary tensor with values."""
    if type(tensor) not in (torch.Tensor, torch.nn.Parameter) or tensor.layout != torch.strided:
        return None
    with plain_tensors():
        return None if tensor.is_meta or not tensor.data_ptr() else zlib.crc32(payloads.read(tensor) or b"")


def likely_cause(actual: torch.Tensor, expected: torch.Tensor, tolerance: float, world_size: int, inputs: set[int | None]) -> str:
    """Sentences, or nothing. `inputs` are the checksums of the tensors that the solution was given."""
    if (own := checksum(actual)) is not None and own in inputs:
        return "The values are unchanged. Use copy_() or += to change a tensor in place; x = x + y makes a new tensor."
    actual, expected = actual.detach().double(), expected.detach().double()
    if not actual.isfinite().all():
        return ("Some values are NaN or infinite. Look for a buffer from torch.empty() that is never filled, a division by zero, "
                "or an overflow in exp().")
    if not actual.any():
        return "All values are 0, so the result may never have been written."
    for factor, words in ((world_size, "large. Divide the sum by the world size, or sum only once"),
                          (1 / world_size, "small. The solution may divide by the world size once too often")):
        if world_size > 1 and ((actual / factor - expected).abs() <= max(tolerance, 1e-6) * expected.abs().max()).all():
            return f"All values are {world_size} times too {words}."
    return ""
