"""One chooser holds out the samples of tables, arrays and images, for the test set and for tuning."""
import datetime
import json
import shutil
import unittest

import numpy
from command_line import ROOT, CommandLineTest
from depth import EXHAUSTIVE

SIMULATED = "--set=run_on=simulated", "--set=workers=1"
SMALL = *SIMULATED, '--set=model={"kind":"mlp","hidden":[64]}'
SHORT = *SMALL, '--set=stop={"steps":1}'
TRAINED = *SMALL, '--set=stop={"steps":400}'
TABLES = ROOT.parent / "shared/data/tables"


class Samples(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.draw = numpy.random.default_rng(7)

    def table(self, features, labels, name="t.csv", **more):
        columns = {**more, **{f"m{i}": column for i, column in enumerate(features.round(3).T)}, "label": labels}
        self.write(name, "\n".join([",".join(columns), *(",".join(map(str, row)) for row in zip(*columns.values(), strict=True))]))
        return name

    def arrays(self, features, labels, **more):
        numpy.savez(self.folder / "t.npz", x=features.astype("f4"), y=labels, **more)
        return "t.npz"

    def images(self, features, labels, names, folder="scans"):
        shutil.rmtree(self.folder / folder, ignore_errors=True)
        for values, label, name in zip(features, labels, names, strict=True):
            pixels = (128 + 30 * values).clip(0, 255).astype("u1").tobytes()
            self.write(f"{folder}/c{label}/{name}.pgm", "").write_bytes(b"P5 8 8 255\n" + pixels)
        return "scans", "--set=data.side=8"

    def subjects(self, noise, count=160, width=64):
        """Shuffled samples with the number of their subject. The labels are coin tosses, one for each subject."""
        owner = self.draw.permutation(numpy.repeat(numpy.arange(count), self.draw.integers(3, 8, count)))
        features = self.draw.normal(size=(count, width))[owner] + self.draw.normal(0, noise, (len(owner), width))
        return features, self.draw.integers(0, 2, count)[owner], owner

    def walks(self, count, width, memory=0.98):
        values = self.draw.normal(size=(count, width))
        for row in range(1, count):
            values[row] += memory * values[row - 1]
        return values

    def data(self, *arguments):
        return self.json("run", *arguments, *SHORT)["data"]


class Noise(Samples):
    def sources(self, noise, is_named):
        features, labels, owner = self.subjects(noise)
        pattern = self.draw.choice(["P{}_{}", "rec-2024-{:04}.{}", "site1_pt{}take{}"])
        names = [pattern.format(one, i) if is_named else f"img{i}" for i, one in enumerate(owner)]
        yield "table", [self.table(features, labels, name="t.csv", **{"recording": names} if is_named else {})]
        beside = {"who": 7 * owner} if self.draw.random() < 0.5 else {"files": names}
        yield "array", [self.arrays(features, labels, **beside if is_named else {})]
        yield "array of images", [self.arrays(features.reshape(-1, 8, 8), labels, **beside if is_named else {})]
        yield "images", [*self.images(features, labels, names), "--set=data.normalise=true"]

    def test_noise_does_not_beat_chance_in_any_kind_of_data(self):
        for seed in range(6 if EXHAUSTIVE else 1):
            self.draw = numpy.random.default_rng(seed)
            for noise, is_named in (self.draw.uniform(0.3, 0.7), True), (self.draw.uniform(0.02, 0.3), False):
                for kind, source in self.sources(noise, is_named):
                    with self.subTest(seed=seed, kind=kind, noise=noise, is_named=is_named):
                        report = self.json("run", *source, *TRAINED)
                        self.assertLess(report["test_accuracy"], 0.75)
                        self.assertEqual(report["data"]["test_set"], "groups" if is_named else "random")
                        again = self.json("run", *source, *SHORT, "--checkpoint=c.ckpt")["data"]
                        resumed = self.json("run", *source, *SMALL, '--set=stop={"steps":2}', "--resume=c.ckpt")["data"]
                        self.assertEqual(resumed["fingerprint"], again["fingerprint"])

    def test_the_settings_override_the_guess_and_the_leak_is_named(self):
        features, labels, owner = self.subjects(0.1)
        leaking = self.json("run", self.arrays(features, labels, who=owner), *TRAINED, "--set=data.hold_out=random")
        self.assertGreater(leaking["test_accuracy"], 0.9)
        self.assertRegex(leaking["data"]["leaks"][0], "share their subjects.*who")
        self.assertNotIn("copies_together", self.data(self.arrays(features, labels), "--set=data.group_copies=false"))
        self.assertIn("no array whom", self.cli("run", "t.npz", "--set=data.group=whom", code=2).stderr)

    def test_a_test_file_that_shares_subjects_is_named(self):
        features, labels, owner = self.subjects(0.3)
        names = numpy.array([f"P{one}_{i}" for i, one in enumerate(owner)])
        for tested, leaks in (numpy.arange(len(owner)) % 5 == 0, True), (owner % 5 == 0, False):
            shared = sum(one in owner[~tested] for one in owner[tested])
            for part, rows in ("train", ~tested), ("test", tested):
                self.table(features[rows], labels[rows], f"{part}.csv", take=names[rows])
                source = self.images(features[rows], labels[rows], names[rows], f"scans/{part}")
            for data in self.data("train.csv", "--set=data.test_path=test.csv"), self.data(*source):
                self.assertEqual([f"{shared} of the {tested.sum()} test" in leak for leak in data.get("leaks", [])], [True] * leaks)


class NoOvereagerSplit(Samples):
    def test_tight_clusters_keep_their_score(self):
        for seed in range(20 if EXHAUSTIVE else 5):
            draw = numpy.random.default_rng(seed)
            classes, each, width = draw.integers(2, 7), draw.integers(1, 6), draw.integers(2, 30)
            cluster = draw.integers(0, classes * each, draw.integers(300, 2000))
            cluster = (cluster, numpy.sort(cluster), cluster[numpy.argsort(cluster % classes, kind="stable")])[seed % 3]
            features = draw.normal(size=(classes * each, width))[cluster] + draw.normal(0, draw.uniform(0.01, 0.2), (len(cluster), width))
            labels = cluster % classes
            names = [f"class{label}_{i}" for i, label in enumerate(labels)]
            for source in self.table(features, labels, picture=names), self.arrays(features, labels):
                with self.subTest(seed=seed, source=source):
                    data = self.data(source)
                    self.assertEqual((data["test_set"], data.get("copies_together")), ("random", None))


class Series(Samples):
    def test_spikes_do_not_hide_a_series_in_a_table_or_an_array(self):
        values = self.walks(2000, 9)
        features, labels = values[:, 1:], (values[:, 0] > 0).astype(int)
        features[self.draw.choice(2000, 15)] = 1e6
        for source in self.table(features, labels), self.arrays(features, labels):
            self.assertEqual(self.data(source)["test_set"], "latest")

    def test_listed_classes_are_all_tested(self):
        labels = numpy.repeat([2, 0, 1], [200, 300, 100])
        report = self.json("run", self.table(self.walks(600, 8), labels), *SHORT)
        self.assertEqual([one["test_samples"] for one in report["class_scores"]], [60, 20, 40])
        self.assertEqual(report["data"]["test_set"], "latest")

    def test_a_date_stays_only_if_it_helps(self):
        days = [datetime.date(2021, 1, 1) + datetime.timedelta(day) for day in range(900)]
        values = self.walks(900, 3, 0.9)
        for trend, features, options, role in ((0, values, [], "ignored"), (0.05, values, [], "feature"),
                                               (0.05, values[:, :0], [], "feature"),
                                               (0, values, ["--set=data.numeric=date"], "feature")):
            self.table(features, (values.sum(1) + trend * numpy.arange(900) + self.draw.normal(size=900)).round(2), date=days)
            data = self.data("t.csv", *options)
            self.assertEqual((data["test_set"], data["columns"][0]["role"]), ("latest", role))

    def test_short_years_take_the_shortest_span(self):
        for first, pattern in (1955, "%d.%m.%y"), (1995, "%d.%m.%y"), (1945, "%d/%m/%y"):
            days = [datetime.date(first, 1, 1) + datetime.timedelta(17 * i) for i in range(600)]
            self.table(self.draw.normal(size=(600, 2)), self.draw.integers(0, 2, 600), born=[day.strftime(pattern) for day in days])
            column = self.data("t.csv", "--set=data.test_path=t.csv")["columns"][0]
            self.assertAlmostEqual(column["mean"], numpy.mean([(day - datetime.date(1970, 1, 1)).days for day in days]), places=3)

    @unittest.skipUnless(TABLES.is_dir(), f"{TABLES} is missing")
    def test_real_tables(self):
        """On these splits, scikit-learn gets 44%, 50% to 54%, and 0.67."""
        for name, options, key, low, high in (("eeg-eye-state", [], "test_accuracy", 0.25, 0.65),
                                              ("mice-proteins", [], "test_accuracy", 0.35, 0.7),
                                              ("seoul-bikes", ["--set=data.label=Rented Bike Count"], "test_r2", 0.5, 0.8)):
            with self.subTest(name):
                report = self.json("run", TABLES / f"{name}.csv", *SIMULATED, *options)
                self.assertEqual(report["data"]["test_set"], "latest")
                self.assertTrue(low < report[key] < high, report[key])


class Races(Samples):
    def race(self, labels_of):
        for name, count in ("train.csv", 200), ("test.csv", 100):
            features = self.draw.normal(size=(count, 6))
            self.table(features, labels_of(features), name)
        self.write("race.json", json.dumps({
            "run_on": "simulated", "workers": 1, "data": {"kind": "csv", "path": "train.csv", "test_path": "test.csv"},
            "model": {"kind": "mlp", "hidden": [32]}, "optimizer": {"kind": "adam", "learning_rate": 0.01}, "stop": {"steps": 100},
            "demo": {"question": "Which?", "measure": ["test_accuracy"],
                     "controls": [{"path": "model.kind", "values": ["logistic", "mlp"]}]}}))
        return self.json("run", "race.json", "--fair")["answer"]

    def test_the_luck_of_a_test_file_wins_no_race(self):
        self.assertIn("learns best", self.race(lambda features: (features[:, 0] * features[:, 1] > 0).astype(int)))
        answers = [self.race(lambda features: self.draw.integers(0, 2, len(features))) for _ in range(20 if EXHAUSTIVE else 2)]
        self.assertLessEqual(sum("learns best" in answer for answer in answers), len(answers) // 10)

    def test_the_jackknife_leaves_out_every_twentieth_test_row(self):
        features, labels = self.draw.normal(size=(130, 3)), self.draw.integers(0, 2, 130)
        report = self.json("run", self.table(features, labels), "--set=data.test_path=t.csv", *SHORT, "--weights=m.safetensors")
        chances = numpy.array([one["probabilities"] for one in self.json("infer", "m.safetensors", "t.csv")["predictions"]])
        for key, each in ("jackknife_score", chances.argmax(1) == labels), ("jackknife_loss", -numpy.log(chances[range(130), labels])):
            numpy.testing.assert_allclose(report[key], [each[numpy.arange(130) % 20 != part].mean() for part in range(20)], rtol=1e-3)

    def test_tuning_validates_on_the_latest_training_rows(self):
        """Random rows would reward a rate that memorises the drift."""
        values, cause = self.walks(1500, 11, 0.96) * 0.28, self.draw.normal(size=1500)
        source = self.arrays(numpy.c_[cause, values[:, 1:]], 1.3 * cause + values[:, 0])
        options = *SMALL, '--set=stop={"steps":300}', '--set=optimizer={"kind":"sgd","learning_rate":0.01}'
        plain = self.json("run", source, *options)["test_r2"]
        tuned = self.json("run", source, *options, "--sweep=optimizer.weight_decay=0,0.00001", "--fair", "--seeds=2")["runs"]
        self.assertGreater(numpy.mean([one["test_r2"] for one in tuned]), plain - 0.06)


class WhatIsKnown(Samples):
    def test_a_weak_label_is_not_refused(self):
        for count in 150, 3000:
            features, source = self.draw.normal(size=(count, 20)), self.draw.integers(0, 3, count)
            labels = (self.draw.random(count) < 1 / (1 + numpy.exp(-0.145 * features.sum(1)))).astype(int)
            self.table(features, labels, ward=numpy.array(["east", "north", "west"])[source],
                       way=numpy.array(["on foot", "car", "bus"])[source])
            self.write("t.csv", (self.folder / "t.csv").read_text().replace("label", "readmitted"))
            self.assertEqual(self.data("t.csv")["label"], "readmitted")

    def test_a_stray_byte_is_refused_unless_the_encoding_is_set(self):
        text = "a,label\n" + "".join(f"{i},{('grün', 'weiß')[i % 2]}\n" for i in range(40))
        self.write("t.csv", "").write_bytes(text.encode() + b"# 20\xb0C\n")
        self.assertRegex(self.cli("run", "t.csv", code=2).stderr, "t.csv: line 42 .*data.encoding")
        for encoding, first in ("utf-8", "grün"), ("utf-8-sig", "grün"), ("windows-1252", "grÃ¼n"):
            self.assertEqual(self.data("t.csv", f"--set=data.encoding={encoding}")["classes"][0], first)
        (self.folder / "t.csv").write_bytes(text.encode("latin-1"))
        for options in [], ["--set=data.encoding=latin-1"]:
            self.assertEqual(self.data("t.csv", *options)["classes"], ["grün", "weiß"])

    def test_stored_runs_keep_the_split_of_the_earlier_rules(self):
        shutil.copytree(ROOT / "tests/outside/released/earlier_splits", self.folder, dirs_exist_ok=True)
        for report in sorted(self.folder.glob("*.report")):
            with self.subTest(report.stem):
                report.write_text(report.read_text().replace("/tmp/lab", str(self.folder)))
                fingerprint, settings = json.loads(report.read_text())["data"]["fingerprint"], f"{report.stem}.json"
                if report.stem != "stray":
                    self.assertNotEqual(self.json("run", settings)["data"]["fingerprint"], fingerprint)
                self.cli("run", settings, "--set=stop.steps=3", f"--resume={report.stem}.ckpt", "--checkpoint=next.ckpt")
                self.assertEqual(self.json("run", settings, "--set=stop.steps=4", "--resume=next.ckpt")["data"]["fingerprint"], fingerprint)
                self.assertEqual(self.json("run", report)["data"]["fingerprint"], fingerprint)


if __name__ == "__main__":
    unittest.main()
