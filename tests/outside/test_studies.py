"""A sweep as a study: its summary and exports, fair races, repeating stored runs, and the runner behind them."""
import csv
import io
import json
import os
import random
import shutil
import statistics
import subprocess
import unittest
from xml.etree import ElementTree

from command_line import CLI, ROOT, CommandLineTest

RELEASED = ROOT / "tests/outside/released"
MOONS = {"run_on": "simulated", "workers": 2, "batch": 16, "data": {"kind": "moons", "train": 400, "test": 200},
         "model": {"kind": "mlp", "hidden": [12]}, "stop": {"steps": 12}, "evaluate_every": 4}
FEDERATED = {**MOONS, "split": {"kind": "dirichlet", "alpha": 1}, "algorithm": {"kind": "federated", "clients": 5, "fraction": 1},
             "stop": {"rounds": 3}, "evaluate_every": 1}


class StudyTest(CommandLineTest):
    def settings(self, settings, **more):
        return self.write("run.json", json.dumps({**settings, **more}))

    def sweep(self, settings, *axes, more=(), code=0):
        return self.json("run", self.settings(settings), *(f"--sweep={axis}" for axis in axes), "--report", "sweep.json", *more, code=code)

    def table(self, *options, file="sweep.json"):
        return list(csv.DictReader(io.StringIO(self.cli("export", file, "--to", "csv", "--out", "-", *options).stdout)))

    def points(self, name, count, flipped=False):
        draw = random.Random(name)
        rows = [(draw.gauss(0, 1), draw.gauss(0, 1)) for _ in range(count)]
        return self.write(name, "a,b,label\n" + "".join(f"{a:.3f},{b:.3f},{'ny'[(a * b > 0) != flipped]}\n" for a, b in rows))


