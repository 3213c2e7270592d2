"""Today's CLI, agent and library understand what each released format stored. record.py has recorded the fixtures.

usage: test_stored.py CLI ADOPTER [unittest's arguments]
"""

import json
import re
import sys
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

from dumps import DUMPS, Dump, RedisDump, with_absolute_times
from programs import MAX_TTL_MS, TTL, TTL_MS, Programs
from record import Entry
from shared import resp
from shared.polling import eventually
from shared.redis_server import RedisServer, start_all
from shared.resp import EXTEND, RELEASE
from shared.stores import STORES, ReplicatedStore

HERE = Path(__file__).resolve().parent
CLI, ADOPTER = Path(sys.argv.pop(1)), Path(sys.argv.pop(1))
AGE_S = 180
LEFT_MS = TTL_MS - AGE_S * 1000
# With the clock set back, only the stored counter can make the next fencing token larger. The limit is max_ttl/4.
SET_BACK_S = 60
CONTENDED, UNAVAILABLE = 75, 69
FORMATS_WITH_INDEX = range(4, 8)
COUNTERS = ("counter", "incr")


class Fixtures(unittest.TestCase):
    store_name: str
    dump: Dump
    programs: Programs
    spare: RedisServer
    agent: resp.Client
    format: int

    @classmethod
    def setUpClass(cls) -> None:
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="redlock-stored-")))
        store = STORES[cls.store_name](directory)
        cls.addClassCleanup(store.end)
        store.start()
        cls.spare = RedisServer(directory)
        cls.addClassCleanup(cls.spare.kill)
        start_all([cls.spare])
        cls.dump, cls.programs = DUMPS[cls.store_name](store), Programs(CLI, ADOPTER, store.nodes(), directory)

    def for_each_format(self, check: Callable[[list[Entry]], None], age_s: int, same_server: bool = True) -> None:
        fixtures = sorted(HERE.glob(f"format*/{self.store_name}.*"))
        self.assertTrue(fixtures)
        for fixture in fixtures:
            with self.subTest(format=fixture.parent.name):
                self.format = int(fixture.parent.name.removeprefix("format"))
                text = with_absolute_times(fixture.read_text(encoding="utf-8"), int(time.time()) - age_s)
                self.dump.load(text, same_server)
                check([json.loads(line[2:]) for line in text.splitlines() if line.startswith("--")])

    @contextmanager
    def with_agent(self) -> Iterator[None]:
        with self.programs.agent() as self.agent:
            yield

    def answers(self, expected: object, *command: object) -> None:
        self.assertEqual(self.agent.ask(*map(str, command)), expected, command)

    def inspect(self, name: str) -> Any:
        return self.programs.json("inspect", name)["locks"][0]

    def refused(self, name: str, *options: str) -> None:
        self.programs.call("acquire", "--ttl=10s", "--try", *options, name, code=CONTENDED)

    def states(self, programs: Programs, code: int) -> set[str]:
        return {node["state"] for node in programs.json("status", code=code)["nodes"]}

    def test_another_server_has_to_settle(self) -> None:
        def check(_: list[Entry]) -> None:
            self.assertEqual(self.states(self.programs, UNAVAILABLE), {"changed"})

        self.for_each_format(check, AGE_S, same_server=False)

    def test_counters(self) -> None:
        def check(entries: list[Entry]) -> None:
            counter = entries[0]
            if counter["has_floor"] and isinstance(self.dump, RedisDump):
                self.assertGreater(self.programs.acquire("unused", "--fence")["fencing_token"], counter["fence"])
            self.assertGreater(self.programs.acquire(counter["name"], "--fence")["fencing_token"], counter["fence"])
            for entry in (entry for entry in entries if entry["kind"] == "incr"):
                with self.with_agent():
                    self.answers(int(entry["has_marker"]), "EXISTS", entry["name"])
                    self.assertGreater(self.agent.ask("INCR", entry["name"]), entry["fence"])

        self.for_each_format(check, -SET_BACK_S)

    def test_mark_and_locks(self) -> None:
        def check(entries: list[Entry]) -> None:
            self.assertEqual(self.states(self.programs, 0), {"ready"})
            self.assertEqual(self.states(replace(self.programs, max_ttl_ms=MAX_TTL_MS + 1), UNAVAILABLE), {"mismatched"})
            locks = [entry for entry in entries if entry["kind"] not in COUNTERS]
            listed = {lock["name"]: lock for lock in self.programs.json("list")["locks"]}
            self.assertCountEqual(listed, [entry["name"] for entry in locks])
            with self.with_agent():
                for entry in locks:
                    with self.subTest(lock=entry["name"]):
                        name = entry["name"]
                        if entry["kind"] != "long":
                            self.assertAlmostEqual(listed[name]["time_left_ms"], LEFT_MS, delta=90_000)
                        getattr(self, f"check_{entry['kind']}")(name, entry)
                        if entry["kind"] != "adopted":
                            self.programs.acquire(name)

        self.for_each_format(check, AGE_S)

    def index(self) -> list[str]:
        """The stored index of long locks, without the times at which its keys or rows expire."""
        return [re.sub(r", ?\d+\]$", "", line) for line in self.dump.lines() if re.search("redlock:index1:|index1[01]", line)]

    def long_locks(self) -> dict[str, int | None]:
        """Returns the time left of each long lock, after checking that `status` and `doctor` list the same ones."""
        listed = self.programs.json("status").get("long_locks", {"count": 0, "complete": True, "longest": []})
        locks = {lock["name"]: lock["time_left_ms"] for lock in listed["longest"]}
        self.assertEqual((listed["count"], listed["complete"]), (len(locks), True))
        findings = json.loads(self.programs.run("--json", "doctor").stdout)["findings"]
        said = "".join(finding["what"] for finding in findings if finding["id"].startswith("long-locks"))
        self.assertCountEqual(re.findall(r"'([\w-]+)' \(", said), locks)
        return locks

    def changes_of_the_nodes(self) -> list[tuple[Programs, list[str]]]:
        changes = [(self.programs, ["init", "--force", "--yes"])]
        if self.store_name != "sqlite":  # it must be the only node
            more = replace(self.programs, nodes=f"{self.programs.nodes},{self.spare.url()}")
            changes.append((more, ["init", "--reconfigure", "--yes"]))
        if isinstance(self.dump, RedisDump):  # `replace` refuses every database
            changes.append((self.programs, ["replace", self.programs.nodes.split(",redis")[0], self.spare.url()]))
        return changes

    def test_long_locks(self) -> None:
        def check(entries: list[Entry]) -> None:
            if self.format not in FORMATS_WITH_INDEX:
                return self.assertEqual(self.long_locks(), {})
            index, locks = self.index(), self.long_locks()
            self.assertCountEqual(locks, [entry["name"] for entry in entries if entry["kind"] == "long"])
            self.assertEqual(len(index), 2 * len(self.programs.json("status")["nodes"]))
            self.assertIsNone(locks["no-expiry"])
            self.assertAlmostEqual(locks["one-hour"] or 0, (3600 - AGE_S) * 1000, delta=120_000)
            for programs, line in self.changes_of_the_nodes():
                refused = programs.run(*line)
                self.assertNotEqual(refused.returncode, 0, line)
                for fact in ("'no-expiry'", "'one-hour'", "redlock break"):
                    self.assertIn(fact, refused.stdout + refused.stderr, line)
            self.assertEqual(self.spare.call("DBSIZE"), 0)
            with self.with_agent():
                self.assertTrue(self.agent.ask("EVAL", EXTEND, "1", "one-hour", "me", "7200000").text.startswith("MAXTTL"))
                self.answers("OK", "SET", "no-expiry", "you", "XX", "KEEPTTL")
                self.assertCountEqual(self.long_locks(), locks)
                self.answers(1, "EVAL", EXTEND, 1, "one-hour", "me", MAX_TTL_MS)
                eventually(lambda: list(self.long_locks()) == ["no-expiry"], "the extension has made a lock ordinary")
            self.programs.call("break", "--yes", "--now", "no-expiry")
            self.programs.acquire("no-expiry")
            self.assertEqual(self.long_locks(), {})
            self.assertEqual(self.index(), index)

        self.for_each_format(check, AGE_S)

    def test_a_larger_max_ttl_keeps_long_locks(self) -> None:
        def check(_: list[Entry]) -> None:
            if self.format in FORMATS_WITH_INDEX:
                raised, index = replace(self.programs, max_ttl_ms=2 * MAX_TTL_MS), self.index()
                raised.call("init", "--reconfigure", "--yes")
                self.assertEqual(raised.json("status", code=UNAVAILABLE)["long_locks"]["count"], 2)
                self.assertEqual(self.index(), index)

        self.for_each_format(check, AGE_S)

    # Each check finds the lock held, reads it, and releases it.

    def check_held_by(self, name: str, token: str) -> Any:
        self.refused(name)
        self.answers(None, "SET", name, "you", "NX", "PX", 1000)
        seen = self.inspect(name)
        self.assertEqual((seen["verdict"], seen["owner"]), ("held", token))
        return seen["holder"] or {}

    def check_lock(self, name: str, entry: Entry) -> None:
        holder = self.check_held_by(name, entry["token"])
        self.assertEqual(holder.get("note"), entry["holder"].get("note"))
        if "value" in entry["holder"]:
            leader = self.programs.json("leader", name)
            self.assertEqual((leader["value"], leader["fencing_token"]), (entry["holder"]["value"], entry["fence"]))
        self.programs.call("extend", *TTL, name, entry["token"])
        self.programs.call("release", name, entry["token"])

    def check_detached(self, name: str, entry: Entry) -> None:
        self.check_held_by(name, entry["token"])
        self.assertEqual(self.programs.adopt(name, entry["token"]), "adopted")
        self.programs.call("release", name, entry["token"])

    def check_adopted(self, name: str, entry: Entry) -> None:
        self.assertEqual(self.programs.adopt(name, entry["token"]), "lost")
        self.check_held_by(name, entry["token"])

    def check_shares(self, name: str, entry: Entry) -> None:
        tokens, options = entry["tokens"], entry["options"]
        holders = {each["token"]: each["holder"]["note"] for each in self.inspect(name)["holders"]}
        self.assertEqual(holders, {token: f"holder {number}" for number, token in enumerate(tokens)})
        if options != ["--shared"]:
            self.refused(name, *options)
        self.programs.call("release", name, tokens[0])
        self.programs.call("release", name, self.programs.acquire(name, *options)["token"])
        self.refused(name)
        self.programs.call("release", name, tokens[1])

    def check_reservation(self, name: str, entry: Entry) -> None:
        assert isinstance(self.dump, RedisDump)
        self.refused(name, "--permits", "1")
        node = self.dump.servers()[0]
        [key] = node.call("KEYS", f"*lock:{name}")
        self.assertEqual(node.call("GET", key).count(entry["token"][1:]), 1)  # a reservation has another first digit
        self.programs.call("release", name, entry["token"])
        eventually(lambda: entry["token"][1:] not in node.call("GET", key), "the release removes the reservation")
        self.assertIn(entry["other"], node.call("GET", key))

    def check_crowd(self, name: str, entry: Entry) -> None:
        tokens = {each["token"] for each in self.inspect(name)["holders"]}
        self.assertEqual(len(tokens), entry["count"])
        for token in (entry["last"], entry["first"]):  # only the last one has a stored position
            self.programs.call("extend", *TTL, name, token)
            self.programs.call("release", name, token)
            tokens.remove(token)
        self.assertEqual({each["token"] for each in self.inspect(name)["holders"]}, tokens)
        self.refused(name)
        self.programs.call("break", "--yes", "--now", name)

    def check_agent_lease(self, name: str, entry: Entry) -> None:
        self.check_held_by(name, entry["token"])
        self.answers(1, "REDLOCK.RELEASE", name, entry["token"])

    def check_ticket(self, name: str, entry: Entry) -> None:
        self.check_held_by(name, entry["token"])
        request = ("REDLOCK.REQUEST", name, "the-id", str(TTL_MS), "RESUME", entry["ticket"])
        reply: list[str] = eventually(
            lambda: (state := self.agent.ask(*request))[0] != "resuming" and state, "the ticket is confirmed"
        )
        self.assertEqual(reply[:2], ["held", entry["token"]])
        self.answers(1, "REDLOCK.CANCEL", name, "the-id")

    def check_without_record(self, name: str, entry: Entry) -> None:
        """To today's agents, such a lock is a foreign one. Its token still releases it."""
        self.answers(0, "DEL", name)
        self.assertEqual(self.check_held_by(name, entry["token"])["value"], "me")
        self.programs.call("release", name, entry["token"])

    def check_string(self, name: str, _: Entry) -> None:
        self.refused(name)
        self.answers("me", "GET", name)
        self.answers(0, "EVAL", RELEASE, 1, name, "you")
        self.answers(1, "EVAL", EXTEND, 1, name, "me", TTL_MS)
        self.answers(1, "EVAL", RELEASE, 1, name, "me")

    def check_hash(self, name: str, _: Entry) -> None:
        self.refused(name)
        self.answers(["me", "2"], "HGETALL", name)
        self.answers(1, "DEL", name)

    def check_sorted_set(self, name: str, _: Entry) -> None:
        self.refused(name)
        self.answers("7", "ZSCORE", name, "me")
        self.answers(1, "ZREM", name, "me")

    def check_long(self, name: str, entry: Entry) -> None:
        """The keys of format 3 last for at most max_ttl, because its agents refreshed them."""
        if self.format in FORMATS_WITH_INDEX:
            self.assertGreater(self.inspect(name)["time_left_ms"], 5 * MAX_TTL_MS)
        if entry["expires"]:
            self.assertAlmostEqual(self.agent.ask("TTL", name), 3600 - AGE_S, delta=120)
        else:
            self.answers(-1, "TTL", name)
        self.refused(name)
        self.answers(None, "SET", name, "you", "NX", "PX", 1000)
        self.answers("me", "GET", name)
        self.answers(0, "EVAL", RELEASE, 1, name, "you")
        self.answers(1, "EVAL", RELEASE, 1, name, "me")


