"""Optional annotations for scripts that run on Rondo's simulated cluster.

They do nothing under torchrun. To use them there, put this folder's parent on PYTHONPATH, or copy this file beside the script as rondo.py.
"""
from __future__ import annotations

import contextlib
import importlib
from types import ModuleType
from typing import Callable, Iterator, SupportsFloat

__all__ = ["log", "span"]

_on_loss: Callable[[float], None] | None = None  # set by the simulator
_span_names: list[str] = []


def log(*, loss: SupportsFloat) -> None:
    """Reports the loss of the current step. Rondo plots the mean of all values that the ranks report for a step."""
    if _on_loss is not None:
        _on_loss(float(getattr(loss, "data", loss)))


@contextlib.contextmanager
def span(name: str) -> Iterator[None]:
    """Names the computation and communication of a `with` block in the timeline."""
    _span_names.append(str(name))
    try:
        yield
    finally:
        _span_names.pop()


def __getattr__(name: str) -> ModuleType:
    """Imports rondo.models on first use, because it imports PyTorch."""
    if name != "models":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return importlib.import_module(".models", __name__)
