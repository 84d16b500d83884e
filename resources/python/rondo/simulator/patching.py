"""Ways to change functions of PyTorch and Python. Names that this version of PyTorch lacks are skipped."""
from __future__ import annotations

import functools
import inspect
import sys
from typing import Any, Callable, NoReturn

from . import sources

Function = Callable[..., Any]


class NotSimulated(RuntimeError):
    """The script uses something that cannot work on the simulated cluster."""


def returning(value: Any) -> Function:
    return lambda *args, **kwargs: value


ignore = returning(None)


def refusing(reason: str) -> Function:
    def refuse(*args: Any, **kwargs: Any) -> NoReturn:
        raise NotSimulated(reason)
    return refuse


def wrap(owner: Any, name: str, wrapper: Function) -> None:
    """Replaces a function by `wrapper`, which gets the original as its first argument."""
    if not hasattr(owner, name):
        return
    original = getattr(owner, name)

    @functools.wraps(original)
    def wrapped(*args: Any, **kwargs: Any) -> Any:
        return wrapper(original, *args, **kwargs)
    setattr(owner, name, wrapped)


def replace_for_script(owner: Any, **replacements: Function) -> None:
    """Replaces functions for all callers except PyTorch and the standard library."""
    def choose(replacement: Function, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        caller = sys._getframe(2).f_code
        # In PyTorch 1.13, new_subgroups() insists on CUDA.
        real = sources.is_runtime(caller.co_filename) and not caller.co_name.startswith("new_subgroups")
        return (original if real else replacement)(*args, **kwargs)

    for name, replacement in replacements.items():
        wrap(owner, name, functools.partial(choose, replacement))


def convert_arguments(owner: Any, name: str, **converters: Function) -> None:
    """Passes some arguments of a function through converters, whether they are given by position or by keyword."""
    if not hasattr(owner, name):
        return
    signature = inspect.signature(getattr(owner, name))

    def convert(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        bound = signature.bind(*args, **kwargs)
        for key in converters.keys() & bound.arguments.keys():
            bound.arguments[key] = converters[key](bound.arguments[key])
        return original(*bound.args, **bound.kwargs)
    wrap(owner, name, convert)
