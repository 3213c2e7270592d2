"""Runs ctest for a step of scripts/test, and counts test cases. ctest itself counts only entries, such as whole files.

usage: run_tests.py BUILD NAME [CTEST_OPTION...]

It prints the lines that scripts/lib/steps.sh shows and counts. BUILD/ctest/NAME.xml has the output of each entry.
"""

import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

MAX_OUTPUT_BYTES = 10_000_000


@dataclass
class Counts:
    passed: int = 0
    failed: int = 0
    skipped: int = 0


def reported_by(output: str) -> Counts:
    """Reads the last summary of unittest or GoogleTest. Earlier ones come from programs that a test has started."""
    if summaries := re.findall(r"^Ran (\d+) tests? in .*\n\n((?:OK|FAILED).*)", output, re.MULTILINE):
        ran, verdict = summaries[-1]
        numbers = {name: int(number) for name, number in re.findall(r"[( ](failures|errors|skipped)=(\d+)", verdict)}
        failed, skipped = numbers.get("failures", 0) + numbers.get("errors", 0), numbers.get("skipped", 0)
        return Counts(max(int(ran) - failed - skipped, 0), failed, skipped)  # subtests fail and skip one by one
    summary = output.rpartition("[==========]")[2]
    found = dict(re.findall(r"^\[  (PASSED|FAILED|SKIPPED) +\] (\d+) tests?\b", summary, re.MULTILINE))
    return Counts(*(int(found.get(result, 0)) for result in ("PASSED", "FAILED", "SKIPPED")))


def counts_of(entry: ElementTree.Element) -> Counts:
    """An entry without a summary counts as one case, and a failed one as at least one failure."""
    counts = reported_by(entry.findtext("system-out") or "")
    skip = entry.find("skipped")
    if skip is not None and skip.get("message", "").startswith("SKIP_RETURN_CODE"):
        counts.skipped = max(counts.skipped, 1)
    elif entry.get("status") != "run":
        counts.failed = max(counts.failed, 1)
    elif counts == Counts():
        counts.passed = 1
    return counts


def summarize(report: Path) -> None:
    total = Counts()
    for entry in ElementTree.parse(report).iter("testcase"):
        counts = counts_of(entry)
        total = Counts(total.passed + counts.passed, total.failed + counts.failed, total.skipped + counts.skipped)
        if entry.get("status") != "fail":  # ctest has printed the output of the others
            for line in re.findall(r"^(?:REPEATED|SKIPPED): .*", entry.findtext("system-out") or "", re.MULTILINE):
                print(line)
        if counts.skipped:
            print(f"SKIPPED: {counts.skipped} of {entry.get('name')}")
    if total.skipped:
        print(f"SKIPPED: the reasons are in {report}")
    print(f"COUNTS: {total.passed} {total.failed} {total.skipped}")


def main(build: str, name: str, *options: str) -> int:
    report = Path(build, "ctest", f"{name}.xml")
    report.parent.mkdir(exist_ok=True)
    report.unlink(missing_ok=True)
    limits = [word for result in ("passed", "failed") for word in (f"--test-output-size-{result}", str(MAX_OUTPUT_BYTES))]
    command = ["ctest", "--test-dir", build, "--output-on-failure", "--no-tests=error", *limits]
    status = subprocess.run([*command, "--output-junit", str(report.resolve()), *options], check=False).returncode
    if report.exists():
        summarize(report)
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
