"""Grades that must not be wrong: shortcuts, every kind of submission, and a teacher's own exercise with and without mistakes."""
import codecs
import csv
import io
import json
import textwrap
import unittest
import zipfile
from pathlib import Path

from command_line import ROOT, CommandLineTest, manual_example
from depth import exhaustive_only, sample
from sandboxes import ANY_SANDBOX

SHIFT = "w = d.isend(x + 0, (d.get_rank() + 1) % d.get_world_size()); d.recv(x); w.wait()"
FEDAVG = """import torch, torch.distributed as d
def server(weights, samples):
    sends = [d.isend(weights, rank) for rank in samples]
    mean, update = torch.zeros_like(weights), torch.empty_like(weights)
    for rank in samples:
        d.recv(update, rank)
        mean += samples[rank] / sum(samples.values()) * update
    weights.copy_(mean)
    for send in sends: send.wait()
def client(weights, train): d.recv(weights, 0); train(weights); d.send(weights, 0)
"""


def solution(body=SHIFT, function="shift"):
    return f"import torch, torch.distributed as d\ndef {function}(x): {body}\n"


def notebook(*sources):
    cells = [{"cell_type": "markdown", "source": ["Not Python"]}]
    cells += [{"cell_type": "code", "execution_count": None, "source": source.splitlines(True)} for source in sources]
    return json.dumps({"cells": cells, "nbformat": 4})


def zipped(files):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return buffer.getvalue()


