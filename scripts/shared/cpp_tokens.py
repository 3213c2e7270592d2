"""Splits C++ into tokens and nests them by their brackets.

It needs no compiler, because it relies on clang-format: a binary operator has white space on both sides, whereas the `<`
of a template and the `&&` of a reference directly follow a name."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

TOKEN = re.compile(
    r"""(?P<space>(?:\s|//[^\n]*|/\*.*?\*/|(?<![^\n])\#(?:\\\n|[^\n])*)+)
      | R"(?P<tag>\w*)\(.*?\)(?P=tag)" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
      | operator(?:\(\)|\[\]|[^\w\s(]+) | \d[\w.']* | \w+
      | <=> | <<= | >>= | :: | -> | \+\+ | -- | && | \|\| | << | >> | [-+*/%&|^<>=!]= | .""",
    re.VERBOSE | re.DOTALL,
)
CLOSING = {"(": ")", "[": "]", "{": "}", "<": ">"}


@dataclass
class Token:
    """A word, a literal, an operator, or a pair of brackets with its content."""

    text: str  # "()", "[]", "{}" or "<>" for brackets
    start: int
    end: int
    after_space: bool
    before_space: bool = False
    inside: list[Token] = field(default_factory=list)

    @property
    def is_word(self) -> bool:
        return self.text.isidentifier() or self.text.startswith("operator")

    def is_binary(self, *operators: str) -> bool:
        return self.text in operators and self.after_space and self.before_space


def tokenize(source: str) -> list[Token]:
    stack = [Token("", 0, len(source), False)]
    position, after_space = 0, True
    while found := TOKEN.match(source, position):
        text, start, position = found[0], found.start(), found.end()
        if found["space"]:
            after_space = True
            continue
        group = stack[-1]
        previous = group.inside[-1].text if group.inside else ""
        if group.text == "<>" and text[0] == ">" and not after_space:
            text, position = ">", start + 1
        token = Token(text, start, position, after_space, source[position : position + 1].isspace())
        if text in ("(", "[", "{") or (text == "<" and (not after_space or previous == "template")):
            token.text += CLOSING[text]
            group.inside.append(token)
            stack.append(token)
        elif text == group.text[1:] and not (text == ">" and after_space):
            stack.pop().end = position
        else:
            group.inside.append(token)
        after_space = False
    if len(stack) > 1:
        line = source.count("\n", 0, stack[-1].start) + 1
        raise ValueError(f"the bracket in line {line} is not closed; run clang-format")
    return stack[0].inside
