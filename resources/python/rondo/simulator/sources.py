"""Tells the user's code from libraries, so that every event and mistake has a line that the user wrote."""
from __future__ import annotations

import builtins
import codecs
import functools
import linecache
import os
import sys
from types import FrameType
from typing import Iterable, NamedTuple

import torch

_RONDO = os.path.dirname(os.path.dirname(os.path.dirname(__file__))) + os.sep
_MPI = os.path.join(os.path.dirname(__file__), "mpi", "")
_TORCH = os.path.dirname(torch.__file__) + os.sep
_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
_hidden: set[str] = set()
_notebooks: dict[str, str] = {}


class Site(NamedTuple):
    file: str = ""
    line: int = 0

    def __str__(self) -> str:
        return f"{os.path.basename(self.file)}:{self.line}"


def _is_installed(file: str) -> bool:
    return "/site-packages/" in file or "/dist-packages/" in file


@functools.lru_cache(maxsize=None)
def is_runtime(file: str) -> bool:
    """True for PyTorch, the standard library and this package, which see the real devices and clocks."""
    if file.startswith((_RONDO, _TORCH, "<frozen")):
        return True
    if _is_installed(file):
        return "-packages/triton/" in file or "-packages/torchvision/" in file
    return file.startswith(_STANDARD_LIBRARY)


@functools.lru_cache(maxsize=None)
def is_user_code(file: str) -> bool:
    return not (is_runtime(file) or _is_installed(file) or file.startswith("<") or file in _hidden)


def hide(file: str) -> None:
    """Treats a file like a library."""
    _hidden.add(file)
    is_user_code.cache_clear()


def is_hidden(file: str) -> bool:
    return file in _hidden


def add_notebook(file: str, code: str) -> None:
    """Makes read() and tracebacks use the code that the engine has taken from a notebook."""
    _notebooks[file] = code
    vars(builtins).update(display=print, get_ipython=lambda: None)  # IPython defines these without an import
    linecache.cache[file] = (len(code), None, code.splitlines(keepends=True), file)


def read(file: str) -> bytes | str:
    """A file's code, as compile() takes it."""
    if file in _notebooks:
        return _notebooks[file]
    with open(file, "rb") as source:
        content = source.read()
    return content.decode("utf-16") if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else content


def first_site(places: Iterable[tuple[str, int]]) -> Site:
    return next((Site(file, line) for file, line in places if is_user_code(file)), Site())


def current_site() -> Site:
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and not is_user_code(frame.f_code.co_filename):
        frame = frame.f_back
    return Site(frame.f_code.co_filename, frame.f_lineno or 0) if frame else Site()


def called_function() -> str:
    """The function of torch.distributed or mpi4py that the script is calling; empty if a library such as DDP has called PyTorch."""
    name = mpi_name = ""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and not is_user_code(file := frame.f_code.co_filename):
        if file.endswith("/distributed_c10d.py"):
            name = frame.f_code.co_name
        elif file.startswith(_MPI):
            name = mpi_name = frame.f_code.co_name
        elif not file.startswith(_RONDO) and not file.endswith(("/c10d_logger.py", "/overrides.py", "/_device.py", "warnings.py")):
            return mpi_name
        frame = frame.f_back
    return name
