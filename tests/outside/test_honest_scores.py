"""Under default settings, a score says what a model can do on new samples."""
import datetime
import json
import os
import shutil
import unittest

import numpy
from command_line import ROOT, CommandLineTest
from drawn_tables import learnable_table, noise_table

SIMULATED = "--set=run_on=simulated"
SHORT = '--set=stop={"steps":2}', SIMULATED
ROUNDS = '--set=stop={"rounds":2}', SIMULATED
PRIVATE = "--set=privacy.kind=dp", '--set=algorithm={"kind":"federated","clients":4,"fraction":1}', "--set=optimizer.kind=sgd", *ROUNDS
PRIVATE += "--set=data.test=0.2", "--set=privacy.secure_mode=false"
EXHAUSTIVE = bool(os.environ.get("RONDO_EXHAUSTIVE"))


class Tables(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.draw = numpy.random.default_rng(5)

    def table(self, header, rows, name="t.csv"):
        return self.write(name, header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in rows))

    def normal(self, count, deviation=1):
        return self.draw.normal(0, deviation, count).round(3)

    def visits(self, subjects=30, each=8):
        """Each subject has its own features and its own label."""
        return [[f"S{i}", *(own + self.normal(4, 0.2)).round(3), "ab"[i % 2]] for i in range(subjects) for own in [self.normal(4)] * each]

    def data(self, *options, name="t.csv"):
        return self.json("run", name, *options)["data"]


class DrawnTables(Tables):
    def score(self, table, *options):
        self.write("t.csv", table.text())
        report = self.json("run", "t.csv", SIMULATED, *options)
        return report["test_r2" if table.is_number else "test_accuracy"], report["data"]

    def test_noise_does_not_beat_chance(self):
        for seed in range(40 if EXHAUSTIVE else 12):
            table = noise_table(seed)
            with self.subTest(seed=seed, traits=table.traits):
                self.assertLess(self.score(table)[0], 0.2 if table.is_number else 0.7)

    def test_these_tables_do_leak_into_a_random_test_set(self):
        for seed in range(1, 3):
            self.assertGreater(self.score(noise_table(seed), "--set=data.hold_out=random")[0], 0.8)

    def test_a_learnable_table_keeps_its_random_test_set(self):
        for seed in range(20 if EXHAUSTIVE else 6):
            table = learnable_table(seed)
            with self.subTest(seed=seed, traits=table.traits):
                score, data = self.score(table)
                self.assertEqual((data["test_set"], [one["name"] for one in data["columns"] if one["role"] == "ignored"]), ("random", []))
                self.assertGreater(score, 0.85)


