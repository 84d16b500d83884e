"""Charges a rank's computation by its FLOPs, and recognises forward passes, backward passes and optimiser steps."""
from __future__ import annotations

import contextlib
import functools
import sys
from types import FrameType
from typing import Any, Iterator, NamedTuple, Sequence

import torch
from torch.utils._mode_utils import no_dispatch
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_map

from . import calls, flops, rank, sources
from .devices import HALF_TYPES, DeviceMapping, created_on_host, placement, plain_tensors, tensors_in
from .futures import Completion, futures
from .patching import Function, wrap

_UNCHARGED = "uncharged"
_phases: list[str] = []
_CONSTRUCTORS = {torch.ops.aten.lift_fresh.default, torch.ops.aten.empty.memory_format}  # torch.FloatTensor() calls these directly


@contextlib.contextmanager
def phase(name: str) -> Iterator[None]:
    _phases.append(name)
    try:
        yield
    finally:
        _phases.pop()


def uncharged() -> contextlib.AbstractContextManager[None]:
    """Computation in this block takes no simulated time."""
    return phase(_UNCHARGED)


def _inside_module() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame is not None and frame.f_code.co_name not in ("_call_impl", "run_backward"):
        frame = frame.f_back
    return frame is not None and frame.f_code.co_name == "_call_impl"


def _dispatched_by_script() -> bool:
    """True if the operator has not passed through DeviceMapping or a function of PyTorch."""
    frame: FrameType | None = sys._getframe(2)
    while frame is not None and frame.f_code.co_filename.endswith("/_python_dispatch.py"):
        frame = frame.f_back
    return frame is not None and not sources.is_runtime(frame.f_code.co_filename)


def _phase_of(args: Sequence[Any]) -> str:
    outer = _phases[-1] if _phases else "other"
    if _inside_module():
        return "recompute" if outer == "backward_input" else "forward"
    builds_graph = torch.is_grad_enabled() and any(tensor.requires_grad for tensor in tensors_in(args))
    return "forward" if outer == "other" and builds_graph else outer


class Operator(NamedTuple):
    formula: flops.Formula | None
    is_product: bool
    uses_values: bool
    in_place: bool
    is_composite: bool  # it consists of other operators, and arrives whole only in inference mode


def _has_kernel(function: Any, key: str) -> bool:
    name = ".".join(filter(None, (function._schema.name, function._schema.overload_name)))
    return bool(torch._C._dispatch_has_kernel(name) and torch._C._dispatch_has_kernel_for_dispatch_key(name, key))


@functools.lru_cache(maxsize=None)
def _describe(function: Any) -> Operator:
    name = function._schema.name.rpartition(":")[2]
    aliases = [argument.alias_info for argument in function._schema.arguments if argument.alias_info]
    in_place = any(alias.is_write for alias in aliases)
    shape_only = name.endswith("_like") or name.startswith(("new_", "is_", "sym_", "_has_"))
    uses_values = in_place or not (aliases or shape_only)
    is_composite = uses_values and name not in flops.FORMULAS and _has_kernel(function, "CompositeImplicitAutograd")
    return Operator(flops.FORMULAS.get(name), name in flops.PRODUCTS, uses_values, in_place,
                    is_composite and not _has_kernel(function, "CPU"))


def _in_float32(function: Function, args: Sequence[Any], kwargs: dict[str, Any], half: torch.dtype) -> Any:
    def cast(values: Any, old: torch.dtype, new: torch.dtype) -> Any:
        return tree_map(lambda value: value.to(new) if isinstance(value, torch.Tensor) and value.dtype == old else value, values)
    return cast(function(*cast(args, half, torch.float32), **kwargs), torch.float32, half)


