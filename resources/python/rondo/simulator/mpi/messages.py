"""A communicator's point-to-point messages. mpi4py dictates the names of the methods and their parameters."""
from __future__ import annotations

import functools
import pickle
from typing import Any

from .. import rank
from ..patching import ignore
from ..process_group import Membership
from ..sources import current_site
from . import Partial
from .buffers import describe, fill, whole
from .requests import ANY_SOURCE, ANY_TAG, PROC_NULL, Decoder, MpiCall, MpiError, ProbeCall, Request, Status

OBJECT: dict[str, Any] = {"dtype": "a Python object", "element_bytes": 1}
_ANY_SIZE = 1 << 40
_MAX_BUFFERED_BYTES = 4000  # just below Open MPI's eager limit within one machine
_IRECV_BYTES = 1 << 15  # the buffer that mpi4py gives irecv() by default


def pickled(value: object) -> bytes:
    return pickle.dumps(value, pickle.HIGHEST_PROTOCOL)


def unpickled(parts: list[bytes]) -> Any:
    return pickle.loads(parts[0])


def _valid_tag(tag: int, lowest: int) -> int:
    if not lowest <= int(tag) < 2 ** 31:
        raise MpiError(f"{tag} is not a valid tag (MPI_ERR_TAG)")
    return int(tag)


def _read_envelope(status: Status, parts: list[bytes]) -> None:
    status.source, status.tag = pickle.loads(parts[1])
    status.count = len(parts[0])


