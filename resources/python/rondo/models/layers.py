"""The text in `model.layers` for each PyTorch module that Rondo computes in the same way."""
from __future__ import annotations

from typing import Any, Callable, NamedTuple

from torch import nn

LOG_SOFTMAX = "log_softmax"


class UnsupportedModelError(ValueError):
    """The model has an operation that Rondo's layers cannot express."""


class NoLayerError(Exception):
    """The reason alone. The caller knows the operation's name and line."""


class Layer(NamedTuple):
    text: str
    place: str = ""  # the operation's name and line
    source: str | None = None  # the path of the submodule that holds its weights

    def has_one_output(self) -> bool:
        return self.text.split()[:2] == ["linear", "1"]


class Owner(NamedTuple):
    name: str  # "conv1.norm", as in a weights file
    layer: int  # as model.frozen counts: a residual block is one layer, and a normalisation belongs to the one before it


def tensor_owners(layers: list[Layer]) -> dict[str, Owner]:
    """How the engine's planner names and groups the layers with weights, by their sources."""
    owners: dict[str, Owner] = {}
    counts: dict[str, int] = {}
    latest, index, in_block = "input", -1, False
    for layer in layers:
        kind = layer.text.split()[0]
        if not in_block and (kind in ("conv", "linear", "branch") or (kind == "norm" and index < 0)):
            index += 1
        in_block = kind == "branch" or (in_block and kind != "add")
        if layer.source is None:
            continue
        stem = {"conv": "conv", "linear": "fc", "norm": f"{latest}.norm"}[kind]
        counts[stem] = counts.get(stem, 0) + 1
        name = stem if kind == "norm" and counts[stem] == 1 else f"{stem}{counts[stem]}"
        latest = latest if kind == "norm" else name
        owners[layer.source] = Owner(name, index)
    return owners


def require(module: nn.Module, **defaults: object) -> None:
    for name, default in defaults.items():
        if getattr(module, name, default) not in (default, (default, default)):
            raise NoLayerError(f"Rondo supports only {name}={default!r}")


def pair(module: nn.Module, name: str) -> tuple[int, int]:
    value = getattr(module, name)
    values = list(value) if isinstance(value, (tuple, list)) else [value]
    if None in values:
        raise NoLayerError(f"its {name} must have a number for both height and width")
    return int(values[0]), int(values[-1])


def brief(sides: tuple[int, int]) -> str:
    return str(sides[0]) if sides[0] == sides[1] else f"{sides[0]}x{sides[1]}"