class Groups(Tables):
    def test_no_subject_is_on_both_sides(self):
        """Subject i has 2^i rows, so the size of the test set spells out who is in it, and the mean shows who trains."""
        rows = [[f"S{i}", i, *self.normal(2)] for i in range(9) for _ in range(2 ** i)]
        self.table("who,i,a,target", self.draw.permutation(rows))
        for seed in range(1, 5):
            data = self.data(*SHORT, "--set=data.group=who", f"--set=seed={seed}")
            training = [i for i in range(9) if not data["test"] >> i & 1]
            self.assertAlmostEqual(data["columns"][1]["mean"], numpy.average(training, weights=[2 ** i for i in training]))
            self.assertEqual(data["columns"][0]["role"], "ignored")

    def test_an_ignored_column_with_thousands_of_names_is_found(self):
        self.table("code,a,b,c,d,label", self.draw.permutation(self.visits(3000, 2)))
        data = self.data(*SHORT, "--set=data.ignore=code")
        self.assertEqual((data["test_set"], data["test_column"], data["test"]), ("groups", 1, 1200))

    def test_clients_are_held_out_only_on_request(self):
        self.table("clinic,a,b,c,d,label", self.visits(20, 20))
        kept = self.json("run", "t.csv", "--set=data.client=clinic", *ROUNDS)
        self.assertEqual((len(kept["clients"]), kept["data"]["leaks"]), (20, ["each client has a single label"]))
        for seed in 1, 2:
            report = self.json("run", "t.csv", "--set=data.client=clinic", "--set=data.group=clinic", f"--set=seed={seed}", *ROUNDS)
            self.assertEqual((len(report["clients"]), report["data"]["test"]), (16, 80))

    def test_every_client_keeps_a_subject(self):
        for site, rows in enumerate(numpy.split(numpy.array(self.visits(24)), [8, 96])):
            self.table("patient,a,b,c,d,label", rows, f"sites/{site}.csv")
        for seed in range(1, 7):
            report = self.json("run", "sites", f"--set=seed={seed}", *ROUNDS)
            self.assertEqual((len(report["clients"]), report["data"]["test_set"]), (3, "groups"))

    def test_months_of_one_series_are_no_subjects(self):
        walks = self.draw.normal(size=(1500, 6)).cumsum(0).round(2)
        self.table("batch_id,a,b,c,d,e,target", [[f"M{day // 30}", *row] for day, row in enumerate(walks)])
        self.assertEqual(self.data(*SHORT)["test_set"], "latest")

    def test_machines_that_wear_out_are_held_out_whole(self):
        start = datetime.date(2020, 1, 1)
        self.table("day,pump,heat,label", [[start + datetime.timedelta(day), f"P{pump}", day / 50 + self.normal(1)[0],
                                            "failing" if day >= 79 + pump % 3 else "sound"] for day in range(100) for pump in range(10)])
        data = self.data(*SHORT)
        self.assertEqual((data["test_set"], data["test_column"]), ("groups", 2))
        report = self.json("run", "t.csv", "--set=data.hold_out=latest", *SHORT)
        self.assertEqual(report["data"]["test_set"], "latest")
        self.assertRegex(" ".join(report["notices"]), 'test rows have the class "failing"')

    def test_an_oversampled_class_does_not_fill_the_test_set(self):
        rows = [[*self.normal(4), "common"] for _ in range(1000)] + 10 * [[*self.normal(4), "rare"] for _ in range(100)]
        self.table("a,b,c,d,label", rows)
        counts = [self.json("run", "t.csv", f"--set=seed={seed}", *SHORT)["class_scores"][1]["test_samples"] for seed in range(1, 7)]
        self.assertEqual({count % 10 for count in counts}, {0})
        self.assertAlmostEqual(numpy.mean(counts), 200, delta=40)

    def test_test_files_win(self):
        self.table("patient,a,b,c,d,label", self.visits())
        shutil.copy(self.folder / "t.csv", self.folder / "again.csv")
        printed = self.cli("run", "t.csv", "--set=data.test_path=again.csv", "--set=data.hold_out=groups", *SHORT).stdout
        self.assertRegex(printed, r"test AUC.*\n.*by patient, 240 of.*\n.*patient alone predicts.*\n"
                                  r".*240 of the 240 test samples in again.csv")

    def test_what_cannot_be_done_is_refused(self):
        self.table("kind,a,label", [[i % 2, *self.normal(1), "xy"[i % 2]] for i in range(60)])
        for option, words in (("data.hold_out=groups", "name the column"), ("data.group=kind", "all rows of a class"),
                              ("data.group=z", "no column z")):
            self.assertRegex(self.cli("run", "t.csv", f"--set={option}", *SHORT, code=2).stderr, "data.group.*" + words)

    def test_a_private_run_looks_at_no_training_row(self):
        self.table("patient,a,b,c,d,label", 2 * self.visits())
        data = self.data(*PRIVATE)
        self.assertEqual((data["test_set"], data["test"], data.get("copies_together")), ("random", 96, None))
        self.assertIn("differential privacy", self.cli("run", "t.csv", "--set=data.group=patient", *PRIVATE, code=2).stderr)

    def test_explain_keeps_the_random_test_set_of_a_private_run(self):
        self.table("code,a,b,c,d,label", self.visits(40))
        report = self.json("run", "t.csv", *PRIVATE, '--set=data.categorical=["code"]', "--set=stop.rounds=20", "--explain")
        self.assertGreater(report["explanation"]["twin"]["score"], 0.9)

    def test_a_checkpoint_follows_its_record(self):
        for seed in 0, 10:
            self.write("t.csv", noise_table(seed).text())
            first = self.data(*SHORT, f"--checkpoint={seed}.ckpt")
            self.assertEqual(self.data(*SHORT, "--set=stop.steps=4", f"--resume={seed}.ckpt")["fingerprint"], first["fingerprint"])

    def test_released_checkpoints_keep_their_split(self):
        """Today's defaults would read each of these otherwise."""
        shutil.copytree(ROOT / "tests/outside/released/0.8/splits", self.folder, dirs_exist_ok=True)
        for name, fingerprint in json.loads((self.folder / "fingerprints.json").read_text()).items():
            with self.subTest(name):
                self.assertNotEqual(self.data(name=f"{name}.json")["fingerprint"], fingerprint)
                self.cli("run", f"{name}.json", "--set=stop.steps=3", f"--resume={name}.ckpt", "--checkpoint=next.ckpt")
                self.assertEqual(self.data("--set=stop.steps=4", "--resume=next.ckpt", name=f"{name}.json")["fingerprint"], fingerprint)
        self.cli("quantize", "visits.ckpt")


