"""`rondo --browser`, used through Chromium. Usage: test_browser.py BUILD"""
import base64
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path
from urllib.parse import urlsplit

import test_map
from journey import BUILD, ROOT, RealInputJourney
from ports import reserved_port

sys.path.append(str(ROOT / "tests/web"))
from browser import Browser, Tab  # noqa: E402
from teacher import wait_for  # noqa: E402

MODIFIERS = {"alt": ("Alt", 18, 1), "ctrl": ("Control", 17, 2), "meta": ("Meta", 91, 4), "shift": ("Shift", 16, 8)}
KEYS = {"Return": ("Enter", 13), "Escape": ("Escape", 27), "Left": ("ArrowLeft", 37), "Up": ("ArrowUp", 38), "Right": ("ArrowRight", 39),
        "Down": ("ArrowDown", 40), "F5": ("F5", 116), "F11": ("F11", 122), "Pause": ("Pause", 19), "PrintScreen": ("PrintScreen", 44)}
UPGRADE = {"Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "MDEyMzQ1Njc4OWFiY2RlZg=="}


class Served(RealInputJourney):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.home, self.probe, self.expected_problems = self.folder / "home", self.folder / "probe.json", []
        self.home.mkdir()
        self.environment = {"HOME": str(self.home), "XDG_RUNTIME_DIR": str(self.folder), "PATH": os.environ["PATH"], "LANG": "C.UTF-8"}

    def serve(self, *options, **variables):
        probe = {"LD_LIBRARY_PATH": str(BUILD / "tests"), "LD_PRELOAD": "libwindow_probe.so", "RONDO_PROBE": str(self.probe)}
        self.rondo = self.spawn([BUILD / "app/rondo", "--browser", *(options or ["--port", "0"])], cwd=self.home, text=True,
                                env={**self.environment, **probe, **variables}, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        self.address = self.rondo.stdout.readline().strip()
        self.assertRegex(self.address, r"^http://127\.0\.0\.1:\d+/\?token=\w{32,}$")
        self.port, self.token = urlsplit(self.address).port, self.address.partition("=")[2]

    def response(self, path, headers={}, body=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request("GET" if body is None else "POST", path, body, headers)
            return connection.getresponse()

    def status(self, *request, **options):
        return self.response(*request, **options).status

    def uploaded(self):
        folder = self.home / "rondo-uploads"
        return {file.relative_to(folder).as_posix().partition("/")[2]: file.read_bytes() for file in folder.rglob("*") if file.is_file()}

    def processes(self):
        """The environment and the arguments of each process that has this test's home folder."""
        found = {}
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                variables = dict(entry.partition("=")[::2] for entry in (process / "environ").read_text(errors="replace").split("\0"))
                if variables.get("HOME") == str(self.home):
                    found[int(process.name)] = variables, (process / "cmdline").read_text().split("\0")
        return found


class Access(Served):
    def upload(self, files, content, token=None):
        listing = json.dumps({"x": 0, "y": 0, "files": files}).encode()
        return self.status(f"/{token or self.token}/upload", body=listing + b"\n" + content)

    def test_everything_needs_the_token(self):
        self.serve()
        wrong = self.token[:-1] + "x"
        for path in "/", "/?token=", f"/?token={wrong}", "/?token=%C3%A4", "/page.js", "/core/rfb.js", "/vnc", f"/{wrong}/vnc", "/news":
            self.assertEqual((self.status(path), self.status(path, UPGRADE)), (403, 403), path)
        for name, status in ("core/rfb.js", 200), ("serve.py", 404), ("../web/page.js", 404):
            self.assertEqual(self.status(f"/{self.token}/{name}"), status, name)
        self.assertEqual(self.status(f"/{self.token}/vnc", UPGRADE), 101)
        self.assertNotIn(self.token, str(self.processes()))

    def test_an_upload_stays_in_its_own_folder_and_is_whole_or_absent(self):
        self.serve()
        self.assertEqual(self.upload([["a.txt", 1]], b"a", token=self.token[:-1] + "x"), 403)
        for name in "../a", "a/../../b", str(self.home / "a"), "", ".", "a//b", "a\0b", "\ud800", "a" * 300, 7, "first", "first/below":
            self.assertEqual(self.upload([["first", 1], [name, 1]], b"ab"), 400, name)
        for files in [], [["a", 1]], [["a", 3]], [["a", -1], ["b", 3]], [["a", "2"]], [["a"]], None:
            self.assertEqual(self.upload(files, b"ab"), 400, files)
        too_large = json.dumps({"x": 0, "y": 0, "files": [["a", 2_000_000_001]]}).encode() + b"\n"
        self.assertEqual(self.status(f"/{self.token}/upload", {"Content-Length": len(too_large) + 2_000_000_001}, too_large), 400)
        self.assertEqual((list((self.home / "rondo-uploads").iterdir()), (self.home / "a").exists()), ([], False))
        for content in b"ab", b"cd":
            self.assertEqual(self.upload([["Größe 1.txt", 2], ["empty", 0]], content), 200)
        self.assertEqual(sorted(file.read_bytes() for file in self.home.glob("rondo-uploads/*/Größe 1.txt")), [b"ab", b"cd"])
        for name in "export/0", "export/../rondo-uploads", f"export/{self.home}", "upload":
            self.assertEqual(self.status(f"/{self.token}/{name}"), 404, name)

    def test_an_old_viewer_gets_the_subprotocol_that_it_asks_for(self):
        self.serve()
        for wanted in "binary", "binary, base64", "base64, binary":
            reply = self.response(f"/{self.token}/vnc", {**UPGRADE, "Sec-WebSocket-Protocol": wanted})
            self.assertEqual((reply.status, reply.getheader("Sec-WebSocket-Protocol")), (101, "binary"))

    def test_the_display_needs_neither_debians_name_nor_a_file_for_its_socket(self):
        (commands := self.folder / "bin").mkdir()
        for name, program in ("Xvnc", "Xtigervnc"), ("openbox", "openbox"), ("echo", "echo"):
            (commands / name).symlink_to(shutil.which(program))
        self.serve(PATH=str(commands))
        display = next(variables["DISPLAY"] for variables, arguments in self.processes().values() if arguments[0] == "openbox")
        self.assertNotEqual(display, ":0")
        self.assertFalse(Path(f"/tmp/.X11-unix/X{display[1:]}").exists())

    def test_the_servers_are_closed_to_others(self):
        self.serve()
        processes = self.processes()
        sockets = {os.readlink(file) for process in processes for file in Path(f"/proc/{process}/fd").iterdir() if file.exists()}
        rows = [line.split() for table in ("tcp", "tcp6") if (file := Path("/proc/net", table)).exists()
                for line in file.read_text().splitlines()[1:]]
        self.assertEqual([row[1] for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in sockets], [f"0100007F:{self.port:04X}"])
        variables = next(variables for variables, arguments in processes.values() if arguments[0] == "openbox")
        self.assertEqual(Path(variables["XAUTHORITY"]).parent.stat().st_mode & 0o777, 0o700)
        for authority, is_admitted in (variables["XAUTHORITY"], True), (os.devnull, False):
            done = subprocess.run(["xdotool", "getmouselocation"], env={**variables, "XAUTHORITY": authority}, capture_output=True)
            self.assertEqual(done.returncode == 0, is_admitted)

    def test_a_signal_ends_every_process(self):
        for number in signal.SIGINT, signal.SIGKILL:
            port = reserved_port()
            self.serve("--port", str(port), "welcome", "--start", SSH_CONNECTION="192.0.2.7 50000 192.0.2.1 2222")
            wait_for(lambda: "engine" in str([arguments for _, arguments in self.processes().values()]), "the training process")
            folder = next(Path(each["XAUTHORITY"]).parent for each, _ in self.processes().values() if "XAUTHORITY" in each)
            self.rondo.send_signal(number)
            wait_for(lambda: not self.processes(), "the end of all processes")
            self.assertFalse(folder.exists())
            self.assertRegex(self.rondo.stderr.read(), rf"ssh -L {port}:127.0.0.1:{port} -N -p 2222 \S+@192.0.2.1")

    def test_a_busy_port_is_named(self):
        with socket.create_server(("127.0.0.1", 0)) as busy:
            port = str(busy.getsockname()[1])
            done = subprocess.run([BUILD / "app/rondo", "--browser", "--port", port], env=self.environment, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout, self.processes()), (1, "", {}))
        self.assertRegex(done.stderr, f"{port}.*--port")


class InChromium(Served):
    picture, place_of, drag, gesture = test_map.Map.picture, test_map.Map.place_of, test_map.Map.drag, test_map.Map.gesture

    def start(self, platform="Linux x86_64"):
        self.serve()
        browser = Browser(self.folder / "chromium")
        self.addCleanup(browser.close)
        context = browser.call("Target.createBrowserContext")["browserContextId"]
        browser.call("Browser.grantPermissions", permissions=["clipboardReadWrite", "clipboardSanitizedWrite"], browserContextId=context)
        self.downloads, self.context = self.folder / "downloads", context
        browser.call("Browser.setDownloadBehavior", behavior="allow", browserContextId=context, downloadPath=str(self.downloads))
        self.tab, self.mouse, self.gestures = Tab(browser, context, 1366, 768), {"x": 0, "y": 0, "buttons": 0}, 0
        self.tab.call("Emulation.setUserAgentOverride", userAgent="Chrome", platform=platform)
        self.tab.call("Emulation.setTouchEmulationEnabled", enabled=False)
        self.tab.call("Emulation.setFocusEmulationEnabled", enabled=True)
        self.tab.open(self.address)
        self.await_picture(1366, 768)

    def await_picture(self, width, height):
        shown = "document.getElementById('note')?.hidden && (c => [c.width, c.height])(document.querySelector('canvas'))"
        wait_for(lambda: self.tab.evaluate_while_loading(shown) == [width, height], "the picture")
        # With its first pixels, noVNC changes how it names keys, so the server would miss the release of one that is held by then.
        wait_for(lambda: self.tab.evaluate("document.querySelector('canvas').getContext('2d').getImageData(0, 0, 1, 1).data[3]"), "pixels")
        self.until(lambda: [0, 0, width, height] in [each["box"] for each in self.widgets(path="#mainWindow$")], "the window's new size")

    def press(self, combination):
        *held, name = combination.split("+") if len(combination) > 1 else [combination]
        key, number = KEYS.get(name) or (name, ord(name.upper()))
        strokes = [(MODIFIERS[each][0], MODIFIERS[each][0] + "Left", MODIFIERS[each][1]) for each in held]
        strokes.append((key, f"Key{key.upper()}" if re.fullmatch("[A-Za-z]", key) else key, number))
        for kind, order in ("rawKeyDown", strokes), ("keyUp", strokes[::-1]):
            for key, code, number in order:
                self.tab.call("Input.dispatchKeyEvent", type=kind, key=key, code=code, windowsVirtualKeyCode=number,
                              modifiers=sum(MODIFIERS[each][2] for each in held))

    def send_mouse(self, kind, **changes):
        self.mouse.update(changes)
        self.tab.call("Input.dispatchMouseEvent", type=kind, button="left" if self.mouse["buttons"] or kind != "mouseMoved" else "none",
                      clickCount=1, **self.mouse)

    def send(self, *arguments):
        """The input goes to the browser."""
        words = list(arguments)
        while words:
            command = words.pop(0)
            if command == "mousemove":
                self.send_mouse("mouseMoved", x=words.pop(0), y=words.pop(0))
            elif command in ("key", "type"):
                for key in words if command == "key" else words[-1]:
                    self.press(key)
                break
            elif words.pop(0):
                for kind in {"click": (1, 0), "mousedown": (1,), "mouseup": (0,)}[command]:
                    self.send_mouse("mousePressed" if kind else "mouseReleased", buttons=kind)
        self.await_input()

    def await_input(self):
        """Input reaches the window late, but in order. The marker is repeated, because no window may have the focus.
        Two keys take turns, so that a late repetition of the previous marker cannot pass for this one."""
        def has_arrived():
            self.press(marker)
            self.request()
            return self.state()["marker"] == marker
        marker = "PrintScreen" if self.state()["marker"] == "Pause" else "Pause"
        # noVNC holds a move of the pointer back for up to 17 ms, and a page's timers fire in order.
        self.tab.call("Runtime.evaluate", expression="new Promise(done => setTimeout(done, 20))", awaitPromise=True)
        self.until(has_arrived, "the arrival of the input")
        self.request()

    def screenshot(self, name, moves_mouse=True):
        if folder := os.environ.get("RONDO_SCREENSHOTS"):
            self.tab.call("Runtime.evaluate", expression="new Promise(done => setTimeout(done, 1000))", awaitPromise=True)
            Path(folder, f"{name}.png").write_bytes(base64.b64decode(self.tab.call("Page.captureScreenshot")["data"]))

    def clipboard(self, call):
        return self.tab.call("Runtime.evaluate", expression=f"navigator.clipboard.{call}", awaitPromise=True)["result"].get("value")

    def resize(self, width, height):
        self.tab.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        self.await_picture(width, height)

    def drop(self, *files, on=("mousemove", 683, 400)):
        for kind in "dragEnter", "dragOver", "drop":
            self.tab.call("Input.dispatchDragEvent", type=kind, x=on[1], y=on[2],
                          data={"items": [], "files": list(map(str, files)), "dragOperationsMask": 1})

    def save_as(self, name):
        self.until(lambda: any(each.get("focus") for each in self.widgets(path="QFileDialog")), "the dialog")
        self.clipboard(f"writeText({json.dumps(name)})")
        self.send("key", "ctrl+a", "ctrl+v")
        self.find(re.escape(name), "QFileDialog.*QLineEdit")
        self.send("key", "Return")

    def click_in_page(self, selector):
        place = self.tab.point(selector, 0, 0.5, 0.5)
        for buttons in 1, 0:
            self.send_mouse("mousePressed" if buttons else "mouseReleased", buttons=buttons, **place)

    def download(self, name):
        self.tab.sees(f"Download {name}")
        self.screenshot("browser-download")
        self.click_in_page("#offers li:last-child a")
        wait_for((self.downloads / name).exists, f"the download of {name}")
        wait_for(lambda: "Download" not in self.tab.text(), "the end of the offer")
        return self.downloads / name

    def test_files_go_in_and_exports_come_out(self):
        self.start()
        settings = self.folder / "Größe & co.json"
        settings.write_text('{"name": "Dropped", "workers": 3, "stop": {"steps": 20}}')
        self.drop(settings, on=self.point(self.find(path="TopBar.*QLineEdit")))
        self.click("Run", "TopBar")
        self.find("Finished.*", "TopBar")
        self.assertEqual(self.uploaded(), {settings.name: settings.read_bytes()})
        self.assertEqual(self.replay(*self.recordings())["spec"]["workers"], 3)
        for menu, entry, name in ("f", "Save run.*", "run #1 ä.rondo"), ("r", "Save model.*", "model.onnx"):
            self.choose(menu, entry)
            self.save_as(name)
            self.assertEqual(self.download(name).read_bytes(), next(self.home.rglob(name)).read_bytes())
        address = f"/{self.token}/export/1"
        self.assertEqual((self.status(address), self.status("/export/1")), (200, 403))
        next(self.home.rglob("model.onnx")).write_text("Another program's")
        self.assertEqual(self.status(address), 410)
        self.send("key", "ctrl+shift+p")
        image = "read().then(([item]) => item.getType('image/png')).then(createImageBitmap).then(image => image.width, () => 0)"
        self.assertGreater(wait_for(lambda: self.clipboard(image), "the image in the browser's clipboard"), 300)

        (large := self.folder / "large.csv").touch()
        os.truncate(large, 2_000_000_001)
        self.drop(large)
        self.tab.sees("up to 2 GB")
        self.screenshot("browser-too-large")
        self.assertNotIn(large.name, self.uploaded())

    def test_an_upload_is_cancelled_and_an_offer_is_closed(self):
        self.start()
        self.send("key", "ctrl+n", "ctrl+s")
        self.save_as("unwanted.json")
        self.tab.sees("Download unwanted.json")
        self.click_in_page("#offers button")
        wait_for(lambda: "Download" not in self.tab.text(), "the end of the offer")

        (large := self.folder / "large.csv").touch()
        os.truncate(large, 1_000_000_000)
        self.tab.call("Network.enable")
        self.tab.call("Network.emulateNetworkConditions", offline=False, latency=0, downloadThroughput=-1, uploadThroughput=1e6)
        self.drop(large)
        self.tab.sees("Click here to cancel")
        wait_for(lambda: list(self.home.rglob(large.name)), "the first bytes")
        self.click_in_page("#note")
        wait_for(lambda: "Uploading" not in self.tab.text() and not list(self.home.rglob(large.name)), "the end of the upload")
        self.assertEqual(list(self.downloads.glob("*")), [])
        self.send("key", "alt+1")  # The window has the keyboard again.
        self.find("Run a first example")

    def test_a_lecture_comes_as_a_folder_and_leaves_as_an_archive(self):
        self.start()
        lecture = ROOT / "tests/ui/lecture-format-3"
        self.drop(lecture)
        self.click("Export…")
        self.assertEqual(self.uploaded(), {str(file.relative_to(lecture.parent)): file.read_bytes()
                                           for file in lecture.rglob("*") if file.is_file()})
        (site := self.home / "site").mkdir()
        (site / "marks.html").write_text("not exported")
        self.save_as(str(site))
        with zipfile.ZipFile(self.download("site.zip")) as archive:
            self.assertEqual({name: archive.read(name) for name in archive.namelist()},
                             {file.name: file.read_bytes() for file in site.iterdir() if file.stem != "marks"})
            self.assertEqual(len(archive.namelist()), 3)
        (self.downloads / "site.zip").unlink()
        self.click("Open in browser")
        wait_for((self.downloads / "site.zip").exists, "the second download")
        self.drop(ROOT / "README.md", ROOT / "LICENSE")
        self.find(".*File → Open.*rondo-uploads.*", "QMessageBox")
        self.screenshot("browser-uploaded")

    def test_altgr_on_windows_the_menus_paste_and_full_screen(self):
        self.start("Win32")
        self.send("key", "ctrl+k")
        for alt, code in ("AltGraph", "AltRight"), ("Alt", "AltLeft"):
            for symbol, digit in "@2", "#3":
                strokes = [("Control", "ControlLeft", 17, 2), (alt, code, 18, 3), (symbol, f"Digit{digit}", ord(digit), 3)]
                for kind, order in ("rawKeyDown", strokes), ("keyUp", [strokes[2], *strokes[:2]]):
                    for key, key_code, number, held in order:
                        self.tab.call("Input.dispatchKeyEvent", type=kind, key=key, code=key_code, windowsVirtualKeyCode=number,
                                      modifiers=held)
        field = self.find("@#@#", "QLineEdit")
        self.send("key", "ctrl+a", "ctrl+x")
        wait_for(lambda: self.clipboard("readText()") == "@#@#", "the cut text")
        self.clipboard("writeText('newer')")
        self.tab.evaluate("{ const c = navigator.clipboard, read = c.readText.bind(c); "
                          "c.readText = () => read().finally(() => setTimeout(() => window.hasRead = true)) }")
        self.send(*self.point(field))
        for kind, buttons in ("mousePressed", 2), ("mouseReleased", 0):
            self.tab.call("Input.dispatchMouseEvent", type=kind, button="right", clickCount=1, **{**self.mouse, "buttons": buttons})
        wait_for(lambda: self.tab.evaluate("window.hasRead"), "the reading of the clipboard")
        self.click("Paste.*", "QAction")
        self.find("newer", "QLineEdit")
        for toggle in (lambda: self.press("F11"), lambda: self.choose("v", "Full screen.*")):
            for is_on in True, False:
                toggle()
                wait_for(lambda: self.tab.evaluate("!!document.fullscreenElement") == is_on, f"full screen: {is_on}")

    def test_dialogs_and_the_manual_follow_the_tab_and_the_tab_outlives_a_larger_one(self):
        def is_inside(path, width, height):
            x, y, across, down = self.find(path=path)["box"]
            return across * down > 0 and min(x, y) >= 0 and x + across <= width and y + down <= height

        self.start()
        self.click("New experiment.*")
        self.choose("h", "Manual.*")
        left, _, width, _ = self.find(path="ManualWindow.*QTextBrowser")["box"]
        self.assertGreater(width, 300)
        self.find(path="Derivation")
        self.assertLessEqual(max(each["box"][0] + each["box"][2] for each in self.widgets(path="TopBar|LabPage")), left)
        self.click("Contents", "ManualWindow")
        self.screenshot("browser-contents")
        self.send("key", "Down", "Down", "Return")
        self.find(".*Back", "ManualWindow")
        self.screenshot("browser-manual")
        self.choose("l", "Glossary.*")
        self.find(path="GlossaryWindow")
        self.resize(920, 580)
        for path in "GlossaryWindow[^/]*$", "ManualWindow#manual$":
            self.until(lambda: is_inside(path, 920, 580), f"the fitting of {path}")
        self.screenshot("browser-small")
        second = Tab(self.tab.browser, self.context, 1600, 900)
        second.open(self.address)
        self.await_picture(1600, 900)
        # If scrollbars shrank this element, noVNC would take the display back for the smaller tab.
        viewer_size = "(e => [e.clientWidth, e.clientHeight])(document.querySelector('canvas').parentElement)"
        self.assertEqual(self.tab.evaluate(viewer_size), [920, 580])
        self.tab.browser.call("Target.closeTarget", targetId=second.target)
        self.await_picture(920, 580)
        self.assertEqual(self.tab.evaluate("(e => [e.clientWidth, e.clientHeight])(document.documentElement)"), [920, 580])

    def test_an_example_the_map_and_a_reload(self):
        self.start()
        self.open_example("server or ring", "Is a server or a ring faster?")
        self.find("Finished.*", "TopBar")
        self.screenshot("browser-example")
        self.choose("f", "New.*")
        self.click("Map", "viewSwitch")
        self.drag("Worker 1", "+ Site")
        self.find(path="Popover.*QLineEdit")
        self.send("type", "Attic")
        self.send("key", "Return")
        self.tab.reload()
        self.await_picture(1366, 768)
        self.drag("Worker 2", "Attic")
        self.place_of("Worker 2, in Attic")
        self.screenshot("browser-map")
        for width, height in (1100, 640), (1600, 900):
            self.resize(width, height)
        errors = [each for each in self.tab.browser.seen("Log.entryAdded") if each["entry"]["level"] == "error"]
        self.assertEqual(self.tab.browser.seen("Runtime.exceptionThrown") + errors, [])

    def test_dialogs_the_clipboard_and_quitting(self):
        self.start()
        self.clipboard("writeText('Größe → ring')")
        self.send("key", "meta+k")
        self.send("key", "ctrl+v")
        self.find("Größe → ring", "QLineEdit")
        self.click("Runs", "TopBar")
        self.click(".*[Ff]older.*", "QPushButton")
        self.find(f".*{self.home}.*", "QMessageBox")
        self.screenshot("browser-folder")
        self.send("key", "Return")
        wait_for(lambda: self.clipboard("readText()").startswith(str(self.home)), "the path in the browser's clipboard")
        self.send("key", "ctrl+o")
        self.find(path="QFileDialog")
        self.screenshot("browser-dialog")
        self.send("key", "Escape")
        self.until(lambda: not self.widgets(path="QFileDialog"), "the end of the dialog")
        self.until(lambda: any(each.get("focus") for each in self.widgets()), "the return of the focus")
        self.press("ctrl+q")
        self.assertEqual(self.rondo.wait(120), 0)
        self.tab.sees("Rondo has quit")
        wait_for(lambda: not self.processes(), "the end of all processes")


if __name__ == "__main__":
    unittest.main()
