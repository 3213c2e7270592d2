"""Random commands over three connections and two agents get the answers of one plain Redis, but for KNOWN differences.

REDLOCK_COMMANDS says how many, and REDLOCK_SEED which; a longer run takes 100000.
"""

import os
import random
import sys
import time
from collections import Counter
from typing import Any

import support
from agent_client import EXTEND, HASH_TAKE, RELEASE, Client, LargerMaxTtlTest, Refusal

COMMANDS = int(os.environ.get("REDLOCK_COMMANDS", "4000"))
SEED = int(os.environ.get("REDLOCK_SEED", "1"))
KEYS = ("a", "b", "db1:a")
VALUES = ("me", "you", "", "x" * 300 + "\r\n\0")
TTLS = ("25000", "30000", "3600000")
ROUGHLY = 5000  # ms, by which two answers to PTTL may differ
TAKE = "if redis.call('exists', KEYS[1]) == 0 then return redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2]) end"
TAKE_AGAIN = """local holder = redis.call('get', KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])
return 1"""
TAKE_BOTH = """for _, key in ipairs(KEYS) do if redis.call('exists', key) == 1 then return 0 end end
for _, key in ipairs(KEYS) do redis.call('set', key, ARGV[1], 'PX', ARGV[2]) end
return #KEYS"""
TAKE_FIRST_FREE = """for i, holder in ipairs(redis.call('mget', unpack(KEYS))) do
  if not holder then redis.call('set', KEYS[i], ARGV[1], 'PX', ARGV[2]) return i end
end"""
# The time left is omitted, because is_same() tolerates no difference in a short one.
TAKE_HASH = HASH_TAKE.replace("redis.call('pttl', KEYS[1])", "0")
SCORES = ("1", "-2.5", "1700000000000", "inf")
LIMITS = ("-inf", "1", "(1", "+inf")
MAY_LEAVE_NO_TTL = {"SET", "SETNX", "GETSET", "MSET", "MSETNX", "PERSIST", "HSET", "HMSET", "HSETNX", "HINCRBY", "ZADD"}
SCRATCH = "9"  # the database of Redis in which refused commands are tried
WRONG = (("SET", "a", "me", "NX", "XX"), ("SET", "a", "me", "PX", "0"), ("PEXPIRE", "a", "soon"), ("GET",), ("EXEC",))

# What the agent refuses on purpose. Such a command changes nothing.
REFUSALS = (
    "overwrite",
    "different ways",
    "change concurrently",
    "several owners",
)
CAME_AND_WENT = "WATCH misses a lock that was taken and has ended since"
SAME_SCORE = "WATCH also counts a ZADD that keeps the score"
NO_TTL = "a key would be left without a TTL"
KNOWN = {*REFUSALS, NO_TTL, CAME_AND_WENT, SAME_SCORE}

Words = tuple[str, ...]


