"""Runs a script for `rondo-cli launch --real`: under torchrun on loopback, watched by rondo_watch.py."""
from __future__ import annotations

import ast
import collections
import contextlib
import ctypes
import json
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
from typing import Iterator

PACKAGES = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
# Under Python 3.11, PyTorch 1.13 reads its own default for --redirects as None.
# The ranks have their own store (file_store.py), so torchrun's needs no socket.
TORCHRUN = """from torch.distributed import HashStore, run
from torch.distributed.elastic.rendezvous import static_tcp_rendezvous
static_tcp_rendezvous.TCPStore = lambda *arguments, **options: HashStore()
parse = run.Std.from_str
run.Std.from_str = lambda text: parse(text) or run.Std.NONE
run.main()"""
CONDITIONAL = (ast.If, ast.IfExp, ast.Try, ast.BoolOp, ast.Lambda)
DEFINITIONS = (ast.FunctionDef, ast.ClassDef)


def asks_for_gpus(code: ast.AST) -> bool:
    return any(isinstance(node, ast.Attribute) and node.attr in ("is_available", "device_count") for node in ast.walk(code))


def unguarded_body(definition: ast.FunctionDef | ast.ClassDef) -> list[ast.stmt]:
    """A function or a constructor, up to where it may return for lack of a GPU."""
    if isinstance(definition, ast.ClassDef):
        constructors = [one for one in definition.body if isinstance(one, ast.FunctionDef) and one.name == "__init__"]
        return unguarded_body(constructors[0]) if constructors else []
    for index, one in enumerate(definition.body):
        if isinstance(one, ast.If) and asks_for_gpus(one.test) and any(isinstance(inner, ast.Return) for inner in ast.walk(one)):
            return definition.body[:index]
    return definition.body


def always_run(script: ast.Module) -> Iterator[ast.AST]:
    """The code outside all conditions, including the functions that it names."""
    definitions = {node.name: node for node in script.body if isinstance(node, DEFINITIONS)}
    pending: list[ast.AST] = list(script.body)
    while pending:
        node = pending.pop(0)
        if isinstance(node, ast.If) and "__name__" in ast.dump(node.test):
            pending += node.body
        elif not isinstance(node, CONDITIONAL + DEFINITIONS):
            yield node
            pending += ast.iter_child_nodes(node)
        if isinstance(node, ast.Name) and (named := definitions.pop(node.id, None)):
            pending += unguarded_body(named)


def called_name(node: ast.AST) -> str:
    return ast.unparse(node.func) if isinstance(node, ast.Call) else ""


def constants_of(script: ast.Module) -> dict[str, ast.AST]:
    """The values of the variables that are assigned only once."""
    stores = collections.Counter(node.id if isinstance(node, ast.Name) else node.arg for node in ast.walk(script)
                                 if isinstance(node, ast.arg) or isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store))
    return {target.id: node.value for node in ast.walk(script) if isinstance(node, ast.Assign)
            for target in node.targets if isinstance(target, ast.Name) and stores[target.id] == 1}


def text_of(node: ast.AST | None, constants: dict[str, ast.AST]) -> str:
    """A string, the beginning of an f-string, or the name of a torch.device; empty for anything else."""
    node = constants.get(node.id) if isinstance(node, ast.Name) else node
    if isinstance(node, ast.Call) and called_name(node) == "torch.device" and node.args:
        node = node.args[0]
    if isinstance(node, ast.JoinedStr) and node.values:
        node = node.values[0]
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def gpu_use(node: ast.AST, constants: dict[str, ast.AST]) -> str:
    """What needs a GPU in this call; empty if nothing does."""
    if not isinstance(node, ast.Call):
        return ""
    name, keywords = called_name(node), {keyword.arg: text_of(keyword.value, constants) for keyword in node.keywords}
    first = text_of(node.args[0], constants) if node.args else ""
    if name.endswith((".cuda", "cuda.set_device")):
        return f"{name.rpartition('.')[2]}()"
    if name.endswith("init_process_group") and keywords.get("backend", first) == "nccl":
        return "the NCCL backend"
    device = keywords.get("device", first if name.endswith((".to", "init_device_mesh")) else "")
    return "the device cuda" if device.startswith("cuda") else ""


