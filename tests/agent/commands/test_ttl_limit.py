"""No lock outlasts the quarantine: the agent permits a TTL of exactly max_ttl, and refuses a longer or missing one."""

import time
from collections.abc import Callable, Sequence
from typing import Any

import support
from agent_client import EXTEND, HASH_TAKE, AgentTest, Client, LargerMaxTtlTest, Refusal, take, transaction

LINES, PERIOD = 3, 10  # the log has so many lines of each kind in so many seconds
# Sets the expiry by the agent's clock, as Symfony does.
EXPIRE_AT = """local time = redis.call('time')
redis.call('zadd', KEYS[1], 1, 'me')
return redis.call('pexpireat', KEYS[1], time[1] * 1000 + math.floor(time[2] / 1000) + ARGV[1])"""

# KEY is the lock. SECONDS+n and MS+n are Unix times, n seconds from now.
PERMITTED_TAKES = (
    "SET KEY me NX PX 30000; SET KEY me NX EX 30; SET KEY me NX PXAT MS+30; SET KEY me NX EXAT SECONDS+30;"
    "SET KEY me PX 30000; SETEX KEY 30 me; PSETEX KEY 30000 me"
)
PERMITTED_EXTENSIONS = (
    "PEXPIRE KEY 30000; EXPIRE KEY 30; EXPIRE KEY 30 GT; PEXPIREAT KEY MS+30; EXPIREAT KEY SECONDS+30;"
    "SET KEY me XX PX 30000; SET KEY me IFEQ me EX 30; SETEX KEY 30 me"
)
TAKES_WITHOUT_TTL = (
    "SET KEY me NX; SET KEY me; SET KEY me NX KEEPTTL; SETNX KEY me; GETSET KEY me; MSET KEY me; MSETNX KEY me;"
    "HSET KEY me 1; HMSET KEY me 1; HSETNX KEY me 1; HINCRBY KEY me 1; ZADD KEY 1 me"
)
TAKES_ABOVE_THE_LIMIT = (
    "SET KEY me NX PX 30001; SET KEY me NX EX 31; SET KEY me NX PXAT MS+300; SET KEY me NX EXAT SECONDS+300;"
    "SET KEY me PX 30001; SETEX KEY 31 me; PSETEX KEY 30001 me"
)
REFUSED_EXTENSIONS = (
    "PEXPIRE KEY 30001; EXPIRE KEY 31; EXPIRE KEY 31 GT; PEXPIREAT KEY MS+300; EXPIREAT KEY SECONDS+300; PERSIST KEY;"
    "SET KEY new XX PX 30001; SET KEY new XX; SET KEY new IFEQ me EX 31; SETEX KEY 31 new; GETSET KEY new; MSET KEY new"
)


def words_of(line: str, key: str) -> list[str]:
    def expand(word: str) -> str:
        unit, _, seconds = word.partition("+")
        if seconds:
            return str(int((time.time() + int(seconds)) * {"SECONDS": 1, "MS": 1000}[unit]))
        return key if word == "KEY" else word

    return [expand(word) for word in line.split()]


def directly(client: Client, words: Sequence[str]) -> Any:
    return client.ask(*words)


def in_a_script(client: Client, words: Sequence[str]) -> Any:
    return client.ask("EVAL", "return redis.call(unpack(ARGV))", "1", words[1], *words)


def under_pcall(client: Client, words: Sequence[str]) -> Any:
    """The script ignores the result, so it would report a lock that it does not hold."""
    return client.ask("EVAL", "redis.pcall(unpack(ARGV)) return 1", "1", words[1], *words)


ROUTES: tuple[Callable[[Client, Sequence[str]], Any], ...] = (directly, transaction, in_a_script, under_pcall)


