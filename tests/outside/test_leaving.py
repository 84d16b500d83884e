"""A worker that its user ends is readmitted at once, and one that fails is told why it waits."""
import signal
import unittest

from class_programs import Host
from command_line import CommandLineTest

RUN = ("welcome", "--set=workers=2", "--set=stop.steps=10000000", "--set=data.train=200", "--set=data.test=50",
       '--set=model={"kind":"logistic"}')


def lines_until(process, words):
    seen = ""
    for line in process.stdout:
        seen += line
        if words in line:
            return seen
    raise AssertionError(f"no line has {words!r}:\n{seen}")


class Leaving(CommandLineTest):
    def start(self):
        host = Host(self, *RUN, "--quiet")
        host.join("--name=desk", "--quiet")
        worker = host.join("--name=laptop")
        lines_until(worker, "training as")
        return host, worker

    def test_a_worker_that_says_goodbye_is_never_held_back(self):
        host, worker = self.start()
        for way in signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGINT:
            worker.send_signal(way)
            self.assertEqual(worker.wait(), 0, worker.stdout.read())
            worker = host.join("--name=laptop")
            self.assertNotIn("held back", lines_until(worker, "training as"))
        host.process.send_signal(signal.SIGINT)
        notices = " ".join(host.finish()["notices"])
        self.assertIn("laptop has left", notices)
        self.assertNotIn("was lost", notices)

    def test_a_machine_that_is_held_back_prints_why_and_for_how_long(self):
        host, worker = self.start()
        worker.kill()
        worker.wait()
        worker = host.join("--name=laptop")
        lines_until(worker, "training as")
        worker.kill()
        worker.wait()
        self.assertRegex(lines_until(host.join("--name=laptop"), "held back"),
                         r"worker: held back for \d+ s, because it was lost during a step \(2 failures so far\)")


if __name__ == "__main__":
    unittest.main()
