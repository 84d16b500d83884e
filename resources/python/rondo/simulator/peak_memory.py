"""Measures the memory of the tensors that a piece of code creates."""
from __future__ import annotations

from typing import Any, Iterable, Sequence

from torch.multiprocessing.reductions import StorageWeakRef
from torch.utils._python_dispatch import TorchDispatchMode

from . import process_group
from .calls import Call
from .devices import plain_tensors, storage_of, tensors_in


class PeakMemory(TorchDispatchMode):  # type: ignore[misc]
    """After a `with` block, `bytes` is the most that the tensors created in it took at one time."""

    def __init__(self) -> None:
        super().__init__()
        self.bytes = 0
        self._live: dict[int, tuple[StorageWeakRef, int]] = {}  # a weak reference keeps its address from being reused

    @classmethod
    def _should_skip_dynamo(cls) -> bool:
        return False

    def __enter__(self) -> PeakMemory:
        process_group.observers.append(self._count_buffers)
        super().__enter__()
        return self

    def __exit__(self, *exception: object) -> None:
        process_group.observers.remove(self._count_buffers)
        super().__exit__(*exception)

    def _count_buffers(self, call: Call, kind: str, peer: int) -> None:
        """A buffer may have come from NumPy, without an operator."""
        self._note(call.outputs, is_new=True)

    def _note(self, values: Iterable[Any], is_new: bool) -> None:
        with plain_tensors():
            for storage in map(storage_of, tensors_in(values)):
                if storage is not None and storage._cdata not in self._live:
                    self._live[storage._cdata] = StorageWeakRef(storage), storage.nbytes() if is_new else 0
        self._live = {address: entry for address, entry in self._live.items() if not entry[0].expired()}
        self.bytes = max(self.bytes, sum(size for _, size in self._live.values()))

    def __torch_dispatch__(self, function: Any, types: Sequence[type], args: Sequence[Any] = (), kwargs: Any = None) -> Any:
        self._note(args, is_new=function._schema.name == "aten::lift_fresh")
        result = function(*args, **(kwargs or {}))
        self._note([result], is_new=True)
        return result
