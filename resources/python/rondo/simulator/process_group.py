"""The torch.distributed backend. Whichever backend a script asks for, it gets this one, which opens no ports."""
from __future__ import annotations

import collections
import datetime
import inspect
import os
import sys
import types
import zlib
from typing import Any, Callable, Sequence

import torch
import torch.distributed as dist

from . import backend_rules, calls, payloads, rank, uneven_inputs
from .calls import Call, Work
from .devices import HALF_TYPES, placement, plain_tensors
from .patching import Function, NotSimulated, convert_arguments, ignore, refusing, replace_for_script, returning, wrap
from .sources import current_site
from .uneven_timing import timing

Tensors = Sequence[torch.Tensor]
BACKEND = "rondo"
observers: list[Callable[[Call, str, int], None]] = []  # get every call with its kind and peer


def _reduction(options: Any) -> str:
    op = getattr(options, "reduceOp", options)
    for name in payloads.REDUCTIONS:
        if op is None or op == getattr(dist.ReduceOp, name):
            return name
    raise NotSimulated(f"The supported reductions are {', '.join(payloads.REDUCTIONS)}.")


class Membership:
    """This rank's place in a group, through which it posts its calls. `key` names the group on all of its members."""

    def __init__(self, key: str, members: list[int], index: int) -> None:
        self.key, self.members, self.index = key, members, index
        rank.current().request("group", group=key, members=members)

    def check_peer(self, peer: int | None) -> None:
        if peer is not None and not 0 <= peer < len(self.members):
            raise ValueError(f"there is no rank {peer}; the ranks are 0 to {len(self.members) - 1}")

    def post(self, call: Call, kind: str, parts: list[payloads.Part], peer: int | None, op: str = "", result_of: str = "",
             **fields: Any) -> None:
        """`peer` is the other end of a message, or the root of a collective. A collective sends the messages of its `kind`, and has
        the result of that kind too, unless `result_of` names another."""
        owner = rank.current()
        payload = None
        if kind == "send":
            payload = payloads.Payload(call.id, kind, parts)
        elif fields.get("probes"):
            payload = payloads.Payload(call.id, "probe", [])
        elif kind != "recv":
            call.collective_in = self.key
            owner.collective_counts[self.key] += 1
            payload = payloads.Payload(call.id, result_of or kind, parts, (self.key, owner.collective_counts[self.key]), self.index,
                                       peer or 0, fields.get("dtype", ""), op)
        global_peer = -1 if peer is None else self.members[peer]
        for observer in observers:
            observer(call, kind, global_peer)
        fields.setdefault("name", call.name)
        owner.request("post", call.site, payload, call=call.id, kind=kind, group=self.key, peer=global_peer, op=op,
                      round=owner.round, **fields)


