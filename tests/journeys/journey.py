"""The real `rondo` on a display of its own, with an empty home folder.

The probe in probe/ says what is on the screen, delivers the input, and replies once the window has settled.
Any warning or error message fails the journey.
With RONDO_SCREENSHOTS=FOLDER, the journeys save their screenshots there.
"""
import contextlib
import functools
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from PIL import ImageGrab

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).resolve()
PATIENCE = 300  # It only ends a journey that hangs.
CORNER = 1365, 767
# Windows have no frames. With mouse bindings, Openbox would hold back each click, and a later key could overtake it.
OPENBOX_CONFIG = """<openbox_config xmlns="http://openbox.org/3.4/rc"><mouse/>
<applications><application class="*"><decor>no</decor></application></applications></openbox_config>"""

parse_once = functools.lru_cache(maxsize=1)(json.loads)  # A frame is read many times.
QT_BUTTONS = {1: 1, 3: 2}  # by their numbers in X
QT_KEYS = {"Next": "PgDown", "Prior": "PgUp", "Escape": "Esc", "period": "."}
WHEEL_DOWN = 5


def actions_of(words):
    """Translates xdotool's commands into the probe's actions."""
    words, is_key = list(words), False
    while words:
        match words.pop(0):
            case "mousemove":
                yield {"move": [words.pop(0), words.pop(0)]}
            case "click" if words[0] == WHEEL_DOWN:
                words.pop(0)
                yield {"wheel": -1}
            case "click" | "mousedown" | "mouseup" as command:
                button = QT_BUTTONS[words.pop(0)]
                yield from ({edge: button} for edge, other in (("press", "mouseup"), ("release", "mousedown")) if command != other)
            case "type":
                yield {"type": str(words.pop())}
                return
            case "key":
                is_key = True
            case key:
                assert is_key, f"{key} is no command"
                yield {"key": "+".join(QT_KEYS.get(part, part) for part in key.split("+"))}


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
        self.request()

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

    def request(self, *actions):
        """Returns once the window has handled the actions and settled. False if the target of one was not there."""
        with socket.socket(socket.AF_UNIX) as probe:
            probe.settimeout(PATIENCE)
            probe.connect(f"{self.probe}.socket")
            probe.sendall(json.dumps(actions).encode())
            probe.shutdown(socket.SHUT_WR)
            try:
                reply = probe.recv(100)
            except TimeoutError:
                self.fail(f"the window did not settle after {actions}; it waits for {self.state()['pending']}")
        return reply == b"settled"

    def send(self, *words):
        """Takes xdotool's commands for the mouse and the keyboard."""
        self.assertTrue(self.request(*actions_of(words)), "the window has ended")

    def tries_click(self, widget, across=0.5, button=1):
        """The probe aims when it clicks, so it hits a widget that has moved. False if that is gone, disabled or has another text."""
        return self.request({"aim": {"id": widget["id"], "text": widget["text"]}, "across": across}, *actions_of(["click", button]))

    def click_on(self, widget, across=0.5, button=1):
        self.assertTrue(self.tries_click(widget, across, button), f"{widget} cannot be clicked")

    def point(self, widget, across=0.5):
        x, y, width, height = widget["box"]
        self.assertGreater(width * height, 0, f"{widget} is out of sight")
        return "mousemove", round(x + across * width), y + height // 2

    def click(self, text, path=""):
        def is_clicked():
            widget = self.find(text, path)
            return all(widget["box"][2:]) and self.tries_click(widget)
        self.until(is_clicked, f"the click on {path} {text}")

    def choose(self, menu, *entries):
        """Qt ignores a click in a menu unless it has seen the pointer travel there, so the pointer starts in a corner."""
        self.send("mousemove", *CORNER)
        self.send("key", f"alt+{menu}")
        for entry in entries:
            self.click(entry, "QAction")

    def fill(self, path, text):
        self.click(".*", path)
        self.send("key", "ctrl+a", "type", "--", text)

    def choose_file(self, title, file):
        self.until(lambda: any(re.match(title, each["title"]) for each in self.widgets(path="^/QFileDialog[^/]*$")), f"the dialog {title}")
        self.assertTrue(self.request({"file": str(file)}))
        self.send("key", "Return")

    def open_example(self, words, question):
        self.send("key", "ctrl+k", "ctrl+a")
        self.send("type", words)
        self.click(re.escape(question), "/Card$")
        self.find(re.escape(question), "exampleQuestion")

    def pause_after(self, steps):
        """The next run that starts or resumes will pause when it has completed this many steps or rounds."""
        self.request({"set": "pauseAfter", "of": "rondo::ui::RunController", "to": steps})

    def run_to(self, steps, button="Run"):
        self.pause_after(steps)
        self.click(button, "TopBar")
        self.await_pause(steps)

    def await_pause(self, steps):
        self.find(rf"Paused.*(step|round) {steps}\b.*", "TopBar")
        self.request()

    def make_endless(self):
        """For a run that must go on while something takes an unknown number of steps, such as the start of a worker."""
        def field_in_sight():
            self.send("mousemove", 30, 400, *3 * ("click", WHEEL_DOWN))
            return [each for each in self.widgets(r"[\d,]+") if each.get("accessibleName") in ("Steps", "Rounds") and each["box"][3] > 20]
        self.click("Optimiser", "SummaryRow")
        self.click_on(self.until(field_in_sight, "scrolling to Steps")[0])
        self.send("key", "ctrl+a", "type", 1_000_000)
        self.send("key", "Return")
        self.click(".*", "formBack")

    def screenshot(self, name, moves_mouse=True):
        """Waits for animations with the mouse in a corner, where it opens no tooltip."""
        if folder := os.environ.get("RONDO_SCREENSHOTS"):
            if moves_mouse:
                self.send("mousemove", *CORNER)
            time.sleep(1)
            ImageGrab.grab(xdisplay=self.environment["DISPLAY"]).save(Path(folder) / f"{name}.png")

    def recordings(self):
        return sorted(self.home.rglob("*.rondo"))

    def replay(self, recording):
        return json.loads(subprocess.run([BUILD / "app/rondo-cli", "replay", recording, "--json"], check=True, capture_output=True).stdout)


