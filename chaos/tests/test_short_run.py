"""The chaos run of the default tests: five plain Redis processes are killed and fail over while clients use them."""

import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

RUN = Path(__file__).resolve().parents[1] / "run"
BUILD = Path(os.environ["CHAOS_BUILD"])
SCENARIOS = ("two-down", "all-empty", "failover-stale")


class ShortRun(unittest.TestCase):
    def test_no_lock_has_two_holders(self) -> None:
        out = BUILD / "chaos/short-run"
        shutil.rmtree(out, ignore_errors=True)
        command = [sys.executable, str(RUN), "--processes", "--seed=1", f"--build={BUILD}", f"--out={out}", "--json"]
        done = subprocess.run([*command, "--series=guarded", "--scenario", *SCENARIOS], stdout=subprocess.PIPE, check=False)
        self.assertEqual(done.returncode, 0, f"{out} has the events")
        self.assertGreater(json.loads(done.stdout)["verdicts"]["guarded"]["grants"], 0)


if __name__ == "__main__":
    unittest.main()
