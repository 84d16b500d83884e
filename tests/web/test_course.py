"""The built-in lessons as web pages, played to their ends and graded: test_course.py BUILD [unittest's arguments]

It exports one lesson, or all with RONDO_EXHAUSTIVE=1. RONDO_LESSON names a lesson's file instead, and RONDO_COURSE a folder that is
already exported.
"""
import json
import os
import re
from pathlib import Path

from depth import EXHAUSTIVE
from exported import ROOT, SIZES, ExportTest, gradebook, main, run, unpacked
from teacher import wait_for

FILES = os.environ.get("RONDO_LESSON") or ("[0-9]*.md" if EXHAUSTIVE else "*-cluster.md")
LESSONS = [re.sub(r"^\d+-", "", file.stem) for file in sorted((ROOT / "resources/lessons").glob(FILES))]


class Course(ExportTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.site = Path(os.environ.get("RONDO_COURSE") or cls.folder / "site")
        if not cls.site.exists():
            run("rondo", "--export-course", cls.site, *(word for name in LESSONS for word in ("--lesson", name)))

    def predict(self, tab, question, correctly):
        result = question["result"]
        if question["options"]:
            wrong = result[::-1] if question["kind"] == "order" else [(result[0] + 1) % len(question["options"])]
            for option in result if correctly else wrong:
                tab.click(".option", option)
            return
        low, high = question["low"], question["high"]
        values = result if correctly else [low if value - low > high - value else high for value in result]
        if question["kind"] == "curve":
            tab.choose("Type values instead")
        tab.enter(".editor input", " ".join(map(repr, values)))

    def try_picture(self, tab, page):
        finished = tab.picture()
        if page.get("replaySeconds"):
            tab.click(".player input")
            tab.press("Home")
            # A replay may begin as it ends.
            self.assertTrue(any(tab.picture() != finished or tab.press("ArrowRight") for _ in page["picture"]["frames"]), page["title"])
            tab.press("End")
            self.assertEqual(tab.picture(), finished)
        for number, control in enumerate(page.get("controls", []), 1):
            stop = 0 if control["start"] else len(control["stops"]) - 1
            if control["slider"]:
                tab.click(f".controls > :nth-child({number + 1}) input")
                tab.press("End" if stop else "Home")
            else:
                tab.click(f".controls > :nth-child({number + 1}) button", stop)
            self.assertTrue(tab.picture() != finished or tab.text_of(".footer .problem"), control["label"])
            tab.choose("Reset")
            self.assertEqual(tab.picture(), finished)

    def play(self, name, size, correctly):
        file = self.site / f"{name}.html"
        pages = json.loads(unpacked(file))["data"]["pages"]
        tab = self.reader(size)
        tab.visit(file)
        for number, page in enumerate(pages, 1):
            self.assertEqual(tab.text_of("h1"), page["title"])
            if "question" in page or page["runs"]:
                self.assertEqual(tab.flaws(), [], page["title"])
                self.keep_screenshot(tab, f"{size}-{name}-{number:02}-before")
                if "question" in page:
                    top = tab.evaluate("document.querySelector('.ask').getBoundingClientRect().top + scrollY")
                    self.assertLess(top, 600, page["title"])
                    self.predict(tab, page["question"], correctly)
                tab.click(".actions .primary")
            self.assertEqual(tab.count(".story .correct" if correctly else ".story .wrong"), len(page["outcomes"]), page["title"])
            self.assertEqual(tab.flaws(), [], page["title"])
            self.keep_screenshot(tab, f"{size}-{name}-{number:02}")
            if "picture" in page:
                self.assertNotRegex(tab.text_of(".picture text"), r"(?m)^×[2-4]$")  # a few workers are never drawn as a group
                self.try_picture(tab, page)
            if "explain" in page:
                tab.enter("textarea", "Because of the network.")
            tab.click(".actions .primary")
        tab.sees("Your answers are complete.")
        self.assertEqual(tab.flaws(), [])
        tab.enter(".story input", size)
        tab.choose("Download answers")
        self.keep_screenshot(tab, f"{size}-{name}-hand-in")
        wait_for((self.downloads / f"{name}-{size}-answers.json").exists, "the download")
        tab.call("Page.close")
        return sum("question" in page for page in pages)

    def test_every_lesson_plays_to_its_end_and_the_gradebook_agrees_with_the_pages(self):
        questions = 0
        for name in LESSONS:
            for size in SIZES:
                with self.subTest(lesson=name, size=size):
                    asked = self.play(name, size, correctly=size == "laptop")
            questions += asked
        rows = [[row[key] for key in ("student", "lessons_complete", "predictions", "correct", "problem", "notes")]
                for row in gradebook(self.downloads)]
        self.assertEqual(rows, [["laptop", str(len(LESSONS)), str(questions), str(questions), "", ""],
                                ["phone", str(len(LESSONS)), str(questions), "0", "", ""]])

    def test_no_lesson_exceeds_3_mb(self):
        self.assertLess(max((self.site / f"{name}.html").stat().st_size for name in LESSONS), 3_000_000)

    def test_the_index_says_that_the_runs_were_recorded_and_leads_to_each_lesson(self):
        for size in SIZES:
            tab = self.reader(size)
            tab.visit(self.site / "index.html")
            tab.sees("The runs were recorded")
            self.assertEqual((tab.count(".lessons a img"), tab.flaws()), (len(LESSONS), []))
            self.keep_screenshot(tab, f"{size}-index")
            tab.click(".lessons a", len(LESSONS) - 1)
            tab.loaded(self.site / f"{LESSONS[-1]}.html")


if __name__ == "__main__":
    main()
