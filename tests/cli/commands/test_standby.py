"""A `run --health` that waits for its lock is ready exactly while it could take over."""

import tempfile
from pathlib import Path

from health_support import NewNodesTest, becomes, get
from server_features import Feature, skip_without
from support import Node, eventually, main
from test_readiness import FAULTS, LOCKER, DiskNode, Fault, commands

from shared.relay import Relay
from shared.stores import MariaDBStore, PostgreSQLStore, SQLiteStore

JOB = ("job", "--", "sleep", "600")
# Only the write check shows this fault. The guard sees missing replicas by itself, and may do so first.
REFUSE, ACCEPT = (commands(f"CONFIG SET maxmemory {size}") for size in (1, 0))


class StandbyTest(NewNodesTest):
    count = 0  # setUp() adds the nodes
    max_ttl = "30s"

    def setUp(self) -> None:
        super().setUp()
        self.nodes.extend(DiskNode(tempfile.mkdtemp(dir=self.cluster.directory)) for _ in range(3))
        for node in self.nodes:
            node.command("SET", "lock:job", "0" * 32, "PX", 600_000)

    def standby(self, *options: str) -> str:
        return self.serving("run", "--campaign", *options, *JOB)[1]

    def ready_standby(self, *options: str) -> str:
        address = self.standby(*options)
        becomes(address, 200, "waiting")
        return address

    def stays(self, address: str, status: int, witness: Node) -> None:
        """Asks until the witness has seen three more write checks."""
        checks, seen = witness.calls("del"), set()

        def has_checked() -> bool:
            seen.add(get(address)[0])
            return bool(witness.calls("del") >= checks + 3)

        eventually(has_checked, "the standby checks writes")
        self.assertEqual(seen, {status})


class Faults(StandbyTest):
    """Has one test for each of the faults listed below, which hits two of the three nodes."""

    def check(self, fault: Fault) -> None:
        if fault.name == "writes_paused":
            skip_without(Feature.PAUSE_WRITES)
        self.add_documented_users()
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        # The guard would notice some of the faults by itself.
        address = self.ready_standby("--no-guard", "--nodes", self.cluster.urls(LOCKER))
        for node in self.nodes[:2]:
            fault.inject(node)
        if fault.reason:
            becomes(address, 503, "1 of 3")
        if fault.name == "replica":  # the client reconnects, which can show the same before the next write check
            becomes(address, 503, "writes fail on 2")
        self.stays(address, 503 if fault.reason else 200, self.nodes[2])


for name in (
    *("killed", "frozen", "replica", "out_of_memory", "snapshot_fails", "too_few_replicas", "endless_script", "writes_paused"),
    *("limited_to_required_keys", "limited_and_too_few_replicas"),
):
    (entry,) = (fault for fault in FAULTS if fault.name == name)
    setattr(Faults, f"test_{name}", lambda self, fault=entry: self.check(fault))


class Changes(StandbyTest):
    def setUp(self) -> None:
        super().setUp()
        self.expect(self.redlock("init", "--force", "--yes"), 0)

    def test_it_follows_the_majority_that_accepts_writes(self) -> None:
        address = self.ready_standby()
        becomes(address, 200, "3 of 3")
        REFUSE(self.nodes[0])
        becomes(address, 200, "2 of 3")
        REFUSE(self.nodes[1])
        becomes(address, 503, "1 of 3", "writes")
        ACCEPT(self.nodes[0])
        becomes(address, 200, "2 of 3")

    def test_a_new_standby_is_never_ready_while_writes_are_refused(self) -> None:
        for node in self.nodes[:2]:
            REFUSE(node)
        self.stays(self.standby(), 503, self.nodes[2])

    def test_nodes_that_refuse_only_new_logins_still_count(self) -> None:
        self.add_documented_users()
        address = self.ready_standby("--nodes", self.cluster.urls(LOCKER))
        becomes(address, 200, "3 of 3")
        for node in self.nodes[:2]:
            node.command("ACL", "SETUSER", "locker", "resetpass", ">another")
            node.command("CLIENT", "KILL", "ID", self.checker_of(node))
        self.stays(address, 200, self.nodes[2])

    @staticmethod
    def checker_of(node: Node) -> str:
        """Returns the ID of the connection that checks writes. It comes from the next trial vote in the slow log."""
        node.command("CONFIG", "SET", "slowlog-log-slower-than", 0)

        def senders() -> list[str]:
            sets = (entry for entry in node.command("SLOWLOG", "GET", 128) if entry[3][0] == "SET")
            return [entry[4] for entry in sets if entry[3][1].startswith("redlock:line:check:")]

        address = eventually(senders, "the standby checks writes")[0]
        (line,) = (line for line in node.command("CLIENT", "LIST").splitlines() if f" addr={address} " in line)
        return str(line.split()[0].removeprefix("id="))

    def test_a_leader_stops_checking(self) -> None:
        address = self.ready_standby()
        node = self.nodes[0]
        checker = self.checker_of(node)
        for each in self.nodes:
            each.command("DEL", "lock:job")
        becomes(address, 200, path="/leader")
        eventually(lambda: f"id={checker} " not in node.command("CLIENT", "LIST"), "the connection is closed")


class Failover(StandbyTest):
    def test_the_checks_leave_a_former_master(self) -> None:
        old, new = self.nodes[:2]
        for node in (old, new):
            self.expect(self.redlock("--nodes", node.url(), "init", "--force", "--yes"), 0)
        relay = Relay(old.port)
        self.addCleanup(relay.close)
        address = self.ready_standby("--nodes", f"redis://127.0.0.1:{relay.port}")
        old.command("CONFIG", "SET", "min-replicas-to-write", 1)
        becomes(address, 503)
        relay.repoint(new.port)
        becomes(address, 200, "waiting")


class Databases(NewNodesTest):
    count = 1

    def check(self, kind: type[MariaDBStore | PostgreSQLStore | SQLiteStore], parameters: str = "") -> None:
        store = kind(Path(self.directory))
        self.addCleanup(store.end)
        store.start()
        nodes = ("--max-ttl", "30s", "--nodes", store.nodes() + parameters)
        if not parameters:
            self.expect(self.redlock(*nodes, "init", "--force", "--yes"), 0)
        becomes(self.serving("run", *nodes, *JOB)[1], 200, path="/leader")
        becomes(self.serving("run", *nodes, *JOB)[1], 200, "waiting")

    def test_postgresql(self) -> None:
        self.check(PostgreSQLStore)

    def test_sqlite(self) -> None:
        self.check(SQLiteStore)

    def test_mariadb_with_session_locks_and_no_table(self) -> None:
        self.check(MariaDBStore, "?lock=session")


if __name__ == "__main__":
    main()
