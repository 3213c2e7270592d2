"""Each mutant of scripts/conditions makes exactly the change that its name says."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import trials
from shared.schemata import KINDS, Schema

SOURCE = """
#include <algorithm>
#include <cstdio>

template <class T>
constexpr T limited(T&& value, int limit) {
  return std::min<T>(value, limit);  // a < b
}
static_assert(limited(9, 7) == 7);

int count(int from, int to, bool skips) {
  int total = 10;
  if (from < to || !skips) total += limited(to - from, to);
  return total;
}

constexpr int kOne = 1, kFive = 5;
constexpr bool kYes = true;
int main() {
  std::printf("%d %d", count(kOne, kFive, kYes), count(kFive + kOne, kFive, kYes));
  std::printf(" %d", count(kFive, kFive, kYes));
}
"""
UNCHANGED = "14 10 10"
OUTPUTS = {
    "limited: std::min<T>(value, limit) -> max": "15 10 10",
    "count: 10 -> 11": "15 11 11",
    "count: from < to -> true": "14 9 10",
    "count: from < to -> false": "10 10 10",
    "count: from < to -> <=": UNCHANGED,
    "count: !skips -> true": "14 9 10",
    "count: !skips -> false": UNCHANGED,
    "count: total += limited(to - from, to) -> dropped": "10 10 10",
    "count: - from -> dropped": "15 10 10",
}


class Schemata(unittest.TestCase):
    def test_mutants_change_what_they_say_and_only_those_that_matter_are_traced(self) -> None:
        schema = Schema("example.cpp", SOURCE, list(KINDS))
        numbers = {each.name: each.number for each in schema.mutations if each.function != "main"}
        with tempfile.TemporaryDirectory() as directory:
            program = f"{directory}/example"
            compiler = ["g++", "-std=c++20", "-I", str(Path(__file__).parent), "-o", program, "-x", "c++", "-"]
            subprocess.run(compiler, input=schema.text(), text=True, check=True)

            def output(number: int) -> str:
                return subprocess.check_output(program, env={"CONDITIONS_MUTANT": str(number)}, text=True)

            self.assertEqual(output(0), UNCHANGED)
            self.assertEqual({name: output(number) for name, number in numbers.items()}, OUTPUTS)

            test = trials.Test("example", ["sh", "-c", f'test "$({program})" = "{UNCHANGED}"'], directory, {})
            trials.trace(test)
            self.assertEqual([name for name in numbers if numbers[name] not in test.affected_by], ["count: !skips -> false"])
            survivors = {name for name, number in numbers.items() if trials.survives(number, [test])}
            self.assertEqual(survivors, {name for name, text in OUTPUTS.items() if text == UNCHANGED})

    def test_a_constructor_may_end_in_a_braced_initializer(self) -> None:
        schema = Schema("example.cpp", "A::A(int a) : a_{a} { start(); }\nvoid A::end() { stop(); }", ["statements"])
        self.assertEqual([each.name for each in schema.mutations], ["A: start() -> dropped", "end: stop() -> dropped"])


if __name__ == "__main__":
    unittest.main()