class Exports(StudyTest):
    def test_the_tables_agree_with_the_reports_of_the_runs(self):
        report = self.sweep(FEDERATED, "algorithm.correction=none,scaffold", "seed=1..3", "split.alpha=0.1,2")
        curves, bands, summary = self.table(), self.table("--table", "bands"), self.table("--table", "summary")
        self.assertEqual([(int(row["round"]), float(row["test_loss"])) for row in curves],
                         [(entry["step"], entry["test_loss"]) for run in report["runs"] for entry in run["history"]])
        self.assertEqual((len(bands), len(summary)), (4 * 3, 4))
        for row, group in zip(summary, report["groups"]):
            runs = [run for run in report["runs"] if str(run["spec"]["split"]["alpha"]) == row["split.alpha"]
                    and run["spec"]["algorithm"]["correction"] == row["algorithm.correction"]]
            for key in "test_accuracy", "auc", "macro_f1", "test_loss", "worst_client_accuracy", "seconds":
                values = [run[key] for run in runs]
                for name, expected in ("mean", statistics.mean(values)), ("std", statistics.stdev(values)):
                    self.assertAlmostEqual(float(row[f"{key}_{name}"]), expected, places=9)
                    self.assertAlmostEqual(group[key][name], expected, places=9)
            band = next(one for one in bands if one["round"] == "2" and list(one.values())[:2] == list(row.values())[:2])
            self.assertAlmostEqual(float(band["auc_std"]), statistics.stdev(run["history"][1]["auc"] for run in runs), places=9)
        self.assertEqual(self.json("compare", "sweep.json")["groups"], report["groups"])
        figure = ElementTree.fromstring(self.cli("export", "sweep.json", "--to", "svg", "--out", "-").stdout)
        self.assertEqual([len(figure.findall("{*}" + part)) for part in ("polygon", "polyline")], [4, 4])
        self.assertLessEqual({"Round", "Concentration (α) 0.1", "FedAvg", "SCAFFOLD"}, set(figure.itertext()))

    def test_the_table_for_a_thesis_has_the_runs_means_and_only_a_clear_winner(self):
        report = self.sweep({**MOONS, "stop": {"steps": 60}}, "optimizer.learning_rate=1e-6,0.3", "name=50%_a&b,[x]|<i>", "seed=1..6")
        latex, markdown = (self.cli("export", "sweep.json", "--to", kind, "--out", "-").stdout for kind in ("latex", "markdown"))
        for row, escaped in enumerate([(r"50\%\_a\&b", r"50%\_a\&b"), (r"{[}x]\textbar{}\textless{}i\textgreater{}", r"\[x\]\|\<i\>")]):
            scores = [[100 * run["test_accuracy"] for run in report["runs"][12 * column + 6 * row:][:6]] for column in (0, 1)]
            (a, da), (b, db) = ((f"{statistics.mean(one):.1f}", f"{statistics.stdev(one):.1f}") for one in scores)
            self.assertIn(rf"{escaped[0]} & {a}\% $\pm$ {da} & \textbf{{{b}\%}} $\pm$ {db} \\", latex)
            self.assertIn(f"{escaped[1]} | {a}% ± {da} | **{b}%** ± {db} |", markdown)
        self.assertIn("Test loss", self.cli("export", "sweep.json", "--to=markdown", "--score=test_loss", "--out=-").stdout)
        self.assertIn("expected one of test_accuracy", self.cli("export", "sweep.json", "--to=latex", "--score=luck", code=2).stderr)
        self.sweep(MOONS, "optimizer.learning_rate=0.1,1e30", "seed=1,2")
        self.assertEqual(self.cli("export", "sweep.json", "--to=markdown", "--out=-").stdout.count("(2 diverged)"), 1)
        self.sweep(MOONS, "batch=15,16,17", "seed=1..4")
        self.assertNotIn("**", self.cli("export", "sweep.json", "--to=markdown", "--out=-").stdout)

    def test_methods_have_names_and_keep_their_own_parameters(self):
        methods = "FedAvg FedProx SCAFFOLD FedNova FedBuff FedAvgM FedAdagrad FedAdam FedYogi".split()
        tuned = {**FEDERATED["algorithm"], "proximal_mu": 0.3, "server": {"kind": "adam", "learning_rate": 0.07}}
        for algorithm, mu, rate in (FEDERATED["algorithm"], 0.01, 0.01), (tuned, 0.3, 0.07):
            runs = self.sweep({**FEDERATED, "algorithm": algorithm}, "algorithm.kind=" + ",".join(methods).lower())["runs"]
            self.assertEqual(len({run["weights_sha256"] for run in runs}), len(methods))
            self.assertEqual([run["spec"]["algorithm"]["proximal_mu"] for run in runs], [0, mu, *7 * [0]])
            self.assertEqual(runs[7]["spec"]["algorithm"]["server"]["learning_rate"], rate)
            self.assertIn(f"| {' | '.join(methods)} |", self.cli("export", "sweep.json", "--to=markdown", "--out=-").stdout)
        runs = self.sweep(FEDERATED, "algorithm.kind=fedadam,fedyogi", "algorithm.server.learning_rate=0.1")["runs"]
        self.assertEqual([run["spec"]["algorithm"]["server"]["kind"] for run in runs], ["adam", "yogi"])

    def test_failed_runs_are_counted_and_names_stay_text(self):
        self.sweep(MOONS, "name==1+1,<b>", "algorithm.collective=ring,send_first", "seed=1,2", code=1)
        self.assertEqual([(row["name"], row["runs"], row["unfinished"]) for row in self.table("--table", "summary")],
                         [("'=1+1", "2", "0"), ("'=1+1", "0", "2"), ("<b>", "2", "0"), ("<b>", "0", "2")])
        texts = list(ElementTree.fromstring(self.cli("export", "sweep.json", "--to", "svg", "--out", "-").stdout).itertext())
        self.assertLessEqual({"name = <b>", "The means leave out 4 runs that did not finish."}, set(texts))

    def test_a_report_opens_as_other_programs_save_it_and_damage_is_named(self):
        report = self.sweep(MOONS, "batch=8,16", "seed=1,2")
        expected = self.table()
        for text, encoding in ((json.dumps(report, sort_keys=True), "utf-8-sig"),
                               (json.dumps(report, indent=1).replace("\n", "\r\n"), "utf-16")):
            (self.folder / "saved.json").write_bytes(text.encode(encoding))
            self.assertEqual(self.table(file="saved.json"), expected)
        for text in json.dumps(report)[:-900], json.dumps({**report, "table": report["table"][1:]}), json.dumps({**report, "keys": ["x"]}):
            self.write("bad.json", text)
            for command in ["export", "--to", "csv"], ["compare"], ["run"]:
                self.assertRegex(self.cli(*command, "bad.json", code=2).stderr, "bad.json: .*damaged")

    def test_stored_sweeps_open_with_and_without_their_list_of_keys(self):
        report = json.loads((RELEASED / "sweep.json").read_text())
        del report["keys"]
        for file in RELEASED / "sweep.json", self.write("earlier.json", json.dumps(report)):
            self.assertEqual([(row["batch"], row["runs"]) for row in self.table("--table", "summary", file=file)], [("8", "2")])
        joined = self.json("compare", RELEASED / "sweep.json", RELEASED / "0.8/report.json")
        self.assertEqual([(group["batch"], group["runs"]) for group in joined["groups"]], [(8, 2), ("-", 1)])


