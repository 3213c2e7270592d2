"""No Redis command changes a lock that the library holds, even if its client knows the lock's token or value."""

import support
from agent_client import EXTEND, HASH_RELEASE, RELEASE, SIGNAL_RELEASE, AgentTest

VALUE = "host-7:8080"
# Every command that writes. KEY is the lock, and OWNER is its token or its value.
COMMANDS = """DEL KEY; UNLINK KEY; GETDEL KEY; DELEX KEY; DELEX KEY IFEQ OWNER; DELEX KEY IFNE other; DELIFEQ KEY OWNER;
EXPIRE KEY 0; EXPIRE KEY 1; PEXPIRE KEY 50; EXPIREAT KEY 1; PEXPIREAT KEY 1; PERSIST KEY;
SET KEY OWNER PX 50; SET KEY OWNER NX PX 50; SET KEY OWNER XX PX 50; SET KEY other XX KEEPTTL; SET KEY OWNER IFEQ OWNER PX 50;
SETNX KEY OWNER; SETEX KEY 30 OWNER; PSETEX KEY 50 OWNER; GETSET KEY OWNER; MSET KEY OWNER; MSETNX KEY OWNER; INCR KEY;
HSET KEY OWNER 1; HMSET KEY OWNER 1; HSETNX KEY OWNER 1; HINCRBY KEY OWNER -1; HDEL KEY OWNER;
ZADD KEY 1 OWNER; ZREM KEY OWNER; ZREMRANGEBYSCORE KEY -inf +inf;
LPUSH KEY OWNER; RPUSH KEY OWNER; LPOP KEY; RPOP KEY; BLPOP KEY 0.01"""
SCRIPTS = [
    ["EVAL", RELEASE, "1", "KEY", "OWNER"],
    ["EVAL", EXTEND, "1", "KEY", "OWNER", "50"],
    ["EVAL", HASH_RELEASE, "2", "KEY", "latch", "OWNER"],
    ["EVAL", SIGNAL_RELEASE, "2", "KEY", "signal", "OWNER"],
    ["EVAL", "redis.call('del', KEYS[1]) return redis.call('set', KEYS[1], 'other', 'NX', 'PX', 50)", "1", "KEY"],
]


class ForeignLocks(AgentTest):
    def lead(self, name: str) -> str:
        """Takes the lock with a value, as a leader does; returns its token."""
        self.expect(self.redlock(*support.PATIENT, "acquire", "--ttl", "30s", "--value", VALUE, name), 0)
        token = self.cluster.held_everywhere(name)
        support.eventually(lambda: VALUE in self.redlock("leader", name).stdout, "the value is published")
        return token

    def test_get_returns_the_token_of_a_leaders_lock(self) -> None:
        token = self.lead(self.name)
        self.assertEqual(self.connect(self.agent()[1]).ask("GET", self.name), token)

    def test_no_command_changes_a_leaders_lock(self) -> None:
        client = self.connect(self.agent()[1])
        for number, words in enumerate([command.split() for command in COMMANDS.split(";")] + SCRIPTS):
            with self.subTest(words):
                name = f"leader-{number}"
                token = self.lead(name)
                for owner in (VALUE, token):
                    client.ask(*({"KEY": name, "OWNER": owner}.get(word, word) for word in words))
                self.assert_held(name, token)
                for node in self.cluster.nodes:
                    self.assertIn(node.command("PTTL", "lock:" + name), range(5000, 30_001))
                    self.assertEqual(node.command("EXISTS", "redlock:value1:" + token), 0)


if __name__ == "__main__":
    support.main()
