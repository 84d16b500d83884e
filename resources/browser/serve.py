"""Provides the display of `rondo --browser`: an X server with VNC, a window manager, and the web server in front of them.

Usage: serve.py [PORT]. Prints the display, its authority file and the page's address as one line of JSON, and runs until its input closes.
Each later line is a message in JSON. The window sends `exported` (paths), `download` (the latest export), `image` (a PNG in Base64),
`fullScreen` and `mayPaste`. It receives `dropped` (names), with their `folder` and the point `x`, `y`.
"""
from __future__ import annotations

import contextlib
import ctypes
import getpass
import importlib.util
import json
import os
import secrets
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
NOVNC = Path("/usr/share/novnc")
X_SERVER = shutil.which("Xtigervnc") or shutil.which("Xvnc") or ""  # Only Debian and Ubuntu rename it.
DEFAULT_PORT = 6080
PR_SET_PDEATHSIG = 1


def require_packages() -> None:
    present = {"tigervnc-standalone-server": X_SERVER, "novnc": (NOVNC / "core/rfb.js").exists(),
               "python3-websockify": importlib.util.find_spec("websockify"), "openbox": shutil.which("openbox")}
    if missing := " ".join(package for package, found in present.items() if not found):
        sys.exit(f"--browser needs packages that are not installed. On Debian or Ubuntu, install them with:\n"
                 f"    sudo apt install --no-install-recommends {missing}")


def write_authority(file: Path) -> None:
    """A random cookie that is valid for any display."""
    any_family = b"\xff\xff"
    fields = b"", b"", b"MIT-MAGIC-COOKIE-1", secrets.token_bytes(16)
    file.write_bytes(any_family + b"".join(struct.pack(">H", len(field)) + field for field in fields))


@contextlib.contextmanager
def child(command: list[str], log: Path, **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    """It also ends if this process is killed. Call it before any thread has started."""
    prctl = ctypes.CDLL(None).prctl
    with log.open("ab") as errors, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors,
                                                    preexec_fn=lambda: prctl(PR_SET_PDEATHSIG, signal.SIGTERM), **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def first_line(process: subprocess.Popen[bytes], name: str, log: Path) -> str:
    line = process.stdout.readline() if process.stdout else b""
    if not line:
        sys.exit(f"{name} did not start:\n{log.read_text(errors='replace')[-2000:]}")
    return line.decode().strip()


def free_display() -> str:
    """It is drawn, so that two starts at the same moment do not choose the same."""
    while True:
        number = 100 + secrets.randbelow(50000)
        path = Path(f"/tmp/.X11-unix/X{number}")
        with socket.socket(socket.AF_UNIX) as client:
            if client.connect_ex(f"\0{path}") and not os.path.lexists(path):
                return f":{number}"


@contextlib.contextmanager
def display(folder: Path) -> Iterator[dict[str, str]]:
    """Yields the variables that its clients need. VNC has no password, because only this user can reach its socket in `folder`."""
    log, authority = folder / "log", folder / "authority"
    write_authority(authority)
    # It listens only on an abstract socket, because WSL2 mounts /tmp/.X11-unix read-only.
    server = [X_SERVER, free_display(), "-displayfd", "1", "-auth", str(authority), "-nolisten", "tcp", "-nolisten", "unix", "-noreset",
              "-geometry", "1366x768", "-depth", "24", "-dpi", "96", "-desktop", "Rondo",
              "-rfbport", "-1", "-rfbunixpath", str(folder / "vnc"),
              "-SecurityTypes", "None", "-AlwaysShared", "-SendPrimary=0", "-SetPrimary=0", "-MaxCutText=16000000"]
    with child(server, log) as process:
        variables = {"DISPLAY": ":" + first_line(process, "The X server", log), "XAUTHORITY": str(authority)}
        manager = ["openbox", "--sm-disable", "--config-file", str(HERE / "openbox.xml"), "--startup", "echo ready"]
        own = {**os.environ, **variables, "XDG_DATA_DIRS": f"{HERE}:/usr/share", "XDG_CACHE_HOME": str(folder)}
        with child(manager, log, env=own) as process:
            first_line(process, "The window manager", log)
            yield variables


def tunnel_line(port: int) -> str | None:
    connection = os.environ.get("SSH_CONNECTION", "").split()
    if len(connection) != 4:
        return None
    host, ssh_port = connection[2:]
    return f"ssh -L {port}:127.0.0.1:{port} -N {'' if ssh_port == '22' else f'-p {ssh_port} '}{getpass.getuser()}@{host}"


def main() -> None:
    require_packages()
    from gateway import Gateway

    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda *_: sys.exit())
    host = os.environ.get("RONDO_BROWSER_LISTEN") or "127.0.0.1"
    # Not below TMPDIR, whose path may be too long for a socket.
    with tempfile.TemporaryDirectory(prefix="rondo-", dir="/tmp") as name:
        folder = Path(name)
        for wanted in [int(sys.argv[1])] if len(sys.argv) > 1 else [DEFAULT_PORT, 0]:
            try:
                gateway = Gateway((host, wanted), [HERE, NOVNC], folder / "vnc")
                break
            except OSError as error:
                problem = f"Cannot listen on {host}:{wanted}: {error.strerror}. Choose another port with --port."
        else:
            sys.exit(problem)
        with gateway, display(folder) as variables:
            threading.Thread(target=gateway.serve_forever, daemon=True).start()
            port = gateway.server_address[1]
            print(json.dumps({"variables": variables, "address": f"http://127.0.0.1:{port}/?token={gateway.token}",
                              "tunnel": tunnel_line(port)}), flush=True)
            for line in sys.stdin.buffer:
                gateway.hear_window(json.loads(line))


if __name__ == "__main__":
    main()
