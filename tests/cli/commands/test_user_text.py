"""Lock names and notes are data: they reach the output unchanged, apart from escaping, and never affect an exit code.

The texts include the CLI's own string literals, so the test stays effective when messages are reworded.
"""

import json
import random
import re
from pathlib import Path

from support import ProgramTest, main

SOURCES = Path(__file__).resolve().parents[3] / "src"


def texts() -> list[str]:
    """None contains = or @, since text that looks like a password is masked on purpose."""

    def literals(pattern: str) -> list[str]:
        code = "".join(path.read_text() for path in sorted(SOURCES.glob(pattern)))
        return [text for text in re.findall(r'"([^"\n]*)"', code) if re.fullmatch(r"[^=@\\]{8,120}", text)]

    rng = random.Random(1)
    fields = [text.split("::")[1] for text in literals("**/*s_table.h") if text.startswith("ClientOptions::")]
    return [
        *literals("lock/os/thread.h"),
        *(f"{field} is {field}: set" for field in fields),
        *rng.sample(literals("**/*.cpp"), 20),
        *("".join(rng.choices("ab '\"{}%s:;,-\t\n\x1bé€", k=20)) for _ in range(20)),
    ]


def unescaped(text: str) -> str:
    return re.sub(rb"\\x([0-9a-f]{2})", lambda match: bytes([int(match[1], 16)]), text.encode()).decode()


class UserText(ProgramTest):
    count = 1

    def test_names_and_notes_are_only_data(self) -> None:
        for index, text in enumerate(texts()):
            with self.subTest(text=text):
                name = f"{index} " + "".join(filter(str.isprintable, text))  # other names are usage errors
                note = f"note {text}"
                stored = re.sub(r"[\0-\x1f]", " ", note)  # the stored format has no control characters
                token = self.expect(self.redlock("acquire", "--ttl=10s", "--note", note, name), 0).stdout.strip()
                for command in (["acquire", "--ttl=10s", "--try", name], ["run", "--try", "free", name, "--", "true"]):
                    refused = self.expect(self.redlock("--json", *command), 75)
                    for message in (refused.stderr, json.loads(refused.stdout)["error"]["message"]):
                        self.assertIn(name, unescaped(message))
                        self.assertIn(stored, unescaped(message))
                self.expect(self.redlock("release", name, token), 0)

    def test_no_command_prints_an_invisible_character(self) -> None:
        marks = "\u202e\u2066\u200b\U000e0041"
        text, token = f"invoice:{marks}17", "0" * 32
        self.expect(self.redlock("acquire", "--ttl", "30s", "--note", text, "--value", text, text), 0)
        commands = re.findall(r"^  ([a-z]+)  ", self.redlock("--help").stdout, re.MULTILINE)
        self.assertIn("inspect", commands)
        special: dict[str, list[list[str]]] = {
            "acquire": [[*log.split(), "--ttl=10s", "--try", text] for log in ("", "-vv", "-vv --log-format json")],
            "run": [["--try", text, "--", "true"], ["-vv", text + "!", "--", text], ["job", text]],
            "extend": [[text, token]],
            "release": [[text, token]],
            "break": [[text], [text + "*"], ["--dry-run", text], ["--now", "--yes", text + "!"]],
            "config": [["--prefix", text]],
            "list": [[], [text]],
        }
        forms: list[list[str]] = [[], ["--json"]]
        for command in commands:
            for arguments in [*special.get(command, [[text]]), [f"--{text}"]]:
                for form in forms:
                    with self.subTest(command=command, arguments=arguments, form=form):
                        done = self.redlock(*form, command, *arguments)
                        self.assertNotRegex(done.stdout + done.stderr, f"[{marks}]")
        self.assertEqual(json.loads(self.redlock("--json", "inspect", text).stdout)["locks"][0]["name"], text)

    def test_a_name_that_quotes_another_shows_its_own_holder(self) -> None:
        self.expect(self.redlock("acquire", "--ttl=10s", "--note", "the holder", "b 'a'"), 0)
        self.expect(self.redlock("run", "--try", "a", "b 'a'", "--", "true"), 75, "the holder")


if __name__ == "__main__":
    main()
