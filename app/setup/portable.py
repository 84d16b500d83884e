"""Writes the portable edition, unpacked, into BUILD/portable. It is what runs outside the private Debian.

Usage: portable.py BUILD PROGRAM (app/prepare calls it). With rondo-cli instead of rondo, the edition has no window.
"""
import os
import shutil
import sys
from pathlib import Path

from bundle import Bundle, run

# The bundled libraries depend only on these.
LIBRARY_INPUTS = [Path("/var/lib/dpkg/status"), Path(__file__).with_name("bundle.py"), Path(__file__).with_name("arc4random.c")]


def main() -> None:
    build = Path(sys.argv[1]).resolve()
    previous, bundle = Bundle(build / "portable"), Bundle(build / "portable.new")
    shutil.rmtree(bundle.tree, ignore_errors=True)
    stamp = previous.tree / "sources"
    if stamp.exists() and all(file.stat().st_mtime < stamp.stat().st_mtime for file in LIBRARY_INPUTS):
        shutil.copytree(previous.libraries, bundle.libraries, ignore=shutil.ignore_patterns("plugins"), copy_function=os.link)
    has_window = sys.argv[2] == "rondo"
    for component in ("worker", "desktop") if has_window else ("worker",):
        run("cmake", "--install", build, "--component", component, "--prefix", bundle.tree)
    bundle.add_worker()
    if has_window:
        bundle.add_desktop()
    # No file is overwritten, because the previous programs may still be running.
    stamp.unlink(missing_ok=True)
    shutil.rmtree(previous.tree, ignore_errors=True)
    bundle.tree.rename(previous.tree)


if __name__ == "__main__":
    main()
