"""The alerts of docs/operate/monitoring fire when they should, with the right text, and not otherwise."""

from __future__ import annotations

import re
import subprocess
import unittest
from pathlib import Path

DOCS = Path(__file__).resolve().parents[3] / "docs/operate/monitoring"


class Rules(unittest.TestCase):
    def promtool(self, *arguments: str) -> str:
        result = subprocess.run(["promtool", *arguments], cwd=DOCS, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(result.returncode, 0, result.stdout)
        return result.stdout

    def test_the_rules_are_valid(self) -> None:
        self.assertIn("SUCCESS", self.promtool("check", "rules", "alerts.yml"))

    def test_the_alerts_fire_when_they_should(self) -> None:
        self.assertIn("SUCCESS", self.promtool("test", "rules", "alerts_test.yml"))

    def test_each_alert_has_a_case_in_which_it_fires_and_one_in_which_it_does_not(self) -> None:
        def names(file: str, start: str) -> list[str]:
            lines = (DOCS / file).read_text(encoding="utf-8").splitlines()
            return sorted(line.partition(start)[2].strip() for line in lines if line.strip().startswith(start))

        alerts = names("alerts.yml", "- alert:")
        self.assertGreater(len(alerts), 0)
        self.assertEqual(names("alerts_test.yml", "- alertname:"), alerts)
        silent = {line.partition(",")[0] for line in names("alerts_test.yml", "- {alertname:")}
        self.assertEqual(sorted(silent), alerts)
        cases = (DOCS / "alerts_test.yml").read_text(encoding="utf-8")
        firing = re.findall(r"- alertname: (\w+)\s+eval_time: \w+\s+exp_alerts:\s+- exp_labels", cases)
        self.assertEqual(sorted(firing), alerts)

    def test_each_alert_has_an_entry_in_the_runbook(self) -> None:
        alerts = re.findall(r"- alert: (\w+)", (DOCS / "alerts.yml").read_text(encoding="utf-8"))
        entries = re.findall(r"(?m)^\| (`Redlock.*?) \| \S.* \|$", (DOCS.parent / "runbook.md").read_text(encoding="utf-8"))
        self.assertCountEqual(re.findall(r"\w+", " ".join(entries)), alerts)


if __name__ == "__main__":
    unittest.main(verbosity=2)
