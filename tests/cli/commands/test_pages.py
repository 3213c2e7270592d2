"""The pages under docs/ show every option, with the defaults that the library has."""

from __future__ import annotations

import os
import re
import subprocess
import unittest
from datetime import datetime
from pathlib import Path

from shared import manual
from support import LIMIT, main

ROOT = Path(__file__).resolve().parents[3]
PAGES = os.environ["REDLOCK_PAGES"]
MILLISECONDS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000}
HEADERS = ("options.h", "credentials.h")
STRUCT = re.compile(r"^struct (\w+) \{\n(.*?)^\};", re.MULTILINE | re.DOTALL)
MEMBER = re.compile(r"^  [^\s/][^=;{}]*? (\w+)(?:\{\s*([^}]*)\}| = ([^;]*));", re.MULTILINE)


def members() -> dict[str, str]:
    """Returns the default of each field of the library's options, by names such as "ClientOptions::tls.verify"."""
    text = "".join((ROOT / "include/redlock" / name).read_text(encoding="utf-8") for name in HEADERS)
    structs = {name: {member: (braces or value).strip() for member, braces, value in MEMBER.findall(body)}
               for name, body in STRUCT.findall(text)}
    found = {f"{struct}::{name}": value for struct, fields in structs.items() for name, value in fields.items()}
    found["AcquireOptions::ttl"] = found.pop("AcquireOptions::kDefaultTtl")  # what an empty value stands for
    for inner, struct in (("tls", "TlsOptions"), ("guard", "GuardOptions"), ("credentials", "CredentialsOptions")):
        found.update({f"ClientOptions::{inner}.{name}": value for name, value in structs[struct].items()})
    return found


class Pages(unittest.TestCase):
    def test_pages_are_up_to_date(self) -> None:
        result = subprocess.run([PAGES, "--check", str(ROOT / "docs")], stderr=subprocess.PIPE, text=True, timeout=LIMIT,
                                check=False)
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_every_command_is_listed(self) -> None:
        rows = manual.table("docs/reference/commands.md", "commands")
        listed = [name for names, _ in rows for name in re.findall(r"`(\w+)`", names)]
        defined = re.findall(r"\bk(\w+)Command\b", (ROOT / "src/cli/commands/all_commands.cpp").read_text(encoding="utf-8"))
        self.assertCountEqual(listed, map(str.lower, defined))

    def test_the_man_page_is_not_older_than_the_latest_release(self) -> None:
        dated = datetime.strptime(manual.text("docs/man/redlock.1").splitlines()[0], ".Dd %B %d, %Y")
        released = max(re.findall(r"^## \S+ \((\d{4}-\d\d-\d\d)\)", manual.text("CHANGELOG.md"), re.MULTILINE))
        self.assertGreaterEqual(f"{dated:%Y-%m-%d}", released, "update the first line of docs/man/redlock.1")

    def test_fields_exist_and_have_the_same_defaults(self) -> None:
        known = members()
        compared = 0
        page = (ROOT / "docs/reference/settings.md").read_text(encoding="utf-8")
        for line in page.partition("<!-- options: begin -->")[2].splitlines():
            if "`--" not in line:
                continue
            cells = [cell.strip() for cell in line.strip("|").split("|")]
            default, field = cells[1], cells[-1]
            name, _, value = field.strip("`").partition(" = ")
            if not name:
                continue
            with self.subTest(field=name):
                name = name if "::" in name else "ClientOptions::" + name
                self.assertIn(name, known)
                duration = re.match(r"`?(\d+)(ms|s|m|h)\b", default)
                if duration:
                    self.assertEqual(int(known[name]), int(duration[1]) * MILLISECONDS[duration[2]])
                elif value == "false":  # a flag that switches off what is on by default
                    self.assertEqual(known[name], "true")
                elif default.startswith("`"):
                    self.assertEqual(known[name], f'"{default.strip("`")}"')
                compared += 1
        self.assertGreater(compared, 15)

    def test_the_library_guide_lists_every_option_in_order_with_its_default(self) -> None:
        known = members()
        for struct in ("AcquireOptions", "ClientOptions"):
            rows = manual.table("docs/reference/library.md", f"`{struct}`")
            listed = {f"{struct}::{name}": default for names, default, _ in rows for name in re.findall(r"`(\w+)`", names)}
            self.assertEqual(list(listed), [name for name in known if re.fullmatch(rf"{struct}::[a-z_]+", name)])
            for name, default in listed.items():
                with self.subTest(name):
                    if number := re.fullmatch(r"([\d,]+)(?: (ms|s))?", default):
                        self.assertEqual(int(known[name]), int(number[1].replace(",", "")) * MILLISECONDS[number[2] or "ms"])
                    elif default.startswith("`"):
                        self.assertEqual(known[name].removeprefix("LogLevel::"), default.strip("`"))
                    else:
                        self.assertEqual(known[name], "")

    def test_the_dotnet_guide_lists_every_option(self) -> None:
        listed = [row[0].strip("`") for row in manual.table("docs/use/dotnet.md", "`QuorumLockOptions`")]
        defined = re.findall(r"^    public .* (\w+) \{ get;", manual.text("src/dotnet/QuorumLockOptions.cs"), re.MULTILINE)
        self.assertEqual(listed, defined)


if __name__ == "__main__":
    main()
