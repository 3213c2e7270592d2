"""scripts/shared/registry.py tells a registry that does not answer apart from any other failure."""

import subprocess
import sys
import unittest

from support import LIMIT, main

from shared import registry

URL = "http://registry.invalid/a"
OUTAGES = (
    "npm ERR! code ECONNREFUSED",
    "npm error code ETIMEDOUT",
    "npm error code EIDLETIMEOUT",
    "npm error code EAI_AGAIN",
    "npm error code E503",
    f"a.csproj : error NU1301: Unable to load the service index for source {URL}.",
    f"NuGet.targets(1,5): error : Failed to download package 'A.1.0' from '{URL}'.",
    f"E: Failed to fetch {URL}  503  Service Unavailable",
    f"E: Failed to fetch {URL}  Temporary failure resolving 'registry.invalid'",
    f"E: Failed to fetch {URL}  Could not connect to 127.0.0.1:12000 (127.0.0.1). - connect (111: Connection refused)",
)
OTHER_FAILURES = (
    "npm error code EUSAGE",
    "npm error code EINTEGRITY",
    "npm error code E404",
    "npm http fetch GET attempt 1 failed with ECONNRESET\nnpm error code EUSAGE",
    "a.csproj : error NU1004: The packages lock file is inconsistent with the project dependencies",
    "a.csproj : error NU1301: The local source '/nowhere' doesn't exist.",
    "a.csproj : error NU1301: Unable to load\nerror NU1301: Response status code does not indicate success: 401",
    "a.csproj : warning NU1900: Unable to load the service index\nProgram.cs(1,1): error CS1002: ; expected",
    f"E: Failed to fetch {URL}  404  Not Found",
    f"E: Failed to fetch {URL}  Hash Sum mismatch",
    "E: Unable to locate package nothing",
)


def run(*command: str) -> subprocess.CompletedProcess[str]:
    arguments = [sys.executable, registry.__file__, "example", *command]
    return subprocess.run(arguments, capture_output=True, text=True, timeout=LIMIT, check=False)


def fake(said: str, code: int) -> subprocess.CompletedProcess[str]:
    return run("sh", "-c", f'echo out; echo "$0" >&2; exit {code}', said)


class Registry(unittest.TestCase):
    def test_outages(self) -> None:
        for line in OUTAGES:
            self.assertEqual(registry.outage(f"before\n{line}\nafter\n"), line)

    def test_other_failures(self) -> None:
        for text in OTHER_FAILURES:
            self.assertIsNone(registry.outage(text), text)

    def test_an_outage_has_its_own_line_and_exit_code(self) -> None:
        done = fake(OUTAGES[0], 1)
        self.assertEqual(done.returncode, 69)
        self.assertEqual(done.stderr.splitlines()[-1], f"NO REGISTRY: example does not answer: {OUTAGES[0]}")

    def test_other_results_are_passed_on(self) -> None:
        for said, code in ((OTHER_FAILURES[0], 3), (OUTAGES[0], 0)):
            done = fake(said, code)
            self.assertEqual((done.returncode, done.stdout, done.stderr), (code, "out\n", said + "\n"))

    def test_a_command_that_is_missing_or_killed(self) -> None:
        self.assertEqual(
            [run().returncode, run("/nonexistent").returncode, run("sh", "-c", "kill $$").returncode], [64, 127, 143]
        )


if __name__ == "__main__":
    main()
