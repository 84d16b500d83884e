"""The FLOPs of matrix products, convolutions and attention, by the name of the ATen operator. A multiply-add counts as two."""
from __future__ import annotations

import math
from typing import Any, Callable, Sequence

import torch

Formula = Callable[[Sequence[Any], Any], int]  # of the operator's arguments and result


def _product(left: torch.Tensor, right: torch.Tensor) -> int:
    return int(2 * left.numel() * (right.shape[-1] if right.dim() > 1 else 1))


def _convolution(inputs: torch.Tensor, weight: torch.Tensor, outputs: torch.Tensor, transposed: bool) -> int:
    return int(2 * (inputs if transposed else outputs).numel() * math.prod(weight.shape[1:]))


def _attention(query: torch.Tensor, key: torch.Tensor, value: torch.Tensor) -> int:
    """The products Q·Kᵀ and P·V, without a discount for a causal mask."""
    return int(2 * math.prod(query.shape[:-1]) * key.shape[-2] * (query.shape[-1] + value.shape[-1]))


def _linear_layers(inputs: torch.Tensor, *weights: torch.Tensor) -> int:
    return int(2 * inputs.numel() // inputs.size(-1) * sum(weight.numel() for weight in weights))


def _fused_attention(inputs: torch.Tensor, *weights: torch.Tensor) -> int:
    sequences = inputs.unbind() if inputs.is_nested else [inputs]
    return sum(_linear_layers(each, *weights) + _attention(each, each, each) for each in sequences)


PRODUCTS: dict[str, Formula] = {
    **dict.fromkeys(("mm", "bmm", "mv", "dot"), lambda args, result: _product(args[0], args[1])),
    **dict.fromkeys(("addmm", "addmv", "addbmm", "baddbmm"), lambda args, result: _product(args[1], args[2])),
    **dict.fromkeys(("convolution", "_convolution"), lambda args, result: _convolution(args[0], args[1], result, args[6])),
    # The mask says whether the gradients of the input and of the weight are needed.
    "convolution_backward": lambda args, result: int(sum(args[10][:2])) * _convolution(args[1], args[2], args[0], args[7]),
}
FORMULAS: dict[str, Formula] = {
    **PRODUCTS,
    **dict.fromkeys(("addmm_", "addmv_", "addbmm_", "baddbmm_"), PRODUCTS["addmm"]),
    **dict.fromkeys(("_scaled_dot_product_flash_attention", "_scaled_dot_product_flash_attention_for_cpu"),
                    lambda args, result: _attention(*args[:3])),
    **dict.fromkeys(("_scaled_dot_product_flash_attention_backward", "_scaled_dot_product_flash_attention_for_cpu_backward"),
                    lambda args, result: 2 * _attention(*args[1:4])),
    "_native_multi_head_attention": lambda args, result: _fused_attention(args[0], args[5], args[7]),
    "_transformer_encoder_layer_fwd": lambda args, result: _fused_attention(args[0], args[3], args[5], args[14], args[16]),
    "mkldnn_rnn_layer": lambda args, result: _linear_layers(*args[:3]),
    "mkldnn_rnn_layer_backward": lambda args, result: 2 * _linear_layers(*args[:3]),
}
