"""The teacher's side of a class on loopback: the real `rondo-cli engine`, driven as the window drives it."""
import collections
import http.client
import json
import re
import struct
import subprocess
import threading
import time
import zlib

CODE = "K7MQ2X"
PAGE_CODES = {}  # by the port of each class that a test has opened


def wait_for(condition, what, seconds=60):
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"still waiting for {what}")
        time.sleep(0.02)
    return value


class Teacher:
    def __init__(self, build, port=0, **room):
        self.process = subprocess.Popen([f"{build}/app/rondo-cli", "engine"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.port, self.votes, self.reports, self.poll = None, [], [], {"id": 0}
        self.latest_blocks = collections.deque(maxlen=100)
        self.reader = threading.Thread(target=self.read_events, daemon=True)
        self.reader.start()
        self.send("open_room", listen=f"127.0.0.1:{port}", code=CODE, **room)
        wait_for(lambda: self.port, "the class to open")

    def read_events(self):
        """Picks the address, votes and reports out of the blocks of engine/events/RECORDING.md, where they are plain text."""
        stream = self.process.stdout
        stream.read(8)
        while len(header := stream.read(12)) == 12:
            text = zlib.decompress(stream.read(struct.unpack("<III", header)[0])).decode(errors="replace")
            self.latest_blocks.append(text)
            if not self.port and (url := re.search(r"--join wss?://127\.0\.0\.1:(\d+) .*?\x07(\w{3})-(\w{3})", text, re.DOTALL)):
                self.code = PAGE_CODES[int(url[1])] = url[2] + url[3]
                self.port = int(url[1])
            for start in re.finditer(r'\{"(poll|status)":', text):
                found = json.JSONDecoder().raw_decode(text, start.start())[0]
                if "voter" in found:
                    self.votes.append(found)
                elif "status" in found:
                    self.reports.append(found)

    def send(self, command, **fields):
        self.process.stdin.write(json.dumps({"do": command, **fields}).encode() + b"\n")
        self.process.stdin.flush()

    def page_status(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        try:
            connection.request("HEAD", "/")
            return connection.getresponse().status
        finally:
            connection.close()

    def show(self, poll):
        self.poll = poll
        self.send("poll", poll=poll)

    def ask(self, question, named=False, **fields):
        self.show({"id": time.time_ns() // 1000, "question": question, "named": named, "revealed": False, **fields})

    def ballots(self):
        """The latest vote of each voter in the present poll, as the window counts them."""
        latest = {vote["voter"]: vote for vote in self.votes if vote["poll"] == self.poll["id"]}
        return [{key: vote[key] for key in ("answer", "name") if key in vote} for vote in latest.values()]

    def reveal(self, others=(), **fields):
        self.show({**self.poll, "revealed": True, "ballots": self.ballots() + list(others), **fields})

    def start_run(self, name, **settings):
        spec = {"name": name, "run_on": "threads", "workers": 1, "batch": 32, "algorithm": {"kind": "single"},
                "data": {"kind": "digits", "train": 2048, "test": 128}, "model": {"kind": "mlp"}, **settings}
        self.send("start", spec=json.dumps(spec))

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.process.stdin.close()
        self.process.stdout.close()
