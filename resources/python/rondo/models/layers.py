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


def require(module: nn.Module, **defaults: object) -> None:
    for name, default in defaults.items():
        if getattr(module, name, default) not in (default, (default, default)):
            raise NoLayerError(f"Rondo supports only {name}={default!r}")


def side(module: nn.Module, name: str) -> int:
    value = getattr(module, name)
    values = set(value) if isinstance(value, (tuple, list)) else {value}
    if len(values) != 1 or None in values:
        raise NoLayerError(f"its {name} must be the same number for height and width")
    return int(values.pop())


def convolution(module: nn.Conv2d) -> str:
    require(module, groups=1, dilation=1, padding_mode="zeros")
    kernel, stride = side(module, "kernel_size"), side(module, "stride")
    if module.padding == "same" and kernel % 2 == 0:
        raise NoLayerError("same padding needs an odd kernel size")
    padding = 0 if module.padding == "valid" else kernel // 2 if module.padding == "same" else side(module, "padding")
    words = [f"conv {module.out_channels} {kernel}x{kernel}"]
    if padding:
        words.append("same" if 2 * padding + 1 == kernel else f"padding {padding}")
    if stride > 1:
        words.append(f"stride {stride}")
    return " ".join(words) + (" no bias" if module.bias is None else "")


def pooling(module: nn.Module) -> str:
    require(module, ceil_mode=False, dilation=1, return_indices=False, divisor_override=None)
    name = "avgpool" if isinstance(module, (nn.AvgPool2d, nn.AdaptiveAvgPool2d)) else "pool"
    if hasattr(module, "output_size"):
        return f"adaptive {name} {side(module, 'output_size')}"
    size, stride, padding = (side(module, key) for key in ("kernel_size", "stride", "padding"))
    if padding:
        require(module, count_include_pad=True)
    return f"{name} {size}" + (f" stride {stride}" if stride != size else "") + (f" padding {padding}" if padding else "")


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


def log_softmax(module: nn.LogSoftmax) -> str:
    if module.dim not in (None, 1, -1):
        raise NoLayerError("it must apply to the classes")
    return LOG_SOFTMAX


# An empty text stands for a module that changes nothing. Subclasses may compute something else, so the type must match.
TEXT_OF: dict[type, Callable[[Any], str]] = {
    nn.Linear: lambda module: f"linear {module.out_features}" + (" no bias" if module.bias is None else ""),
    nn.Conv2d: convolution,
    nn.Identity: lambda _: "",
    nn.LogSoftmax: log_softmax,
    **dict.fromkeys((nn.MaxPool2d, nn.AvgPool2d, nn.AdaptiveMaxPool2d, nn.AdaptiveAvgPool2d), pooling),
    **dict.fromkeys((nn.BatchNorm1d, nn.BatchNorm2d, nn.GroupNorm, nn.LayerNorm), normalisation),
    **dict.fromkeys((nn.Dropout, nn.Dropout2d), dropout),
    **dict.fromkeys((nn.ReLU, nn.GELU, nn.Tanh, nn.Sigmoid), activation),
}


def max_pool(kernel_size: int, stride: int | None = None, padding: int = 0, dilation: int = 1, ceil_mode: bool = False,
             return_indices: bool = False) -> nn.Module:
    """The function and the module order their last two arguments differently."""
    return nn.MaxPool2d(kernel_size, stride or None, padding, dilation, return_indices, ceil_mode)


# The module that does the same as a function or method, from the arguments after its input.
MODULE_OF: dict[str, Callable[..., nn.Module]] = {
    "relu": nn.ReLU, "gelu": nn.GELU, "tanh": nn.Tanh, "sigmoid": nn.Sigmoid,
    "contiguous": nn.Identity, "float": nn.Identity,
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
    if not all(parameter.requires_grad for parameter in module.parameters()):
        raise NoLayerError("it is frozen; call requires_grad_() on the model, and freeze layers with the setting model.frozen")
    return TEXT_OF[type(module)](module)