def _execute(function: Function, operator: Operator, args: Sequence[Any], kwargs: dict[str, Any]) -> Any:
    """16-bit kernels are slow or missing on the CPU, so they compute in float32 and round the result."""
    if operator.is_product and not operator.in_place and args[0].dtype in HALF_TYPES:
        return _in_float32(function, args, kwargs, args[0].dtype)
    try:
        return function(*args, **kwargs)
    except RuntimeError as error:
        if operator.in_place or "not implemented for 'Half'" not in str(error):
            raise
    return _in_float32(function, args, kwargs, torch.float16)


class Meter(TorchDispatchMode):  # type: ignore[misc]
    @classmethod
    def _should_skip_dynamo(cls) -> bool:
        return False  # nothing is compiled, and the guard would import torch._dynamo in every rank

    def __torch_dispatch__(self, function: Any, types: Sequence[type], args: Sequence[Any] = (), kwargs: Any = None) -> Any:
        subclasses = {each.__name__ for each in types}
        if subclasses & {"DTensor", "AsyncCollectiveTensor"}:
            return NotImplemented  # the operations on the local shards arrive here next
        operator = _describe(function)
        if operator.is_composite and "FakeTensor" not in subclasses:
            with plain_tensors(), self:
                return function._op_dk(torch._C.DispatchKey.CompositeImplicitAutograd, *args, **(kwargs or {}))
        if function in _CONSTRUCTORS and placement.is_certain and _dispatched_by_script():
            return created_on_host(function, *args, **(kwargs or {}))
        if not (operator.formula or calls.unfilled or _phases):
            return _execute(function, operator, args, kwargs or {})
        with plain_tensors():
            if calls.unfilled and operator.uses_values and rank.current().is_caller():
                calls.check_ready(tensors_in(args))
            result = _execute(function, operator, args, kwargs or {})
            count = 0
            if operator.formula:
                count = operator.formula(args, result)
            elif operator.uses_values and _phases[-1:] == ["update"]:
                count = sum(tensor.numel() for tensor in tensors_in(args[:1]))
            # DTensor infers shapes by running operators on fake tensors.
            if count and "FakeTensor" not in subclasses and _UNCHARGED not in _phases and rank.current().is_caller():
                rank.current().compute(count, _phase_of(args))
        return result


class AutogradEngine:
    """Stands in for PyTorch's engine, to see where backward passes begin and end."""

    def __init__(self, engine: Any) -> None:
        self._engine = engine

    def __getattr__(self, name: str) -> Any:
        return getattr(self._engine, name)

    def run_backward(self, *args: Any, **kwargs: Any) -> Any:
        if _UNCHARGED not in _phases:
            rank.current().begin_backward()
        # Function modes are off inside backward(), but hooks and recomputation may name GPUs.
        with DeviceMapping(), phase("backward_input"), futures.completing(Completion.AFTER_BACKWARD):
            return self._engine.run_backward(*args, **kwargs)

    def queue_callback(self, callback: Function) -> None:
        def run() -> None:
            with futures.completing(Completion.AT_ONCE):
                callback()
        self._engine.queue_callback(run)


def _step(original: Function, /, *args: Any, **kwargs: Any) -> Any:
    with phase("update"):
        result = original(*args, **kwargs)
    if not _phases and rank.current().is_caller():
        rank.current().optimizer_stepped()
    return result


@functools.lru_cache(maxsize=None)
def _watch_steps(optimizer_type: type) -> None:
    wrap(optimizer_type, "step", _step)


def _create_optimizer(original: Function, optimizer: torch.optim.Optimizer, /, *args: Any, **kwargs: Any) -> None:
    original(optimizer, *args, **kwargs)
    _watch_steps(optimizer.__class__)
    rank.current().has_optimizer = True


def install() -> None:
    torch.autograd.Variable._execution_engine = AutogradEngine(torch.autograd.Variable._execution_engine)
    wrap(torch.optim.Optimizer, "__init__", _create_optimizer)
    if torch.__version__.startswith("1."):  # there, torch.Tensor(2, 3) fails under any dispatch mode
        torch.Tensor.__new__ = functools.partial(created_on_host, no_dispatch()(torch.Tensor.__new__))