class FairRaces(StudyTest):
    def test_each_value_races_at_its_own_rate_and_the_report_repeats(self):
        settings = {**MOONS, "optimizer": {"learning_rate": 1e-4}}
        report = self.sweep(settings, "optimizer.momentum=0,0.9", "batch=8,32", "seed=4,9,2", more=["--fair"])
        self.assertEqual([(row["batch"], row["optimizer.momentum"], row["seed"]) for row in report["table"]],
                         [(batch, momentum, seed) for batch in (8, 32) for momentum in (0, 0.9) for seed in (4, 9, 2)])
        for row, run in zip(report["table"], report["runs"]):
            self.assertEqual(row["optimizer.learning_rate"], run["spec"]["optimizer"]["learning_rate"])
        self.assertGreater(min(group["test_accuracy"]["mean"] for group in report["groups"]), 0.75)
        self.assertEqual([line.split(":")[0] for line in report["answer"].splitlines()], ["batch=8", "batch=32"])
        again = self.json("run", "sweep.json")
        self.assertEqual([run["weights_sha256"] for run in again["runs"]], [run["weights_sha256"] for run in report["runs"]])
        self.assertEqual(again["groups"][0]["test_accuracy"], report["groups"][0]["test_accuracy"])

    def test_the_test_file_has_no_say_in_the_rates(self):
        self.points("train.csv", 500)
        rates = []
        for flipped in False, True:
            self.points("held.csv", 100, flipped)
            settings = {**MOONS, "data": {"kind": "csv", "path": "train.csv", "test_path": "held.csv"}, "stop": {"steps": 40}}
            report = self.sweep(settings, "batch=8,32", more=["--fair", "--seeds", "2"])
            rates.append([row["optimizer.learning_rate"] for row in report["table"]])
            self.assertEqual([run["data"]["train"] for run in report["runs"]], [500] * 4)
            self.assertEqual(report["groups"][1]["test_accuracy"]["mean"] < 0.5, flipped)
        self.assertEqual(*rates)

    def test_what_cannot_race_is_refused(self):
        for options, why in (("--sweep=seed=1,2", "besides the seed"), ("--sweep=optimizer.learning_rate=0.1,1", "cannot be swept"),
                             ("--sweep=batch=1,2 --sweep=seed=1,2 --seeds=3", "names its seeds"),
                             ("--sweep=batch=1,2 --set=model.weights=shape_only", "learn nothing")):
            self.assertIn(why, self.cli("run", self.settings(MOONS), "--fair", *options.split(), code=2).stderr)


