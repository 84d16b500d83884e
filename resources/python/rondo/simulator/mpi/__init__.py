"""Stands in for mpi4py in a simulated rank, whether the real one is installed or not. Nothing is loaded until a script imports it."""
from __future__ import annotations

import importlib
import importlib.abc
import importlib.machinery
import sys
import types
from typing import Any, NoReturn

from ..patching import NotSimulated

_SUPPORTED = "Rondo's mpi4py has COMM_WORLD, Split(), Cartesian topologies, point-to-point messages and the usual collectives, but not {}."


class MissingName(NotSimulated, AttributeError):
    """A script may still ask for the name with hasattr()."""


class MissingModule(NotSimulated, ImportError):
    pass


def refuse(name: str) -> NoReturn:
    raise MissingName(_SUPPORTED.format(name))


class _PartialClass(type):
    def __getattr__(cls, name: str) -> Any:
        refuse(f"{cls.__name__}.{name}")


class Partial(metaclass=_PartialClass):
    """A class that has only some of mpi4py's attributes, and refuses the others by name."""

    def __getattr__(self, name: str) -> Any:
        refuse(f"{type(self).__name__}.{name}")


class _Options(types.SimpleNamespace):
    """mpi4py.rc, whose options for starting MPI make no difference here."""

    def __call__(self, **options: object) -> None:
        vars(self).update(options)


class _Importer(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    def find_spec(self, name: str, path: object = None, target: object = None) -> importlib.machinery.ModuleSpec | None:
        return importlib.machinery.ModuleSpec(name, self, is_package=True) if name.partition(".")[0] == "mpi4py" else None

    def exec_module(self, module: types.ModuleType) -> None:
        if module.__name__ == "mpi4py":
            options: Any = _Options()
            sys.modules["mpi4py.rc"] = options
            vars(module).update(rc=options, __all__=["MPI"], __version__="3.1.0+rondo", __getattr__=lambda name: refuse(f"mpi4py.{name}"))
        elif module.__name__ == "mpi4py.MPI":
            vars(module).update(importlib.import_module(".namespace", __name__).names(), __getattr__=lambda name: refuse(f"MPI.{name}"))
        else:
            raise MissingModule(_SUPPORTED.format(module.__name__))


def install() -> None:
    sys.meta_path.insert(0, _Importer())
