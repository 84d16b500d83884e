"""The window shows the user's samples, but neither its recording nor its class's board gives them away.
Usage: test_private_class.py BUILD"""
import random
import re
import shlex
import shutil
import subprocess
import unittest

from journey import BUILD, Journey


class PrivateClass(Journey):
    def write_table(self, name):
        draw, file = random.Random(name), self.home / name
        file.parent.mkdir(exist_ok=True)
        points = [(draw.gauss(0, 1), draw.gauss(0, 1)) for _ in range(300)]
        file.write_text("age,dose,label\n" + "".join(f"{age:.2f},{dose:.2f},{'ill' if age > dose else 'well'}\n" for age, dose in points))
        return file

    def open_file(self, file):
        self.send("key", "ctrl+o")
        self.choose_file("Open.*", file)

    def test_a_replay_shows_the_samples_only_with_their_files(self):
        table = self.write_table("data/visits.csv")
        self.start()
        self.open_file(table)
        self.click("Run", "tableSheet")
        self.find("Finished.*", "TopBar")
        self.screenshot("points-live")
        recording = shutil.copy(self.until(self.recordings, "the recording")[0], self.home / "copy.rondo")
        for has_files in True, False:
            self.end(self.rondo)
            self.probe.unlink()
            if not has_files:
                table.unlink()
            for remembered in ".config", ".local":
                shutil.rmtree(self.home / remembered, ignore_errors=True)
            self.start()
            self.open_file(recording)
            if not has_files:  # With them, they are the main view.
                self.click("Data", "TabBar")
            self.find("300 rows.*" if has_files else "The samples are private.*", "BoundaryView")
            self.screenshot(f"points-replay-{has_files}")

    def test_differential_privacy_asks_which_rows_may_be_public(self):
        for name in "east", "north", "west":
            self.write_table(f"clinics/{name}.csv")
        self.start()
        self.choose("f", "Open folder…")
        self.choose_file("Open a folder", self.home / "clinics")
        self.click("Run", "tableSheet")
        self.find("Finished.*", "TopBar")
        self.click("More.*", "SummaryRow")
        self.click("Privacy.*", "SummaryRow")
        self.click(".*", "SettingsPage.*QComboBox")
        self.send("key", "d", "Return")
        self.screenshot("asked")
        self.find("Test rows: Differential privacy does not protect test samples.*", "offerBar")
        self.click("Set Test rows to 0.2")
        self.expected_problems = [re.compile("ε does not cover the rows that are held out for testing.*")]
        self.click("Run", "TopBar")
        self.until(lambda: len(self.recordings()) == 2, "the second recording")
        self.find("Finished.*", "TopBar")
        spec = self.replay(self.recordings()[-1])["spec"]
        self.assertEqual((spec["privacy"]["kind"], spec["data"]["test"]), ("noise", 0.2))

    def test_the_board_hides_the_workers_code_and_each_machine_is_one_client(self):
        self.start()
        self.choose("v", "Projector.*")
        self.click("Machines", "TopBar")
        self.fill("listenAt", "127.0.0.1:0")
        self.screenshot("before-hosting")
        self.click("Host", "QPushButton")
        command = self.find("rondo-cli worker --join wss:.*", "joinLine")["text"]
        self.screenshot("hosting")
        self.click("Show to the class")
        self.find("Show the workers' command")
        self.assertEqual(self.widgets("rondo-cli .*", "classBoard"), [])
        self.screenshot("board")
        self.click("Show the workers' command")
        self.assertEqual(self.find(path="boardLine")["text"], command)
        self.screenshot("board-revealed")
        self.send("key", "Escape")
        for name in "east", "north":
            self.spawn([BUILD / "app/rondo-cli", *shlex.split(command)[1:], "--name", name, "--data", self.write_table(f"{name}.csv")],
                       stderr=subprocess.DEVNULL)
        self.find("2 machines: 2 ready")
        settings = self.home / "run.json"
        self.write_table("host.csv")
        settings.write_text("""{"run_on": "class", "workers": 2, "data": {"kind": "csv", "path": "host.csv"}, "model": {"kind": "logistic"},
                                "algorithm": {"kind": "federated"}, "stop": {"rounds": 5}}""")
        self.open_file(settings)
        self.click("Run", "TopBar")
        self.find("Finished.*", "TopBar")
        self.find("Machines bring their own data.*")
        self.screenshot("one-client-each")
        self.assertEqual(self.replay(self.recordings()[-1])["spec"]["algorithm"]["clients"], 2)


if __name__ == "__main__":
    unittest.main()