class Repeats(StudyTest):
    def test_reports_and_recordings_give_the_same_weights(self):
        tasks = {"algorithm": {"kind": "map_reduce", "task_failure": 0.3},
                 "faults": [{"kind": "slow", "worker": 1, "at_step": 2, "factor": 3}]}
        for settings in FEDERATED, {**MOONS, **tasks}:
            first = self.json("run", self.settings(settings, seed=7), "--report", "report.json", "--record", "run.rondo")
            recording = (self.folder / "run.rondo").read_bytes()
            (self.folder / "cut.rondo").write_bytes(recording + b"damage")
            for file in "report.json", "run.rondo", "cut.rondo":
                self.assertEqual(self.json("run", file)["weights_sha256"], first["weights_sha256"])
        self.assertEqual(self.json("run", "report.json", "--set", "stop.steps=5")["steps"], 5)
        self.assertEqual(len(self.json("run", "run.rondo", "--sweep", "seed=1,2")["runs"]), 2)

    def test_what_the_settings_cannot_repeat_is_refused_with_the_reason(self):
        self.points("rows.csv", 200)
        outputs = ["--report", "report.json", "--record", "run.rondo"]
        settings = self.settings(MOONS)
        self.cli("run", settings, "--checkpoint", "state")
        private = ["--set=data=" + json.dumps({"kind": "csv", "path": "rows.csv", "test": 0.2}), "--set=algorithm.kind=federated",
                   "--set=algorithm.clients=4", "--set=algorithm.fraction=1", "--set=privacy.kind=dp", "--set=stop.steps=2"]
        for command, why in ((["branch", settings, "--at", 4, "--set", "optimizer.learning_rate=0.01"], "it is a branch"),
                             (["run", settings, "--resume", "state", "--set", "stop.steps=14"], "resumed from a checkpoint"),
                             (["run", settings, *private], "secure noise")):
            self.cli(*command, *outputs)
            for file in outputs[1::2]:
                self.assertIn(why, self.cli("run", file, code=2).stderr)
        report = self.json("run", settings, "--set", 'faults=[{"kind":"slow","worker":1,"at_step":2,"factor":3}]')
        report["spec"]["faults"] = []
        self.assertIn("by hand", self.cli("run", self.write("by_hand.json", json.dumps(report)), code=2).stderr)
        self.sweep(MOONS, "batch=8,16")
        self.assertIn("varies batch", self.cli("run", "sweep.json", "--set", "batch=4", code=2).stderr)

    def test_changed_inputs_are_refused_unless_they_are_set_anew(self):
        def change_start():
            self.cli("run", "rows.csv", "--set=stop.steps=2", "--set=seed=5", "--weights=other.safetensors")
            (self.folder / "other.safetensors").replace(self.folder / "start.safetensors")

        self.points("rows.csv", 200)
        self.cli("run", "rows.csv", "--set=stop.steps=2", "--weights=start.safetensors")
        changes = {"model.start_from=start.safetensors": change_start, "data.path=rows.csv": lambda: self.points("rows.csv", 201)}
        for setting, change in changes.items():
            for report, options in ("one.json", []), ("many.json", ["--sweep=seed=1,2"]):
                self.cli("run", "rows.csv", "--set=stop.steps=2", "--set=model.start_from=start.safetensors", "--report", report, *options)
                self.cli("run", report)
            change()
            for report in "one.json", "many.json":
                self.assertIn(setting.split("=")[1] + ":", self.cli("run", report, code=2).stderr)
                self.cli("run", report, "--set", setting)


class Runner(StudyTest):
    def test_a_warm_runner_gives_what_a_fresh_process_gives_also_after_a_file_changes(self):
        def picture(name, seed):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_bytes(b"P5 6 6 255\n" + random.Random(seed).randbytes(36))

        def replace_in_place(name, write):
            before = (self.folder / name).stat()
            write()
            os.utime(self.folder / name, ns=(before.st_atime_ns, before.st_mtime_ns))

        for number in range(20):
            picture(f"photos/{'ab'[number % 2]}/{number}.pgm", number)
        shutil.make_archive(str(self.folder / "packed"), "zip", self.folder / "photos")
        self.points("rows.csv", 60)
        changes = [("images", "photos", lambda: replace_in_place("photos/a/4.pgm", lambda: picture("photos/a/4.pgm", 99))),
                   ("images", "packed.zip", lambda: shutil.make_archive(str(self.folder / "packed"), "zip", self.folder / "photos")),
                   ("csv", "rows.csv", lambda: replace_in_place("rows.csv", lambda: self.points("rows.csv", 60, flipped=True)))]
        runner = self.enterContext(subprocess.Popen([CLI, "runner"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

        def ask(line):
            print(line, file=runner.stdin, flush=True)
            return next(reply for reply in map(json.loads, runner.stdout) if reply["kind"] != "began")

        for line in "", "[1", '{"kind":"start","id":1}', '{"kind":"start","id":1,"purpose":"result","settings":{"batch":-1}}':
            self.assertEqual(ask(line)["kind"], "refused")
        for kind, path, change in changes:
            fingerprints = set()
            for seed, before in (1, None), (2, None), (2, change):
                if before:
                    before()
                settings = {**MOONS, "seed": seed, "data": {"kind": kind, "path": str(self.folder / path)}, "stop": {"steps": 2}}
                warm = ask(json.dumps({"kind": "start", "id": seed, "purpose": "result", "settings": settings}))["result"]
                fresh = self.json("run", self.settings(settings))
                self.assertEqual((warm["data"], warm["weights_sha256"]), (fresh["data"], fresh["weights_sha256"]))
                fingerprints.add(warm["data"]["fingerprint"])
            self.assertEqual(len(fingerprints), 3)


if __name__ == "__main__":
    unittest.main()
