"""Where each dialog puts the focus, and what Enter does there, under a window manager. Usage: test_dialogs.py BUILD"""
import unittest

from journey import ManagedJourney
from ports import reserved_port
from ssh_room import LONG_TIMEOUTS, PASSWORD, SshRoom


class Logins(ManagedJourney):
    def test_enter_trusts_no_key_and_sends_no_empty_password(self):
        room = SshRoom(self)
        self.environment["RONDO_TIMEOUTS"] = LONG_TIMEOUTS
        room.server.kill()  # All machines are off.
        room.server.wait()
        self.start()
        self.choose("v", "Jobs")
        self.click("Machines", "TopBar")
        self.fill("listenAt", f"127.0.0.1:{reserved_port()}")
        self.fill("sshCommand", room.ssh)
        self.fill("machineList", "new[1-2] pc1")
        self.click("Start workers", "QPushButton")
        self.find("3 machines: 3 failed")
        room.serve()
        self.until(lambda: len(self.widgets("Log in…", "Cell")) == 2, "the offers in the rows")
        self.find("3 machines: 1 ready, 2 failed")
        self.assertEqual(self.widgets(path="sshQuestion"), [])
        self.screenshot("late-keys")

        self.click("Log in…", "Cell")
        self.expect("sshQuestion", "Cancel", "Cancel")
        self.leave("sshQuestion")
        self.until(lambda: len(self.widgets("failed: you did not accept its host key", "Cell")) == 2, "the refusal")
        self.assertNotIn("new", (room.folder / "known").read_text())

        self.click("Try now", "Cell")
        self.click("Trust and connect")
        self.until(lambda: self.widgets("Log in", "sshQuestion"), "the question for the password")
        self.expect("sshQuestion", "QLineEdit", "Log in")
        self.send("key", "Return")
        self.assertTrue(self.widgets(path="sshQuestion"))
        self.send("type", "--", PASSWORD)
        self.leave("sshQuestion")
        self.find("3 machines: 2 ready, 1 failed")
        self.assertEqual((room.log().count("Failed password"), room.log().count("Accepted password")), (0, 1))

        self.click("pc1", "Cell")
        self.click("Remove…")
        self.expect("QMessageBox", "Cancel", "Cancel")
        self.leave("QMessageBox")
        self.click("Show to the class")
        self.until(lambda: self.widgets(path="ClassBoard"), "the board")
        self.leave("ClassBoard", "Escape")
        self.click("Close the class")
        self.expect("QMessageBox", "Cancel", "Cancel")
        self.leave("QMessageBox")

        (settings := self.home / "run.json").write_text('{"run_on": "virtual", "workers": 2, "stop": {"steps": 9}}')
        self.send("key", "ctrl+o")
        self.open_file(settings)
        self.until(lambda: not self.widgets(path="QFileDialog"), "the end of the file dialog")
        self.pause_after(3)
        self.click("Run", "TopBar")
        self.expect("placeQuestion", "class's machines", "On the class's machines")
        self.leave("placeQuestion")
        self.await_pause(3)
        self.choose("f", "Quit.*")
        self.expect("QMessageBox", "Keep training", "Keep training")
        self.screenshot("quit-question")
        self.leave("QMessageBox")
        self.assertEqual(len(room.workers()), 2)


class Others(ManagedJourney):
    def test_each_dialog_starts_in_its_field_and_enter_destroys_nothing(self):
        self.start()
        for menu, entry, dialog, focus, enter, key in (
                ("h", "Keyboard shortcuts.*", "^/QDialog", "QTextBrowser", "Close", "Escape"),
                ("h", "About Rondo", "QMessageBox", "Close", "Close", "Return"),
                ("l", "Glossary.*", "GlossaryWindow", "QLineEdit", None, "Escape"),
                ("h", "Manual.*", "ManualWindow", "QLineEdit", None, "Escape"),
                ("c", "Join a class…", "JoinDialog", "QLineEdit", "Join", "Escape"),
                ("c", "Watch a class…", "JoinDialog", "QLineEdit", "Watch", "Escape")):
            with self.subTest(entry):
                self.choose(menu, entry)
                try:
                    self.expect(dialog, focus, enter)
                finally:
                    self.leave(dialog, key)

        self.click("New experiment.*")
        self.click("Run", "TopBar")
        self.find("Finished.*", "TopBar")
        self.choose("f", "Export run as a web page…")
        self.expect("^/QDialog", "QSpinBox", "Export…")
        self.leave("^/QDialog", "Escape")
        self.send("key", "ctrl+p")
        self.expect("PictureDialog", "QComboBox", "Save…")
        self.leave("PictureDialog", "Escape")

        self.click("Runs", "TopBar")
        self.click(".+", "RunList.*Cell")
        self.click("Delete…")
        self.expect("QMessageBox", "Cancel", "Cancel")
        self.leave("QMessageBox")
        self.assertEqual(len(self.recordings()), 1)

    def test_dialogs_about_files(self):
        (self.home / "net.py").write_text("from torch import nn\nclass Net(nn.Linear):\n    pass\n")
        (self.home / "run.json").write_text('{"workers": 2, "stop": {"steps": 9}}')
        (self.home / "wine.csv").write_text("acid,sugar,taste\n" + "".join(f"{i % 7},{i},{'ab'[i % 2]}\n" for i in range(200)))
        (self.home / "jobs.csv").write_text("submit_time,duration,gpus\n" + "".join(f"{60 * i},600,1\n" for i in range(9)))
        self.start()
        self.click("New experiment")
        self.click("Model.*", "SummaryRow")
        self.click("From a PyTorch file…")
        self.open_file(self.home / "net.py")
        self.expect("ModelFileDialog", "QLineEdit|QComboBox", "Run the file and convert")
        self.leave("ModelFileDialog", "Escape")

        self.send("key", "ctrl+o")
        self.open_file(self.home / "run.json")
        self.click("Pipeline", "StrategyTiles")
        self.send("key", "ctrl+n")
        self.expect("QMessageBox", "Save", "Save")
        self.leave("QMessageBox")
        self.assertIn("pipeline", (self.home / "run.json").read_text())

        self.send("key", "ctrl+o")
        self.open_file(self.home / "wine.csv")
        self.expect("tableSheet", "QComboBox", "Run")
        self.leave("tableSheet")
        self.find("Finished.*", "TopBar")

        self.choose("v", "Jobs")
        self.choose("f", "Open job trace…")
        self.open_file(self.home / "jobs.csv")
        self.until(lambda: not self.widgets(path="QFileDialog"), "the end of the file dialog")
        self.choose("f", "Trace columns…")
        self.expect("TraceDialog", "QComboBox", "Read again")
        self.leave("TraceDialog")

    def test_a_worksheet_asks_for_the_name(self):
        self.start()
        self.click("Data parallelism")
        self.choose("l", "Save worksheet…")
        self.expect("QInputDialog", "QLineEdit", "OK")
        self.leave("QInputDialog", "Escape")


if __name__ == "__main__":
    unittest.main()
