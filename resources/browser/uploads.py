"""Stores what is dropped on the tab.

A drop is one request: a line of JSON with the point and each file's name and size, and then the files' bytes. It gets a new folder, so
that its files keep their names, still find each other, and replace nothing.
"""
from __future__ import annotations

import itertools
import json
import shutil
import time
from pathlib import Path
from typing import IO, Any

MOST_BYTES = 2_000_000_000
MOST_FILES = 100_000
MOST_LISTING_BYTES = 400 * MOST_FILES
LIMITS = f"A drop can have up to {MOST_BYTES // 10 ** 9} GB in {MOST_FILES:,} files. Copy more than that with scp."


class Refused(Exception):
    """Its text is for the user."""


def listed_files(listing: Any, bytes_sent: int) -> list[tuple[str, int]]:
    files = [(name, size) for name, size in listing["files"]]
    if not files:
        raise Refused("There is no file in what you dropped.")
    if len(files) > MOST_FILES or bytes_sent > MOST_BYTES:
        raise Refused(LIMITS)
    for name, size in files:
        if {"", ".", ".."} & set(name.split("/")) or not isinstance(size, int) or size < 0:
            raise Refused(f"{name!r} cannot be the name of an uploaded file.")
        name.encode()
    if sum(size for _, size in files) != bytes_sent:
        raise Refused("A file has changed during the upload. Drop it again.")
    return files


def new_folder(parent: Path) -> Path:
    parent.mkdir(mode=0o700, exist_ok=True)
    today = time.strftime("%Y-%m-%d")
    for number in itertools.count(1):
        try:
            (folder := parent / f"{today}-{number}").mkdir()
            break
        except FileExistsError:
            pass
    return folder


def write_file(body: IO[bytes], file: Path, size: int) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("xb") as out:
        while size:
            if not (piece := body.read(min(size, 1 << 20))):
                raise Refused("The upload was interrupted.")
            size -= out.write(piece)


def store(body: IO[bytes], length: int, parent: Path) -> dict[str, Any]:
    """Returns the message for the window. Raises Refused, and then keeps none of the files."""
    line = body.readline(max(0, min(length, MOST_LISTING_BYTES)))
    try:
        listing = json.loads(line)
        files, point = listed_files(listing, length - len(line)), {axis: int(listing[axis]) for axis in "xy"}
    except (ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError):
        raise Refused("The list of the dropped files cannot be read.") from None
    folder = None
    try:
        folder = new_folder(parent)
        for name, size in files:
            write_file(body, folder / name, size)
    except (OSError, ValueError, Refused) as error:
        if folder:
            shutil.rmtree(folder, ignore_errors=True)
        raise Refused(f"Nothing was stored in {parent}. {getattr(error, 'strerror', None) or error}") from None
    return {"folder": str(folder), "dropped": list(dict.fromkeys(name.partition("/")[0] for name, _ in files)), **point}
