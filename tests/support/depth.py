"""The two depths for tests in Python, as in exhaustive.h. Their folders have links to this file."""
import os
import unittest

EXHAUSTIVE = bool(os.environ.get("RONDO_EXHAUSTIVE"))
exhaustive_only = unittest.skipUnless(EXHAUSTIVE, "runs with tests/run --all")


def sample(variants, stride):
    """By default, the first variant and every `stride`th after it."""
    return list(variants)[::1 if EXHAUSTIVE else stride]
