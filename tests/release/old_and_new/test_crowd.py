"""The checks of crowd.py can fail."""

import unittest

from crowd import history_of


class Sections(unittest.TestCase):
    def test_two_holders_are_found(self) -> None:
        for ends in ("out a\nout b\n", "out b\nout a\n"):
            self.assertEqual(history_of("in a old 1\nin b new 2\n" + ends).faults(), ["two holders at once, in 1 of 2 sections"])

    def test_a_token_that_does_not_grow_is_found(self) -> None:
        for fence in (6, 7):
            found = history_of(f"in a old 7\nout a\nin b new {fence}\nout b\n").faults()
            self.assertEqual(found, ["a fencing token did not grow, in 1 of 2 sections"])

    def test_a_command_that_was_ended_is_no_fault(self) -> None:
        history = history_of("in a old 1\nin b new 2\nout b\nin c old 3\nou")
        self.assertEqual((history.faults(), history.hand_overs()), ([], 1))


if __name__ == "__main__":
    unittest.main()
