"""What scripts/test makes of its steps: a failure, a registry that does not answer, and a repetition are told apart."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
PASSED = "1/3 Test #1: one ....   Passed    0.01 sec"
FAILED = "2/3 Test #2: two ....***Failed    0.01 sec"
SKIPPED = "3/3 Test #3: three ..***Skipped   0.01 sec"
SILENT = "NO REGISTRY: npm: ETIMEDOUT"


def run_step(code: int, *lines: str) -> tuple[int, str]:
    """Runs one step that prints the lines and exits with the code. Returns the script's exit code and output."""
    script = f"""set -euo pipefail; source {SCRIPTS}/lib/common.sh; source {SCRIPTS}/lib/steps.sh
        fake() {{ printf '%s\\n' "$@"; return {code}; }}
        begin_steps; step tests fake "$@" || true; end_steps"""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(["bash", "-c", script, "test", *lines], cwd=folder, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


class Steps(unittest.TestCase):
    def test_a_failed_test_fails_the_run_and_is_counted(self) -> None:
        code, said = run_step(8, PASSED, FAILED, SKIPPED)
        self.assertEqual((code, said.splitlines()[-1]), (1, "1 passed, 1 failed, 1 skipped"))

    def test_a_silent_registry_is_neither_a_pass_nor_a_failure(self) -> None:
        for code, said in (run_step(69, SILENT), run_step(8, PASSED, FAILED, SILENT)):
            self.assertEqual(code, 69, said)
            self.assertIn(SILENT, said)
            self.assertNotIn("FAILED", said)

    def test_a_silent_registry_hides_no_failure(self) -> None:
        self.assertEqual(run_step(8, FAILED, SILENT, FAILED)[0], 1)
        self.assertEqual(run_step(1, SILENT)[0], 1)

    def test_a_repetition_is_shown_although_the_step_passes(self) -> None:
        code, said = run_step(0, PASSED, "REPEATED: one: the machine stalled")
        self.assertEqual(code, 0, said)
        self.assertIn("REPEATED: one", said)


if __name__ == "__main__":
    unittest.main()
