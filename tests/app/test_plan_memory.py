"""Compares the planner's activations with what PyTorch keeps. Usage: test_plan_memory.py BUILD [unittest options]"""
import itertools
import json
import subprocess
import sys
import unittest

import torch
from torch.nn import functional

CLI = sys.argv.pop(1) + "/app/rondo-cli"
TOKENS, WIDTH, HEADS, MLP_WIDTH, VOCABULARY = 32, 256, 4, 896, 8000


def planned_memory(batch=1, recompute="none"):
    options = (f"--family llama --layers 1 --width {WIDTH} --heads {HEADS} --mlp-width {MLP_WIDTH} --sequence {TOKENS} "
               f"--vocabulary {VOCABULARY} --devices 1 --batch {batch} --micro-batch 1 --recompute {recompute} "
               "--flash-attention off --json")
    return json.loads(subprocess.check_output([CLI, "plan", *options.split()]))["plans"][0]["memory"]


class LlamaLayer:
    """Built from PyTorch's operations, in 16 bits with 32-bit norms and softmax. RoPE keeps no activations."""

    def __init__(self):
        self.weights = []

    def weight(self, *shape):
        self.weights.append(torch.randn(shape, dtype=torch.bfloat16, requires_grad=True))
        return self.weights[-1]

    def linear(self, x, features):
        return functional.linear(x, self.weight(features, x.shape[-1]))

    def norm(self, x):
        wide = x.float()
        mean_square = (wide * wide).sum(-1, keepdim=True) / WIDTH  # in PyTorch 1, mean() keeps its input needlessly
        return self.weight(WIDTH) * (wide * mean_square.rsqrt()).bfloat16()

    def forward(self, x):
        normed = self.norm(x)
        q, k, v = (self.linear(normed, WIDTH).view(TOKENS, HEADS, -1).transpose(0, 1) for _ in range(3))
        scores = (q @ k.transpose(1, 2)).softmax(-1, dtype=torch.float32).bfloat16()
        x = x + self.linear((scores @ v).transpose(0, 1).reshape(TOKENS, WIDTH), WIDTH)
        normed = self.norm(x)
        return x + self.linear(functional.silu(self.linear(normed, MLP_WIDTH)) * self.linear(normed, MLP_WIDTH), WIDTH)


class PlanMemory(unittest.TestCase):
    def test_a_layer_keeps_what_autograd_saves(self):
        saved, layer = {}, LlamaLayer()

        def pack(tensor):
            saved[tensor.data_ptr()] = tensor
            return tensor

        with torch.autograd.graph.saved_tensors_hooks(pack, lambda tensor: tensor):
            layer.forward(torch.randn(TOKENS, WIDTH, dtype=torch.bfloat16, requires_grad=True))
        for weight in layer.weights:
            del saved[weight.data_ptr()]
        kept = sum(tensor.numel() * tensor.element_size() for tensor in saved.values())
        self.assertAlmostEqual(planned_memory()["activations"] / kept, 1, delta=0.01)

    def test_the_loss_takes_what_the_profiler_sees(self):
        logits = torch.randn(TOKENS, VOCABULARY, dtype=torch.bfloat16, requires_grad=True)
        with torch.autograd.profiler.profile(profile_memory=True) as profile:
            functional.cross_entropy(logits.float(), torch.zeros(TOKENS, dtype=torch.long)).backward()
        changes = [event.nbytes() for event in profile.kineto_results.events() if event.name() == "[memory]"]
        self.assertAlmostEqual(planned_memory()["buffers"] / max(itertools.accumulate(changes)), 1, delta=0.01)

    def test_accumulation_adds_the_copy_of_the_weights_that_autocast_keeps(self):
        weight, saved = torch.randn(WIDTH, WIDTH, requires_grad=True), []
        with torch.autocast("cpu"), torch.autograd.graph.saved_tensors_hooks(lambda tensor: saved.append(tensor) or tensor, lambda x: x):
            functional.linear(torch.randn(TOKENS, WIDTH, requires_grad=True), weight)
        copy, = (tensor for tensor in saved if tensor.numel() == weight.numel())
        self.assertNotEqual(copy.data_ptr(), weight.data_ptr())
        alone, accumulated = (planned_memory(batch, "full") for batch in (1, 4))
        self.assertEqual(accumulated["peak"] - alone["peak"], alone["parameters"] // 2 * copy.element_size())


if __name__ == "__main__":
    unittest.main()
