"""Measures how long a round takes with 200 scripted phones on loopback, which answer at once with an update of the real size.

The script fails if an update is lost. The phones share this computer with the host."""
import argparse
import asyncio
import json
import os
import statistics
import struct
import subprocess
import time

import numpy

from teacher import PAGE_CODES
from voters import join

MODEL, UPDATE = 1, 3


class Host:
    """`rondo-cli host phones --phones` on a free port, without pauses between the rounds."""

    def __init__(self, build, *options, **settings):
        sets = [word for key, value in settings.items() for word in ("--set", f"{key}={json.dumps(value)}")]
        pace = () if "--round-seconds" in options else ("--round-seconds", "0")
        self.process = subprocess.Popen([f"{build}/app/rondo-cli", "host", "phones", "--phones", "--listen", "127.0.0.1:0",
                                         "--json", *pace, *options, *sets], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        line = self.process.stderr.readline()
        assert "127.0.0.1:" in line, line
        self.port = int(line.split("127.0.0.1:")[1].split()[0])
        PAGE_CODES[self.port] = self.process.stderr.readline().split("#")[1].strip()

    async def report(self):
        out, errors = await asyncio.to_thread(self.process.communicate)
        assert self.process.returncode == 0, errors[-2000:]
        return json.loads(out)

    def kill(self):
        self.process.kill()
        self.process.communicate()


class Phone:
    """Does what the page does, from net/PROTOCOL.md."""

    def __init__(self, number):
        self.number, self.socket, self.task, self.invitation = number, None, None, {}

    async def connect(self, port, **state):
        self.socket = await join(port)
        await self.until("phones")
        await self.tell(**state)
        return self

    async def tell(self, **state):
        await self.socket.send(json.dumps({"type": "phone", "id": self.number + 1, "needs_digits": False, "ready": True,
                                           "volunteers": False, **state}))

    async def until(self, kind):
        """The next message of a type. A model is a message of the type "model"."""
        while True:
            data = await asyncio.wait_for(self.socket.recv(), 120)
            if isinstance(data, bytes):
                code, ticket, number, rate = struct.unpack_from("<IIIf", data)
                message = {"type": "model" if code == MODEL else "samples", "ticket": ticket, "round": number, "rate": rate, "data": data}
            else:
                message = json.loads(data)
            self.task = message if message["type"] == "task" else self.task
            self.invitation = message if message["type"] == "phones" else self.invitation
            if message["type"] == kind:
                return message

    async def asked(self):
        """The next model that this phone is to train; None after the last round."""
        while (model := await self.until("model"))["round"] > 0:
            if model["ticket"]:
                return {**model, "weights": numpy.frombuffer(model["data"], "<f4", offset=20)}
        return None

    async def answer(self, model, update, samples=15, loss=1.0):
        await self.socket.send(struct.pack("<IIIff", UPDATE, model["ticket"], samples, loss, 0.25) + numpy.asarray(update, "<f4").tobytes())


async def measure(host, arguments):
    async def take_part(phone):
        times = []
        while model := await phone.asked():
            times.append(time.monotonic())
            await phone.answer(model, numpy.full_like(model["weights"], 1e-3))
        await phone.socket.close()
        return times

    phones = await asyncio.gather(*(Phone(number).connect(host.port) for number in range(arguments.phones)))
    report, times, *_ = await asyncio.gather(host.report(), *map(take_part, phones))
    assert [client["counted"] for client in report["clients"]] == [arguments.rounds] * arguments.phones, "an update was lost"
    rounds = numpy.diff(times)
    print(f"A round with {arguments.phones} phones takes {statistics.median(rounds):.3f} s (median; at most {max(rounds):.3f} s; "
          f"{os.cpu_count()} cores). Every update was counted.")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", help="the build folder")
    parser.add_argument("--phones", type=int, default=200)
    parser.add_argument("--rounds", type=int, default=30)
    arguments = parser.parse_args()
    os.environ["no_proxy"] = "127.0.0.1"
    host = Host(arguments.build, "--min-phones", str(arguments.phones), "--deadline-seconds", "60", stop={"rounds": arguments.rounds})
    try:
        asyncio.run(measure(host, arguments))
    finally:
        host.kill()


if __name__ == "__main__":
    main()
