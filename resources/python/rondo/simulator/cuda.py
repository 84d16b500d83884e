"""Tells the script that it has a GPU for each rank. PyTorch itself still sees that there is none."""
from __future__ import annotations

import collections
import contextlib
import types
import warnings
from typing import Any

import torch
import torch.distributed as dist

from . import calls, devices, rank
from .clocks import clock
from .devices import to_cpu
from .patching import Function, convert_arguments, ignore, refusing, replace_for_script, returning, wrap

_GPU = types.SimpleNamespace(name="Simulated GPU", total_memory=16 << 30, major=8, minor=0, multi_processor_count=1)


def _synchronize(*args: Any, **kwargs: Any) -> None:
    if rank.current().is_caller():
        calls.synchronize()


class Event:
    wait = synchronize = ignore
    query = returning(True)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        self._nanoseconds = 0

    def record(self, stream: object = None) -> None:
        self._nanoseconds = clock.nanoseconds()

    def elapsed_time(self, end: Event) -> float:
        return (end._nanoseconds - self._nanoseconds) / 1e6


class Stream:
    """All streams are the same one, so nothing overlaps through them."""
    wait_stream = wait_event = synchronize = __exit__ = ignore
    query = returning(True)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        pass

    def __enter__(self) -> Stream:
        return self

    def record_event(self, event: Event | None = None) -> Event:
        event = event or Event()
        event.record()
        return event


class GeneratorType(type):
    """torch.Generator is a C type, whose constructor cannot be changed."""
    real = torch.Generator

    def __call__(cls, device: Any = "cpu") -> Any:
        return cls.real(to_cpu(device))

    def __instancecheck__(cls, value: object) -> bool:
        return isinstance(value, cls.real)


def _memory_query(value: Any) -> Function:
    def query(*args: Any, **kwargs: Any) -> Any:
        if rank.current().is_caller():
            rank.current().request("notice", text="GPU memory is not simulated, so the script's memory queries report no usage.")
        return value
    return query


def _install_queries() -> None:
    replacements: dict[str, Function] = {
        **dict.fromkeys(("is_available", "is_bf16_supported", "can_device_access_peer"), returning(True)),
        **dict.fromkeys(("set_device", "set_device_index", "set_device_idx"), devices.select),
        **dict.fromkeys(("current_device", "current_device_index", "current_device_idx"), lambda: devices.placement.gpu_index),
        **dict.fromkeys(("current_stream", "default_stream"), Stream),
        **dict.fromkeys(("init", "empty_cache", "set_stream", "reset_peak_memory_stats", "reset_max_memory_allocated"), ignore),
        **dict.fromkeys(("ipc_collect", "reset_accumulated_memory_stats", "set_per_process_memory_fraction"), ignore),
        **dict.fromkeys(("memory_allocated", "max_memory_allocated", "memory_reserved", "max_memory_reserved"), _memory_query(0)),
        **dict.fromkeys(("_record_memory_history", "_dump_snapshot"), _memory_query(None)),
        "memory_stats": _memory_query(collections.defaultdict(int)),
        "memory_summary": _memory_query(""),
        "mem_get_info": _memory_query((_GPU.total_memory, _GPU.total_memory)),
        "device_count": lambda: max(devices.placement.gpu_count, rank.current().world_size),
        "current_accelerator": returning(torch.device("cuda")),
        "get_device_properties": returning(_GPU),
        "get_device_name": returning(_GPU.name),
        "get_device_capability": returning((_GPU.major, _GPU.minor)),
        "stream": returning(contextlib.nullcontext()),
        "synchronize": _synchronize,
    }
    accelerator = getattr(torch, "accelerator", None)
    for module in (torch.cuda, torch.cuda.memory, accelerator):
        replace_for_script(module, **replacements)
    for context in (torch.cuda.device, getattr(accelerator, "device_index", torch.cuda.device)):
        context.__init__ = context.__enter__ = context.__exit__ = ignore
    replace_for_script(torch.cuda.nccl, version=returning((2, 18, 0)))
    torch.cuda.Event, torch.cuda.Stream, torch.Generator = Event, Stream, GeneratorType("Generator", (), {})


def _install_tensor_types() -> None:
    for name in ("Float", "Double", "Half", "BFloat16", "Long", "Int", "Short", "Char", "Byte", "Bool"):
        setattr(torch.cuda, f"{name}Tensor", getattr(torch, f"{name}Tensor"))
    convert_arguments(torch, "set_default_tensor_type", t=devices.to_cpu_type)
    wrap(torch, "from_numpy", devices.created_on_host)
    wrap(torch.nn.Module, "to", devices.move_module)


def _ignore_nsight_markers() -> None:
    replace_for_script(torch.cuda, cudart=returning(types.SimpleNamespace(cudaProfilerStart=returning(0), cudaProfilerStop=returning(0))))
    torch.cuda.profiler.start = torch.cuda.profiler.stop = ignore
    torch.autograd.profiler.emit_nvtx.__enter__ = torch.autograd.profiler.emit_nvtx.__exit__ = ignore
    torch.cuda.nvtx.range_push = torch.cuda.nvtx.range_pop = torch.cuda.nvtx.mark = ignore


