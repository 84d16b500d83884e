"""A lecturer builds a lecture with the mouse and takes it to another computer, as in walkthrough-demo.md.

Usage: test_lecture.py BUILD
"""
import json
import re
import shutil
import subprocess
import unittest

from journey import BUILD, Journey
from PIL import Image, ImageDraw, ImageFont

MAX_GESTURES = 60
VOTE = "Does the order of a ring matter?"
TITLES = ["Is a server or a ring faster?", "A ring instead", f"Vote: {VOTE}", "In which order should a ring visit three sites?",
          "Ring all-reduce: Each site visited once", "Does 1F1B shrink the pipeline bubble?", "How much does non-IID data hurt FedAvg?"]


class Lecture(Journey):
    gestures = 0

    def send(self, *arguments):
        """A click, a drag and a key each count as a gesture, unless they are part of typing."""
        keys = arguments[1:] if arguments[0] == "key" else ()
        self.gestures += arguments.count("click") + arguments.count("mouseup") + len([key for key in keys if key != "ctrl+a"])
        super().send(*arguments)

    def tries_click(self, *arguments):
        has_hit = super().tries_click(*arguments)
        self.gestures += has_hit
        return has_hit

    def tiles(self):
        return self.widgets(".+", "pageTile")

    def await_titles(self, titles):
        self.until(lambda: [tile["text"] for tile in self.tiles()] == titles, f"the pages {titles}")

    def add(self, page):
        self.click("Add to lecture", "lectureButton")
        if page == 1:
            self.choose_file("Name the lecture", self.home / "Week 6")
        return self.find(f"Added page {page} to “Week 6”.*", "messageBar")["text"]

    def add_pages(self):
        self.open_example("server or ring", "Is a server or a ring faster?")
        self.add(1)
        self.screenshot("review-added")
        self.click("Ring", "AlternativeBars")
        self.find("The ring is .* faster.*", "PresetHint")
        self.add(2)
        self.open_example("ring order", "In which order should a ring visit three sites?")
        self.add(3)
        self.click("Site by site", "AlternativeBars")
        self.add(4)
        self.open_example("FedAvg", "How much does non-IID data hurt FedAvg?")
        self.find("Finished.*", "TopBar")
        self.click("IID", "AlternativeBars")
        self.click("Answer", "viewSwitch")
        self.assertIn("leaves out the controls “Data”, “Correction” and “Client fraction”", self.add(5))
        self.open_example("1F1B", "Does 1F1B shrink the pipeline bubble?")
        self.find("Finished.*", "TopBar")
        self.click("1F1B", "AlternativeBars")
        self.find(r"No\. The bubble.*", "PresetHint")
        self.click(r"Compare \(2\)", "Tab$")
        self.click("Side by side")
        self.find("B · 1F1B.*", "SideBySide")
        self.add(6)
        self.click("Show the page")

    def edit_pages(self):
        last, before = self.find(re.escape(TITLES[5]), "pageTile"), self.find(re.escape(TITLES[6]), "pageTile")
        _, x, y = self.point(before)
        self.send(*self.point(last), "mousedown", 1, "mousemove", x, y, "mousemove", x, y - 20, "mouseup", 1)
        self.until(lambda: [tile["text"] for tile in self.tiles()][-2:] == TITLES[-2:], "the new order")
        self.click("Ring all-reduce with 8 workers", "pageTile")
        self.click(".*", "typedTitle$")
        self.send("type", TITLES[1] + "\rNobody is in the middle. Each worker sends only to the next one.")
        self.click(r"\+ Question")
        self.send("type", VOTE)
        self.click(".*", "answerText")
        self.send("type", "No, every worker sends the same bytes\tYes, by a factor of two")
        self.click("Add", "QuestionDialog")
        self.find("Tick the right answer.", "questionProblem")
        self.click_on(self.widgets(path="rightAnswer")[1])
        self.click(".*", "revealingPage$")
        self.send("key", "Down", "Return")
        self.screenshot("review-question")
        self.click("Add", "QuestionDialog")
        self.await_titles(TITLES)
        self.screenshot("review-vote")
        self.click(re.escape(TITLES[3]), "pageTile")
        self.find("The control “Order” is hidden.*")
        self.click(TITLES[4], "pageTile")
        self.screenshot("lecture-editor")

    def present(self):
        """Returns what each slide says, with the narration under its title."""
        self.send("key", "F5")
        self.find(re.escape(TITLES[0]), "pageTitle")
        self.assertEqual(self.widgets(path="TopBar|pageTile"), [])
        slides, last = {}, None

        def shown():
            return [each["text"] for each in self.widgets(".+", "lessonScreen")]

        def moves_on():
            """A page ignores the key while it loads its recordings."""
            self.send("key", "Next")
            return shown() != last or TITLES[-1] in slides

        while (texts := shown()) != last:
            said = slides.setdefault(self.find(".+", "pageTitle")["text"], [])
            if not said:
                self.screenshot("lecture-slide" if len(slides) == 5 else f"review-slide-{len(slides)}")
            said.append(" ".join(texts))
            last = texts
            self.until(moves_on, "the next slide")
        self.send("key", "Escape")
        return slides

    def test_from_the_examples_to_the_lecture_hall(self):
        self.start()
        self.add_pages()
        self.edit_pages()
        print(f"{self.gestures} gestures")
        self.assertLessEqual(self.gestures, MAX_GESTURES)
        self.click("Home", "Tab$")
        self.find("Week 6", "Hero")
        self.rondo.terminate()
        self.rondo.wait()
        self.probe.unlink()

        folder = self.folder / "stick/Vorlesung für morgen"
        shutil.copytree(self.home / "Week 6", folder)
        shutil.rmtree(self.home)
        self.home.mkdir()
        files = {file: file.read_bytes() for file in folder.rglob("*.*")}
        checked = subprocess.run([BUILD / "app/rondo-cli", "lesson", "check", folder / "Week 6.md", "--run", "--json"],
                                 check=True, capture_output=True)
        self.assertEqual(json.loads(checked.stdout)["pages"], len(TITLES))
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open settings", folder / "Week 6.md")
        self.await_titles(TITLES)
        self.find("All results are stored")
        slides = self.present()
        self.assertEqual(list(slides), [title.removesuffix(f": {VOTE}") for title in TITLES])
        self.assertIn("Push", " ".join(slides[TITLES[0]]))
        self.assertRegex(" ".join(slides[TITLES[5]]), "GPipe · .*1F1B · ")
        self.assertEqual([title for title, said in slides.items() if "Answer: Yes" in said[0]], [TITLES[4]])

        self.click("Export…")
        self.choose_file("Choose a folder", self.home)
        self.find("Exported .*", "messageBar")
        text = subprocess.run(["pdftotext", self.home / "week-6.pdf", "-"], check=True, capture_output=True, text=True).stdout
        pages = [" ".join(page.split()) for page in text.split("\f")[:-1]]
        self.assertEqual([bool(re.search("Answer: Yes", page)) for page in pages], [title == TITLES[4] for title in TITLES])
        self.assertIn(VOTE, pages[2])
        self.assertTrue((self.home / "week-6.html").exists())
        self.assertEqual(self.recordings(), [])
        self.assertEqual({file: file.read_bytes() for file in folder.rglob("*.*")}, files)

    def write_deck(self, name, count):
        """Each slide has a colour of its own, and no text that a program could read."""
        slides = [Image.new("RGB", (800, 450), (20 * number, 90, 200)) for number in range(1, count + 1)]
        for number, slide in enumerate(slides, 1):
            ImageDraw.Draw(slide).text((40, 40), f"My slide {number}", font=ImageFont.truetype("DejaVuSans.ttf", 48))
        slides[0].save(self.folder / name, save_all=True, append_images=slides[1:])
        return self.folder / name

    def test_own_slides_with_a_run_and_a_whole_example(self):
        self.start()
        self.click("New lecture", "Hero")
        self.choose_file("Name the lecture", self.home / "Week 6")
        self.click(".*", "typedText$")
        self.send("type", "Today:\r- **rings**\r- servers")
        self.click("Add a picture…")
        Image.new("RGB", (300, 400), "orange").save(self.folder / "room.jpg")
        self.choose_file("Add a picture", self.folder / "room.jpg")
        self.find("Remove picture")
        self.screenshot("review-picture")
        self.click("Add slides…")
        self.choose_file("Add slides", self.write_deck("deck.pdf", 3))
        self.await_titles(["Week 6", "Slide 1", "Slide 2", "Slide 3"])
        self.open_example("server or ring", TITLES[0])
        self.add(5)
        self.click("Show the page")
        self.click("Change the view")
        self.click("Timeline", "QAction")
        self.click(re.escape(TITLES[0]), "pageTile")
        self.send("key", "ctrl+Up")
        self.click("Slide 1", "pageTile")
        self.click("Replace the slides…")
        self.choose_file("Replace the slides", self.write_deck("deck.pdf", 10))
        titles = ["Week 6", "Slide 1", "Slide 2", TITLES[0], *(f"Slide {number}" for number in range(3, 11))]
        self.await_titles(titles)
        self.screenshot("review-slides")
        self.click("‹ Lessons")
        self.find("Your lectures")
        self.screenshot("review-course")
        self.click("Week 6", "/Card$")
        self.await_titles(titles)
        self.click("Lab", "Tab$")
        self.click(".*", "lectureChoices")
        self.click("Add the whole example", "QAction")
        self.find("Added pages 13 to 16 to “Week 6”.", "messageBar")
        self.click("Show the page")
        titles += [TITLES[0], "Parameter server with 8 workers", "Server vs. Ring", TITLES[0]]
        self.await_titles(titles)
        self.rondo.terminate()
        self.rondo.wait()
        self.probe.unlink()

        folder = self.folder / "stick"
        shutil.copytree(self.home / "Week 6", folder)
        for gone in self.folder / "deck.pdf", self.folder / "room.jpg":
            gone.unlink()
        shutil.rmtree(self.home)
        self.home.mkdir()
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open settings", folder / "Week 6.md")
        self.await_titles(titles)
        self.send("key", "F5")
        self.find("Week 6", "pageTitle")
        self.send("key", "Next")
        self.assertGreater(self.find(path="pagePictures")["box"][2], 1360)
        self.screenshot("review-own-slide")
        self.send("key", "Escape")
        self.click("Export…")
        self.choose_file("Choose a folder", self.home)
        self.find("Exported .*", "messageBar")
        subprocess.run(["pdftoppm", "-r", "10", self.home / "week-6.pdf", self.folder / "sheet"], check=True)
        sheets = [Image.open(file) for file in sorted(self.folder.glob("sheet-*"))]
        reds = [round(sheet.getpixel((sheet.width - 5, sheet.height - 5))[0] / 20) for sheet in sheets]
        self.assertEqual([red for red, title in zip(reds, titles, strict=True) if title.startswith("Slide")], list(range(1, 11)))


if __name__ == "__main__":
    unittest.main()
