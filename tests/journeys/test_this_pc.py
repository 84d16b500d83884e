"""From Home to real workers on this PC. Usage: test_this_pc.py BUILD"""
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from journey import Journey


def is_running(process):
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class ThisPcJourney(Journey):
    def watch(self, name, steps):
        """Runs until a pause after these steps, with loss, bandwidth and timeline on the screen."""
        self.run_to(steps)
        for view in ("CurveCanvas", "TopologyView", "TimelineView"):
            self.assertTrue([each for each in self.widgets(path=f"/{view}(#\\w+)?$") if min(each["box"][2:]) > 100], view)
        self.screenshot(name)

    def stop(self):
        self.click("Stop", "TopBar")
        self.find(r"Stopped \((slowed|sped up)\).*", "TopBar")
        return self.replay(max(self.recordings(), key=os.path.getmtime))

    def process_of(self, worker):
        """Selects a worker of the ring with the keyboard, and reads its popover."""
        picture = self.find(path="/TopologyView$")
        self.send("mousemove", picture["box"][0] + 12, picture["box"][1] + picture["box"][3] // 2, "click", 1)
        self.send("key", "Up", "Up", ("Up", "Right", "Down", "Left")[worker], "Return")
        self.find(f"Worker {worker}", "Popover")
        return int(re.search(r"\d+", self.find(r"Process id \d+.*", "Popover")["accessibleDescription"])[0])


class ThisPc(ThisPcJourney):
    def test_four_strategies_and_a_kill(self):
        self.expected_problems = [re.compile(r"From step \d+ on, the run has [23] workers instead of [34] \(worker-[12] .*")]
        self.start()
        self.click("New experiment.*")
        self.click("This PC")
        self.watch("ring", 4)

        first = self.process_of(1)
        self.screenshot("popover")
        self.click("Kill", "Popover")
        self.send("key", "Escape")
        self.run_to(7, "Resume")
        self.until(lambda: not is_running(first), "the end of worker 1's process")
        self.screenshot("ring-killed")

        os.kill(self.process_of(2), signal.SIGKILL)
        self.send("key", "Escape")
        last = self.process_of(3)
        self.send("key", "Escape")
        self.run_to(10, "Resume")
        self.screenshot("ring-killed-twice")
        report = self.stop()
        self.assertEqual([(fault["kind"], fault["worker"]) for fault in report["faults"]], [("kill", 1), ("kill", 2)])
        self.until(lambda: not is_running(last), "the end of the other processes")

        for tile, kind in (("Param. server", "parameter_server"), ("Federated", "federated"), ("Pipeline", "pipeline")):
            self.click(re.escape(tile), "StrategyTiles")
            self.watch(kind, 3)
            settings = self.stop()["spec"]
            self.assertEqual((settings["run_on"], settings["cluster"]["paced"], settings["algorithm"]["kind"]), ("processes", True, kind))

        self.run_to(1)
        listed = subprocess.run(["pgrep", "-s", str(self.rondo.pid), "^worker-"], capture_output=True, check=True).stdout
        workers = [int(each) for each in listed.split()]
        self.assertEqual(len(workers), 4)
        self.rondo.kill()
        self.until(lambda: not any(map(is_running, workers)), "the end of the workers after that of the window")


class ComeAndGo(ThisPcJourney):
    def step(self):
        found = self.widgets(r".*([Ss]low(ed| motion)|[Ss]ped up).*(step|round) \d+.*", "TopBar")
        return int(re.search(r"(?:step|round) (\d+)", found[0]["text"] + found[0]["accessibleDescription"])[1]) if found else 0

    def await_steps(self, more):
        first = self.until(self.step, "a step")
        self.until(lambda: self.step() >= first + more, f"{more} more steps")

    def select(self, title):
        """Goes round the picture with the keyboard until that popover opens."""
        picture = self.find(path="/TopologyView$")
        self.send("mousemove", picture["box"][0] + 12, picture["box"][1] + picture["box"][3] // 2, "click", 1)
        for key in ("Down", "Right", "Down", "Left", "Left", "Up", "Right", "Right", "Right") * 3:
            self.send("key", key, "Return")
            if self.widgets(title, "Popover"):
                return
            if self.widgets(path="Popover"):
                self.send("key", "Escape")
        self.fail(f"the picture has no {title}")

    def act(self, title, button):
        """Acts on a paused run, and resumes it."""
        self.select(title)
        self.screenshot(f"{title} {button}")
        self.click(button, "Popover")
        self.click("Resume", "TopBar")

    def await_notice(self, words):
        self.until(lambda: any(words in problem for problem in self.state()["problems"]), words)

    def test_workers_stages_and_clients(self):
        self.expected_problems = [re.compile(r"From step \d+ on, .*|.*worker-2.*|.*[Cc]lient 1 .*", re.DOTALL)]
        self.start()
        self.click("New experiment.*")
        self.click("This PC")
        self.make_endless()
        self.click(r"Param\. server", "StrategyTiles")
        self.watch("server", 2)
        self.act("Worker 0", "Kill")
        self.await_steps(3)
        self.click("Pause", "TopBar")
        self.act("Worker 0", "Start again")
        self.await_notice("4 workers instead of 3")
        self.click_on(next(each for each in self.widgets(path="TopologyView/QToolButton") if each["accessibleName"] == "Add a worker"))
        self.await_notice("5 workers instead of 4")
        self.await_steps(3)
        self.screenshot("server-grown")
        report = self.stop()
        self.assertEqual([(fault["kind"], fault["worker"]) for fault in report["faults"]], [("kill", 0)])
        self.assertEqual(len(report["traffic"]["per_rank"]), 6)

        for tile, title in (("Pipeline", "Stage 2"), ("Federated", "Client 1")):
            self.click(tile, "StrategyTiles")
            self.watch(tile, 1)
            self.act(title, "Kill")
            self.await_steps(2)
            self.screenshot(f"{tile}-killed")
            self.assertEqual([(fault["kind"], fault["worker"]) for fault in self.stop()["faults"]], [("kill", int(title[-1]))])


if __name__ == "__main__":
    unittest.main()
