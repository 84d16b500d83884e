"""The voting page, used by touch in headless Chromium against a real host: test_page.py BUILD [unittest's arguments]"""
import json
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from browser import HOST, Browser, Tab
from depth import exhaustive_only
from teacher import Teacher, wait_for

BUILD = Path(sys.argv.pop(1)).resolve()
CHOICE = {"kind": "choice", "ask": "Which is faster with 16 workers?",
          "options": ["A parameter server", "Ring all-reduce", "Both take about the same time per step"]}
NUMBER = {"kind": "number", "ask": "How much longer is one step?", "low": 0, "high": 5, "unit": "×"}
ORDER = {"kind": "order", "ask": "Order them from fastest to slowest.", "options": ["Synchronous", "Asynchronous", "Backup workers"]}
CURVE = {"kind": "curve", "ask": "How will the test accuracy develop?", "low": 0, "high": 100, "unit": "%"}
COUNTED = "Your vote was counted"


class Page(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = Browser(cls.enterClassContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        cls.addClassCleanup(cls.browser.close)
        cls.teacher = Teacher(BUILD)
        cls.addClassCleanup(lambda: cls.teacher.kill())

    def setUp(self):
        self.teacher.show({"id": 0})
        self.origin = f"http://{HOST}:{self.teacher.port}"
        self.context = self.browser.call("Target.createBrowserContext")["browserContextId"]
        self.addCleanup(self.browser.call, "Target.disposeBrowserContext", browserContextId=self.context)
        self.tab = Tab(self.browser, self.context)
        self.browser.events.clear()

    def tearDown(self):
        """Whatever a test did, the page talked only to its host, never sent the code, and ran without errors."""
        self.tab.text()
        urls = [event["request"]["url"] for event in self.browser.seen("Network.requestWillBeSent")]
        self.assertEqual({url for url in urls if not url.startswith("data:")}, {self.origin + "/"})
        self.assertEqual({event["url"] for event in self.browser.seen("Network.webSocketCreated")},
                         {self.origin.replace("http", "ws") + "/rondo/1/browser"})
        self.assertNotIn(self.teacher.code, json.dumps(self.browser.seen("Network.webSocketFrameSent")))
        self.assertEqual(self.browser.seen("Runtime.exceptionThrown"), [])
        self.assertEqual([event for event in self.browser.seen("Log.entryAdded") if event["entry"]["source"] == "security"], [])

    def scan(self, question=None, **fields):
        self.tab.open(f"{self.origin}/#{self.teacher.code}")
        self.tab.sees("You’re in the class")
        if question:
            self.ask(question, **fields)

    def ask(self, question, **fields):
        self.teacher.ask(question, **fields)
        self.tab.sees(question["ask"])

    def can_send(self):
        return self.tab.evaluate("!document.getElementById('send').disabled")

    def send(self):
        """Returns the ballots that the teacher has afterwards."""
        before = len(self.teacher.votes)
        wait_for(self.can_send, "the button to be enabled")
        self.tab.tap("#send")
        self.tab.sees(COUNTED)
        wait_for(lambda: len(self.teacher.votes) > before, "the vote")
        return self.teacher.ballots()

    def look(self, name):
        self.assertLessEqual(self.tab.evaluate("document.documentElement.scrollWidth"), 360)
        for scheme in ("dark", "light"):
            self.tab.screenshot(BUILD / f"tests/screenshots/web/{name}-{scheme}.png", scheme)

    def reveal(self, name, others, **fields):
        self.teacher.reveal([{"answer": answer} for answer in others], **fields)
        self.tab.sees(f"Voting has closed with {len(others) + 1} votes")
        self.assertNotIn("Change vote", self.tab.text())
        self.look(name)

    @exhaustive_only
    def test_a_wrong_code_shows_nothing_and_the_right_one_can_be_typed(self):
        self.teacher.ask(CHOICE)
        self.tab.open(f"{self.origin}/#AAAAAA")
        self.tab.sees("That code is wrong")
        self.assertNotIn(CHOICE["ask"], self.tab.text())
        self.assertFalse(self.tab.evaluate("isSecureContext"))
        self.tab.type("#code", "k7m-q20")
        self.tab.tap("#join-button")
        self.tab.sees("never contains 0")
        self.look("join")
        self.tab.type("#code", f"{self.teacher.code[:3]}-{self.teacher.code[3:]}".lower())
        self.tab.tap("#join-button")
        self.tab.sees(CHOICE["ask"])

    def test_a_choice_can_be_changed_until_the_reveal(self):
        self.scan(CHOICE, context="Lesson 2 · Ring all-reduce")
        self.assertEqual(self.tab.evaluate("location.hash"), "")
        self.assertFalse(self.can_send())
        self.assertNotIn("Your name", self.tab.text())
        self.tab.tap(".option", 1)
        self.assertEqual(self.send(), [{"answer": [1]}])
        self.tab.tap(".option", 0)
        self.tab.sees("Your change has not been sent yet")
        self.assertEqual(self.send(), [{"answer": [0]}])
        self.look("choice")
        self.reveal("choice-reveal", [[1]] * 14 + [[0]] * 6 + [[2]] * 3, outcome=[1])
        self.tab.sees("Not quite. The result is: Ring all-reduce")
        self.assertRegex(self.tab.text(), r"A parameter server\s+You\s+7\s+Ring all-reduce\s+Result\s+14")

    @exhaustive_only
    def test_a_number_is_dragged_or_typed_and_has_no_default(self):
        self.scan(NUMBER)
        self.assertFalse(self.can_send())
        self.look("number-untouched")
        self.tab.drag("[type=range]", (0.03, 0.5), (0.4, 0.5), (0.8, 0.5), rest=0.2)
        self.assertAlmostEqual(self.send()[0]["answer"][0], 4, delta=0.3)
        self.tab.type(".number input", "1,500")
        self.tab.sees("Enter a number from 0 to 5×")
        self.assertFalse(self.can_send())
        self.tab.type(".number input", "3,5")
        self.assertEqual(self.send(), [{"answer": [3.5]}])
        self.look("number")
        self.reveal("number-reveal", [[value] for value in (1, 2, 2, 2.5, 3, 4, 4, 4, 4, 5)], outcome=[2.5], theory=2.4)
        self.assertRegex(self.tab.text(), r"Result\s+2.5×\s+You\s+3.5×\s+Theory\s+2.4×\s+Class median\s+3.5×")

    @exhaustive_only
    def test_an_order_counts_only_when_it_is_complete(self):
        self.scan(ORDER)
        for option in (0, 1, 0, 2):
            self.tab.tap(".option", option)
        self.assertFalse(self.can_send())
        self.tab.tap(".option", 0)
        self.assertEqual(self.send(), [{"answer": [1, 2, 0]}])
        self.look("order")
        self.reveal("order-reveal", [[1, 2, 0]] * 5 + [[0, 1, 2]] * 3 + [[2, 1, 0]], outcome=[1, 2, 0])
        self.tab.sees("Your prediction was correct")

    @exhaustive_only
    def test_a_curve_is_drawn_to_the_last_step_or_typed(self):
        self.scan(CURVE)
        self.tab.drag(".sketch", (0.1, 0.85), (0.3, 0.4), (0.5, 0.25))
        self.assertFalse(self.can_send())
        self.tab.drag(".sketch", (0.55, 0.23), (0.7, 0.18), (0.98, 0.14))
        curve = self.send()[0]["answer"]
        self.assertEqual((len(curve), curve), (24, sorted(curve)))
        self.assertTrue(curve[0] < 10 and curve[-1] > 85, curve)
        self.look("curve")
        self.tab.tap("summary")
        self.tab.sees("Two or more values")
        self.tab.type("details input", "0 46")
        self.assertEqual(self.send(), [{"answer": list(range(0, 48, 2))}])
        rising = [[(60 + 3 * k) * (1 - (0.6 + 0.03 * k) ** i) for i in range(24)] for k in range(12)]
        self.reveal("curve-reveal", rising, outcome=[95 - 85 * 0.7 ** i for i in range(24)])

    @exhaustive_only
    def test_a_reload_or_second_tab_neither_loses_nor_doubles_a_vote(self):
        self.scan(CHOICE)
        self.tab.tap(".option", 2)
        self.send()
        self.tab.reload()
        self.tab.sees(COUNTED)
        self.assertIn("same time", self.tab.evaluate("document.querySelector('[aria-pressed=true]').innerText"))
        first, self.tab = self.tab, Tab(self.browser, self.context)
        self.tab.open(self.origin)
        self.tab.sees(COUNTED)
        self.tab.tap(".option", 0)
        self.send()
        wait_for(lambda: self.teacher.ballots() == [{"answer": [0]}], "one changed vote")
        wait_for(lambda: "parameter" in first.evaluate("document.querySelector('[aria-pressed=true]').innerText"), "the first tab")
        voter = self.teacher.votes[-1]["voter"]
        self.ask(NUMBER)
        self.tab.type(".number input", "3")
        self.send()
        self.assertNotEqual(self.teacher.votes[-1]["voter"], voter)

    @exhaustive_only
    def test_a_reload_keeps_the_vote_when_storage_is_blocked(self):
        self.tab.call("Page.addScriptToEvaluateOnNewDocument",
                      source="Object.defineProperty(window, 'localStorage', {get() { throw new Error('blocked'); }})")
        self.scan(CHOICE)
        self.tab.tap(".option", 2)
        self.send()
        self.tab.reload()
        self.tab.sees(COUNTED)
        self.tab.tap(".option", 1)
        self.send()
        wait_for(lambda: self.teacher.ballots() == [{"answer": [1]}], "one changed vote")

    def test_hostile_text_stays_text_and_a_named_poll_needs_a_name(self):
        hostile = "<img src=/x onerror=document.title=1></script><b>"
        self.scan({"kind": "choice", "ask": hostile, "options": [hostile, "W" * 120]}, named=True, context=hostile)
        self.tab.tap(".option", 0)
        self.tab.sees("Enter your name to vote")
        self.assertFalse(self.can_send())
        self.tab.type("#name", hostile + "\u202e" + "é" * 12)
        self.assertEqual(self.send(), [{"answer": [0], "name": hostile + " " + "é" * 7}])
        self.look("named")
        self.teacher.reveal(outcome=[0])
        self.tab.sees("Voting has closed")
        self.assertEqual(self.tab.text().count(hostile), 4)
        self.assertEqual(self.tab.evaluate("[document.title, document.images.length]"), ["Rondo", 0])
        self.look("named-reveal")
        self.ask(CHOICE)
        self.tab.tap(".option", 1)
        self.assertEqual(self.send(), [{"answer": [1]}])

    def test_the_live_view_follows_a_run(self):
        self.scan()
        self.teacher.start_run("<i>Digits</i>", stop={"steps": 60}, evaluate_every=5)
        self.tab.sees("Finished")
        self.assertRegex(self.tab.text(), r"<i>Digits</i>\s+Finished\s+Step 60 of 60\s+Test accuracy [\d.]+%")
        self.look("run")
        self.ask(CHOICE)
        self.assertNotIn("Test accuracy", self.tab.text())
        self.teacher.reveal()
        self.tab.sees("Test accuracy")

    @exhaustive_only
    def test_a_remembered_code_does_not_hide_the_form_and_expires(self):
        self.scan()
        self.tab.call("Page.addScriptToEvaluateOnNewDocument", source="WebSocket.prototype.send = () => {}")
        self.tab.reload()
        self.tab.sees("Enter the code")
        self.assertEqual(self.tab.evaluate("host.code"), self.teacher.code)
        self.tab.evaluate("remember({joinedAt: Date.now() - 24 * 3600 * 1000})")
        self.tab.reload()
        self.tab.sees("Not connected")
        self.assertNotIn(self.teacher.code, self.tab.evaluate("JSON.stringify(localStorage)"))

    def test_a_vote_beyond_the_limit_is_not_shown_as_counted(self):
        """tst_browsers fills a real poll; here the page is handed the host's response."""
        self.scan(CHOICE)
        self.tab.evaluate("host.socket.send = (text) => host.receive({type: 'poll_full', poll: JSON.parse(text).poll})")
        self.tab.tap(".option", 1)
        wait_for(self.can_send, "the button to be enabled")
        self.tab.tap("#send")
        self.tab.sees("Your vote was not counted")
        self.teacher.reveal()
        self.tab.sees("0 votes. Your vote was not counted")

    @exhaustive_only
    def test_a_vote_cast_while_the_host_restarts_arrives(self):
        self.scan(CHOICE)
        old = self.teacher
        old.kill()
        self.tab.sees("Reconnecting")
        self.tab.tap(".option", 1)
        self.tab.tap("#send")
        self.tab.sees("will be sent when the connection is back")
        Page.teacher = Teacher(BUILD, old.port)
        self.teacher.show(old.poll)
        self.tab.sees(COUNTED)
        self.assertEqual(wait_for(self.teacher.ballots, "the vote"), [{"answer": [1]}])

    @exhaustive_only
    def test_the_teacher_can_turn_the_page_off_and_on(self):
        self.scan(CHOICE)
        self.teacher.send("browsers", allowed=False)
        self.tab.sees("turned off voting from browsers")
        self.assertNotIn(CHOICE["ask"], self.tab.text())
        self.teacher.send("browsers", allowed=True)
        self.tab.sees(CHOICE["ask"])

    @exhaustive_only
    def test_a_phone_that_slept_learns_that_browsers_are_off(self):
        self.scan(CHOICE)
        self.tab.evaluate("host.disconnect()")
        self.teacher.send("browsers", allowed=False)
        self.addCleanup(self.teacher.send, "browsers", allowed=True)
        wait_for(lambda: self.teacher.page_status() == 403, "the host to refuse the page")
        self.tab.evaluate("host.connect()")
        self.tab.sees("turned off voting from browsers")

    @exhaustive_only
    def test_an_encrypted_class_works_after_the_certificate_warning(self):
        self.teacher = Teacher(BUILD, secure=True)
        self.addCleanup(self.teacher.kill)
        self.origin = f"https://{HOST}:{self.teacher.port}"
        self.tab.open(f"{self.origin}/#{self.teacher.code}")
        wait_for(lambda: self.tab.evaluate("document.readyState === 'complete' && !!document.getElementById('proceed-link')"),
                 "the warning")
        self.browser.events.clear()
        self.tab.evaluate("document.getElementById('proceed-link').click()")
        self.ask(CHOICE)
        self.tab.tap(".option", 1)
        self.assertEqual(self.send(), [{"answer": [1]}])
        self.teacher.send("close_room")
        self.tab.sees("The class has ended")


if __name__ == "__main__":
    if not shutil.which("chromium"):
        print("Skipped: chromium is not installed; tests/run installs it")
        sys.exit(77)
    unittest.main()
