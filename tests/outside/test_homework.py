"""The wheel in a fresh virtual environment, and the notebooks and autograders that install it."""
import base64
import io
import json
import os
import platform
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

import nbclient
import nbformat
from command_line import CLI, PYTHON, ROOT, CommandLineTest, manual_example
from depth import exhaustive_only
from sandboxes import ANY_SANDBOX

SOLUTIONS = ROOT / "tests/outside/solutions/broadcast"
ENVIRONMENT = {"PATH": f"{Path(PYTHON).parent}:{os.defpath}", "PIP_NO_INDEX": "1", "PIP_NO_CACHE_DIR": "1", "LANG": "C.UTF-8"}
SHIFT = "import torch.distributed as dist\ndef shift(x):\n    other = 1 - dist.get_rank()\n"
RIGHT = SHIFT + "    sent = dist.isend(x.clone(), other); dist.recv(x, other); sent.wait()\n"


class Homework(CommandLineTest):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="it's $a {wheel} ")))
        subprocess.run([sys.executable, "-B", ROOT / "app/setup/make_wheel.py", Path(CLI).parents[1], folder], check=True)
        cls.wheel, = folder.glob("rondo_lab-*.whl")

    def outside(self, *command, code=0):
        done = subprocess.run(command, cwd=self.folder, env=ENVIRONMENT, capture_output=True, text=True, timeout=200)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def export(self, exercise, to, *options):
        return self.folder / self.json("exercise", "export", exercise, "--to", to, "--wheel", self.wheel, *options)["file"]

    def own_exercise(self):
        for name, text in {
                "exercise.json": '{"title": "<b>Shift</b>", "workers": [2]}', "statement.md": "Shift x if i<j.\n```\n", "starter.py": SHIFT,
                "check.py": "import helper  # see solution.py\n" + manual_example("exercises.md", "check.floats(seed"),
                "helper.py": "import pathlib\npathlib.Path(__file__).with_name(f'input_{1}.txt').read_text()\n", "input_1.txt": "1",
                "solution.py": RIGHT, "submissions/a.py": RIGHT, "grades.csv": ""}.items():
            self.write(f"Übung 1/{name}", text)
        return self.folder / "Übung 1"

    def test_the_wheel_is_licensed_and_works_outside_the_checkout(self):
        names = zipfile.ZipFile(self.wheel).namelist()
        for ending in ("licenses/LICENSE", "zlib1g.copyright", "libcli11-dev.copyright"):
            self.assertTrue(any(name.endswith(ending) for name in names), ending)
        self.assertEqual([name for name in names if "all_reduce" in name], [])  # a script of that name solves an exercise
        if platform.libc_ver()[1] == "2.36":  # releases are built on Debian 12
            self.assertIn("manylinux_2_35", self.wheel.name)
            # No manylinux system has the C++ library of GCC 16, so it comes on top.
            runtime = [entry.compress_size for entry in zipfile.ZipFile(self.wheel).infolist()
                       if entry.filename.endswith(("/libstdc++.so.6", "/libgcc_s.so.1"))]
            self.assertEqual(len(runtime), 2)
            self.assertLess(sum(runtime), 1_200_000)
        self.outside(PYTHON, "-m", "venv", "--system-site-packages", "env")
        self.outside("env/bin/pip", "install", self.wheel)
        self.outside("env/bin/python", "-c", "import rondo; rondo.log(loss=1)")
        script = self.script("print(sys.prefix); dist.all_reduce(x)")
        self.assertIn(f"{self.folder}/env\n", self.outside("env/bin/rondo-cli", "launch", script, "--record", "run.rondo"))
        for command in (["export", "run.rondo", "--to", "svg"], ["trace", ROOT / "resources/traces/slow-data-loader"],
                        ["plan", "--model", "gpt2", "--devices", "8", "--batch", "64"], ["predict", "welcome"], ["jobs", "busy-cluster"],
                        ["exercise", "export", "ddp", "--to", "gradescope", "--wheel", self.wheel]):
            self.outside("env/bin/rondo-cli", *command)
        for command in (["run", "welcome"], ["bench", "blas"]):
            self.assertRegex(self.outside("env/bin/python", "-m", "rondo_lab", *command, code=1), "(?s)does not train.*archive")

    def execute(self, file, solution, handed_in):
        """Runs all cells as a student would, and returns the check's text and pictures."""
        notebook = nbformat.read(file, 4)
        nbformat.validate(notebook)
        cell = next(cell for cell in notebook.cells if cell.source.startswith("%%writefile"))
        cell.source = cell.source.partition("\n")[0] + "\n" + solution
        notebook.cells.insert(-1, nbformat.v4.new_code_cell("display('a cell that runs only in Jupyter')"))
        client = nbclient.NotebookClient(notebook, timeout=200, resources={"metadata": {"path": self.folder}})
        client.execute(env={**ENVIRONMENT, "HOME": str(self.folder)})
        self.write(handed_in, nbformat.writes(notebook))
        outputs = notebook.cells[-1].outputs
        return "".join(each.get("text", "") for each in outputs), [each.data["image/svg+xml"] for each in outputs if "data" in each]

    @exhaustive_only
    def test_a_notebook_shows_the_grade_that_it_gets_when_handed_in(self):
        file = self.export("broadcast", "notebook")
        right, pictures = self.execute(file, (SOLUTIONS / "right.py").read_text(), "class/right.ipynb")
        self.assertIn("Transfer", pictures[0])
        wrong, _ = self.execute(file, "def broadcast(*arguments):\n    print('again\\n' * 9000)\n    1 / 0", "class/wrong.ipynb")
        self.assertIn("broadcast.py:4, rank", wrong)
        self.assertLess(len(wrong), 25_000)
        self.write("class/x.py", "\n".join(cell.source for cell in nbformat.read(file, 4).cells))
        grades = self.json("exercise", "grade", "broadcast", "class", *ANY_SANDBOX)["submissions"]
        self.assertEqual([grade["passed"] for grade in grades], [True, False, False])
        self.assertIn(grades[0]["feedback"], right)
        self.assertIn(grades[1]["feedback"].replace("wrong.ipynb", "broadcast.py"), wrong)
        self.assertIn("use the .ipynb file", grades[2]["feedback"])

    @exhaustive_only
    def test_a_teachers_notebook_carries_its_check_but_no_solution(self):
        file = self.export(self.own_exercise(), "notebook")
        self.assertEqual(json.loads(self.last.stdout)["left_out"], ["grades.csv", "solution.py", "submissions"])
        shutil.rmtree(self.folder / "Übung 1")
        cells = nbformat.read(file, 4).cells
        self.assertRegex(cells[0].source, "^# &#60;b.*\n\n````text\nShift x if i<j.\n```\n````")
        self.assertEqual(zipfile.ZipFile(io.BytesIO(base64.b64decode(cells[1].source.split('"')[-2]))).namelist(),
                         ["check.py", "exercise.json", "helper.py", "input_1.txt", "starter.py", "statement.md"])
        self.assertIn("meets every target", self.execute(file, RIGHT, "done.ipynb")[0])

    def autograde(self, **files):
        """Checks results.json against https://gradescope-autograders.readthedocs.io/en/latest/specs/."""
        shutil.rmtree(self.folder / "submission", ignore_errors=True)
        for name, text in files.items():
            self.write(f"submission/{name}.py", text)
        self.outside("./run_autograder")
        results = json.loads((self.folder / "results/results.json").read_text())
        self.assertEqual([results.pop(key) for key in ("output_format", "test_output_format", "test_name_format")], ["text"] * 3)
        self.assertLessEqual(set(results), {"score", "output", "tests"})
        for test in results.get("tests", []):
            self.assertEqual(set(test), {"name", "score", "max_score", "status", "output"})
            self.assertEqual(test["score"], {"passed": test["max_score"], "failed": 0}[test["status"]])
        if "tests" in results:
            self.assertEqual([sum(test[key] for test in results["tests"]) for key in ("score", "max_score")], [results["score"], 10])
        return results

    @exhaustive_only
    def test_the_autograder_gives_every_submission_a_score_and_a_reason(self):
        archive = zipfile.ZipFile(self.export(self.own_exercise(), "gradescope", "--points", 10))
        for entry in archive.infolist():
            os.chmod(archive.extract(entry, self.folder / "source"), entry.external_attr >> 16)
        shutil.copy(self.folder / "source/run_autograder", self.folder)
        self.assertIn("not a grade", self.autograde(own=RIGHT)["output"])  # Rondo is not installed yet
        self.outside("source/setup.sh")
        for files, score, reason in [
                ({"own": RIGHT}, 10, "meets every target"),
                ({"own": RIGHT + "    import time; time.sleep(1)\n"}, 7.5, "best known time"),
                ({}, 0, "needs exactly one Python file"),
                ({"own": "def shift(x)\n"}, 0, "SyntaxError"),
                ({"own": SHIFT + "    dist.recv(x, other)\n"}, 0, "Deadlock"),
                ({"own": "raise ValueError('\\0\\ud800<b>\"')"}, 0, '<b>"')]:
            with self.subTest(reason):
                results = self.autograde(**files)
                self.assertEqual(results["score"], score)
                self.assertIn(reason, results["output"])
        settings = self.folder / "source/autograder.json"
        settings.write_text(json.dumps({**json.loads(settings.read_text()), "time_limit": 1}))
        results = self.autograde(own="while True: print('{')")
        self.assertEqual(results["score"], 0)
        self.assertIn("time limit of 1 s", results["output"])

    def test_an_export_refuses_a_missing_wheel_and_keeps_its_inputs(self):
        export = ["exercise", "export", self.own_exercise(), "--to", "notebook", "--wheel"]
        self.assertIn("missing.whl", self.cli(*export, "missing.whl", code=2).stderr)
        for out in (self.wheel, "Übung 1/helper.py"):
            self.assertIn("--out", self.cli(*export, self.wheel, "--out", out, code=2).stderr)
        self.assertIn("original name", self.cli(*export, "https://files.invalid/download?id=1").stderr)


if __name__ == "__main__":
    unittest.main()
