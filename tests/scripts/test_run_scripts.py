"""app/run and tests/run with stand-ins for the build, the programs and CTest."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Scripts(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with space ")))
        self.stand_in("app/prepare", 'echo "prepare $*"')
        for script in "app/run", "app/container/run", "tests/run":
            self.stand_in(script, "")
            shutil.copy(ROOT / script, self.root / script)

    def stand_in(self, name, body):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(f"#!/bin/bash\n{body}\n")
        (self.root / name).chmod(0o755)

    def call(self, script, *arguments, code=0, **environment):
        done = subprocess.run([self.root / script, *arguments], env={"PATH": f"{self.root}/bin:{os.defpath}", **environment},
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stderr)
        self.errors = done.stderr
        return done.stdout.replace(f"{self.root}/", "").splitlines()


class AppRun(Scripts):
    def setUp(self):
        super().setUp()
        self.stand_in("build/app/rondo",
                      '[ "$1" != --try-display ] || { echo "Cannot open it."; [ "$DISPLAY" != :9 ]; exit; }; echo "rondo $*"')
        self.stand_in("build/app/rondo-cli", '[ "$1" != predict ] || [ "$2" = ring ] && echo "rondo-cli $*"')

    def test_without_a_display_the_window_is_not_built(self):
        (self.root / "build/app/rondo").unlink()
        cases = ([], "run resources/runs/welcome.json"), (["ring", "--start"], "run ring"), (["a.rondo"], "replay a.rondo")
        for arguments, command in cases:
            self.assertEqual(self.call("app/run", *arguments, DISPLAY=""), ["prepare rondo-cli", f"rondo-cli {command}"])
            self.assertIn("no display", self.errors)
            self.assertIn("app/run --browser", self.errors)

    def test_only_the_browser_option_installs_its_packages_and_it_prints_nothing_else(self):
        self.assertEqual(self.call("app/run", "ring", "--browser", "--port", "7000"), ["rondo ring --browser --port 7000"])
        self.assertEqual(self.errors.splitlines(), ["prepare rondo rondo-cli", "prepare --browser"])

    def test_gpu_trainer_is_built_on_request_and_then_kept_up_to_date(self):
        self.stand_in("bin/python3", 'echo "python3 $*"; exit "${FAILS-0}"')
        started = ["prepare rondo rondo-cli", "rondo ring"]
        self.assertEqual(self.call("app/run", "--gpu", "ring", DISPLAY=":0"), started)
        self.assertIn("gpu_trainer.py", self.errors)
        self.assertEqual(self.call("app/run", "--gpu", DISPLAY=":0", FAILS="1", code=1), [])
        self.call("app/run", DISPLAY=":0")
        self.assertNotIn("gpu_trainer.py", self.errors)
        self.stand_in("build/gpu/rondo-gpu-trainer", "")
        self.assertEqual(self.call("app/run", "ring", DISPLAY=":0", FAILS="1"), started)
        self.assertRegex(self.errors, "(?s)gpu_trainer.py.*without the GPU trainer")

    def test_a_display_or_a_platform_gets_the_window(self):
        for environment in {"DISPLAY": ":0"}, {"WAYLAND_DISPLAY": "wayland-0"}, {"QT_QPA_PLATFORM": "vnc"}:
            self.assertEqual(self.call("app/run", "ring", **environment), ["prepare rondo rondo-cli", "rondo ring"])

    def test_options_of_the_window_get_it_without_a_display(self):
        for options in "ring --screenshot out", "--screenshot=out", "a.rondo --export-html a.html", "--export-course out", "--help":
            self.assertEqual(self.call("app/run", *options.split()), ["prepare rondo rondo-cli", f"rondo {options}"])

    def test_a_display_that_cannot_be_opened_falls_back_to_the_terminal(self):
        self.assertEqual(self.call("app/run", "ring", DISPLAY=":9")[-1], "rondo-cli run ring")
        self.assertIn("Cannot open it.", self.errors)


class ContainerRun(Scripts):
    def setUp(self):
        super().setUp()
        self.stand_in("bin/id", "echo 501")
        shutil.copy(ROOT / ".dockerignore", self.root)
        for name in "CMakeLists.txt", "CMakePresets.json", "LICENSE", "engine/a.cpp", "net/a.cpp", "resources/a b.md", "ui/a.cpp":
            self.stand_in(name, "")

    def start(self, engine, *options, code=0, memory=8 << 30, offline=""):
        """Returns the options of the engine's run command."""
        field = ".Host.MemTotal" if engine == "podman" else ".MemTotal"
        self.stand_in(f"bin/{engine}", f"""case "$*" in
            --version) echo "{engine} version";;
            "info --format {{{{{field}}}}}") echo {memory};;
            "image inspect "*) cut -d = -f 2 ~/label;;
            "build "*) [ -z "{offline}" ] && echo "$5" >~/label && echo "has built";;
            "run "*) printf "%s\\n" "$@";;
            esac""")
        return self.call("app/container/run", *options, code=code, HOME=str(self.root), RONDO_ENGINE=engine)

    def builds(self):
        self.assertTrue(self.start("docker"))
        return "has built" in self.errors

    def values(self, words, option):
        return [value for name, value in zip(words, words[1:]) if name == option]

    def test_only_the_window_is_published_and_only_on_loopback(self):
        for engine, namespace in ("docker", []), ("podman", ["keep-id"]):
            words = self.start(engine)
            self.assertEqual([self.values(words, option) for option in ("--publish", "--user", "--volume", "--userns")],
                             [["127.0.0.1:6080:6080"], ["501:501"], ["Rondo:/home/rondo"], namespace])
            self.assertTrue((self.root / "Rondo").is_dir())

    def test_a_class_gets_its_port_and_the_laptops_address(self):
        words = self.start("docker", "--class", "192.0.2.5", "--port", "7000", "--", "welcome")
        self.assertEqual(self.values(words, "--publish"), ["7077:7077", "127.0.0.1:7000:7000"])
        self.assertIn("RONDO_ADVERTISE=192.0.2.5", self.values(words, "--env"))
        self.assertEqual(words[-4:], ["--browser", "--port", "7000", "welcome"])

    def test_it_builds_only_after_a_change_of_the_sources(self):
        self.assertEqual([self.builds(), self.builds()], [True, False])
        for name in "README.md", "tests/a.py", "ui/.DS_Store", "resources/__pycache__/a.pyc", "ui/a.cpp":  # the last with the same bytes
            self.stand_in(name, "")
            self.assertFalse(self.builds(), name)
        for change in (lambda: self.stand_in("resources/a b.md", "edited"), lambda: self.stand_in("app/container/Containerfile", ""),
                       lambda: (self.root / "ui/a.cpp").rename(self.root / "ui/b.cpp"), (self.root / "net/a.cpp").unlink):
            change()
            self.assertEqual([self.builds(), self.builds()], [True, False])

    def test_offline_it_starts_the_image_that_it_has_and_says_if_that_is_older(self):
        self.assertEqual(self.start("docker", offline="yes", code=2), [])
        self.builds()
        self.assertTrue(self.start("docker", "--port", "7000", offline="yes"))
        self.assertNotIn("EARLIER", self.errors)
        self.stand_in("ui/a.cpp", "edited")
        self.assertTrue(self.start("docker", offline="yes"))
        self.assertIn("EARLIER", self.errors)

    def test_too_little_memory_stops_a_build_but_not_a_start(self):
        for engine, remedy in ("podman", "podman machine set --memory 4096"), ("docker", "Settings → Resources"):
            self.assertEqual(self.start(engine, memory=2050000000, code=2), [])
            self.assertRegex(self.errors, f"(?s){engine} has 2.0 GB.*{remedy}")
            self.assertNotIn("has built", self.errors)
        self.builds()
        self.assertTrue(self.start("podman", memory=2050000000))
        self.assertNotIn("GB", self.errors)

    def test_wrong_options_start_nothing(self):
        for options in "--class", "--class --port 7000", "--port 80", "--port 7077", "--port 0.0.0.0:7000", "--folder a:b", "welcome":
            self.assertEqual(self.start("docker", *options.split(), code=2), [])


