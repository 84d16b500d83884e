""".ci/style in a small repository of its own, with the real tools."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = all(map(shutil.which, ["git", "clang-format-22", "flake8", "clang-tidy-22", "mypy", "shellcheck", "eslint", "tsc", "tidy"]))
FINDING = "inline int* {}() {{\n    return 0;\n}}\n"  # modernize-use-nullptr


@unittest.skipUnless(TOOLS, "the linters are not installed; .ci/run installs them")
class Style(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.cache = self.enterContext(tempfile.TemporaryDirectory())
        for file in (".ci/style", ".clang-tidy", ".clang-format", ".flake8", ".gitignore"):
            self.write(file, (ROOT / file).read_text())
        source = self.root / "engine/core/old.cpp"
        self.write("build/compile_commands.json", json.dumps(
            [{"file": str(source), "command": f"/usr/bin/c++ -I{self.root} -std=c++23 -o CMakeFiles/engine.dir/old.o -c {source}"}]))
        self.write("engine/core/old.cpp", FINDING.format("old"))
        self.git("init", "-b", "main")
        self.commit("CMakeLists.txt", "project(rondo VERSION 0.1.0)\n")
        self.commit("CMakeLists.txt", "project(rondo VERSION 0.2.0)\n")

    def git(self, *arguments, **environment):
        subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@rondo.invalid", *arguments], cwd=self.root,
                       check=True, capture_output=True, env={**os.environ, **environment})

    def write(self, file, text):
        (self.root / file).parent.mkdir(parents=True, exist_ok=True)
        (self.root / file).write_text(text)

    def commit(self, file, text, **environment):
        self.write(file, text)
        self.git("add", ".")
        self.git("commit", "-m", file, **environment)

    def check(self, code, *arguments):
        result = subprocess.run([sys.executable, self.root / ".ci/style", *arguments], capture_output=True, text=True,
                                env={**os.environ, "PATH": f"{self.root}/build/bin:{os.environ['PATH']}", "XDG_CACHE_HOME": self.cache})
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout

    def test_only_new_lines_count_also_without_an_upstream(self):
        self.check(0)
        self.commit("engine/core/old.cpp", FINDING.format("old") + FINDING.format("added"))
        output = self.check(1)
        self.assertIn("engine/core/old.cpp:5:", output)
        self.assertNotIn("engine/core/old.cpp:2:", output)

    def test_nested_conditionals_and_layout_count_on_new_lines(self):
        self.commit("engine/core/old.cpp", "int  old();\n")
        self.write("engine/core/old.cpp", "int  old();\nint sign(int x) {\n    return x < 0 ? -1 : x > 0 ? 1 : 0;\n}\n")
        output = self.check(1, self.root / "build", "HEAD")
        self.assertIn("nested-conditional-operator", output)
        self.assertNotIn("clang-format", output)
        self.write("engine/core/old.cpp", "int  old();\nint  added();\n")
        self.assertIn("clang-format would change it", self.check(1, self.root / "build", "HEAD"))

    def test_a_branch_is_checked_from_where_it_left_its_upstream(self):
        self.commit("engine/core/landed.h", FINDING.format("landed"))
        self.git("checkout", "-b", "work", "--track", "main")
        self.commit("notes.txt", "Nothing to check.\n")
        self.check(0)

    def test_a_fresh_clone_checks_its_last_day_and_the_nightly_run_the_whole_version(self):
        for name, date in (("earlier", "2090-01-01T12:00"), ("morning", "2090-01-03T08:00"), ("evening", "2090-01-03T20:00")):
            self.commit(f"engine/core/{name}.h", FINDING.format(name), GIT_COMMITTER_DATE=f"{date}:00Z")
        output = self.check(1)
        self.assertIn("morning.h:2:", output)
        self.assertIn("evening.h:2:", output)
        self.assertNotIn("earlier.h", output)
        self.assertIn("earlier.h:2:", self.check(1, self.root / "build", "version"))

    def test_a_file_with_only_new_includes_is_not_tidied(self):
        self.write("build/bin/clang-tidy-22", "#!/bin/sh\nexit 139\n")
        (self.root / "build/bin/clang-tidy-22").chmod(0o755)
        self.write("engine/core/empty.h", "// Declares nothing.\n")
        self.commit("engine/core/old.cpp", '#include "engine/core/empty.h"\n\n' + FINDING.format("old"))
        self.check(0)

    def test_headers_without_sources_beside_them_are_checked(self):
        headers = ["engine/algorithms/ports/port.h", "tests/support/runs/helper.h"]
        for number, header in enumerate(headers):
            self.write(header, FINDING.format(f"function{number}"))
        output = self.check(1)
        for header in headers:
            self.assertIn(f"{header}:2:", output)

    def tidies(self, version="14"):
        """True if a clean check runs clang-tidy on any file."""
        self.write("build/bin/clang-tidy-22", f'#!/bin/sh\n[ "$1" = --version ] && exec echo {version}\n'
                                              f'touch build/tidied\nexec {shutil.which("clang-tidy-22")} "$@"\n')
        (self.root / "build/bin/clang-tidy-22").chmod(0o755)
        (self.root / "build/tidied").unlink(missing_ok=True)
        self.check(0)
        return (self.root / "build/tidied").exists()

    def test_a_clean_result_holds_in_another_folder_until_the_tool_or_its_configuration_changes(self):
        self.commit("engine/core/new.h", "int fine();\n")
        self.assertTrue(self.tidies())
        first, self.root = self.root, Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(first, self.root, dirs_exist_ok=True)
        self.write("build/compile_commands.json", (first / "build/compile_commands.json").read_text().replace(str(first), str(self.root)))
        self.assertFalse(self.tidies())
        self.assertTrue(self.tidies(version="15"))
        self.write(".clang-tidy", (ROOT / ".clang-tidy").read_text() + "# changed\n")
        self.assertTrue(self.tidies())

    def test_a_header_that_changes_is_checked_again_and_so_are_its_users(self):
        self.write("engine/core/inner.h", "#pragma once\nusing Handle = int;\n")
        self.write("engine/core/outer.h", '#include "engine/core/inner.h"\n')
        self.write("engine/core/user.h", '#include "engine/core/outer.h"\ninline Handle none() {\n    return 0;\n}\n')
        self.check(0)
        self.write("engine/core/inner.h", "#pragma once\nusing Handle = int*;\n" + FINDING.format("planted"))
        for _ in range(2):
            output = self.check(1)
            self.assertIn("inner.h:4:", output)
            self.assertIn("user.h:3:", output)

    def test_a_remembered_finding_counts_once_its_line_is_new(self):
        self.commit("engine/core/new.h", FINDING.format("earlier"))
        self.commit("engine/core/new.h", FINDING.format("earlier") + "int fine();\n")
        self.check(0, self.root / "build", "HEAD^")
        self.assertIn("new.h:2:", self.check(1))

    def test_a_source_that_does_not_compile_fails(self):
        self.commit("engine/core/new.h", '#include "missing.h"\n')
        self.assertIn("missing.h", self.check(1))

    def test_a_crash_of_clang_tidy_fails(self):
        self.write("build/bin/clang-tidy-22", "#!/bin/sh\nexit 139\n")
        (self.root / "build/bin/clang-tidy-22").chmod(0o755)
        self.commit("engine/core/new.h", "int fine();\n")
        self.assertIn("139", self.check(1))

    def test_scripts_are_linted_and_outside_the_tests_type_checked(self):
        untyped = "def twice(x):\n    return 2 * x\n"
        self.commit("tests/helper.py", untyped)
        self.check(0)
        self.write("app/tool", "#!/usr/bin/env python3\n" + untyped)
        self.write("tests/unused.py", "import os\n")
        self.write("app/script", "#!/bin/sh\nrm $1\n")
        output = self.check(1)
        for expected in ("app/tool:2: error", "tests/unused.py:1:1: F401", "app/script:2:"):
            self.assertIn(expected, output)

    def test_web_pages_are_linted_and_type_checked(self):
        for file in ("resources/web/.eslintrc.json", "resources/web/tsconfig.json"):
            self.write(file, (ROOT / file).read_text())
        self.write("resources/web/page.js", 'document.body.innerHTML = "";\nMath.abs("one");\n')
        self.write("resources/web/index.html", "<!DOCTYPE html>\n<title>Page</title>\n<p><b>unclosed</i></p>\n")
        output = self.check(1)
        for expected in ("page.js:1:1: 'innerHTML'", "page.js:2:10: error TS", "index.html:3:"):
            self.assertIn(expected, output)


if __name__ == "__main__":
    unittest.main()