class Grading(CommandLineTest):
    def own_exercise(self, check=None):
        self.write("shift/exercise.json", '{"title": "Shift", "workers": [2]}' if check else manual_example("exercises.md", '"workers"'))
        self.write("shift/check.py", check or manual_example("exercises.md", "Check("))
        self.write("shift/statement.md", "Shift x to the right.")
        self.write("shift/starter.py", solution("pass"))

    def grades(self, download="in"):
        (self.folder / "in").mkdir(exist_ok=True)
        self.cli("exercise", "grade", "shift", download, "--csv", "in/grades.csv", *ANY_SANDBOX)
        return {row["student"]: row for row in csv.DictReader((self.folder / "in/grades.csv").read_text("utf-8-sig").splitlines())}

    def checked(self, exercise, code, passes=False):
        return self.json("exercise", "check", exercise, self.write("answer.py", code), code=int(not passes))

    def test_grading_an_own_exercise(self):
        self.own_exercise()
        submissions = {
            "a/deep/shift.py": (SHIFT, "meets every target"),
            "=b.py": ("open('stray', 'w'); d.all_reduce(x)", "allows only send and recv"),
            "c.py": ("bytearray(3 * 10**9)", "out of memory"),
            "d.py": ("raise SystemExit", "exited before"),
            "e/notes.txt": ("", "exactly one Python file"),
        }
        for file, (body, _) in submissions.items():
            self.write("in/" + file, solution(body))
        rows = self.grades()
        for student, (_, words) in zip(("a", "'=b", "c", "d", "e"), submissions.values()):
            self.assertIn(words, rows[student]["feedback"])
            self.assertEqual(rows[student]["passed"], str(int(student == "a")))
        self.assertEqual(list(self.folder.rglob("stray")), [])
        (self.folder / "shift/starter.py").unlink()
        self.assertIn("starter.py", self.cli("exercise", "start", "shift", ".", code=2).stderr)

    def test_every_entry_gets_a_row(self):
        self.own_exercise(manual_example("exercises.md", "Check("))
        self.write("in/upper.PY", solution())
        self.write("in/notepad.py.txt", "").write_text(solution(), encoding="utf-16")
        self.write("in/book.ipynb", notebook("!pip install torch", "%%bash\nls -l", "%%writefile shift.py\n" + solution()))
        self.write("in/upper.ipynb", notebook(solution())[:-20])
        for name in ("essay.pdf", "broken.zip", ".DS_Store", "grades.csv"):
            self.write("in/" + name, "?")
        with zipfile.ZipFile(self.folder / "in/packed.zip", "w") as archive:
            for name in ("work/shift.py", "work/helper.py", "__MACOSX/work/._shift.py", "../../escaped.py"):
                archive.writestr(name, solution())
        rows = self.grades()
        self.assertEqual({student: row["passed"] for student, row in rows.items()},
                         {"upper.PY": "1", "notepad": "1", "book": "1", "packed": "1", "upper.ipynb": "0", "essay.pdf": "0", "broken": "0"})
        for student, words in (("upper.ipynb", "damaged"), ("essay.pdf", "not a Python file"), ("broken", "zip archive")):
            self.assertIn(words, rows[student]["feedback"])

    def test_a_platforms_download_gives_each_student_one_row(self):
        self.own_exercise(manual_example("exercises.md", "Check("))
        starter = "# Rondo exercise: shift\r\n" + solution("pass")
        downloads = {
            "moodle": {"Zoë Li_11_assignsubmission_file/shift.py": starter, "Zoë Li_11_assignsubmission_file/a.ipynb": notebook(solution()),
                       "Zoë Li_11_assignsubmission_onlinetext/onlinetext.html": "Hello",
                       "Zoë Li_12_assignsubmission_file/w.zip": zipped({"w/mine.py": "# mine\n" + solution(), "w/plot.py": "x = 1"}),
                       "Zoë Li_13_assignsubmission_file/shift.py": starter},
            "canvas": {"lizoe_11_71_helper.py": solution(), "lizoe_11_72_shift.py": "from helper import shift", "lizoe_11_73_a.pdf": "%PDF",
                       "lizoe_LATE_12_74_shift-1.py": solution(), "lizoe_13_text.html": "Sorry"},
            "mail": {"class/ada.py": solution(), "class/bo.zip": zipped({"shift.py": solution() + "y = 1"}), "class/cy/shift.py": starter}}
        for name, files in downloads.items():
            with self.subTest(name):
                (self.folder / f"{name}.zip").write_bytes(zipped(files))
                rows = list(self.grades(f"{name}.zip").values())
                self.assertEqual(sorted(row["passed"] for row in rows), ["0", "1", "1"], rows)
                self.assertEqual(["identical" in row["notes"] for row in rows], [name == "moodle"] * 2 + [False])
                self.assertEqual((self.folder / "in/grades.csv").read_bytes().startswith(codecs.BOM_UTF8), name == "moodle")
        self.assertIn("unchanged starter", rows[2]["notes"])

    def test_canvas_may_rename_files_and_hide_names(self):
        self.own_exercise(manual_example("exercises.md", "Check("))
        uuid = "0b5c1a7e-93d4-4f60-8a21-5de7c0f3b9aa"
        for name, code in {"anon_k3Xp9_71_shift-2.py": "from helper import shift", "anon_k3Xp9_72_helper-1-1.py": solution(),
                           "LATE_anon_04417_73_shift.py": "from helper import shift", f"LATE_anon_04417_74_helper-{uuid}.py": solution(),
                           "anon_Qw7Zr_75_shift.py": solution("import time; time.sleep(1); " + SHIFT),
                           "anon_Td5Ve_text.html": "Sorry"}.items():
            self.write("in/" + name, code)
        rows = csv.DictReader(self.cli("exercise", "grade", "shift", "in", "--points", 10, *ANY_SANDBOX).stdout.splitlines())
        self.assertEqual(sorted((row["student_id"], row["points"]) for row in rows),
                         [("04417", "10"), ("Qw7Zr", "7.5"), ("Td5Ve", "0"), ("k3Xp9", "10")])

    @exhaustive_only
    def test_values_must_not_depend_on_the_timing_or_on_lucky_sizes(self):
        self.checked("fedavg", FEDAVG, passes=True)  # It reuses a tensor before wait(), but after the replies.
        halving = (Path(__file__).with_name("solutions") / "halving-doubling/right.py").read_text()
        for exercise, code, words in [
                ("fedavg", FEDAVG.replace("torch.zeros_like(weights)", "weights.zero_()"), r"answer.py:\d+, rank 0 .* changes before wait"),
                ("fedavg", FEDAVG.replace("recv(update, rank)", "recv(update)"), "may arrive in any order"),
                ("halving-doubling", halving.replace("rank - power", "0").replace("rank + power < size", "rank == 0 < size - power"),
                 "6 ranks")]:
            with self.subTest(words):
                result = self.checked(exercise, code)
                self.assertFalse(result["correct"])
                self.assertRegex(result["feedback"], words)

    def test_names_that_only_resemble_a_platforms_keep_their_rows(self):
        self.own_exercise(manual_example("exercises.md", "Check("))
        for name in ("hw_2026_1204_ada.py", "hw_2026_1205_bo.py"):
            self.write("in/" + name, solution(SHIFT + f"; name = {name!r}; import time; time.sleep(1)"))
        self.assertEqual([row["correct"] for row in self.grades().values()], ["1", "1"])
        self.assertIn("x the best known time", (self.folder / "in/grades.csv").read_text("ascii"))

    def test_lines_that_only_jupyter_understands_cost_nothing(self):
        self.own_exercise(manual_example("exercises.md", "Check("))
        text = "text = '''\n!kept\nwhy?\n'''  # why?\nassert text == '\\n!kept\\nwhy?\\n' and (7\n% 4) == 3"
        cells = ["import torch\ntorch.ones??\n?torch.zeros", "files = !ls \\\n  -l\nprint(len(files))", "pip install torch", "ls",
                 "  y = %time 1 + 1\n  assert y == 2", "if 'colab' in str(get_ipython()):\n    ! pip install x\ndisplay(y)", text]
        self.write("in/a.ipynb", notebook(*cells, solution()))
        self.assertEqual((row := self.grades()["a"])["passed"], "1", row)

    @exhaustive_only
    def test_a_check_may_use_pytorchs_names_and_is_told_of_its_mistakes(self):
        check = manual_example("exercises.md", "Check(")
        swap = solution("d.all_to_all_single(x, x + 0, *[[1000 * (peer != d.get_rank()) for peer in range(2)]] * 2)")
        for allowed, extra, code, passes, words in (
                ('["all_to_all_single"]', "", swap, True, "every target.$"),
                ('["dist.isend", "irecv", "wait"]', "", swap, False, "^It fails .* allows only isend and irecv"),
                ('["alltoall"]', "", swap, False, "^Not graded.* check.py:3, .*'alltoall', which is not a function"),
                ('["send", "recv", "sned"]', "check.target('memory', 1)", solution(), True, "'sned'.* without measured=")):
            with self.subTest(allowed):
                self.own_exercise(check.replace('["send", "recv"]', allowed) + extra)
                self.assertRegex(self.checked("./shift", code, passes)["feedback"], words)

    @exhaustive_only
    def test_common_mistakes_are_named(self):
        solutions = ROOT / "tests/outside/solutions"
        for name, old, new, words in (
                ("ring-all-reduce", "x.tensor_split", "x.clone().tensor_split", "values are unchanged"),
                ("ring-attention", "torch.logaddexp(log_total, scores.logsumexp(2, keepdim=True))", "log_total", "NaN or infinite"),
                ("ddp", " / dist.get_world_size()", "", "2 times too large"),
                ("ddp", "len(ready) == 2", "len(ready) == 4", "already overlap"),
                ("ddp", "async_op=True)))", "async_op=True))); buckets[-1][1].wait()", "wait only at its end"),
                ("experts", "minlength=dist.get_world_size()", "", "^It fails with 3 ranks")):
            with self.subTest(words):
                self.assertRegex(self.checked(name, (solutions / name / "right.py").read_text().replace(old, new))["feedback"], words)
        to_itself = (solutions / "all-to-all/right.py").read_text().replace("range(1, size)", "range(size)")
        self.assertIn("its own rank, which makes Gloo", self.checked("all-to-all", to_itself)["feedback"])

    def test_what_fails_on_gloo_fails_a_strict_check_and_gets_a_note_from_any_other(self):
        start = "y = x.clone(); w = d.isend(y, 1 - d.get_rank()); "
        mistakes = {"not contiguous": "w = d.isend(x.repeat_interleave(2)[::2], 1 - d.get_rank()); d.recv(x); w.wait()",
                    "is_completed": start + "d.recv(x); list(iter(w.is_completed, True)); w.wait()",
                    "never calls wait|drops the handle": start + "del w; d.recv(x); d.barrier()"}
        released = manual_example("exercises.md", "Check(").replace(", strict=True", "")
        for words, body in mistakes.items():
            with self.subTest(words):
                self.own_exercise(manual_example("exercises.md", "Check("))
                self.assertRegex(self.checked("./shift", solution(body))["feedback"], f"^It fails .*answer.py:2.*({words})")
                self.own_exercise(released)
                self.assertRegex(self.checked("./shift", solution(body), passes=True)["feedback"], f"Note: .*({words})")

    def test_a_solution_for_one_input_fails_with_the_call_named(self):
        stale = ("def backward(model, loss):\n    parameters, ready, buckets = list(model.parameters()), [], []\n",
                 "def backward(model, loss):\n    if hasattr(model, 'hooked'): return loss.backward()\n    model.hooked = True\n"
                 "    parameters, ready, buckets = list(model.parameters()), [], []\n")
        for name, old, new, words in sample((
                ("pipeline-1f1b", "    sends = []", "    sends, micro_batches = [], 8", r"call 2 .*micro_batches = 13.* never runs"),
                ("ring-attention", "torch.full((*q.shape[:2], 1), -torch.inf)", "torch.full((*q.shape[:2], 1), -500.)", "very negative"),
                ("ring-attention", "    return output", "    return output + 0 * v.mul_(2)", "v, which must not change"),
                ("pipeline-1f1b", "torch.empty(stage.shape)", "vars(stage).setdefault('buffer', torch.empty(stage.shape))", "still needs"),
                ("ddp", *stale, r"call 3 .*step 2 of a model"),
                ("broadcast", "rank, size =", "src = dist.get_world_size() // 2; rank, size =", r"src = 2"),
                ("all-to-all", "outputs[rank].copy_(inputs[rank])", "outputs[rank] = inputs[rank]", r"outputs\[0\]")), 2):
            with self.subTest(name):
                code = (ROOT / "tests/outside/solutions" / name / "right.py").read_text()
                self.assertIn(old, code)
                self.assertRegex(self.checked(name, code.replace(old, new))["feedback"], words)

    @exhaustive_only
    def test_a_faulty_check_gives_no_grade(self):
        start = "from rondo.exercise import Check\ncheck = Check()\nx = check.values(check.rank, 4)\n"
        self.write("in/right.py", solution())
        for rest, words in (("check.function('shift')(x)", "sets no target"),
                            ("check.function('shift')(x); check.expect('x', x, y)", "check.py:4, rank"),
                            ("check.function('rotate')(x)", "mentions a function rotate()"),
                            ("import torch.distributed as d; d.all_reduce(x)", "the check itself calls all_reduce()"),
                            ("check.function('shift')(x, 1)", "check.py:4, rank"),
                            ("if x", "SyntaxError")):
            with self.subTest(rest):
                self.own_exercise(start + rest)
                row = self.grades()["right"]
                self.assertEqual((row["passed"], row["correct"]), ("", ""))
                self.assertIn(words, row["feedback"])
                self.assertIn("no grade", self.last.stderr)

    def test_a_released_exercise_keeps_its_whole_numbers_and_loose_targets(self):
        self.own_exercise(textwrap.dedent("""
            from rondo.exercise import Check
            check = Check()
            x = check.values(check.rank, 1000).char()
            check.function("shift")(x)
            check.expect("x", x.float(), check.values(1 - check.rank, 1000), tolerance=0)
            check.target("bytes_per_rank", 1e6)
            """))
        self.assertTrue(self.json("exercise", "check", "shift", self.write("right.py", solution()))["passed"])

    def test_stored_exercises_and_recordings_still_open(self):
        stored = ROOT / "tests/outside/released"
        self.assertTrue(self.json("exercise", "check", stored / "broadcast", stored / "../solutions/broadcast/right.py")["passed"])
        chain = self.json("exercise", "check", stored / "broadcast", stored / "../solutions/broadcast/lazy.py", code=1)["costs"][-2]
        self.assertEqual([chain[key] for key in ("name", "title", "measured", "passed")], ["rounds", "Messages per rank", 1, True])
        self.assertEqual(self.json("replay", stored / "script.rondo")["traffic"]["payload_bytes"], 2 * 2**20)
        self.assertEqual(self.json("replay", stored / "trace.rondo")["ranks"], [1])

    @exhaustive_only
    def test_shortcuts_are_incorrect(self):
        through_files = ("torch.save(x, f'{d.get_rank()}.pt'); d.barrier(); "
                         "x.copy_(sum(torch.load(f'{rank}.pt') for rank in range(d.get_world_size())))")
        token = "; w = d.isend(x[:1] + 0, 1 - d.get_rank()); d.recv(x[:1] + 0); w.wait()"
        narrow = "y = x.half(); w = d.isend(y + 0, 1 - d.get_rank()); d.recv(y); w.wait(); x += y"
        ddp = (ROOT / "tests/outside/solutions/ddp/right.py").read_text()
        for name, code, words in (("ring-all-reduce", "from torch.distributed import all_reduce", "allows only send and recv"),
                                  ("ring-all-reduce", "def all_reduce(x, group): pass", "parameters of the starter file"),
                                  ("ring-all-reduce", "\0", "null bytes"),
                                  ("ring-all-reduce", solution(through_files, "all_reduce"), "send no data"),
                                  ("ring-all-reduce", solution(through_files + token, "all_reduce"), "no correct solution"),
                                  ("ring-all-reduce", solution(narrow, "all_reduce"), "values wrong"),
                                  ("ddp", ddp.replace("loss.backward()", "(loss * 0).backward()"), "values wrong")):
            with self.subTest(words):
                result = self.json("exercise", "check", name, self.write("shortcut.py", code), code=1)
                self.assertEqual((result["correct"], result["graded"]), (False, True))
                self.assertIn(words, result["feedback"])

    def test_time_limit(self):
        endless = self.write("endless.py", "while True: pass")
        self.assertIn("time limit", self.json("exercise", "check", "broadcast", endless, "--time-limit", 0.3, code=1)["feedback"])

    def test_launch_runs_a_notebook(self):
        file = self.write("lab.ipynb", notebook("%matplotlib inline\nn = (7\n% 4)", "%time print('cell', n)\n1 / 0"))
        report = self.json("launch", file, "--workers", 1, code=1)
        self.assertIn("cell 3", self.last.stderr)
        self.assertIn("1 / 0", self.last.stderr)
        self.assertIn("At lab.ipynb:7", report["problem"]["text"])
        self.assertIn("skipped 1 IPython command", report["notices"][0])


if __name__ == "__main__":
    unittest.main()
