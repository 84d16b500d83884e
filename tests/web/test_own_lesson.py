"""A teacher's own lesson as a web page: test_own_lesson.py BUILD [unittest's arguments]"""
import html
import json
import os
import re
import signal
import subprocess
import time

from depth import exhaustive_only
from exported import BUILD, ROOT, ExportTest, Reader, gradebook, main, run
from teacher import wait_for

LESSON = ROOT / "tests/web/own-lesson.md"


class OwnLesson(ExportTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        run("rondo", "--export-course", cls.folder / "site", "--lesson", LESSON)
        cls.page = cls.folder / "site/own-lesson.html"

    def at_question(self, tab=None):
        tab = tab or self.reader()
        tab.visit(self.page)
        tab.choose("See the run")
        tab.choose("Next")
        return tab

    def predict(self, tab, text):
        tab.enter(".editor input", text)
        tab.press("Enter")

    def reload(self, tab):
        tab.reload()
        tab.loaded(self.page)

    def test_the_teachers_text_stays_text(self):
        tab = self.reader()
        tab.visit(self.page.with_name("index.html"))
        tab.sees("Learn how <b>traffic</b> grows.")
        tab.visit(self.page)
        self.assertEqual(tab.evaluate("document.title"), "Rings <script>alert(1)</script> & %%DATA%%")
        self.assertEqual(tab.text_of("h1"), "Four </h1> workers")
        tab.sees("<img src=x onerror=alert(1)> stays text, and so does a link.")
        self.assertEqual([tab.count(f"main {tag}") for tag in ("img", "script", "a:not(.term)", "li strong", "li li code", "td")],
                         [0, 0, 0, 1, 1, 2])
        self.assertIn("Four </text><script>alert(2)</script>", tab.text_of(".picture text"))
        self.keep_screenshot(tab, "own-text")

    def test_nothing_gives_the_answer_away_before_the_prediction(self):
        tab = self.at_question()
        shown = "document.querySelector('header').outerHTML + document.querySelector('main').outerHTML"
        for giveaway in ("1.2×", "barely", "The traffic"):  # (2·7/8) / (2·3/4) = 1.17
            self.assertNotIn(giveaway, tab.evaluate(shown))
        tab.click("#progress button", 2)
        tab.press("ArrowRight")
        self.predict(tab, "5")
        tab.sees("Enter a number from 0 to 4×.")
        self.assertEqual(tab.text_of("h1"), "Eight workers")
        self.predict(tab, "2")
        self.assertIn("1.2×", tab.text_of(".picture text"))
        self.assertEqual(tab.count(".editor"), 0)

    @exhaustive_only
    def test_each_answer_gets_its_own_reply(self):
        for answer, reply in (("1,2", "It barely <i>grows</i>."), ("1.06", "It does grow."), ("1.27", "It grows far less."),
                              ("2.05", "There are also more links."), ("4", "It grows far less.")):
            tab = self.at_question()
            self.predict(tab, answer)
            tab.choose("Next")
            self.assertEqual(tab.text_of(".outcome > :last-child"), reply)

    def test_a_control_shows_a_run_that_was_trained_beforehand(self):
        tab = self.at_question()
        tab.choose("Skip")
        tab.choose("Next")
        self.assertNotIn("Your run", tab.picture())
        tab.choose("Tiny")
        self.assertIn("Your run", tab.text_of(".picture text"))

    @exhaustive_only
    def test_answers_survive_a_reload_also_where_storage_is_blocked(self):
        for blocked in (False, True):
            tab = self.reader("phone")
            if blocked:
                tab.call("Page.addScriptToEvaluateOnNewDocument",
                         source="Object.defineProperty(window, 'localStorage', {get() { throw new DOMException('', 'SecurityError'); }})")
            tab.visit(self.page)
            self.assertEqual("does not store your answers" in tab.text(), blocked)
            self.predict(self.at_question(tab), "3")
            self.reload(tab)
            tab.sees("Your prediction: 3×")

    @exhaustive_only
    def test_a_second_tab_cannot_change_a_prediction(self):
        first = self.at_question()
        second = Reader(self.browser, first.context, 1366, 768)
        second.visit(self.page)
        self.predict(second, "3")
        first.call("Page.bringToFront")
        self.predict(first, "1.2")
        first.sees("Your prediction: 3×")

    def test_the_second_half_of_a_double_tap_does_not_skip(self):
        """Wherever Skip appears, a finger may just have tapped there."""
        tab = self.at_question(self.reader("phone"))
        skip = tab.point(".actions .link", 0, 0.5, 0.5)
        tab.choose("Back")
        tab.evaluate(f"""document.querySelector(".actions .primary").style.cssText =
            "position: fixed; width: 60px; left: {skip['x'] - 30}px; top: {skip['y'] - 20}px" """)
        now = time.time()
        for kind in "mousePressed", "mouseReleased":
            tab.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, timestamp=now, **skip)
        self.assertEqual(tab.point(".actions .link", 0, 0.5, 0.5), skip)
        for seconds, is_open in (0.3, True), (5, False):
            for kind in "mousePressed", "mouseReleased":
                tab.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, timestamp=now + seconds, **skip)
            self.assertEqual(tab.count(".editor") > 0, is_open)

    def test_a_second_tab_keeps_the_explanation_of_the_first(self):
        lesson = self.folder / "why.md"
        lesson.write_text(
            "# Why\nFormat: 2\nGroup: peers\nMinutes: 1\nLearn: why\n\n## Rings\nThink first.\n\n```explain\nask: Why is it fast?\n```\n")
        run("rondo", "--export-course", self.folder / "why", "--lesson", lesson)
        page = self.folder / "why/why.html"
        first = self.reader()
        first.visit(page)
        second, asleep = (Reader(self.browser, first.context, 1366, 768) for _ in range(2))
        asleep.call("Page.addScriptToEvaluateOnNewDocument", source="""for (const kind of ["storage", "focus"])
            addEventListener(kind, (event) => event.stopImmediatePropagation(), true)""")
        for tab in second, asleep:
            tab.visit(page)
        first.call("Page.bringToFront")
        first.enter("textarea", "The ring splits the gradient.")
        wait_for(lambda: second.evaluate("document.querySelector('textarea').value") == "The ring splits the gradient.", "the other tab")
        wait_for(lambda: "splits" in asleep.evaluate("JSON.stringify(localStorage)"), "the storage")
        asleep.call("Page.bringToFront")
        asleep.enter("textarea", "Also")
        asleep.reload()
        asleep.loaded(page)
        self.assertEqual(asleep.evaluate("document.querySelector('textarea').value"), "The ring splits the gradient.\nAlso")

    @exhaustive_only
    def test_the_keyboard_alone_plays_the_lesson_and_hands_it_in(self):
        tab = self.reader()

        def tab_to(selector, text=""):
            for _ in range(30):
                if tab.evaluate(f"document.activeElement.matches({json.dumps(selector)})"):
                    return tab.call("Input.insertText", text=text) if text else tab.press("Enter")
                tab.press("Tab")
            self.fail(f"Tab does not reach {selector}")

        tab.visit(self.page)
        tab_to(".term")
        self.assertEqual(tab.text_of("dialog[open] h2").lower(), "ring all-reduce")
        self.keep_screenshot(tab, "own-term")
        for key in ("Escape", "ArrowRight", "Enter"):
            tab.press(key)
        tab_to(".editor input", "1.2")
        for key in ("Enter", "Enter", "Enter"):
            tab.press(key)
        tab_to("summary")
        tab_to(".editor input", "3 3")
        for key in ("Enter", "Enter"):
            tab.press(key)
        tab.sees("The loss falls faster.")
        tab_to("textarea", " \n\u200b")
        tab_to(".primary")
        tab.sees("The explanation on page 5 is empty.")
        tab_to(".story .primary")
        tab.sees("Enter your name first.")
        tab_to(".story input", "=Ada")
        tab.press("Enter")
        wait_for((self.downloads / "own-lesson-ada-answers.json").exists, "the download")

        self.assertIn("--lesson", gradebook(self.downloads)[0]["problem"])
        [row] = gradebook(self.downloads, "--lesson", LESSON)
        self.assertEqual([row[key] for key in ("student", "own-lesson.status", "own-lesson.growth.verdict", "own-lesson.curve.verdict")],
                         ["'=Ada", "incomplete", "correct", "wrong"])
        tab.call("Emulation.setEmulatedMedia", media="print")
        self.assertNotIn("Download answers", tab.text())
        for part in ("Name: =Ada", "It barely <i>grows</i>.", "The traffic barely grows.", "Why does the traffic barely grow?"):
            self.assertIn(part, tab.text())

    @exhaustive_only
    def test_a_viewer_without_scripts_gets_the_text_and_the_first_picture_but_no_answer(self):
        tab = self.reader("phone")
        tab.call("Emulation.setScriptExecutionDisabled", value=True)
        tab.open(self.page.as_uri())
        for text in ("download the file and open it in a browser", "Four </h1> workers", "<img src=x onerror=alert(1)> stays text"):
            tab.sees(text)
        self.assertNotRegex(tab.text(), "barely|Loading")
        self.assertEqual(tab.evaluate("[...document.images].map((image) => image.naturalWidth > 0 && image.alt.length > 10)"), [True])
        self.keep_screenshot(tab, "own-no-scripts")
        self.assertEqual(self.at_question().count("#preview"), 0)

    @exhaustive_only
    def test_a_frame_that_blocks_downloads_and_dialogs_can_hand_in_and_restart(self):
        tab = self.at_question(self.reader("phone"))
        tab.sees("skipping makes the lesson incomplete")
        frame = self.folder / "site/course.html"
        frame.write_text('<meta name="viewport" content="width=device-width"><body style="margin: 0">'
                         f'<iframe style="border: 0" width="380" height="740" sandbox="allow-scripts" src="{self.page.name}"></iframe>')
        tab.open(frame.as_uri())
        tab.enter_frame()
        while tab.text_of("h1") != "Hand in your answers":
            tab.choose("Skip") if tab.count(".editor") else tab.click(".actions .primary")
        tab.enter(".story input", "Zoë  <O'Neil>")
        tab.choose("Copy answers")
        pasted = html.escape(tab.evaluate("document.querySelector('.copied').value")).replace(" ", "\n")
        (self.downloads / "oneilzoe_7_text.html").write_text(f"<html><title>Zoë</title><p>Dear teacher,</p><p>{pasted}</p></html>")
        [row] = gradebook(self.downloads, "--lesson", LESSON)
        self.assertEqual((row["student"], row["problem"]), ("Zoë <O'Neil>", ""))
        self.keep_screenshot(tab, "own-framed")
        for label, title in (("Cancel", "Hand in your answers"), ("Restart", "Four </h1> workers")):
            tab.choose("Restart lesson")
            tab.choose(label)
            self.assertEqual((tab.text_of("h1"), tab.count("dialog[open]")), (title, 0))

    @exhaustive_only
    def test_terms_and_values_reach_safari_and_screen_readers(self):
        self.assertNotRegex(self.page.read_text(), r"text-decoration: *\w+ ")  # Safari ignores this shorthand with several values
        tab = self.at_question()
        self.predict(tab, "2")
        values = re.findall(r"(?m)^[\d.]+×$", tab.text_of(".picture text[font-weight]"))
        self.assertEqual(len(values), 2)
        for value in values:
            self.assertIn(value, tab.evaluate("document.querySelector('.picture').getAttribute('aria-label')"))

    @exhaustive_only
    def test_a_lesson_of_format_1_has_its_panels_and_its_fault(self):
        run("rondo", "--export-course", self.folder / "released", "--lesson", ROOT / "tests/app/released/lesson.md")
        tab = self.reader()
        tab.visit(self.folder / "released/lesson.html")
        while tab.text_of("h1") != "Hand in your answers":
            self.assertEqual((tab.count(".picture svg"), tab.flaws()), (1, []))
            tab.choose("Skip") if tab.count(".editor") else tab.click(".primary")

    def test_a_picture_of_private_samples_is_left_out(self):
        (self.folder / "visits.csv").write_text("age,dose,label\n" + "".join(f"{i * 37 % 101},{i * 53 % 97},{i % 2}\n" for i in range(200)))
        for shares in False, True:
            data = json.dumps({"kind": "csv", "path": str(self.folder / "visits.csv"), "share_samples": shares})
            lesson = self.folder / f"visits-{shares}.md"
            lesson.write_text("# Visits\nFormat: 2\nGroup: gradients\nMinutes: 5\nLearn: a boundary\n\n## The rows\nHere they are.\n"
                              f"```open visits\npreset: simulated-ring-8\nset: data={data}\nset: stop.steps=5\n```\n```run\n```\n"
                              "```view panel\nname: data\nruns: visits\ncaption: One dot for each visit.\n```\n")
            run("rondo", "--export-course", self.folder / lesson.stem, "--lesson", lesson)
            page = "".join(file.read_text() for file in (self.folder / lesson.stem).glob("*.html"))
            self.assertEqual(("picture is left out" in page, "One dot for each visit" in page), (not shares, shares))

    @exhaustive_only
    def test_an_export_replaces_no_foreign_file_and_writes_nothing_if_it_is_cancelled(self):
        site = self.folder / "homepage"
        site.mkdir()
        (site / "index.html").write_text("mine")
        self.assertIn("index.html", run("rondo", "--export-course", site, "--lesson", LESSON, code=2).stderr)
        self.assertEqual((site / "index.html").read_text(), "mine")
        (site / "index.html").unlink()
        with subprocess.Popen([BUILD / "app/rondo", "--export-course", site], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True, env=os.environ | {"TMPDIR": str(site)}) as export:
            self.assertRegex(export.stdout.readline(), r"^Page 1 of \d+: ")
            export.send_signal(signal.SIGINT)
            self.assertIn("cancelled", export.communicate()[1])
        self.assertEqual((export.returncode, list(site.glob("*.html")), list(site.glob("rondo-*"))), (1, [], []))


if __name__ == "__main__":
    main()
