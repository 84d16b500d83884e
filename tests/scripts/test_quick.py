"""tests/quick and the unity units in a small project of their own, with the real tools."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROJECT = {
    ".gitignore": "build\n",
    "CMakeLists.txt": f"""
        cmake_minimum_required(VERSION 4.4)
        project(small CXX)
        set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
        set(CMAKE_UNITY_BUILD ON)
        set(CMAKE_UNITY_BUILD_BATCH_SIZE 2)
        include("{ROOT}/app/setup/ccache.cmake")
        include_directories(.)
        file(GLOB_RECURSE sources CONFIGURE_DEPENDS engine/*.cpp)
        add_library(engine STATIC ${{sources}})
        target_precompile_headers(engine PRIVATE <engine/common.h>)
        include("{ROOT}/app/setup/unity_units.cmake")
        add_subdirectory(tests)
        rondo_write_unity_units(${{PROJECT_SOURCE_DIR}})
    """,
    "engine/common.h": "#pragma once\nconstexpr int kLast = 1;\n",
    "engine/a/last.cpp": '#include "engine/common.h"\nint last(const int* values) { return values[kLast]; }\n',
    "engine/b/one.cpp": "",
    "engine/b/two.cpp": "",
    "tests/CMakeLists.txt": """
        add_custom_command(OUTPUT moc/engine/tst_last.moc COMMAND touch moc/engine/tst_last.moc)
        add_custom_target(conformance_moc)
        add_executable(engine_tests tst_last.cpp tst_broken.cpp main.cpp moc/engine/tst_last.moc)
        target_link_libraries(engine_tests engine)
    """,
    "tests/main.cpp": "int test();\nint main() { return test(); }\n",
    "tests/tst_last.cpp": "int last(const int*);\nint test() { int values[]{3, 4}; return last(values) != 4; }\n",
    "tests/tst_broken.cpp": "#error Other tests must not be compiled.\n",
}


class Quick(unittest.TestCase):
    def setUp(self):
        self.cache = self.enterContext(tempfile.TemporaryDirectory())
        self.make_checkout()

    def make_checkout(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for file, text in PROJECT.items():
            (self.root / file).parent.mkdir(parents=True, exist_ok=True)
            (self.root / file).write_text(text)
        shutil.copy(ROOT / "tests/quick", self.root / "tests")
        self.call(0, "git", "init")
        self.call(0, "git", "add", ".")
        self.call(0, "git", "-c", "user.name=Test", "-c", "user.email=test@rondo.invalid", "commit", "-m", "Start")
        self.call(0, "cmake", "-B", "build", "-G", "Ninja")
        self.call(0, "ninja", "-C", "build", "engine")

    def call(self, code, *command):
        result = subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                env={**os.environ, "CCACHE_DIR": self.cache})
        self.assertEqual(result.returncode, code, result.stdout)
        return result.stdout

    def quick(self, code, *arguments):
        return self.call(code, sys.executable, "tests/quick", *arguments)

    def edit_header(self, old, new):
        (self.root / "engine/common.h").write_text(PROJECT["engine/common.h"].replace(old, new))

    def test_a_stale_precompiled_header_hides_no_error(self):
        self.assertIn("Sources checked: 0", self.quick(0))
        self.edit_header("kLast", "kRenamed")
        self.assertIn("engine/a/last.cpp:2:", self.quick(1))

    def test_a_new_source_is_checked_and_recompiles_one_unit(self):
        (self.root / "engine/a/added.cpp").write_text("int added() { return 0; }\n")
        self.assertIn("Sources checked: 1", self.quick(0))
        self.assertEqual(self.call(0, "ninja", "-C", "build", "engine").count("Building CXX"), 1)

    def test_a_checkout_in_another_folder_compiles_nothing_again(self):
        self.call(0, "ccache", "--zero-stats")
        self.make_checkout()
        counts = dict(line.split() for line in self.call(0, "ccache", "--print-stats").splitlines())
        self.assertEqual((counts["direct_cache_hit"], counts["cache_miss"]), ("3", "0"))
        self.edit_header("1", "0")
        self.assertNotIn("error", self.quick(1, "tst_last"))

    def test_a_test_is_built_alone_against_current_libraries(self):
        self.quick(0, "tst_last")
        self.edit_header("1", "0")
        self.assertNotIn("error", self.quick(1, "tst_last"))
        self.assertIn("no test named tst_lost", self.quick(1, "tst_lost"))

    def test_named_sources_are_sanitized(self):
        self.edit_header("1", "2")
        self.assertIn("stack-buffer-overflow", self.quick(1, "--sanitize", "tst_last", "engine/a/last.cpp"))
        self.assertIn("not part of this build", self.quick(1, "--sanitize", "tst_last", "engine/a/lost.cpp"))


if __name__ == "__main__":
    unittest.main()
