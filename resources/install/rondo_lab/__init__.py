"""The pip edition of Rondo. This package holds an installed tree of rondo-cli, which finds its resources beside itself."""
from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

PROGRAM = Path(__file__).resolve().parent / "bin/rondo-cli"


def environment() -> dict[str, str]:
    """Scripts run in the Python into which the wheel was installed, unless the user has chosen another."""
    return {**os.environ, "RONDO_PYTHON": os.environ.get("RONDO_PYTHON") or sys.executable}


def main() -> None:
    for number in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores them, which the program would inherit
        signal.signal(number, signal.SIG_DFL)
    os.execve(PROGRAM, ["rondo-cli", *sys.argv[1:]], environment())
