"""Recordings as single web pages: test_run_page.py BUILD [unittest's arguments]"""
import json
import sys

from depth import exhaustive_only
from exported import ROOT, SIZES, ExportTest, main, run, unpacked
from teacher import wait_for

sys.path.append(str(ROOT / "tests/outside"))
from watch_records import Job  # noqa: E402

SCRIPT = """import torch, torch.distributed as dist
dist.init_process_group("gloo")
secret_of_the_author = torch.ones(1000)  # </script><b>
dist.all_reduce(secret_of_the_author)
dist.recv(secret_of_the_author, 1 - dist.get_rank())
"""


class RunPage(ExportTest):
    def recorded(self, name, *command, code=0):
        recording = self.folder / f"{name}.rondo"
        return recording, json.loads(run("rondo-cli", *command, "--record", recording, "--json", code=code).stdout)

    def exported(self, recording, *options):
        page = recording.with_suffix(".html")
        run("rondo", recording, "--export-html", page, *options)
        return page

    def opened(self, page, size="laptop"):
        tab = self.reader(size)
        tab.visit(page)
        self.assertEqual(tab.flaws(), [])
        self.keep_screenshot(tab, f"{size}-run-{page.stem}")
        return tab

    @exhaustive_only
    def test_a_ring_of_eight_is_small_and_plays(self):
        recording, report = self.recorded("ring", "run", "simulated-ring-8")
        page = self.exported(recording)
        self.assertLess(page.stat().st_size, 300_000)
        preview = self.reader("phone")
        preview.call("Emulation.setScriptExecutionDisabled", value=True)
        preview.open(page.as_uri())
        preview.sees(report["bottleneck"]["text"])
        self.keep_screenshot(preview, "phone-run-no-scripts")
        for size in SIZES:
            tab = self.opened(page, size)
            self.assertEqual(tab.text_of(".verdict"), report["bottleneck"]["text"])
            self.assertIn("Test accuracy", tab.picture(2))
            self.assertTrue(tab.evaluate("getComputedStyle(document.querySelector('.picture text')).fontFamily").startswith("Inter,"))
            first = [tab.picture(0), tab.picture(1)]
            tab.click(".player input")
            self.assertTrue(tab.picture(0) != first[0] and tab.picture(1) != first[1])
            tab.press("Home")
            self.assertEqual([tab.picture(0), tab.picture(1)], first)
            tab.choose("Play")
            wait_for(lambda: tab.picture(1) != first[1], "the replay")
            tab.choose("Pause")

    def test_the_chosen_step_is_replayed_and_the_name_stays_text(self):
        name = "</title><img src=x> %%DATA%% & co"
        recording, _ = self.recorded("steps", "run", "simulated-ring-8", "--set", "stop.steps=6", "--set", f"name={json.dumps(name)}")
        tab = self.opened(self.exported(recording, "--step", "3"))
        self.assertEqual((tab.text_of("h1"), tab.text_of(".player b")), (name, "Step 3"))
        self.assertIn("step 3", tab.picture(0))
        self.assertIn("Step 3", tab.picture(1))
        self.assertIn("from 1 to 6", run("rondo", recording, "--export-html", self.folder / "x.html", "--step", "7", code=2).stderr)
        before = recording.read_bytes()
        run("rondo", recording, "--export-html", recording, code=2)
        self.assertEqual(recording.read_bytes(), before)
        self.assertIn("--record", run("rondo", "welcome", "--export-html", self.folder / "x.html", code=2).stderr)

    @exhaustive_only
    def test_a_script_has_its_source_only_on_request(self):
        (self.folder / "stuck.py").write_text(SCRIPT)
        recording, _ = self.recorded("script", "launch", self.folder / "stuck.py", "--workers", "2", code=1)
        page = self.exported(recording)
        for private in ("secret_of_the_author", str(self.folder)):
            self.assertNotIn(private, page.read_text() + unpacked(page))
        self.assertIn("deadlock", self.opened(page, "phone").text_of(".verdict").lower())
        self.assertEqual(self.opened(self.exported(recording, "--with-source")).text_of("pre"), SCRIPT)

    @exhaustive_only
    def test_a_trace_has_its_verdict_and_no_curves(self):
        recording, report = self.recorded("trace", "trace", ROOT / "resources/traces/slow-data-loader")
        page = self.exported(recording)
        for size in SIZES:
            tab = self.opened(page, size)
            self.assertEqual((tab.text_of(".verdict"), tab.count(".picture")), (report["bottleneck"]["text"], 2))

    def test_a_watched_job_replays_a_step_that_was_timed(self):
        job = Job(self.folder / "records")
        job.steps(9)
        for log in job.logs:
            log.write([[10, job.time, job.time + 500_000, 1.0, None]])
        job.time += 500_000
        job.end()
        recording, report = self.recorded("watched", "trace", job.folder)
        tab = self.opened(self.exported(recording))
        first, last = report["analysed_steps"]
        self.assertTrue(first <= int(tab.text_of(".player b").split()[1]) <= last < report["steps"])
        self.assertIn("backward", tab.picture(1))
        refusal = run("rondo", recording, "--export-html", self.folder / "x.html", "--step", report["steps"], code=2)
        self.assertIn("not timed", refusal.stderr)


if __name__ == "__main__":
    main()