def why_refused(script: ast.Module) -> tuple[str, int]:
    """The reason and its line; an empty reason if the script can be tried."""
    import torch
    constants = constants_of(script)
    for node in always_run(script):
        modules = [alias.name for alias in node.names] if isinstance(node, ast.Import) else [getattr(node, "module", None) or ""]
        if any(module.partition(".")[0] == "mpi4py" for module in modules):
            return "a script that uses mpi4py can only be simulated", getattr(node, "lineno")
        if (use := gpu_use(node, constants)) and not torch.cuda.is_available():
            return (f"this script needs a GPU for {use}, but PyTorch finds none here. Use the Gloo backend and the CPU when "
                    "torch.cuda.is_available() is false, or simulate the script, which needs no GPU"), getattr(node, "lineno")
    return "", 0


def spawns_its_ranks(script: ast.Module) -> bool:
    return any(called_name(node).rpartition(".")[2] in ("spawn", "start_processes", "Process") for node in always_run(script))


def end_descendants() -> None:
    """Orphans become children of this process, so killing its children again and again reaches them all."""
    with contextlib.suppress(ChildProcessError):
        while True:
            for entry in filter(str.isdigit, os.listdir("/proc")):
                with contextlib.suppress(OSError), open(f"/proc/{entry}/stat", "rb") as status:
                    if int(status.read().rpartition(b")")[2].split()[1]) == os.getpid():
                        os.kill(int(entry), signal.SIGKILL)
            os.wait()


def run_watched(engine: int, folder: str, command: list[str], environment: dict[str, str]) -> None:
    """Returns when the job has ended, or the engine writes or ends."""
    ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
    job = subprocess.Popen([sys.executable, os.path.join(PACKAGES, "rondo_watch.py"), "run", folder, *command], env=environment)
    try:
        while job.poll() is None and not select.select([engine], [], [], 0.05)[0]:
            continue
    finally:
        end_descendants()


def launch(engine: int, folder: str, world: int, arguments: list[str]) -> None:
    def answer(action: str, text: str = "", line: int = 0) -> None:
        os.write(engine, json.dumps([{"do": action, "text": text, "line": line}]).encode() + b"\n")

    with open(engine, "rb", buffering=0, closefd=False) as lines:
        request = json.loads(lines.readline())
    try:
        script = ast.parse(request["code"])
    except SyntaxError as error:
        return answer("fail", f"SyntaxError: {error.msg}", error.lineno or 0)
    if (refusal := why_refused(script))[0]:
        return answer("fail", *refusal)
    paths = [PACKAGES, os.environ.get("PYTHONPATH")]
    if request["is_notebook"]:
        paths.insert(0, os.path.dirname(arguments[0]))
        arguments = [os.path.join(folder, os.path.basename(arguments[0]) + ".py"), *arguments[1:]]
        with open(arguments[0], "w", encoding="utf-8") as file:
            file.write(request["code"])
    with socket.create_server(("127.0.0.1", 0)) as probe:  # A script may make a TCP store of its own there.
        port = str(probe.getsockname()[1])
    torchrun = ["-c", TORCHRUN, f"--nproc_per_node={world}", "--master_addr=127.0.0.1", f"--master_port={port}", "--monitor_interval=0.1"]
    # Debian 13's PyTorch is built without libuv.
    environment = {**os.environ, "USE_LIBUV": "0", "GLOO_SOCKET_IFNAME": "lo", "MASTER_ADDR": "127.0.0.1", "MASTER_PORT": port,
                   "PYTHONDONTWRITEBYTECODE": "1", "PYTHONPATH": os.pathsep.join(filter(None, paths)), "TMPDIR": folder,
                   "RONDO_WATCH_AFTER_TORCH": os.path.join(PACKAGES, "rondo", "file_store.py"), "RONDO_STORE_FOLDER": folder,
                   "RONDO_WATCH_MEMORY": folder}  # Rondo removes this folder also after it has killed the watcher.
    run_watched(engine, folder, [sys.executable, *([] if spawns_its_ranks(script) else torchrun), *arguments], environment)
    try:
        answer("exit")
    except OSError:  # The engine has been killed.
        shutil.rmtree(folder, ignore_errors=True)
