"""Machines that are accounts of a real OpenSSH server on loopback, with its own keys and without root's rights."""
import ctypes
import os
import shutil
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from journey import BUILD, PATIENCE
from ports import reserved_port

PASSWORD = "two words $HOME 'x'"
# The programs that an account finds first. Behind the "wall", only a tunnel reaches the host.
PROGRAMS = {
    "bare": {"rondo-cli": "echo rondo-cli 0.0.1"},
    "full": {"rondo-cli": "exit 127", "tar": "echo Disk quota exceeded >&2; exit 2",
             "mkdir": 'case "$*" in *"home of"*) exec /bin/mkdir "$@";; esac; exit 1'},
    "installed": {"rondo-cli": 'exec {app}/rondo-cli "$@"'},
    "other": {"rondo-cli": "exit 127", "uname": '[ "$1" = -s ] && echo Linux || echo riscv64'},
    "wall": {"rondo-cli": 'case "$*" in *--tunnel*) ;; *--join*) shift 3; set -- worker --join ws://127.0.0.1:{closed} "$@";; esac\n'
                          'exec {app}/rondo-cli "$@"'},
}
# A firewall that drops packets, instead of refusing the connection.
PROGRAMS["dropping"] = {"rondo-cli": PROGRAMS["wall"]["rondo-cli"].replace("{closed}", "{silent}")}
# If one of these expired on a busy machine, a worker would fail or get a tunnel.
LONG_TIMEOUTS = "ssh_login=600,direct_join=600,handshake=600,join=600"


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "it did not happen"
        time.sleep(0.05)
    return result


class SshRoom:
    """Any name is a machine with Rondo, and `off` refuses connections. `new*` have unknown host keys and need a password.
    `gate` and `locked*` are known and need a password, and `inner*` are behind `gate`."""

    def __init__(self, test):
        self.folder = folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.ssh = f"ssh -F {folder}/config"
        self.port, self.closed = reserved_port(), reserved_port()
        self.silent = test.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        self.user = os.geteuid() or 65534
        self.group = os.getegid() if os.geteuid() else 65534
        shutil.copytree(BUILD / "deps/openssh/usr", folder / "usr", symlinks=True)
        shutil.copytree(BUILD / "app", folder / "app", ignore=shutil.ignore_patterns("CMakeFiles", "*.a", "rondo", "rondo-bench"))
        self.write_accounts()
        self.write_configurations()
        subprocess.run(["chown", "-R", f"{self.user}:{self.group}", folder], check=True)
        self.test = test
        self.server = self.serve()

    def serve(self, *prefix, options=()):
        """Starts an SSH server after the command `prefix`, which needs root."""
        folder, started = self.folder, self.log().count("listening")
        environment = {"LD_LIBRARY_PATH": ":".join(map(str, folder.glob("usr/lib/*-linux-*"))), "LD_PRELOAD": "libnss_wrapper.so",
                       "NSS_WRAPPER_PASSWD": f"{folder}/passwd", "NSS_WRAPPER_GROUP": "/etc/group"}
        as_user = [] if os.geteuid() else ["setpriv", f"--reuid={self.user}", f"--regid={self.group}", "--clear-groups"]
        server = subprocess.Popen([*prefix, *as_user, "env", "-i", *(f"{key}={value}" for key, value in environment.items()),
                                   folder / "usr/sbin/sshd", "-D", "-f", folder / "sshd_config", "-E", folder / "log", *options],
                                  cwd=folder)
        self.test.addCleanup(server.wait)
        self.test.addCleanup(server.kill)
        wait_until(lambda: self.log().count("listening") > started or server.poll() is not None)
        self.test.assertIsNone(server.poll(), self.log())
        return server

    def set_password(self, password):
        crypt = ctypes.CDLL("libcrypt.so.1").crypt
        crypt.restype = ctypes.c_char_p
        digest = crypt(password.encode(), b"$6$room").decode()
        (self.folder / "passwd").write_text("".join(
            f"{name}:{digest}:{self.user}:{self.group}::{self.home(name)}:/bin/sh\n" for name in PROGRAMS))

    def write_accounts(self):
        self.set_password(PASSWORD)
        for name, programs in PROGRAMS.items():
            self.home(name).mkdir()
            (self.folder / name).mkdir()
            for program, text in programs.items():
                script = text.format(app=self.folder / "app", closed=self.closed, silent=self.silent)
                (self.folder / name / program).write_text(f"#!/bin/sh\n{script}\n")
                (self.folder / name / program).chmod(0o755)

    def write_configurations(self):
        folder = self.folder
        for key in "host_key", "key":
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / key], check=True)
        (folder / "log").touch()
        (folder / "known").write_text(f"room {(folder / 'host_key.pub').read_text()}changed {(folder / 'key.pub').read_text()}")
        # Newer versions consist of several programs, and block an address after failed logins.
        newer = [f"Sshd{part}Path {file}" for part in ("Session", "Auth") for file in folder.glob(f"usr/**/sshd-{part.lower()}")]
        (folder / "sshd_config").write_text("\n".join([
            f"ListenAddress 127.0.0.1:{self.port}", f"HostKey {folder}/host_key", f"AuthorizedKeysFile {folder}/key.pub",
            "PidFile none", "StrictModes no", "KbdInteractiveAuthentication no", *newer, "PerSourcePenalties no" if newer else "",
            *(f"Match User {name}\nSetEnv PATH={folder}/{name}:/usr/bin:/bin" for name in PROGRAMS), ""]))
        (folder / "config").write_text("\n".join([
            f"Host off\nPort {self.closed}", "Host new* gate locked*\nPubkeyAuthentication no", "Host inner*\nProxyJump gate",
            *(f"Host {name}\nHostKeyAlias {name}" for name in ("changed", "new1", "new2", "new3")),
            f"Host *\nHostName 127.0.0.1\nPort {self.port}\nUser installed\nHostKeyAlias room\nIdentityAgent none",
            f"IdentityFile {folder}/key\nUserKnownHostsFile {folder}/known\nGlobalKnownHostsFile none\n"]))

    def home(self, account):
        return self.folder / f"home of {account}"

    def log(self):
        return (self.folder / "log").read_text()

    def kill_workers(self):
        subprocess.run(["pkill", "-KILL", "-f", f"^{self.folder}/.* worker --join"], check=True)

    def workers(self):
        """The command lines of the workers that run on these machines."""
        return subprocess.run(["pgrep", "-af", f"^{self.folder}/.* worker --join"], capture_output=True, text=True).stdout.splitlines()
