"""Prints the seconds that json.load takes for a file. Used by `rondo-cli bench trace`."""
import json
import sys
import time

with open(sys.argv[1], "rb") as file:
    begin = time.perf_counter()
    document = json.load(file)
    print(time.perf_counter() - begin)
