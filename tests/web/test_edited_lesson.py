"""What becomes of a student's work when the teacher edits a lesson and exports it again: test_edited_lesson.py BUILD"""
import json

from exported import ExportTest, gradebook, main, run

WHY = "## Why\n```explain\nask: Why is the ring so fast?\n```\n"
LESSON = f"""# Rings
Format: 3
## Guess
```open ring
preset: simulated-ring-8
set: stop.steps=2
```
```predict speed
ask: Which is fatser?
choice: A sever
right: A ring
```
```run
```
{WHY}"""
OTHER = "## Other\n```explain\nask: Why is the server so slow?\n```\n"
# Each edit says whether the prediction and the explanation still count.
EDITS = {"a new title": ({"# Rings": "# All-reduce"}, True, True),
         "corrected words": ({"fatser": "quicker", "sever": "server", "so fast?": "so fast"}, True, True),
         "another explanation in front": ({WHY: OTHER + WHY}, True, True),
         "another explanation in its place": ({WHY: OTHER}, True, False),
         "other options": ({"A sever": "Gossip", "A ring": "A tree"}, False, True),
         "another run": ({"stop.steps=2": "stop.steps=3"}, False, True)}

FILE_TEXT = "new Answers(packed.data).fileText()"


class EditedLesson(ExportTest):
    def export(self, name, text):
        (self.folder / f"{name}.md").write_text(text)
        run("rondo", "--export-course", self.folder / "site", "--lesson", self.folder / f"{name}.md")
        return self.folder / f"site/{name}.html"

    def test_work_stays_with_what_was_asked(self):
        tab = self.reader()
        tab.visit(self.export("rings", LESSON))
        tab.click(".editor .option", 1)
        tab.click(".actions .primary")
        tab.choose("Next")
        tab.enter("textarea", "No bottleneck.")
        handed_in = self.folder / "answers"
        handed_in.mkdir()
        answers = json.loads(tab.evaluate(FILE_TEXT))
        (handed_in / "ada.json").write_text(json.dumps(answers | {"student": "Ada"}))
        for name, (changes, keeps_prediction, keeps_explanation) in EDITS.items():
            with self.subTest(name):
                text = LESSON
                for old, new in changes.items():
                    text = text.replace(old, new)
                tab.visit(self.export("rings", text))
                now = json.loads(tab.evaluate(FILE_TEXT))
                self.assertEqual(now["predictions"][0]["answer"], [1] if keeps_prediction else [])
                written = {block["ask"][:15]: block["text"] for block in now["explanations"] if block["text"]}
                self.assertEqual(written, {"Why is the ring": "No bottleneck."} if keeps_explanation else {})
                row, = gradebook(handed_in, "--lesson", self.folder / "rings.md")
                self.assertEqual(row["rings.speed.verdict"], "correct" if keeps_prediction else "undecided")
                self.assertEqual(row[f"rings.explanation_{len(now['explanations'])}"], "No bottleneck." if keeps_explanation else "")

    def test_answers_of_the_first_layout_are_taken_over(self):
        tab = self.reader()
        tab.visit(self.export("old", LESSON).with_name("index.html"))
        asked = json.dumps(["speed", "choice", ["A sever", "A ring"], 0, 0], separators=(",", ":"))
        stored = {"page": 1, "revealed": 0, "student": "Ada", "predictions": [{"asked": asked, "answer": [1]}], "explanations": ["Mine."]}
        tab.evaluate(f"""localStorage['rondo.lesson.1.["old","Rings"]'] = {json.dumps(json.dumps(stored))}""")
        tab.visit(self.folder / "site/old.html")
        now = json.loads(tab.evaluate(FILE_TEXT))
        self.assertEqual((now["student"], now["predictions"][0]["answer"], now["explanations"][0]["text"]), ("Ada", [1], "Mine."))

    def test_the_index_keeps_earlier_lectures(self):
        for name in "week-1", "week-2", "week-1":
            index = self.export(name, f"# {name}\nFormat: 3\n## Hello\n").with_name("index.html")
        self.assertRegex(index.read_text(), "(?s)<h2>week-1</h2>.*<h2>week-2</h2>")
        self.assertEqual(index.read_text().count("<h2>week-1</h2>"), 1)
        index.with_name("week-2.html").unlink()
        self.export("week-1", "# week-1\nFormat: 3\n## Hello\n")
        self.assertNotIn("week-2", index.read_text())


if __name__ == "__main__":
    main()
