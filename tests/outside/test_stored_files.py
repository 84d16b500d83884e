"""Stored files name their writer, and those of earlier releases open."""
import json
import shutil
import unittest

from command_line import ROOT, CommandLineTest


def metadata(file):
    content = file.read_bytes()
    return json.loads(content[8:8 + int.from_bytes(content[:8], "little")])["__metadata__"]


class Writer(CommandLineTest):
    def test_every_file_names_it(self):
        version = self.cli("--version").stdout.split()[-1]
        short = ["spirals", "--set", "stop.steps=2"]
        report = self.json("run", *short, "--record", "run.rondo", "--weights", "w.safetensors", "--checkpoint", "state")
        sweep = self.json("run", *short, "--sweep", "seed=1,2")
        files = [metadata(self.folder / name) for name in ("w.safetensors", "state")]
        for each in report, self.json("replay", "run.rondo"), sweep, sweep["runs"][0], self.json("jobs", "busy-cluster"), *files:
            self.assertEqual(each["rondo_version"], version)
        stored = json.loads(files[1]["checkpoint"])["spec"]
        self.assertEqual(stored, {**report["spec"], "rondo_version": version})
        self.write("copied.json", json.dumps(stored))
        self.assertEqual(self.json("run", "copied.json")["weights_sha256"], report["weights_sha256"])


class Release08(CommandLineTest):
    """A table with a title, decimal commas and a total, trained across a second switch."""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/outside/released/0.8", self.folder, dirs_exist_ok=True)
        self.stored = json.loads((self.folder / "report.json").read_text())

    def assert_as_stored(self, report):
        self.assertEqual((report["steps"], report["data"]["fingerprint"]), (8, self.stored["data"]["fingerprint"]))
        self.assertAlmostEqual(report["seconds"], self.stored["seconds"], 9)
        self.assertAlmostEqual(report["test_loss"], self.stored["test_loss"], 5)

    def test_the_recording_replays_as_it_was(self):
        replayed = self.json("replay", "whole.rondo")
        self.assert_as_stored(replayed)
        self.assertNotIn("rondo_version", replayed)
        self.cli("compare", "whole.rondo", "report.json")

    def test_the_second_switch_is_a_site_with_the_same_times(self):
        report = self.json("run", "run.json")
        self.assert_as_stored(report)
        self.assertEqual([site["workers"] for site in report["spec"]["cluster"]["sites"]], [[1, 2]])

    def test_the_checkpoint_resumes_twice(self):
        self.cli("run", "run.json", "--resume", "half.checkpoint", "--set", "stop.steps=6", "--checkpoint", "later")
        for checkpoint in "half.checkpoint", "later":
            report = self.json("run", "run.json", "--resume", checkpoint)
            self.assert_as_stored(report)
            table, = report["data"]["files"]
            self.assertEqual([table[key] for key in ("header_line", "first_line", "skipped_lines", "decimal_mark")], [3, 4, [64], ","])
            self.assertEqual(report["data"]["notes"], self.stored["data"]["notes"])

    def test_the_weights_find_their_data(self):
        self.cli("quantize", "model.safetensors")

    def test_an_example_resumes_with_the_settings_of_its_checkpoint(self):
        report = self.json("run", "spirals", "--resume", "example.checkpoint", "--set", "stop.steps=5")
        self.assertEqual((report["steps"], report["spec"]["model"]["hidden"]), (5, [4]))
        self.assertIn("model.hidden is [4] instead of", report["notices"][0])


class Release09(CommandLineTest):
    """An asynchronous run over long links, on a table in which each of ten remarks was a category."""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/outside/released/0.9", self.folder, dirs_exist_ok=True)
        self.stored = json.loads((self.folder / "report.json").read_text())

    def test_the_checkpoint_resumes_twice_with_its_times_and_categories(self):
        self.cli("run", "run.json", "--resume", "half.checkpoint", "--set", "stop.steps=9", "--checkpoint", "later")
        for checkpoint in "half.checkpoint", "later":
            report = self.json("run", "run.json", "--resume", checkpoint)
            self.assertEqual((report["steps"], report["data"]["columns"]), (12, self.stored["data"]["columns"]))
            self.assertAlmostEqual(report["seconds"], self.stored["seconds"], 9)
            self.assertAlmostEqual(report["test_loss"], self.stored["test_loss"], 5)

    def test_weights_without_a_score_are_kept(self):
        self.cli("quantize", "model.safetensors")
        earlier = (self.folder / "model.safetensors").read_bytes()
        self.cli("run", "run.json", "--weights", "model.safetensors")
        self.assertEqual((self.folder / "model-earlier.safetensors").read_bytes(), earlier)


class SlowCodecs(CommandLineTest):
    """An asynchronous run that was stored with the compression costs of Rondo 0.6."""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/outside/released/slow_codecs", self.folder, dirs_exist_ok=True)
        self.stored = self.json("replay", "whole.rondo")

    def test_a_checkpoint_resumes_with_one_notice(self):
        first = self.json("run", "run.json", "--resume", "half.checkpoint", "--checkpoint", "later")
        self.assertEqual(first["steps"], self.stored["steps"])
        self.assertEqual(sum("slower codecs" in notice for notice in first["notices"]), 1)

    def test_a_branch_offers_a_new_run_which_then_branches(self):
        self.assertIn("Run its settings again", self.cli("branch", "whole.rondo", "--at", 6, code=2).stderr)
        new = self.json("run", "run.json", "--record", "new.rondo", "--set", "cluster.earlier_codecs=true")
        self.assertIn("cluster.earlier_codecs is ignored", self.last.stderr)
        self.assertLess(new["seconds"], self.stored["seconds"])
        self.assertEqual(self.json("branch", "new.rondo", "--at", 6)["seconds"], new["seconds"])


if __name__ == "__main__":
    unittest.main()
