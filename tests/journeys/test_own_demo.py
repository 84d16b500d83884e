"""A lecturer makes a demo, and presents it on another machine, as in demos.md. Usage: test_own_demo.py BUILD"""
import json
import re
import subprocess
import unittest

from journey import BUILD, Journey

QUESTION = "Does a second server help?"


class OwnDemo(Journey):
    clicks = 0

    def tries_click(self, *arguments):
        has_hit = super().tries_click(*arguments)
        self.clicks += has_hit
        return has_hit

    def make_demo(self, file):
        self.start()
        self.click("New experiment")
        self.click(r"Param\. server")
        self.click_on(self.find("Servers", "FrontPage"), 0.1, button=3)
        self.click("Pin as a control.*", "QAction")
        self.click("Done")
        self.find(r"A demo needs a question\.")
        self.click(".*", "DemoEditor/QPlainTextEdit")
        self.send("type", QUESTION)
        self.find("1, 2, 4", "DemoEditor")
        self.screenshot("demo-editor")
        self.click("Done")
        self.find("With 1 server, a step takes.*", "PresetHint")
        self.send("key", "ctrl+s")
        self.choose_file("Save settings", file)
        self.until(file.exists, "saving")
        self.assertLessEqual(self.clicks, 15)
        self.rondo.terminate()
        self.rondo.wait()
        self.probe.unlink()

    def has_both_alternatives(self):
        """Looks at the slide after the question. The other alternative is read in the background."""
        self.send("key", "Next")
        first = self.find("(Forward|Backward) pass.*", "narration")["text"]
        self.send("key", "Prior")
        self.find(re.escape(QUESTION), "slideQuestion")
        return first.startswith("Backward")

    def test_from_a_new_experiment_to_the_lecture(self):
        self.make_demo(self.home / "demo.json")
        file = self.home.rename(self.folder / "stick") / "demo.json"
        self.home.mkdir()
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open settings", file)
        self.find(re.escape(QUESTION), "exampleQuestion")
        self.find("With 1 server, a step takes.*", "PresetHint")
        self.click("2", "AlternativeBars")
        answer = self.find(".* with 2 servers.* with 1 server.*", "PresetHint")["text"]
        printed = subprocess.run([BUILD / "app/rondo-cli", "run", file, "--answer", "--json"], check=True, capture_output=True).stdout
        two, one = (float(number) / 1000 for number in re.findall(r"([\d.]+)\sms", answer))
        for shown, alternative in zip((one, two), json.loads(printed)["alternatives"], strict=False):
            self.assertAlmostEqual(shown / alternative["values"][0], 1, delta=0.006)
        self.find(path="/TimelineView$")

        self.send("key", "F5")
        self.find(re.escape(QUESTION), "slideQuestion")
        self.assertEqual(self.widgets(path="TopBar|AlternativeBars|PresetHint"), [])
        self.send("key", "space")
        self.find("(Forward|Backward) pass.*", "narration")  # a beginning that both alternatives share is shortened
        self.click("1", "AlternativeBars")  # the keys must not stay with this control
        self.find("Press Page Down.*", "narration")
        self.find("Check fairly")  # all alternatives have run
        self.until(self.has_both_alternatives, "the story of two alternatives")
        said = []
        while "Change a control to ask again" not in said:
            self.send("key", ("Next", "Right", "space", "Down")[len(said) % 4])
            said.append(self.find(".+", "#narration$")["text"])
            self.assertLess(len(said), 20, said)
            if said[-1].startswith("Push") and sum(line.startswith("Push") for line in said) == 1:
                self.screenshot("demo-slide")
        self.assertLessEqual({"Backward pass", "Push", "Pull"}, {line.split(":")[0] for line in said})
        self.assertEqual(said.count("Every worker has the new parameters"), 2, said)
        self.assertRegex(said[-2], "servers.*faster|faster.*servers")
        self.find(".*1 server.*2 servers.*4 servers.*", "answerSentence")
        self.send("key", "Next", "Prior", "Left")
        self.find(re.escape(said[-3]), "narration")
        self.send("key", "Escape")
        self.find("Run", "TopBar")
        self.send("key", "alt+1")
        self.find(re.escape(QUESTION), "Hero")


if __name__ == "__main__":
    unittest.main()
