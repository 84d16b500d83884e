"""The scaling that Rondo applied to a model's inputs, as its weights file records it."""
from __future__ import annotations

import json
from typing import Any, NamedTuple

import torch


class InputScaling(NamedTuple):
    """Call it on a batch to get the inputs that the model was trained on: (x − mean) / std."""

    mean: torch.Tensor
    std: torch.Tensor

    def __call__(self, x: torch.Tensor) -> torch.Tensor:
        shape = (-1, 1, 1) if x.dim() == 4 else (-1,)
        repeats = 1 if x.dim() == 4 else x.shape[-1] // len(self.mean)  # a flattened image has one channel after the other
        mean, std = (values.to(x.device).repeat_interleave(repeats).view(shape) for values in self)
        return ((x - mean) / std).float()

    def can_be_folded(self) -> bool:
        """False if float32 would lose a feature's variation beside its mean, as with timestamps."""
        return bool((self.mean.abs() < 1000 * self.std).all())

    def folded(self, weight: torch.Tensor, bias: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]:
        """A linear layer that does to raw inputs what the given one does to scaled inputs."""
        weight = weight.double().cpu() / self.std
        return weight.float(), (bias.double().cpu() - weight @ self.mean).float()

    def inverse(self) -> InputScaling:
        return InputScaling(-self.mean / self.std, 1 / self.std)


def scaled_output(weight: torch.Tensor, bias: torch.Tensor, mean: float, std: float) -> tuple[torch.Tensor, torch.Tensor]:
    """A linear layer whose output is mean + std * the given layer's output."""
    return (weight.double() * std).float(), (bias.double() * std + mean).float()


def target_scaling(metadata: dict[str, str]) -> tuple[float, float] | None:
    """The mean and standard deviation with which a regression standardised its target; None for a classifier."""
    target = json.loads(metadata.get("rondo_schema", "{}")).get("target")
    return (target["mean"], target["std"]) if target else None


def scaling_of(mean: list[float], std: list[float]) -> InputScaling | None:
    if not any(mean) and set(std) <= {1}:
        return None
    return InputScaling(torch.tensor(mean, dtype=torch.float64), torch.tensor(std, dtype=torch.float64))


def table_scaling(metadata: dict[str, str]) -> InputScaling | None:
    """A categorical column has an input for each category, which is not scaled."""
    schema = json.loads(metadata.get("rondo_schema", "{}"))
    if not schema.get("standardised") or "image" in schema:
        return None
    inputs: list[dict[str, Any]] = []
    for column in schema["columns"]:
        if column["role"] == "feature":
            inputs += [{}] * len(column["categories"]) if column["type"] == "category" else [column]
    return scaling_of([one.get("mean", 0) for one in inputs], [one.get("std", 1) for one in inputs])


def image_scaling(metadata: dict[str, str]) -> InputScaling | None:
    """It applies to the stored values of arrays and tables, and otherwise to pixels from 0 to 1, as ToTensor gives them."""
    image = json.loads(metadata.get("rondo_schema", "{}")).get("image")
    if image is None:
        return None
    kind = json.loads(metadata.get("rondo_trained", "{}")).get("data", {}).get("kind")
    black, white = (image["black"], image["white"]) if kind in ("npy", "csv") and not image.get("keeps_values") else (0, 1)
    return scaling_of([black + mean * (white - black) for mean in image.get("mean") or [0]],
                      [std * (white - black) for std in image.get("std") or [1]])
