#!/usr/bin/python3
"""The data schema travels with a model. Usage: saved_schema.py RONDO_CLI CASE..."""
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import cv2
import numpy

CLI = os.path.abspath(sys.argv[1])
RELEASED = Path(__file__).resolve().parent / "released"
HOSTILE = 'x*/ ??/ \\ é'


def cli(*arguments, code=0):
    done = subprocess.run([CLI, *arguments], capture_output=True, text=True)
    assert done.returncode == code, (arguments, done.returncode, done.stderr)
    return done


def answer(*arguments):
    return json.loads(cli(*arguments, "--json").stdout)


def run(data, *options, steps=150, **others):
    Path("run.json").write_text(json.dumps({"workers": 1, "batch": 16, "algorithm": {"kind": "single"}, "data": data,
                                            "model": {"kind": "logistic"}, "stop": {"steps": steps}, **others}))
    return ["run", "run.json", *options]


def header(file):
    data = Path(file).read_bytes()
    return json.loads(data[8:8 + int.from_bytes(data[:8], "little")])["__metadata__"]


def plants():
    kinds = [random.choice(["herb", HOSTILE]) for _ in range(120)]
    return [[round(random.gauss(200 if kind == "herb" else 600, 50), 1), random.choice(["clay", "sand"]),
             round(random.gauss(3, 1), 2), kind] for kind in kinds]


def table(file, rows, order=(0, 1, 2, 3)):
    lines = [["height", "soil", "width*/", "kind"]] + rows
    Path(file).write_text("".join(",".join(str(line[i]) for i in order) + "\n" for line in lines), encoding="utf-8")
    return {"kind": "csv", "path": file, "label": "kind", "missing": "fill"}


def bars():
    for name in "flat", "upright":
        os.makedirs(f"bars/{name}")
        for i in range(20):
            pixels = numpy.random.randint(200, 256, (12, 12)).astype("uint8")
            pixels[random.randint(4, 6):8, 1:-1] = 0
            cv2.imwrite(f"bars/{name}/{i}.png", pixels if name == "flat" else pixels.T)
    return {"kind": "images", "path": "bars", "side": 12}


def onnx_outputs(model, x):
    """OpenCV 4.6 lacks Where and IsNaN, so the operators are evaluated by their definitions."""
    import onnx.numpy_helper
    values = {one.name: onnx.numpy_helper.to_array(one) for one in model.graph.initializer} | {"input": x}
    operators = {"Gather": lambda a, i: a[:, i], "IsNaN": numpy.isnan, "Where": numpy.where, "Sub": numpy.subtract,
                 "Div": numpy.divide, "Mul": numpy.multiply, "Equal": numpy.equal, "Less": numpy.less,
                 "Relu": lambda a: a.clip(0), "Identity": lambda a: a, "Reshape": lambda a, _: a.reshape(len(a), -1),
                 "Gemm": lambda a, w, b: a @ w.T + b,
                 "BatchNormalization": lambda a, scale, shift, mean, variance: (a - mean) / (variance + 1e-5) ** 0.5 * scale + shift}
    for node in model.graph.node:
        values[node.output[0]] = operators[node.op_type](*(values[name] for name in node.input))
    return values["output"]


def check_raw_exports(raw, predictions):
    import onnx
    import torch
    raw, wanted = numpy.array(raw, "float32"), numpy.array([one["probabilities"] for one in predictions])
    for kind in "onnx", "torch", "c":
        cli("export", "m.safetensors", "--to", kind, *["--inputs", "raw"] * (kind == "c"), "--out", "m." + kind)
    schema = json.loads(header("m.safetensors")["rondo_schema"])
    module, graph = torch.jit.load("m.torch"), onnx.load("m.onnx")
    onnx.checker.check_model(graph, full_check=True)
    assert json.loads(module.rondo_schema) == schema
    assert json.loads({one.key: one.value for one in graph.metadata_props}["rondo_schema"]) == schema
    for logits in module(torch.from_numpy(raw)).detach(), torch.from_numpy(onnx_outputs(graph, raw)):
        assert abs(torch.softmax(logits, 1).numpy() - wanted).max() < 1e-4
    subprocess.run("cc -std=c99 -pedantic -Wall -Wextra -Werror -DRONDO_MAIN -DRONDO_METADATA m.c -o m".split(), check=True)
    classes = subprocess.run("./m", input=raw.tobytes(), capture_output=True, check=True).stdout.split()
    confident = wanted.max(1) > 0.6  # 8 bits may flip a close call
    assert confident.mean() > 0.5 and (numpy.array(classes, int) == wanted.argmax(1))[confident].all()


def ask_table():
    rows = plants()
    cli(*run(table("t.csv", rows), "--weights", "m.safetensors", "--checkpoint", "c.safetensors"))
    os.remove("t.csv")
    table("shuffled.csv", rows, (3, 2, 0, 1))
    table("unlabelled.csv", rows, (1, 0, 2))
    asked = answer("ask", "m.safetensors", "shuffled.csv")
    assert asked["accuracy"] > 0.95
    assert asked["accuracy"] == numpy.mean([one["name"] == row[3] for one, row in zip(asked["predictions"], rows)])
    assert answer("ask", "c.safetensors", "unlabelled.csv")["predictions"] == asked["predictions"]
    table("short.csv", rows, (1, 2))
    assert "height" in cli("ask", "m.safetensors", "short.csv", code=2).stderr


