"""Compares every health report with a real attempt to lock, for each fault of a cluster or a database."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

from health_support import becomes, get
from server_features import Feature, skip_without
from support import eventually, main
from test_readiness import ReadinessTest

from shared.processes import Process
from shared.stores import ClusterStore, MariaDBStore, PostgreSQLStore, Server, SQLiteStore, Store


def kill_master(store: ClusterStore) -> None:
    for server in store.cluster.servers:
        server.call("CONFIG", "SET", "cluster-node-timeout", 1000)
    store.cluster.servers[0].kill()
    eventually(lambda: store.cluster.servers[-1].facts("CLUSTER", "INFO")["cluster_state"] == "fail", "the cluster is down")


def begin_migrations(store: ClusterStore) -> None:
    for tag in store.cluster.tags()[:2]:
        store.cluster.migration(tag, store.cluster.servers[2])


def sql(*statements: str) -> Callable[[Server], object]:
    return lambda store: [store.database.query(statement) for statement in statements]


def become_standby(store: Server) -> None:
    (store.database.data / "standby.signal").touch()
    store.restart()


def lock_table(store: Server, statement: str, sleep: str, sessions: str) -> None:
    """The session ends with the server."""
    Process(store.database.client_line(f"{statement}; SELECT {sleep}(600)"), store.directory / "session.log").start()
    eventually(lambda: store.database.query(f"SELECT 1 FROM {sessions}"), "the table is locked")


class MariaDBSource(MariaDBStore):
    def start(self) -> None:
        self.database.options += ("--log-bin=source",)
        super().start()


def await_standby(names: str) -> Callable[[Server], object]:
    return sql(f"ALTER SYSTEM SET synchronous_standby_names = '{names}'", "SELECT pg_reload_conf()")


# The store, what happens to it, and whether locks still work afterwards.
STORE_FAULTS: dict[str, tuple[type[Store], Callable[[Any], object], bool]] = {
    "cluster_healthy": (ClusterStore, lambda _: None, True),
    "cluster_down": (ClusterStore, kill_master, False),
    "cluster_flushed": (ClusterStore, ClusterStore.empty, False),
    "cluster_migrating": (ClusterStore, begin_migrations, False),
    "postgresql_healthy": (PostgreSQLStore, sql(), True),
    "postgresql_stopped": (PostgreSQLStore, Server.end, False),
    "postgresql_standby": (PostgreSQLStore, become_standby, False),
    "postgresql_tables_dropped": (PostgreSQLStore, Server.empty, False),
    "postgresql_update_revoked": (PostgreSQLStore, sql("REVOKE UPDATE ON redlock_locks FROM clerk"), False),
    "postgresql_insert_revoked": (PostgreSQLStore, sql("REVOKE INSERT ON redlock_locks FROM clerk"), False),
    "postgresql_delete_revoked": (PostgreSQLStore, sql("REVOKE DELETE ON redlock_locks FROM clerk"), True),
    "postgresql_read_only": (
        PostgreSQLStore,
        sql("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()"),
        False,
    ),
    "postgresql_synchronous_standby_down": (PostgreSQLStore, await_standby("ANY 1 (one, two)"), False),
    "postgresql_table_locked": (
        PostgreSQLStore,
        lambda store: lock_table(
            store, "LOCK redlock_locks IN SHARE MODE", "pg_sleep", "pg_stat_activity WHERE wait_event = 'PgSleep'"
        ),
        False,
    ),
    "mariadb_healthy": (MariaDBStore, sql(), True),
    "mariadb_stopped": (MariaDBStore, Server.end, False),
    "mariadb_tables_dropped": (MariaDBStore, Server.empty, False),
    "mariadb_update_revoked": (MariaDBStore, sql("REVOKE UPDATE ON redlock_locks FROM clerk@'127.0.0.1'"), False),
    "mariadb_read_only": (MariaDBStore, sql("SET GLOBAL read_only = ON"), False),
    "mariadb_semi_synchronous_replica_down": (
        MariaDBSource,
        sql("SET GLOBAL rpl_semi_sync_master_timeout = 600000, GLOBAL rpl_semi_sync_master_enabled = ON"),
        False,
    ),
    "mariadb_table_locked": (
        MariaDBStore,
        lambda store: lock_table(
            store, "LOCK TABLES redlock_locks READ", "sleep", "information_schema.processlist WHERE state = 'User sleep'"
        ),
        False,
    ),
    "sqlite_healthy": (SQLiteStore, lambda _: None, True),
    "sqlite_deleted": (SQLiteStore, SQLiteStore.empty, False),
}


class StoreFaults(ReadinessTest):
    """Has one test for each entry of STORE_FAULTS. Database users have only the documented privileges."""

    store_urls = ""

    def urls(self, user: str) -> str:
        return self.store_urls or super().urls(user)

    def check(self, kind: type[Store], inject: Callable[[Any], object], works: bool) -> None:
        self.needs("exporter")
        if kind is ClusterStore:
            skip_without(Feature.CLUSTER)
        store = kind(Path(self.directory))
        self.addCleanup(store.end)
        store.start()
        self.store_urls = store.nodes()
        self.init()
        if store.has_server:
            self.store_urls = store.add_clerk()
        _, agent = self.serving("agent", *self.on_socket())
        becomes(agent, 200)
        inject(store)
        becomes(agent, 200 if works else 503)
        found = {
            "status": self.succeeds("status"),
            "probe": self.succeeds("probe", self.store_urls.split(",redis")[0]),
            "exporter": self.exporter_is_ready(),
            "a real lock": self.can_lock(),
            "/ready": get(agent)[0] == 200,
        }
        self.assertEqual(found, dict.fromkeys(found, works))

    def leaves_no_row(self, kind: type[Server]) -> None:
        store = kind(Path(self.directory))
        self.addCleanup(store.end)
        store.start()
        self.store_urls = store.nodes()
        self.init()
        self.store_urls = store.add_clerk()
        rows = store.database.query("SELECT count(*) FROM redlock_locks")
        self.assertTrue(self.succeeds("probe", self.store_urls))
        self.assertEqual(store.database.query("SELECT count(*) FROM redlock_locks"), rows)

    def test_a_trial_leaves_no_row_in_postgresql(self) -> None:
        self.leaves_no_row(PostgreSQLStore)

    def test_a_trial_leaves_no_row_in_mariadb(self) -> None:
        self.leaves_no_row(MariaDBStore)


for title, row in STORE_FAULTS.items():
    setattr(StoreFaults, f"test_{title}", lambda self, row=row: self.check(*row))


if __name__ == "__main__":
    main()
