"""Headless Chromium as a phone with a touch screen, driven over its DevTools pipe."""
import base64
import json
import os
import shutil
import subprocess
import time

from teacher import wait_for

# Unlike localhost, this name is not a secure context, so the page runs as it does on a phone. No other name resolves.
HOST = "classroom"
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--no-proxy-server", "--remote-debugging-pipe",
         "--disable-features=IsolateSandboxedIframes",
         f"--host-resolver-rules=MAP {HOST} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]


class Browser:
    def __init__(self, profile):
        flags = FLAGS + [f"--user-data-dir={profile}"] + (["--no-sandbox"] if os.geteuid() == 0 else [])
        # Chromium reads commands from descriptor 3 and replies on descriptor 4.
        self.process = subprocess.Popen(["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", shutil.which("chromium"),
                                         *flags], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.events, self.unread, self.calls = [], b"", 0

    def call(self, method, session=None, **params):
        self.calls += 1
        command = {"id": self.calls, "method": method, "params": params, **({"sessionId": session} if session else {})}
        self.process.stdin.write(json.dumps(command).encode() + b"\0")
        while (message := self.read()).get("id") != self.calls:
            self.events.append(message)
        if "error" in message:
            raise RuntimeError(f"{method}: {message['error']}")
        return message["result"]

    def read(self):
        while b"\0" not in self.unread:
            if not (more := self.process.stdout.read(1 << 16)):
                raise EOFError("Chromium has exited")
            self.unread += more
        message, self.unread = self.unread.split(b"\0", 1)
        return json.loads(message)

    def seen(self, method):
        return [event["params"] for event in self.events if event.get("method") == method]

    def close(self):
        self.call("Browser.close")
        self.process.communicate()


class Tab:
    """Tabs with the same `context` share their storage."""

    def __init__(self, browser, context, width=360, height=740):
        self.browser = browser
        self.world = {}  # the frame in which expressions are evaluated
        self.target = browser.call("Target.createTarget", url="about:blank", browserContextId=context)["targetId"]
        self.session = browser.call("Target.attachToTarget", targetId=self.target, flatten=True)["sessionId"]
        for domain in ("Page", "Network", "Runtime", "Log"):
            self.call(f"{domain}.enable")
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)
        self.call("Emulation.setTouchEmulationEnabled", enabled=True)

    def call(self, method, **params):
        return self.browser.call(method, self.session, **params)

    def evaluate(self, expression):
        return self.call("Runtime.evaluate", expression=expression, returnByValue=True, **self.world)["result"].get("value")

    def evaluate_while_loading(self, expression):
        """None if a navigation interrupts it."""
        try:
            return self.evaluate(expression)
        except RuntimeError as error:
            if "navigated or closed" not in str(error):
                raise
            return None

    def open(self, url):
        self.call("Page.navigate", url=url)

    def reload(self):
        self.evaluate("window.stale = true")
        self.call("Page.reload")
        wait_for(lambda: self.evaluate_while_loading("!window.stale && document.readyState === 'complete'"), "the reload")

    def text(self):
        """Empty while the page loads, because its markup has texts that its scripts have not yet confirmed."""
        return self.evaluate_while_loading("document.readyState === 'complete' ? document.body.innerText : ''") or ""

    def sees(self, text):
        try:
            wait_for(lambda: text in self.text(), text)
        except TimeoutError:
            raise AssertionError(f"{text!r} is not on the page: {self.text()!r}") from None

    def point(self, selector, index, x, y):
        """The screen position of a fraction of an element, after scrolling to it."""
        return self.evaluate(f"""{{
            const target = document.querySelectorAll({json.dumps(selector)})[{index}];
            target.scrollIntoView({{block: "center"}});
            const box = target.getBoundingClientRect();
            ({{x: box.left + {x} * box.width, y: box.top + {y} * box.height}}) }}""")

    def drag(self, selector, *fractions, index=0, rest=0):
        """A finger that lifts without a `rest` (in seconds) may start a fling, and Chromium ignores a tap during a fling."""
        for number, point in enumerate([self.point(selector, index, x, y) for x, y in fractions]):
            self.call("Input.dispatchTouchEvent", type="touchMove" if number else "touchStart", touchPoints=[point])
        time.sleep(rest)
        self.call("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])

    def tap(self, selector, index=0):
        self.drag(selector, (0.5, 0.5), index=index)

    def type(self, selector, text):
        self.tap(selector)
        wait_for(lambda: self.evaluate(f"document.activeElement.matches({json.dumps(selector)})"), f"the focus in {selector}")
        self.evaluate("document.activeElement.select()")
        self.call("Input.insertText", text=text)

    def press(self, key):
        code = {"Tab": 9, "Enter": 13, "Escape": 27, " ": 32, "Home": 36, "End": 35, "ArrowLeft": 37, "ArrowRight": 39}[key]
        text = {"Enter": "\r", " ": " "}.get(key, "")
        self.call("Input.dispatchKeyEvent", type="keyDown", key=key, windowsVirtualKeyCode=code, text=text)
        self.call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def screenshot(self, file, scheme):
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))
