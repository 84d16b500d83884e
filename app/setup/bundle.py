"""Makes Rondo's portable archives from a build folder: the installed tree, every library except glibc, and their licences.

Usage: bundle.py BUILD FOLDER (app/package calls it)
"""
import os
import platform
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

# These belong to the system's glibc and must match its loader.
GLIBC = re.compile(r"ld-linux|lib(c|m|mvec|dl|rt|pthread|resolv|util|anl)\.so")
# Debian 12 links LibTorch against OpenCV and FFmpeg for Caffe2's image and video operators, which Rondo never calls. They would
# bring in more than 200 other libraries, so the archive has stand-ins instead.
UNUSED = re.compile(r"lib(opencv_\w+|avcodec|avformat|avutil|swscale|swresample)\.so")
# Libraries that are built on Debian 12, such as libexpat, need glibc 2.36 only for these. The archive brings its own, and so runs
# on Ubuntu 22.04.
BACKPORTED = {"arc4random@GLIBC_2.36", "arc4random_buf@GLIBC_2.36"}
QT_PLUGINS = [
    "platforms/libqxcb.so", "platforms/libqwayland-generic.so", "platforms/libqoffscreen.so",
    "wayland-shell-integration/libxdg-shell.so", "wayland-decoration-client/libbradient.so",
    "platforminputcontexts/libcomposeplatforminputcontextplugin.so",
    "imageformats/libqjpeg.so", "imageformats/libqsvg.so", "iconengines/libqsvgicon.so",
]
COMPILED_IN = ["libcli11-dev", "libhowardhinnant-date-dev", "libprotozero-dev", "libstb-dev"]
FONTS = [*(f"opentype/inter/Inter-{style}.otf" for style in ("Regular", "Italic", "SemiBold", "Bold")),
         *(f"truetype/dejavu/DejaVuSans{style}.ttf" for style in ("", "-Bold", "Mono", "Mono-Bold"))]
FONTS_CONF = """<?xml version="1.0"?>
<fontconfig>
  <dir prefix="relative">.</dir>
  <cachedir prefix="xdg">fontconfig</cachedir>
  <alias><family>monospace</family><prefer><family>DejaVu Sans Mono</family></prefer></alias>
  <match><edit name="family" mode="append_last"><string>DejaVu Sans</string></edit></match>
</fontconfig>
"""


def run(*command: str | Path, env: dict[str, str] | None = None) -> str:
    result = subprocess.run(command, capture_output=True, text=True, env={**os.environ, "LC_ALL": "C", **(env or {})})
    if result.returncode != 0:
        sys.exit(f"app/package: {' '.join(map(str, command))} failed:\n{result.stderr}")
    return result.stdout


def system_libraries() -> Path:
    return Path("/usr/lib") / run("g++", "-print-multiarch").strip()


def needed(binary: Path) -> list[str]:
    return re.findall(r"\(NEEDED\).*\[(.*)\]", run("readelf", "--dynamic", binary))


def resolved(binary: Path) -> dict[str, Path]:
    """Debian's file of every library that a binary loads, also where a compiler has brought its own. BLAS is OpenBLAS, whichever
    one this machine has selected."""
    listing = run("ldd", binary, env={"LD_LIBRARY_PATH": f"{system_libraries() / 'openblas-pthread'}:{system_libraries()}"})
    return {name: Path(file).resolve() for name, file in re.findall(r"(\S+) => (/.*) \(0x", listing)}


def symbols(binary: Path, which: str) -> dict[str, str]:
    """The dynamic symbols, as NAME or NAME@VERSION, with the letter by which nm gives their type."""
    lines = (line.split() for line in run("nm", "--dynamic", which, binary).splitlines())
    return {words[-1].replace("@@", "@"): words[-2] for words in lines}


def write_stand_in(real: Path, imported: set[str], target: Path) -> None:
    """Writes a library with the symbols of `real` that others import. Calling one of them ends the program with a message."""
    source = ("#include <stdio.h>\n#include <stdlib.h>\n"
              f'static void absent(void) {{ fputs("{target.name} is not part of Rondo\\n", stderr); abort(); }}\n')
    versions: dict[str, list[str]] = {}
    for symbol, kind in symbols(real, "--defined-only").items():
        if symbol not in imported:
            continue
        name, _, version = symbol.partition("@")
        source += f"void {name}(void) {{ absent(); }}\n" if kind in "TWi" else f"char {name}[4096];\n"
        if version:
            versions.setdefault(version, []).append(name)
    code, script = target.parent / "stand_in.c", target.parent / "stand_in.map"
    code.write_text(source)
    script.write_text("".join(f"{version} {{ {'; '.join(names)}; }};\n" for version, names in versions.items()))
    run("gcc", "-shared", "-fPIC", "-s", f"-Wl,-soname,{target.name}", *([f"-Wl,--version-script={script}"] if versions else []),
        code, "-o", target)
    code.unlink()
    script.unlink()


