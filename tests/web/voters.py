"""Measures a run's speed with 200 scripted voters on loopback, as a ratio to the same run without them.

The voters load the page and join before a run. During each run they get the live view and a question, vote, change their vote,
and get the reveal. Each trial runs without, with, with and without voters, so that drift affects both alike. The script fails if
a vote is lost or doubled. The voters share this computer with the run, so leave them a core."""
import argparse
import asyncio
import functools
import hashlib
import hmac
import json
import os
import statistics
import sys

from teacher import PAGE_CODES, Teacher, wait_for

try:
    import websockets
except ImportError:
    print("Skipped: python3-websockets is not installed; tests/run installs it")
    sys.exit(77)

VOTERS = 200
QUESTION = {"kind": "choice", "ask": "Which is fastest?", "options": ["Server", "Ring", "Tree", "Gossip"]}


@functools.cache
def key_of(code, salt, iterations):
    return hashlib.pbkdf2_hmac("sha256", code.encode(), bytes.fromhex(salt), iterations)


async def join(port):
    """Does what the page does, from net/PROTOCOL.md."""
    host = f"127.0.0.1:{port}"
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
    assert (await reader.read()).endswith(b"</html>\n")
    writer.close()
    socket = await websockets.connect(f"ws://{host}/rondo/1/browser", origin=f"http://{host}", subprotocols=["rondo.1"],
                                      ping_interval=None, max_queue=None)
    challenge, nonce = json.loads(await socket.recv()), os.urandom(32)
    signed = b"rondo client" + bytes.fromhex(challenge["nonce"]) + nonce + b"browser"
    proof = hmac.new(key_of(PAGE_CODES[port], challenge["salt"], challenge["iterations"]), signed, "sha256").hexdigest()
    await socket.send(json.dumps({"type": "hello", "version": 1, "role": "browser", "name": "browser", "nonce": nonce.hex(),
                                  "proof": proof}))
    assert json.loads(await socket.recv())["type"] == "welcome"
    return socket


async def receive(socket, **wanted):
    while not wanted.items() <= (message := json.loads(await socket.recv())).items():
        pass
    return message


async def vote(socket, number, poll, seconds):
    await receive(socket, type="poll", id=poll)
    for answer in ((number + 1) % 2, 2 + number % 2):
        await asyncio.sleep(seconds * number / VOTERS / 3)
        await socket.send(json.dumps({"type": "vote", "poll": poll, "voter": number + 1, "answer": [answer]}))
        await receive(socket, type="vote", answer=[answer])


async def hold_poll(teacher, sockets, seconds):
    teacher.ask(QUESTION)
    await asyncio.gather(*(vote(socket, number, teacher.poll["id"], seconds) for number, socket in enumerate(sockets)))
    expected = sorted([2 + number % 2] for number in range(VOTERS))
    await asyncio.to_thread(wait_for, lambda: sorted(ballot["answer"] for ballot in teacher.ballots()) == expected, "one vote each")
    teacher.reveal()
    for socket in sockets:
        assert len((await receive(socket, type="poll", revealed=True))["ballots"]) == VOTERS


async def speed(teacher, arguments, sockets=()):
    """Steps per second of one run."""
    done = len(teacher.reports)
    teacher.start_run("Benchmark", stop={"seconds": arguments.seconds}, evaluate_every=500)
    if sockets:
        await hold_poll(teacher, sockets, arguments.seconds)
    report = (await asyncio.to_thread(wait_for, lambda: teacher.reports[done:], "the report", 60 + arguments.seconds))[0]
    assert report["status"] == "finished", report.get("error")
    teacher.show({"id": 0})
    return report["steps"] / report["seconds"]


async def measure(teacher, arguments):
    await speed(teacher, arguments)  # warms up
    ratios = []
    for trial in range(arguments.trials):
        alone = await speed(teacher, arguments)
        sockets = await asyncio.gather(*(join(teacher.port) for _ in range(VOTERS)))
        voting = await speed(teacher, arguments, sockets) + await speed(teacher, arguments, sockets)
        await asyncio.gather(*(socket.close() for socket in sockets))
        alone += await speed(teacher, arguments)
        ratios.append(voting / alone)
        print(f"Trial {trial + 1}: {voting / 2:.0f} steps/s with voters, {alone / 2:.0f} without ({ratios[-1]:.1%})", flush=True)
    print(f"With {VOTERS} voters a run keeps {statistics.median(ratios):.1%} of its speed (median; range {min(ratios):.1%} to "
          f"{max(ratios):.1%}; {os.cpu_count()} cores). Every vote was counted once.")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", help="the build folder")
    parser.add_argument("--trials", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=4, help="the length of each run")
    arguments = parser.parse_args()
    os.environ["no_proxy"] = "127.0.0.1"
    teacher = Teacher(arguments.build)
    try:
        asyncio.run(measure(teacher, arguments))
    finally:
        teacher.kill()


if __name__ == "__main__":
    main()
