"""Defines in what two versions of the CLI may differ, and in what they may not.

It compares exit codes, JSON, and the text that scripts read. New JSON keys, settings and findings are allowed. For
messages, times and measurements, only the type is compared.
"""

from __future__ import annotations

import copy
import json
import re
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import jsonschema

# JSON keys whose values change with each call, and keys with sentences for people. Only the type of these values is
# compared.
MEASURED = re.compile(r"(^|_)(ms|s)$|^(fencing_token|run_id|version|locks|pid|since|permit)$")
SENTENCES = {"message", "what", "remedy", "faults", "notes", "error"}
# JSON lists that may grow. For each, the keys by which an element is found again in the output of the other version.
GROWING = {"settings": ("name",), "findings": ("id", "nodes")}
# A node with such a vote had not answered yet, which depends on timing. So the values in its report are not compared.
OPEN = {"pending", "unknown"}
# Scripts read the text output of these commands. The tables of other commands are for people.
READ_BY_SCRIPTS = {"acquire", "extend", "release", "run", "--version", "redis-cli"}

GIVEN_BY_RUN = {"REDLOCK_NAME", "REDLOCK_TOKEN", "REDLOCK_FENCE"}


@dataclass(frozen=True)
class Call:
    """One run of the CLI, without the values that change with each run."""

    line: str
    code: int
    out: str
    err: str


def neutral(text: str, names: Mapping[str, str]) -> str:
    """Replaces ports and directories of one side, tokens and versions in `text` by names."""
    for value, name in names.items():
        text = text.replace(value, name)
    text = re.sub(r"\b[0-9a-f]{32}\b", lambda found: found[0] if found[0].startswith("0" * 31) else "TOKEN", text)
    text = re.sub(r"^TOKEN \d+$", "TOKEN FENCE", text, flags=re.MULTILINE)
    return re.sub(r"^redlock \d+\.\d+\.\d+$", "redlock VERSION", text, flags=re.MULTILINE)


def neutral_reply(text: str) -> str:
    """Reduces what redis-cli prints to what clients rely on: an error to its code, and times, process ids and fencing
    tokens to a name. Smaller numbers are results."""
    text = re.sub(r"(\(error\) \S+).*", r"\1", text)
    text = re.sub(r'("(?:pid|since|\w+_ms)"\n *\d+\) ).*', r"\1MEASURED", text)
    return re.sub(r"\(integer\) \d{3,}", "(integer) MEASURED", text)


def call_of(record: Path, names: Mapping[str, str], usual: Mapping[str, str]) -> Call:
    """Returns the call from a record of record.py. Settings other than the usual ones are put before the command, as in
    a shell."""
    def text(name: str) -> str:
        return (record / name).read_bytes().decode(errors="surrogateescape")
    settings = dict(setting.split("=", 1) for setting in text("settings").split("\0") if setting)
    shown = {name: value for name, value in settings.items() if usual.get(name) != value and name not in GIVEN_BY_RUN}
    if text("send"):
        shown["SEND"] = text("send")
    # An empty file means that there were no arguments. A single empty argument would look the same, but no test uses
    # one.
    words = text("words").split("\0") if text("words") else []
    line = " ".join([*(f"-u {name}" for name in usual if name not in settings),
                     *(f"{name}={shlex.quote(value)}" for name, value in sorted(shown.items())),
                     text("client") or "redlock", *map(shlex.quote, words)])
    out = neutral(neutral_reply(text("out")) if text("client") else text("out"), names)
    return Call(neutral(line, names), int(text("code")), out, neutral(text("err"), names))


def parsed(text: str) -> list[Any] | None:
    """Parses the JSON objects of `text`, one per line. Returns None if it is something else."""
    try:
        values = [json.loads(line) for line in text.splitlines()]
    except ValueError:
        return None
    return values if values and all(isinstance(value, dict) for value in values) else None


def kind(value: Any) -> str:
    if value is None:
        return "null"
    if isinstance(value, bool):
        return "a truth value"
    return "a number" if isinstance(value, (int, float)) else "a string" if isinstance(value, str) else type(value).__name__


def objects(path: str, old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[str]:
    waited_for = not OPEN & {old.get("vote"), new.get("vote")}
    for key, value in old.items():
        inner = f"{path}.{key}".lstrip(".")
        if key not in new:
            yield f"JSON: {inner} is missing"
        elif key == "nodes" and "complete" in old:
            pass  # `list` names only the nodes that answered first; the schema checks their form
        elif waited_for:
            yield from values(inner, key, value, new[key])


def lists(path: str, key: str, old: list[Any], new: list[Any]) -> Iterator[str]:
    if key in SENTENCES:
        if bool(old) != bool(new):
            yield f"JSON: {path} is {'no longer' if new else 'now'} empty"
    elif key in GROWING:
        def name(element: Mapping[str, Any]) -> str:
            return " ".join(str(element.get(part, "")) for part in GROWING[key])
        there = {name(element): element for element in new}
        for element in old:
            if name(element) in there:
                yield from objects(f"{path}[{name(element)}]", element, there[name(element)])
            else:
                yield f"JSON: {path} has no {name(element)}"
    elif len(old) != len(new):
        yield f"JSON: {path} has {len(new)} elements, had {len(old)}"
    else:
        for a, b in zip(old, new):
            yield from values(f"{path}[]", key, a, b)


def values(path: str, key: str, old: Any, new: Any) -> Iterator[str]:
    if kind(old) != kind(new):
        yield f"JSON: {path} is {kind(new)}, was {kind(old)}"
    elif isinstance(old, dict):
        yield from objects(path, old, new)
    elif isinstance(old, list):
        yield from lists(path, key, old, new)
    elif old != new and not (MEASURED.search(key) or key in SENTENCES):
        yield f"JSON: {path} is {json.dumps(new)}, was {json.dumps(old)}"


class Comparison:
    """Compares calls of the released program with those of today's. The released JSON schema must also fit the output
    of today's CLI."""

    def __init__(self, schema: dict[str, Any]) -> None:
        # Objects may have new keys, and may then fit several parts of the schema. `oneOf` would refuse that, `anyOf`
        # accepts it.
        schema = copy.deepcopy(schema)
        schema["anyOf"] = schema.pop("oneOf")
        schema["$defs"]["token"]["pattern"] = "^(TOKEN|0{31}.)$"  # the form that neutral() produces
        self.validator = jsonschema.Draft202012Validator(schema)

    def outputs(self, old: Call, new: Call) -> Iterator[str]:
        before, after = parsed(old.out), parsed(new.out)
        if before is not None:
            if after is None or len(after) != len(before):
                yield f"standard output has {len(after or [])} JSON objects, had {len(before)}"
                return
            for a, b in zip(before, after):
                found = list(objects("", a, b))
                yield from found
                if not found and self.validator.is_valid(a) and not self.validator.is_valid(b):
                    yield "JSON: does not fit the released schema"
        elif bool(old.out) != bool(new.out):
            yield f"standard output is {'no longer' if new.out else 'now'} empty"
        elif READ_BY_SCRIPTS & set(words := shlex.split(old.line)) and "--help" not in words and old.out != new.out:
            yield "standard output is another text"

    def differences(self, old: Call, new: Call) -> list[str]:
        """Returns one line for each difference that may break what a user of the old version relies on."""
        found = []
        if old.code != new.code:
            found.append(f"exit code {new.code}, was {old.code}")
        found += self.outputs(old, new)
        if bool(old.err) != bool(new.err):
            found.append(f"standard error is {'no longer' if new.err else 'now'} empty")
        return list(dict.fromkeys(found))