def backport(library: Path) -> None:
    """If a library needs nothing else from glibc 2.36, makes it take the BACKPORTED functions from a library beside it."""
    wanted = {symbol for symbol in symbols(library, "--undefined-only") if symbol.endswith("@GLIBC_2.36")}
    if not wanted or not wanted <= BACKPORTED:
        return
    # patchelf cannot drop a required version, so its entry (Elf_Vernaux) gets the hash and the name of an older one.
    table = run("readelf", "--version-info", library).partition("Version needs section")[2]
    start = int(re.findall(r"Offset: (\w+)", table)[0], 16)
    of_libc = table.partition("File: libc.so.6")[2].partition("File: ")[0]
    entries = {int(minor): start + int(offset, 16) for offset, minor in re.findall(r"(\w+): +Name: GLIBC_2\.(\d+)", of_libc)}
    content = bytearray(library.read_bytes())
    for field in (0, 8):
        target, source = entries[36] + field, entries[min(entries)] + field
        content[target:target + 4] = content[source:source + 4]
    library.write_bytes(content)
    own = library.with_name("libarc4random.so")
    run("gcc", "-shared", "-fPIC", "-O2", "-s", Path(__file__).with_name("arc4random.c"), "-o", own)
    for symbol in wanted:
        run("patchelf", "--clear-symbol-version", symbol.partition("@")[0], library)
    run("patchelf", "--add-needed", own.name, library)