class Commands:
    def __init__(self) -> None:
        self.chance = random.Random(SEED)
        self._bounds = 0

    def bound(self) -> str:
        """A TTL that is far from that of any key, so that GT and LT do not depend on the time."""
        self._bounds += 1
        return str(50_000 + 20_000 * (self._bounds * 157 % 401))

    def on(self, key: str) -> Words:
        pick = self.chance.choice
        value, ttl, other = pick(VALUES), pick(TTLS), pick(KEYS)
        end = pick([("PX", ttl), ("PX", ttl), ("EX", ttl[:-3]), ("KEEPTTL",), ()])
        choices: list[Words] = [
            ("SET", key, value, "NX", *end),
            ("SET", key, value, *pick([("NX",), ("XX",), ("XX",), ()]), *end, *pick([(), ("GET",)])),
            pick([("SETNX", key, value), ("GETSET", key, value), ("PSETEX", key, ttl, value)]),
            (pick(["GET", "GET", "GETDEL", "STRLEN", "TYPE"]), key),
            (pick(["DEL", "UNLINK", "EXISTS"]), key, *pick([(), (other,)])),
            ("PEXPIRE", key, pick([ttl, ttl, "0", "-1"]), *pick([(), (), ("NX",), ("XX",)])),
            ("PEXPIRE", key, self.bound(), pick(["GT", "LT"])),
            (pick(["PERSIST", "PTTL", "PTTL"]), key),
            ("EVAL", pick([RELEASE, EXTEND, TAKE, TAKE_AGAIN]), "1", key, value, ttl),
            ("EVAL", *pick([(RELEASE, "1", key), (TAKE_BOTH, "2", key, other)]), value, ttl),
        ]
        return pick(choices) if self.chance.random() < 0.6 else self.on_several_or_members(key, other, value, ttl)

    def on_several_or_members(self, key: str, other: str, value: str, ttl: str) -> Words:
        pick = self.chance.choice
        owner = pick(["me", "me", "me", "you"])
        choices: list[Words] = [
            ("MGET", key, other),
            (pick(["MSET", "MSETNX", "MSETNX"]), key, value, *pick([(), (other, value)])),
            ("GETRANGE", key, pick(["0", "1", "-2"]), pick(["0", "5", "-1"])),
            ("EVAL", TAKE_FIRST_FREE, "2", key, other, value, ttl),
            ("EVAL", TAKE_HASH, "1", key, owner, ttl),
            (pick(["HSET", "HMSET", "HSETNX", "HINCRBY"]), key, owner, pick(["1", "-1", "2"])),
            (pick(["HGET", "HEXISTS", "HDEL", "ZSCORE", "ZREM"]), key, owner),
            (pick(["HLEN", "HKEYS", "HGETALL", "ZCARD"]), key),
            ("ZADD", key, *pick([(), (), ("NX",), ("XX",)]), pick(SCORES), owner),
            (pick(["ZCOUNT", "ZREMRANGEBYSCORE"]), key, pick(LIMITS), pick(LIMITS)),
            (pick(["ZRANGE", "ZREVRANGE"]), key, pick(["0", "1", "-1"]), pick(["0", "-1"]), *pick([(), ("WITHSCORES",)])),
        ]
        return pick(choices)

    def with_ttl(self, words: Words) -> list[Words]:
        """Usually adds the commands that give a TTL to any key that `words` leaves without one."""
        if words[0] not in MAY_LEAVE_NO_TTL or {"PX", "EX"} & set(words) or self.chance.random() < 0.2:
            return [words]
        keys = words[1::2] if words[0].startswith("MSET") else words[1:2]
        return [words, *(("PEXPIRE", key, self.chance.choice(TTLS), "NX") for key in keys)]

    def step(self) -> list[Words]:
        """One command, or a transaction."""
        pick, draw = self.chance.choice, self.chance.random()
        key = pick(KEYS)
        if draw < 0.12:
            inner = [self.on(key if self.chance.random() < 0.8 else pick(KEYS)) for _ in range(self.chance.randrange(4))]
            return [("MULTI",), *(each for words in inner for each in self.with_ttl(words)), (pick(["EXEC"] * 9 + ["DISCARD"]),)]
        if draw < 0.18:
            return [pick([("WATCH", key)] * 5 + [("UNWATCH",)])]
        if draw < 0.20:
            return [("UNWATCH",), ("SELECT", pick("001"))]  # the agent watches in one database only
        commands = [pick(WRONG)] if draw < 0.21 else self.with_ttl(self.on(key))
        return commands if len(commands) == 1 else [("MULTI",), *commands, ("EXEC",)]


def is_same(ours: Any, theirs: Any) -> bool:
    if isinstance(ours, Refusal) and isinstance(theirs, Refusal):
        return ours.text.split()[0] == theirs.text.split()[0]
    if isinstance(ours, list) and isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(is_same, ours, theirs))
    if isinstance(ours, int) and isinstance(theirs, int) and min(ours, theirs) > ROUGHLY:
        return abs(ours - theirs) < ROUGHLY
    return bool(ours == theirs)