class Messages(Partial):
    def __init__(self, key: str, members: list[int]) -> None:
        self.rank, self.size = members.index(rank.current().index), len(members)
        self._group = Membership(key, members, self.rank)
        self._probes: dict[tuple[int, int], tuple[ProbeCall, Status]] = {}  # by source and tag, since the last receive

    def _post(self, kind: str, parts: list[bytes], peer: int | None, decode: Decoder = ignore, status: Status | None = None,
              **fields: Any) -> Request:
        peer = None if peer is None else int(peer)
        self._group.check_peer(peer)
        call = MpiCall(kind, decode, fields.get("bufferable", False))
        self._group.post(call, kind, list(parts), peer, api="mpi", **fields)
        return Request(call, status or Status())

    def _send(self, data: bytes, dest: int, tag: int, synchronous: bool = False, **fields: Any) -> Request:
        if int(dest) == PROC_NULL:
            return Request(status=Status(PROC_NULL))
        tag = _valid_tag(tag, 0)
        return self._post("send", [data, pickled((self.rank, tag))], dest, tag=tag, elements=len(data) // fields["element_bytes"],
                          bufferable=not synchronous and len(data) <= _MAX_BUFFERED_BYTES, **fields)

    def _send_buffer(self, buf: Any, dest: int, tag: int, synchronous: bool) -> Request:
        array, site = whole(None if dest == PROC_NULL else buf), current_site()
        data = array.tobytes()

        def warn_if_changed(parts: list[bytes]) -> None:
            if array.tobytes() != data:
                rank.current().notice("sends a buffer that changes before Wait(). Rondo sent the old values, but MPI may send the new "
                                      "ones.", site)
        return self._send(data, dest, tag, synchronous, decode=warn_if_changed, **describe(array))

    def _receive(self, decode: Decoder, source: int, tag: int, **fields: Any) -> Request:
        status = Status(PROC_NULL)

        def open_message(parts: list[bytes]) -> Any:
            _read_envelope(status, parts)
            return decode(parts)
        if int(source) == PROC_NULL:
            return Request(status=status)
        # This receive may take the message that a probe has found.
        while self._probes:
            self._probes.popitem()[1][0].abandon()
        return self._post("recv", [], None if source == ANY_SOURCE else source, open_message, status, tag=_valid_tag(tag, ANY_TAG),
                          **fields)

    def _probe(self, source: int, tag: int, status: Status | None, action: str) -> bool:
        """Repeated probes share one call, so that a loop of them is a rank that polls."""
        key = source, tag = int(source), _valid_tag(tag, ANY_TAG)
        found = Status(PROC_NULL)
        if source != PROC_NULL:
            if key not in self._probes:
                peer = None if source == ANY_SOURCE else source
                self._group.check_peer(peer)
                self._probes[key] = ProbeCall("recv", functools.partial(_read_envelope, found), False), found
                self._group.post(self._probes[key][0], "recv", [], peer, api="mpi", tag=tag, probes=True)
            probe, found = self._probes[key]
            if not probe.complete(action, api="mpi"):
                return False
        if status is not None:
            vars(status).update(vars(found))
        return True

    def Probe(self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None) -> bool:
        return self._probe(source, tag, status, "wait")

    def Iprobe(self, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None) -> bool:
        return self._probe(source, tag, status, "poll")

    probe, iprobe = Probe, Iprobe

    def Isend(self, buf: Any, dest: int, tag: int = 0) -> Request:
        return self._send_buffer(buf, dest, tag, synchronous=False)

    def Issend(self, buf: Any, dest: int, tag: int = 0) -> Request:
        return self._send_buffer(buf, dest, tag, synchronous=True)

    def Irecv(self, buf: Any, source: int = ANY_SOURCE, tag: int = ANY_TAG) -> Request:
        array = whole(None if source == PROC_NULL else buf)
        return self._receive(lambda parts: fill([array], parts), source, tag, elements=len(array), **describe(array))

    def Send(self, buf: Any, dest: int, tag: int = 0) -> None:
        self.Isend(buf, dest, tag).wait()

    def Ssend(self, buf: Any, dest: int, tag: int = 0) -> None:
        self.Issend(buf, dest, tag).wait()

    def Recv(self, buf: Any, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None) -> None:
        self.Irecv(buf, source, tag).wait(status)

    def Sendrecv(self, sendbuf: Any, dest: int, sendtag: int = 0, recvbuf: Any = None, source: int = ANY_SOURCE, recvtag: int = ANY_TAG,
                 status: Status | None = None) -> None:
        sent = self.Isend(sendbuf, dest, sendtag)
        self.Recv(recvbuf, source, recvtag, status)
        sent.wait()

    def Sendrecv_replace(self, buf: Any, dest: int, sendtag: int = 0, source: int = ANY_SOURCE, recvtag: int = ANY_TAG,
                         status: Status | None = None) -> None:
        self.Sendrecv(whole(buf).copy(), dest, sendtag, buf, source, recvtag, status)

    def isend(self, obj: Any, dest: int, tag: int = 0) -> Request:
        return self._send(pickled(obj), dest, tag, **OBJECT)

    def issend(self, obj: Any, dest: int, tag: int = 0) -> Request:
        return self._send(pickled(obj), dest, tag, synchronous=True, **OBJECT)

    def irecv(self, buf: Any = None, source: int = ANY_SOURCE, tag: int = ANY_TAG) -> Request:
        room = _IRECV_BYTES if buf is None else buf if isinstance(buf, int) else memoryview(buf).nbytes
        site = current_site()

        def decode(parts: list[bytes]) -> Any:
            if len(parts[0]) > room:
                rank.current().notice(f"receives an object that exceeds the buffer of {room:,} bytes, which the first argument sets. "
                                      "The real mpi4py fails with MPI_ERR_TRUNCATE.", site)
            return unpickled(parts)
        return self._receive(decode, source, tag, elements=_ANY_SIZE, **OBJECT)

    def send(self, obj: Any, dest: int, tag: int = 0) -> None:
        self.isend(obj, dest, tag).wait()

    def ssend(self, obj: Any, dest: int, tag: int = 0) -> None:
        self.issend(obj, dest, tag).wait()

    def recv(self, buf: Any = None, source: int = ANY_SOURCE, tag: int = ANY_TAG, status: Status | None = None) -> Any:
        return self.irecv(_ANY_SIZE if buf is None else buf, source, tag).wait(status)

    def sendrecv(self, sendobj: Any, dest: int, sendtag: int = 0, recvbuf: Any = None, source: int = ANY_SOURCE, recvtag: int = ANY_TAG,
                 status: Status | None = None) -> Any:
        sent = self.isend(sendobj, dest, sendtag)
        received = self.recv(recvbuf, source, recvtag, status)
        sent.wait()
        return received
