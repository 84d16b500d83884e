"""Replaces PyTorch's TCP store, which listens on all interfaces, by files.

Each process of `launch --real` runs this after it has imported torch."""
from __future__ import annotations

import os
import sys
import tempfile
import time
from datetime import timedelta
from typing import Any, Callable

import torch.distributed as dist


def await_rank(has_arrived: Callable[[], bool], timeout: timedelta) -> None:
    deadline = time.monotonic() + timeout.total_seconds()
    while not has_arrived():
        if time.monotonic() > deadline:
            raise TimeoutError(f"Timed out after {timeout.total_seconds():g} s waiting for the other ranks")
        time.sleep(0.005)


def create_store(host: str, port: int, rank: int, world_size: int, timeout: timedelta, *_: Any, **__: Any) -> dist.Store:
    """Rank 0 makes a new file, and leaves a link to it for each other rank. A used link is removed, so a later group gets its own file."""
    folder = os.environ["RONDO_STORE_FOLDER"]

    def link_for(receiver: int) -> str:
        return os.path.join(folder, f"store-{port}-{receiver}")

    if rank == 0:
        file = os.path.join(tempfile.mkdtemp(prefix="store-", dir=folder), "keys")
        links = [link_for(receiver) for receiver in range(1, world_size)]
        for link in links:
            os.symlink(file, link)
        await_rank(lambda: not any(map(os.path.islink, links)), timeout)
    else:
        await_rank(lambda: os.path.islink(link_for(rank)), timeout)
        file = os.readlink(link_for(rank))
        os.unlink(link_for(rank))
    store = dist.FileStore(file, world_size)
    store.set_timeout(timeout)
    return store


setattr(sys.modules["torch.distributed.rendezvous"], "_create_c10d_store", create_store)
