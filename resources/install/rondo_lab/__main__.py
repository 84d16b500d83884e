"""`python -m rondo_lab` is rondo-cli, for systems on which pip's folder for programs is not on the PATH."""
from . import main

main()
