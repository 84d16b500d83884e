"""A teacher starts a room's workers from a terminal, with and without SSH. Usage: test_remote_workers.py BUILD"""
import json
import os
import re
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from depth import exhaustive_only
from journey import BUILD, PATIENCE
from ports import reserved_port
from ssh_room import LONG_TIMEOUTS, PASSWORD, SshRoom, wait_until

RUN = {"data": {"kind": "digits", "train": 200, "test": 50}, "model": {"kind": "logistic"}, "batch": 8, "stop": {"steps": 4}}


class Terminal(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "run.json").write_text(json.dumps(RUN))
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder)}

    def cli(self, *arguments):
        log = self.enterContext(tempfile.NamedTemporaryFile())
        process = subprocess.Popen([BUILD / "app/rondo-cli", *map(str, arguments)], cwd=self.folder, env=self.environment,
                                   stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        process.text = Path(log.name).read_text
        return process

    def host(self, workers, *options, port=0):
        return self.cli("host", "run.json", "--listen", f"127.0.0.1:{port}", "--set", f"workers={workers}", *options)

    def output(self, process, code=0):
        self.assertEqual(process.wait(PATIENCE), code, process.text())
        return process.text()


class OverSsh(Terminal):
    def setUp(self):
        super().setUp()
        self.room = SshRoom(self)
        self.environment["RONDO_TIMEOUTS"] = LONG_TIMEOUTS

    def launch(self, machines, workers, *options):
        (self.folder / "hosts").write_text(machines, encoding="utf-8-sig", newline="\r\n")
        return self.host(workers, "--hosts", "hosts", "--ssh", self.room.ssh, *options)

    def answer(self, *answers, pause=0):
        (self.folder / "answers").write_text("".join(f"{answer}\n" for answer in answers))
        askpass = self.folder / "askpass"
        askpass.write_text(f'#!/bin/sh\necho "ASKED $1" >> asked\nsleep {pause}\nhead -n 1 answers | grep . && sed -i 1d answers\n')
        askpass.chmod(0o755)
        self.environment["SSH_ASKPASS"] = str(askpass)

    @exhaustive_only
    def test_a_shared_home_gets_one_copy_which_later_classes_reuse(self):
        self.assertEqual(self.output(self.launch("bare@pc[1-2]\nbare@pc3 slots=2\n", 4)).count("copying, 0%"), 1)
        [copy] = (self.room.home("bare") / ".cache/rondo/workers").iterdir()
        wait_until(lambda: not self.room.workers())
        # As on a machine whose glibc cannot load the program.
        program = copy / "rondo-trainer"
        program.write_bytes(program.read_bytes().replace(b"/lib", b"/no/", 1))
        self.assertRaises(OSError, subprocess.run, [program, "--version"])
        self.assertNotIn("copying", self.output(self.launch("bare@pc1", 1)))
        (copy / "glibc/loader").unlink()
        self.assertIn("does not run there (glibc 2.", self.output(self.launch("bare@pc1", 1), 1))

    @exhaustive_only
    def test_bad_machines_get_a_reason_and_the_others_train(self):
        text = self.output(self.launch("off, changed, other@board, new1, wall@pc1, pc2", 6))
        for line in (r"off: failed: it accepts no SSH .*\(ssh: .*refused\)", "changed: failed: its host key has changed",
                     "board: failed: .*riscv64",
                     "new1: failed: its host key is unknown", "pc1: ready, through an SSH tunnel", "pc2: ready\n", "with 2 workers"):
            self.assertRegex(text, line)
        self.assertEqual(text.count("off: failed"), 1)

    def test_one_login_to_the_gateway_serves_all_machines_in_the_order_of_the_list(self):
        self.answer(PASSWORD)
        self.output(self.launch("inner3:2\ninner1\ninner2", 4, "--report", "report.json"))
        self.assertEqual((self.room.log().count("Accepted password"), self.room.log().count("Accepted publickey")), (1, 3))
        machines = json.loads((self.folder / "report.json").read_text())["machines"]
        self.assertEqual([machine["name"] for machine in machines], ["inner3", "inner3 (2)", "inner1", "inner2"])
        wait_until(lambda: subprocess.run(["pgrep", "-f", f"ControlMaster.*{self.room.folder}"], capture_output=True).returncode)

    @exhaustive_only
    def test_the_user_may_take_longer_than_any_timeout(self):
        self.room.server.kill()
        self.room.server.wait()
        self.room.serve(options=["-o", "LoginGraceTime=4"])
        self.answer(PASSWORD, PASSWORD, pause=12)
        self.environment["RONDO_TIMEOUTS"] += ",ssh_login=10,gateway_login=10"
        self.assertNotIn("failed", self.output(self.launch("inner[1-2] locked[1-2]", 4)))
        self.assertEqual((self.folder / "asked").read_text().count("ASKED"), 2)

    @exhaustive_only
    def test_a_cancelled_login_to_the_gateway_is_not_repeated(self):
        self.answer()
        self.assertEqual(self.output(self.launch("inner[1-3]", 3), 1).count("failed: you gave no password"), 3)
        self.assertEqual((self.folder / "asked").read_text().count("ASKED"), 1)

    @exhaustive_only
    def test_lost_workers_are_restarted_but_a_refused_password_is_not_repeated(self):
        self.answer(PASSWORD)
        host = self.launch("locked1", 1, "--set", "stop.steps=100000000")
        wait_until(lambda: "1 of 1" in host.text())
        self.room.kill_workers()
        wait_until(lambda: host.text().count("locked1: ready\n") >= 2 and self.room.workers())
        self.assertEqual((self.folder / "asked").read_text().count("ASKED"), 1)
        self.room.set_password("changed")
        self.room.kill_workers()
        wait_until(lambda: "locked1: failed: you gave no password" in host.text())
        self.assertEqual(self.room.log().count("Failed password"), 1)

    def test_keys_are_confirmed_and_a_mistyped_password_reaches_one_machine(self):
        askpass = self.folder / "askpass"
        self.answer("mistyped", PASSWORD)
        askpass.write_text(askpass.read_text().replace("head", 'case $1 in *yes/no*) echo yes; exit;; esac\nhead'))
        text = self.output(self.launch("new[1-3]", 3))
        asked = (self.folder / "asked").read_text()
        fingerprint = subprocess.check_output(["ssh-keygen", "-lf", self.room.folder / "host_key.pub"], text=True).split()[1]
        self.assertEqual((asked.count(fingerprint), asked.count("password")), (3, 2))
        self.assertEqual((self.room.log().count("Failed password"), self.room.log().count("Accepted password")), (1, 3))
        self.assertNotIn(PASSWORD, text)

    def test_an_empty_password_is_never_sent(self):
        self.answer()
        (self.folder / "askpass").write_text("#!/bin/sh\necho\n")
        self.assertIn("failed: you gave no password", self.output(self.launch("locked1", 1), 1))
        self.assertNotIn("Failed", self.room.log())

    def test_a_local_forward_of_the_user_does_not_keep_tunnels_from_opening(self):
        config = self.room.folder / "config"
        config.write_text(f"LocalForward 127.0.0.1:{reserved_port()} 127.0.0.1:{self.room.closed}\n{config.read_text()}")
        self.assertEqual(self.output(self.launch("wall@pc[1-2]", 2)).count("ready, through an SSH tunnel"), 2)

    def test_a_worker_that_gets_no_answer_is_given_a_tunnel(self):
        self.environment["RONDO_TIMEOUTS"] += ",direct_join=1"
        self.assertIn("ready, through an SSH tunnel", self.output(self.launch("dropping@pc1", 1)))

    @exhaustive_only
    def test_a_refused_tunnel_is_named(self):
        self.room.server.kill()
        self.room.server.wait()
        self.room.serve(options=["-o", "AllowTcpForwarding=no"])
        self.assertIn("it does not allow a tunnel", self.output(self.launch("wall@pc1", 1), 1))

    def test_a_busy_server_and_a_name_that_appears_late_are_tried_again(self):
        # What OpenSSH 10.5 prints in these cases.
        (self.folder / "busy").write_text("Connection closed by 127.0.0.1 port 22\n")
        (self.folder / "late").write_text("ssh: Could not resolve hostname late: Name or service not known\n")
        (self.folder / "ssh").write_text('for word; do [ -f "$word" ] && cat "$word" >&2 && rm "$word" && exit 255; done\n'
                                         f'exec {self.room.ssh} "$@"\n')
        self.room.ssh = "sh ssh"
        host = self.launch("busy late", 2, "--set", "stop.steps=100000000")
        wait_until(lambda: "late: ready" in host.text() and "busy: ready" in host.text())
        self.assertIn("late: failed: its name is unknown", host.text())
        self.assertNotIn("busy: failed", host.text())

    def test_closed_and_unexplained_connections_are_tried_again_but_a_bad_command_is_not(self):
        (self.folder / "ssh").write_text('for word; do case $word in busy | silent) echo >> "$word"; n=$(wc -l < "$word");\n'
                                         '[ "$word" = busy ] && [ "$n" -le 6 ] && echo "Connection closed by ::1" >&2 && exit 255\n'
                                         '[ "$n" -le 1 ] && exit 255;; broken) exec ssh -o NoSuchOption=1 "$@";; esac; done\n'
                                         f'exec {self.room.ssh} "$@"\n')
        self.room.ssh = "sh ssh"
        host = self.launch("pc1 busy silent broken", 3, "--set", "stop.steps=100000000")
        wait_until(lambda: "silent: ready" in host.text() and "busy: ready" in host.text())
        self.assertEqual(host.text().count("broken: failed: ssh cannot start"), 1)

    def test_a_server_that_refuses_with_a_reason_is_asked_once_and_quoted(self):
        closed = "\nConnection closed by 192.0.2.11 port 22"
        refusals = {"expired": ("Your account has expired; please contact your system administrator.", closed),
                    "password": ("WARNING: Your password has expired.", "\nPassword change required but no TTY available."),
                    "locked": ("The account is locked due to 3 failed logins.", "\npc: Permission denied (publickey,password)."),
                    "noshell": ("This account is currently not available.", ""),
                    "exam": ("Der Raum ist bis 14 Uhr gesperrt.", "\n*****\n" + closed),
                    "forced": ("This service allows sftp connections only.", "")}
        for name, lines in refusals.items():
            (self.folder / f"{name}.says").write_text("".join(lines) + "\n")
        (self.folder / "busy.says").write_text('/etc/ssh/ssh_config line 5: Unsupported option "rsaauthentication"' + closed + "\n")
        (self.folder / "behind.says").write_text("Access denied to strangers.\nConnection closed by UNKNOWN port 65535\n")
        (self.folder / "ssh").write_text('for word; do [ -f "$word.says" ] && echo >>"$word.tries" && cat "$word.says" >&2 && exit 255\n'
                                         'done; exec cat >/dev/null\n')
        self.room.ssh = "sh ssh"
        host = self.launch(" ".join([*refusals, "busy", "behind", "slow"]), 9)

        def tries(name):
            return sum(len(file.read_text()) for file in self.folder.glob(f"{name}.tries"))

        wait_until(lambda: min(tries("busy"), tries("behind")) > 6 and all(reason in host.text() for reason, _ in refusals.values()))
        self.assertEqual({name: tries(name) for name in refusals}, dict.fromkeys(refusals, 1))

    def test_the_configuration_cannot_turn_off_what_a_tunnel_needs(self):
        config = self.room.folder / "config"
        config.write_text(f"ClearAllForwardings yes\nLogLevel QUIET\nStdinNull yes\nSessionType none\n{config.read_text()}")
        self.assertIn("ready, through an SSH tunnel", self.output(self.launch("wall@pc1", 1)))

    @exhaustive_only
    def test_a_full_shared_home_gets_one_copy(self):
        text = self.output(self.launch("full@pc[1-3]", 3), 1)
        self.assertEqual((text.count("copying, 0%"), text.count("could not store it (Disk quota exceeded)")), (1, 3), text)

    @exhaustive_only
    def test_a_declined_key_is_not_stored(self):
        self.answer("no")
        self.assertIn("you did not accept its host key", self.output(self.launch("new1", 1), 1))
        self.assertNotIn("new1", (self.room.folder / "known").read_text())

    @exhaustive_only
    def test_a_killed_host_takes_its_workers_along(self):
        host = self.launch("pc1 slots=2", 3)
        wait_until(lambda: "2 of 3" in host.text())
        self.assertEqual(len(self.room.workers()), 2)
        self.assertNotIn(re.search(r"--code (\S+)", host.text())[1], subprocess.check_output(["ps", "-eww", "-o", "args"], text=True))
        host.kill()
        wait_until(lambda: not self.room.workers())


class WithoutSsh(Terminal):
    def test_a_waiting_worker_serves_one_class_after_another_on_its_port(self):
        port, own = reserved_port(), reserved_port()
        worker = self.cli("worker", "--join", f"ws://127.0.0.1:{port}", "--code", "K7M-Q2X", "--wait", "--port", own)
        wait_until(lambda: "waiting for the host" in worker.text())
        for _ in range(2):
            host = self.host(2, "--code", "K7M-Q2X", port=port)
            wait_until(lambda host=host: "1 of 2" in host.text())
            socket.create_connection(("127.0.0.1", own)).close()
            self.cli("worker", "--join", f"ws://127.0.0.1:{port}", "--code", "K7M-Q2X")
            self.assertNotIn("relayed", self.output(host))
        self.assertIsNone(worker.poll())

    @exhaustive_only
    def test_a_worker_gives_up_on_a_silent_host(self):
        host = self.host(1, "--set", "stop.steps=100000000")
        invitation = wait_until(lambda: re.search("worker --join .*", host.text()))[0]
        worker = self.cli(*invitation.split(), "--give-up", 2)
        wait_until(lambda: "training" in worker.text())
        host.send_signal(signal.SIGSTOP)
        self.assertIn("out of reach for 2 s", self.output(worker, 1))


if __name__ == "__main__":
    unittest.main()
