import importlib.util
import os
import platform
import subprocess
import sys


def pip_install(*arguments: str) -> None:
    done = subprocess.run([sys.executable, "-m", "pip", "install", *arguments], capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"pip install failed:\n{done.stderr}")


def install(wheel: str) -> None:
    if platform.system() != "Linux":
        raise RuntimeError("Rondo needs Linux. Open this notebook in Google Colab, or in WSL2 on Windows.")
    folder, beside = os.path.abspath(".rondo-lab"), os.path.basename(wheel)
    pip_install("--upgrade", "--target", folder, beside if os.path.isfile(beside) else wheel)
    sys.path.insert(0, folder)
    importlib.invalidate_caches()
    if not importlib.util.find_spec("torch"):
        print("Installing PyTorch, which takes a few minutes …")
        pip_install("torch", "numpy", "--extra-index-url", "https://download.pytorch.org/whl/cpu")
    print("Rondo is installed.")
