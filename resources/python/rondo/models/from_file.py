"""The window's "From a PyTorch file…": executes the file, makes the model and converts it."""
from __future__ import annotations

import os
import sys
import types
from pathlib import Path

import torch

from . import UnsupportedModelError, _trace_for_samples, _write
from .graph import InputError, line_of


def convert_file(file: str, expression: str, folder: str, shape: list[int]) -> str:
    """Returns why it failed, or an empty text. As in an import, a block under `if __name__ == "__main__"` does not run."""
    sys.argv = [file]
    sys.path.insert(0, os.path.dirname(file))
    source = sys.modules["__model__"] = types.ModuleType("__model__")
    source.__file__ = file
    torch.manual_seed(0)
    try:
        exec(compile(Path(file).read_bytes(), file, "exec", dont_inherit=True), vars(source))
        model = eval(expression, vars(source))
        if callable(model) and not isinstance(model, torch.nn.Module):
            model = model()
        if not isinstance(model, torch.nn.Module):
            return f"{expression} is of type {type(model).__name__}, not an nn.Module."
        _write(model, _trace_for_samples(model, shape), Path(folder))
    except InputError as error:
        return f"{error}. Choose the model's dataset under Data first."
    except UnsupportedModelError as error:
        return str(error)
    except (Exception, SystemExit) as error:
        return f"{type(error).__name__}{line_of(error).replace(' at <string>:1', '')}: {error}"
    return ""