class Group(dist.ProcessGroup):  # type: ignore[misc]
    """PyTorch dictates the names of the methods. Their ranks are numbered within the group."""
    _alive: list[Group] = []

    def __init__(self, options: Any) -> None:
        super().__init__(options.group_rank, options.group_size)
        self._member: int = options.group_rank
        self._members: list[int] = list(options.global_ranks_in_group or range(options.group_size))
        self._name = str(options.group_id)
        self._description = ""
        self._timeout: float = options.timeout.total_seconds()
        self._backend = _backend_of_new_group  # empty if PyTorch chooses it by each tensor's device
        self._membership = Membership(f"{self._name}:{zlib.crc32(repr(self._members).encode())}", self._members, self._member)
        self._message_counts: collections.Counter[tuple[str, int]] = collections.Counter()  # by kind and peer
        Group._alive.append(self)

    def _post(self, kind: str, inputs: Tensors, outputs: Tensors, peer: int | None = None, op: str = "", **fields: Any) -> Call:
        self._membership.check_peer(peer)
        owner = rank.current()
        owner.require_main_thread()
        stream = self._membership.key if "nccl" in _requested_backend and kind not in ("send", "recv") else ""
        with plain_tensors():
            if calls.unfilled:
                calls.check_ready(inputs, stream)
            if inputs or outputs:
                fields.update(self._describe(kind, inputs, outputs))
            parts = [payloads.read(tensor) for tensor in inputs]
            by_device = self._backend not in ("gloo", "nccl") and any(placement.of(tensor) == "cuda" for tensor in (*inputs, *outputs))
            call = Call(kind, outputs, stream, on_gpu=self._backend == "nccl" or by_device)
            if call.by_user:
                for text in backend_rules.violations(self._backend, kind, call.name, inputs, outputs, op, kind == "recv" and peer is None):
                    backend_rules.report(text, call.site)
        if kind == "send" and peer == self._member and not call.on_gpu:
            backend_rules.report(backend_rules.SEND_TO_SELF, call.site)
        if kind in ("send", "recv") and peer is not None and call.on_gpu:  # NCCL matches messages by their order alone
            fields["sequence"] = self._message_counts[kind, peer]
            self._message_counts[kind, peer] += 1
        if kind == "send":
            call.watch_send_buffer(inputs[0], parts[0])
        timing.before_post(call, inputs, parts, from_anyone=kind == "recv" and peer is None)
        self._membership.post(call, kind, parts, peer, op, **fields)
        return call

    def _describe(self, kind: str, inputs: Tensors, outputs: Tensors) -> dict[str, Any]:
        first = (outputs if kind in ("scatter", "reduce_scatter") or not inputs else inputs)[0]
        if first.is_sparse:
            raise NotSimulated("Sparse tensors cannot be sent. Use dense ones, for example with nn.Embedding(sparse=False).")
        dtypes = {tensor.dtype for tensor in (*inputs, *outputs)}
        is_from_autocast = placement.emulates_float16 and torch.bfloat16 in dtypes and dtypes.issubset(HALF_TYPES)
        if len(dtypes) > 1 and not is_from_autocast:
            raise ValueError(f"all tensors of {kind}() must have the same dtype")
        if kind in ("scatter", "reduce_scatter", "all_to_all") and inputs and len(inputs) != len(self._members):
            raise ValueError(f"{kind}() needs {len(self._members)} input tensors, one for each rank, but got {len(inputs)}")
        dtype = "autocast float16" if is_from_autocast else str(first.dtype).rpartition(".")[2]
        fields = {"dtype": dtype, "element_bytes": first.element_size()}
        if kind == "all_to_all":
            if len(outputs) != len(inputs):
                raise ValueError(f"all_to_all() needs {len(inputs)} output tensors, one for each rank, but got {len(outputs)}")
            return {**fields, "sends": [tensor.numel() for tensor in inputs], "receives": [tensor.numel() for tensor in outputs]}
        if any(tensor.numel() != first.numel() for tensor in inputs):
            raise ValueError(f"each part of the input of {kind}() must have {first.numel()} elements, as the output has")
        return {**fields, "elements": first.numel()}

    def _work(self, tensors: Tensors, *posted: Call) -> Work:
        return Work(list(posted), self._members, tensors, self._timeout)

    def _split(self, tensor: torch.Tensor, sizes: Sequence[int] = ()) -> Tensors:
        if not sizes and len(tensor) % len(self._members) != 0:
            raise ValueError(f"a dimension of size {len(tensor)} cannot be divided equally among {len(self._members)} ranks")
        return list(tensor.detach().split(list(sizes) or [len(tensor) // len(self._members)] * len(self._members)))

    def send(self, tensors: Tensors, receiver: int, tag: int = 0) -> Work:
        return self._work(tensors, self._post("send", tensors, [], int(receiver), tag=int(tag)))

    def recv(self, tensors: Tensors, sender: int, tag: int = 0) -> Work:
        return self._work(tensors, self._post("recv", [], tensors, int(sender), tag=int(tag)))

    def recv_anysource(self, tensors: Tensors, tag: int = 0) -> Work:
        return self._work(tensors, self._post("recv", [], tensors, tag=int(tag)))

    def barrier(self, opts: Any = None, **fields: Any) -> Work:
        """In Gloo and NCCL, it also waits for the group's earlier collectives."""
        earlier = [call for call in calls.open_calls.values() if call.by_user and call.collective_in == self._membership.key]
        return self._work([], self._post("barrier", [], [], **fields), *earlier)

    def broadcast(self, tensors: Tensors, opts: Any) -> Work:
        is_root = opts.rootRank == self._member
        return self._work(tensors, self._post("broadcast", tensors if is_root else [], [] if is_root else tensors, opts.rootRank))

    def allreduce(self, tensors: Any, opts: Any = None) -> Work:
        tensors = [tensors] if isinstance(tensors, torch.Tensor) else tensors
        return self._work(tensors, *(self._post("all_reduce", [tensor], [tensor], op=_reduction(opts)) for tensor in tensors))

    def reduce(self, tensors: Tensors, opts: Any) -> Work:
        outputs = tensors if opts.rootRank == self._member else []
        return self._work(tensors, self._post("reduce", tensors, outputs, opts.rootRank, _reduction(opts)))

    def gather(self, outputs: Sequence[Tensors], inputs: Tensors, opts: Any) -> Work:
        gathered = outputs[0] if outputs else []
        return self._work(gathered, self._post("gather", inputs, gathered, opts.rootRank))

    def scatter(self, outputs: Tensors, inputs: Sequence[Tensors], opts: Any) -> Work:
        return self._work(outputs, self._post("scatter", inputs[0] if inputs else [], outputs, opts.rootRank))

    def allgather(self, outputs: Sequence[Tensors], inputs: Tensors, opts: Any = None) -> Work:
        shards = list(outputs[0])
        is_uneven = len(shards) == len(self._members) and len({shard.numel() for shard in shards}) > 1
        if is_uneven and "nccl" in _requested_backend:  # NCCL broadcasts each shard, but Gloo refuses unequal sizes
            return self._work(shards, *(self._post("broadcast", inputs if root == self._member else [], [shard], root)
                                        for root, shard in enumerate(shards)))
        return self._work(shards, self._post("all_gather", inputs, shards))

    def all_gather_single_coalesced(self, outputs: Tensors, inputs: Tensors, opts: Any = None) -> Work:
        return self._work(outputs, *(self._post("all_gather", [tensor], [output]) for output, tensor in zip(outputs, inputs)))

    def all_gather_single(self, output: torch.Tensor, tensor: torch.Tensor, opts: Any = None) -> Work:
        return self.all_gather_single_coalesced([output], [tensor])

    def reduce_scatter(self, outputs: Tensors, inputs: Sequence[Tensors], opts: Any = None) -> Work:
        return self._work(outputs, *(self._post("reduce_scatter", parts, [output], op=_reduction(opts))
                                     for output, parts in zip(outputs, inputs)))

    def reduce_scatter_single_coalesced(self, outputs: Tensors, inputs: Tensors, opts: Any = None) -> Work:
        return self.reduce_scatter(outputs, [self._split(tensor.reshape(-1)) for tensor in inputs], opts)

    def reduce_scatter_single(self, output: torch.Tensor, tensor: torch.Tensor, opts: Any = None) -> Work:
        return self.reduce_scatter_single_coalesced([output], [tensor], opts)

    def alltoall(self, outputs: Tensors, inputs: Tensors, opts: Any = None) -> Work:
        return self._work(outputs, self._post("all_to_all", inputs, list(outputs)))

    def all_to_all_single(self, output: torch.Tensor, tensor: torch.Tensor, output_sizes: Sequence[int], input_sizes: Sequence[int],
                          opts: Any = None) -> Work:
        return self._work([output], self._post("all_to_all", self._split(tensor, input_sizes), self._split(output, output_sizes)))

    allreduce_coalesced = allreduce
    # The names before PyTorch 2.13.
    _allgather_base = all_gather_single
    _reduce_scatter_base = reduce_scatter_single
    alltoall_base = all_to_all_single
    allgather_into_tensor_coalesced = all_gather_single_coalesced
    reduce_scatter_tensor_coalesced = reduce_scatter_single_coalesced

    def _get_backend(self, device: torch.device) -> Group:
        return self

    supports_coalescing = supports_splitting = False
    _device_types = [torch.device("cpu")]

    def getBackendName(self) -> str:
        return BACKEND

    def getGroupName(self) -> str:
        return self._name

    def setGroupName(self, name: str) -> None:
        self._name = name

    def getGroupDesc(self) -> str:
        return self._description

    def setGroupDesc(self, description: str) -> None:
        self._description = description

    group_name = property(getGroupName)
    _set_group_name = setGroupName
    _set_group_desc = setGroupDesc


_requested_backend = "nccl"
_default_backend = _backend_of_new_group = ""  # as the script names them


def _init_process_group(original: Function, backend: Any = None, *args: Any, **kwargs: Any) -> None:
    global _requested_backend, _default_backend
    owner = rank.current()
    if owner.has_spawned:
        raise NotSimulated("The process that spawns the ranks cannot be a rank itself.")
    given = {**dict(zip(("init_method", "timeout", "world_size", "rank"), args)), **kwargs}
    if given.get("world_size") not in (None, -1, owner.world_size):
        raise ValueError(f"the script asks for world_size={given['world_size']}, but the number of workers is {owner.world_size}")
    wanted = os.environ.get("RANK", "") if given.get("rank") in (None, -1) else str(given["rank"])
    if owner.is_spawned and wanted.isdecimal():
        owner.claim(int(wanted))
    if given.get("rank") not in (None, -1, owner.index):
        raise ValueError(f"rank {owner.index} asks for rank={given['rank']}; use int(os.environ['RANK']), or leave the argument out")
    _requested_backend = str(backend or "nccl").lower()
    _default_backend = str(backend or "").lower()
    timeout = {"timeout": given["timeout"]} if isinstance(given.get("timeout"), datetime.timedelta) else {}
    original(BACKEND, store=dist.HashStore(), rank=owner.index, world_size=owner.world_size, **timeout)
    dist.group.WORLD.barrier(name="init_process_group").wait()


def _replace_backend(backend: object) -> Any:
    global _backend_of_new_group
    _backend_of_new_group = _default_backend if backend == BACKEND else str(backend).lower()
    return dist.Backend(BACKEND)


def _new_group(original: Function, ranks: Any = None, *args: Any, **kwargs: Any) -> Any:
    """The engine compares these calls between the ranks."""
    group = original(ranks, *args, **kwargs)
    if not kwargs.get("use_local_synchronization") and rank.current().is_caller():
        members = range(rank.current().world_size) if ranks is None else ranks
        rank.current().request("new_group", current_site(), members=sorted(map(int, members)))
    return group


def _monitored_barrier(group: Any = None, timeout: Any = None, wait_all_ranks: bool = False) -> None:
    if work := dist.barrier(group, async_op=True):
        work.wait(datetime.timedelta(seconds=timeout) if isinstance(timeout, (int, float)) else timeout)


def install() -> None:
    c10d = dist.distributed_c10d
    devices = {"devices": ["cpu"]} if "devices" in inspect.signature(dist.Backend.register_backend).parameters else {}
    dist.Backend.register_backend(BACKEND, lambda options, _: Group(options), extended_api=True, **devices)
    c10d._store_based_barrier = ignore
    convert_arguments(c10d, "_new_process_group_helper", backend=_replace_backend, device_id=ignore,
                      pg_options=ignore, backend_options=ignore)
    wrap(c10d, "_ensure_all_tensors_same_dtype", lambda ensure, *tensors: placement.emulates_float16 or ensure(*tensors))
    wrap(c10d, "init_process_group", _init_process_group)
    for module in filter(None, (dist, sys.modules.get("torch.distributed.device_mesh"))):
        setattr(module, "init_process_group", c10d.init_process_group)
    convert_arguments(dist, "barrier", device_ids=ignore)
    replace_for_script(dist, is_nccl_available=returning(True), get_backend=lambda group=None: _requested_backend,
                       monitored_barrier=_monitored_barrier)
    wrap(dist, "new_group", _new_group)
    if not hasattr(dist, "ProcessGroupNCCL"):
        dist.ProcessGroupNCCL = type("ProcessGroupNCCL", (), {"Options": types.SimpleNamespace})
    dist.TCPStore.__init__ = no_store = refusing("Simulated ranks share no key-value store. Use broadcast_object_list() instead.")
    replace_for_script(c10d, _get_default_store=no_store)
    replace_for_script(sys.modules.get("torch.distributed.rpc"),
                       init_rpc=refusing("torch.distributed.rpc is not simulated. Use send(), recv() and collectives."))
    calls.install()
    uneven_inputs.install()
