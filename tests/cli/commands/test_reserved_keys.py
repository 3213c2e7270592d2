"""No prefix and name lead to a key of redlock's own, neither as the lock's key nor as that of its counter or queue."""

import re

from support import ProgramTest, main

from shared import manual

NO_KEYS = {"redlock:lost", "redlock:sha256:"}  # a channel of the agent, and the start of a digest


def keys_in_the_sources() -> set[str]:
    sources = [path for path in (manual.ROOT / "src").rglob("*") if path.suffix in (".h", ".cpp", ".lua")]
    return {
        key for path in sources for key in re.findall(r"(?<![\w:])redlock(?::[a-z]\w*)+:?", path.read_text("utf-8"))
    } - NO_KEYS


class ReservedKeys(ProgramTest):
    count = 1

    def assert_reserved(self, key: str) -> None:
        for split in (0, 3, len("redlock")):
            for command in (["acquire", "--ttl=10s", "--try"], ["break", "--yes", "--now"]):
                with self.subTest(key=key, split=split, command=command):  # kOwnKeyList must have it
                    self.expect(self.redlock("--prefix", key[:split], *command, key[split:]), 64, "reserved")

    def test_every_key_in_the_sources_is_reserved(self) -> None:
        keys = keys_in_the_sources()
        self.assertLessEqual({"redlock:guard", "redlock:fence:"}, keys)
        for key in sorted(keys):
            self.assert_reserved(key)

    def test_no_lock_has_such_a_key_as_its_counter_or_queue(self) -> None:
        keys = {key[at:] for key in keys_in_the_sources() if (at := key.find("redlock:", 1)) > 0}
        self.assertLessEqual({"redlock:floor", "redlock:time"}, keys)
        for key in sorted(keys):
            self.assert_reserved(key)

    def test_the_keys_of_older_agents_are_reserved(self) -> None:
        for key in ("redlock:agent", "redlock:long1:7", "redlock:index1:7"):
            self.assert_reserved(key)

    def test_no_lock_has_the_row_of_a_hashed_key(self) -> None:
        self.assert_reserved("redlock:" + "0a" * 28)

    def test_similar_keys_remain_usable(self) -> None:
        for prefix, name in (("redlock", ":floors"), ("redlock", ":job"), ("lock:", "redlock:floor"), ("", "floor")):
            self.expect(self.redlock("--prefix", prefix, "acquire", "--ttl=10s", "--try", "--fence", name), 0)


if __name__ == "__main__":
    main()
