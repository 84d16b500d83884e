"""A newcomer's first minutes. Usage: test_first_minutes.py BUILD [CLASS]"""
import json
import re
import unittest

from depth import EXHAUSTIVE
from journey import ROOT, WHEEL_DOWN, Journey

EXAMPLES = json.loads((ROOT / "resources/runs/presets.json").read_text())
QUICK_EXAMPLES = "pipeline-gpipe.json", "serve-burst.json"


class InTheLab(Journey):
    def await_end_of_run(self):
        self.until(lambda: self.widgets("Run", "TopBar") and not self.widgets("Cancel.*", "questionPage"), "the end of the run")

    def parts_of(self, label):
        """The widgets of the example's control with this label."""
        page = self.widgets(path="questionPage")
        first = next(index for index, each in enumerate(page) if each.get("accessibleName") == label)
        parts = []
        for each in page[first + 1:]:
            if not each["path"].startswith(page[first]["path"] + "/"):
                break
            parts.append(each)
        return parts

    def move(self, label):
        """Chooses a neighbouring alternative."""
        def choice():
            return [(each.get("value"), each.get("checked"), each.get("currentIndex")) for each in self.parts_of(label)]
        before, parts = choice(), self.parts_of(label)
        if slider := next((each for each in parts if "maximum" in each), None):
            def stop(value):
                return self.point(slider, 0.04 + 0.92 * (value - slider["minimum"]) / (slider["maximum"] - slider["minimum"]))
            now = slider["value"]
            self.send(*stop(now), "mousedown", 1, *stop(now - 1 if now > slider["minimum"] else now + 1), "mouseup", 1)
        elif menu := next((each for each in parts if "currentIndex" in each), None):
            self.click_on(menu)
            self.send("key", "Up" if menu["currentIndex"] else "Down", "Return")
        else:
            buttons = [each for each in parts if each.get("checkable")]
            chosen = next((index for index, each in enumerate(buttons) if each["checked"]), 0)
            self.click_on(buttons[(chosen + 1) % len(buttons)])
        self.until(lambda: choice() != before, f"a change of {label}")


class GettingStarted(InTheLab):
    def correct_predictions(self):
        return int(self.find(r"\d+ of \d+ correct", "PredictionStrip")["accessibleDescription"].split()[0])

    def test_the_steps_of_the_manual(self):
        self.start()
        self.click("Run a first example")
        self.find(".*learns to read digits.*")
        self.until(lambda: re.search("1/500×.*1/20×", str(self.state()["speeds"])), "the slow first step and the faster rest")
        self.await_end_of_run()
        self.assertGreaterEqual(self.correct_predictions(), 5)
        kept = self.recordings()
        self.assertEqual([self.replay(file)["steps"] for file in kept], [60], "its copy for the chart is gone")

        self.move("Workers")
        self.find(".*3 workers.*4 workers.*", "PresetHint")
        self.move("Bandwidth")
        self.find(".*200 Mbit/s.*", "PresetHint")

        self.send("key", "ctrl+k")
        self.send("type", "server or ring")
        self.send("key", "Return")
        self.find(re.escape("Is a server or a ring faster?"), "exampleQuestion")
        self.click("Ring", "questionPage")
        self.find(".*ring.*server.*", "PresetHint")
        self.find(".+", "exampleWhy")
        height = self.find(path="exampleQuestion")["box"][3]
        self.choose("v", "Projector.*")
        self.until(lambda: self.find(path="exampleQuestion")["box"][3] > height, "larger type")
        self.await_end_of_run()
        self.assertLessEqual(set(kept), set(self.recordings()))


class FeaturedExamples(InTheLab):
    def open_card(self, example):
        def is_in_sight():
            if self.find(re.escape(example["question"]), "/Card$")["box"][3] > 40:
                return True
            self.send("mousemove", 680, 600, *3 * ("click", WHEEL_DOWN))
        self.click("Home", "Tab$")
        self.until(is_in_sight, "scrolling to the card")
        self.click(re.escape(example["question"]), "/Card$")
        self.find(re.escape(example["question"]), "exampleQuestion")

    def test_each_control_moves_during_a_run_and_after_it(self):
        self.start()
        featured = sorted((each for each in EXAMPLES if "featured" in each), key=lambda each: each["featured"])
        for example in featured if EXHAUSTIVE else [each for each in featured if each["file"] in QUICK_EXAMPLES]:
            print(example["title"], flush=True)
            # The first control may choose a kind that the others do not apply to.
            labels = [control["label"] for control in reversed(example["controls"])]
            self.open_card(example)
            for label in labels:
                self.move(label)
            self.await_end_of_run()
            self.move(labels[-1])
        self.await_end_of_run()


if __name__ == "__main__":
    unittest.main()
