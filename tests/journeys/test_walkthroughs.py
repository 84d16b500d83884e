"""The steps of the manual, with its pictures. Usage: test_walkthroughs.py BUILD [CLASS]"""
import os
import re
import shutil
import unittest

import test_map
from depth import EXHAUSTIVE
from journey import ROOT, Journey
from ports import reserved_port

# Sets of runs take minutes here. By default, e2e/tst_example_answers and e2e/tst_own_demo check them with smaller runs.
WAITS_FOR_SETS = EXHAUSTIVE or "RONDO_SCREENSHOTS" in os.environ


class Walkthrough(Journey):
    def await_run(self, count):
        """Waits until the window has finished this many runs, and returns the report of the last."""
        self.until(lambda: len(self.recordings()) == count, f"run {count}")
        self.find("Finished.*", "TopBar")
        return self.replay(max(self.recordings(), key=os.path.getmtime))


class OwnRun(Walkthrough):
    """walkthrough-own-run.md"""

    picture, place_of, drag, gesture = test_map.Map.picture, test_map.Map.place_of, test_map.Map.drag, test_map.Map.gesture
    type, set, gestures = test_map.Map.type, test_map.Map.set, 0

    def test_from_a_new_experiment_to_real_workers_and_a_comparison(self):
        self.start()
        self.click("New experiment.*")
        self.find("Until you press Run, all numbers are predictions.*")
        self.screenshot("own-run-prediction")
        self.click("Run", "TopBar")
        self.await_run(1)

        self.click("This PC")
        self.click("Run", "TopBar")
        ring = self.await_run(2)
        self.assertEqual(ring["spec"]["run_on"], "processes")
        self.find(".*with slowed processes.*", "PresetHint")

        self.click(r"Param\. server", "StrategyTiles")
        self.click("Run", "TopBar")
        self.find(r".*[Ss]low(ed| motion).*step [3-9]\d.*|Finished.*", "TopBar")
        self.screenshot("own-run-real")
        server = self.await_run(3)
        # The two add in another order, and Adam amplifies that rounding in later steps.
        self.assertAlmostEqual(server["history"][0]["test_loss"], ring["history"][0]["test_loss"], places=3)
        self.assertAlmostEqual(server["test_loss"], ring["test_loss"], delta=0.03)
        self.find("A step takes .* with the parameter server, and .* with the ring.*", "PresetHint")
        self.assertEqual([tab for tab in self.widgets("Updates", "Tab$") if tab["box"][2]], [], "this tab would be empty")
        self.click(r"Compare \(3\)", "Tab$")
        self.find("Ring on slowed processes.*")
        self.click("Side by side")
        self.find("B · Parameter server.* per step", "SideBySide")
        self.screenshot("own-run-comparison")
        self.send("key", "Escape")
        self.find("Run", "TopBar")

        self.click("Simulated")
        self.click("Map", "viewSwitch")
        self.drag("Worker 2", "+ Site")
        self.type("Annex")
        self.drag("Worker 3", "Annex")
        self.send("mousemove", *self.place_of("Annex"), "click", 1)
        self.set("Uplink", "20 Mbit/s")
        self.click("Run", "TopBar")
        self.assertRegex(self.await_run(4)["verdict"]["text"], "uplink.*Annex|Annex.*uplink")
        self.screenshot("own-run-map")
        self.send("key", "ctrl+s")
        self.choose_file("Save settings", self.home / "mine.json")
        self.until((self.home / "mine.json").exists, "saving")


class Readme(Journey):
    def test_the_map_comes_with_its_arithmetic(self):
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open", shutil.copy(ROOT / "resources/runs/ring-order.json", self.home / "sites.json"))
        self.find(".*Oslo.*", "DerivationCard")
        self.screenshot("map-arithmetic")


class Pipelines(Walkthrough):
    """walkthrough-pipelines.md"""

    def run_all(self):
        self.click("Run all")
        while (button := self.find("Check fairly|Cancel .*", "questionPage")["text"]).startswith("Cancel"):
            self.until(lambda: not self.widgets(re.escape(button), "questionPage"), "the next run")
        return self.find(".+", "answerSentence")["text"]

    def test_from_the_bubble_to_stale_weights(self):
        self.start()
        self.open_example("1F1B", "Does 1F1B shrink the pipeline bubble?")
        self.find("With GPipe, the bubble is 27%.*", "PresetHint")
        self.find("Finished.*", "TopBar")
        self.screenshot("pipelines-gpipe")
        self.click("1F1B", "questionPage")
        self.find(r"No\. The bubble is 27% with both.* 4 micro-batches instead of 8.*", "PresetHint")
        if WAITS_FOR_SETS:
            self.assertIn("for 8 micro-batches", self.run_all())
            self.screenshot("pipelines-bubble")

        self.open_example("PipeDream", "What if a pipeline never flushes?")
        self.find("With PipeDream, the bubble is.*", "PresetHint")
        if WAITS_FOR_SETS:
            self.assertRegex(self.run_all(), r"^The bubble falls from 43% to 0\.\d%, and that pays")
            self.screenshot("pipelines-stale")
            self.click("Network")
        self.find(path="/CurveCanvas")


class Convergence(Walkthrough):
    """walkthrough-convergence.md"""

    def test_non_iid_data_is_found_as_the_cause(self):
        self.start()
        self.click("New experiment.*")
        self.click("Federated", "StrategyTiles")
        self.click("Run", "TopBar")
        even = self.await_run(1)
        self.click("Non-IID", "FrontPage")
        self.click("Run", "TopBar")
        self.assertLess(self.await_run(2)["test_accuracy"], even["test_accuracy"] - 0.1)
        self.click("Clients", "LowerTabs.*TabBar")
        self.screenshot("convergence-clients")
        self.choose("r", "Explain the accuracy.*")
        self.find(".*[Nn]on-IID data costs.*")
        if WAITS_FOR_SETS:
            self.until(lambda: not self.widgets(".*[Pp]rovisional.*"), "all seeds")
            self.screenshot("convergence-answer")


class PhoneRehearsal(Walkthrough):
    """training-on-phones.md"""

    def pick(self, menu, *keys):
        self.click(".*", f"#{menu}$")
        self.send("key", *keys, "Return")

    def test_clipping_defeats_two_attackers(self):
        self.expected_problems = [re.compile(".*(generated digits|empty seats|sign-flipped|diverged).*", re.DOTALL)]
        self.start()
        self.click("Machines", "TopBar")
        self.fill("listenAt", f"127.0.0.1:{reserved_port()}")
        self.click("Train on phones.*")
        self.click("Fill seats")
        self.pick("phonesPace", "End")
        self.pick("phoneAttackers", "Down", "Down")
        self.click("Start training")
        self.assertLess(self.await_run(1)["test_accuracy"], 0.5)
        self.click("Defence")
        self.assertGreater(self.await_run(2)["test_accuracy"], 0.7)
        self.screenshot("phones")


if __name__ == "__main__":
    unittest.main()