def raw_table():
    rows = plants()
    cli(*run(table("t.csv", rows), "--weights", "m.safetensors"))
    rows[0][2], rows[1][1] = "", "peat"
    table("new.csv", rows)
    raw = [[h, {"clay": 0, "sand": 1}.get(soil, -1), numpy.nan if w == "" else w] for h, soil, w, _ in rows]
    check_raw_exports(raw, answer("ask", "m.safetensors", "new.csv")["predictions"])


def images():
    cli(*run(bars(), "--weights", "m.safetensors", optimizer={"kind": "sgd", "learning_rate": 0.02}))
    files = ["bars/flat/0.png", "bars/upright/0.png"]
    predictions = [answer("ask", "m.safetensors", file)["predictions"][0] for file in files]
    assert [one["name"] for one in predictions] == ["flat", "upright"]
    pixels = [cv2.imread(file, cv2.IMREAD_GRAYSCALE) for file in files]
    cv2.imwrite("negative.png", 255 - pixels[0])
    inverted = cli("ask", "m.safetensors", "negative.png", "--json")
    assert "inverted" in inverted.stderr and json.loads(inverted.stdout)["predictions"] == predictions[:1]
    check_raw_exports([[one] for one in pixels], predictions)
    cli(*run({"kind": "images", "path": "bars", "side": 12, "normalise": True}, "--weights", "m.safetensors"))
    check_raw_exports([[one] for one in pixels], [answer("ask", "m.safetensors", file)["predictions"][0] for file in files])


def resume():
    rows = plants()
    whole = answer(*run(table("t.csv", rows), steps=20))
    cli(*run(table("t.csv", rows), "--checkpoint", "c.safetensors", steps=10))
    os.remove("t.csv")

    def resumed(data):
        return run(data, "--resume", "c.safetensors", steps=20)

    assert answer(*resumed(table("renamed.csv", rows)))["weights_sha256"] == whole["weights_sha256"]
    assert "80 training samples instead of 96" in cli(*resumed(table("t.csv", rows[:100])), code=2).stderr
    edited = [[rows[0][0] + 1] + rows[0][1:]] + rows[1:]
    assert "values" in cli(*resumed(table("t.csv", edited)), code=2).stderr
    assert "changed" in cli("shrink", "c.safetensors", code=2).stderr


def reordered_columns():
    rows = plants()
    cli(*run(table("t.csv", rows), "--weights", "m.safetensors", "--checkpoint", "c.safetensors", steps=10))
    swapped = table("swapped.csv", rows, (2, 1, 0, 3))
    assert "height" in cli(*run(swapped, "--resume", "c.safetensors"), code=2).stderr
    for settings in {"model": {"kind": "logistic", "start_from": "m.safetensors"}}, {"distill": {"from": "c.safetensors"}}:
        assert "height" in cli(*run(swapped, **settings), code=2).stderr
        cli(*run(table("t.csv", rows), steps=2, **settings))


def private_ranges():
    x, y = numpy.random.uniform(-1, 1, (100, 3)), numpy.arange(100) % 2
    x[:80, 0] = 98765
    numpy.savez("d.npz", x_train=x[:80], y_train=y[:80], x_test=x[80:], y_test=y[80:])
    cli(*run({"kind": "npy", "path": "d.npz"}, "--weights", "m.safetensors",
             run_on="virtual", algorithm={"kind": "federated", "clients": 4, "fraction": 1}, stop={"rounds": 1},
             privacy={"kind": "noise", "multiplier": 1}))
    metadata = header("m.safetensors")
    public = (x[80:] - x[80:].mean(0)) / x[80:].std(0)
    assert numpy.isclose(json.loads(metadata["rondo_trained"])["ranges"][0][1], public.max(), rtol=1e-4)
    assert "fingerprint" not in json.loads(metadata["rondo_schema"])
    # With --settings the ranges are measured again.
    assert len({cli("export", "m.safetensors", "--to", "c", "--out", "-", *options).stdout
                for options in ([], ["--settings", "run.json"])}) == 1


def released():
    """That release took the last column for the label, although another one is called `label`."""
    for file in RELEASED.iterdir():
        shutil.copy(file, ".")
    for file in "weights.safetensors", "checkpoint.safetensors":
        asked = answer("ask", file, "plants.csv")
        assert asked["classes"] == ["north", "south"] and asked["accuracy"] > 0.95
        assert answer("shrink", file)["models"][0]["accuracy"] == 1
    # Files with a schema need no guess, and their checkpoint resumes in any folder.
    for file in "schema-weights.safetensors", "schema-checkpoint.safetensors":
        assert answer("ask", file, "plants.csv")["classes"] == ["herb", "shrub"]
    assert answer("run", "run.json", "--resume", "schema-checkpoint.safetensors", "--set", "stop.steps=50")["steps"] == 50


def avr():
    for model, fits in ({"kind": "lenet"}, False), ({"kind": "logistic"}, True):
        cli(*run({"kind": "digits", "train": 20, "test": 10}, "--weights", "m.safetensors", steps=1, model=model))
        assert answer("export", "m.safetensors", "--to", "c", "--out", "m.c")["compiles_for_avr"] == fits
        if shutil.which("avr-gcc"):
            done = subprocess.run("avr-gcc -mmcu=atmega2560 -std=c99 -c m.c".split(), capture_output=True, text=True)
            assert (done.returncode == 0) == fits and ("does not compile for AVR" in done.stderr) != fits


for case in sys.argv[2:]:
    random.seed(1)
    numpy.random.seed(1)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        globals()[case]()
        os.chdir("/")
