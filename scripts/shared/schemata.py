"""Rewrites a C++ file so that it contains all of its mutants at once. tests/model/conditions/switches.h selects one of them
at run time. Assertions and constant expressions are left as they are."""

from __future__ import annotations

import re
import zlib
from collections import Counter
from dataclasses import dataclass

from shared.cpp_tokens import Token, tokenize

KINDS = ("conditions", "statements", "values")
Tokens = list[Token]
ASSIGNMENTS = ("=", "+=", "-=", "*=", "/=", "%=", "|=", "&=", "^=", "<<=", ">>=")
RELATIONS = {"<": ("less", "<="), "<=": ("at_most", "<"), ">": ("greater", ">="), ">=": ("at_least", ">")}
SCOPES = ("namespace", "class", "struct", "union")
UNTOUCHED = ("static_assert", "REDLOCK_ASSERT", "constexpr", "using", "enum")
JUMPS = ("break", "continue", "throw", "co_return", "goto")


@dataclass(frozen=True)
class Mutation:
    number: int
    file: str
    line: int
    name: str  # "FUNCTION: EXPRESSION -> CHANGE", and " #2" for the second one with that text

    @property
    def function(self) -> str:
        return self.name.partition(":")[0]


def find(tokens: Tokens, *texts: str) -> int:
    """The index of the first of these tokens, or the length."""
    return next((index for index, token in enumerate(tokens) if token.text in texts), len(tokens))


def split(tokens: Tokens, separator: str) -> list[Tokens]:
    index = find(tokens, separator)
    return [tokens] if index == len(tokens) else [tokens[:index], *split(tokens[index + 1 :], separator)]


def last_binary(tokens: Tokens, *operators: str) -> int:
    """The index of the last of these operators, or 0."""
    return max((index for index, token in enumerate(tokens) if token.is_binary(*operators)), default=0)


def is_block(previous: Token, token: Token) -> bool:
    return token.text == "{}" and token.after_space and (previous.is_word or previous.text in ("()", "[]", "<>", "{}", "&", "*"))


def is_declaration(tokens: Tokens) -> bool:
    head = tokens[: find(tokens, *ASSIGNMENTS)]
    return any(
        (name.is_word or name.text == "[]") and name.after_space and (before.is_word or not before.after_space)
        for before, name in zip(head, head[1:])
    )


