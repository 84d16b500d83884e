"""A value that describes few people stays in the table: it becomes no category, and no file or viewer gets it."""
import collections
import csv
import json
import random
import unittest

from class_programs import Host, events_in
from command_line import CommandLineTest

QUICK = "--set=run_on=simulated", '--set=stop={"steps":4}'
COLOURS = "crimson", "turquoise", "ochre"


def word(draw):
    return "".join(draw.choices("bcdfghklmnprstvz", k=9)).title()


class PrivateCells(CommandLineTest):
    def table(self, file, rows=400, **columns):
        """Each column is a list of values, which is repeated or padded with empty cells."""
        draw = random.Random(file)
        self.write(file, "")
        with open(self.folder / file, "w", newline="") as out:
            lines = [[f"{draw.gauss(0, 1):.4f}", f"{draw.gauss(0, 1):.4f}", *(cells[row % len(cells)] for cells in columns.values()),
                      draw.choice(["ill", "well"])] for row in range(rows)]
            draw.shuffle(lines)
            csv.writer(out).writerows([["a", "b", *columns, "label"], *lines])
        return file

    def columns(self, source, *options):
        return {column["name"]: column for column in self.json("run", source, *QUICK, *options)["data"]["columns"]}

    def found(self, values, haystack):
        return sorted({value for value in values if value and value.encode() in haystack})

    def test_nothing_that_a_run_writes_has_rare_text_a_name_or_an_address(self):
        draw = random.Random(1)
        planted = {"remark": [f"{word(draw)} has had a relapse" for _ in range(30)] + [""] * 370,
                   "patient": [f"{word(draw)} {word(draw)}" for _ in range(80)],
                   "Full Name": [word(draw) for _ in range(16)],
                   "attending_doctor": ["Common"] * 360 + [word(draw) for _ in range(8)] * 5,
                   "contact_at": [f"{word(draw)}@example.org" for _ in range(60)],
                   "street": ["unknown"] * 300 + [f"{number} {word(draw)}" for number in range(20)] * 5,
                   "所見": ["なし"] * 380 + [f"患者{'甲乙丙丁'[number]}は昨夜から強い頭痛を訴えている" for number in range(4)] * 5}
        secret = {value for cells in planted.values() for value in cells} - {"Common", "unknown", "なし"}
        self.table("t.csv", **planted)
        self.table("parts/train.csv", **planted)
        self.table("parts/test.csv", **{name: [value and value + "x" for value in cells] for name, cells in planted.items()})
        private = "--set=privacy.kind=dp", "--set=data.test=0.2", "--set=algorithm.kind=federated", "--set=optimizer.kind=sgd"
        for source, options in (("t.csv", ()), ("t.csv", ("--set=seed=7", "--set=data.hold_out=random")), ("parts", ()),
                                ("t.csv", (*private, '--set=stop={"rounds":1}'))):
            with self.subTest(source=source, options=options):
                out = self.folder / f"out-{source}-{len(options)}"
                out.mkdir()
                done = self.cli("run", source, *QUICK, *options, f"--record={out}/run.rondo", f"--report={out}/report.json",
                                f"--weights={out}/end.safetensors", f"--checkpoint={out}/end.ckpt")
                self.cli("export", out / "end.safetensors", "--to", "onnx", "--out", out / "model.onnx")
                written = events_in(out / "run.rondo") + b"".join(file.read_bytes() for file in out.iterdir())
                self.assertEqual(self.found(secret, written + (done.stdout + done.stderr).encode()), [])
                self.assertRegex(done.stdout, "ignored columns .*remark")

    def test_a_category_needs_enough_training_rows(self):
        draw = random.Random(2)
        states = [word(draw) for _ in range(50)]
        cells = {"state": draw.choices(states, k=400), "code": [f"K{number}" for number in draw.choices(range(30), range(1, 31), k=400)],
                 "colour": [*["grey"] * 397, *COLOURS]}
        self.table("train.csv", **cells)
        self.table("other.csv", rows=60, state=["Elsewhere", *states[:5]], code=["K99", "K29"], colour=COLOURS)
        columns = self.columns("train.csv", "--set=data.test_path=other.csv")
        for name, least in ("state", 3), ("code", 10), ("colour", 1):
            common = sorted(value for value, rows in collections.Counter(cells[name]).items() if rows >= least)
            self.assertEqual(columns[name]["categories"], common)
        self.assertEqual(len(self.columns("train.csv", '--set=data.categorical=["code"]')["code"]["categories"]), len(set(cells["code"])))

    def test_an_address_is_no_category_however_often_it_occurs(self):
        self.table("t.csv", reply_to=[f"box{number}@example.org" for number in range(5)])
        for hold_out in "auto", "latest":
            self.assertEqual(self.columns("t.csv", f"--set=data.hold_out={hold_out}")["reply_to"]["role"], "ignored")

    def test_all_seeds_have_the_same_inputs(self):
        self.table("t.csv", code=[f"K{number}" for number in range(32)])
        found = [self.columns("t.csv", f"--set=seed={seed}")["code"] for seed in (1, 2, 3)]
        self.assertTrue(found[0]["pools_rare_values"])
        self.assertEqual(found, found[:1] * 3)

    def test_the_subjects_and_what_only_one_of_them_has_are_no_features(self):
        draw, lines = random.Random(3), ["who_is_it,a,b,c,home,label"]
        for _ in range(24):
            name, centre, label = word(draw), [draw.gauss(0, 1) for _ in range(3)], draw.choice(["ill", "well"])
            home = f"{draw.randrange(99)} {word(draw)} Road"
            lines += [",".join([name, *(f"{x + draw.gauss(0, 0.02):.4f}" for x in centre), home, label]) for _ in range(20)]
        self.write("t.csv", "\n".join([lines[0], *draw.sample(lines[1:], len(lines) - 1)]))
        for hold_out in "auto", "random":
            columns = self.columns("t.csv", f"--set=data.hold_out={hold_out}")
            self.assertEqual([columns[name]["role"] for name in ("who_is_it", "home")], ["ignored"] * 2)

    def test_a_recording_has_no_category_and_can_still_be_branched(self):
        cells = [*COLOURS * 120, "CRIMSON", *(f"shade number {number}" for number in range(39))]
        self.table("t.csv", paint=cells, remark=["", "", "", *(f"note {number}" for number in range(50))])
        done = self.cli("run", "t.csv", *QUICK, "--record=run.rondo", "--report=report.json")
        self.assertIn('"CRIMSON" as "crimson"', done.stderr)
        self.assertEqual(self.found(cells, events_in(self.folder / "run.rondo")), [])
        data = self.json("replay", "run.rondo")["data"]
        self.assertEqual((data["classes"], data["columns"][2]["category_count"]), (["ill", "well"], 3))
        branch = self.json("branch", "run.rondo", "--at=2", "--record=branch.rondo")
        self.assertEqual(branch["weights_sha256"], json.loads((self.folder / "report.json").read_text())["weights_sha256"])
        self.assertEqual(self.found(cells, events_in(self.folder / "branch.rondo")), [])

    def test_a_viewer_gets_no_category_and_no_quoted_cell(self):
        self.table("t.csv", paint=COLOURS)
        host = Host(self, "t.csv", "--set=workers=1", '--set=stop={"steps":4}')
        viewer = host.join("--record=watched.rondo", command="watch")
        host.wait_for("viewer is watching")
        host.join("--quiet")
        self.assertEqual(host.finish()["data"]["columns"][2]["categories"], sorted(COLOURS))
        printed = "".join(text or "" for text in viewer.communicate(timeout=60)).encode()
        self.assertEqual(self.found(COLOURS, printed + events_in(self.folder / "watched.rondo")), [])

    def test_a_saved_model_keeps_its_categories(self):
        draw = random.Random(4)
        codes = [f"K{number}" for number in range(30)]
        for file in "first.csv", "second.csv":
            self.table(file, code=draw.choices(codes, k=400))
        for options in (), ('--set=data.categorical=["code"]',):
            model = f"model-{len(options)}.safetensors"
            trained = self.columns("first.csv", *options, f"--checkpoint={model}")["code"]["categories"]
            for setting in "model.start_from", "distill.teacher":
                self.assertEqual(self.columns("second.csv", f"--set={setting}={model}")["code"]["categories"], trained)
            self.cli("predict", "second.csv", f"--set=model.start_from={model}")
            resumed = self.columns("first.csv", *options, '--set=stop={"steps":6}', f"--resume={model}")
            self.assertEqual(resumed["code"]["categories"], trained)


if __name__ == "__main__":
    unittest.main()
