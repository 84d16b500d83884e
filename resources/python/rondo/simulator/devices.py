"""Maps GPUs to the CPU. A device such as cuda:1 stays what it is, so that the script takes its GPU branches, until it is used."""
from __future__ import annotations

import gc
import sys
from types import FrameType, FunctionType, ModuleType
from typing import Any, Iterable, Iterator, Sequence

import torch
from torch.multiprocessing.reductions import StorageWeakRef
from torch.overrides import TorchFunctionMode

from . import generators, sources

HALF_TYPES = (torch.float16, torch.bfloat16)


def storage_of(tensor: torch.Tensor) -> Any:
    """None for sparse, distributed and other special tensors."""
    if type(tensor) not in (torch.Tensor, torch.nn.Parameter):
        return None
    try:
        return _untyped_storage(tensor)
    except RuntimeError:
        return None


_untyped_storage = getattr(torch._C._TensorBase, "untyped_storage", None) or getattr(torch._C._TensorBase, "_storage")


class Placement:
    """Where the script believes its tensors are, which decides what .device answers and whether a move copies.

    From the script's first use of a GPU on, the host's storages are remembered. All others, such as gradients, count as on the GPU."""

    def __init__(self) -> None:
        self.gpu_count = 1
        self.gpu_index = 0
        self.uses_gpu = False
        self.is_certain = True  # False if the script uses types such as torch.cuda.FloatTensor, which are the host's here
        self.emulates_float16 = False  # autocast computes in bfloat16 instead
        self._host: dict[int, StorageWeakRef] = {}  # a weak reference keeps its address from being reused
        self._sweep_at = 1024

    def of(self, tensor: torch.Tensor) -> str:
        if not self.uses_gpu or tensor.is_meta:
            return "cpu"
        storage = storage_of(tensor)
        return "cpu" if storage is not None and storage._cdata in self._host else "cuda"

    def put_on_host(self, tensors: Iterable[torch.Tensor]) -> None:
        for storage in map(storage_of, tensors):
            if storage is not None and storage._cdata not in self._host:
                self._host[storage._cdata] = StorageWeakRef(storage)
        if len(self._host) > self._sweep_at:
            self._host = {address: storage for address, storage in self._host.items() if not storage.expired()}
            self._sweep_at = 2 * len(self._host) + 1024

    def record_host_tensors(self) -> None:
        if not self.uses_gpu:
            with plain_tensors():
                self.put_on_host(value for value in gc.get_objects() if type(value) in (torch.Tensor, torch.nn.Parameter))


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


def reachable_tensors(root: object) -> Iterator[torch.Tensor]:
    """The tensors that pickling `root` would meet, in containers and attributes."""
    waiting, seen = [root], set()
    while waiting:
        value = waiting.pop()
        if id(value) in seen or isinstance(value, (type, ModuleType, FunctionType, str, int, float)):
            continue
        seen.add(id(value))
        if isinstance(value, torch.Tensor):
            yield value
        elif isinstance(value, (dict, list, tuple, set)):
            waiting += value.values() if isinstance(value, dict) else value
        else:
            waiting += getattr(value, "__dict__", {}).values()


def type_of(device: Any) -> str:
    if type(device) is int:
        return "cuda"
    return str(device).partition(":")[0] if isinstance(device, (str, torch.device)) else ""


def select(device: Any) -> None:
    index = str(device).rpartition(":")[2]
    if index.isdigit():
        placement.gpu_index = int(index)


def to_cpu(device: Any) -> Any:
    """Replaces a GPU by the CPU, and leaves any other value alone."""
    if type_of(device) != "cuda":
        return device
    placement.record_host_tensors()
    placement.uses_gpu = True
    select(device)
    return "cpu" if isinstance(device, str) else torch.device("cpu")


def to_cpu_type(tensor_type: Any) -> Any:
    """Replaces a name such as "torch.cuda.FloatTensor"."""
    return tensor_type.replace(".cuda.", ".") if isinstance(tensor_type, str) else tensor_type


def _called_by_script() -> bool:
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and frame.f_code.co_filename.endswith((__file__, "/torch/overrides.py", "/torch/utils/_device.py")):
        frame = frame.f_back
    return frame is not None and not sources.is_runtime(frame.f_code.co_filename)


def _runs_on_host(target: str, args: Sequence[Any], kwargs: dict[str, Any]) -> bool:
    """Libraries see the real devices, so their "cpu" may stand for a GPU."""
    if target:
        return target == "cpu" and _called_by_script()
    inputs = list(tensors_in((*args, *kwargs.values())))
    if inputs:
        return all(placement.of(tensor) == "cpu" for tensor in inputs)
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
        if not placement.uses_gpu or name in ("__get__", "__set__"):
            return function(*args, **kwargs)
        if generators.gpu.serves(name) and not _runs_on_host(target, args, kwargs):
            return generators.gpu.call(function, *args, **kwargs)
        result = function(*args, **kwargs)
        if not (outputs := list(tensors_in([result]))):
            return result
        on_host = _runs_on_host(target, args, kwargs)
        if args and result is args[0]:
            # A real move copies. Otherwise an all-reduce of the moved tensor would overwrite the original.
            if not (target == "cuda" or (target and on_host)) or target == placement.of(result) or result.is_meta:
                return result
            outputs = [result := result.clone()]
        elif target == "cuda" and name in ("as_tensor", "asarray") and args and not isinstance(args[0], torch.Tensor):
            return result.clone()  # it may share an array's memory
        if on_host:
            placement.put_on_host(outputs)
        return result


def move_module(original: Any, module: torch.nn.Module, /, *args: Any, **kwargs: Any) -> Any:
    """Module.to() loses the device when it parses its arguments, so the tensors are moved here."""
    if "cuda" in map(type_of, (*args, kwargs.get("device"))):
        module._apply(lambda tensor: tensor.to("cuda") if storage_of(tensor) is not None else tensor)
    return original(module, *args, **kwargs)


def created_on_host(original: Any, /, *args: Any, **kwargs: Any) -> Any:
    """For functions that make tensors without passing through DeviceMapping."""
    result = original(*args, **kwargs)
    if placement.uses_gpu:
        with plain_tensors():
            placement.put_on_host(reachable_tensors(result))
    return result


def load(original: Any, f: Any, map_location: Any = None, *args: Any, **kwargs: Any) -> Any:
    """A file does not tell whether a tensor came from the simulated GPU, so only `map_location` puts it there."""
    if type_of(map_location) == "cuda" or isinstance(map_location, dict):
        return original(f, to_cpu("cuda"), *args, **kwargs)
    return created_on_host(original, f, map_location if str(map_location) == "meta" else "cpu", *args, **kwargs)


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
    target = "cpu" if name == "cpu" else type_of(kwargs.get("device"))
    if name in ("to", "_parse_to"):
        target = next(filter(None, map(type_of, args)), target)
        if name == "to" and len(args) > 1 and isinstance(args[1], torch.Tensor):
            target = placement.of(args[1])
        args = [to_cpu(value) for value in args]
    if "device" in kwargs:
        kwargs["device"] = to_cpu(kwargs["device"])
    kwargs.pop("pin_memory", None)
    return function, args, kwargs, target
