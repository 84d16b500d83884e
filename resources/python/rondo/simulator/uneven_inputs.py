"""DDP's join(divide_by_initial_world_size=False), whose C++ cannot read the number of active ranks from a Work written in Python."""
from __future__ import annotations

import contextlib
from typing import Any

import torch
import torch.distributed as dist

from .patching import Function, wrap

_counts: dict[int, Any] = {}  # by reducer: the all-reduce that counts the ranks that still have inputs


def _set_count(original: Function, reducer: Any, work: Any, use_static_world_size: bool) -> None:
    _counts[id(reducer)] = None if use_static_world_size else work
    original(reducer, work, True)


def _average(state: tuple[int, Any], bucket: Any) -> torch.futures.Future:
    reducer, group = state
    divisor = group.size()
    if count := _counts.get(reducer):
        count.wait()
        divisor = int(count.result()[0])
    return group.allreduce([bucket.buffer().div_(divisor)]).get_future().then(lambda future: future.value()[0])


def _join_hook(original: Function, model: Any, **options: Any) -> Any:
    if not options.get("divide_by_initial_world_size", True):
        with contextlib.suppress(RuntimeError):  # the model has a hook already, which does its own division
            dist._register_comm_hook(model.reducer, (id(model.reducer), model.process_group), _average)
    return original(model, **options)


def install() -> None:
    wrap(dist.Reducer, "_set_forward_pass_work_handle", _set_count)
    wrap(torch.nn.parallel.DistributedDataParallel, "join_hook", _join_hook)
