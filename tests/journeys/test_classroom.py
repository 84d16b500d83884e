"""A teacher starts a room's workers from the window, as in walkthrough-room.md. Usage: test_classroom.py BUILD"""
import unittest

from journey import Journey
from ports import reserved_port
from ssh_room import LONG_TIMEOUTS, PASSWORD, SshRoom


class ClassJourney(Journey):
    def log_in(self):
        self.find(path="sshQuestion.*QLineEdit")
        self.fill("sshQuestion.*QLineEdit", PASSWORD)
        self.click("Log in")

    def train_until_stopped(self):
        self.send("key", "ctrl+n")
        self.make_endless()
        self.train()

    def train(self):
        self.click("Run", "TopBar")
        self.click(".*class.*", "QMessageBox.*QPushButton")
        self.click("Machines", "TopBar")


class Classroom(ClassJourney):
    def test_start_workers_train_and_keep_the_code(self):
        room = SshRoom(self)
        self.environment["RONDO_TIMEOUTS"] = LONG_TIMEOUTS
        self.start()
        self.choose("v", "Jobs")
        self.click("Machines", "TopBar")
        port = reserved_port()
        self.fill("listenAt", f"127.0.0.1:{port}")
        self.click_on(self.find(path="keepCode"), 0.05)
        self.fill("sshCommand", room.ssh)
        self.fill("machineList", "pc[2-1]")
        self.click("Start workers", "QPushButton")
        self.find("Machines, line 1: .* invalid range.*")
        self.fill("machineList", "pc[1-2] wall@pc3 new1")
        self.click("Start workers", "QPushButton")
        self.click("Cancel", "sshQuestion")
        invitation = self.find("rondo-cli .*", "joinLine")["text"]
        self.find(f"The class listens on 127.0.0.1 only, port {port}.")
        self.find("failed: you did not accept its host key")
        self.find("4 machines: 3 ready, 1 failed")
        self.click("Try now")
        self.click("Trust and connect")
        self.log_in()
        self.find("4 machines: 4 ready")

        self.send("key", "ctrl+n")
        self.pause_after(10)
        self.train()
        self.find("4 machines: 4 training")
        self.assertEqual([cell["text"] for cell in self.widgets(r"pc\d|new1", "Cell")], ["pc1", "pc2", "pc3", "new1"])
        self.assertEqual([cell["text"] for cell in self.widgets(r"\d+", "Cell")][::2], ["0", "1", "2", "3"])  # ranks and cores
        self.assertEqual(self.widgets("relayed.*"), [])
        self.find(r"(at least )?\d.*bit/s", "Cell")
        self.click("Lab", "TopBar")
        self.await_pause(10)
        self.click("Stop", "TopBar")
        self.find("Stopped.*", "TopBar")
        self.click("Simulate this class.*")
        message = self.find("The settings now simulate this class.*")
        # The machine's load decides which loopback rates are only lower bounds, so the run's report says what to expect.
        report = self.replay(self.recordings()[-1])
        has_bounds = sum(machine["at_least"] for machine in report["machines"]) >= 2 or report["host_link"]["at_least"]
        self.assertEqual("may be faster" in str(message), has_bounds and not report["medium_mbit_per_s"], message)
        self.assertTrue(self.find("Simulated")["checked"])
        self.click("Machines", "FrontPage")
        self.run_to(10)
        self.click("Stop", "TopBar")
        self.find("Stopped.*", "TopBar")
        self.click("Machines", "TopBar")
        self.click("Close the class")
        self.click("Close", "QMessageBox")
        self.until(lambda: not room.workers(), "the end of the workers")
        self.click("Host")
        self.assertEqual(self.find("rondo-cli .*", "joinLine")["text"], invitation)
        stored = b"".join(file.read_bytes() for file in self.home.rglob("*") if file.is_file())
        self.assertIn(b"pc[1-2]", stored)
        self.assertNotIn(PASSWORD[:9].encode(), stored)


if __name__ == "__main__":
    unittest.main()
