"""Reads and writes the .safetensors format with nothing but PyTorch."""
from __future__ import annotations

import ctypes
import json
from pathlib import Path

import torch


def write(file: Path, tensors: dict[str, torch.Tensor], metadata: dict[str, str] | None = None) -> None:
    header: dict[str, object] = {"__metadata__": metadata} if metadata else {}
    offset = 0
    for name, tensor in tensors.items():
        header[name] = {"dtype": "F32", "shape": list(tensor.shape), "data_offsets": [offset, offset + 4 * tensor.numel()]}
        offset += 4 * tensor.numel()
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    with file.open("wb") as out:
        out.write(len(text).to_bytes(8, "little") + text)
        for tensor in tensors.values():
            floats = tensor.to("cpu", torch.float32).contiguous()
            out.write((ctypes.c_float * floats.numel()).from_address(floats.data_ptr()))


def read(file: Path) -> tuple[dict[str, torch.Tensor], dict[str, str]]:
    """Returns the tensors and the metadata."""
    data = bytearray(file.read_bytes())
    start = 8 + int.from_bytes(data[:8], "little")
    types = {"F32": torch.float32, "F16": torch.float16}
    try:
        header = json.loads(data[8:start])
        metadata = header.pop("__metadata__", {})
        body = memoryview(data)[start:]
        return {name: torch.frombuffer(body[slice(*entry["data_offsets"])], dtype=types[entry["dtype"]]).view(entry["shape"])
                for name, entry in header.items()}, metadata
    except (AttributeError, LookupError, RuntimeError, TypeError, ValueError) as error:
        raise ValueError(f"{file} is not a complete file from rondo-cli run --weights") from error
