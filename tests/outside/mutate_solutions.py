"""Finds wrong solutions that the built-in checks accept. Run it by hand; it takes about half an hour.

    mutate_solutions.py PATH/TO/rondo-cli PYTHON [EXERCISE ...]

It makes small changes to each right.py, and checks every mutant. A mutant that passes is run on real Gloo, with other world sizes,
shapes and values. If it fails there, the check has a gap, and the exit code is 1. PYTHON needs a PyTorch whose Gloo has reduce_scatter.
"""
import ast
import contextlib
import copy
import datetime
import json
import os
import random
import runpy
import signal
import subprocess
import sys
import tempfile
import time
import types
from pathlib import Path

HERE = Path(__file__).resolve().parent
EXERCISES = HERE.parents[1] / "resources/exercises"
OTHER_OPERATOR = {ast.Add: ast.Sub, ast.Sub: ast.Add, ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt}
OTHER_CALL = {"isend": "send", "irecv": "recv", "zeros_like": "empty_like", "chunk": "tensor_split", "tensor_split": "chunk"}


def method_of(node):
    return node.func.attr if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) else ""


def variants(node):
    """Code that can replace the node."""
    text = ast.unparse(node) if isinstance(node, ast.Call) else ""
    if isinstance(node, ast.Expr) and method_of(node.value) == "wait":
        yield "pass"
    if isinstance(node, ast.Expr) and method_of(node.value) == "copy_":
        yield f"{ast.unparse(node.value.func.value)} = {ast.unparse(node.value.args[0])}"
    if isinstance(node, ast.AugAssign):
        yield f"{ast.unparse(node.target)} = {ast.unparse(ast.BinOp(node.target, node.op, node.value))}"
    if isinstance(node, ast.Constant) and type(node.value) is int:
        yield from (str(node.value + 1), str(node.value - 1))
    if isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Sub, ast.Div, ast.MatMult)):
        yield ast.unparse(ast.BinOp(node.right, node.op, node.left))
    if isinstance(node, ast.BinOp) and type(node.op) in OTHER_OPERATOR:
        yield ast.unparse(ast.BinOp(node.left, OTHER_OPERATOR[type(node.op)](), node.right))
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Mod):
        yield ast.unparse(node.left)
    if isinstance(node, ast.Compare):
        for index, operator in enumerate(node.ops):
            if type(operator) in OTHER_OPERATOR:
                changed = copy.deepcopy(node)
                changed.ops[index] = OTHER_OPERATOR[type(operator)]()
                yield ast.unparse(changed)
    if method_of(node) in ("clone", "contiguous"):
        yield ast.unparse(node.func.value)
    if method_of(node) == "append" and "isend" in text:
        yield ast.unparse(node.args[0])
    if method_of(node) in OTHER_CALL:
        yield f".{OTHER_CALL[method_of(node)]}(".join(text.rsplit(f".{method_of(node)}(", 1))


def mutants(source):
    lines = source.encode().splitlines(keepends=True)
    for node in ast.walk(ast.parse(source)):
        for code in variants(node):
            before = b"".join(lines[:node.lineno - 1]) + lines[node.lineno - 1][:node.col_offset]
            after = lines[node.end_lineno - 1][node.end_col_offset:] + b"".join(lines[node.end_lineno:])
            replacement = code if isinstance(node, ast.stmt) else f"({code})"
            yield f"line {node.lineno}: {ast.unparse(node)} -> {code}", before.decode() + replacement + after.decode()


def run_rank(check_file, solution, rank, world_size, store):
    """Runs an exercise's check.py as one real process, with a stand-in for the simulator's Check."""
    import torch
    import torch.distributed as dist

    class GlooCheck:
        latency = bytes_per_second = flops_per_second = 1
        pending_calls = 0
        uncharged = contextlib.nullcontext

        def __init__(self, *args, **kwargs):
            dist.init_process_group("gloo", f"file://{store}", datetime.timedelta(seconds=15), world_size, rank)
            self.rank, self.world_size, self.case = rank, world_size, 0
            self.random, self.delays = random.Random(f"gloo {world_size}"), random.Random(rank)
            self.function = runpy.run_path(solution).__getitem__

        def cases(self, words, *cases):
            for self.case, case in enumerate(cases):
                time.sleep(self.delays.uniform(0, 0.05))
                yield case

        def floats(self, seed, count):
            return torch.randn(count, generator=torch.Generator().manual_seed(77_777 * (self.case + 1) + seed))

        def expect(self, what, actual, expected, tolerance=1e-5):
            torch.testing.assert_close(actual, expected, rtol=0, atol=3 * tolerance * float(expected.abs().max()), msg=f"{what} is wrong")

        def fail(self, text):
            raise AssertionError(text)

        def peak_memory(self):
            return contextlib.nullcontext(types.SimpleNamespace(bytes=0))

        def compute(self, *args, **kwargs):
            return 0

        message_seconds = target = compute

    sys.modules["rondo"] = sys.modules["rondo.exercise"] = types.SimpleNamespace(Check=GlooCheck)
    runpy.run_path(check_file)
    dist.barrier()


def run_world(check_file, solution, world_size):
    """PyTorch is imported once, before the ranks are forked."""
    import torch
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as folder:
        torch.multiprocessing.start_processes(lambda rank: run_rank(check_file, solution, rank, world_size, folder + "/store"),
                                              nprocs=world_size, start_method="fork")


def failure_on_gloo(python, exercise, solution):
    for world_size in 3, 4, 7:
        with subprocess.Popen([python, __file__, "--gloo", EXERCISES / exercise / "check.py", solution, str(world_size)], text=True,
                              stderr=subprocess.PIPE, start_new_session=True, env={**os.environ, "GLOO_SOCKET_IFNAME": "lo"}) as job:
            try:
                errors = job.communicate(timeout=90)[1]
            except subprocess.TimeoutExpired:
                os.killpg(job.pid, signal.SIGKILL)
                return f"it hangs with {world_size} ranks"
            if job.returncode:
                return f"with {world_size} ranks, {errors.strip().splitlines()[-1][:150]}"
    return ""


def main(cli, python, *names):
    gaps = 0
    for exercise in names or sorted(path.name for path in EXERCISES.iterdir()):
        right = HERE / "solutions" / exercise / "right.py"
        if failure := failure_on_gloo(python, exercise, right):
            sys.exit(f"{right} fails on Gloo: {failure}")
        outcomes = []
        for change, source in mutants(right.read_text()):
            with tempfile.NamedTemporaryFile("w", suffix=".py") as file:
                print(source, file=file, flush=True)
                command = [cli, "exercise", "check", exercise, file.name, "--json", "--time-limit", "10"]
                checked = subprocess.run(command, capture_output=True)
                passed = json.loads(checked.stdout)["passed"]
                failure = passed and failure_on_gloo(python, exercise, file.name)
            outcomes.append((passed, bool(failure)))
            if passed:
                print(f"  {change}: {'GAP: ' + failure if failure else 'also right on Gloo'}", flush=True)
        survivors, wrong = map(sum, zip(*outcomes, strict=True))
        print(f"{exercise}: {len(outcomes)} mutants, {survivors} pass the check, {wrong} of those fail on Gloo", flush=True)
        gaps += wrong
    return int(gaps > 0)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--gloo"]:
        run_world(sys.argv[2], sys.argv[3], int(sys.argv[4]))
    else:
        sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