class Redis(Fixtures):
    store_name = "redis"

    def test_node_list(self) -> None:
        """A stranger with a valid mark differs from a node only in that the stored list does not have it."""
        assert isinstance(self.dump, RedisDump)
        first, second, _ = self.dump.servers()
        stranger = RedisServer(self.programs.directory)
        self.addCleanup(stranger.kill)
        start_all([stranger])
        ids = [stranger.facts("INFO")[name][:32] for name in ("run_id", "master_replid")]
        programs = replace(self.programs, nodes=",".join(server.url() for server in (first, second, stranger)))

        def check(_: list[Entry]) -> None:
            version, _run_id, _replid, *settings = first.call("GET", "redlock:guard").split()
            stranger.call("SET", "redlock:guard", " ".join([version, *ids, *settings]))
            has_list = first.call("EXISTS", "redlock:voters")  # format 1 has none
            self.assertEqual(self.states(programs, 0), {"ready", "not_listed"} if has_list else {"ready"})

        self.for_each_format(check, AGE_S)


class Replicated(Fixtures):
    store_name = "replicated"

    def test_replica_record(self) -> None:
        """Only the record tells a master whose replicas are gone from one that never had any."""
        store = self.dump.store
        assert isinstance(store, ReplicatedStore)
        (master,), replicas = store.servers, store.replicas

        def check(_: list[Entry]) -> None:
            record = master.call("GET", "redlock:replicas")
            self.programs.acquire("unused")
            self.assertEqual(master.call("MGET", "redlock:replicas", "redlock:settling"), [record, None])
            with ExitStack() as paused:
                for replica in replicas:
                    replica.pause()
                    paused.callback(replica.resume)
                eventually(lambda: "0 of 2 replicas" in self.programs.run("--json", "status").stdout, "the master is refused")
            eventually(lambda: self.programs.run("status").returncode == 0, "the replicas follow again")

        self.for_each_format(check, AGE_S)


class Cluster(Fixtures):
    store_name = "cluster"


class PostgreSQL(Fixtures):
    store_name = "postgresql"


class MariaDB(Fixtures):
    store_name = "mariadb"


class SQLite(Fixtures):
    store_name = "sqlite"


del Fixtures

if __name__ == "__main__":
    unittest.main()