class Columns(Tables):
    def ignored(self, *options, name="t.csv"):
        return [one["name"] for one in self.data(*options, name=name)["columns"] if one["role"] == "ignored"]

    def test_a_counter_is_no_feature_but_a_sort_key_is(self):
        steps = self.draw.integers(1, 900, 600).cumsum()
        for name, values, is_counter in (("n", range(600), True), ("n", range(9000, 0, -15), True), ("n", steps, True),
                                         ("n", numpy.sort(self.draw.integers(0, 10 ** 7, 600)), False), ("age", range(600), False)):
            self.table(f"a,{name},label", [[*self.normal(1), value, "xy"[i % 2]] for i, value in enumerate(values)])
            self.assertEqual(self.ignored(*SHORT), [name] * is_counter)
        self.table("a,n,label", [[*self.normal(1), i, "xy"[i % 2]] for i in range(600)])
        self.assertEqual(self.ignored(*SHORT, "--set=data.numeric=n"), [])

    def test_a_counter_may_restart_in_each_file(self):
        for site in "abc":
            self.table("entry,a,label", [[3 * i, *self.normal(1), "xy"[i // 50]] for i in range(100)], f"sites/{site}.csv")
        self.assertEqual(self.ignored(*ROUNDS, name="sites"), ["entry"])

    def test_a_doubtful_label_is_refused_only_if_a_rival_is_predictable(self):
        for strength, days, code in (lambda a: 9 * a, None, 2), (lambda a: self.normal(1)[0], None, 0), (lambda a: 9 * a, numpy.sign, 0):
            self.table("sand,days,ash,strength", [[a, days(a * b) if days else self.draw.integers(3), b, round(strength(a), 2)]
                                                  for a, b in (self.normal(2) for _ in range(500))])
            said = self.cli("run", "t.csv", "--quiet", *SHORT, code=code).stderr
            self.assertEqual("to strength or to days" in said, code == 2)
            self.assertEqual(self.data("--set=data.label=days", *SHORT)["label"], "days")

    def test_names_do_not_mislead_the_label(self):
        for header, last, label in (("a,b,activityID", lambda i: i % 13, "activityID"), ("a,b,COVID", lambda i: "NY"[i % 2], "COVID"),
                                    ("a,Target,weekday", lambda i: "MTWRF"[i % 5], "Target")):
            self.table(header, [[*self.normal(2), last(i)] for i in range(200)])
            self.assertEqual(self.data(*SHORT)["label"], label)


class RareClasses(Tables):
    def rare(self, shift, rows=4000):
        labels = self.draw.random(rows) < 0.03
        self.table("a,b,c,label", [[*(self.normal(3) + shift * label).round(2), int(label)] for label in labels])

    def test_the_auc_counts_pairs(self):
        rows = [[i / 100 + label + 0.005 * label, label] for i, label in enumerate(self.draw.integers(0, 2, 300))]
        self.table("a,label", rows)
        report = self.json("run", "t.csv", "--set=data.test_path=t.csv", SIMULATED, "--weights=m.safetensors", "--record=run.rondo")
        scores = [one["probabilities"][1] for one in self.json("infer", "m.safetensors", "t.csv")["predictions"]]
        ones, zeros = ([score for score, row in zip(scores, rows, strict=True) if row[1] == label] for label in (1, 0))
        self.assertAlmostEqual(report["auc"], numpy.mean([one > zero for one in ones for zero in zeros]))
        exported = self.cli("export", "run.rondo", "--to=csv", "--out=-").stdout.splitlines()
        self.assertEqual(exported[0].split(",")[-1], "auc")
        self.assertAlmostEqual(float(exported[-1].split(",")[-1]), report["auc"], 5)
        self.assertNotIn("auc", self.json("run", "spirals", "--set=data.arms=3", *SHORT))

    def test_the_verdict_and_explain_judge_by_the_auc(self):
        for shift in 0.7, 0:
            self.rare(shift)
            report = self.json("run", "t.csv", SIMULATED, "--set=stop.steps=200", "--explain")
            self.assertLess(report["test_accuracy"], report["data"]["majority"]["accuracy"] + 0.003)
            self.assertEqual("rare class, and guessing" in report["verdict"]["text"], shift == 0, report["verdict"])
            self.assertEqual(report["explanation"]["variants"][0]["aucs"][0], report["auc"])
            if shift:
                self.assertIn("One worker reaches an AUC of 0.", report["explanation"]["text"])


class Images(CommandLineTest):
    def test_copies_stay_on_one_side_also_between_clients(self):
        draw = numpy.random.default_rng(1)
        for label in "ab":
            for index in range(30):
                pixels = draw.integers(0, 256, 64, numpy.uint8).tobytes()
                for site in "east", "north", "west":
                    self.write(f"scans/{site}/{label}/{index}.pgm", "").write_bytes(b"P5 8 8 255\n" + pixels)
        options = "--set=data.side=8", '--set=model={"kind":"logistic"}', *ROUNDS
        for seed in range(1, 5):
            data = self.json("run", "scans", *options, f"--set=seed={seed}")["data"]
            self.assertEqual((data["test"] % 3, data["train"] + data["test"], data["copies_together"]), (0, 180, True))
        self.assertIn("also training samples", self.json("run", "scans", *options, "--set=data.group_copies=false")["data"]["leaks"][0])


if __name__ == "__main__":
    unittest.main()
