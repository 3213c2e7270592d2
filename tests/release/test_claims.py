"""A test runs each block of commands in the pages for starting and using. scripts/shared/manual.py lists the blocks."""

import re
import unittest
from pathlib import Path

from shared import manual

ROOT = Path(__file__).resolve().parents[2]
PAGES = ["README.md", "docs/start.md", *sorted(str(page.relative_to(ROOT)) for page in ROOT.glob("docs/use/**/*.md"))]
CLAIMS = {name: value for name, value in vars(manual).items() if isinstance(value, manual.Claim)}
# examples_test runs all C++ of the first two pages. cli_manual and order_service_run find the others' C++ in the examples.
PAGES_WITH_CPP = ("README.md", "docs/use/library.md", "docs/use/async.md", "docs/use/order-service.md")
# The commands that no test can run, with the reasons.
NOT_RUN = {
    "scripts/test": "it runs the tests, so it would run itself",
    "systemctl enable --now redlock-agent": "it needs a running systemd; cli_units verifies the unit",
}


class Claims(unittest.TestCase):
    def test_each_block_is_claimed(self) -> None:
        for page in PAGES:
            claimed = [block for claim in CLAIMS.values() if claim.page == page for block in claim.blocks()]
            others = ("text", "cpp") if page in PAGES_WITH_CPP else ("text",)
            for block in manual.blocks(page):
                with self.subTest(page=page, code=block.code):
                    self.assertTrue(block in claimed or block.language in others, "test it; see scripts/shared/manual.py")

    def test_each_claim_finds_its_block(self) -> None:
        for name, claim in CLAIMS.items():
            with self.subTest(name):
                self.assertTrue(claim.blocks())
                if claim.marker:
                    self.assertEqual(len(claim.blocks()), 1)

    def test_a_test_uses_each_claim(self) -> None:
        tests = [file for file in ROOT.glob("tests/**/test_*.py") if file.name != Path(__file__).name]
        used = {name for file in tests for name in re.findall(r"\bmanual\.(\w+)", file.read_text(encoding="utf-8"))}
        self.assertEqual(set(CLAIMS) - used, set())

    def test_commands_that_cannot_run_have_a_reason(self) -> None:
        commands = {command for page in PAGES for command in manual.inline(page, "systemctl")}
        commands |= {line.split("  ")[0] for line in manual.DEMO.lines()} - {manual.DEMO.marker}
        self.assertEqual(commands, set(NOT_RUN))

    def test_systemctl_names_units_that_exist(self) -> None:
        for command in (command for page in PAGES for command in manual.inline(page, "systemctl")):
            self.assertTrue((ROOT / f"src/cli/units/{command.split()[-1]}.service").exists(), command)


if __name__ == "__main__":
    unittest.main()
