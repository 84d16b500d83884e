#!/usr/bin/env python3
"""Opens exported models as other programs do. Usage: exported_model.py FOLDER …

Each folder has report.json, model.safetensors, model.pt and model.onnx of one run. PyTorch must get the run's test loss from the
TorchScript, and OpenCV the same outputs from the ONNX file. Prints what differs; exit code 1 then."""
import json
import struct
import sys

import cv2
import numpy
import onnx
import onnx.numpy_helper
import torch


def tensors(file):
    """The format by hand: https://github.com/huggingface/safetensors"""
    data = open(file, "rb").read()
    (length,) = struct.unpack("<Q", data[:8])
    header = json.loads(data[8:8 + length])
    return {name: numpy.frombuffer(data[8 + length:][slice(*one["data_offsets"])], "<f4").reshape(one["shape"])
            for name, one in header.items() if name != "__metadata__"}


def close(what, one, other):
    furthest = float(numpy.abs(numpy.asarray(one) - numpy.asarray(other)).max())
    if not furthest < 1e-3:
        sys.exit(f"{folder}: {what}: {furthest} apart")


def computed(model, x):
    """The operations of a transformer, one by one: OpenCV takes no whole numbers as input."""
    values = {one.name: torch.from_numpy(onnx.numpy_helper.to_array(one).copy()) for one in model.graph.initializer}
    values["input"] = x
    for node in model.graph.node:
        given = [values[name] for name in node.input]
        settings = {one.name: onnx.helper.get_attribute_value(one) for one in node.attribute}
        result = {
            "Add": lambda a, b: a + b,
            "Sub": lambda a, b: a - b,
            "Mul": lambda a, b: a * b,
            "Div": lambda a, b: a / b,
            "Sqrt": torch.sqrt,
            "Erf": torch.erf,
            "Relu": torch.relu,
            "Identity": lambda a: a,
            "MatMul": torch.matmul,
            "Gather": lambda table, rows: table[rows],
            "Transpose": lambda a: a.permute(settings["perm"]),
            "Softmax": lambda a: torch.softmax(a, settings["axis"]),
            "ReduceMean": lambda a: a.mean(settings["axes"], keepdim=True),
            "Reshape": lambda a, to: a.reshape([a.shape[i] if n == 0 else int(n) for i, n in enumerate(to)]),
            "Split": lambda a, parts: a.split(parts.tolist(), settings["axis"]),
        }[node.op_type](*given)
        values.update(zip(node.output, result if node.op_type == "Split" else [result]))
    return values["output"]


def check(folder):
    report = json.load(open(f"{folder}/report.json"))
    kind = report["spec"]["model"]["kind"]
    module = torch.jit.load(f"{folder}/model.pt")
    state = module.state_dict()
    weights = tensors(f"{folder}/model.safetensors")
    if set(state) != set(weights):
        sys.exit(f"{folder}: names: {sorted(set(state) ^ set(weights))}")
    for name, tensor in weights.items():
        close(name, state[name], tensor)

    model = onnx.load(f"{folder}/model.onnx")
    onnx.checker.check_model(model, full_check=True)
    if kind == "transformer":
        x = torch.randint(0, 3, (4, report["spec"]["data"]["length"] * 2))
    else:
        data = numpy.load(report["spec"]["data"]["path"])
        x = torch.from_numpy(data["x_test"]).float().unsqueeze(1)
        y = torch.from_numpy(data["y_test"]).long()
    outputs = module(x).detach()
    if kind == "least_squares":
        close("loss", ((outputs - torch.nn.functional.one_hot(y, outputs.shape[1])) ** 2).sum(1).mean() / 2, report["test_loss"])
    elif kind != "transformer":
        close("loss", torch.nn.functional.cross_entropy(outputs, y), report["test_loss"])

    if kind == "transformer":
        close("ONNX", computed(model, x), outputs)
    else:
        for samples in 1, len(x):
            network = cv2.dnn.readNetFromONNX(f"{folder}/model.onnx")
            network.setInput(x[:samples].numpy())
            close(f"ONNX, {samples} samples", network.forward(), outputs[:samples])


for folder in sys.argv[1:]:
    check(folder)
