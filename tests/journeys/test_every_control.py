"""Clicks the controls that the window has, and checks that Esc always leads back. Usage: test_every_control.py BUILD"""
import collections
import re
import shutil
import unittest

from depth import EXHAUSTIVE
from journey import CORNER, ManagedJourney

# These quit, or open a class or another program.
LEFT_OUT = re.compile(r"Quit.*|Host a class.*|Open (a|the) class.*|Train on phones.*|Start workers.*|Show in folder")
MAX_ESCAPES = 3  # for a list that opens from a dialog, which opens from a menu
EMPTY_PART_OF_MENU_BAR = 700, 8
WITH_NOTICE = """{"run_on": "simulated", "workers": 2, "batch": 16, "model": {"kind": "mlp", "hidden": [16]}, "stop": {"rounds": 2},
    "cluster": {"sites": [{"name": "annex", "workers": [1, 9]}]}, "algorithm": {"kind": "federated", "clients": 4, "fraction": 1},
    "data": {"kind": "digits", "train": 256, "test": 50}}"""
clicked_classes = set()


class EveryControl(ManagedJourney):
    def setUp(self):
        super().setUp()
        self.expected_problems = [re.compile("(?s).*")]  # A click may be refused, as long as the user can go on.
        self.rondo = None

    def restart(self, scene):
        if self.rondo:
            self.end(self.rondo)
            self.probe.unlink()
            shutil.rmtree(self.home)
            self.home.mkdir()
        self.start()
        scene()
        self.send("mousemove", *CORNER)

    def controls(self, path=""):
        """The enabled ones, by a key that ignores numbers, since those change from run to run."""
        found, repeats = {}, collections.Counter()
        for each in self.widgets(path=path):
            if each.get("control") and ("scroller" in each or all(each["box"][2:])):  # A splitter may have collapsed its card.
                name = each["path"], re.sub(r"[\d.,]+", "#", each.get("accessibleName") or each["text"])
                repeats[name] += 1
                if each["enabled"] and not LEFT_OUT.fullmatch(each["text"].split("\t")[0]):
                    found[*name, repeats[name]] = each
        return found

    def press(self, key):
        """False if the control is not there."""
        for _ in range(200):
            if not (control := self.controls().get(key)):
                return False
            _, _, width, height = control["box"]
            if min(width, height) > 0 and (height >= min(20, control.get("height", 0)) or "scroller" not in control):
                x, y = self.point(control)[1:]
                self.send("mousemove", x - 1, y, "mousemove", x, y, "click", 1)
                return True
            if "scroller" not in control:
                return False
            wheel = 5 if control["top"] > control["scroller"][1] else 4
            self.send(*self.point({"box": control["scroller"]}), "click", "--repeat", 2, "--delay", 5, wheel)
        return False

    def escape(self, after):
        for _ in range(MAX_ESCAPES):
            # A window that has just opened gets keys only once the window manager has given it the focus.
            self.until(lambda: self.state()["active"], f"the focus after {after}")
            before = self.state()["windows"]
            self.send("key", "Escape")
            if len(before) == 1 and self.state()["windows"] == before:
                break
        self.assertEqual(self.state()["windows"], ["MainWindow"], f"Esc does not close what {after} has opened")
        self.until(lambda: self.state()["active"], f"the return of the focus after {after}")
        inputs = self.state()["inputs"]
        self.send("key", "Pause", "mousemove", *EMPTY_PART_OF_MENU_BAR, "click", 9)
        self.until(lambda: all(self.state()["inputs"][kind] > count for kind, count in inputs.items()), f"input after {after}")

    def is_sampled(self, key):
        """By default, one control of each class is clicked in all scenes together."""
        kind = key[0].rsplit("/", 1)[1].split("#")[0]
        is_new = kind not in clicked_classes
        clicked_classes.add(kind)
        return is_new or EXHAUSTIVE

    def click_everything(self, scene, with_menu_bar=False):
        """Also clicks the entries of the menus that a click opens. Returns the paths of all that it has clicked."""
        self.restart(scene)
        at_first = self.controls()
        self.assertGreater(len(at_first), 10)
        waiting, clicked = collections.deque([key] for key in at_first if self.is_sampled(key)), []
        while waiting:
            keys = waiting.popleft()
            if not all(map(self.press, keys)):
                self.restart(scene)
                self.until(lambda: keys[0] in self.controls(), f"the return of {keys[0]}")
                self.assertTrue(all(map(self.press, keys)), f"{keys} cannot be reached")
            clicked.append(keys[-1][0])
            if len(keys) == 1 and (with_menu_bar or "QMenuBar" not in keys[0][0]):
                waiting.extendleft([*keys, entry] for entry in self.controls("^/QMenu.*/QAction$") if self.is_sampled(entry))
            self.escape(" → ".join(f"{name or path}" for path, name, _ in keys))
        return clicked

    def new_experiment(self):
        self.click("New experiment.*")
        self.find("Run", "TopBar")

    def finished_experiment(self):
        self.new_experiment()
        self.click("Run", "TopBar")
        self.find("Finished.*", "TopBar")
        self.find(".+", "remedyButton")

    def test_home(self):
        self.click_everything(lambda: None, with_menu_bar=True)

    def test_an_example(self):
        def example():
            self.click("Run a first example")
            self.find("Finished.*", "TopBar")
        self.click_everything(example)

    def test_new_experiment_before_a_run(self):
        self.click_everything(self.new_experiment)

    def test_new_experiment_after_a_run(self):
        self.click_everything(self.finished_experiment, with_menu_bar=True)

    def test_a_federated_run_with_a_notice(self):
        def with_notice():
            (self.home / "run.json").write_text(WITH_NOTICE)
            self.send("key", "ctrl+o")
            self.open_file(self.home / "run.json")
            self.until(lambda: self.state()["windows"] == ["MainWindow"], "the end of the file dialog")
            self.click("Run", "TopBar")
            self.find("Finished.*", "TopBar")
        self.assertTrue(any(path.endswith("#noticeList") for path in self.click_everything(with_notice)))

        self.restart(with_notice)
        self.click(".+", "noticeList$")
        self.find(".*annex.*", "noticePopup")
        self.screenshot("notices")
        self.send("mousemove", *EMPTY_PART_OF_MENU_BAR, "click", 1)
        self.until(lambda: not self.widgets(path="noticePopup"), "the end of the list after a click outside")

    def test_machines(self):
        def machines():
            self.click("Machines", "TopBar")
            self.find(path="machineList")
        self.click_everything(machines)

    def test_runs(self):
        def runs():
            self.finished_experiment()
            self.click("Runs", "TopBar")
            self.find("Export model…")
        self.click_everything(runs)


if __name__ == "__main__":
    unittest.main()
