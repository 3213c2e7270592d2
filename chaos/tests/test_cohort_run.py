"""Runs the series `cohorts-short` with the worker that CHAOS_WORKER names. scripts/mutants replaces that program with
one whose library is broken, and expects this test to fail."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHAOS = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(CHAOS))

from harness.programs import PLACES  # noqa: E402


class CohortRunTest(unittest.TestCase):
    def test_series_is_clean(self) -> None:
        with tempfile.TemporaryDirectory() as build:
            for name, place in PLACES.items():
                link = Path(build, place)
                link.parent.mkdir(parents=True, exist_ok=True)
                link.symlink_to(os.environ["CHAOS_WORKER"] if name == "chaos_worker" else Path(os.environ["CHAOS_BUILD"], place))
            options = ["--processes", "--seed", "1", "--series", "cohorts-short", "--build", build, "--out", f"{build}/run"]
            done = subprocess.run([sys.executable, str(CHAOS / "run"), *options, "--json"], stdout=subprocess.PIPE, check=False)
        verdict = json.loads(done.stdout)["verdicts"]["cohorts-short"]
        self.assertEqual(verdict["missed"] + verdict["problems"], [])
        self.assertEqual(done.returncode, 0)


if __name__ == "__main__":
    unittest.main()
