"""What fails scripts/sweep. A script stands in for sim_run, and prints the lines of a finished run."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SWEEP = Path(__file__).resolve().parents[3] / "scripts/sweep"


def sweep(seeds: int, *findings: str, status: int = 1) -> subprocess.CompletedProcess[str]:
    lines = [*findings, f"{seeds} seeds with faults in {len(findings)}, 9 calls, 9 grants, 1.0 s, 9 calls/s of CPU time"]
    with tempfile.TemporaryDirectory() as directory:
        program = Path(directory, "sim_run")
        program.write_text("\n".join(["#!/bin/sh", "cat <<END", *lines, "END", f"exit {status}", ""]), encoding="utf-8")
        program.chmod(0o755)
        return subprocess.run([SWEEP, "--jobs", "1", "--from", "1", program], capture_output=True, text=True, check=False)


class Sweep(unittest.TestCase):
    def test_a_safety_violation_or_a_crash_fails_it(self) -> None:
        for done in (sweep(100_000, "FAULT seed 7: S1: two holders"), sweep(100_000, status=134)):
            self.assertEqual(done.returncode, 1)
            self.assertIn("\nSAFETY: ", done.stdout)

    def test_a_lease_lost_in_routine_operation_fails_it_as_a_liveness_failure(self) -> None:
        done = sweep(100_000, "FAULT seed 7: L9: lost")
        self.assertEqual(done.returncode, 1)
        self.assertIn("\nLIVENESS: seed 7", done.stdout)

    def test_liveness_failures_are_listed_and_fail_it_above_one_in_2000_seeds(self) -> None:
        findings = ("LIVENESS seed 7: L13: one", "LIVENESS seed 8: L10: two")
        rare = sweep(4000, *findings)
        self.assertEqual(rare.returncode, 0, rare.stdout)
        self.assertIn("--seed 7", rare.stdout)
        self.assertIn("--seed 8", rare.stdout)
        self.assertIn("\nLIVENESS: 2 of 4000 seeds", rare.stdout)
        self.assertNotIn("SAFETY", rare.stdout)
        self.assertEqual(sweep(2000, *findings).returncode, 1)


if __name__ == "__main__":
    unittest.main()
