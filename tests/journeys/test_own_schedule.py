"""From GPipe to 1F1B by dragging, and on to real workers. Usage: test_own_schedule.py BUILD"""
import itertools
import os
import unittest

from PIL import ImageGrab

from journey import Journey

PASS_COLOURS = {(0x00, 0x72, 0xB2): "F", (0xE6, 0x9F, 0x00): "B"}


def stretches(values):
    """The first and last index, and the value, of each stretch of at least eight equal values that are not None."""
    groups = [(list(group), value) for value, group in itertools.groupby(range(len(values)), values.__getitem__)]
    return [(group[0], group[-1], value) for group, value in groups if value and len(group) >= 8]


class OwnSchedule(Journey):
    def passes(self):
        """The letter, x and y of each pass by stage, as the screen shows them."""
        left, top, width, height = self.find(path="#ownSchedule$")["box"]
        image = ImageGrab.grab(xdisplay=self.environment["DISPLAY"]).convert("RGB").crop((left, top, left + width, top + height))
        letters = [[PASS_COLOURS.get(image.getpixel((x, y))) for x in range(width)] for y in range(height)]
        lanes = stretches([row.count("B") > 100 for row in letters])
        return [[(letter, left + (first + last) // 2, top + (upper + lower) // 2) for first, last, letter in stretches(letters[upper + 5])]
                for upper, lower, _ in lanes]

    def await_order(self, order):
        self.until(lambda: ["".join(letter for letter, _, _ in stage) for stage in self.passes()] == order.split(), order)

    def drag(self, stage, source, target, picture=None):
        passes = self.passes()[stage]
        self.send("mousemove", *passes[source][1:], "mousedown", 1)
        self.send("mousemove", passes[target][1] - 6, passes[target][2])
        self.find("(With|Not here:) backward .*", "#ownSchedule$")
        if picture and (folder := os.environ.get("RONDO_SCREENSHOTS")):
            ImageGrab.grab(xdisplay=self.environment["DISPLAY"]).save(f"{folder}/{picture}.png")
        self.send("mouseup", 1)

    def goals(self):
        return [goal["checked"] for goal in self.widgets(path="#scheduleGoal$")]

    def test_gpipe_becomes_1f1b_and_trains_on_this_pc(self):
        self.start()
        self.open_example("beat GPipe", "Can you beat GPipe?")
        self.find("Finished.*", "TopBar")
        gpipe = self.replay(self.until(self.recordings, "the recording")[0])
        self.await_order("FFFFBBBB FFFFBBBB FFFFBBBB")
        self.drag(0, 4, 3, "own-schedule-refused")
        self.find("Not here: backward 0 would wait for stage 1.*", "#ownSchedule$")
        for stage, source, target, order in (
                (2, 4, 1, "FFFFBBBB FFFFBBBB FBFFFBBB"), (2, 5, 3, "FFFFBBBB FFFFBBBB FBFBFFBB"), (2, 6, 5, "FFFFBBBB FFFFBBBB FBFBFBFB"),
                (1, 4, 2, "FFFFBBBB FFBFFBBB FBFBFBFB"), (1, 5, 4, "FFFFBBBB FFBFBFBB FBFBFBFB"), (0, 4, 3, "FFFBFBBB FFBFBFBB FBFBFBFB")):
            self.assertEqual(self.goals(), [False, False])
            self.drag(stage, source, target, "own-schedule")
            self.await_order(order)
        self.until(lambda: self.goals() == [True, False], "the first goal")
        self.screenshot("own-schedule-1f1b")
        self.click("Split backward passes")
        self.until(lambda: self.goals() == [True, True], "the second goal")
        self.screenshot("own-schedule-split")
        self.send("key", "ctrl+z")
        self.until(lambda: self.goals() == [True, False], "the undo")

        self.click("All settings.*", "questionPage")
        self.click("This PC")
        self.click("Run", "TopBar")
        self.until(lambda: len(self.recordings()) == 2, "the second run")
        self.find(r".*[Ss]low(ed| motion).*step ([3-9]|\d\d+).*|Finished \(slowed\).*", "TopBar")
        self.screenshot("own-schedule-real")
        self.send("key", "ctrl+period")
        self.find(r"(Stopped|Finished) \(slowed\).*", "TopBar")
        report = self.replay(max(self.recordings(), key=os.path.getmtime))
        self.assertEqual((report["spec"]["run_on"], report["spec"]["algorithm"]["schedule"]), ("processes", "hand"))
        self.assertEqual((gpipe["peak_activations"], report["peak_activations"]), ([4, 4, 4], [3, 2, 1]))


if __name__ == "__main__":
    unittest.main()
