"""Runs the trainer's commands in forks of a process that has loaded LibTorch (support/warm_trainer.cpp), because loading it takes longer
than most of the tests' runs."""
import atexit
import functools
import os
import socket
import struct
import subprocess
import tempfile
import threading

# What rondo-cli sets before it hands over to the trainer.
HAND_OVER = {"UCX_DEBUG_SIGNO": "0", "GOMP_SPINCOUNT": "1000"}


@functools.cache
def connection_to(trainer, variables, cores, thread):
    """Libraries read the environment and count the cores when they are loaded, so each combination has its own process."""
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    environment = HAND_OVER | {"ASAN_OPTIONS": "verify_asan_link_order=0"} | dict(variables)  # ASan would refuse the preloading.
    # LD_PRELOAD cannot name a path with spaces.
    libraries = f"{trainer.parents[1] / 'tests'}:{environment['LD_LIBRARY_PATH']}"
    with theirs:
        server = subprocess.Popen([trainer], stdin=theirs,
                                  env=environment | {"LD_LIBRARY_PATH": libraries, "LD_PRELOAD": "libwarm_trainer.so"})
    atexit.register(server.wait)
    atexit.register(server.kill)
    return ours


def run(trainer, arguments, cwd, env, timeout):
    """Like subprocess.run, with the output captured as text."""
    connection = connection_to(trainer, frozenset(env.items()), frozenset(os.sched_getaffinity(0)), threading.get_ident())
    request = b"".join(os.fsencode(word) + b"\0" for word in (cwd, trainer, *arguments))
    with open(os.devnull) as nothing, tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        connection.settimeout(timeout)
        socket.send_fds(connection, [request], [nothing.fileno(), output.fileno(), errors.fileno()])
        try:
            status, = struct.unpack("i", connection.recv(4))
        except TimeoutError:
            connection_to.cache_clear()  # The late reply must not pass for that of the next command.
            raise
        output.seek(0)
        errors.seek(0)
        return subprocess.CompletedProcess(arguments, os.waitstatus_to_exitcode(status), output.read(), errors.read())
