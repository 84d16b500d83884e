"""The contents of the portable archive. Usage: test_archive.py BUILD [unittest's options]."""
import os
import platform
import re
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BUILD = Path(sys.argv.pop(1)).resolve()
Bundle = runpy.run_path(Path(__file__).resolve().parents[2] / "app/setup/bundle.py")["Bundle"]


def output_of(*command):
    return subprocess.check_output(command, text=True, env={"PATH": os.environ["PATH"], "LD_BIND_NOW": "1"})


@unittest.skipUnless(platform.libc_ver()[1] == "2.36", "the archive for other systems is built on Debian 12")
class Archive(unittest.TestCase):
    def test_nothing_needs_more_than_glibc_2_35(self):
        tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for component in ("worker", "desktop"):
            output_of("cmake", "--install", BUILD, "--component", component, "--prefix", tree)
        bundle = Bundle(tree)
        bundle.add_worker()
        bundle.add_desktop()
        bundle.add_licences(BUILD)  # It fails for a library that is in no package.
        programs = [*tree.glob("bin/rondo*"), *tree.glob("libexec/rondo/*")]
        binaries = [*programs, *tree.glob("lib/**/*.so*")]
        self.assertLessEqual({"libstdc++.so.6", "libexpat.so.1", "libqxcb.so"}, {file.name for file in binaries})
        for file in binaries:
            for version in re.findall(r"GLIBC_(\S+)", output_of("objdump", "--private-headers", file)):
                self.assertLessEqual(tuple(map(int, version.split("."))), (2, 35), file)
        from_system = {Path(file).name for file in re.findall(r"=> (\S+)", output_of("ldd", *programs)) if not file.startswith(str(tree))}
        self.assertLessEqual(from_system, {Path(file).name for file in output_of("dpkg", "--listfiles", "libc6").split()})
        for program in programs:
            self.assertRegex(output_of(program, "--version"), r"\d+\.\d+")


if __name__ == "__main__":
    unittest.main()
