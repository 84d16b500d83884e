""".ci/run with stand-ins for its checks."""
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LONG_SUCCESS = "seq 5000; echo all tests passed"


class CiRun(unittest.TestCase):
    def run_with(self, scripts):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        checks = {"app/prepare": "", ".ci/style": "", ".ci/presets": "", "tests/run": LONG_SUCCESS, "build/build.ninja": ""}
        for name, body in {**checks, **scripts}.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(f"#!/bin/sh\n{body}\n")
            (root / name).chmod(0o755)
        shutil.copy(ROOT / ".ci/run", root / ".ci/run")
        done = subprocess.run([root / ".ci/run"], capture_output=True, text=True)
        return done.returncode, done.stdout

    def test_success_ends_with_the_tests(self):
        code, output = self.run_with({})
        self.assertEqual((code, output.splitlines()[-1]), (0, "all tests passed"))

    def test_a_finding_is_repeated_after_the_tests(self):
        code, output = self.run_with({".ci/style": "echo a.h:3: use nullptr >&2; exit 1"})
        self.assertEqual(code, 1)
        ending = output.split("all tests passed")[1]
        self.assertIn("FAILED: .ci/style", ending)
        self.assertIn("a.h:3: use nullptr", ending)

    def test_every_failed_check_is_named(self):
        code, output = self.run_with({".ci/presets": "exit 1", "tests/run": "echo tst_ring failed; exit 8"})
        self.assertEqual(code, 8)
        self.assertRegex(output, r"(?s)FAILED: .ci/presets.*FAILED: tests/run.*tst_ring failed\n$")

    def test_a_failed_installation_ends_the_run(self):
        code, output = self.run_with({"app/prepare": "echo no such package; exit 3"})
        self.assertEqual((code, output.splitlines()[-1]), (3, "no such package"))
        self.assertNotIn("all tests passed", output)


if __name__ == "__main__":
    unittest.main()
