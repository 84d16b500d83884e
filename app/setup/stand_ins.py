"""Writes stand-ins for the libraries that LibTorch links but Rondo never calls. The build's programs then start sooner.

Usage: stand_ins.py LIBTORCH_CPU FOLDER (the build calls it)
"""
import shutil
import sys
from pathlib import Path

from bundle import UNUSED, needed, resolved, symbols, write_stand_in


def main() -> None:
    torch, folder = map(Path, sys.argv[1:3])
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    files, imported = resolved(torch), set(symbols(torch, "--undefined-only"))
    for name in filter(UNUSED.match, needed(torch)):
        write_stand_in(files[name], imported, folder / name)


if __name__ == "__main__":
    main()
