"""The same sites under several strategies, in the window. Usage: test_sites.py BUILD"""
import json
import re
import unittest

from journey import Journey

SETTINGS = {
    "run_on": "simulated", "workers": 6, "batch": 16, "model": {"kind": "mlp", "hidden": [64]}, "stop": {"steps": 8},
    "data": {"kind": "digits", "train": 1200, "test": 50},
    "cluster": {"link": {"gbit_per_s": 0.05}, "overrides": [{"worker": 3, "name": "<b>old laptop"}],
                "sites": [{"name": "Berlin", "workers": [0, 3], "gbit_per_s": 0.02},
                          {"name": "Lyon", "workers": [1, 4], "gbit_per_s": 0.02},
                          {"name": "Home", "workers": [2, 5], "gbit_per_s": 0.005}]}}


class Sites(Journey):
    def result_of(self, name, button=("Run", "TopBar")):
        before = set(self.recordings())
        self.click(*button)
        # The window creates the recording when it starts the run, and no longer shows the previous run's end then.
        recording, = self.until(lambda: set(self.recordings()) - before, "the start of the run")
        self.request()
        self.find("Finished.*", "TopBar")
        self.screenshot(name.replace("/", "or"))
        return self.replay(recording)

    def test_the_sites_stay_under_every_strategy(self):
        (self.home / "sites.json").write_text(json.dumps(SETTINGS))
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open", self.home / "sites.json")
        self.find("3 sites.*", "overridesText")
        self.screenshot("opened")
        dealt = self.result_of("ring")
        self.assertIn("uplink of Home", dealt["bottleneck"]["cause"])
        self.assertLess(self.result_of("hierarchical", ["Use hierarchical all-reduce.*"])["seconds"], dealt["seconds"] / 2)
        self.click("Back to one run")

        for tile in "Param. server", "Federated", "ZeRO / FSDP":
            self.click(re.escape(tile), "StrategyTiles")
            report = self.result_of(tile)
            self.assertEqual(report["spec"]["workers"], 6)
            self.assertEqual([site["name"] for site in report["traffic"]["sites"] if site["sent"] > 0], ["Berlin", "Lyon", "Home"])

    def test_a_federated_server_keeps_its_link(self):
        self.start()
        self.click("New experiment.*")
        for tile in "Federated", "Param. server":
            self.click(re.escape(tile), "StrategyTiles")
            report = self.result_of(f"new {tile}")
            self.assertEqual((report["spec"]["cluster"]["link"]["sharing"], report["notices"]), ("fair", []))


if __name__ == "__main__":
    unittest.main()
