"""The connection between a rank and the process that forked it. Every wait crosses it twice, so it makes few system calls."""
from __future__ import annotations

import io
import pickle
import socket
from typing import Any


class Channel:
    """A pickle marks its own end, so the values need no framing."""

    def __init__(self, end: socket.socket) -> None:
        self.socket = end
        self._reader = io.BufferedReader(io.FileIO(end.fileno(), closefd=False), 1 << 16)

    def send(self, value: object) -> None:
        self.socket.sendall(pickle.dumps(value))

    def receive(self) -> Any:
        try:
            return pickle.load(self._reader)
        except pickle.UnpicklingError as error:
            raise EOFError from error
