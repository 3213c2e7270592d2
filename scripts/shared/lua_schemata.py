"""Rewrites a Lua file so that it contains all of its mutants. The variable `active_mutant` selects one at run time.

Only expressions are parsed. Of statements, it is enough to know the keyword before each expression."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

TRACE_WORD = "lua-mutant"
# Without an active mutant, the server's log gets the number of each mutant that would have made a difference.
PRELUDE = f"""local mutant = {{seen = {{}}, steps = 0}}
function mutant.is(number)
  if not active_mutant and not mutant.seen[number] then
    mutant.seen[number] = true
    redis.log(redis.LOG_WARNING, '{TRACE_WORD} ' .. number)
  end
  return number == active_mutant
end
function mutant.test(to_false, to_true, value)
  if value and mutant.is(to_false) then return false end
  if not value and mutant.is(to_true) then return true end
  return value
end
function mutant.less(number, or_equal, a, b)
  if a == b then return or_equal ~= mutant.is(number) end
  return a < b
end
function mutant.greater(number, or_equal, a, b) return mutant.less(number, or_equal, b, a) end
function mutant.extreme(first, choose, ...)
  local result = choose(...)
  for i = 1, select('#', ...) do
    local others = {{...}}
    table.remove(others, i)
    if choose(unpack(others)) ~= result and mutant.is(first + i - 1) then return choose(unpack(others)) end
  end
  return result
end
function mutant.step()
  mutant.steps = mutant.steps + 1
  if mutant.steps > 20000 then error('attempt to loop for ever') end
end
"""

TOKEN = re.compile(r"--.*|'(?:\\.|[^'\\])*'|\d+(?:\.\d+)?|\w+|[=~<>]=|\.\.\.?|\S")
KEYWORDS = set("break do else elseif end for function if in local repeat return then until while = , ;".split())
LEVELS = (("or",), ("and",), ("<", "<=", ">", ">=", "==", "~="), ("..",), ("+", "-"), ("*", "/", "%", "^"))
MOVED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}


@dataclass(frozen=True)
class Mutation:
    number: int
    file: str
    line: int
    name: str  # "FUNCTION: EXPRESSION -> CHANGE", and " #2" for the second one with that text


@dataclass
class Expression:
    kind: str  # an operator, or: literal, variable, call, brackets
    start: int
    end: int
    parts: list[Expression] = field(default_factory=list)


class LuaSchema:
    def __init__(self, file: str, source: str, numbers: Iterator[int]) -> None:
        self.file, self.source, self.numbers = file, source, numbers
        self.mutations: list[Mutation] = []
        self.names: Counter[str] = Counter()
        self.tokens = [token for token in TOKEN.finditer(source) if not token[0].startswith("--")]
        self.at = 0
        self.text = self.splice(0, len(source), list(self.statements()))

    def peek(self) -> str:
        return self.tokens[self.at][0] if self.at < len(self.tokens) else ""

    def take(self) -> re.Match[str]:
        self.at += 1
        return self.tokens[self.at - 1]

    def expression(self, level: int = 0) -> Expression:
        if level == len(LEVELS):
            return self.operand()
        left = self.expression(level + 1)
        while self.peek() in LEVELS[level]:
            operator, right = self.take()[0], self.expression(level + 1)
            left = Expression(operator, left.start, right.end, [left, right])
        return left

    def enclosed(self, kind: str, start: int, before: list[Expression]) -> Expression:
        parts = list(before)
        while self.peek() not in (")", "]", "}"):
            parts.append(self.expression())
            if self.peek() in (",", "="):
                self.take()
        return Expression(kind, start, self.take().end(), parts)

    def operand(self) -> Expression:
        first = self.take()
        if first[0] in ("not", "-", "#"):
            inner = self.operand()
            return Expression(first[0], first.start(), inner.end, [inner])
        if first[0] == "{":
            return self.enclosed("literal", first.start(), [])
        if re.match(r"['\d]|(nil|true|false|\.\.\.)$", first[0]):
            return Expression("literal", *first.span())
        if first[0] != "(" and (first[0] in KEYWORDS or not first[0].isidentifier()):
            raise ValueError(
                f"{self.file}:{self.line(first.start())}: an expression that starts with {first[0]} is not supported"
            )
        found = self.enclosed("brackets", first.start(), []) if first[0] == "(" else Expression("variable", *first.span())
        while self.peek() in (".", ":", "(", "["):
            opening = self.take()[0]
            if opening in ".:":
                found = Expression("variable", found.start, self.take().end(), [found])
            else:
                found = self.enclosed("call" if opening == "(" else "variable", found.start, [found])
        return found

    def statements(self) -> Iterator[tuple[int, int, str]]:
        """Yields the places to replace, each with its new text."""
        while self.peek():
            before = self.tokens[self.at - 1][0] if self.at else ""
            if self.peek() in KEYWORDS:
                if (keyword := self.take())[0] == "do":
                    yield *keyword.span(), "do mutant.step();"
                continue
            found = self.expression()
            text = self.rewrite(found, "test" if before in ("if", "elseif", "while", "until") else "value")
            if found.kind == "call" and before not in ("if", "elseif", "while", "until", "=", ",", "return", "in", "function"):
                text = f"if not mutant.is({self.add(found, 'dropped')}) then {text} end"
            yield found.start, found.end, text

    def rewrite(self, found: Expression, use: str) -> str:
        """`use` is test for a condition, last for the b of `a and b`, choice for that of `a and b or c`, or else value."""
        uses = ["value"] * len(found.parts)
        if found.kind == "brackets":
            uses = [use]
        elif found.kind == "not":
            uses = ["test"]
        elif found.kind == "and":
            uses = ["test", "last" if use == "value" else use]
        elif found.kind == "or":
            chooses = [use != "test" and part.kind in ("and", "or") for part in found.parts]
            uses = ["choice" if chooses[0] else "test", "test" if use == "choice" and not chooses[1] else use]
        texts = [self.rewrite(part, part_use) for part, part_use in zip(found.parts, uses)]
        text = self.splice(found.start, found.end, [(part.start, part.end, new) for part, new in zip(found.parts, texts)])
        if found.kind in MOVED:
            function, or_equal = "less" if "<" in found.kind else "greater", str("=" in found.kind).lower()
            text = f"mutant.{function}({self.add(found, MOVED[found.kind])}, {or_equal}, ({texts[0]}), ({texts[1]}))"
        elif found.kind == "call" and texts[0] in ("math.min", "math.max"):
            numbers = [self.add(found, f"without {self.words(part)}") for part in found.parts[1:]]
            text = f"mutant.extreme({numbers[0]}, {', '.join(texts)})"
        is_tested = found.kind in ("variable", "call") and use in ("test", "last")
        if found.kind in LEVELS[2] or is_tested:
            text = f"mutant.test({self.add(found, 'false')}, {self.add(found, 'true')}, ({text}))"
        return text

    def splice(self, start: int, end: int, places: list[tuple[int, int, str]]) -> str:
        text = ""
        for begin, stop, new in places:
            text, start = text + self.source[start:begin] + new, stop
        return text + self.source[start:end]

    def line(self, offset: int) -> int:
        return self.source.count("\n", 0, offset) + 1

    def words(self, found: Expression) -> str:
        return re.sub(r"\n\s*", " ", self.source[found.start : found.end])

    def add(self, found: Expression, change: str) -> int:
        name = f"{self.words(found)} -> {change}"
        self.names[name] += 1
        name += f" #{self.names[name]}" if self.names[name] > 1 else ""
        self.mutations.append(Mutation(next(self.numbers), self.file, self.line(found.start), name))
        return self.mutations[-1].number
