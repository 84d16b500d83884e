"""Networks that are built with the mouse, from New experiment. Usage: test_map.py BUILD"""
import re
import unittest

from journey import Journey

MAX_GESTURES = 12


class Map(Journey):
    def begin(self):
        self.start()
        self.click("New experiment.*")
        self.gestures = 0

    def count_gesture(self):
        self.gestures += 1
        self.assertLessEqual(self.gestures, MAX_GESTURES)

    def gesture(self, *events):
        Map.count_gesture(self)
        self.send(*events)

    def press(self, text, path=""):
        self.count_gesture()
        self.click(text, path)

    def picture(self):
        return self.find(path="/TopologyView$")

    def place_of(self, name):
        """Finds a machine or a site by the keys, which a user does by eye. The selection is empty afterwards."""
        left, top, *_ = self.picture()["box"]
        self.send("mousemove", left + 3, top + 100, "click", 1)
        for key in ("Left",) + ("Right",) * 6 + ("Down",) + ("Left",) * 6 + ("Up",) * 2 + ("s",) * 4:
            self.send("key", key)
            if re.search(f"^{name}(, in .*)?$", (picture := self.picture())["accessibleDescription"], re.MULTILINE):
                x, y, width, height = picture["selection"]
                self.send("key", "Escape")
                return left + x + width // 2, top + y + (height - 6 if key == "s" else min(height // 2, 14))
        self.fail(f"the Map has no {name}")

    def drag(self, name, to, says=None):
        start = self.place_of(name)
        end = self.point(self.find(r"\+ Site"))[1:] if to == "+ Site" else self.place_of(to)
        self.send("mousemove", *start, "mousedown", 1, "mousemove", start[0] + 15, start[1] - 5, "mousemove", *end)
        if says:
            self.find(f"(?s).*{says}.*", "/TopologyView$")
            self.screenshot(f"{name} to {to}", moves_mouse=False)
        self.gesture("mouseup", 1)

    def type(self, text):
        self.send("type", "--", text)
        self.gesture("key", "Return")

    def set(self, label, text):
        field = self.until(lambda: [each for each in self.widgets(path="Popover.*QLineEdit") if label in each["accessibleName"]], label)[0]
        self.click_on(field)
        self.send("key", "ctrl+a")
        self.type(text)

    def result(self, name, steps=2):
        """Stops a run after its first steps."""
        before = set(self.recordings())
        self.run_to(steps)
        self.screenshot(name)
        self.click("Stop", "TopBar")
        self.find("Stopped.*", "TopBar")
        recording, = set(self.recordings()) - before
        return self.replay(recording)

    def on_this_pc(self, name):
        self.click("This PC")
        report = self.result(name)
        self.assertEqual(report["spec"]["run_on"], "processes")
        self.assertTrue(all(site["sent"] > 0 for site in report["traffic"]["sites"]))
        return [(site["name"], site["workers"]) for site in report["spec"]["cluster"]["sites"]], report["spec"]["cluster"]["sites"]

    def test_two_racks_with_a_slow_uplink(self):
        self.begin()
        self.press("Map", "viewSwitch")
        self.screenshot("empty")
        for first, second, rack in (0, 1, "Rack A"), (2, 3, "Rack B"):
            self.drag(f"Worker {first}", "+ Site")
            self.type(rack)
            self.drag(f"Worker {second}", rack)
        self.gesture("mousemove", *self.place_of("Rack B"), "click", 1)
        self.set("Uplink", "20 Mbit/s")
        self.set("Download", "5 MB/s")
        self.screenshot("racks")
        members, sites = self.on_this_pc("racks on this PC")
        self.assertEqual(members, [("Rack A", [0, 1]), ("Rack B", [2, 3])])
        self.assertEqual((sites[1]["gbit_per_s"], sites[1]["down_gbit_per_s"]), (0.02, 0.04))

    def test_a_bad_ring_order_and_its_repair(self):
        self.begin()
        self.press("Map", "viewSwitch")
        for first, second, site in (0, 2, "Site 1"), (1, 3, "Site 2"):
            self.drag(f"Worker {first}", "+ Site")
            self.drag(f"Worker {second}", site)
        self.find("(?s).*Predicted: the .*uplink.*", "/TopologyView$")
        self.drag("Worker 1", "Site 1", says=r"With worker 1 in Site 1, a step takes [\d.]+\sm?s instead of [\d.]+\sm?s")
        self.drag("Worker 2", "Site 2")
        self.send("key", "ctrl+z", "ctrl+shift+z")
        self.assertEqual(self.on_this_pc("repaired ring")[0], [("Site 1", [0, 1]), ("Site 2", [2, 3])])

    def test_three_named_hospitals_that_aggregate(self):
        self.begin()
        self.press("Federated", "StrategyTiles")
        self.press("Map", "viewSwitch")
        names = ["Charité", "St Mary's", "<b>Ullevål"]
        for worker, name in enumerate(names):
            self.drag(f"Machine {worker}", "+ Site")
            self.type(name)
        self.gesture("mousemove", *self.place_of("Server"), "click", 1)
        self.set("Site rounds", "3")
        self.screenshot("hospitals")
        report = self.result("hospitals aggregate", steps=6)
        self.assertEqual(report["spec"]["algorithm"]["site_rounds"], 3)
        self.assertEqual([site["name"] for site in report["traffic"]["sites"]], names)
        models = -(-report["rounds"] // 3)
        self.assertEqual({site["received"] for site in report["traffic"]["sites"]}, {4 * report["parameters"] * models})

    def test_federated_sites_are_offered_a_process_for_each_client(self):
        self.begin()
        self.press("Federated", "StrategyTiles")
        self.press("Map", "viewSwitch")
        self.result("before the sites")
        for worker in 0, 1:
            self.drag(f"Machine {worker}", "+ Site")
        self.click("This PC")
        self.screenshot("offer")
        self.find("(?s).*Workers to 20 and the members of the sites to match.*")
        self.click("Make this change", "QPushButton")
        report = self.result("clients on this PC")
        self.assertEqual([site["workers"] for site in report["spec"]["cluster"]["sites"]], [[0, 4, 8, 12, 16], [1, 5, 9, 13, 17]])

    def test_the_example_ticks_its_goal_off(self):
        self.start()
        self.gestures = 0
        self.open_example("ring order", "In which order should a ring visit three sites?")
        self.find("Finished.*", "TopBar")  # The example runs when it opens, and the Map cannot be edited meanwhile.
        self.find("(?s).*Goal: drag.*", "/TopologyView$")
        self.screenshot("goal")
        for worker, site in (1, "Berlin"), (3, "Oslo"), (2, "Oslo"), (4, "Lyon"):
            self.assertFalse(self.widgets("(?s).*Goal reached.*", "/TopologyView$"))
            self.drag(f"Worker {worker}", site)
        self.find("(?s).*Goal reached.*", "/TopologyView$")
        self.screenshot("goal reached")


if __name__ == "__main__":
    unittest.main()
