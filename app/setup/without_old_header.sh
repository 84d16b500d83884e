#!/bin/sh
# Runs a compiler command, after deleting the precompiled header that it is about to write. While the old one exists, ccache 4.7
# stores the new one under another key than a fresh checkout asks for. No two builds of a header are identical, so that checkout
# would then miss every object that uses it.
previous=
for argument; do
    case "$previous $argument" in "-o "*.gch) rm -f "$argument" ;; esac
    previous=$argument
done
exec "$@"
