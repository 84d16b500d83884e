"""Started by rondo-cli as:
    rondo_launch.py (MEMORY_BYTES | --real FOLDER WORLD_SIZE | --gloo FOLDER WORLD_SIZE MEMORY_BYTES) SCRIPT [ARGUMENTS]
    rondo_launch.py --paths
and by the window as:
    rondo_launch.py --convert FILE EXPRESSION FOLDER SIZES

README.md has the protocol.
"""
import json
import os
import sys

ENGINE_DESCRIPTOR = 3


def why_unusable() -> str:
    """What this Python lacks, as the end of a sentence; empty if it can run scripts."""
    if tuple(sys.version_info) < (3, 9):
        return "is older than Python 3.9"
    try:
        import torch.distributed
    except Exception as error:
        return "has no PyTorch" if getattr(error, "name", "") == "torch" else "cannot import PyTorch ({})".format(error)
    if tuple(map(int, torch.__version__.split(".")[:2])) < (1, 13):
        return "has PyTorch {}, but 1.13 or later is needed".format(torch.__version__)
    return "" if torch.distributed.is_available() else "has a PyTorch without torch.distributed"


def answer(reason: str) -> None:
    os.write(ENGINE_DESCRIPTOR, json.dumps([{"do": "fail" if reason else "clock", "text": reason}]).encode() + b"\n")


def await_engine() -> None:
    """The engine rejects a second line that arrives before it has replied to the first."""
    os.read(ENGINE_DESCRIPTOR, 1024)


def needed_paths() -> str:
    """The interpreter, and then what it needs to import PyTorch, one path a line."""
    import torch
    roots = (sys.prefix, sys.base_prefix, sys.exec_prefix, sys.base_exec_prefix)
    paths = [os.path.join(root, part) for root in roots for part in ("bin", "lib", "lib64", "pyvenv.cfg")]
    paths += [*sys.path, os.path.dirname(torch.__file__), *os.environ.get("LD_LIBRARY_PATH", "").split(os.pathsep)]
    paths += [os.path.dirname(sys.executable), os.path.dirname(os.path.realpath(sys.executable))]
    return "\n".join([sys.executable, *sorted({os.path.normpath(path) for path in paths if os.path.isabs(path) and os.path.exists(path)})])


def main() -> None:
    reason = why_unusable()
    answer(reason)
    sys.dont_write_bytecode = True
    if not reason and sys.argv[1] == "--real":
        from rondo import real_launch
        real_launch.launch(ENGINE_DESCRIPTOR, sys.argv[2], int(sys.argv[3]), sys.argv[4:])
    elif not reason and sys.argv[1] == "--gloo":
        from rondo import gloo_check
        gloo_check.launch(ENGINE_DESCRIPTOR, sys.argv[2], int(sys.argv[3]), int(sys.argv[4]), sys.argv[5:])
    elif not reason and sys.argv[1] == "--paths":
        await_engine()
        answer(needed_paths())
    elif not reason and sys.argv[1] == "--convert":
        from rondo.models.from_file import convert_file
        await_engine()
        answer(convert_file(sys.argv[2], sys.argv[3], sys.argv[4], list(map(int, sys.argv[5:]))))
    elif not reason:
        from rondo.simulator.launcher import launch
        launch(ENGINE_DESCRIPTOR, int(sys.argv[1]), sys.argv[2:])


if __name__ == "__main__":
    main()
