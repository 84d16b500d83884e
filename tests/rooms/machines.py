"""Machines for tests of whole rooms: network namespaces with a cable each to one switch, and programs on them."""
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
CLI = os.environ.get("RONDO_CLI", os.path.join(ROOT, "build/app/rondo-cli"))
VERBOSE = "--verbose" in sys.argv[1:]
PATIENCE = 180  # seconds for anything that is waited for: all end by themselves long before
PREFIX = f"rondo{os.getpid()}"
LAN = f"{PREFIX}-lan"
SITES = ("second", "third", "fourth")


class Skip(Exception):
    pass


class Failure(Exception):
    pass


def ip(*words, **more):
    return subprocess.run(["ip", *words], check=True, capture_output=True, text=True, **more)


class Net:
    """One switch and machines with a cable each."""

    def __init__(self):
        self.names, self.groups = [], []
        self.netem = None
        self.delay_line = None

    def open(self):
        if os.geteuid() != 0:
            raise Skip("only root may make network namespaces")
        try:
            self.add(LAN)
            ip("-n", LAN, "link", "add", "switch", "type", "bridge")
            ip("-n", LAN, "link", "set", "switch", "up")
        except (subprocess.CalledProcessError, FileNotFoundError) as error:
            raise Skip(f"no network namespaces here: {getattr(error, 'stderr', None) or error}".strip())

    def add(self, name):
        ip("netns", "add", name)
        self.names.append(name)
        ip("-n", name, "link", "set", "lo", "up")

    def machine(self, number):
        """A machine with address 10.77.0.<number>; its namespace."""
        name = f"{PREFIX}-{number}"
        self.add(name)
        port = f"port{number}"
        ip("-n", LAN, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", name)
        ip("-n", LAN, "link", "set", port, "master", "switch", "up")
        ip("-n", name, "address", "add", f"10.77.0.{number}/24", "dev", "eth0")
        ip("-n", name, "link", "set", "eth0", "up")
        self.shape(name)
        return name

    def shape(self, name):
        def tc(*words):
            return subprocess.run(["ip", "netns", "exec", name, "tc", "qdisc", "replace", "dev", "eth0", "root", *words],
                                  capture_output=True, text=True)
        if self.netem is not False:
            self.netem = tc("netem", "delay", "20ms", "rate", "50mbit").returncode == 0
        if not self.netem:
            limited = tc("tbf", "rate", "50mbit", "burst", "32k", "latency", "400ms")
            if limited.returncode != 0:
                raise Skip(f"the kernel limits no bandwidth: {limited.stderr.strip()}")

    def throttle(self, namespace, device, mbit):
        burst = max(4000, round(mbit * 250))  # 2 ms
        # A queued packet that exceeds a new, smaller burst would block the queue for good.
        subprocess.run(["tc", "-n", namespace, "qdisc", "del", "dev", device, "root"], capture_output=True)
        ip("netns", "exec", namespace, "tc", "qdisc", "replace", "dev", device, "root", "tbf", "rate", f"{mbit}mbit", "burst", str(burst),
           "latency", "100ms")

    def limit(self, number, mbit, download=0):
        """Gives a machine's cable this rate in each direction, without a delay."""
        self.throttle(f"{PREFIX}-{number}", "eth0", mbit)
        self.throttle(LAN, f"port{number}", download or mbit)

    def lose_packets(self, number, percent):
        """The machine drops this percentage of the packets that reach it."""
        rules = "flush ruleset\n"
        if percent:
            rules += "table inet loss {\nchain in {\ntype filter hook input priority 0\n"
            rules += f"iif eth0 numgen random mod 100 < {percent} drop\n}}\n}}\n"
        ip("netns", "exec", f"{PREFIX}-{number}", "nft", "-f", "-", input=rules)

    def limit_cpu(self, pid, cores):
        version1 = os.path.isdir("/sys/fs/cgroup/cpu")
        group = Path("/sys/fs/cgroup/cpu" if version1 else "/sys/fs/cgroup", f"{PREFIX}-{pid}")
        group.mkdir()
        self.groups.append(group)
        (group / ("cpu.cfs_quota_us" if version1 else "cpu.max")).write_text(str(round(cores * 100_000)))
        (group / "cgroup.procs").write_text(str(pid))

    def share_medium(self, numbers, mbit):
        """From now on, everything that these machines send passes through one queue."""
        ip("-n", LAN, "link", "add", "name", "air", "up", "type", "ifb")
        self.throttle(LAN, "air", mbit)
        for number in numbers:
            ip("netns", "exec", LAN, "tc", "qdisc", "add", "dev", f"port{number}", "ingress")
            ip("netns", "exec", LAN, "tc", "filter", "add", "dev", f"port{number}", "parent", "ffff:", "u32", "match", "u32", "0", "0",
               "action", "mirred", "egress", "redirect", "dev", "air")

    def plug(self, number, switch="switch"):
        ip("-n", LAN, "link", "set", f"port{number}", "master", switch)

    def add_switches(self, delay):
        """Each of SITES has an uplink to the first switch, and "distant" a cable that takes `delay` seconds each way."""
        for switch in *SITES, "distant":
            ip("-n", LAN, "link", "add", "name", switch, "up", "type", "bridge")
        for site in SITES:
            ip("-n", LAN, "link", "add", "name", f"{site}-near", "up", "master", "switch", "type", "veth", "peer", "name", f"{site}-far")
            ip("-n", LAN, "link", "set", "dev", f"{site}-far", "master", site, "up")
        line = [sys.executable, Path(__file__).with_name("delay_line.py"), "switch", "distant", str(delay)]
        self.delay_line = subprocess.Popen(["ip", "netns", "exec", LAN, *line], stdout=subprocess.PIPE)
        if not self.delay_line.stdout.readline():
            raise Skip("the kernel has no TAP devices")

    def limit_uplink(self, mbit, site=SITES[0], download=0):
        self.throttle(LAN, f"{site}-far", mbit)
        self.throttle(LAN, f"{site}-near", download or mbit)

    def isolate(self, number, isolated=True):
        """Isolated machines reach the others, but not each other, as on a campus Wi-Fi."""
        ip("-n", LAN, "link", "set", "dev", f"port{number}", "type", "bridge_slave", "isolated", "on" if isolated else "off")

    def drop_large_packets(self, number):
        chains = "".join(f"chain {hook} {{\ntype filter hook {hook} priority 0\n{way} eth0 meta length > 1300 drop\n}}\n"
                         for hook, way in (("input", "iif"), ("output", "oif")))
        ip("netns", "exec", f"{PREFIX}-{number}", "nft", "-f", "-", input=f"table inet vpn {{\n{chains}}}\n")

    def cable(self, number, plugged):
        # At the switch's end.
        ip("-n", LAN, "link", "set", f"port{number}", "up" if plugged else "down")

    def hosts(self, name, lines):
        """What names lead to on that machine (ip netns shows it in place of /etc/hosts)."""
        os.makedirs(f"/etc/netns/{name}", exist_ok=True)
        with open(f"/etc/netns/{name}/hosts", "w") as file:
            file.write("\n".join(["127.0.0.1 localhost", *lines]) + "\n")

    def close(self):
        if self.delay_line:
            self.delay_line.kill()
        for group in self.groups:
            subprocess.run(["rmdir", group], capture_output=True)
        for name in self.names:
            # Without its cable, an SSH session would wait for hours.
            if left := subprocess.run(["ip", "netns", "pids", name], capture_output=True, text=True).stdout.split():
                subprocess.run(["kill", "-KILL", *left], capture_output=True)
            subprocess.run(["ip", "netns", "del", name], capture_output=True)
            shutil.rmtree(f"/etc/netns/{name}", ignore_errors=True)


class Program:
    """rondo-cli on one machine, and its output."""

    def __init__(self, label, namespace, *arguments):
        self.label, self.lines, self.changed = label, [], threading.Condition()
        self.process = subprocess.Popen(["ip", "netns", "exec", namespace, CLI, *arguments], stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            with self.changed:
                self.lines.append(line.rstrip("\n"))
                self.changed.notify_all()
            if VERBOSE:
                print(f"  {self.label}: {line.rstrip()}", flush=True)

    def until(self, pattern, begin=0):
        """The first line from `begin` on that fits, with its match; fails when the program ends without one."""
        due = time.monotonic() + PATIENCE
        with self.changed:
            while True:
                for at in range(begin, len(self.lines)):
                    if found := re.search(pattern, self.lines[at]):
                        return at, found
                begin = len(self.lines)
                left = due - time.monotonic()
                if left <= 0 or not self.reader.is_alive():
                    raise Failure(f"{self.label} never wrote “{pattern}”; its last lines:\n  " + "\n  ".join(self.lines[-12:]))
                self.changed.wait(min(left, 0.5))

    def code(self):
        try:
            code = self.process.wait(PATIENCE)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.label} does not end; its last lines:\n  " + "\n  ".join(self.lines[-12:]))
        self.reader.join(5)
        return code

    def kill(self):
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGKILL)  # ip execs it: one process


def require(condition, words):
    if not condition:
        raise Failure(words)
    print(f"ok: {words}", flush=True)


def run(play):
    """Carries out play(net, folder, programs), cleans up, and gives the exit code: 0, 1 or 77 where it was skipped."""
    net, programs = Net(), []
    folder = tempfile.mkdtemp(prefix="rondo.")
    try:
        net.open()
        play(net, folder, programs)
    except Skip as why:
        print(f"skipped: {why}")
        return 77
    except Failure as why:
        print(f"FAILED: {why}")
        return 1
    finally:
        for program in programs:
            program.kill()
        net.close()
        shutil.rmtree(folder, ignore_errors=True)
    print("All checks passed.")
    return 0
