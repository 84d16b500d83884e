"""The page on which students draw and train, used by touch in headless Chromium: test_phone_page.py BUILD [unittest's arguments]"""
import base64
import json
import re
import shutil
import struct
import sys
import tempfile
import unittest
from pathlib import Path

import torch

from browser import HOST, Browser, Tab
from depth import exhaustive_only
from teacher import Teacher, wait_for

BUILD = Path(sys.argv.pop(1)).resolve()
PRESET = json.loads((Path(__file__).resolve().parents[2] / "resources/runs/phones.json").read_text())
STROKES = {0: [(5, 1), (3, 3), (3, 7), (5, 9), (7, 7), (7, 3), (5, 1)], 1: [(5, 1), (5, 9)],
           2: [(3, 3), (5, 1), (7, 3), (3, 9), (7, 9)], 3: [(3, 1), (7, 2), (7, 4), (5, 5), (7, 6), (7, 8), (3, 9)]}


class PhonePage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = Browser(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.teacher = Teacher(BUILD)
        self.addCleanup(self.teacher.kill)
        self.tab = Tab(self.browser, self.browser.call("Target.createBrowserContext")["browserContextId"])
        self.browser.events.clear()
        self.tab.open(f"http://{HOST}:{self.teacher.port}/#{self.teacher.code}")
        self.tab.sees("You’re in the class")

    def tearDown(self):
        self.tab.text()
        self.assertEqual(self.browser.seen("Runtime.exceptionThrown"), [])

    def invite(self, **settings):
        self.teacher.send("phones", **{"invited": True, "round_seconds": 0.2, "deadline_seconds": 60, "simulated": True, **settings})

    def draw(self, digit, size=1.0):
        self.tab.drag("#pad svg", *((size * x / 10, size * y / 10) for x, y in STROKES[digit]))

    def draw_asked(self, numbers):
        for number in numbers:
            self.tab.sees(f"Drawing {number} of 15")
            self.tab.sees("Draw a")  # the teacher deals the digits in reply to the phone's first state
            self.draw(int(re.search(r"Draw an? (\d)", self.tab.text())[1]), size=0.5 + number / 30)
            wait_for(lambda: self.tab.evaluate("!document.getElementById('pad-next').disabled"), "the button")
            if number == 8:
                self.look("drawing")
            self.tab.tap("#pad-next")

    def look(self, name):
        self.assertLessEqual(self.tab.evaluate("document.documentElement.scrollWidth"), 360)
        self.tab.evaluate("scrollTo(0, 0)")
        for scheme in ("dark", "light"):
            self.tab.screenshot(BUILD / f"tests/screenshots/web/phone-{name}-{scheme}.png", scheme)

    def drawings(self):
        return self.tab.evaluate("JSON.parse(localStorage['rondo.1']).drawings")

    def is_on_screen(self, selector):
        return self.tab.evaluate(f"""{{
            const box = document.querySelector("{selector}").getBoundingClientRect();
            box.height > 0 && box.top >= 0 && box.bottom <= innerHeight }}""")

    def percent(self, label):
        return int(re.search(label + r"\s+(\d+)%", self.tab.text())[1])

    def test_a_student_draws_trains_reloads_attacks_and_tries_the_model(self):
        self.invite()
        self.tab.sees("can still reveal a drawing")
        self.tab.sees("Draw a 0")
        self.tab.tap("#pad svg")
        self.tab.sees("Draw it larger")
        self.tab.tap("#pad-clear")
        self.draw_asked(range(1, 4))
        self.tab.reload()
        self.draw_asked(range(4, 16))
        self.tab.sees("Your phone is ready")
        self.tab.tap("#thumbnails button", index=1)
        self.tab.sees("Draw a 1")
        self.look("redrawing")
        before = self.drawings()
        self.tab.tap("#pad-clear")
        self.tab.sees("Your phone is ready")
        self.tab.tap("#thumbnails button", index=1)
        self.tab.sees("It will replace drawing 2")
        self.assertEqual(len(before), 15)
        self.assertEqual(self.drawings(), before)
        self.draw(1)
        wait_for(lambda: self.tab.evaluate("!document.getElementById('pad-next').disabled"), "the button")
        self.tab.tap("#pad-next")
        self.tab.sees("Your phone is ready")
        self.assertEqual([i for i, drawing in enumerate(self.drawings()) if drawing != before[i]], [1])
        self.tab.sees("Keep the screen on")
        self.look("ready")

        self.teacher.send("start", spec=json.dumps({**PRESET, "stop": {"rounds": 100_000}}), phones=True)
        self.tab.sees("your phone has trained")
        self.tab.reload()
        self.tab.sees("your phone has trained")
        wait_for(lambda: self.percent("All clients together") > 60, "the class's model to learn")
        self.tab.sees("29 of the 30 clients are simulated")
        self.tab.sees("generated test digits, not on real handwriting")
        self.assertLess(self.percent("Your phone alone"), 35)
        self.tab.sees("Try it on a 3, which you never drew")
        self.draw(3)
        self.tab.sees("The class’s model reads")
        self.look("training")

        self.invite(attackers=1)
        self.tab.sees("Volunteer to attack")
        self.tab.tap("#volunteer")
        self.tab.sees("your phone attacks")
        self.look("attacking")
        self.teacher.send("stop")
        self.tab.sees("The training has ended")
        self.teacher.send("close_room")
        self.tab.sees("The class has ended")
        self.tab.tap("#pad-next")
        self.tab.sees("Try it on a 4")
        self.draw(3)
        self.tab.sees("The class’s model reads")
        reading = re.search("The class’s model reads.*", self.tab.text())[0]
        self.teacher.kill()
        self.teacher = Teacher(BUILD, self.teacher.port)
        self.addCleanup(self.teacher.kill)
        self.tab.reload()
        self.tab.sees("Try it on a 3")
        self.draw(3)
        self.tab.sees(reading)
        self.look("afterwards")
        self.tab.evaluate("window.confirm = () => true")
        self.tab.tap("#forget")
        wait_for(lambda: "Delete all" not in self.tab.text(), "the deletion")
        self.assertNotRegex(self.tab.evaluate("JSON.stringify(localStorage)"), "strokes|weights")

        # Besides the handshake, only the phone's state and updates of the model's size have left it.
        frames = [frame["response"] for frame in self.browser.seen("Network.webSocketFrameSent")]
        texts = [json.loads(frame["payloadData"]) for frame in frames if frame["opcode"] == 1]
        states = [text for text in texts if text["type"] != "hello"]
        self.assertEqual({tuple(state) for state in states},
                         {("type", "id", "needs_digits", "ready", "volunteers", *more) for more in ([], ["digits"])})
        self.assertEqual(len({state["id"] for state in states}), 1)
        updates = [base64.b64decode(frame["payloadData"]) for frame in frames if frame["opcode"] == 2]
        self.assertEqual({(len(update), struct.unpack_from("<I4xI", update)) for update in updates}, {(20 + 26_536, (3, 15))})

    def test_an_open_poll_leaves_the_pad_on_the_screen(self):
        self.invite()
        self.draw_asked([1])
        self.teacher.ask({"kind": "choice", "ask": "Which wins?", "options": list("ABCDEF")})
        self.tab.sees("Which wins?")
        self.look("with-a-poll")
        self.assertTrue(all(map(self.is_on_screen, ("#pad svg", "#pad-next", "#to-poll"))))
        self.tab.tap("#to-poll")
        wait_for(lambda: self.is_on_screen("#ask"), "the question")
        self.tab.tap("#editor .option")
        self.tab.tap("#send")
        self.tab.sees("Your vote was counted")
        self.invite(invited=False)
        self.tab.sees("They stay in this browser")
        self.tab.reload()
        self.tab.sees("Delete all")
        self.look("unfinished")

    def test_a_second_class_deals_other_digits_than_a_returning_phone_has(self):
        """The new phone answers the invitation first."""
        self.invite()
        self.tab.sees("Draw a 0")
        self.draw_asked([1])
        self.tab.sees("Drawing 2 of 15")
        self.tab.open("about:blank")
        self.teacher.kill()
        self.teacher = Teacher(BUILD, self.teacher.port)
        self.addCleanup(self.teacher.kill)
        self.invite()
        new = Tab(self.browser, self.browser.call("Target.createBrowserContext")["browserContextId"])
        new.open(f"http://{HOST}:{self.teacher.port}/#{self.teacher.code}")
        new.sees("Draw a 0")
        self.tab.open(f"http://{HOST}:{self.teacher.port}/#{self.teacher.code}")
        self.tab.sees("Draw a 1")
        new.sees("Draw a 3")

    @exhaustive_only
    def test_a_wake_lock_is_held_while_the_phone_is_invited(self):
        self.tab.evaluate("""{
            window.locks = [];
            const request = async () => locks[locks.push({released: false, async release() { this.released = true; }}) - 1];
            Object.defineProperty(navigator, "wakeLock", {value: {request}}); 0 }""")
        self.invite()
        self.draw_asked(range(1, 16))
        self.tab.sees("Your phone is ready")
        self.assertNotIn("Keep the screen on", self.tab.text())
        self.tab.evaluate("locks[0].released = true; locks[0].onrelease()")  # as with a low battery
        self.tab.sees("Keep the screen on")
        self.invite(invited=False)
        wait_for(lambda: "Keep the screen on" not in self.tab.text(), "the invitation to end")
        self.invite()
        wait_for(lambda: self.tab.evaluate("locks.length") == 2, "a second lock")
        self.invite(invited=False)
        wait_for(lambda: self.tab.evaluate("locks[1].released"), "its release")

    def test_the_gradient_equals_that_of_libtorch(self):
        torch.manual_seed(1)
        for widths in ([196, 32, 10], [784, 10], [49, 20, 12, 10]):
            linears = [torch.nn.Linear(*pair) for pair in zip(widths, widths[1:])]
            model = torch.nn.Sequential(*[layer for linear in linears for layer in (torch.nn.ReLU(), linear)][1:])
            inputs, labels = torch.rand(10, widths[0]), torch.randint(10, (10,))
            loss = torch.nn.functional.cross_entropy(model(inputs), labels)
            expected = torch.cat([gradient.flatten() for gradient in torch.autograd.grad(loss, list(model.parameters()))])
            weights = torch.nn.utils.parameters_to_vector(model.parameters())
            got = self.tab.evaluate(f"""{{
                const batch = {inputs.tolist()}.map((input, i) => ({{input: Float32Array.from(input), label: {labels.tolist()}[i]}}));
                const {{loss, gradient}} = new Mlp({widths}, Float32Array.from({weights.tolist()})).gradientOf(batch);
                [loss, ...gradient] }}""")
            difference = (torch.tensor(got) - torch.cat([loss.detach()[None], expected])).abs().max().item()
            print(f"{widths}: the largest difference is {difference:.1e}", file=sys.stderr)
            self.assertLess(difference, 1e-5)

    @exhaustive_only
    def test_a_drawing_is_cropped_and_centred_wherever_it_is_on_the_pad(self):
        def image(scale, left, top):
            stroke = [[left + scale * x, top + scale * y] for x, y in STROKES[2]]
            return torch.tensor(self.tab.evaluate(f"[...inputOf([{stroke}], 1)]")).view(28, 28)

        small, large = image(3, 150, 5), image(20, 0, 0)
        self.assertLess((small - large).abs().max(), 1e-4)
        self.assertIn(int((large.amax(1) > 0.5).sum()), (19, 20, 21))
        for axis in (0, 1):
            self.assertAlmostEqual(float((large.sum(axis) * torch.arange(28)).sum() / large.sum()), 13.5, delta=0.1)


if __name__ == "__main__":
    if not shutil.which("chromium"):
        print("Skipped: chromium is not installed; tests/run installs it")
        sys.exit(77)
    unittest.main()