class Schema:
    def __init__(self, file: str, source: str, kinds: list[str]) -> None:
        self.file, self.source, self.kinds = file, source, kinds
        self.mutations: list[Mutation] = []
        self.edits: list[tuple[int, int, str]] = []
        self.names: Counter[str] = Counter()
        self.function = ""
        self.scope(tokenize(source))

    def text(self) -> str:
        parts, position = ["#include <switches.h>\n#line 1\n"], 0
        for start, end, text in sorted(self.edits, key=lambda edit: edit[0]):
            parts += [self.source[position:start], text]
            position = end
        return "".join(parts) + self.source[position:]

    def add(self, tokens: Tokens, *changes: str) -> str:
        """Returns the number of the first change. Numbers do not depend on other files, which then need no new build."""
        first = zlib.crc32(self.file.encode()) * 100_000 + len(self.mutations)
        expression = " ".join(re.sub(r"//.*", "", self.source[tokens[0].start : tokens[-1].end]).split())
        if len(expression) > 80:
            expression = expression[:77] + "..."
        for number, change in enumerate(changes, first):
            name = f"{self.function}: {expression} -> {change}"
            self.names[name] += 1
            name += f" #{self.names[name]}" if self.names[name] > 1 else ""
            self.mutations.append(Mutation(number, self.file, self.source.count("\n", 0, tokens[0].start) + 1, name))
        return f"{first}ULL"

    def insert(self, position: int, text: str) -> None:
        self.edits.append((position, position, text))

    def scope(self, tokens: Tokens) -> None:
        head: Tokens = []
        for token in tokens:
            if token.text == ";" or (token.text == ":" and head[-1].text in ("public", "protected", "private")):
                head = []
            elif not head or not is_block(head[-1], token):
                head.append(token)
            else:
                parameters = find(head, "()")
                if parameters < len(head):
                    self.function = head[parameters - 1].text
                    self.operands(head[find(head, ":") :])
                    self.statements(token.inside, returns_bool=find(head, "bool") < parameters)
                elif find(head, *SCOPES) < find(head, "enum"):
                    self.scope(token.inside)
                head = []

    def statements(self, tokens: Tokens, returns_bool: bool = False) -> None:
        while tokens:
            first, used = tokens[0], 1
            if first.text in ("if", "while", "for", "switch", "catch"):
                used = find(tokens, "()") + 1
                if used == 2 and first.text != "catch":  # not `if constexpr`
                    self.control(first.text, split(tokens[1].inside, ";"))
            elif first.text in ("case", "default"):
                used = find(tokens, ":") + 1
            elif first.text == "{}":
                self.statements(first.inside, returns_bool)
            elif first.text not in ("else", "do", "try", ";") and not self.source.startswith("[[", first.start):
                used = find(tokens, ";")
                self.statement(tokens[:used], returns_bool)
            tokens = tokens[used:]

    def control(self, keyword: str, parts: list[Tokens]) -> None:
        tested = {"if": len(parts) - 1, "while": 0, "for": 1 if len(parts) == 3 else None}.get(keyword)
        for index, part in enumerate(parts):
            declares = is_declaration(part)
            self.expression(part, index == tested and not declares)
            if declares and keyword == "if" and len(parts) == 1 and "conditions" in self.kinds:
                name = part[find(part, "=") - 1]
                self.insert(part[-1].end, f"; ::switches::test({self.add([name], 'true', 'false')}, bool({name.text}))")

    def statement(self, tokens: Tokens, returns_bool: bool) -> None:
        first = tokens[0].text
        if find(tokens[:2], *UNTOUCHED) < len(tokens[:2]) or first in SCOPES:
            return
        if first == "return":
            self.expression(tokens[1:], returns_bool)
        elif is_declaration(tokens) or first in JUMPS:
            value = find(tokens, "=") + 1
            if find(tokens, "bool") < value <= len(tokens):
                self.expression(tokens[value:], True)
            else:
                self.expression(tokens)
        elif "statements" in self.kinds:
            self.insert(tokens[0].start, f"::switches::chosen({self.add(tokens, 'dropped')}) ? void() : void((")
            self.expression(tokens)
            self.insert(tokens[-1].end, "))")
        else:
            self.expression(tokens)

    def expression(self, tokens: Tokens, tested: bool = False) -> None:
        """`tested` says that the value is used as a bool."""
        first = find(tokens, "?", *ASSIGNMENTS)
        bare = tokens[1:] if tokens and tokens[0].text == "!" else tokens
        if not tokens:
            return
        if find(tokens, ",") < len(tokens):
            for part in split(tokens, ","):
                self.expression(part)
        elif first < len(tokens) and tokens[first].text == "?":
            colon, depth = first, 1
            while depth:
                colon += 1
                depth += {"?": 1, ":": -1}.get(tokens[colon].text, 0)
            self.expression(tokens[:first], True)
            self.expression(tokens[first + 1 : colon], tested)
            self.expression(tokens[colon + 1 :], tested)
        elif first < len(tokens):
            self.operands(tokens[:first])
            self.expression(tokens[first + 1 :])
        elif index := find(tokens, ":") % len(tokens):  # a loop over a range
            self.expression(tokens[index + 1 :])
        elif index := last_binary(tokens, "||") or last_binary(tokens, "&&"):
            self.expression(tokens[:index], True)
            self.expression(tokens[index + 1 :], True)
        elif len(bare) == 1 and bare[0].text == "()":
            self.expression(bare[0].inside, tested or bare is not tokens)
        elif len(tokens) == 1 and tokens[0].text in ("true", "false"):
            self.operands(tokens)
        elif "conditions" in self.kinds and (tested or bare is not tokens or last_binary(tokens, "==", "!=", *RELATIONS)):
            self.insert(tokens[0].start, f"::switches::test({self.add(tokens, 'true', 'false')}, bool(")
            self.comparison(tokens)
            self.insert(tokens[-1].end, "))")
        else:
            self.comparison(tokens)

    def comparison(self, tokens: Tokens) -> None:
        index = last_binary(tokens, "==", "!=") or last_binary(tokens, *RELATIONS)
        if not index:
            self.sum(tokens)
            return
        operator = tokens[index]
        moves = operator.text in RELATIONS and "conditions" in self.kinds
        if moves:
            function, other = RELATIONS[operator.text]
            self.insert(tokens[0].start, f"::switches::{function}({self.add(tokens, other)}, ")
            self.edits.append((operator.start, operator.end, ","))
        self.sum(tokens[:index])
        self.sum(tokens[index + 1 :])
        if moves:
            self.insert(tokens[-1].end, ")")

    def sum(self, tokens: Tokens) -> None:
        index = last_binary(tokens, "+", "-", "|")
        term = tokens[index + 1 :]
        if not index or "values" not in self.kinds or last_binary(term, "<<", ">>") or term[0].text[0] in "\"'0123456789":
            self.operands(tokens)
            return
        self.sum(tokens[:index])
        self.insert(term[0].start, f"::switches::term({self.add(tokens[index:], 'dropped')}, ")
        self.operands(term)
        self.insert(term[-1].end, ")")

    def operands(self, tokens: Tokens) -> None:
        for index, token in enumerate(tokens):
            arguments = index + find(tokens[index:], "()")
            if index and is_block(tokens[index - 1], token):
                self.statements(token.inside)
            elif token.text in ("()", "{}", "[]"):
                self.expression(token.inside)
            elif token.text in ("min", "max") and index > 1 and tokens[index - 2].text == "std" and "conditions" in self.kinds:
                number = self.add(tokens[index - 2 : arguments + 1], "max" if token.text == "min" else "min")
                self.edits.append((tokens[index - 2].start, tokens[index - 2].end, "::switches"))
                self.insert(tokens[arguments].start + 1, f"{number}, ")
            elif "values" in self.kinds and (token.text in ("true", "false") or token.text.isdigit()):
                other = {"true": "false", "false": "true"}.get(token.text) or str(int(token.text) + 1)
                choice = f"(::switches::chosen({self.add([token], other)}) ? {other} : {token.text})"
                self.edits.append((token.start, token.end, choice))