def _sync_batch_norm(layer: torch.nn.SyncBatchNorm, inputs: torch.Tensor) -> torch.Tensor:
    """PyTorch's own forward pass needs GPU kernels. This one also makes one small collective in each direction."""
    if not layer.training or not dist.is_initialized():
        return torch.nn.modules.batchnorm._BatchNorm.forward(layer, inputs)
    from torch.distributed.nn.functional import all_reduce
    channels_last = inputs.to(torch.promote_types(inputs.dtype, torch.float32)).movedim(1, -1)
    rows = channels_last.reshape(-1, layer.num_features)
    # A sum of squares in float32 would lose the variance of values far from zero.
    centre = rows.detach().sum(0) / max(len(rows), 1)
    offsets, centre = rows - centre, centre.double()
    offset_sums = offsets.sum(0).double()
    local = torch.cat([offset_sums + len(rows) * centre, offsets.square().sum(0) + centre * (2 * offset_sums + len(rows) * centre),
                       centre.new_full((1,), len(rows))])
    sums, squares, count = all_reduce(local, group=layer.process_group or dist.group.WORLD).split(layer.num_features)
    variance = (squares / count - (sums / count).square()).clamp(min=0).to(rows.dtype)
    mean, count = (sums / count).to(rows.dtype), count.to(rows.dtype)
    if layer.track_running_stats:
        layer.num_batches_tracked += 1
        momentum = 1 / int(layer.num_batches_tracked) if layer.momentum is None else layer.momentum
        layer.running_mean.lerp_(mean.detach(), momentum)
        layer.running_var.lerp_((variance * count / (count - 1)).detach(), momentum)
    outputs = (channels_last - mean) * torch.rsqrt(variance + layer.eps)
    return (outputs * layer.weight + layer.bias if layer.affine else outputs).movedim(-1, 1).to(inputs.dtype).contiguous()


def _create_autocast(original: Function, context: torch.autocast, device_type: str, dtype: Any = None, *args: Any, **kwargs: Any) -> None:
    """bfloat16 has the size of float16 and needs no loss scaling, so it does no harm that GradScaler turns itself off."""
    if dtype == torch.float16 or (dtype is None and device_type == "cuda"):
        devices.placement.emulates_float16 |= bool(args[0] if args else kwargs.get("enabled", True))
    original(context, to_cpu(device_type), torch.bfloat16 if dtype in devices.HALF_TYPES else dtype, *args, **kwargs)


def _install_training() -> None:
    """The parts of PyTorch that store a device, or check it in Python."""
    ddp = torch.nn.parallel.DistributedDataParallel
    convert_arguments(ddp, "__init__", device_ids=ignore, output_device=ignore)
    ddp._passing_sync_batchnorm_handle = ignore
    wrap(ddp, "_check_comm_hook", lambda check, model, hook: getattr(hook, "__name__", "").startswith("bf16_") or check(model, hook))
    torch.nn.SyncBatchNorm.forward = _sync_batch_norm
    wrap(torch, "load", devices.load)
    convert_arguments(torch.utils.data.DataLoader, "__init__", pin_memory=returning(False), multiprocessing_context=ignore)
    for optimizer in (torch.optim.Adam, torch.optim.AdamW, torch.optim.SGD):
        convert_arguments(optimizer, "__init__", fused=returning(False), capturable=returning(False))
    wrap(torch.autocast, "__init__", _create_autocast)
    warnings.filterwarnings("ignore", message=".*GradScaler is enabled")
    convert_arguments(torch.random, "fork_rng", devices=returning([]))


def _install_pytorch_2() -> None:
    from torch.utils._device import DeviceContext
    convert_arguments(DeviceContext, "__init__", device=to_cpu)
    torch._C._set_sdp_use_math = ignore  # the fallback stays on if the script allows only a GPU's attention kernels
    # Eager, but a compiled module still has its _orig_mod.
    torch.compile = lambda model=None, **options: __import__("torch._dynamo")._dynamo.disable(model)
    if hasattr(dist, "device_mesh"):
        convert_arguments(dist.device_mesh.DeviceMesh, "__init__", device_type=to_cpu)
        convert_arguments(dist.device_mesh, "init_device_mesh", device_type=to_cpu)
        dist.init_device_mesh = dist.device_mesh.init_device_mesh
    if hasattr(torch.cpu, "Event") and not hasattr(torch.cpu.Stream, "record_event"):  # FSDP2 needs them
        torch.cpu.Stream.record_event, torch.cpu.Stream.wait_event = returning(torch.cpu.Event()), ignore


def install() -> None:
    _install_queries()
    _install_tensor_types()
    _ignore_nsight_markers()
    _install_training()
    if hasattr(torch, "compile"):
        _install_pytorch_2()
    torch.cuda.CUDAGraph.__new__ = torch.cuda.make_graphed_callables = refusing("CUDA graphs need a real GPU. Run the model eagerly.")
    torch.cuda._lazy_init = refusing("This call needs a real GPU. Simulated ranks compute on the CPU, in their main thread.")
