"""Narrated steps as PDF and GIF, read by Poppler and Pillow: test_slides.py BUILD [unittest's arguments]"""
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from depth import exhaustive_only
from exported import run
from PIL import Image, ImageChops, ImageSequence, ImageStat


class Slides(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.recording, self.pdf = self.folder / "run.rondo", self.folder / "step.pdf"

    def text(self, top, height):
        command = ["pdftotext", "-x", "0", "-W", "1000", "-y", str(top), "-H", str(height), self.pdf, "-"]
        return [" ".join(page.split()) for page in subprocess.check_output(command, text=True).split("\f")[:-1]]

    def narration(self, preset, *changes, options=()):
        """The sentence of each page. The text of the pictures above them is in `pictures`."""
        run("rondo-cli", "run", preset, "--record", self.recording, *(f"--set={change}" for change in ("stop.steps=6", *changes)))
        run("rondo", self.recording, "--export-animation", self.pdf, *options)
        self.pictures = self.text(0, 458)
        return self.text(460, 80)

    def test_a_ring_with_a_slow_link_has_all_its_rounds_and_one_title(self):
        said = self.narration("first-run", "workers=5", 'cluster.overrides=[{"worker": 2, "gbit_per_s": 0.1}]')
        rounds = [f"{stage} {number} of 4" for stage in ("Reduce-scatter", "All-gather") for number in range(1, 5)]
        self.assertEqual([line.split(":")[0] for line in said], ["Forward pass", "Backward pass", *rounds, "Every worker has the sum"])
        for line, picture in zip(said[2:], self.pictures[2:], strict=True):
            self.assertIn(line.split(":")[0], picture.replace(", step", ""))
            self.assertEqual(picture.count("Ring all-reduce"), 1)

    def test_the_gif_loops_and_ends_like_the_pdf(self):
        said = self.narration("first-run")
        file = self.folder / "step.GIF"
        run("rondo", self.recording, "--export-animation", file)
        self.assertLess(file.stat().st_size, 3_000_000)
        gif = self.enterContext(Image.open(file))
        self.assertEqual(gif.info["loop"], 0)
        stills = [frame.convert("RGB") for frame in ImageSequence.Iterator(gif) if frame.info["duration"] > 1000]
        self.assertEqual(len(stills), len(said))
        self.assertGreater(gif.n_frames, 3 * len(said))
        subprocess.run(["pdftoppm", "-f", str(len(said)), "-singlefile", self.pdf, self.folder / "last"], check=True)
        page = self.enterContext(Image.open(self.folder / "last.ppm")).resize(gif.size)
        errors = [sum(ImageStat.Stat(ImageChops.difference(still, page)).mean) / 3 for still in stills]
        self.assertEqual(min(errors), errors[-1])
        self.assertLess(errors[-1], 5)

    @exhaustive_only
    def test_a_server_counts_like_its_picture_when_workers_are_staggered(self):
        said = self.narration("server-or-ring", options=("--step", 4))
        self.assertEqual(list(dict.fromkeys(line.split(":")[0] for line in said)),
                         ["Forward pass", "Backward pass", "Push", "Update", "Pull", "Every worker has the new parameters"])
        counts = [(found[0], picture) for line, picture in zip(said, self.pictures, strict=True)
                  if (found := re.search(r"\d of 8 gradients", line))]
        self.assertEqual(len(counts), 2)
        for count, picture in counts:
            self.assertIn(count, picture)

    @exhaustive_only
    def test_only_an_asynchronous_server_applies_a_gradient_alone(self):
        for changes, expected in ((["algorithm.mode=async"], "applies this gradient alone"),
                                  (["algorithm.mode=stale", "algorithm.staleness=2"], "at most 2 steps ahead"),
                                  (["algorithm.backup=2"], "aggregates 6 gradients")):
            said = " ".join(self.narration("server-or-ring-straggler", *changes))
            self.assertIn(expected, said)
            self.assertEqual("alone" in said, "alone" in expected)
            self.assertNotIn("Every worker has", said)

    def test_gpipe_has_a_page_for_each_clock_cycle(self):
        said = self.narration("pipeline-gpipe", "algorithm.micro_batches=2")
        self.assertEqual(len(said), 2 * (2 + 4 - 1) + 1)
        self.assertEqual(said[2], "Stages 1 and 2 run the forward passes of micro-batches 1 and 0; stages 0 and 3 are idle")

    @exhaustive_only
    def test_a_round_aggregates_only_at_its_end(self):
        said = self.narration("federated")
        self.assertEqual([line.split(":")[0] for line in said[:-1]], ["Selection", "Broadcast", "Local training", "Upload"])
        self.assertIn("aggregated 10 updates", said[-1])
        self.assertEqual(["updates aggregated" in picture for picture in self.pictures], [False] * 4 + [True])

    @exhaustive_only
    def test_zero_gathers_before_computing_only_in_stage_3(self):
        for stage, order in ((3, ["All-gather", "Forward", "Backward", "Reduce-scatter", "Every"]),
                             (1, ["Forward", "Backward", "Reduce-scatter", "Update:", "All-gather", "Every"])):
            said = self.narration("zero-does-not-fit", f"algorithm.stage={stage}")
            self.assertEqual(list(dict.fromkeys(line.split()[0] for line in said)), order)

    @exhaustive_only
    def test_a_refused_export_leaves_the_file_alone(self):
        run("rondo-cli", "run", "serve-queue", "--record", self.recording)
        self.pdf.write_text("mine")
        for source, target, reason in ((self.recording, self.pdf, "no completed training step"), ("welcome", self.pdf, "needs a recording"),
                                       (self.recording, self.folder / "step.mp4", ".pdf or .gif")):
            self.assertIn(reason, run("rondo", source, "--export-animation", target, code=2).stderr)
        self.assertEqual(self.pdf.read_text(), "mine")


if __name__ == "__main__":
    unittest.main()
