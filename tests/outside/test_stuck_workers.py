"""A real worker that hangs is named, and those that wait for it are not. stuck_thread.cpp makes it hang."""
import json
import os
import re
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from command_line import CLI, CommandLineTest
from depth import EXHAUSTIVE

STUCK = {"LD_LIBRARY_PATH": f"{Path(CLI).parents[1]}/tests:{os.environ['LD_LIBRARY_PATH']}", "LD_PRELOAD": "libstuck_thread.so"}
RUN = {"workers": 3, "batch": 12, "data": {"kind": "digits", "train": 240, "test": 24}, "model": {"kind": "mlp", "hidden": [24, 24, 24]},
       "stop": {"steps": 10 ** 8}, "evaluate_every": 0}
ALGORITHMS = [{"kind": kind} for kind in ("all_reduce", "pipeline", "parameter_server", "zero", "gossip", "tensor", "map_reduce")]
FEDERATED = {"algorithm": {"kind": "federated", "clients": 3, "fraction": 1}, "stop": {"rounds": 10 ** 6}}


def line_with(process, pattern):
    found = next((found for line in process.stdout if (found := re.search(pattern, line))), None)
    assert found, f"{process.args} ended without {pattern}"
    return found


class StuckWorkers(CommandLineTest):
    def start(self, folder, *arguments):
        (self.folder / folder).mkdir()
        process = self.enterContext(subprocess.Popen([CLI, *map(str, arguments)], cwd=self.folder / folder, env=os.environ | STUCK,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def hang_and_continue(self, number, changes):
        folder = self.folder / str(number)
        settings = self.write(f"{number}.json", json.dumps(RUN | changes))
        run = self.start(folder.name, "run", settings, "--report", "report.json")
        # Processes measure their cores before they are ready, and the first run of threads does not.
        line_with(run, "worker-2 is training" if changes["run_on"] != "threads" else ".")
        (folder / "hang").touch()
        named = line_with(run, r"(Worker \d) has shown no progress")[1]
        (folder / "hanging").unlink()
        line_with(run, f"{named} is making progress again")
        run.send_signal(signal.SIGINT)
        run.communicate()
        report = json.loads((folder / "report.json").read_text())
        workers = [re.findall(r"[Ww]orker \d", text) for text in report["notices"] if "progress" in text]
        return run.returncode, report["status"], workers == [[named]]

    def in_a_class(self):
        host = self.start("host", "host", self.write("class.json", json.dumps(RUN | {"evaluate_every": 20})), "--listen", "127.0.0.1:0",
                          "--report", "report.json")
        invitation = line_with(host, r"--join \S+ --code \S+")[0].split()
        for name in "ash", "elm", "oak":
            self.start(name, "worker", "--quiet", "--name", name, *invitation)
        line_with(host, "test accuracy")
        (self.folder / "elm/hang").touch()
        line_with(host, r"Worker \d \(elm\) has shown no progress")
        host.send_signal(signal.SIGINT)
        host.communicate()
        report = json.loads((self.folder / "host/report.json").read_text())
        return host.returncode, report["status"], report["steps"] >= 20 and report["test_accuracy"] is not None

    def test_it_is_named_and_one_ctrl_c_ends_the_run(self):
        """The runs go side by side, because each waits for the product's 15 seconds."""
        strategies = [{"algorithm": algorithm} for algorithm in ALGORITHMS] + [FEDERATED]
        variants = [{"run_on": place, **strategy} for row, place in enumerate(("threads", "processes", "gloo"))
                    for strategy in (strategies if EXHAUSTIVE else strategies[row:row + 1])]
        with ThreadPoolExecutor(6) as pool:
            runs = [pool.submit(self.in_a_class), *(pool.submit(self.hang_and_continue, *each) for each in enumerate(variants))]
        for variant, run in zip(["class", *variants], runs):
            with self.subTest(variant):
                self.assertEqual(run.result(), (0, "stopped", True))


if __name__ == "__main__":
    unittest.main()
