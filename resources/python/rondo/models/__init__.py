"""Converts an nn.Module into Rondo's layers and weights, and loads trained weights back into it."""
from __future__ import annotations

import json
import os
import warnings
from pathlib import Path

import torch

from . import tensor_file
from .graph import InputError, Traced, trace
from .layers import Layer, UnsupportedModelError, tensor_owners
from .proof import prove
from .scaling import InputScaling, image_scaling, scaled_output, scaling_of, table_scaling, target_scaling

__all__ = ["InputScaling", "UnsupportedModelError", "convert", "load_weights"]

# The attribute of a linear layer that records the scaling folded into it, so that converting it again can undo that.
FOLDED = "rondo_folded_scaling"
FOLDED_TARGET = "rondo_folded_target"


def convert(module: torch.nn.Module, example_input: torch.Tensor, folder: str | os.PathLike[str]) -> Path:
    """Writes run.json and the weights that its model starts from, and returns the path of run.json.

    `example_input` is a batch of images or feature rows. The module is not changed. An existing run.json keeps all its
    settings but the model. Raises UnsupportedModelError, and then writes nothing.
    """
    return _write(module, trace(module, example_input), Path(folder))


def load_weights(module: torch.nn.Module, file: str | os.PathLike[str], fold_scaling: bool = True) -> InputScaling | None:
    """Loads a file that `rondo-cli run --weights` wrote. If it does not fit, this raises ValueError and changes nothing.

    If the run standardised a table, that scaling is folded into the first linear layer, so the module takes raw values.
    A scaling that is not folded is returned with a warning, and has to be called on every input.
    Likewise, the scaling of a regression's target is folded into the last layer, so the module answers in the label's units.
    """
    tensors, metadata = tensor_file.read(Path(file))
    if "rondo_model" not in metadata:
        raise ValueError(f"{file} does not describe its model; write it with rondo-cli run --weights")
    layers = _trace_for_samples(module, json.loads(metadata["rondo_model"])["input"]).layers
    own = _tensors_of(module, layers)
    for name in {**own, **tensors}:
        stored, expected = (f"shape {tuple(side[name].shape)}" if name in side else "no tensor" for side in (tensors, own))
        if stored != expected:
            raise ValueError(f"{file} has {stored} for {name}, but the module has {expected}")
    target, last = target_scaling(metadata), _part(module, list(tensor_owners(layers))[-1])
    if target and not layers[-1].has_one_output():
        raise ValueError(f"{file} holds a regression model with a linear output, but the module ends with {layers[-1].text}")
    if target and target != (0, 1) and fold_scaling:
        _scale_output(tensors, layers, *target)
        setattr(last, FOLDED_TARGET, target)
    else:
        vars(last).pop(FOLDED_TARGET, None)
    scaling, first = table_scaling(metadata), _first_linear(module, layers)
    if first is not None:
        vars(first).pop(FOLDED, None)
    if scaling and fold_scaling and first is not None and scaling.can_be_folded():
        tensors["fc1.weight"], tensors["fc1.bias"] = scaling.folded(tensors["fc1.weight"], tensors["fc1.bias"])
        setattr(first, FOLDED, (scaling.mean.tolist(), scaling.std.tolist()))
        scaling = None
    for name, tensor in own.items():
        tensor.copy_(tensors[name])
    scaling = scaling or image_scaling(metadata)
    if scaling and fold_scaling:
        warnings.warn(f"The model in {file} was trained on scaled inputs, (x - mean) / std. Unless your transforms do the same, "
                      "apply the scaling that load_weights returns: module(scaling(x)).", stacklevel=2)
    return scaling


def _scale_output(tensors: dict[str, torch.Tensor], layers: list[Layer], mean: float, std: float) -> None:
    weight, bias = (f"{list(tensor_owners(layers).values())[-1].name}.{key}" for key in ("weight", "bias"))
    if bias not in tensors:
        raise ValueError("the last layer has no bias, so it cannot answer in the label's units. "
                         f"Pass fold_scaling=False, and compute {mean} + {std} * module(x)")
    tensors[weight], tensors[bias] = scaled_output(tensors[weight], tensors[bias], mean, std)


def _trace_for_samples(module: torch.nn.Module, shape: list[int]) -> Traced:
    """Many models leave it to their training loop to flatten the images, or add the channel themselves."""
    example = torch.rand(2, *shape, generator=torch.Generator())
    try:
        return trace(module, example)
    except InputError as error:
        failure = error
    for other in example.flatten(1), example.squeeze(1):
        try:
            traced = trace(module, other)
        except InputError:
            continue
        if len(traced.input_shape) != 4 or traced.input_shape == example.shape:
            return traced
    raise failure


def _part(module: torch.nn.Module, source: str) -> torch.nn.Module:
    return torch.nn.Sequential(module).get_submodule(source)


def _first_linear(module: torch.nn.Module, layers: list[Layer]) -> torch.nn.Module | None:
    """The linear layer with a bias that reads the input, if there is one."""
    first = next(layer for layer in layers if not layer.text.startswith(("flatten", "dropout")))
    return _part(module, first.source) if first.source and first.text.startswith("linear") and "no bias" not in first.text else None


def _tensors_of(module: torch.nn.Module, layers: list[Layer]) -> dict[str, torch.Tensor]:
    """The module's own tensors, by the names that the engine gives them."""
    return {f"{owner.name}.{key}": tensor for source, owner in tensor_owners(layers).items()
            for key, tensor in _part(module, source).state_dict().items() if tensor.is_floating_point()}


def _write(module: torch.nn.Module, traced: Traced, folder: Path) -> Path:
    frozen, layers, name = prove(traced), traced.up_to_logits(), type(module).__name__
    file, weights = folder / "run.json", "initial.safetensors"
    settings = json.loads(file.read_bytes()) if file.exists() else {"name": name, "stop": {"steps": 300}}
    # Rondo appends the output layer itself.
    settings["model"] = {"kind": "layers", "layers": [layer.text for layer in layers[:-1]], "start_from": weights}
    if layers[-1].text.endswith("no bias"):
        settings["model"]["output_bias"] = False
    if layers[-1].has_one_output():
        settings["model"]["output"] = "sigmoid"
    if frozen:
        settings["model"]["frozen"] = frozen
    tensors = _tensors_of(module, layers)
    if scaling := scaling_of(*getattr(_first_linear(module, layers), FOLDED, ([], []))):
        tensors["fc1.weight"], tensors["fc1.bias"] = scaling.inverse().folded(tensors["fc1.weight"], tensors["fc1.bias"])
    if target := getattr(_part(module, list(tensor_owners(layers))[-1]), FOLDED_TARGET, None):
        _scale_output(tensors, layers, -target[0] / target[1], 1 / target[1])
    metadata = {"rondo_module": name}
    if traced.layers[-1].text == "sigmoid":
        metadata["rondo_final_sigmoid"] = "true"
    folder.mkdir(parents=True, exist_ok=True)
    tensor_file.write(folder / weights, tensors, metadata)
    file.write_text(json.dumps(settings, indent=2) + "\n")
    return file
