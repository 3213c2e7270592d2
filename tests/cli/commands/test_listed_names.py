"""Every name that `list` prints can be given to `inspect` and `break`."""

import json
import re

from support import OwnNodesTest, Typed, main

NAMES = [
    b"\xac\xed\x00\x05t\x00\x08order:42",
    b"\xff" * 1024,
    b"back\\slash",
    b"looks \\x00 escaped",
    b"mixed \\x00 \x00 <U+00A0> \\X41",
    "no\u00a0break \U000e0001".encode(),
    b"line\nfeed",
    b" outer spaces ",
    b"--now",
    b"db1:order",
    b"[a,b]",
    b"[]",
    b"list",
]


class ListedNames(OwnNodesTest):
    count = 1

    def store(self, *names: bytes) -> None:
        for name in names:
            self.cluster.nodes[0].command("SET", b"lock:" + name, "a" * 32, "PX", 3_600_000)

    def exists(self, name: bytes) -> bool:
        return bool(self.cluster.nodes[0].command("EXISTS", b"lock:" + name))

    def listed(self) -> list[str]:
        return [lock["name"] for lock in json.loads(self.redlock("--json", "list").stdout)["locks"]]

    def in_table(self) -> list[str]:
        """Returns the names as a terminal with 80 columns shows them."""
        talk = Typed(["-q", "--color", "never", "list"], self.env(), columns=80)
        self.addCleanup(talk.close)
        self.assertEqual(talk.wait(), 0)
        return re.findall(r"^  (.+?) +token a+ ", talk.seen, re.MULTILINE)

    def assert_breaks(self, text: str, name: bytes) -> None:
        self.expect(self.redlock("inspect", "--held", "--", text), 0)
        self.assertTrue(self.expect(self.redlock("inspect", "--", text), 0).stdout.replace("\n", "").isprintable())
        self.expect(self.redlock("break", "--yes", "--now", "--", text), 0)
        self.assertFalse(self.exists(name))

    def test_each_name_from_json_and_from_the_table(self) -> None:
        for name in [*NAMES, b"begin:" + b"x" * 99 + b":end", "订单".encode() * 40]:
            for source in (self.listed, self.in_table):
                with self.subTest(name=name[:40], source=source.__name__):
                    self.cluster.nodes[0].command(
                        "EVAL", "for _, key in ipairs(redis.call('keys', 'lock:*')) do redis.call('del', key) end", 0
                    )
                    self.store(name)
                    (text,) = source()
                    self.assert_breaks(text, name)

    def test_all_names_at_once(self) -> None:
        self.store(*NAMES)
        listed = self.listed()
        result = self.expect(self.redlock("--json", "break", "--yes", "--now", "--", *listed), 0)
        self.assertEqual([lock["name"] for lock in json.loads(result.stdout)["breaks"]], listed)
        self.assertEqual(self.listed(), [])

    def test_a_literal_name_comes_first_and_the_binary_one_has_another_spelling(self) -> None:
        self.store(b"a\\x00", b"a\x00")
        other = self.expect(self.redlock("inspect", "--held", "a\\x00"), 0, "a\\x00").stderr.split("'")[-2]
        self.assert_breaks(other, b"a\x00")
        self.store(b"a\x00")
        self.assert_breaks("a\\x00", b"a\\x00")
        self.assertTrue(self.exists(b"a\x00"))

    def test_text_that_list_would_not_print_for_a_lock_does_not_select_it(self) -> None:
        self.store(b"dirA", b"loading the orders of the day")
        for text in ("dir\\x41", "loading the orders of…"):
            self.expect(self.redlock("break", "--yes", "--now", text), 1)

    def test_inspect_finds_what_run_makes_of_brackets(self) -> None:
        self.expect(self.redlock("run", "--no-release", "[a]", "--", "true"), 0)
        self.expect(self.redlock("inspect", "--held", "[a]"), 0)
        self.expect(self.redlock("break", "--yes", "--now", "[a]"), 1)

    def test_a_shortened_name_must_be_unambiguous(self) -> None:
        names = [b"x" * 50 + middle + b"x" * 50 for middle in (b"1", b"2")]
        self.store(*names)
        self.expect(self.redlock("break", "--yes", "--now", self.in_table()[0]), 64, *(name.decode() for name in names))
        self.assertTrue(all(map(self.exists, names)))


if __name__ == "__main__":
    main()
