#!/usr/bin/env bash
# Gradescope runs this once, when it builds the autograder's image. It installs Rondo, and PyTorch unless the image has it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
[ -f autograder.json ] || cd source

if ! python3 -c 'import ensurepip' 2>/dev/null; then
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends python3 python3-venv ca-certificates
fi
python3 -m venv --system-site-packages venv
if ! venv/bin/python -m pip install --ignore-installed "$(python3 -c 'import json; print(json.load(open("autograder.json", "rb"))["wheel"])')"; then
    echo "Rondo could not be installed. Check the wheel's address, and choose Ubuntu 22.04 or later as the base image." >&2
    exit 1
fi
venv/bin/python -c 'import torch' 2>/dev/null ||
    venv/bin/python -m pip install --no-cache-dir torch numpy --extra-index-url https://download.pytorch.org/whl/cpu

# A broken exercise should fail now, and not when the first student submits.
python3 run_autograder --check-starter
