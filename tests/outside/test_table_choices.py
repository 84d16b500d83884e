"""What Rondo makes of a table that is opened with only its path, and what the four choices change."""
import csv
import datetime
import json
import random
import re
import shlex
import unittest

import numpy
from command_line import CommandLineTest

SHORT = '--set=stop={"steps":3}', "--set=run_on=simulated"
ROUNDS = '--set=stop={"rounds":2}', "--set=run_on=simulated"


class TableChoices(CommandLineTest):
    def setUp(self):
        super().setUp()
        self.draw = random.Random(7)

    def table(self, name, header, rows):
        with self.write(name, "").open("w", newline="") as file:
            csv.writer(file).writerows([header.split(","), *rows])

    def normal(self, count):
        return [round(self.draw.gauss(0, 1), 3) for _ in range(count)]

    def schema(self, *arguments):
        return self.json("run", *arguments, *SHORT)["data"]

    def clients(self, folder, count=4):
        for client in range(count):
            rows = [[*x, round(x[0] - x[1], 3), "yes" if x[0] > 0 else "no"] for x in (self.normal(2) for _ in range(60))]
            self.table(f"{folder}/site{client}.csv", "a,b,close,label", rows)

    def test_each_printed_assignment_changes_its_line(self):
        self.table("t.csv", "hospital,a,grade", [[f"h{i % 3}", *self.normal(1), i % 4] for i in range(120)])

        def lines(*options):
            return [re.split(" {2,}", line.strip()) for line in self.cli("run", "t.csv", "--set=run_on=simulated", *options)
                    .stderr.splitlines()[:4]]
        before = lines(*SHORT)
        for index in 1, 2, 3:
            after = lines(*shlex.split(before[index][2]), *(ROUNDS if index == 2 else SHORT))
            self.assertNotEqual(after[index][1], before[index][1])
        self.assertEqual(self.cli("run", "t.csv", "--quiet", *SHORT).stderr.count("Predict the column"), 0)

    def test_the_defaults_follow_the_choices(self):
        self.clients("sites")
        for options, clip in ((), None), (("--set=data.label=close",), 1), (("--set=data.label=close", "--set=optimizer.kind=adam"), None):
            settings = self.json("run", "sites", *ROUNDS, *options)["spec"]
            self.assertEqual((settings["algorithm"]["clients"], settings["optimizer"].get("clip_norm")), (4, clip))

    def test_an_unclipped_run_resumes_unclipped(self):
        self.clients("sites")
        first = "run", "sites", "--set=data.label=close", *ROUNDS
        self.cli(*first, "--set=optimizer.clip_norm=null", "--checkpoint=run.ckpt")
        settings = self.json(*first, "--set=stop.rounds=3", "--resume=run.ckpt")["spec"]
        self.assertIsNone(settings["optimizer"].get("clip_norm"))

    def test_the_label_is_no_constant_identifier_or_client(self):
        for name, cell in (("version", lambda client, i: 1), ("patient_id", lambda client, i: i % 20),
                           ("region", lambda client, i: client), ("t", lambda client, i: i)):
            with self.subTest(name):
                for client in range(3):
                    self.table(f"{name}/{client}.csv", f"a,b,mood,{name}",
                               [[*self.normal(2), self.draw.choice(("up", "down")), cell(client, i)] for i in range(60)])
                self.assertEqual(self.json("run", name, *ROUNDS)["data"]["label"], "mood")

    def test_a_price_beats_a_flag_in_the_middle_unless_read_as_earlier(self):
        self.table("t.csv", "area,price,pool,age", [[*self.normal(1), self.draw.uniform(1e5, 9e5), int(i % 40 == 0), *self.normal(1)]
                                                    for i in range(200)])
        self.assertEqual(self.schema("t.csv")["label"], "price")
        self.assertEqual(self.schema("t.csv", "--set=data.earlier_reading=true")["label"], "pool")

    def test_whole_numbers_are_a_quantity_only_with_a_trend(self):
        codes = self.draw.sample(range(30), 30)
        rows = [[*x, min(29, max(0, round(15 + 6 * x[0])))] for x in (self.normal(2) for _ in range(900))]
        for name, value, is_number in ("mark", int, True), ("ward", codes.__getitem__, False), ("class", int, False):
            self.table("t.csv", f"a,b,{name}", [[*row[:2], value(row[2])] for row in rows])
            self.assertEqual("test_rmse" in self.json("run", "t.csv", *SHORT), is_number, name)

    def test_a_checkpoint_keeps_its_classes(self):
        self.table("t.csv", "a,mark", [[x, min(29, max(0, round(15 + 6 * x)))] for x in self.normal(600)])
        self.cli("run", "t.csv", *SHORT, "--set=data.earlier_reading=true", "--checkpoint=run.ckpt")
        self.assertNotIn("test_rmse", self.json("run", "t.csv", *SHORT, "--set=stop.steps=5", "--resume=run.ckpt"))

    def test_latest_holds_out_each_clients_last_days(self):
        """Only the last fifth of a client's days has the class "late", which no model can then predict."""
        start = datetime.date(2020, 1, 1)
        rows = [[site, start + datetime.timedelta(first + day), *self.normal(1), "late" if day >= 0.8 * days else "xy"[day % 2]]
                for site, first, days in (("a", 0, 100), ("b", 500, 200)) for day in range(days)]
        for order, header, kept in (self.draw.sample(rows, len(rows)), "site,day,a,label", slice(4)), (rows, "site,a,label", None):
            self.table("t.csv", header, [row[kept] if kept else row[:1] + row[2:] for row in order])
            report = self.json("run", "t.csv", "--set=data.client=site", "--set=data.hold_out=latest", "--set=data.test=0.2", *ROUNDS)
            self.assertEqual((report["data"]["test"], report["test_accuracy"]), (60, 0))
            self.assertIn("late", " ".join(report["data"]["warnings"]))

    def test_latest_follows_dates_that_are_numbers(self):
        rows = [[day, *self.normal(1), "late" if day >= 160 else "xy"[day % 2]] for day in range(200)]
        newest_first, shuffled = rows[::-1], self.draw.sample(rows, len(rows))
        for name, order, is_time in ("timestamp", shuffled, True), ("Year", newest_first, True), ("year", shuffled, False):
            self.table("t.csv", f"{name},a,label", order)
            data = self.schema("t.csv", "--set=data.hold_out=latest", "--set=data.test=0.2")
            self.assertEqual('"late"' in " ".join(data.get("warnings", [])), is_time, data)

    def test_only_a_series_is_tested_on_its_latest_rows(self):
        steps = numpy.random.default_rng(3).normal(size=(600, 4))
        by_label = steps[steps[:, 3].argsort()]
        shop = numpy.arange(600) % 4
        in_turns = steps.reshape(-1, 4, 4).cumsum(0).reshape(-1, 4) + 50 * shop[:, None]
        for rows, is_series in (steps.cumsum(0), True), (steps, False), (by_label, False), (in_turns, True):
            self.table("t.csv", "shop,a,b,c,target", numpy.c_[shop, rows].round(3).tolist())
            self.assertEqual(self.schema("t.csv")["test_set"], "latest" if is_series else "random")

    def test_a_model_that_fits_only_the_past_does_not_blame_its_rate(self):
        rows = [[a, b, a + b if i < 400 else -a - b] for i, (a, b) in enumerate(self.normal(2) for _ in range(500))]
        self.table("t.csv", "a,b,target", rows)
        options = "--set=data.hold_out=latest", "--set=data.test=0.2", "--set=run_on=simulated"
        for rate, blames_rate in (0.003, False), (1e-9, True):
            text = self.json("run", "t.csv", *options, f"--set=optimizer.learning_rate={rate}")["verdict"]["text"]
            self.assertEqual(("learning rate" in text, "fits its training data" in text), (blames_rate, not blames_rate), text)

    def test_extreme_values_are_named(self):
        rows = [self.normal(3) for _ in range(400)]
        rows[17][1] = 5000
        self.table("t.csv", "a,debt,target", rows)
        self.assertRegex(" ".join(self.schema("t.csv")["warnings"]), "extreme values in debt")

    def test_a_projects_other_files_are_no_clients(self):
        self.clients("project", 5)
        self.clients("project/processed", 2)
        self.write("project/requirements.txt", "torch==2.1\nnumpy>=1.2,<2\n")
        self.assertEqual(self.json("run", "project", *ROUNDS)["spec"]["algorithm"]["clients"], 5)

    def test_amounts_are_read_as_plain_numbers(self):
        rows = [[self.draw.randrange(10, 1000) * 997, i % 2] for i in range(100)]

        def in_lakhs(amount):
            return "₹" + re.sub(r"(\d)(?=(\d\d)*\d{3}$)", r"\1,", str(amount))
        means = set()
        for written in str, "${:,}".format, in_lakhs, "Rs. {:,}".format:
            self.table("t.csv", "income,label", [[written(amount), label] for amount, label in rows])
            means.add(self.schema("t.csv")["columns"][0]["mean"])
        self.assertEqual(len(means), 1, means)

    def test_an_amount_in_parentheses_is_negative(self):
        gains = [self.draw.randrange(1000, 90000) for _ in range(98)]

        def mean(loss, *options):
            self.table("t.csv", "profit,label", [[cell, i % 2] for i, cell in enumerate([loss] * 3 + [f"${gain:,}" for gain in gains])])
            return self.schema("t.csv", *options)["columns"][0]["mean"]
        self.assertEqual({mean(loss) for loss in ("($700,000)", "$(700,000)", "$ (700,000)")}, {mean("-700000")})
        gains = [gain % 1000 for gain in gains]
        self.assertEqual(mean("($700)", "--set=data.earlier_reading=true"), mean("NA"))

    def test_mixed_currencies_get_a_warning(self):
        for other, is_mixed in ("¥", True), ("USD ", False):
            self.table("t.csv", "fee,label", [[f"{other if i % 3 else '$'}{i}", i % 2] for i in range(100)])
            self.assertEqual("fee mixes currencies" in " ".join(self.schema("t.csv").get("warnings", [])), is_mixed)

    def test_sixteen_bit_netpbm_keeps_its_low_bits(self):
        for i in range(40):
            pixels = numpy.full((8, 8), 20, ">u2")
            pixels[:, 4 * (i % 2):][:, :4] = 110
            self.write(f"scans/{i % 2}/{i}.pgm", "").write_bytes(b"P5 8 8 65535\n" + pixels.tobytes())
        self.assertEqual(self.json("run", "scans", *SHORT, "--set=stop.steps=60")["test_accuracy"], 1)

    def test_f1_is_in_the_history_and_the_export(self):
        self.clients("sites")
        history = self.json("run", "sites", *ROUNDS, "--record=run.rondo", "--report=report.json")["history"]
        self.cli("export", "run.rondo", "--to=csv", "--out=curve.csv")
        exported = [row["macro_f1"] for row in csv.DictReader((self.folder / "curve.csv").open()) if row["macro_f1"]]
        self.assertAlmostEqual(float(exported[-1]), history[-1]["macro_f1"], places=5)
        self.assertAlmostEqual(history[-1]["macro_f1"], json.loads((self.folder / "report.json").read_text())["macro_f1"])


if __name__ == "__main__":
    unittest.main()
