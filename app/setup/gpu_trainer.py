"""Builds the GPU trainer: the sources that use LibTorch, compiled against a Python's PyTorch, and the rest of an ordinary build.

app/run --gpu calls it. app/gpu_trainer/README.md describes the result.
"""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

from bundle import GLIBC, needed, resolved, run

ROOT = Path(__file__).resolve().parents[2]
MIN_VERSION = (2, 7)  # Earlier wheels have libstdc++'s old ABI.
INSTALL = """To install PyTorch with CUDA and build with it:
    python3 -m venv ~/pytorch && ~/pytorch/bin/pip install torch
    RONDO_PYTHON=~/pytorch/bin/python app/run --gpu"""
QUESTION = ("import json, sys, torch; print(json.dumps("
            "[sys.executable, sys.prefix, torch.__path__[0], torch.__version__, torch.version.cuda]))")
TORCH_LIBRARY = re.compile(r"lib(torch|torch_cpu|c10|glog|gflags|gloo)\.so")
NEEDS_GLOO = re.compile(r"/(cancellable_wait|gloo_(lane|network|peers|rendezvous))\.cpp$")


def fail(message: str) -> NoReturn:
    sys.exit(f"app/run --gpu: {message}")


@dataclass
class PyTorch:
    python: Path
    prefix: Path
    folder: Path
    version: str

    def headers(self) -> list[Path]:
        """Conda keeps them among those of all its other packages, which must not hide the system's."""
        home = next((place for place in (self.folder / "include", self.prefix / "include") if (place / "ATen").is_dir()), None)
        if not home:
            fail(f"PyTorch in {self.folder} has no C++ headers.\n{INSTALL}")
        return [home / name for name in ("ATen", "c10", "caffe2", "fmt", "torch") if (home / name).is_dir()]

    def libraries(self) -> list[Path]:
        return [(self.folder / f"lib/lib{name}.so").resolve() for name in ("torch", "torch_cpu", "c10")]


def find_pytorch(python: str, with_cuda: bool) -> PyTorch:
    if not shutil.which(python):
        fail(f"there is no {python}.\n{INSTALL}")
    answer = subprocess.run([python, "-c", QUESTION], cwd="/", capture_output=True, text=True)
    if answer.returncode != 0:
        fail(f"{python} cannot import PyTorch ({answer.stderr.strip().rpartition(chr(10))[2]}).\n{INSTALL}")
    executable, prefix, folder, version, cuda = json.loads(answer.stdout.splitlines()[-1])
    if with_cuda and not cuda:
        fail(f"PyTorch {version} of {python} has no CUDA.\n{INSTALL}")
    if tuple(map(int, re.findall(r"\d+", version)[:2])) < MIN_VERSION:
        fail(f"{python} has PyTorch {version}, but the GPU trainer needs {MIN_VERSION[0]}.{MIN_VERSION[1]} or later.\n{INSTALL}")
    return PyTorch(Path(executable), Path(prefix), Path(folder), version)


def write_if_changed(file: Path, text: str) -> None:
    if not file.exists() or file.read_text() != text:
        file.write_text(text)


def ninja_path(path: str) -> str:
    return re.sub(r"([$ :])", r"$\1", path)


def ninja_words(words: list[str]) -> str:
    return shlex.join(words).replace("$", "$$")


def training_units(build: Path) -> tuple[list[str], dict[str, list[str]]]:
    """The compiler with its options that do not concern LibTorch, and the sources of each unit of rondo_training."""
    entries = [entry for entry in json.loads((build / "compile_commands.json").read_text())
               if "/rondo_training.dir/" in entry["output"] and "cmake_pch" not in entry["file"]]
    units = {}
    for entry in entries:
        file = Path(entry["file"])
        sources = re.findall(r'#include "(.+)"', file.read_text()) if file.suffix == ".cxx" else [str(file.relative_to(ROOT))]
        units[file.stem] = [source for source in sources if not NEEDS_GLOO.search(source) and "gloo_absent" not in source]
    units["gloo_absent"] = ["engine/comm/gloo/gloo_absent.cpp"]
    words = shlex.split(next(entry for entry in entries if entry["file"].endswith(".cxx"))["command"])
    options = [word for word in words if re.match(r"-(std=|I|DBOOST|DNDEBUG|fPIC|fno-|fsigned|ffp-|-param)", word)]
    boost = build / "deps/boost/usr/include"
    return [words[0], *options, *(["-isystem", str(boost)] if boost.is_dir() else [])], units


def reused_inputs(build: Path) -> list[str]:
    """The objects and libraries of rondo-trainer that have nothing to do with LibTorch."""
    words = shlex.split(run("ninja", "-C", build, "-t", "commands", "-s", "app/rondo-trainer"))
    return [str(build / word) for word in words if re.search(r"\.(o|a|so[.\d]*)$", word) and not word.startswith("-")
            and not TORCH_LIBRARY.search(word) and not word.endswith(("/main.cpp.o", "librondo_training.a"))]


