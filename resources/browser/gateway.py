"""The web server of `rondo --browser`. It serves the page and noVNC, connects a WebSocket to the VNC socket, and passes files and news.

Every request needs the token: the page as /?token=TOKEN, and all else below /TOKEN/. A cookie would also be sent to other ports.
"""
from __future__ import annotations

import contextlib
import hmac
import json
import os
import queue
import secrets
import select
import shutil
import socket
import threading
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, quote, urlsplit

import uploads
from downloads import Download, Gone
from websockify.websocket import WebSocketWantReadError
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
        page = (folders[0] / "index.html").read_text(encoding="utf-8").replace("TOKEN", self.token)
        self.page = page.format(bytes=uploads.MOST_BYTES, files=uploads.MOST_FILES, limits=uploads.LIMITS).encode()
        self.downloads: dict[str, Download] = {}
        self.tabs: set[queue.SimpleQueue[str]] = set()
        self.telling = threading.Lock()
        self.files = {file.relative_to(folder).as_posix(): file for folder in reversed(folders) for file in folder.rglob("*")
                      if file.suffix in TYPES and file.is_file()}

    def accepts(self, token: str) -> bool:
        return hmac.compare_digest(token.encode(), self.token.encode())

    def tell_tabs(self, news: dict[str, Any]) -> None:
        text = json.dumps(news)
        for tab in self.tabs.copy():
            tab.put(text)

    def tell_window(self, message: dict[str, Any]) -> None:
        with self.telling:
            print(json.dumps(message), flush=True)

    def hear_window(self, message: dict[str, Any]) -> None:
        if files := message.get("exported"):
            with contextlib.suppress(OSError):
                self.downloads[f"export/{len(self.downloads)}"] = Download(files)
                self.offer_latest(at_once=False)
        elif "download" in message:
            self.offer_latest(at_once=True)
        else:
            self.tell_tabs(message)

    def offer_latest(self, at_once: bool) -> None:
        for address, download in list(self.downloads.items())[-1:]:
            self.tell_tabs({"offer": {"address": address, "name": download.name, "atOnce": at_once}})

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A tab may close at any moment."""


class ViewerSocket(WebSocketRequestHandlerMixIn.SocketClass):  # type: ignore[misc]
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

    def begin_reply(self, status: HTTPStatus, headers: dict[str, str]) -> None:
        self.send_response(status)
        for key, value in {**HEADERS, **headers}.items():
            self.send_header(key, value)
        self.end_headers()

    def reply(self, status: HTTPStatus, kind: str, body: bytes) -> None:
        self.begin_reply(status, {"Content-Type": f"{kind}; charset=utf-8", "Content-Length": str(len(body))})
        self.wfile.write(body)

    def do_GET(self) -> None:
        name = self.name()
        if name == "":
            self.reply(HTTPStatus.OK, "text/html", self.server.page)
        elif name == "news":
            self.stream_news()
        elif file := self.server.files.get(name or ""):
            self.reply(HTTPStatus.OK, TYPES[file.suffix], file.read_bytes())
        elif download := self.server.downloads.get(name or ""):
            self.send_download(download)
        elif name is not None:
            self.reply(HTTPStatus.NOT_FOUND, "text/plain", b"There is no such file.\n")

    def do_POST(self) -> None:
        name, length = self.name(), self.headers.get("Content-Length", "")
        if name == "upload" and length.isdecimal():
            try:
                self.server.tell_window(uploads.store(self.rfile, int(length), Path.home() / "rondo-uploads"))
                self.reply(HTTPStatus.OK, "text/plain", b"")
            except uploads.Refused as why:
                self.reply(HTTPStatus.BAD_REQUEST, "text/plain", str(why).encode(errors="replace"))
        elif name is not None:
            self.reply(HTTPStatus.NOT_FOUND, "text/plain", b"Only dropped files can be sent.\n")

    def send_download(self, download: Download) -> None:
        """As an attachment, because a page that was shown here would learn the token."""
        try:
            with download.open() as content:
                size = os.fstat(content.fileno()).st_size
                self.begin_reply(HTTPStatus.OK, {"Content-Type": "application/octet-stream", "Content-Length": str(size),
                                                 "Content-Disposition": f"attachment; filename*=UTF-8''{quote(download.name)}"})
                shutil.copyfileobj(content, self.wfile)
        except Gone as why:
            self.reply(HTTPStatus.GONE, "text/plain", str(why).encode())

    def stream_news(self) -> None:
        news: queue.SimpleQueue[str] = queue.SimpleQueue()
        self.server.tabs.add(news)
        try:
            self.begin_reply(HTTPStatus.OK, {"Content-Type": "text/event-stream"})
            while True:
                try:
                    self.wfile.write(f"data: {news.get(timeout=self.timeout)}\n\n".encode())
                except queue.Empty:
                    self.wfile.write(b":\n\n")  # It fails once the tab has closed.
        finally:
            self.server.tabs.remove(news)

    def handle_upgrade(self) -> None:
        if self.name() is not None:
            self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            super().handle_upgrade()

    def handle_websocket(self) -> None:
        with socket.socket(socket.AF_UNIX) as vnc:
            vnc.connect(str(self.server.vnc))
            try:
                while self.forward(vnc):
                    pass
            finally:
                self.server.tell_tabs({"tabClosed": True})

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
