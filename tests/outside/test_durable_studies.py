"""A study survives being killed, grows, is divided into shards, and never replaces another one."""
import json
import os
import random
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from command_line import CLI, ROOT, CommandLineTest, manual_example
from depth import EXHAUSTIVE

MOONS = {"run_on": "simulated", "workers": 2, "batch": 16, "data": {"kind": "moons", "train": 400, "test": 200},
         "model": {"kind": "mlp", "hidden": [12]}, "stop": {"steps": 150}}
GRID = "--sweep=optimizer.momentum=0,0.9", "--sweep=seed=1..9"
RACE = "--sweep=optimizer.momentum=0,0.9", "--sweep=batch=8,32", "--fair"


def weights(report):
    return [run["weights_sha256"] for run in report["runs"]]


class Durable(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.write("run.json", json.dumps(MOONS))

    def stored(self, name="study.json"):
        return json.loads((self.folder / name).read_text())

    def held(self, *arguments, after):
        """A study on one core that stands still once it has printed this many runs. It may have made more by then, or even all."""
        process = subprocess.Popen(["taskset", "-c", str(min(os.sched_getaffinity(0))), CLI, "run", *arguments], cwd=self.folder,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        self.enterContext(process)
        self.addCleanup(process.kill)
        for line in process.stderr:
            if line[0].isdigit() and (after := after - 1) == 0:
                process.send_signal(signal.SIGSTOP)
                break
        return process

    def kill(self, *arguments, after):
        process = self.held(*arguments, after=after)
        process.kill()
        process.wait()

    def without_runs(self, kept, name="study.json"):
        """Makes the study what it was after its first runs."""
        report = self.stored(name)
        self.write(name, json.dumps({**report, "runs": report["runs"][:kept], "table": report["table"][:kept]}))


class Survives(Durable):
    def test_a_study_that_is_killed_three_times_equals_a_calm_one(self):
        for options in GRID, RACE:
            calm = self.json("run", "run.json", *options)
            for seed in range(5 if EXHAUSTIVE else 1):
                (self.folder / "study.json").unlink(missing_ok=True)
                draw, printed = random.Random(seed), 0
                for arguments in ["run.json", *options, "--report=study.json"], ["study.json"], ["study.json"]:
                    after = draw.randint(1, 5 if options == GRID else 10)
                    self.kill(*arguments, after=after)
                    printed += after
                    kept = self.stored()
                    self.assertGreaterEqual(len(kept["runs"] + kept.get("other_runs", [])), min(printed, len(calm["runs"])))
                whole = self.json("run", "study.json", "--csv=runs.csv")
                self.assertEqual((weights(whole), whole["table"], whole.get("answer")), (weights(calm), calm["table"], calm.get("answer")))
                self.assertEqual((weights(self.stored()), self.stored()["missing_runs"]), (weights(calm), 0))
                self.assertEqual(len((self.folder / "runs.csv").read_text().splitlines()), len(calm["runs"]) + 1)
                self.assertEqual(sorted(file.name for file in self.folder.glob("*.json")), ["run.json", "study.json"])

    def test_only_missing_runs_are_made_from_any_folder_and_by_the_same_command(self):
        self.write("data/t.csv", "a,label\n" + "".join(f"{i % 17},{i % 2}\n" for i in range(90)))
        shutil.copy(self.folder / "data/t.csv", self.folder / "data/u.csv")
        command = "run data/t.csv --set=stop.steps=3 --sweep=data.path=data/t.csv,data/u.csv --sweep=seed=1..2 --report=study.json".split()
        first = self.json(*command)
        self.without_runs(3)
        self.assertEqual(self.json(*command)["runs"][:3], first["runs"][:3])  # with their wall-clock times
        self.without_runs(1)
        subprocess.run([CLI, "run", "../study.json"], cwd=self.folder / "data", check=True, capture_output=True)
        self.assertEqual((self.stored()["runs"][0], weights(self.stored())), (first["runs"][0], weights(first)))

    def test_more_values_extend_a_study_and_a_complete_one_is_left_alone(self):
        first = self.json("run", "run.json", "--sweep=optimizer.learning_rate=0.10,0.2", "--sweep=seed=1..2", "--report=study.json")
        self.cli("run", "study.json", "--sweep=seed=2..3", "--sweep=optimizer.learning_rate=1e-1,0.3")
        whole = self.json("run", "run.json", "--sweep=optimizer.learning_rate=0.1,0.2,0.3", "--sweep=seed=1..3")
        self.assertEqual((weights(self.stored()), self.stored()["runs"][3]), (weights(whole), first["runs"][2]))
        before = self.stored()
        for options in [], ["--set=batch=8"]:
            self.assertEqual(weights(self.json("run", "study.json", *options)) == weights(whole), not options)
            self.assertEqual(self.stored(), before)
        self.cli("run", "study.json", "--sweep=batch=8")
        self.assertEqual(self.stored("study-earlier.json"), before)

    def test_a_race_takes_more_seeds_without_tuning_again(self):
        first = self.json("run", "run.json", *RACE, "--seeds=2", "--report=study.json")
        more = self.json("run", "study.json", "--seeds=3")
        self.assertEqual((more["other_runs"], len(more["runs"])), (first["other_runs"], 12))
        self.assertEqual(weights(more), weights(self.json("run", "run.json", *RACE, "--seeds=3")))

    def test_another_study_is_kept_until_the_same_plan_is_complete(self):
        self.cli("run", "run.json", *GRID, "--report=study.json")
        first = self.stored()
        self.kill("run.json", *GRID, "--report=study.json", after=1)
        if self.stored()["missing_runs"] > 0:
            self.assertEqual(self.stored("study-earlier.json"), first)
        self.cli("run", "study.json", "--sweep=seed=1")
        self.assertEqual(list(self.folder.glob("study-*")), [])
        for name, batch in ("study-earlier.json", 8), ("study-earlier-2.json", 9):
            before = self.stored()
            self.cli("run", "run.json", f"--sweep=batch={batch}", "--report=study.json")
            self.assertEqual(self.stored(name), before)

    def test_two_programs_cannot_write_one_study(self):
        (self.folder / "link.json").symlink_to("study.json")
        self.held("run.json", "--sweep=stop.steps=1,100000000", "--report=study.json", after=1)
        for arguments in ["study.json"], ["run.json", *GRID, "--report=link.json"]:
            self.assertIn("another program is writing", self.cli("run", *arguments, code=2).stderr)

    def test_no_run_on_changed_data_is_kept_and_a_touch_changes_nothing(self):
        def picture(number, seed):
            self.write(f"photos/{'ab'[number % 2]}/{number}.pgm", "").write_bytes(b"P5 6 6 255\n" + random.Random(seed).randbytes(36))

        for number in range(20):
            picture(number, number)
        self.write("run.json", json.dumps({**MOONS, "data": {"kind": "images", "path": "photos", "side": 6}}))
        calm = weights(self.json("run", "run.json", *GRID))
        for seed in 4, 99:
            process = self.held("run.json", *GRID, f"--report=photos/{seed}.json", after=1)
            picture(4, seed)
            process.send_signal(signal.SIGCONT)
            said, made = process.communicate()[1], self.stored(f"photos/{seed}.json")
            self.assertEqual(weights(made), calm[:len(made["runs"])])
            self.assertEqual(process.returncode, 2 if made["missing_runs"] else 0, said)
            self.assertTrue(seed == 99 or weights(made) == calm)
        self.assertIn("photos: its contents have changed", self.cli("run", "photos/4.json", "--sweep=seed=10", code=2).stderr)

    def test_stored_studies_are_continued(self):
        for name, runs in ("half", 4), ("race", 4):
            shutil.copy(ROOT / f"tests/outside/released/studies/{name}.json", self.folder / "study.json")
            before, whole = self.stored(), self.json("run", "study.json")
            self.assertEqual((len(whole["runs"]), whole["runs"][:len(before["runs"])]), (runs, before["runs"]))

    def test_a_damaged_plan_is_named(self):
        report = self.json("run", "run.json", "--sweep=batch=8,16")
        changes = [{"sweep": []}, {"sweep": [{"key": "batch", "values": []}]}, {"sweep": [{"key": "seed", "values": ["1"]}]},
                   {"shard": "0/0"}, {"seeds": -1}, {"settings": 3}, {"runs": [{"values": [], "settings": {}}]}]
        for plan in None, *({**report["plan"], **change} for change in changes):
            self.write("bad.json", json.dumps({**report, "plan": plan}))
            for command in ["run"], ["export", "--to=latex"]:
                self.assertRegex(self.cli(*command, "bad.json", code=2).stderr, "bad.json: .*damaged")
        self.assertIn("newer Rondo", self.cli("run", self.write("bad.json", json.dumps({**report, "study_format": 2})), code=2).stderr)


class Shards(Durable):
    def test_three_shards_join_to_the_whole_study(self):
        whole = self.json("run", "run.json", *GRID, "--report=whole.json")
        for shard in 1, 2, 3:
            part = self.json("run", "run.json", *GRID, f"--shard={shard}/3", f"--report={shard}.json")
            self.assertEqual(weights(part), weights(whole)[shard - 1::3])
        parts = "3.json", "1.json", "2.json"
        self.assertEqual(self.json("compare", *parts)["groups"], whole["groups"])
        self.assertEqual(*(self.cli("export", *files, "--to=latex", "--out=-").stdout for files in (parts, ["whole.json"])))
        self.assertIn("(3 of 9)", self.cli("export", "1.json", "--to=markdown", "--out=-").stdout)
        self.without_runs(2, "2.json")
        joined = self.json("run", "2.json", "1.json", "--report=joined.json")
        self.assertEqual((weights(joined), joined["runs"][0]), (weights(whole), self.stored("1.json")["runs"][0]))
        self.assertEqual(len(self.json("run", "2.json")["runs"]), 6)

    def test_what_does_not_fit_is_refused(self):
        self.cli("run", "run.json", "--sweep=seed=1", "--shard=2/2", "--report=empty.json")
        self.cli("run", "run.json", "--sweep=seed=1", "--set=batch=8", "--shard=1/2", "--report=other.json")
        for arguments, why in (("empty.json other.json", "another plan"), ("run.json other.json", "not the report of a study"),
                               ("run.json --shard=1/2", "needs --sweep"), ("run.json --sweep=seed=1 --shard=0/2", "from 1"),
                               ("run.json --sweep=batch=1,2 --fair --shard=1/2", "--fair"),
                               ("other.json --sweep=seed=2", "join its shards")):
            self.assertIn(why, self.cli("run", *arguments.split(), code=2).stderr)

    def test_the_manuals_recipe_for_gnu_parallel(self):
        programs = Path(CLI).parent
        path = f"{programs}:{programs.parent / 'deps/parallel/usr/bin'}:{os.environ['PATH']}"
        subprocess.run(["bash", "-ec", manual_example("running-experiments.md", ":::")], cwd=self.folder, check=True, capture_output=True,
                       env={**os.environ, "PATH": path, "HOME": str(self.folder)})
        self.assertEqual((len(set(weights(self.stored("whole.json")))), self.stored("whole.json")["missing_runs"]), (4, 0))


if __name__ == "__main__":
    unittest.main()