class Pair:
    """A connection to an agent, and one to Redis that gets the same commands."""

    zadds = Counter[str]()  # of all pairs, by key

    def __init__(self, agent: Client, redis: Client, scratch: Client) -> None:
        self._zadds: dict[str, int] = {}  # their number at the time of WATCH
        self.agent, self.redis = agent, redis
        self._watched: dict[str, int] = {}  # whether each key existed at that time
        self._scratch = scratch

    def leaves_no_ttl(self, step: list[Words]) -> bool:
        """Runs the step on a copy of the keys of Redis."""
        for arguments in (("SELECT", SCRATCH), ("FLUSHDB",)):
            self._scratch.ask(*arguments)
        for key in KEYS:
            self.redis.ask("COPY", key, key, "DB", SCRATCH)
        for arguments in step:
            self._scratch.ask(*arguments)
        return any(self._scratch.ask("PTTL", key) == -1 for key in KEYS)

    def known_refusal(self, step: list[Words], reply: object) -> str | None:
        if not isinstance(reply, Refusal):
            return None
        if reply.text.startswith("MAXTTL "):
            return NO_TTL if self.leaves_no_ttl(step) else None
        return next((text for text in REFUSALS if text in reply.text), None)

    def difference(self, step: list[Words]) -> str | None:
        watched, zadds = self._watched, self._zadds
        self.zadds.update(arguments[1] for arguments in step if arguments[0] == "ZADD")
        if step[0][0] in ("MULTI", "UNWATCH"):
            self._watched, self._zadds = {}, {}
        elif step[0][0] == "WATCH":
            zadds.setdefault(step[0][1], self.zadds[step[0][1]])
            watched.setdefault(step[0][1], self.redis.ask("EXISTS", step[0][1]))
        ours = [self.agent.ask(*arguments) for arguments in step]
        if refusal := self.known_refusal(step, ours[-1]):
            if step[0][0] == "MULTI":
                self.redis.ask("UNWATCH")
            return refusal
        if step[-1] == ("EXEC",) and ours[-1] is None and any(self.zadds[key] > count for key, count in zadds.items()):
            self.redis.ask("UNWATCH")
            return SAME_SCORE
        theirs = [self.redis.ask(*arguments) for arguments in step]
        if is_same(ours, theirs):
            return None
        may_miss = any(not existed and not self.redis.ask("EXISTS", key) for key, existed in watched.items())
        if step[-1] == ("EXEC",) and theirs[-1] is None and may_miss and is_same(ours, [self.redis.ask(*w) for w in step]):
            return CAME_AND_WENT
        shown = [[word[:30] for word in arguments] for arguments in step]
        return f"{shown}, watching {watched}: {str(ours)[:200]}, but Redis says {str(theirs)[:200]}"


class LikeRedis(LargerMaxTtlTest):
    max_ttl = "3h"  # above every TTL of Commands

    def end_old_keys(self, pair: Pair) -> None:
        """No key may expire during the test, since the agent's keys do that a little later than those of Redis."""
        for database in "01":
            self.assertIsNone(pair.difference([("SELECT", database)]))
            for key in KEYS:
                if 0 <= (left := pair.redis.ask("PTTL", key)) < 15_000:
                    print(f"{key} of database {database} is deleted {left} ms before its end", file=sys.stderr)
                    self.assertIsNone(pair.difference([("DEL", key)]))

    def test_subscriptions(self) -> None:
        redis = support.Node(self.directory)
        self.addCleanup(redis.kill)
        heard = []
        for port in (self.agent()[1], redis.port):
            listener, sender = self.connect(port), self.connect(port)
            answers = [listener.ask("UNSUBSCRIBE"), listener.ask("SUBSCRIBE", "a", "b"), listener.read()]
            answers += [listener.ask(*arguments) for arguments in (("SUBSCRIBE", "a"), ("PSUBSCRIBE", "a*"), ("PING",))]
            answers += [sender.ask("PUBLISH", channel, "text") for channel in ("a", "b", "ac", "ca")]
            answers += [listener.read() for _ in range(4)]
            answers += [
                listener.ask(*arguments) for arguments in (("UNSUBSCRIBE", "a"), ("PUNSUBSCRIBE",), ("UNSUBSCRIBE",), ("PING",))
            ]
            heard.append([*answers, sender.ask("PUBLISH", "a", "text")])
        self.assertEqual(*heard)

    def test_random_commands(self) -> None:
        redis = support.Node(self.directory)
        self.addCleanup(redis.kill)
        if int(redis.versions()[0].split(".")[0]) < 7:
            self.skipTest("the options of PEXPIRE need Redis 7")
        ports = [self.agent()[1] for _ in range(2)]
        *pairs, sweeper = [Pair(self.connect(port), self.connect(redis.port), self.connect(redis.port)) for port in ports * 2]
        swept = time.monotonic()
        commands, seen, sent = Commands(), Counter[str](), 0
        while sent < COMMANDS:
            if time.monotonic() > swept + 2:
                self.end_old_keys(sweeper)
                swept = time.monotonic()
            step = commands.step()
            sent += len(step)
            difference = commands.chance.choice(pairs).difference(step)
            if difference is not None:
                self.assertIn(difference, KNOWN, f"at command {sent} of seed {SEED}")
                seen[difference] += 1
        print(f"{sent} commands, known differences: {dict(seen)}", file=sys.stderr)
        self.assertLess(sum(seen.values()), COMMANDS / 10, "most commands were compared")


if __name__ == "__main__":
    support.main()
