"""Exports pages with `rondo`, and uses them from local files as a student would."""
import base64
import csv
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import zlib
from pathlib import Path

from browser import Browser, Tab
from teacher import wait_for

BUILD = Path(sys.argv.pop(1)).resolve()
ROOT = Path(__file__).resolve().parents[2]
SIZES = {"phone": (380, 740), "laptop": (1366, 768)}


def run(program, *arguments, code=0):
    """Runs one of Rondo's programs without a display."""
    hidden = ("DISPLAY", "WAYLAND_DISPLAY", "QT_QPA_PLATFORM")
    environment = {name: value for name, value in os.environ.items() if name not in hidden} | {"RONDO_PYTHON": "/usr/bin/python3"}
    result = subprocess.run([BUILD / "app" / program, *map(str, arguments)], capture_output=True, text=True, env=environment)
    assert result.returncode == code, f"{arguments} exited with {result.returncode}: {result.stderr}"
    return result


def unpacked(page):
    """Everything that a page contains besides its scripts, as text."""
    return zlib.decompress(base64.b64decode(re.search(r'id="data" type="text/plain">([^<]*)', page.read_text())[1])).decode()


def gradebook(folder, *arguments):
    file = Path(folder).with_suffix(".csv")
    run("rondo-cli", "lesson", "grade", folder, "--csv", file, *arguments)
    with open(file, newline="", encoding="utf-8-sig") as table:
        return list(csv.DictReader(table))


class Reader(Tab):
    def visit(self, file):
        self.open(file.as_uri())
        self.loaded(file)

    def loaded(self, file):
        is_shown = f"location.href === {json.dumps(file.as_uri())} && !!document.querySelector('main > :not(#notice)')"
        wait_for(lambda: self.evaluate_while_loading(is_shown), f"the page {file.name}")

    def enter_frame(self):
        """Later calls apply to the page's only frame, which must cover it."""
        def frames():
            return self.call("Page.getFrameTree")["frameTree"].get("childFrames")

        wait_for(lambda: frames() and frames()[0]["frame"]["url"].endswith(".html"), "the frame")
        self.world = {"contextId": self.call("Page.createIsolatedWorld", frameId=frames()[0]["frame"]["id"])["executionContextId"]}
        wait_for(lambda: self.count("main > :not(#notice)"), "the framed page")

    def count(self, selector):
        return self.evaluate(f"document.querySelectorAll({json.dumps(selector)}).length")

    def text_of(self, selector):
        return self.evaluate(f"[...document.querySelectorAll({json.dumps(selector)})].map((one) => one.textContent).join('\\n')")

    def click(self, selector, index=0):
        point = self.point(selector, index, 0.5, 0.5)
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **point)

    def choose(self, label):
        labels = self.evaluate("[...document.querySelectorAll('button, a, summary')].map((one) => one.textContent)")
        self.click("button, a, summary", labels.index(label))

    def enter(self, selector, text):
        self.click(selector)
        self.evaluate("document.activeElement.select()")
        self.call("Input.insertText", text=text)

    def picture(self, index=0):
        """The SVG of a picture, without the prefixes of its clip paths."""
        return re.sub(r"\bp\d+c", "c", self.evaluate(f"document.querySelectorAll('.picture')[{index}].innerHTML"))

    def flaws(self):
        return self.evaluate("""[
            document.documentElement.scrollWidth > visualViewport.width + 1 && "the page scrolls sideways",
            document.querySelector("parsererror") && "a picture is malformed",
            /\\bundefined\\b|\\bNaN\\b|\\[object /.test([...document.querySelectorAll("pre")].reduce(
                (text, code) => text.replace(code.innerText.trim(), ""), document.body.innerText)) && "a value is missing",
            ...[...document.querySelectorAll(".picture")].map((one) => one.getAttribute("aria-label").length < 10 && "no description"),
        ].filter(Boolean)""")


class ExportTest(unittest.TestCase):
    """Whatever a test does, its pages must load nothing but themselves, and report no error."""

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.browser = Browser(cls.folder / "profile")
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.browser.events.clear()
        self.downloads = Path(tempfile.mkdtemp(dir=self.folder))

    def tearDown(self):
        self.browser.call("Browser.getVersion")
        requests = self.browser.seen("Network.requestWillBeSent")
        self.assertEqual([one["request"]["url"] for one in requests
                          if not one["request"]["url"].startswith("data:") and one["type"] != "Document"], [])
        for kind in ("Runtime.exceptionThrown", "Runtime.consoleAPICalled", "Log.entryAdded"):
            self.assertEqual(self.browser.seen(kind), [])

    def reader(self, size="laptop"):
        """A tab with its own storage. It prefers reduced motion, so that pictures rest until they are played."""
        context = self.browser.call("Target.createBrowserContext")["browserContextId"]
        self.addCleanup(self.browser.call, "Target.disposeBrowserContext", browserContextId=context)
        self.browser.call("Browser.setDownloadBehavior", behavior="allow", browserContextId=context, downloadPath=str(self.downloads))
        tab = Reader(self.browser, context, *SIZES[size])
        tab.context = context
        tab.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-reduced-motion", "value": "reduce"}])
        return tab

    def keep_screenshot(self, tab, name):
        if folder := os.environ.get("RONDO_SCREENSHOTS"):
            height = tab.evaluate("document.documentElement.scrollHeight")
            clip = {"x": 0, "y": 0, "width": tab.evaluate("innerWidth"), "height": height, "scale": 1}
            shot = tab.call("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)
            Path(folder, f"{name}.png").write_bytes(base64.b64decode(shot["data"]))


def main():
    if not shutil.which("chromium"):
        print("Skipped: chromium is not installed; tests/run installs it")
        sys.exit(77)
    unittest.main()
