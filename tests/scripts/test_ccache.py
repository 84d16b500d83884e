"""A fresh checkout compiles nothing that another checkout has compiled, also if that one was built step by step."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SETUP = Path(__file__).resolve().parents[2] / "app/setup"
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(small CXX)
include(setup/ccache.cmake)
include(setup/unity_units.cmake)
file(GLOB sources part/*.cpp)
rondo_hide_include_folder(${PROJECT_SOURCE_DIR}/system)
add_library(small STATIC ${sources})
target_include_directories(small SYSTEM PRIVATE ${PROJECT_SOURCE_DIR}/system)
target_include_directories(small PRIVATE ${PROJECT_SOURCE_DIR})
target_precompile_headers(small PRIVATE <part/shared.h>)
set_target_properties(small PROPERTIES UNITY_BUILD ON)
rondo_write_unity_units(${PROJECT_SOURCE_DIR})
"""


class Ccache(unittest.TestCase):
    def build(self, checkout):
        """Returns the hits and the misses."""
        log = checkout / "results"
        log.write_text("")
        environment = {"PATH": os.environ["PATH"], "CCACHE_DIR": str(self.folder / "cache"), "CCACHE_STATSLOG": str(log)}
        # ccache does not trust a file that has only just been written.
        for command in "cmake -G Ninja -B build", "ninja -C build CMakeFiles/small.dir/cmake_pch.hxx.gch", "ninja -C build":
            subprocess.run(f"{command} && sleep 0.2", shell=True, cwd=checkout, env=environment, check=True, capture_output=True)
        results = log.read_text().splitlines()
        return results.count("direct_cache_hit"), results.count("cache_miss")

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.first, self.second = self.folder / "first", self.folder / "elsewhere/second"
        shutil.copytree(SETUP, self.first / "setup")
        (self.first / "part").mkdir()
        (self.first / "system").mkdir()
        (self.first / "CMakeLists.txt").write_text(PROJECT)

    def test_a_cached_precompiled_header_brings_no_path_of_its_checkout(self):
        (self.first / "system/library.h").write_text("inline const char* where() { return __FILE__; }\n")
        (self.first / "part/shared.h").write_text("#include <library.h>\n")
        (self.first / "part/one.cpp").write_text("const char* one() { return where(); }\n")
        self.build(self.first)
        shutil.copytree(self.first, self.second, ignore=shutil.ignore_patterns("build"))
        (self.second / "part/one.cpp").write_text("const char* other() { return where(); }\n")
        self.assertEqual(self.build(self.second), (1, 1))
        library = (self.second / "build/libsmall.a").read_bytes()
        self.assertIn(b"/usr/include/library.h", library)
        self.assertNotIn(bytes(self.folder), library)

    def test_a_copy_hits_after_a_precompiled_header_was_edited(self):
        first, second = self.first, self.second
        for name in "one", "two":
            (first / f"part/{name}.cpp").write_text(f"int {name}() {{ return kValue; }}\n")
        for value in 1, 2:
            (first / "part/shared.h").write_text(f"constexpr int kValue = {value};\n")
            self.assertEqual(self.build(first), (0, 2))
        shutil.copytree(first, second, ignore=shutil.ignore_patterns("build"))
        self.assertEqual(self.build(second), (2, 0))


if __name__ == "__main__":
    unittest.main()
