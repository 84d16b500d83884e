"""Stands in for the Python of rondo-cli, and saves the seconds that importing PyTorch takes: warm_python.py FOLDER OWNER SCRIPT [ARGUMENTS]

The first call with a given environment starts a server, which imports PyTorch. For every call, a fork of that server runs the script
with the caller's descriptors, folder and process group. The server ends with the process OWNER."""
import hashlib
import json
import os
import signal
import socket
import sys

DESCRIPTORS = [0, 1, 2, 3]


def become_script(connection):
    import runpy
    message, received, _, _ = socket.recv_fds(connection, 1 << 20, len(DESCRIPTORS))
    sys.argv, folder, group = json.loads(message)
    os.setpgid(0, group)
    os.chdir(folder)
    for source, target in zip(received, DESCRIPTORS):
        os.dup2(source, target)
        os.close(source)
    os.register_at_fork(after_in_child=connection.close)  # the caller waits for this process, not for the ranks
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    connection.sendall(str(os.getpid()).encode())
    sys.path[0] = os.path.dirname(sys.argv[0])
    runpy.run_path(sys.argv[0], run_name="__main__")


def serve(listener, owner):
    import torch.distributed  # noqa: F401
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    listener.settimeout(1)
    while os.path.exists(f"/proc/{owner}"):
        try:
            connection = listener.accept()[0]
        except TimeoutError:
            continue
        if os.fork() == 0:
            listener.detach()  # it is descriptor 3, which the script's socket replaces
            return become_script(connection)
        connection.close()


def start_server(address, owner):
    import subprocess
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(address)
        listener.listen()
        # Under this name, the simulator does not take the server's frames for the user's.
        code = f"exec(compile(open({__file__!r}).read(), '<frozen warm_python>', 'exec'))"
        subprocess.Popen([sys.executable, "-c", code, "--serve", owner], stdin=listener, stdout=subprocess.DEVNULL,
                         stderr=subprocess.DEVNULL, cwd="/", preexec_fn=os.setpgrp)


def call(folder, owner, *arguments):
    environment = sorted(item for item in os.environ.items() if item[0] not in ("PWD", "OLDPWD"))
    address = os.path.join(folder, hashlib.sha1(repr((environment, os.getsid(0))).encode()).hexdigest()[:12])
    if not os.path.exists(address):
        start_server(address, owner)
    with socket.socket(socket.AF_UNIX) as server:
        server.connect(address)
        socket.send_fds(server, [json.dumps([arguments, os.getcwd(), os.getpgid(0)]).encode()], DESCRIPTORS)
        os.closerange(1, 4)
        script = int(server.recv(20))
        signal.signal(signal.SIGUSR1, lambda number, frame: os.kill(script, number))
        server.recv(1)


if sys.argv[1] == "--serve":
    serve(socket.socket(fileno=os.dup(0)), sys.argv[2])
else:
    call(*sys.argv[1:])
