"""Decides whether a failed assertIn or assertRegex of a released test misses only the wording of a message.

That takes two things. The expected text quotes a message of the released source, so it is not data of the test. And each
fact in it is still in the output: tokens, numbers, names, paths, options, states and error codes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

STATES = "free|held|split|uncertain|broken|lost|ready|settling|unmarked|joining|leaving|unreachable|refused|denied|replica"
PUNCTUATION = ",.:;?!()"


def word_pairs(text: str) -> set[tuple[str, str]]:
    return {pair for phrase in re.findall(r"[A-Za-z]+(?: [A-Za-z]+)+", text) for pair in pairwise(phrase.split())}


def wording_of(source: Path) -> set[tuple[str, str]]:
    """Returns the pairs of adjacent words in the string literals of a source directory."""
    code = "".join(file.read_text(encoding="utf-8") for file in source.rglob("*") if file.suffix in (".cpp", ".h", ".lua"))
    return word_pairs("\n".join(re.findall(r'"(?:[^"\\\n]|\\.)*"', re.sub(r'"\n\s*"', "", code))))


def facts(expected: str, is_pattern: bool) -> Iterator[str]:
    """Yields a pattern for each part of the text that is not an ordinary word."""
    if is_pattern:
        expected = re.sub(r"^\^|\$$|\\[AZn]|\.\*| \+", " ", expected)
    for part in re.findall(r"""not ready|\d+ of \d+|(?<!\w)'[^']*'|"[^"]*"|\S+""", expected):
        bare = part.strip(",:;" if is_pattern else PUNCTUATION)
        if re.fullmatch(STATES, bare):
            yield rf"(?<!not )\b{bare}\b"
        elif not re.fullmatch(r"([A-Za-z][a-z]*('s?)?)?", bare):
            bare = bare.strip("'\"") or bare
            yield rf"(?<!\d)(?:{bare})(?!\d)" if is_pattern else rf"(?<![\w-]){re.escape(bare)}(?![\w-])"


def only_wording_differs(expected: object, found: object, is_pattern: bool, wording: set[tuple[str, str]]) -> bool:
    expected = getattr(expected, "pattern", expected)
    if isinstance(expected, bytes) and isinstance(found, bytes):
        expected, found = expected.decode(errors="replace"), found.decode(errors="replace")
    if not isinstance(expected, str) or not isinstance(found, str) or not found.strip():
        return False
    try:
        return bool(word_pairs(expected) & wording) and all(re.search(fact, found) for fact in facts(expected, is_pattern))
    except re.error:  # a group with spaces was taken apart
        return False
