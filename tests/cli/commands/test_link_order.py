"""What the replica proof assumes of every server: INFO lists replication links in the order of their arrival, and
sync_full + sync_partial_ok has counted a link by the time it is listed. Clients take the first links for old ones."""

import random
import re
import socket
import tempfile
import unittest
from collections.abc import Iterator
from dataclasses import dataclass

from support import Node, free_port, main

from shared.redis_cluster import wait_until
from shared.resp import encode, parse_info

ROUNDS = 2
# Each way in which a server transfers its data. A server that lacks one of the settings skips that test.
DISK = {"repl-diskless-sync": "no"}
DISKLESS = {"repl-diskless-sync": "yes"}


@dataclass(frozen=True)
class Sample:
    ports: list[int]  # of all listed links
    online: set[int]
    full: int
    partial: int


class LinkOrder(unittest.TestCase):
    def start(self, settings: dict[str, str], *options: str) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        servers = []
        for number in range(4):
            servers.append(Node(directory, "--dbfilename", f"{number}.rdb", "--repl-diskless-sync-delay", "0", *options))
            self.addCleanup(servers[-1].kill)
            for name, value in settings.items():
                if not servers[-1].call("CONFIG", "GET", name):
                    self.skipTest(f"the server has no {name}")
                servers[-1].call("CONFIG", "SET", name, value)
        self.master, *self.replicas = servers
        self.master.call("SET", "key", "value")
        self.master.call("CONFIG", "SET", "rdb-key-save-delay", 50_000)  # so that samples meet each phase of a transfer
        self.random = random.Random(1)
        self.before: dict[int, Sample] = {}  # by port: the last sample before the replica was told to connect
        self.seen: list[tuple[int, Sample, Sample]] = []  # the place of a link in a sample, and its sample in `before`

    def sample(self) -> Sample:
        """Reads the count after the list, as clients do."""
        links = re.findall(r"(?m)^slave\d+:.*?port=(\d+),state=(\w+)", self.master.call("INFO", "replication"))
        stats = parse_info(self.master.call("INFO", "stats"))
        online = {int(port) for port, state in links if state == "online"}
        found = Sample([int(port) for port, _ in links], online, int(stats["sync_full"]), int(stats["sync_partial_ok"]))
        self.seen += [(place, found, self.before[port]) for place, port in enumerate(found.ports) if port in self.before]
        return found

    def reconnect(self, replicas: list[Node], is_partial: bool) -> None:
        for replica in replicas:  # a replica that cannot reach its new master keeps the history of its last one
            replica.call("REPLICAOF", *((replica.host, free_port()) if is_partial else ("NO", "ONE")))
        wait_until(lambda: not {replica.port for replica in replicas} & set(self.sample().ports), "the links have ended")
        for replica in replicas:
            self.before[replica.port] = self.sample()
            replica.call("REPLICAOF", self.master.host, self.master.port)
            for _ in range(self.random.randrange(20)):
                self.sample()

        def are_all_online() -> bool:
            samples = [self.sample() for _ in range(20)]
            links = {replica.facts("INFO", "replication").get("master_link_status") for replica in self.replicas}
            return links == {"up"} and samples[-1].online >= {replica.port for replica in self.replicas}

        wait_until(are_all_online, "all replicas are online")

    def taken_for_old(self, counts_partial: bool) -> Iterator[tuple[int, Sample, Sample]]:
        for place, now, before in self.seen:
            made = now.full - before.full + (now.partial - before.partial if counts_partial else 0)
            if place < len(now.ports) - made:
                yield place, now, before

    def check(self, settings: dict[str, str], *options: str) -> None:
        self.start(settings, *options)
        self.reconnect(self.replicas, is_partial=False)
        for _ in range(ROUNDS):
            self.reconnect(self.random.sample(self.replicas, 1), is_partial=True)
            with socket.create_connection((self.master.host, self.master.port)) as backup:
                backup.sendall(encode("SYNC"))
                returning = self.random.sample(self.replicas, 2)
                self.reconnect(returning, is_partial=False)
            (stayed,) = set(self.replicas) - set(returning)
            self.assertEqual(self.sample().ports[0], stayed.port)
        self.assertEqual(list(self.taken_for_old(counts_partial=True)), [])
        self.assertTrue(list(self.taken_for_old(counts_partial=False)), "sync_full alone must miss a partial sync")

    def test_on_disk(self) -> None:
        self.check(DISK)

    def test_diskless(self) -> None:
        self.check(DISKLESS)

    def test_with_io_threads(self) -> None:
        self.check(DISKLESS, "--io-threads", "2")

    def test_with_the_rdb_channel_of_redis(self) -> None:
        self.check(DISKLESS | {"repl-rdb-channel": "yes"})

    def test_with_the_dual_channel_of_valkey(self) -> None:
        self.check(DISKLESS | {"dual-channel-replication-enabled": "yes"})


if __name__ == "__main__":
    main()
