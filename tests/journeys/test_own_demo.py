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
        self.find(re.escape(QUESTION), "pageTitle")
        self.find("Which has the shortest step time.*")  # all alternatives have run
        self.assertEqual(self.widgets(path="TopBar|AlternativeBars|PresetHint"), [])
        said = []
        while self.find(".+", "slideCounter")["text"] != "4 / 4":
            self.send("key", ("Next", "Right", "space", "Down")[len(said) % 4])
            said.append("".join(line["text"] for line in self.widgets(path="#narration$")))
            self.assertLess(len(said), 20, said)
            if said[-1].startswith("Push") and sum(line.startswith("Push") for line in said) == 1:
                self.screenshot("demo-slide")
        self.assertLessEqual({"Backward pass", "Push", "Pull"}, {line.split(":")[0] for line in said})
        self.assertEqual(sum("Backward pass" in line for line in said), 1, said)
        best = min(json.loads(printed)["alternatives"], key=lambda alternative: alternative["values"][0])
        self.find(f"Answer: {best['label']}.*")
        self.send("key", "Next", "Prior")
        self.find("3 / 4", "slideCounter")
        self.send("key", "Escape")
        self.find("Run", "TopBar")
        self.send("key", "alt+1")
        self.find(re.escape(QUESTION), "Hero")


if __name__ == "__main__":
    unittest.main()
