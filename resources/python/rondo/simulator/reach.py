"""Finds out, without running it, whether code may join a process group. This tells a script's ranks from its other processes."""
from __future__ import annotations

import dis
import functools
import gc
import sys
from types import CellType, CodeType, FrameType, FunctionType, MethodType, ModuleType
from typing import Any, Iterator

from . import sources

_JOINING_NAMES = {"init_process_group", "init_device_mesh", "init_distributed", "MPI"}
_MAX_OBJECTS = 100_000


def _names_used(code: CodeType) -> set[str]:
    """The functions that a module defines count only if it uses them."""
    names = {each.argval for each in dis.get_instructions(code) if each.opcode in dis.hasname and each.opname.startswith("LOAD")}
    nested = [] if code.co_name == "<module>" else [value for value in code.co_consts if isinstance(value, CodeType)]
    return names.union(*map(_names_used, nested))


def _referents(value: Any) -> Iterator[Any]:
    """What running `value` may use. Of the user's code, that includes the names in it, as sets."""
    if isinstance(value, (FunctionType, FrameType)):
        code, scope = (value.f_code, value.f_globals) if isinstance(value, FrameType) else (value.__code__, value.__globals__)
        if isinstance(value, FunctionType):
            yield from (*(value.__closure__ or ()), value.__defaults__, vars(value), {value.__name__})
        if sources.is_user_code(code.co_filename):
            names = _names_used(code)
            used = [scope[name] for name in names if name in scope]
            modules = [vars(each) for each in used if isinstance(each, ModuleType)]
            yield from (names, *used, *(module[name] for module in modules for name in names if name in module))
    elif isinstance(value, (dict, list, tuple)):
        yield from value.values() if isinstance(value, dict) else value
    elif isinstance(value, type):
        if sources.is_user_code(getattr(sys.modules.get(value.__module__), "__file__", None) or "<built-in>"):
            yield from (*vars(value).values(), *value.__bases__)
    elif isinstance(value, (MethodType, functools.partial, staticmethod, classmethod, CellType)):
        yield from gc.get_referents(value)
    elif not isinstance(value, ModuleType):
        yield from (type(value), getattr(value, "__dict__", None))


def may_join(*roots: Any) -> bool:
    """`roots` are functions, frames, or objects that hold them. True also if there is too much to search."""
    waiting = list(roots)
    seen: dict[int, Any] = {}
    while waiting and len(seen) < _MAX_OBJECTS:
        value = waiting.pop()
        if isinstance(value, set) and not _JOINING_NAMES.isdisjoint(value):
            return True
        if id(value) not in seen and not isinstance(value, (str, bytes, int, float)):
            seen[id(value)] = value  # which keeps its id from being reused
            waiting += _referents(value)
    return bool(waiting)
