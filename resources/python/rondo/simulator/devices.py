"""Maps GPUs to the CPU. A device such as cuda:1 stays what it is, so that the script takes its GPU branches, until it is used."""
from __future__ import annotations

import sys
import weakref
from types import FrameType
from typing import Any, Iterable, Iterator, Sequence

import torch
from torch.overrides import TorchFunctionMode

from . import sources

HALF_TYPES = (torch.float16, torch.bfloat16)


class Placement:
    """Where the script believes its tensors are, which decides what .device answers and whether a move copies.

    Tensors that the script creates on the host are remembered. Once it has used a GPU, all others count as being there."""

    def __init__(self) -> None:
        self.gpu_index = 0
        self.uses_gpu = False
        self.host: weakref.WeakValueDictionary[int, torch.Tensor] = weakref.WeakValueDictionary()

    def of(self, tensor: torch.Tensor) -> str:
        return "cuda" if self.uses_gpu and id(tensor) not in self.host and not tensor.is_meta else "cpu"


placement = Placement()


class _WithoutFunctionModes:
    """In PyTorch 1.13, DisableTorchFunction leaves the modes on."""

    def __enter__(self) -> None:
        torch._C._set_torch_function_mode(None)

    def __exit__(self, *error: object) -> None:
        if torch._C._len_torch_function_stack():
            torch._C._set_torch_function_mode(torch.overrides._TorchFunctionStackMode())


# Skips the device mapping in the simulator's own code, for speed.
plain_tensors: Any = _WithoutFunctionModes if hasattr(torch.overrides, "_TorchFunctionStackMode") else torch._C.DisableTorchFunction


def tensors_in(values: Iterable[Any]) -> Iterator[torch.Tensor]:
    for value in values:
        if isinstance(value, torch.Tensor):
            yield value
        elif isinstance(value, (list, tuple)) and value and isinstance(value[0], torch.Tensor):
            yield from tensors_in(value)


def _type_of(device: Any) -> str:
    if type(device) is int:
        return "cuda"
    return str(device).partition(":")[0] if isinstance(device, (str, torch.device)) else ""


def select(device: Any) -> None:
    index = str(device).rpartition(":")[2]
    if index.isdigit():
        placement.gpu_index = int(index)


def to_cpu(device: Any) -> Any:
    """Replaces a GPU by the CPU, and leaves any other value alone."""
    if _type_of(device) != "cuda":
        return device
    placement.uses_gpu = True
    select(device)
    return "cpu" if isinstance(device, str) else torch.device("cpu")


def to_cpu_type(tensor_type: Any) -> Any:
    """Replaces a name such as "torch.cuda.FloatTensor"."""
    return tensor_type.replace(".cuda.", ".") if isinstance(tensor_type, str) else tensor_type


def _called_by_script() -> bool:
    frame: FrameType | None = sys._getframe(2)
    while frame is not None and frame.f_code.co_filename.endswith(("/torch/overrides.py", "/torch/utils/_device.py")):
        frame = frame.f_back
    return frame is not None and not sources.is_runtime(frame.f_code.co_filename)


def _stays_on_host(args: Sequence[Any]) -> bool:
    inputs = list(tensors_in(args))
    if inputs:
        return all(id(tensor) in placement.host for tensor in inputs)
    return getattr(sys.modules.get("torch.utils._device"), "CURRENT_DEVICE", None) is None


class DeviceMapping(TorchFunctionMode):  # type: ignore[misc]
    """A dispatch mode would be too late, because PyTorch initialises CUDA while it parses the arguments."""

    def __torch_function__(self, function: Any, types: Any, args: Sequence[Any] = (), kwargs: Any = None) -> Any:
        name, kwargs = getattr(function, "__name__", ""), kwargs or {}
        if name == "__get__" and placement.uses_gpu:
            attribute = getattr(function.__self__, "__name__", "")
            if attribute in ("device", "is_cuda") and _called_by_script() and placement.of(args[0]) == "cuda":
                return attribute == "is_cuda" or torch.device("cuda", placement.gpu_index)
        target = ""
        if name in _DEVICE_FUNCTIONS or "device" in kwargs or "pin_memory" in kwargs:
            function, args, kwargs, target = _redirect(function, name, args, dict(kwargs))
        result = function(*args, **kwargs)
        if not isinstance(result, torch.Tensor):
            return result
        if args and result is args[0]:
            # A real move copies. Otherwise an all-reduce of the moved tensor would overwrite the original.
            if target not in ("cpu", "cuda") or target == placement.of(result) or (target == "cpu" and not _called_by_script()):
                return result
            result = result.clone()
        if _called_by_script() and (target == "cpu" or (not target and _stays_on_host(args))):
            placement.host[id(result)] = result
        return result


_DEVICE_FUNCTIONS = frozenset(("device", "to", "_parse_to", "cuda", "cpu", "pin_memory", "record_stream", "type",
                               "scaled_dot_product_attention"))


def _sharded_attention(query: Any, key: Any, value: Any, *args: Any, **kwargs: Any) -> Any:
    """DTensor has sharding rules only for the GPU's attention kernels. As there, samples and heads stay sharded."""
    from torch.distributed.tensor import DTensor, Replicate
    layout = [each if each.is_shard() and each.dim < query.dim() - 2 else Replicate() for each in query.placements]

    def local_mask(tensor: Any) -> Any:
        """A mask may be broadcast along a sharded dimension."""
        tensor = tensor[(None,) * (query.dim() - tensor.dim())] if tensor.dim() < query.dim() else tensor
        own = [Replicate() if each.is_shard() and tensor.size(each.dim) == 1 else each for each in layout]
        return tensor.redistribute(placements=own).to_local()
    args, kwargs = torch.utils._pytree.tree_map_only(DTensor, local_mask, (args, kwargs))
    shards = [tensor.redistribute(placements=layout).to_local() for tensor in (query, key, value)]
    result = torch.nn.functional.scaled_dot_product_attention(*shards, *args, **kwargs).contiguous()
    whole = torch.empty((*query.shape[:-1], value.size(-1)), device="meta")
    return DTensor.from_local(result, query.device_mesh, layout, shape=whole.shape, stride=whole.stride())


def _redirect(function: Any, name: str, args: Sequence[Any], kwargs: dict[str, Any]) -> tuple[Any, Sequence[Any], dict[str, Any], str]:
    """The same call for the CPU, and the type of device that it asked for."""
    if function is torch.device:
        return function, ("cuda", *args) if args and type(args[0]) is int else args, kwargs, ""
    if name in ("pin_memory", "record_stream"):
        return lambda tensor: tensor, args[:1], {}, ""
    if name == "type":
        return function, [to_cpu_type(value) for value in args], kwargs, ""
    if name == "scaled_dot_product_attention":
        is_sharded = type(args[0] if args else kwargs["query"]).__name__ == "DTensor"
        return _sharded_attention if is_sharded else function, args, kwargs, ""
    if name == "cuda":
        select(args[1] if len(args) > 1 else kwargs.get("device"))
        return torch.Tensor.to, (args[0], to_cpu("cuda")), {}, "cuda"
    target = "cpu" if name == "cpu" else _type_of(kwargs.get("device"))
    if name in ("to", "_parse_to"):
        target = next(filter(None, map(_type_of, args)), target)
        args = [to_cpu(value) for value in args]
    if "device" in kwargs:
        kwargs["device"] = to_cpu(kwargs["device"])
    kwargs.pop("pin_memory", None)
    return function, args, kwargs, target