class Bundle:
    """An installed tree that gains the libraries of its binaries."""

    def __init__(self, tree: Path) -> None:
        self.tree = tree
        self.libraries = tree / "lib/rondo"
        self.originals: set[Path] = set()  # the system's files that were copied

    def copy(self, file: Path, target: Path) -> Path:
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, target)
        self.originals.add(file)
        return target

    def add_libraries(self, binaries: list[Path]) -> None:
        """Copies what the binaries load, and makes all of them look in the tree first, wherever it is unpacked."""
        files = {name: file for binary in binaries for name, file in resolved(binary).items()}
        waiting, imported, unused, seen = list(binaries), set[str](), set[str](), set[str]()
        while waiting:
            binary = waiting.pop()
            for name in needed(binary):
                if UNUSED.match(name):
                    unused.add(name)
                elif not GLIBC.match(name) and name not in seen:
                    seen.add(name)
                    if not (self.libraries / name).exists():
                        waiting.append(self.copy(files[name], self.libraries / name))
                    backport(self.libraries / name)  # The compiler's own libraries are there already.
            if any(map(UNUSED.match, needed(binary))):
                imported.update(symbols(binary, "--undefined-only"))
            # Unlike DT_RUNPATH, DT_RPATH also takes precedence over a user's LD_LIBRARY_PATH.
            run("patchelf", "--force-rpath", "--set-rpath", f"$ORIGIN/{os.path.relpath(self.libraries, binary.parent)}", binary)
        for name in sorted(unused):
            if not (self.libraries / name).exists():
                write_stand_in(files[name], imported, self.libraries / name)

    def add_worker(self) -> None:
        self.add_libraries([self.tree / "bin/rondo-cli", *sorted((self.tree / "libexec/rondo").iterdir())])

    def add_desktop(self) -> None:
        plugins = [self.copy(system_libraries() / "qt6/plugins" / name, self.libraries / "plugins" / name) for name in QT_PLUGINS]
        self.add_libraries([self.tree / "bin/rondo", *plugins])
        (self.tree / "bin/qt.conf").write_text("[Paths]\nPrefix = ..\nPlugins = lib/rondo/plugins\n")
        for font in map(Path, FONTS):
            self.copy("/usr/share/fonts" / font, self.tree / "share/rondo/fonts" / font.name)
        (self.tree / "share/rondo/fonts/fonts.conf").write_text(FONTS_CONF)

    def add_licences(self, build: Path) -> None:
        folder = self.tree / "share/doc/third-party"
        shutil.copytree("/usr/share/common-licenses", folder / "common-licenses", dirs_exist_ok=True)
        packages = [*COMPILED_IN, *packages_of(self.originals)]
        listing = run("dpkg-query", "--show", "--showformat", "${Package} ${Version} ${source:Package}\n", *packages)
        boost = build / "deps/boost"
        if (boost / "packages").exists():
            listing += (boost / "packages").read_text()
        rows = sorted(set(listing.splitlines()))
        first_with: dict[bytes, str] = {}  # Boost's packages share one very long notice
        for package in (row.split()[0] for row in rows):
            notices = [root / "usr/share/doc" / package / "copyright" for root in (Path("/"), boost)]
            notice = next((file for file in notices if file.exists()), None)
            if notice is None:
                sys.exit(f"app/package: {notices[0]} is missing, and the archive must contain that licence")
            text = notice.read_bytes()
            first = first_with.setdefault(text, package)
            (folder / f"{package}.copyright").write_bytes(text if first == package else f"See {first}.copyright.\n".encode())
        (folder / "README").write_text(
            "This archive contains files from the Debian packages below (name, version, source package). Only their library search\n"
            "path was changed, and where they find arc4random().\n"
            "PACKAGE.copyright has each licence, and common-licenses has the full texts that those files refer to.\n"
            "The sources of these exact versions are at https://snapshot.debian.org/package/SOURCE/.\n\n" + "\n".join(rows) + "\n")

    def min_glibc(self) -> str:
        binaries = [file for folder in ("bin", "lib", "libexec") for file in (self.tree / folder).rglob("*")
                    if file.is_file() and file.suffix != ".conf"]
        return f"2.{max(map(int, re.findall(r'Name: GLIBC_2[.]([0-9]+)', run('readelf', '--version-info', *binaries))))}"

    def write_readme(self, start: str) -> None:
        (self.tree / "README").write_text(
            f"Rondo, a lab for distributed machine learning. This folder runs from anywhere, without root, on Linux with glibc\n"
            f"{self.min_glibc()} or newer. Keep its files together; a symbolic link to a program in bin works too.\n\n{start}\n"
            "Rondo is under the GPL, version 3 or later. share/doc has its licence and those of the bundled libraries.\n")

    def pack(self, folder: Path) -> None:
        # gzip, because a minimal system can unpack nothing else.
        run("tar", "--create", "--gzip", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--mode=a+rX,go-w",
            f"--mtime=@{os.environ.get('SOURCE_DATE_EPOCH', '0')}", "--file", folder / f"{self.tree.name}.tar.gz",
            "--directory", self.tree.parent, self.tree.name)


def packages_of(files: Iterable[Path]) -> list[str]:
    # On Debian 12 dpkg may know a file of /usr/lib by its name in /lib, which the pattern matches too.
    patterns = ["*" + str(file).removeprefix("/usr") for file in files]
    return sorted({line.split(": ")[0] for line in run("dpkg-query", "--search", *patterns).splitlines()
                   if not line.startswith("diversion ")})


def version_of(build: Path) -> str:
    return run(build / "app/rondo-cli", "--version").split()[1]


def main() -> None:
    build, folder = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()
    suffix = f"{version_of(build)}-linux-{platform.machine()}"
    worker = "    bin/rondo-cli worker --join wss://HOST:PORT --code CODE    joins a class\n" \
             "    bin/rondo-cli run welcome                                 trains in the terminal\n"

    bundle = Bundle(folder / f"rondo-worker-{suffix}")
    run("cmake", "--install", build, "--strip", "--component", "worker", "--prefix", bundle.tree)
    bundle.add_worker()
    bundle.add_licences(build)
    bundle.write_readme(worker)
    bundle.pack(folder)

    # The desktop's archive contains the worker's.
    desktop = Bundle(bundle.tree.rename(folder / f"rondo-{suffix}"))
    desktop.originals = bundle.originals
    run("cmake", "--install", build, "--strip", "--component", "desktop", "--prefix", desktop.tree)
    desktop.add_desktop()
    desktop.add_licences(build)
    desktop.write_readme("    bin/rondo                                                 opens the window\n" + worker)
    desktop.pack(folder)
    shutil.rmtree(desktop.tree)


if __name__ == "__main__":
    main()
