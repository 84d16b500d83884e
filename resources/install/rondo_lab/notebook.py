"""What the notebooks of `rondo-cli exercise export` call. Students keep those, so check() must stay compatible."""
from __future__ import annotations

import base64
import io
import subprocess
import tempfile
import zipfile
from pathlib import Path

from IPython.display import display

from . import PROGRAM, environment

_KEPT_CHARACTERS = 10_000  # at each end of the output, because a loop may print for as long as the time limit


def _run(folder: Path, *arguments: object) -> str:
    with subprocess.Popen([PROGRAM, *map(str, arguments)], cwd=folder, env=environment(), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, encoding="utf-8", errors="replace") as process:
        assert process.stdout
        try:
            beginning, end = process.stdout.read(_KEPT_CHARACTERS), ""
            while more := process.stdout.read(_KEPT_CHARACTERS):
                end = "\n[Some output is left out here.]\n" + (end + more)[-_KEPT_CHARACTERS:] if end else more
        finally:
            process.terminate()
    return (beginning + end).replace(f"{folder}/", "")


def _show(svg: bytes) -> None:
    """Some versions of nbconvert remove the shapes from an inline SVG, but leave an image alone."""
    image = f'<img alt="Each rank\'s timeline" src="data:image/svg+xml;base64,{base64.b64encode(svg).decode()}">'
    display({"image/svg+xml": svg.decode(), "text/html": image}, raw=True)


def check(exercise: str, solution: str, time_limit: float = 30, memory_limit: float = 1, files: str = "") -> None:
    """Shows the feedback on a solution file, and its timeline. `files` is the folder of a teacher's exercise, as a zip in base64."""
    if not Path(solution).is_file():
        print(f"There is no {solution} yet. Run the cell with your solution first. Its first line must be: %%writefile {solution}")
        return
    with tempfile.TemporaryDirectory() as scratch:
        # The solution runs alone in a folder, as it does when it is graded. The added line keeps the cell's line numbers.
        folder = Path(scratch, "work").resolve()
        folder.mkdir()
        (folder / solution).write_bytes(b"#\n" + Path(solution).read_bytes())
        if files:
            exercise = str(Path(scratch, "exercise", exercise))
            zipfile.ZipFile(io.BytesIO(base64.b64decode(files))).extractall(exercise)
        recording, picture = Path(scratch, "run.rondo"), Path(scratch, "run.svg")
        print(_run(folder, "exercise", "check", exercise, solution, "--record", recording,
                   "--time-limit", time_limit, "--memory-limit", memory_limit), end="")
        _run(folder, "export", recording, "--to", "svg", "--out", picture)
        if picture.exists():
            _show(picture.read_bytes())
