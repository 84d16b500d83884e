"""Runs a command, and keeps stopping one of its descendants at random for up to a second. Usage: stall.py SEED COMMAND…

It stops them as a debugger does. Unlike SIGSTOP, their parents don't notice that, and it doesn't undo a test's own SIGSTOP."""
import contextlib
import ctypes
import random
import subprocess
import sys
import threading
import time
from pathlib import Path

PTRACE_SEIZE, PTRACE_INTERRUPT = 0x4206, 0x4207
ptrace = ctypes.CDLL(None).ptrace
ptrace.argtypes = 4 * [ctypes.c_long]


def descendants_of(process):
    children = []
    with contextlib.suppress(OSError):  # It has ended.
        for thread in Path(f"/proc/{process}/task").iterdir():
            children += (thread / "children").read_text().split()
    return [each for child in children for each in (child, *descendants_of(child))]


def stall(process, seconds, stalled):
    """The process continues when the calling thread ends."""
    threads = []
    with contextlib.suppress(OSError):
        threads = [int(thread.name) for thread in Path(f"/proc/{process}/task").iterdir()]
    if [thread for thread in threads if ptrace(PTRACE_SEIZE, thread, 0, 0) == 0 and ptrace(PTRACE_INTERRUPT, thread, 0, 0) == 0]:
        stalled.append(seconds)
    time.sleep(seconds)


def main(seed, *command):
    print(f"Stalling the tests' processes with seed {seed}.", flush=True)
    draw, stalled, tries = random.Random(seed), [], 0
    with subprocess.Popen(command) as tests:
        while tests.poll() is None:
            if not (processes := descendants_of(tests.pid)):
                time.sleep(0.01)
                continue
            tries += 1
            tracer = threading.Thread(target=stall, args=(draw.choice(processes), draw.random(), stalled))
            tracer.start()
            tracer.join()
    print(f"With seed {seed}, {len(stalled)} stalls took {sum(stalled):.0f} s.")
    if not stalled:
        sys.exit(f"tests/run --stalled: no process was stalled in {tries} tries; this system may forbid ptrace")
    sys.exit(tests.returncode)


if __name__ == "__main__":
    main(*sys.argv[1:])
