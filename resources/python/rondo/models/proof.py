"""Rebuilds a model from its layer list as the engine computes it, and compares one training step with the module's."""
from __future__ import annotations

import re
from typing import Any, Callable

import torch
from torch.nn import functional

from .graph import Traced, line_of, refusal
from .layers import LOG_SOFTMAX, Layer, tensor_owners

Tensors = dict[str, torch.Tensor]
ACTIVATIONS: dict[str, Callable[[torch.Tensor], torch.Tensor]] = {
    "relu": torch.relu, "relu6": functional.relu6, "gelu": functional.gelu, "silu": functional.silu, "tanh": torch.tanh,
    "sigmoid": torch.sigmoid, "flatten": lambda x: x.flatten(1), LOG_SOFTMAX: lambda x: x.log_softmax(1)}


class FixedMasks(torch.overrides.TorchFunctionMode):  # type: ignore[misc]
    """Gives dropout a mask that depends only on the size of its input, so that both models draw the same."""

    def __torch_function__(self, function: Any, types: Any, args: tuple[Any, ...] = (), kwargs: dict[str, Any] | None = None) -> Any:
        if function not in (functional.dropout, functional.dropout2d):
            return function(*args, **(kwargs or {}))
        x, given = args[0], {**dict(zip(("p", "training", "inplace"), args[1:], strict=False)), **(kwargs or {})}
        if not given["training"] or not given["p"]:
            return x
        size = x.numel() if function is functional.dropout else x.shape[0] * x.shape[1]
        kept = torch.rand(size, generator=torch.Generator().manual_seed(size)) >= given["p"]
        mask = kept.repeat_interleave(x.numel() // size).view(x.shape) / (1 - given["p"])
        return x.mul_(mask) if given["inplace"] else x * mask


def sides(text: str, after: str, default: tuple[int, int]) -> tuple[int, int]:
    found = re.search(after + r" (\d+)(?:x(\d+))?", text)
    return (int(found[1]), int(found[2] or found[1])) if found else default


def apply(text: str, x: torch.Tensor, own: Tensors, training: bool, frozen: bool) -> torch.Tensor:
    words, weight, bias = text.split(), own.get("weight"), own.get("bias")
    if words[0] == "conv":
        height, width = sides(text, r"conv \d+", (0, 0))
        padding = (height // 2, width // 2) if "same" in words else sides(text, "padding", (0, 0))
        return functional.conv2d(x, weight, bias, sides(text, "stride", (1, 1)), padding, groups=sides(text, "groups", (1, 1))[0])
    if words[0] == "linear":
        return functional.linear(x.flatten(1), weight, bias)
    if text == "norm batch":
        return functional.batch_norm(x, own["running_mean"], own["running_var"], weight, bias, training and not frozen)
    if words[0] == "norm":
        return functional.group_norm(x, sides(text, "group", (1, 1))[0], weight, bias)
    if words[0] == "dropout":
        return (functional.dropout2d if "channels" in words else functional.dropout)(x, float(words[1]), training, False)
    if words[0] == "leaky":
        return functional.leaky_relu(x, float(words[2]))
    if text in ACTIVATIONS:
        return ACTIVATIONS[text](x)
    size, average = sides(text, "pool", (0, 0)), "avgpool" in words
    if words[0] == "adaptive":
        return (functional.adaptive_avg_pool2d if average else functional.adaptive_max_pool2d)(x, size)
    return (functional.avg_pool2d if average else functional.max_pool2d)(
        x, size, sides(text, "stride", size), sides(text, "padding", (0, 0)))


class Rebuilt:
    """The listed layers with copies of the module's tensors."""

    def __init__(self, layers: list[Layer], states: dict[str, Tensors], frozen: int) -> None:
        self.layers, self.states = layers, states
        self.frozen = {source for source, owner in tensor_owners(layers).items() if owner.layer < frozen}
        self.outputs: Tensors = {}
        for source, state in states.items():
            for key, tensor in state.items():
                tensor.requires_grad_(source not in self.frozen and key in ("weight", "bias"))

    def __call__(self, x: torch.Tensor, training: bool) -> torch.Tensor:
        other = x
        for layer in self.layers:
            source = layer.source or ""
            if layer.text in ("branch", "shortcut"):
                x, other = (x, x) if layer.text == "branch" else (other, x)
                continue
            try:
                x = x + other if layer.text == "add" else apply(layer.text, x, self.states.get(source, {}), training, source in self.frozen)
            except (RuntimeError, ValueError, IndexError) as error:
                raise refusal(layer.place, f"in Rondo its input would have the shape {tuple(x.shape)}") from error
            self.outputs[source] = x
        return x


def largest(tensor: torch.Tensor | None) -> float:
    return 0.0 if tensor is None else float(tensor.detach().abs().max())


def differs(one: torch.Tensor, other: torch.Tensor, noise: float = 0) -> bool:
    return one.numel() != other.numel() or largest(one.flatten() - other.flatten()) > 1e-3 * largest(other) + noise


class Proof:
    def __init__(self, traced: Traced) -> None:
        self.traced, self.outputs = traced, dict[str, torch.Tensor]()
        self.places = {layer.source: layer.place for layer in traced.layers if layer.source}
        self.parts = {source: traced.model.get_submodule(source) for source in self.places}
        for source, part in self.parts.items():
            part.register_forward_hook(lambda _, __, output, source=source: self.outputs.update({source: output.detach().clone()}))
        # The example may be all zeros, which would hide most differences.
        self.x = (3 * torch.randn(traced.example.shape, generator=torch.Generator().manual_seed(0))).to(traced.example.dtype)

    def step(self, forward: Callable[[], torch.Tensor]) -> torch.Tensor:
        with FixedMasks():
            output = forward()
        if output.requires_grad:
            output.backward(torch.randn(output.numel(), generator=torch.Generator().manual_seed(1)).view(output.shape))
        return output

    def frozen_layers(self) -> int:
        """The engine's layers before the first one that gets a gradient."""
        for source, owner in tensor_owners(self.traced.layers).items():
            if any(parameter.grad is not None for parameter in self.parts[source].parameters()):
                return owner.layer
        raise refusal("this model", "none of its weights gets a gradient")

    def run(self) -> int:
        states = {source: {key: tensor.clone() for key, tensor in part.state_dict().items() if tensor.is_floating_point()}
                  for source, part in self.parts.items()}
        self.traced.set_mode(True)
        try:
            expected = self.step(lambda: self.traced.model(self.x.clone()))
        except Exception as error:
            raise refusal("the code" + line_of(error), f"a training step fails ({str(error).splitlines()[0]})") from error
        frozen = self.frozen_layers()
        rebuilt, x = Rebuilt(self.traced.layers, states, frozen), self.x.float().reshape(self.traced.input_shape)
        self.compare_modes(rebuilt)
        self.compare_outputs(rebuilt, self.step(lambda: rebuilt(x, True)), expected)
        self.compare_tensors(rebuilt)
        self.traced.set_mode(False)
        with torch.no_grad():
            self.compare_outputs(rebuilt, rebuilt(x, False), self.traced.model(self.x.clone()))
        return frozen

    def compare_modes(self, rebuilt: Rebuilt) -> None:
        for source, part in self.parts.items():
            frozen = source in rebuilt.frozen
            if not frozen and any(parameter.grad is None for parameter in part.parameters()):
                raise refusal(self.places[source], "it gets no gradient, but Rondo can freeze only whole layers or residual blocks, "
                              "from the input on")
            if "running_mean" not in rebuilt.states[source] or part.training != frozen:
                continue
            if frozen:
                raise refusal(self.places[source], "it is frozen but still updates its running statistics, whereas Rondo's frozen layers "
                              "keep theirs; call requires_grad_(False) and eval() on the frozen layers before converting")
            raise refusal(self.places[source], "it stays in evaluation mode during training, which Rondo supports only in frozen layers")

    def compare_outputs(self, rebuilt: Rebuilt, output: torch.Tensor, expected: torch.Tensor) -> None:
        why = "perhaps because += or inplace=True changes a tensor that is used again"
        for source, place in self.places.items():
            if source not in self.outputs or differs(rebuilt.outputs[source], self.outputs[source], 1e-6):
                raise refusal(place, f"its output would differ in Rondo, {why} before this layer")
        if differs(output, expected, 1e-6):
            raise refusal("the model's output", f"it would differ in Rondo, {why}")

    def compare_tensors(self, rebuilt: Rebuilt) -> None:
        # The gradient of a bias before a normalisation is nothing but rounding errors.
        noise = 1e-5 * max(largest(parameter.grad) for parameter in self.traced.model.parameters())
        for source, part in reversed(self.parts.items()):
            for key, own in rebuilt.states[source].items():
                if differs(own, getattr(part, key)):
                    raise refusal(self.places[source], f"its {key} would differ in Rondo after a training step")
                if own.grad is not None and differs(own.grad, getattr(part, key).grad, noise):
                    raise refusal(self.places[source], f"the gradient of its {key} would differ in Rondo, perhaps because of detach(), "
                                  "no_grad() or a hook on the way to the output")


def prove(traced: Traced) -> int:
    """Returns the value for model.frozen. Raises UnsupportedModelError if Rondo would train the model differently."""
    with torch.enable_grad(), torch.random.fork_rng(devices=[]):
        return Proof(traced).run()
