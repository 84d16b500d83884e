"""A host and its members as programs on loopback, and what crosses the wire between them."""
import contextlib
import json
import os
import re
import socket
import struct
import subprocess
import threading
import zlib

import numpy
from command_line import CLI


def unmasked(stream):
    """What a WebSocket client has sent."""
    plain = numpy.frombuffer(stream, "uint8").copy()
    at = stream.find(b"\r\n\r\n") + 4
    while at + 14 < len(plain):
        extra = {126: 2, 127: 8}.get(stream[at + 1] & 127, 0)
        size = int.from_bytes(stream[at + 2:at + 2 + extra], "big") if extra else stream[at + 1] & 127
        at += 6 + extra
        payload = plain[at:at + size]
        payload ^= numpy.frombuffer(stream[at - 4:at] * (len(payload) // 4 + 1), "uint8", len(payload))
        at += size
    return plain.tobytes()


def without_frames(stream):
    """What a WebSocket server has sent, without the headers of its frames."""
    parts, at = [], stream.find(b"\r\n\r\n") + 4
    while at + 2 <= len(stream):
        extra = {126: 2, 127: 8}.get(stream[at + 1], 0)
        size = int.from_bytes(stream[at + 2:at + 2 + extra], "big") if extra else stream[at + 1]
        parts.append(stream[at + 2 + extra:at + 2 + extra + size])
        at += 2 + extra + size
    return b"".join(parts)


def events_in(recording):
    """The bytes of its events, uncompressed."""
    packed, events, at = recording.read_bytes(), b"", 8
    while at < len(packed):
        size = struct.unpack_from("<I", packed, at)[0]
        events += zlib.decompress(packed[at + 12:at + 12 + size])
        at += 12 + size
    return events


class Tap:
    """Passes connections on to a port. `streams` has what the clients send, and `answers` what they get."""

    def __init__(self, port):
        self.streams, self.answers, self.listener = [], [], socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, args=(port,), daemon=True).start()

    def accept(self, port):
        with contextlib.suppress(OSError):
            while True:
                client, server = self.listener.accept()[0], socket.create_connection(("127.0.0.1", port))
                self.streams.append(bytearray())
                self.answers.append(bytearray())
                for arguments in (client, server, self.streams[-1]), (server, client, self.answers[-1]):
                    threading.Thread(target=self.copy, args=arguments, daemon=True).start()

    def received(self):
        return b"".join(without_frames(bytes(stream)) for stream in self.answers)

    @staticmethod
    def copy(source, target, kept):
        with contextlib.suppress(OSError), source:
            while data := source.recv(65536):
                kept += data
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)


class Host:
    """`rondo-cli host` in the test's folder, which is also its home."""

    def __init__(self, test, *arguments, port=0):
        self.test = test
        self.process = self.start("host", *arguments, f"--listen=127.0.0.1:{port}", "--report=report.json")
        self.line = self.wait_for(r".*--join (wss?)://127\.0\.0\.1:(\d+) --code (\S+)")
        self.scheme, self.port, self.code = self.line[1], int(self.line[2]), self.line[3]

    def start(self, *arguments):
        environment = {**os.environ, "HOME": str(self.test.folder), "XDG_STATE_HOME": ""}
        process = self.test.enterContext(subprocess.Popen(
            [CLI, *map(str, arguments)], cwd=self.test.folder, env=environment, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        watchdog = threading.Timer(200, process.kill)  # so that no wait for a line lasts forever
        watchdog.start()
        for cleanup in watchdog.cancel, process.kill:
            self.test.addCleanup(cleanup)
        return process

    def wait_for(self, pattern):
        seen = []
        for line in self.process.stdout:
            if found := re.search(pattern, line):
                return found
            seen.append(line)
        raise AssertionError(f"no line matches {pattern}:\n{''.join(seen[-30:])}")

    def join(self, *options, command="worker", port=None):
        plain = ["--plain"] if self.scheme == "ws" else []
        return self.start(command, f"--join={self.scheme}://127.0.0.1:{port or self.port}", "--code", self.code, *plain, *options)

    def tap(self):
        tap = Tap(self.port)
        self.test.addCleanup(tap.listener.close)
        self.test.addCleanup(tap.listener.shutdown, socket.SHUT_RD)  # Otherwise its thread may accept for a later listener.
        return tap

    def finish(self, code=0):
        """Returns the report, and keeps the rest of the output in `output`."""
        self.output = self.process.communicate(timeout=200)[0]
        self.test.assertEqual(self.process.returncode, code, self.output)
        return json.loads((self.test.folder / "report.json").read_text()) if code == 0 else None
