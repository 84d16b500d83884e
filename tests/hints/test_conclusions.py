"""Every simulated example, run in full, supports its conclusion. Usage: test_conclusions.py BUILD PART/PARTS"""
import json
import subprocess
import sys
import unittest
from pathlib import Path

RUNS = Path(__file__).resolve().parents[2] / "resources/runs"
CLI = Path(sys.argv.pop(1)) / "app/rondo-cli"
PART, PARTS = map(int, sys.argv.pop(1).split("/"))


class Conclusions(unittest.TestCase):
    def test_the_claims_hold(self):
        for entry in json.loads((RUNS / "presets.json").read_text())[PART - 1::PARTS]:
            with self.subTest(entry["file"]):
                self.assertTrue(all(conclusion["claims"] for conclusion in entry["conclusions"]))
                settings = json.loads((RUNS / entry["file"]).read_text())
                if "path" in settings.get("data", {}) or entry["file"] == "welcome.json":
                    continue  # These depend on the user's files and cores.
                command = [CLI, "run", RUNS / entry["file"], "--answer", "--json", "--quiet"]
                if settings.get("evaluate_every") and "accuracy" not in settings["stop"] and "final_step_seconds" not in entry["measure"]:
                    command.append("--set=evaluate_every=0")
                result = json.loads(subprocess.run(command, check=True, capture_output=True).stdout)
                self.assertTrue(result["is_conclusion"], result["answer"])


if __name__ == "__main__":
    unittest.main()