def convolution(module: nn.Conv2d) -> str:
    require(module, dilation=1, padding_mode="zeros")
    (height, width), stride = pair(module, "kernel_size"), pair(module, "stride")
    if module.padding == "same" and height * width % 2 == 0:
        raise NoLayerError("same padding needs an odd kernel size")
    padding = {"valid": (0, 0), "same": (height // 2, width // 2)}.get(module.padding) or pair(module, "padding")
    words = [f"conv {module.out_channels} {height}x{width}"]
    if any(padding):
        words.append("same" if (2 * padding[0] + 1, 2 * padding[1] + 1) == (height, width) else f"padding {brief(padding)}")
    if stride != (1, 1):
        words.append(f"stride {brief(stride)}")
    if module.groups > 1:
        words.append(f"groups {module.groups}")
    return " ".join(words) + (" no bias" if module.bias is None else "")


def pooling(module: nn.Module) -> str:
    require(module, ceil_mode=False, dilation=1, return_indices=False, divisor_override=None)
    name = "avgpool" if isinstance(module, (nn.AvgPool2d, nn.AdaptiveAvgPool2d)) else "pool"
    if hasattr(module, "output_size"):
        return f"adaptive {name} {brief(pair(module, 'output_size'))}"
    size, stride, padding = (brief(pair(module, key)) for key in ("kernel_size", "stride", "padding"))
    if padding != "0":
        require(module, count_include_pad=True)
    return f"{name} {size}" + (f" stride {stride}" if stride != size else "") + (f" padding {padding}" if padding != "0" else "")


def normalisation(module: nn.Module) -> str:
    require(module, eps=1e-5, momentum=0.1, affine=True, elementwise_affine=True, track_running_stats=True)
    if module.bias is None:
        raise NoLayerError("Rondo supports only bias=True")
    if isinstance(module, nn.GroupNorm):
        return f"norm group {module.num_groups}"
    return "norm layer" if isinstance(module, nn.LayerNorm) else "norm batch"


def dropout(module: nn.Dropout | nn.Dropout2d) -> str:
    return f"dropout {module.p}" + (" channels" if isinstance(module, nn.Dropout2d) else "") if module.p else ""


def activation(module: nn.Module) -> str:
    require(module, approximate="none")
    return type(module).__name__.lower()


def leaky_relu(module: nn.LeakyReLU) -> str:
    if not 0 <= module.negative_slope <= 1:
        raise NoLayerError("its negative_slope must be from 0 to 1")
    return "leaky relu " + f"{module.negative_slope:.12f}".rstrip("0").rstrip(".")


def log_softmax(module: nn.LogSoftmax) -> str:
    if module.dim not in (None, 1, -1):
        raise NoLayerError("it must apply to the classes")
    return LOG_SOFTMAX


# An empty text stands for a module that changes nothing. Subclasses may compute something else, so the type must match.
TEXT_OF: dict[type, Callable[[Any], str]] = {
    nn.Linear: lambda module: f"linear {module.out_features}" + (" no bias" if module.bias is None else ""),
    nn.Conv2d: convolution,
    nn.Identity: lambda _: "",
    nn.LeakyReLU: leaky_relu,
    nn.LogSoftmax: log_softmax,
    **dict.fromkeys((nn.MaxPool2d, nn.AvgPool2d, nn.AdaptiveMaxPool2d, nn.AdaptiveAvgPool2d), pooling),
    **dict.fromkeys((nn.BatchNorm1d, nn.BatchNorm2d, nn.GroupNorm, nn.LayerNorm), normalisation),
    **dict.fromkeys((nn.Dropout, nn.Dropout2d), dropout),
    **dict.fromkeys((nn.ReLU, nn.ReLU6, nn.GELU, nn.SiLU, nn.Tanh, nn.Sigmoid), activation),
}


def max_pool(kernel_size: int, stride: int | None = None, padding: int = 0, dilation: int = 1, ceil_mode: bool = False,
             return_indices: bool = False) -> nn.Module:
    """The function and the module order their last two arguments differently."""
    return nn.MaxPool2d(kernel_size, stride or None, padding, dilation, return_indices, ceil_mode)


# The module that does the same as a function or method, from the arguments after its input.
MODULE_OF: dict[str, Callable[..., nn.Module]] = {
    "relu": nn.ReLU, "gelu": nn.GELU, "tanh": nn.Tanh, "sigmoid": nn.Sigmoid,
    "relu6": nn.ReLU6, "leaky_relu": nn.LeakyReLU, "silu": nn.SiLU,
    **dict.fromkeys(("contiguous", "float", "to", "cpu", "clone", "detach"), nn.Identity),
    "max_pool2d": max_pool, "avg_pool2d": nn.AvgPool2d,
    "adaptive_max_pool2d": nn.AdaptiveMaxPool2d, "adaptive_avg_pool2d": nn.AdaptiveAvgPool2d,
    "dropout": lambda p=0.5, training=True, inplace=False: nn.Dropout(p * training, inplace),
    "dropout2d": lambda p=0.5, training=True, inplace=False: nn.Dropout2d(p * training, inplace),
    "log_softmax": lambda dim=None, **_: nn.LogSoftmax(dim),
    "softmax": lambda *_, **__: nn.Softmax(),
}


def text_of(module: nn.Module, dimensions: int) -> str:
    """`dimensions` are those of the module's input, with the batch."""
    if isinstance(module, nn.Softmax):
        raise NoLayerError("the cross-entropy loss includes the softmax, so return the logits")
    if type(module) not in TEXT_OF:
        raise NoLayerError("Rondo has no such layer")
    if isinstance(module, (nn.Linear, nn.LayerNorm)) and dimensions != 2:
        raise NoLayerError("its input must be flattened first")
    return TEXT_OF[type(module)](module)