class RealInputJourney(Journey):
    """Only input that comes through the X server finds a window that a grab has locked. Subclasses say how to `send` it."""

    def tries_click(self, widget, across=0.5, button=1):
        """Real input cannot follow a widget, so it is aimed at the settled window."""
        self.request()
        for now in self.widgets():
            if (now["id"], now["text"]) == (widget["id"], widget["text"]) and now["enabled"] and all(now["box"][2:]):
                self.send(*self.point(now, across), "click", button)
                return True
        return False


class ManagedJourney(RealInputJourney):
    """Nothing here sets the focus: a window has it only if the window manager and the program give it."""

    def setUp(self):
        super().setUp()
        # For a letter without a key, xdotool changes the keymap and restores it at once, often before the window has read it.
        subprocess.run(["setxkbmap", "us", "-variant", "altgr-intl"], env=self.environment, check=True)
        (self.folder / "rc.xml").write_text(OPENBOX_CONFIG)
        ready = self.folder / "managed"
        self.spawn(["openbox", "--config-file", self.folder / "rc.xml", "--startup", f"touch {ready}"],
                   env=self.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.until(ready.exists, "the start of the window manager")

    def start(self, shows="Run a first example"):
        super().start(shows)
        self.until(self.focused, "the focus")

    def send(self, *words):
        if words[0] in ("key", "type"):  # A key is lost between the end of a dialog and the return of the focus.
            self.until(lambda: self.state()["active"], "the focus")
        subprocess.run(["xdotool", *map(str, words)], env=self.environment, check=True, timeout=PATIENCE)
        self.assertTrue(self.request({"sync": True}), "the window has ended")

    def focused(self, path=""):
        return [each for each in self.widgets(path=path) if each.get("focus")]

    def expect(self, dialog, focus, enter):
        """`focus` is in the path or text of the focused widget. `enter` is the default button, if there is one."""
        widget = self.until(lambda: self.focused(dialog), f"the focus in {dialog}")[-1]
        self.assertRegex(f"{widget['path']} {widget['text']}", focus)
        self.assertEqual([each["text"] for each in self.widgets(path=dialog) if each.get("default")], [enter] if enter else [])

    def leave(self, dialog, key="Return"):
        self.send("key", key)
        self.until(lambda: not self.widgets(path=dialog), f"the end of {dialog}")
        self.until(lambda: self.focused("MainWindow"), "the return of the focus")

    def open_file(self, file):
        self.until(lambda: self.focused("QFileDialog.*QLineEdit"), "the focus in the file's name")
        self.assertTrue(self.request({"file": str(file)}))
        self.send("key", "Return")
