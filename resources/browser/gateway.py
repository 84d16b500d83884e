"""The web server of `rondo --browser`. It serves the page and noVNC, and connects a WebSocket to the VNC socket.

Every request needs the token: the page as /?token=TOKEN, and all else below /TOKEN/. A cookie would also be sent to other ports.
"""
from __future__ import annotations

import contextlib
import hmac
import secrets
import select
import socket
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from websockify.websocket import WebSocket, WebSocketWantReadError
from websockify.websocketserver import WebSocketRequestHandlerMixIn

TYPES = {".js": "text/javascript", ".css": "text/css"}
HEADERS = {"Cache-Control": "no-store", "Referrer-Policy": "no-referrer", "X-Content-Type-Options": "nosniff",
           "Content-Security-Policy": "default-src 'self'; img-src data:; frame-ancestors 'none'"}


class Gateway(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, address: tuple[str, int], folders: list[Path], vnc: Path) -> None:
        """The first folder has the page."""
        super().__init__(address, Request)
        self.token, self.vnc = secrets.token_hex(24), vnc
        self.page = (folders[0] / "index.html").read_text(encoding="utf-8").replace("TOKEN", self.token).encode()
        self.files = {file.relative_to(folder).as_posix(): file for folder in reversed(folders) for file in folder.rglob("*")
                      if file.suffix in TYPES and file.is_file()}

    def accepts(self, token: str) -> bool:
        return hmac.compare_digest(token.encode(), self.token.encode())

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A tab may close at any moment."""


class ViewerSocket(WebSocket):  # type: ignore[misc]
    def select_subprotocol(self, protocols: list[str]) -> str:
        """The noVNC of Ubuntu 22.04 asks for "binary", and later ones for nothing."""
        return next((name for name in protocols if name.strip() == "binary"), "")


class Request(WebSocketRequestHandlerMixIn, BaseHTTPRequestHandler):  # type: ignore[misc]
    SocketClass = ViewerSocket
    server: Gateway
    timeout = 20

    def log_message(self, *_: Any) -> None:
        """A log would contain the token."""

    def name(self) -> str | None:
        """What follows the token in the path. Without the token, it refuses the request and returns None."""
        address = urlsplit(self.path)
        token, _, name = address.path[1:].partition("/")
        if self.server.accepts(token or parse_qs(address.query).get("token", [""])[0]):
            return name
        self.reply(HTTPStatus.FORBIDDEN, "text/plain", b"Open the whole address that Rondo printed. Its token changes with every start.\n")
        return None

    def reply(self, status: HTTPStatus, kind: str, body: bytes) -> None:
        self.send_response(status)
        for key, value in {**HEADERS, "Content-Type": f"{kind}; charset=utf-8", "Content-Length": str(len(body))}.items():
            self.send_header(key, value)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        name = self.name()
        if name == "":
            self.reply(HTTPStatus.OK, "text/html", self.server.page)
        elif file := self.server.files.get(name or ""):
            self.reply(HTTPStatus.OK, TYPES[file.suffix], file.read_bytes())
        elif name is not None:
            self.reply(HTTPStatus.NOT_FOUND, "text/plain", b"There is no such file.\n")

    def handle_upgrade(self) -> None:
        if self.name() is not None:
            self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            super().handle_upgrade()

    def handle_websocket(self) -> None:
        with socket.socket(socket.AF_UNIX) as vnc:
            vnc.connect(str(self.server.vnc))
            while self.forward(vnc):
                pass

    def forward(self, vnc: socket.socket) -> bool:
        """False once either side has closed."""
        tab = self.request
        ready = [tab] if tab.pending() else select.select([tab, vnc], [], [])[0]
        if vnc in ready:
            if not (pixels := vnc.recv(1 << 16)):
                return False
            tab.sendmsg(pixels)
        if tab in ready:
            with contextlib.suppress(WebSocketWantReadError):
                if (message := tab.recvmsg()) is None:
                    return False
                vnc.sendall(message)
        return True
