"""Converts an nn.Module into Rondo's layers and weights, and loads trained weights back into it."""
from __future__ import annotations

import json
import os
from pathlib import Path

import torch

from . import tensor_file
from .graph import InputError, layers_of
from .layers import Layer, UnsupportedModelError

__all__ = ["UnsupportedModelError", "convert", "load_weights"]


def convert(module: torch.nn.Module, example_input: torch.Tensor, folder: str | os.PathLike[str]) -> Path:
    """Writes run.json and the weights that its model starts from, and returns the path of run.json.

    `example_input` is a batch of images or feature rows. The module is not changed. An existing run.json keeps all its
    settings but the model. Raises UnsupportedModelError, and then writes nothing.
    """
    return _write(module, layers_of(module, example_input), Path(folder))


def load_weights(module: torch.nn.Module, file: str | os.PathLike[str]) -> None:
    """Loads a file that `rondo-cli run --weights` wrote. If it does not fit, this raises ValueError and changes nothing."""
    tensors, metadata = tensor_file.read(Path(file))
    if "rondo_model" not in metadata:
        raise ValueError(f"{file} does not describe its model; write it with rondo-cli run --weights")
    own = _tensors_of(module, _layers_for_samples(module, json.loads(metadata["rondo_model"])["input"]))
    for name in {**own, **tensors}:
        stored, expected = (f"shape {tuple(side[name].shape)}" if name in side else "no tensor" for side in (tensors, own))
        if stored != expected:
            raise ValueError(f"{file} has {stored} for {name}, but the module has {expected}")
    for name, tensor in own.items():
        tensor.copy_(tensors[name])


def _layers_for_samples(module: torch.nn.Module, shape: list[int]) -> list[Layer]:
    """Many MLPs leave it to their training loop to flatten the images."""
    example = torch.rand(2, *shape, generator=torch.Generator())
    first = next(module.parameters(), example)
    try:
        return layers_of(module, example)
    except InputError:
        if first.shape[-1] != example[0].numel():
            raise
    return layers_of(module, example.flatten(1))


def _tensors_of(module: torch.nn.Module, layers: list[Layer]) -> dict[str, torch.Tensor]:
    """The module's own tensors, by the names that the engine's planner gives them."""
    tensors = {}
    counts: dict[str, int] = {}
    owner = "input"
    for layer in layers:
        if layer.source is None:
            continue
        kind = layer.text.split()[0]
        stem = {"conv": "conv", "linear": "fc", "norm": f"{owner}.norm"}[kind]
        counts[stem] = counts.get(stem, 0) + 1
        name = stem if kind == "norm" and counts[stem] == 1 else f"{stem}{counts[stem]}"
        owner = owner if kind == "norm" else name
        state = torch.nn.Sequential(module).get_submodule(layer.source).state_dict()
        tensors.update({f"{name}.{key}": tensor for key, tensor in state.items() if tensor.is_floating_point()})
    return tensors


def _write(module: torch.nn.Module, layers: list[Layer], folder: Path) -> Path:
    file, weights = folder / "run.json", "initial.safetensors"
    settings = json.loads(file.read_bytes()) if file.exists() else {"name": type(module).__name__, "stop": {"steps": 300}}
    # Rondo appends the output layer itself.
    settings["model"] = {"kind": "layers", "layers": [layer.text for layer in layers[:-1]], "start_from": weights}
    if layers[-1].text.endswith("no bias"):
        settings["model"]["output_bias"] = False
    folder.mkdir(parents=True, exist_ok=True)
    tensor_file.write(folder / weights, _tensors_of(module, layers))
    file.write_text(json.dumps(settings, indent=2) + "\n")
    return file