def write_ninja_file(build: Path, folder: Path, torch: PyTorch) -> None:
    shutil.rmtree(folder / "include", ignore_errors=True)
    (folder / "include").mkdir(parents=True)
    for headers in torch.headers():
        (folder / "include" / headers.name).symlink_to(headers)
    compiler, units = training_units(build)
    units["main"] = ["app/gpu_trainer/main.cpp"]
    compiler += ["-isystem", "include", "-isystem", "include/torch/csrc/api/include"]
    # The version is part of each command, because an upgrade may install headers with older dates.
    compiler += ["-w", f"-DRONDO_PYTORCH={torch.version}"]
    write_if_changed(folder / "common.h", "#include <boost/json.hpp>\n#include <engine/events/event.h>\n"
                                          "#include <engine/training/tensors/torch.h>\n")
    lines = ["rule compile", f"  command = {ninja_words(compiler)} $options -MD -MF $out.d -c $in -o $out", "  depfile = $out.d",
             "  deps = gcc", "  description = Compiling $out", "build common.h.gch: compile common.h", "  options = -O1 -x c++-header"]
    for name, sources in units.items():
        write_if_changed(folder / f"{name}.cpp", "".join(f'#include "{source}"\n' for source in sources))
        # The loops over weights and pixels are in these; all other time goes to LibTorch and to reused objects.
        level = "-O2 -fvect-cost-model=dynamic" if re.search("tensors|fused_updates", name) else "-O1"
        extra = "-ffp-contract=off -fno-trapping-math -fno-math-errno" if name == "fused_updates" else "-include common.h"
        lines += [f"build {name}.o: compile {name}.cpp | common.h.gch", f"  options = {level} {extra}"]
    reused = reused_inputs(build)
    # A CUDA build's libtorch.so loads its kernels, although no symbol of it is used.
    link = [compiler[0], "-fuse-ld=gold", "-s", "-o", "rondo-trainer", *(f"{name}.o" for name in units), "-Wl,--as-needed",
            "-Wl,--start-group", *reused, "-Wl,--end-group,--no-as-needed", *map(str, torch.libraries()),
            "-Wl,--gc-sections,--allow-shlib-undefined,--disable-new-dtags,-rpath,$ORIGIN/../lib/rondo"]
    inputs = [*(f"{name}.o" for name in units), *reused, str(build / "app/rondo-trainer")]
    lines += ["rule link", f"  command = {ninja_words(link)}", "  description = Linking the GPU trainer",
              f"build rondo-trainer: link {' '.join(map(ninja_path, inputs))}"]
    (folder / "build.ninja").write_text("\n".join(lines) + "\n")


def build_trainer(build: Path, folder: Path, torch: PyTorch) -> None:
    if subprocess.run([ROOT / "app/prepare", "rondo-cli"]).returncode != 0:
        sys.exit(1)
    if (build / "portable").exists():
        fail("the GPU trainer cannot be built in the private Debian. It needs Debian 12 or 13 itself.")
    write_ninja_file(build, folder, torch)
    pending = run("ninja", "-C", folder, "-n")
    if "Compiling" in pending:
        print(f"Building the GPU trainer for PyTorch {torch.version}. The first time, this takes about ten CPU-minutes …", flush=True)
    free_gigabytes = int(re.findall(r"MemAvailable: +(\d+)", Path("/proc/meminfo").read_text())[0]) // 1_000_000
    jobs = max(1, min(len(os.sched_getaffinity(0)), free_gigabytes // 3))
    if "no work to do" not in pending and subprocess.run(["ninja", "-C", folder, f"-j{jobs}"]).returncode != 0:
        fail(f"the GPU trainer does not compile with PyTorch {torch.version}; see the errors above.")
    shutil.copy(torch.folder / "version.py", folder / "torch-version.py")
    (folder / "python-path").write_text(f"{torch.python}\n")
    shutil.copy(ROOT / "app/gpu_trainer/rondo-gpu-trainer", folder)


def write_archive(build: Path, folder: Path, archive: Path) -> None:
    """It has what tests/gpu/run and `rondo-cli bench gpu` need on a machine with the same PyTorch, and nothing else."""
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch, "rondo-gpu")
        shutil.copytree(ROOT / "tests/gpu", top / "tests/gpu")
        for name in "bench", "runs":
            shutil.copytree(ROOT / "resources" / name, top / "share/rondo" / name)
        programs = {top / "bin/rondo-cli": build / "app/rondo-cli", top / "gpu/rondo-trainer": folder / "rondo-trainer"}
        libraries = top / "lib/rondo"
        libraries.mkdir(parents=True)
        for copy, program in programs.items():
            copy.parent.mkdir()
            run("strip", "-o", copy, program)
            files = resolved(program)
            waiting = [name for name in needed(program) if not re.match(r"lib(torch|c10)", name)]
            for name in waiting:
                if not GLIBC.match(name) and not (libraries / name).exists():
                    own = build / "lib/rondo" / name  # the compiler's C++ library
                    shutil.copy(own if own.exists() else files[name], libraries / name)
                    run("patchelf", "--set-rpath", "$ORIGIN", libraries / name)
                    waiting += needed(libraries / name)
        for name in "rondo-gpu-trainer", "torch-version.py":
            shutil.copy(folder / name, top / "gpu")
        run("tar", "--create", "--xz", "--file", archive, "--directory", scratch, top.name, env={"XZ_OPT": "-1"})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the ordinary build folder")
    parser.add_argument("--into", type=Path, help="another folder of it than gpu/, where Rondo looks")
    parser.add_argument("--without-cuda", action="store_true", help="accept a PyTorch for the CPU, to test the build")
    parser.add_argument("--archive", type=Path, help="also pack it with tests/gpu into this .tar.xz")
    options = parser.parse_args()
    build = options.build.resolve()
    folder = (options.into or build / "gpu").resolve()
    os.environ["PATH"] = f"{build / 'toolchain/commands'}:{os.environ['PATH']}"
    recorded = folder / "python-path"
    python = os.environ.get("RONDO_PYTHON") or (recorded.read_text().strip() if recorded.exists() else "python3")
    torch = find_pytorch(os.path.abspath(python) if "/" in python else python, not options.without_cuda)
    build_trainer(build, folder, torch)
    if options.archive:
        write_archive(build, folder, options.archive)


if __name__ == "__main__":
    main()
