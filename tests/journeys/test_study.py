"""A student makes a table of four methods on two splits, quits midway, continues, and exports it. Usage: test_study.py BUILD"""
import json
import os
import shutil
import signal
import statistics
import unittest
from pathlib import Path

from journey import PATIENCE, Journey

SETTINGS = {"name": "Four methods on digits", "run_on": "simulated", "batch": 16, "evaluate_every": 1, "split": {"kind": "dirichlet"},
            "data": {"kind": "digits", "train": 900, "test": 300}, "model": {"kind": "mlp", "hidden": [24]}, "stop": {"rounds": 10},
            "optimizer": {"learning_rate": 0.1}, "algorithm": {"kind": "federated", "clients": 6, "fraction": 1, "local_epochs": 2}}


class Study(Journey):
    def open(self, file):
        self.send("key", "ctrl+o")
        self.choose_file("Open settings", file)

    def plan(self):
        (self.home / "run.json").write_text(json.dumps(SETTINGS))
        self.start()
        self.open(self.home / "run.json")
        self.choose("r", "Study…")
        self.find("FedAvg; FedProx; SCAFFOLD; FedNova", "studyColumnsValues")
        self.click(".*", "studyRows$")
        self.send("type", "Split")
        self.send("key", "Down", "Return")
        self.fill("studyRowsValues", "0,1; -5")
        self.find(".*split.alpha.*-5.*", "studyStatus")
        self.fill("studyRowsValues", "0,1; 5")
        self.find("24 runs, .* on this PC.*", "studyStatus")
        self.screenshot("study-planned")

    def test_a_table_survives_the_window(self):
        file = self.home / "methods.json"

        def finished():
            return [run for run in json.loads(file.read_text())["runs"] if run["status"] == "finished"] if file.exists() else []

        self.plan()
        self.click("Start…", "studyStart")
        self.choose_file("Save the study", file)
        self.until(finished, "the first run")
        # The runs stand still, so that the window is closed midway however fast they are.
        tasks = Path(f"/proc/{self.rondo.pid}/task").glob("*/children")
        children = [int(child) for task in tasks for child in task.read_text().split()]
        maker = next(child for child in children if b"--sweep" in Path(f"/proc/{child}/cmdline").read_bytes())
        os.kill(maker, signal.SIGSTOP)
        early = finished()
        self.find(r"\d+ of 24 runs.*", "studyStatus")
        self.screenshot("study-running")
        self.request({"key": "Ctrl+Q"})
        self.assertEqual(self.rondo.wait(PATIENCE), 0)
        self.probe.unlink()

        shutil.rmtree(self.home / ".config")  # the file alone has the study
        self.start()
        self.open(file)
        self.find(rf"{len(finished())} of 24 runs.*", "studyStatus")
        self.click("Continue", "studyStart")
        self.find("Complete: 24 runs", "studyStatus")
        runs = finished()
        self.assertEqual([run for run in early if run not in runs], [])
        scores = [100 * run["test_accuracy"] for run in runs[-3:]]
        last_cell = f"{statistics.mean(scores):.1f}% ± {statistics.stdev(scores):.1f}"
        self.screenshot("study")
        self.click(last_cell, "studyTable")
        self.find("FedNova · Concentration .α. 5", "studyCurvesCard")
        self.screenshot("study-cell")
        self.click("Export…")
        self.choose_file("Export the study", self.home / "methods.md")
        self.until((self.home / "methods.md").exists, "the export")
        self.assertIn(last_cell + " |\n", (self.home / "methods.md").read_text().replace("*", ""))
        self.click("Close", "studyPlanCard")
        self.assertEqual(self.widgets(path="studyTable"), [])


if __name__ == "__main__":
    unittest.main()
