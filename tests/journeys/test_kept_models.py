"""A run's model survives closing the window, and Runs exports it. Usage: test_kept_models.py BUILD"""
import hashlib
import json
import unittest

from journey import PATIENCE, Journey


class KeptModels(Journey):
    def export(self, name):
        self.click("Export model…")
        self.choose_file("Save model", name)
        self.until(lambda: self.widgets(f"Saved {name}.*"), f"the export of {name}")

    def test_a_run_that_was_cut_off_by_quitting_is_exported_after_a_restart(self):
        (self.home / "data").mkdir()
        rows = "".join(f"{i % 7},{i % 11},{'ab'[i % 7 + i % 11 > 8]}\n" for i in range(300))
        (self.home / "data/wine.csv").write_text("acid,sugar,taste\n" + rows)
        (self.home / "run.json").write_text(json.dumps({
            "run_on": "threads", "workers": 2, "data": {"kind": "csv", "path": "data/wine.csv", "label": "taste"},
            "model": {"kind": "mlp", "hidden": [8]},
            "stop": {"steps": 200}, "evaluate_every": 0}))
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open", self.home / "run.json")
        self.run_to(100)
        self.request({"key": "Ctrl+Q"})
        self.assertEqual(self.rondo.wait(PATIENCE), 0)
        recording, = self.recordings()
        report = self.replay(recording)
        self.assertEqual((report["status"], report["steps"]), ("stopped", 100))

        self.probe.unlink()
        self.start("Runs")
        self.click("Runs", "TopBar")
        self.find("Export model…")
        self.screenshot("runs")
        self.click("Rename")
        self.send("key", "ctrl+a", "type", "lr 0.1")
        self.send("key", "Return")
        self.until(lambda: not recording.exists(), "the renaming")
        for name in "lr 0.1", "m.onnx", "m.c":
            self.export(name)
        self.assertIn("rondo_scores", (self.home / "m.c").read_text())
        self.assertGreater((self.home / "m.onnx").stat().st_size, 4 * report["parameters"])
        weights = (self.home / "lr 0.1.safetensors").read_bytes()[-4 * report["parameters"]:]
        self.assertEqual(hashlib.sha256(weights).hexdigest(), report["weights_sha256"])

        folder = self.recordings()[0].parent
        self.click("Delete…")
        self.click("Delete", "QMessageBox")
        self.until(lambda: not list(folder.glob("*.safetensors")), "the deletion of the weights")
        self.click("Undo delete")
        self.find("Export model…")


if __name__ == "__main__":
    unittest.main()
