"""Ports of loopback for servers that a test starts later."""
import socket

reservations = []


def reserved_port():
    """A port that the system gives to no other test while this one runs. It refuses connections until a server listens with
    SO_REUSEADDR."""
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    reservations.append(reservation)
    return reservation.getsockname()[1]
