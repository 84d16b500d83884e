"""The files that the window has exported, which are the only ones of the user's that the tab can fetch."""
from __future__ import annotations

import contextlib
import os
import shutil
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO


class Gone(Exception):
    """Its text is for the user."""


def identity(status: os.stat_result) -> tuple[int, ...]:
    return status.st_dev, status.st_ino, status.st_size, status.st_mtime_ns


class Download:
    """One export. Several files become a ZIP archive with the name of their folder."""

    def __init__(self, files: list[str]) -> None:
        self.files = {Path(file): identity(os.stat(file)) for file in files}
        first = Path(files[0])
        self.name = first.name if len(files) == 1 else f"{first.parent.name or 'export'}.zip"

    @contextlib.contextmanager
    def unchanged(self, file: Path) -> Iterator[IO[bytes]]:
        gone = Gone(f"{file} was changed or removed after Rondo exported it. Export it again.")
        try:
            content = os.fdopen(os.open(file, os.O_RDONLY | os.O_NONBLOCK), "rb")
        except OSError:
            raise gone from None
        with content:
            if identity(os.fstat(content.fileno())) != self.files[file]:
                raise gone
            yield content

    @contextlib.contextmanager
    def open(self) -> Iterator[IO[bytes]]:
        """Raises Gone."""
        if len(self.files) == 1:
            with self.unchanged(*self.files) as content:
                yield content
            return
        with tempfile.TemporaryFile() as packed:
            with zipfile.ZipFile(packed, "w") as archive:
                for file in self.files:
                    with self.unchanged(file) as content, archive.open(zipfile.ZipInfo.from_file(file, file.name), "w") as entry:
                        shutil.copyfileobj(content, entry)
            packed.seek(0)
            yield packed
