"""The real `rondo` on a display of its own, with an empty home folder and real mouse and keyboard events.

window_probe.cpp says what is on the screen. Any warning or error message fails the journey.
With RONDO_SCREENSHOTS=FOLDER, the journeys save their screenshots there.
"""
import contextlib
import functools
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from PIL import ImageGrab

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).resolve()
PATIENCE = 120
CORNER = 1365, 767
# Windows have no frames. With mouse bindings, Openbox would hold back each click, and a later key could overtake it.
OPENBOX_CONFIG = """<openbox_config xmlns="http://openbox.org/3.4/rc"><mouse/>
<applications><application class="*"><decor>no</decor></application></applications></openbox_config>"""

parse_once = functools.lru_cache(maxsize=1)(json.loads)  # A frame is read many times.


class Journey(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.home, self.probe = self.folder / "home", self.folder / "probe.json"
        self.home.mkdir()
        self.expected_problems = []
        # A key must not repeat when a busy machine delays its release.
        display = self.spawn(["Xvfb", "-displayfd", "1", "-screen", "0", "1366x768x24", "-nolisten", "tcp", "-noreset",
                              "-ardelay", "60000"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith(("XDG_", "QT_", "WAYLAND_"))}
        self.environment.update(HOME=str(self.home), XDG_RUNTIME_DIR=str(self.folder), DISPLAY=f":{int(display.stdout.readline())}")
        # For a letter without a key, xdotool changes the keymap and restores it at once, often before the window has read it.
        subprocess.run(["setxkbmap", "us", "-variant", "altgr-intl"], env=self.environment, check=True)

    def spawn(self, command, **options):
        process = subprocess.Popen(command, start_new_session=True, **options)
        self.addCleanup(self.end, process)
        return process

    def end(self, process):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        process.communicate()

    def start(self, shows="Run a first example"):
        # LD_PRELOAD cannot name a path with spaces.
        probe = {"LD_LIBRARY_PATH": str(BUILD / "tests"), "LD_PRELOAD": "libwindow_probe.so", "RONDO_PROBE": str(self.probe)}
        self.rondo = self.spawn([BUILD / "app/rondo"], cwd=self.home, env={**self.environment, **probe})
        self.find(shows)
        self.focus("Rondo")

    def focus(self, title):
        """There is no window manager to do it."""
        self.xdotool("search", "--sync", "--onlyvisible", "--name", title, "windowfocus")

    def state(self):
        self.assertIsNone(self.rondo.poll(), "the window has ended")
        state = parse_once(self.probe.read_bytes()) if self.probe.exists() else {"frame": 0, "widgets": [], "problems": [], "speeds": []}
        patterns = [each if isinstance(each, re.Pattern) else re.escape(each) for each in self.expected_problems]
        self.assertEqual([problem for problem in state["problems"] if not any(re.fullmatch(each, problem) for each in patterns)], [])
        return state

    def until(self, condition, what):
        deadline = time.monotonic() + PATIENCE
        while not (result := condition()):
            if time.monotonic() > deadline:
                self.fail(f"{what} did not happen; the screen has {[each['text'] for each in self.widgets('.+')]}")
            time.sleep(0.03)
        return result

    def widgets(self, text=".*", path=""):
        """Those whose text or accessible description matches, in a place whose classes and object names contain `path`."""
        return [each for each in self.state()["widgets"] if re.search(path, each["path"])
                and any(re.fullmatch(text, each.get(key, ""), re.DOTALL) for key in ("text", "accessibleDescription"))]

    def find(self, text=".*", path=""):
        return self.until(lambda: [each for each in self.widgets(text, path) if each["enabled"]], f"{path} {text}")[0]

    def xdotool(self, *arguments):
        """Returns once the window has had time to handle the events."""
        subprocess.run(["xdotool", *map(str, arguments)], env=self.environment, check=True, timeout=PATIENCE)
        self.await_frames(2)

    def await_frames(self, count):
        frame = self.state()["frame"]
        self.until(lambda: self.state()["frame"] >= frame + count, "a new frame")

    def point(self, widget, across=0.5):
        x, y, width, height = widget["box"]
        self.assertGreater(width * height, 0, f"{widget} is out of sight")
        return "mousemove", round(x + across * width), y + height // 2

    def click(self, text, path=""):
        def in_sight():
            widget = self.find(text, path)
            return all(widget["box"][2:]) and widget
        self.xdotool(*self.point(self.until(in_sight, f"the appearance of {path} {text}")), "click", 1)

    def choose(self, menu, *entries):
        """Qt ignores a click in a menu unless it has seen the pointer travel there, so the pointer starts in a corner."""
        self.xdotool("mousemove", *CORNER)
        self.xdotool("key", f"alt+{menu}")
        for entry in entries:
            self.click(entry, "QAction")

    def fill(self, path, text):
        self.click(".*", path)
        self.xdotool("key", "ctrl+a", "type", "--", text)

    def choose_file(self, dialog, file):
        def is_typed():
            """At this speed, Qt's dialog sometimes replaces the path by the file's name."""
            self.xdotool("key", "ctrl+a")
            self.xdotool("type", "--delay", 2, file)
            return self.widgets(re.escape(str(file)), "QFileDialog.*QLineEdit")
        self.focus(dialog)
        self.until(is_typed, f"the typing of {file}")
        self.xdotool("key", "Return")
        self.focus("Rondo")

    def open_example(self, words, question):
        self.xdotool("key", "ctrl+k", "ctrl+a")
        self.xdotool("type", words)
        self.click(re.escape(question), "/Card$")
        self.find(re.escape(question), "exampleQuestion")

    def make_endless(self):
        """Only Stop can then end a run, so it cannot finish before a click that is meant for it."""
        def field_in_sight():
            self.xdotool("mousemove", 30, 400, "click", "--repeat", 3, "--delay", 10, 5)
            return [each for each in self.widgets(r"[\d,]+") if each.get("accessibleName") in ("Steps", "Rounds") and each["box"][3] > 20]
        self.click("Optimiser", "SummaryRow")
        self.xdotool(*self.point(self.until(field_in_sight, "scrolling to Steps")[0]), "click", 1)
        self.xdotool("key", "ctrl+a", "type", 1_000_000)
        self.xdotool("key", "Return")
        self.click(".*", "formBack")

    def screenshot(self, name, moves_mouse=True):
        """Waits for animations with the mouse in a corner, where it opens no tooltip."""
        if folder := os.environ.get("RONDO_SCREENSHOTS"):
            if moves_mouse:
                self.xdotool("mousemove", *CORNER)
            time.sleep(1)
            ImageGrab.grab(xdisplay=self.environment["DISPLAY"]).save(Path(folder) / f"{name}.png")

    def recordings(self):
        return sorted(self.home.rglob("*.rondo"))

    def replay(self, recording):
        return json.loads(subprocess.run([BUILD / "app/rondo-cli", "replay", recording, "--json"], check=True, capture_output=True).stdout)


class ManagedJourney(Journey):
    """Nothing here sets the focus: a window has it only if the window manager and the program give it."""

    def setUp(self):
        super().setUp()
        (self.folder / "rc.xml").write_text(OPENBOX_CONFIG)
        ready = self.folder / "managed"
        self.spawn(["openbox", "--config-file", self.folder / "rc.xml", "--startup", f"touch {ready}"],
                   env=self.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.until(ready.exists, "the start of the window manager")

    def focus(self, title):
        self.until(self.focused, "the focus")

    def xdotool(self, *arguments):
        if arguments[0] in ("key", "type"):  # A key is lost between the end of a dialog and the return of the focus.
            self.until(lambda: self.state()["active"], "the focus")
        super().xdotool(*arguments)

    def focused(self, path=""):
        return [each for each in self.widgets(path=path) if each.get("focus")]

    def expect(self, dialog, focus, enter):
        """`focus` is in the path or text of the focused widget. `enter` is the default button, if there is one."""
        widget = self.until(lambda: self.focused(dialog), f"the focus in {dialog}")[-1]
        self.assertRegex(f"{widget['path']} {widget['text']}", focus)
        self.assertEqual([each["text"] for each in self.widgets(path=dialog) if each.get("default")], [enter] if enter else [])

    def leave(self, dialog, key="Return"):
        self.xdotool("key", key)
        self.until(lambda: not self.widgets(path=dialog), f"the end of {dialog}")
        self.until(lambda: self.focused("MainWindow"), "the return of the focus")

    def open_file(self, file):
        self.until(lambda: self.focused("QFileDialog.*QLineEdit"), "the focus in the file's name")
        self.xdotool("type", "--delay", 2, file)
        self.xdotool("key", "Return")