class LimitTest(AgentTest):
    def assert_refused(self, reply: object, limit: str = "30s") -> None:
        assert isinstance(reply, Refusal), reply
        self.assertEqual(reply.text.split()[0], "MAXTTL", reply)
        self.assert_mentions(reply.text, limit, "TTL", "max_ttl", "quarantine")
        self.assertRegex(reply.text, "shorter TTL|set a TTL")

    def expiry(self, name: str) -> float:
        """Returns a time, on the monotonic clock, that is no earlier than the expiry on a majority of the nodes."""
        ttls = sorted(node.command("PTTL", "lock:" + name) for node in self.cluster.nodes)
        return time.monotonic() + ttls[self.count // 2] / 1000


class Permitted(LimitTest):
    def check(self, lines: str, is_held: bool) -> None:
        one, other = self.two_agents()
        for line in lines.split(";"):
            for route in ROUTES:
                with self.subTest(line, route=route.__name__):
                    name = f"{self.name} {route.__name__} {line}"
                    if is_held:
                        self.assertEqual(take(one, name, ttl=10_000), "OK")
                    began = time.monotonic()
                    self.assertIn(route(one, words_of(line, name)), ("OK", 1, ["OK"], [1]))
                    rounding = 1 if "SECONDS" in line else 0
                    self.assertGreater(self.expiry(name), began + 30 - rounding)
                    self.assertEqual(other.ask("GET", name), "me")

    def test_acquisitions_for_exactly_max_ttl(self) -> None:
        self.check(PERMITTED_TAKES, is_held=False)

    def test_extensions_to_exactly_max_ttl(self) -> None:
        self.check(PERMITTED_EXTENSIONS, is_held=True)

    def test_scripts_of_lock_libraries(self) -> None:
        one, other = self.two_agents()
        self.assertEqual(take(one, "string", ttl=30_000), "OK")
        for client in (one, other, one):
            self.assertEqual(client.ask("EVAL", EXTEND, "1", "string", "me", "30000"), 1)
            self.assertIsNone(client.ask("EVAL", HASH_TAKE, "1", "hash", "me", "30000"))
            self.assertEqual(client.ask("EVAL", EXPIRE_AT, "1", "set", "30000"), 1)

    def test_the_margin_does_not_count_when_a_fresh_lock_gets_a_new_value(self) -> None:
        one, other = self.two_agents()
        self.assertEqual(take(one, self.name, ttl=30_000), "OK")
        for turn, client in enumerate((one, other) * 5):
            self.assertEqual(client.ask("SET", self.name, f"set-{turn}", "EX", "30"), "OK")
            self.assertEqual(client.ask("SET", self.name, f"kept-{turn}", "XX", "KEEPTTL"), "OK")

    def test_the_ttl_may_follow_in_the_same_transaction(self) -> None:
        client = self.connect(self.agent()[1])
        for line in TAKES_WITHOUT_TTL.split(";"):
            with self.subTest(line):
                self.assertEqual(transaction(client, words_of(line, line), ("EXPIRE", line, "30"))[1], 1)
                self.assertIsNone(take(client, line, "you"))

    def test_own_commands(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertIsInstance(client.ask("REDLOCK.ACQUIRE", "acquired", "30000"), str)
        support.eventually(lambda: client.ask("REDLOCK.REQUEST", "requested", "id", "30000")[0] == "held", "it is granted")

    def test_a_counter_is_no_lock(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertGreater(client.ask("INCR", self.name), 0)
        self.assertEqual(client.ask("EXPIRE", self.name, "3600"), 1)

    def test_no_index_of_long_locks_is_written(self) -> None:
        """A lock of exactly max_ttl is stored for a little longer than that."""
        agent, port = self.agent()
        monitors = [self.connect(node.port) for node in self.cluster.nodes]
        self.assertEqual([monitor.ask("MONITOR") for monitor in monitors], ["OK"] * self.count)
        client = self.connect(port)
        self.assertEqual(take(client, self.name, ttl=30_000), "OK")
        self.cluster.held_everywhere(self.name)
        self.assertEqual([client.ask("PEXPIRE", self.name, "30000"), client.ask("DEL", self.name)], [1, 1])
        self.end(agent)
        for node, monitor in zip(self.cluster.nodes, monitors):
            node.command("ECHO", "the end")
            commands = monitor.bytes_until(b'"the end"').decode()
            self.assertIn(f"lock:{self.name}", commands)
            self.assertNotRegex(commands, r'"redlock:(index1:\d+|long1:\d+|agent)"')


class Refused(LimitTest):
    def test_acquisitions_store_nothing(self) -> None:
        client = self.connect(self.agent()[1])
        for line in f"{TAKES_WITHOUT_TTL};{TAKES_ABOVE_THE_LIMIT}".split(";"):
            for route in ROUTES:
                with self.subTest(line, route=route.__name__):
                    self.assert_refused(route(client, words_of(line, self.name)))
                    self.assertEqual(self.cluster.owners(self.name), [None] * self.count)
        self.assertEqual(take(client, self.name), "OK")

    def test_extensions_leave_the_lock_intact(self) -> None:
        one, other = self.two_agents()
        for line in REFUSED_EXTENSIONS.split(";"):
            with self.subTest(line):
                began = time.monotonic()
                self.assertEqual(take(one, line, ttl=20_000), "OK")
                token, expiry = self.cluster.held_everywhere(line), self.expiry(line)
                for client in (one, other):
                    for route in ROUTES:
                        self.assert_refused(route(client, words_of(line, line)))
                self.assert_held(line, token)
                self.assertTrue(began + 20 < self.expiry(line) < expiry + 5)
                self.assertEqual([other.ask("GET", line), take(other, line, "you")], ["me", None])
                self.assertEqual(one.ask("EVAL", EXTEND, "1", line, "me", "30000"), 1)

    def test_getex_is_not_a_way_around_the_limit(self) -> None:
        """The agent does not have this command."""
        client = self.connect(self.agent()[1])
        self.assertEqual(take(client, self.name), "OK")
        for route in ROUTES:
            self.assertIsInstance(route(client, ("GETEX", self.name, "PERSIST")), Refusal, route.__name__)
        self.assertIn(client.ask("TTL", self.name), range(1, 26))

    def test_scripts_of_lock_libraries(self) -> None:
        client = self.connect(self.agent()[1])
        self.assert_refused(client.ask("EVAL", HASH_TAKE, "1", "hash", "me", "30001"))
        self.assert_refused(client.ask("EVAL", EXPIRE_AT, "1", "set", "30001"))
        self.assertEqual(client.ask("EXISTS", "hash", "set"), 0)
        self.assertIsNone(client.ask("EVAL", HASH_TAKE, "1", "hash", "me", "30000"))
        self.assert_refused(client.ask("EVAL", HASH_TAKE, "1", "hash", "me", "30001"))
        self.assertEqual(client.ask("HGETALL", "hash"), ["me", "1"])

    def test_the_rest_of_a_transaction_has_no_effect(self) -> None:
        port = self.agent()[1]
        client, listener = self.connect(port), self.listener(port, "news")
        for words in (("SET", "free", "me", "NX", "EX", "25"), ("PUBLISH", "news", "refused")):
            self.assert_refused(transaction(client, words, ("SET", self.name, "me", "NX", "EX", "31")))
        self.assertEqual(client.ask("MGET", "free", self.name), [None, None])
        client.ask("PUBLISH", "news", "later")
        self.assertEqual(listener.read(), ["message", "news", "later"])

    def test_own_commands(self) -> None:
        client = self.connect(self.agent()[1])
        for options in ((), ("FENCE",), ("SHARED",), ("PERMITS", "2"), ("AND", "second")):
            with self.subTest(options):
                self.assert_refused(client.ask("REDLOCK.ACQUIRE", self.name, "30001", *options))
                self.assert_refused(client.ask("REDLOCK.REQUEST", self.name, "id", "30001", *options))
                self.assert_refused(client.ask("REDLOCK.REQUEST", self.name, "id", "30001", "RESUME", "", *options))
        self.assertEqual(client.ask("EXISTS", self.name, "second"), 0)

    def test_the_log_says_it_at_a_limited_rate(self) -> None:
        """Some libraries hide every error. Their other errors must not use up the lines."""
        agent, port = self.agent()
        client, began = self.connect(port), time.monotonic()
        for _ in range(200):
            self.assertIsInstance(client.ask("SADD", "set", "me"), Refusal)
        for _ in range(200):
            self.assert_refused(take(client, self.name, ttl=300_000))
        agent.terminate()
        assert agent.stderr is not None
        lines = [line for line in agent.stderr if "MAXTTL" in line]
        periods = 1 + int(time.monotonic() - began) // PERIOD
        self.assertIn(len(lines), range(1, LINES * periods + 1), lines)
        self.assert_mentions(lines[0], self.name, "5m", "30s", "max_ttl", "quarantine")


class ThreeNodes(support.OwnNodesTest, LimitTest):
    count = 3

    def test_a_lock_of_max_ttl_is_not_granted_twice_when_every_node_restarts_empty(self) -> None:
        agent, port = self.agent()
        holder, rival = self.connect(port), self.connect(self.agent()[1])
        self.assertEqual(holder.ask("EXISTS", self.name), 0)  # so that connecting takes none of the lock's time
        began = time.monotonic()
        self.assertEqual(take(holder, self.name, ttl=30_000), "OK")
        agent.kill()  # or it could restore the lock
        for step in (support.Node.kill, support.Node.start):
            for node in self.cluster.nodes:
                step(node)
        self.assertEqual(self.cluster.owners(self.name), [None] * self.count)
        support.eventually(lambda: take(rival, self.name, "rival") == "OK", "the quarantine ends")
        self.assertGreater(time.monotonic(), began + 30)


class OneNode(ThreeNodes):
    count = 1


class Settling(support.OwnNodesTest, LimitTest):
    count = 3

    def test_a_refused_extension_is_not_applied_later(self) -> None:
        """The agent applies other extensions although it answers NOQUORUM."""
        client = self.connect(self.agent()[1])
        self.assertEqual(take(client, self.name, ttl=20_000), "OK")
        self.cluster.held_everywhere(self.name)
        for node in self.cluster.nodes:
            node.command("SET", "redlock:settling", "1", "PX", "30000")
        for words in (("EVAL", EXTEND, "1", self.name, "me", "3600000"), ("PERSIST", self.name)):
            self.assertIsInstance(client.ask(*words), Refusal)
        for node in self.cluster.nodes:
            node.command("DEL", "redlock:settling")
        support.eventually(lambda: client.ask("GET", self.name) == "me", "the nodes vote again")
        self.assertIn(client.ask("TTL", self.name), range(1, 21))


class LargerMaxTtl(LargerMaxTtlTest, LimitTest):
    count = 3
    max_ttl = "5m"

    def test_the_limit_is_that_of_the_deployment(self) -> None:
        client, began = self.connect(self.agent()[1]), time.monotonic()
        self.assertEqual(take(client, self.name, ttl=300_000), "OK")
        self.assertGreater(self.expiry(self.name), began + 300)
        self.assertIsInstance(client.ask("REDLOCK.ACQUIRE", "acquired", "300000"), str)
        self.assert_refused(take(client, "longer", ttl=300_001), limit="5m")
        self.assert_refused(client.ask("SETNX", "endless", "me"), limit="5m")

    def test_an_agent_cannot_raise_the_limit_by_itself(self) -> None:
        client = self.connect(self.agent("--max-ttl", "1h")[1])
        self.assertIsInstance(take(client, self.name, ttl=3_600_000), Refusal)
        self.assertIsNone(self.cluster.holder(self.name))


if __name__ == "__main__":
    support.main()
