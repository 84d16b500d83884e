"""Narrated steps as PDF and GIF, read by Poppler and Pillow: test_slides.py BUILD [unittest's arguments]"""
import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from depth import exhaustive_only
from exported import run
from PIL import Image, ImageChops, ImageSequence, ImageStat

RUNS = Path(__file__).resolve().parents[2] / "resources/runs"


class Slides(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.recording, self.pdf = self.folder / "run.rondo", self.folder / "step.pdf"

    def text(self, top, height):
        command = ["pdftotext", "-x", "0", "-W", "1000", "-y", str(top), "-H", str(height), self.pdf, "-"]
        return [" ".join(page.split()) for page in subprocess.check_output(command, text=True).split("\f")[:-1]]

    def narration(self, preset, *changes, options=()):
        """The sentence of each stop. The text of the pictures above them is in `pictures`. The settings have no demo."""
        settings = self.folder / "settings.json"
        shutil.copy(RUNS / f"{preset}.json", settings)
        run("rondo-cli", "run", settings, "--record", self.recording, *(f"--set={change}" for change in ("stop.steps=6", *changes)))
        run("rondo", self.recording, "--export-animation", self.pdf, *options)
        self.pictures = self.text(0, 458)
        return self.text(460, 62)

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
        said = self.narration("server-or-ring", "cluster.link.sharing=fifo", options=("--step", 4))
        self.assertEqual(list(dict.fromkeys(line.split(":")[0] for line in said)),
                         ["Forward pass", "Backward pass", "Push", "Update", "Pull",
                          "Every worker has the new parameters, and the next push has already begun"])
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

    def test_a_pipeline_fills_drains_and_ends_on_its_bubble(self):
        said = self.narration("pipeline-gpipe", "algorithm.micro_batches=6", "batch=384")
        self.assertEqual([line.split(":")[0] for line in said if ":" in line[:15]], ["Fill", "Fill", "Steady state", "Drain"])
        self.assertLessEqual(len(said), 8)
        # For 64 samples, a forward pass takes 4 ms and a backward pass 8 ms, so stage 0 idles for 3 · (4 + 8) ms.
        self.assertIn("idle for 36 ms", " ".join(said))
        self.assertRegex(said[-1], r"33% of a step.*\(p − 1\) / \(m \+ p − 1\) = 33% for p = 4, m = 6")
        self.assertTrue(all("Stage 3" in picture and "fc1" not in picture for picture in self.pictures))

    @exhaustive_only
    def test_a_pipeline_is_only_said_to_do_what_it_does(self):
        for changes, present, absent in ((["algorithm.micro_batches=1"], "only one stage is busy", "Steady state"),
                                         (["algorithm.schedule=1f1b"], "after only 1 of its 8 forward passes", "no steady"),
                                         (["algorithm.schedule=zb_h2"], "still in the pipeline", "Drain"),
                                         (["algorithm.schedule=pipedream"], "never flushes", "Drain")):
            said = " ".join(self.narration("pipeline-gpipe", *changes))
            self.assertIn(present, said)
            self.assertNotIn(absent, said)

    def test_a_demo_asks_compresses_and_answers(self):
        changes = ("--set=stop.steps=4", "--set=compression.density=0.01")
        report = json.loads(run("rondo-cli", "run", "top-k", "--record", self.recording, "--json", *changes).stdout)
        answer = json.loads(run("rondo-cli", "run", "top-k", "--answer", "--json", *changes).stdout)
        run("rondo", self.recording, "--export-animation", self.pdf)
        pages = self.text(0, 1000)
        self.assertIn(answer["question"], pages[0])
        # Each kept value takes four bytes, and so does its index.
        dense, sparse = 4 * report["parameters"] / 1000, 8 * round(report["parameters"] / 100) / 1000
        self.assertIn(f"top-k keeps the largest 1% of the values, which turns {dense:.3g} kB into {sparse:.3g} kB", " ".join(pages[1:6]))
        self.assertIn("What is sent of a gradient", pages[-2])
        for alternative in answer["alternatives"]:
            self.assertIn(f"{alternative['values'][0]:.0%}", pages[-1])

    def test_a_demo_narrates_both_alternatives_and_calls_its_times_simulated(self):
        demo = {"question": "Which is faster?", "measure": ["step_seconds"],
                "controls": [{"path": "algorithm.kind", "values": ["parameter_server", "all_reduce"]}]}
        settings = self.folder / "demo.json"
        settings.write_text(json.dumps({"run_on": "simulated", "workers": 4, "algorithm": {"kind": "parameter_server"},
                                        "data": {"kind": "moons"}, "stop": {"steps": 4}, "demo": demo}))
        run("rondo-cli", "run", settings, "--record", self.recording)
        run("rondo", self.recording, "--export-animation", self.pdf)
        pages = self.text(0, 1000)[1:]
        sides = [("Parameter server" in page, "Ring all-reduce" in page) for page in pages[:-1]]
        self.assertEqual(list(dict.fromkeys(sides)), [(True, False), (True, True)])
        for phrase in ("Forward pass", "Every worker has the new parameters", "Every worker has the sum"):
            self.assertEqual(sum(phrase in page for page in pages), 1, phrase)
        for page in pages:
            self.assertIn("simulated", page)
            self.assertNotIn("measured", page)

    def test_a_demo_s_gif_has_the_stops_of_its_pdf(self):
        run("rondo-cli", "run", "server-or-ring", "--record", self.recording, "--set=stop.steps=3", "--set=workers=2")
        for file in (self.pdf, self.folder / "step.gif"):
            run("rondo", self.recording, "--export-animation", file)
        gif = self.enterContext(Image.open(self.folder / "step.gif"))
        stills = sum(frame.info["duration"] > 1000 for frame in ImageSequence.Iterator(gif))
        self.assertEqual(stills + 1, sum("2 / 4 · All times" in page for page in self.text(0, 1000)))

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
