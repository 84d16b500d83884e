"""Makes the wheel rondo-lab from a build folder: rondo-cli with its libraries and resources, and the Python package rondo.

Usage: make_wheel.py BUILD FOLDER (app/package calls it)
"""
import platform
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

from bundle import Bundle, run, version_of

ROOT = Path(__file__).resolve().parents[2]
# PyTorch is an extra, because most commands work without it and pip's default build brings gigabytes of CUDA.
METADATA = """Metadata-Version: 2.1
Name: rondo-lab
Version: {version}
Summary: Run PyTorch and mpi4py scripts on a simulated cluster, and check exercises on distributed machine learning
License: GPL-3.0-or-later
Requires-Python: >=3.9
Provides-Extra: torch
Requires-Dist: torch; extra == "torch"
Requires-Dist: numpy; extra == "torch"

The command-line edition of Rondo. Start with `rondo-cli exercise list`. Scripts and exercises need PyTorch.
It has no window, and does not train Rondo's built-in models.
"""


def copy_compressed(wheel: Path, folder: Path) -> None:
    """`wheel pack` has no option for the highest level of compression."""
    with zipfile.ZipFile(wheel) as source, zipfile.ZipFile(folder / wheel.name, "w") as target:
        for entry in source.infolist():
            target.writestr(entry, source.read(entry), zipfile.ZIP_DEFLATED, compresslevel=9)


def main() -> None:
    build, folder = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()
    version = version_of(build)
    with tempfile.TemporaryDirectory() as top, tempfile.TemporaryDirectory() as packed:
        bundle = Bundle(Path(top, "rondo_lab"))
        run("cmake", "--install", build, "--strip", "--component", "wheel", "--prefix", bundle.tree)
        bundle.add_libraries([bundle.tree / "bin/rondo-cli"])
        bundle.add_licences(build)
        # The simulator keeps its own copy, because it tells its code from other packages by the folder.
        shutil.copytree(bundle.tree / "share/rondo/python/rondo", Path(top, "rondo"))

        info = Path(top, f"rondo_lab-{version}.dist-info")
        info.mkdir()
        (bundle.tree / "share/doc").rename(info / "licenses")
        shutil.copy(ROOT / "LICENSE", info / "licenses")
        shutil.copy(ROOT / "resources/install/copyright", info / "licenses")
        tag = f"py3-none-manylinux_{bundle.min_glibc().replace('.', '_')}_{platform.machine()}"
        (info / "METADATA").write_text(METADATA.format(version=version))
        (info / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: app/package\nRoot-Is-Purelib: false\nTag: {tag}\n")
        (info / "entry_points.txt").write_text("[console_scripts]\nrondo-cli = rondo_lab:main\n")
        run(sys.executable, "-m", "wheel", "pack", top, "--dest-dir", packed)
        copy_compressed(next(Path(packed).glob("*.whl")), folder)


if __name__ == "__main__":
    main()
