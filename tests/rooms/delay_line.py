"""Joins two bridges of its network namespace by a cable with a delay, for kernels without netem.
Usage: delay_line.py BRIDGE BRIDGE SECONDS. It prints a line once the cable is plugged in."""
import fcntl
import os
import queue
import struct
import subprocess
import sys
import threading
import time

TUNSETIFF, TAP_WITHOUT_HEADER = 0x400454CA, 0x1002


def plug_into(bridge):
    tap, name = os.open("/dev/net/tun", os.O_RDWR), f"to-{bridge}"
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITHOUT_HEADER))
    subprocess.run(["ip", "link", "set", name, "master", bridge, "up"], check=True)
    return tap


def take(tap, frames, delay):
    while True:
        frame = os.read(tap, 65536)
        frames.put((time.monotonic() + delay, frame))


def give(frames, tap):
    while True:
        due, frame = frames.get()
        if (left := due - time.monotonic()) > 0:
            time.sleep(left)
        os.write(tap, frame)


def main():
    taps = [plug_into(bridge) for bridge in sys.argv[1:3]]
    for source, target in taps, taps[::-1]:
        frames = queue.SimpleQueue()
        threading.Thread(target=take, args=(source, frames, float(sys.argv[3]))).start()
        threading.Thread(target=give, args=(frames, target)).start()
    print("plugged in", flush=True)


if __name__ == "__main__":
    main()