def stalls_are_allowed():
    return subprocess.run([sys.executable, ROOT / "tests/support/stall.py", "1", "sh", "-c", "sleep 1; :"],
                          capture_output=True).returncode == 0


class TestsRun(Scripts):
    def setUp(self):
        super().setUp()
        (self.root / "build").mkdir()
        self.stand_in("app/prepare", 'echo "build on $(nproc)"')
        self.stand_in("bin/xvfb-run", 'exec "${@:4}"')
        self.stand_in("bin/ctest", 'echo "ctest on $(nproc): $*"')

    def test_one_core_pins_the_tests_but_not_the_build(self):
        build, _, tests = self.call("tests/run", "--prepared", "--one-core", "-R", "net")
        self.assertEqual(build, f"build on {len(os.sched_getaffinity(0))}")
        self.assertEqual(tests, "ctest on 1: -j 2 --output-on-failure --no-tests=error -R net")

    def test_stalls_hold_up_the_tests_processes_but_leave_their_own_stops_alone(self):
        (self.root / "tests/support").symlink_to(ROOT / "tests/support")
        self.stand_in("bin/ctest", 'sleep 600 & stopped=$!; kill -STOP $stopped; sleep 600 & other=$!\n'
                                   'for each in $stopped $other; do until grep -q "tracing stop" /proc/$each/status; do :; done; done\n'
                                   'while grep -q "tracing stop" /proc/$stopped/status; do :; done\n'
                                   'until grep -q "(stopped)" /proc/$stopped/status; do :; done; kill -KILL $stopped $other; exit 8')
        if not stalls_are_allowed():
            self.skipTest("this system forbids ptrace")
        self.assertIn("seed 7", self.call("tests/run", "--prepared", "--stalled", "7", "-R", "net", code=8)[2])

    def test_four_busy_loops_last_as_long_as_the_tests(self):
        self.stand_in("bin/ctest", 'until [ "$(pgrep -cf "^busy-loop .* $PWD$")" = 4 ]; do sleep 0.05; done; '
                                   'pgrep -f "^busy-loop .* $PWD$"; exit 8')
        loops = self.call("tests/run", "--prepared", "--busy", code=8)[2:]
        self.assertEqual(len(loops), 4)
        # They hold the pipe of standard error, so the call has waited for their end.
        self.assertEqual(subprocess.run(["pgrep", "-f", f"^busy-loop .* {self.root}/build$"]).returncode, 1)


if __name__ == "__main__":
    unittest.main()
