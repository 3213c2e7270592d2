"""Locks that are hashes or sorted sets, and scripts on several keys, through two agents."""

import support
from agent_client import HASH_RELEASE, HASH_TAKE, AgentTest, Refusal, take, transaction

# The owner and a flag, with the lock's end by the server's clock as their score, as with Symfony.
SET_TAKE = """local time = redis.call('time')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('zremrangebyscore', KEYS[1], '-inf', now)
if not redis.call('zscore', KEYS[1], ARGV[1]) and redis.call('zcard', KEYS[1]) > 0 then return 0 end
redis.call('zadd', KEYS[1], now + ARGV[2], ARGV[1], now + ARGV[2], 'writer')
return redis.call('pexpireat', KEYS[1], redis.call('zrevrange', KEYS[1], 0, 0, 'withscores')[2])"""
FIRST_FREE = """for i, holder in ipairs(redis.call('mget', unpack(KEYS))) do
  if not holder then redis.call('set', KEYS[i], ARGV[1], 'PX', 25000) return i end
end
return 0"""


class Scripts(AgentTest):
    def test_hash_counts_its_owner_and_a_repeated_release_counts_once(self) -> None:
        one, other = self.two_agents()
        for client in (one, other):
            self.assertIsNone(client.ask("EVAL", HASH_TAKE, "1", self.name, "me", "25000"))
        self.assertEqual(one.ask("HGETALL", self.name), ["me", "2"])
        self.assertIsNone(other.ask("EVAL", HASH_RELEASE, "2", self.name, "latch-0", "you"))
        for client in (one, other):
            self.assertEqual(client.ask("EVAL", HASH_RELEASE, "2", self.name, "latch-1", "me"), 0)
        self.expect(self.redlock("run", "--try", self.name, "--", "true"), 75)
        self.assertEqual(other.ask("EVAL", HASH_RELEASE, "2", self.name, "latch-2", "me"), 1)
        self.assertIsNone(one.ask("EVAL", HASH_TAKE, "1", self.name, "you", "25000"))
        self.assertEqual(one.ask("EVAL", HASH_RELEASE, "2", self.name, "latch-2", "me"), 1)
        self.assertEqual(other.ask("HGETALL", self.name), ["you", "1"])

    def test_client_that_waits_for_a_hash_is_told_its_ttl(self) -> None:
        one, other = self.two_agents()
        self.assertIsNone(one.ask("EVAL", HASH_TAKE, "1", self.name, "me", "25000"))
        self.assertIn(other.ask("EVAL", HASH_TAKE, "1", self.name, "you", "25000"), range(1001, 25_100))
        self.assertGreater(other.ask("PTTL", self.name), 1000)
        self.take("of-the-library")
        self.assertIn(other.ask("EVAL", HASH_TAKE, "1", "of-the-library", "you", "25000"), range(1001, 30_001))

    def test_second_owner_is_refused(self) -> None:
        one, other = self.two_agents()
        for words in (("HSET", "hash", "me", "1"), ("ZADD", "set", "1", "me")):
            self.assertEqual(transaction(one, words, ("EXPIRE", words[1], "25")), [1, 1])
        self.assertRegex(other.ask("HSET", "hash", "you", "1").text, "^ERR .*'hash'.*owners")
        self.assertRegex(other.ask("ZADD", "set", "1", "you").text, "^ERR .*'set'.*owners")
        self.assertEqual([one.ask("HKEYS", "hash"), one.ask("ZRANGE", "set", "0", "-1")], [["me"], ["me"]])

    def test_one_of_two_racing_scripts_wins(self) -> None:
        one, other = self.two_agents()
        for kind, script, won in (("hash", HASH_TAKE, None), ("set", SET_TAKE, 1)):
            for turn in range(20):
                one.send("EVAL", script, "1", f"{kind}-{turn}", "me", "25000")
                other.send("EVAL", script, "1", f"{kind}-{turn}", "you", "25000")
                answers = [one.read(), other.read()]
                self.assertFalse([answer for answer in answers if isinstance(answer, Refusal)])
                self.assertLessEqual(answers.count(won), 1, kind)

    def test_sorted_set_is_extended_and_ends(self) -> None:
        one, other = self.two_agents()
        self.assertEqual(one.ask("EVAL", SET_TAKE, "1", self.name, "me", "30000"), 1)
        self.assertEqual(other.ask("EVAL", SET_TAKE, "1", self.name, "you", "25000"), 0)
        self.assertGreater(other.ask("PTTL", self.name), 10_000)
        self.assertEqual(other.ask("EVAL", SET_TAKE, "1", self.name, "me", "500"), 1)
        support.eventually(lambda: one.ask("EVAL", SET_TAKE, "1", self.name, "you", "25000") == 1, "the lock ends")
        self.assertEqual(other.ask("ZREM", self.name, "you", "writer"), 2)
        self.assertEqual(one.ask("EXISTS", self.name), 0)

    def test_clock_of_an_agent_removes_no_owner(self) -> None:
        one, other = self.two_agents()
        long_ago = "redis.call('zadd', KEYS[1], 1, 'me') return redis.call('pexpire', KEYS[1], 25000)"
        self.assertEqual(one.ask("EVAL", long_ago, "1", self.name), 1)
        self.assertEqual(other.ask("EVAL", SET_TAKE, "1", self.name, "you", "25000"), 0)
        self.assertEqual(other.ask("ZREMRANGEBYSCORE", self.name, "-inf", "1"), 1)

    def test_probe_for_time_leaves_a_lock_alone(self) -> None:
        one, other = self.two_agents()
        self.assertEqual(take(one, self.name), "OK")
        probe = "redis.call('time') redis.call('set', KEYS[1], '1', 'PX', 1) return 1"
        self.assertEqual([other.ask("EVAL", probe, "1", self.name), other.ask("GET", self.name)], [1, "me"])

    def test_plain_set_neither_shortens_a_lock_nor_comes_with_a_take(self) -> None:
        one, other = self.two_agents()
        self.assertEqual([take(one, self.name, ttl=10_000), other.ask("PSETEX", self.name, "30000", "me")], ["OK", "OK"])
        self.assertIn("from its holder", other.ask("PSETEX", self.name, "1000", "you").text)
        both = ("MSET", "beside", "you", self.name, "you"), ("EXPIRE", "beside", "30"), ("EXPIRE", self.name, "30")
        self.assert_mentions(transaction(other, *both).text, "ERR", "beside")
        self.assertEqual(one.ask("MGET", self.name, "beside"), ["me", None])
        self.assertGreater(one.ask("PTTL", self.name), 11_000)

    def test_several_keys_are_taken_together_or_not_at_all(self) -> None:
        one, other = self.two_agents()
        script = """if redis.call('msetnx', KEYS[1], ARGV[1], KEYS[2], ARGV[1]) == 0 then return 0 end
            return redis.call('expire', KEYS[1], 25) + redis.call('expire', KEYS[2], 25)"""
        self.assertEqual(one.ask("EVAL", script, "2", "m1", "m2", "mine"), 2)
        self.assertEqual(other.ask("EVAL", script, "2", "m3", "m2", "you"), 0)
        self.assertEqual(
            [other.ask("MGET", "m1", "m2", "m3"), other.ask("GETRANGE", "m1", "1", "2")], [["mine", "mine", None], "in"]
        )

    def test_select_ends_with_its_script(self) -> None:
        one, other = self.two_agents()
        script = "redis.call('select', 3) return redis.call('set', KEYS[1], 'me', 'NX', 'PX', 25000)"
        self.assertEqual([one.ask("EVAL", script, "1", self.name), one.ask("GET", self.name)], ["OK", None])
        self.assertEqual([other.ask("SELECT", "3"), other.ask("GET", self.name)], ["OK", "me"])

    def test_pcall_hides_no_refused_write(self) -> None:
        one, other = self.two_agents()
        script = "redis.pcall(ARGV[1], 'server', 'x') return redis.call('set', KEYS[1], 'me', 'NX', 'PX', 25000)"
        self.assertIn("stores only locks", one.ask("EVAL", script, "1", self.name, "sadd").text)
        self.assertEqual(other.ask("EVAL", script, "1", self.name, "info"), "OK")

    def test_no_place_is_given_twice(self) -> None:
        """As with the funnel of Laravel."""
        clients = [self.connect(port) for port in [self.agent()[1], self.agent()[1]] * 3]
        for turn in range(5):
            places = [f"place-{turn}-{number}" for number in (1, 2, 3)]
            for number, client in enumerate(clients):
                client.send("EVAL", FIRST_FREE, "3", *places, str(number))
            won = [(place, str(number)) for number, client in enumerate(clients) if (place := client.read()) != 0]
            self.assertTrue(won)
            holders = clients[0].ask("MGET", *places)
            self.assertEqual(sorted(won), [(place, holder) for place, holder in enumerate(holders, 1) if holder])


if __name__ == "__main__":
    support.main()
