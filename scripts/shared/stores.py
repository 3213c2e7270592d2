"""Each kind of storage for locks behind one interface, for tests that run on all of them."""

from contextlib import ExitStack
from pathlib import Path

from . import redis_cluster
from .databases import PASSWORD, DatabaseServer, MariaDB, PostgreSQL
from .polling import eventually
from .redis_server import RedisServer, start_all


class Store:
    """A place for locks. Its files are in a directory that the caller deletes."""

    has_server = False  # a database server: it can be restarted, and has session locks

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def start(self) -> None:
        pass

    def nodes(self) -> str:
        """Returns the value for REDLOCK_NODES."""
        raise NotImplementedError

    def empty(self) -> None:
        """Removes all that clients have made, tables included."""
        raise NotImplementedError

    def restart(self) -> None:
        pass

    def add_clerk(self) -> str:
        """Adds a user with the permissions of docs/operate/databases.md. Returns REDLOCK_NODES for it."""
        raise NotImplementedError

    def session_waiters(self) -> int:
        """Returns how many connections wait for a session lock."""
        raise NotImplementedError

    def end(self) -> None:
        pass


class Server(Store):
    has_server = True
    kind: type[DatabaseServer]
    count_waiters: str  # SQL
    clerk: str  # SQL that makes this user anew

    def __init__(self, directory: Path) -> None:
        super().__init__(directory)
        directory.chmod(0o755)  # PostgreSQL may run as another user
        self.database = self.kind(directory / self.kind.__name__)

    def start(self) -> None:
        self.database.create()

    def nodes(self) -> str:
        return self.database.url()

    def empty(self) -> None:
        for [table] in self.database.query("SELECT table_name FROM information_schema.tables WHERE table_name LIKE 'redlock%'"):
            self.database.query(f"DROP TABLE {table}")

    def restart(self) -> None:
        self.database.restart()

    def add_clerk(self) -> str:
        self.database.query(self.clerk)
        return self.database.url(f"clerk:{PASSWORD}")

    def session_waiters(self) -> int:
        return int(self.database.query(self.count_waiters)[0][0])

    def end(self) -> None:
        self.database.end()


class PostgreSQLStore(Server):
    kind = PostgreSQL
    count_waiters = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
    clerk = (
        f"DROP USER IF EXISTS clerk; CREATE USER clerk PASSWORD '{PASSWORD}';"
        "GRANT SELECT, INSERT, UPDATE, DELETE ON redlock_locks, redlock_guard, redlock_notes TO clerk"
    )


class MariaDBStore(Server):
    kind = MariaDB
    count_waiters = "SELECT count(*) FROM information_schema.processlist WHERE state = 'User lock'"
    clerk = (
        f"CREATE OR REPLACE USER clerk@'127.0.0.1' IDENTIFIED BY '{PASSWORD}';"
        "GRANT SELECT, INSERT, UPDATE, DELETE ON shop.redlock_locks TO clerk@'127.0.0.1'"
    )

    def __init__(self, directory: Path) -> None:
        MariaDB.skip_test_if_missing()
        super().__init__(directory)


class SQLiteStore(Store):
    def nodes(self) -> str:
        return f"sqlite:{self.directory}/locks.db"

    def empty(self) -> None:
        for file in self.directory.glob("locks.db*"):
            file.unlink()


class RedisStore(Store):
    servers: tuple[RedisServer, ...] = ()

    def start(self) -> None:
        self.servers = tuple(RedisServer(self.directory) for _ in range(3))
        start_all(self.servers)

    def nodes(self) -> str:
        return ",".join(server.url() for server in self.servers)

    def empty(self) -> None:
        self.end()
        self.start()

    def end(self) -> None:
        for server in self.servers:
            server.kill()


class ReplicatedStore(RedisStore):
    """One master with two replicas."""

    replicas: tuple[RedisServer, ...] = ()

    def start(self) -> None:
        master = RedisServer(self.directory, "--repl-diskless-sync-delay", 0)  # saves 5 s
        self.servers = (master,)
        start_all(self.servers)
        self.replicas = tuple(RedisServer(self.directory, "--replicaof", master.host, master.port) for _ in range(2))
        start_all(self.replicas)
        eventually(lambda: str(master.call("INFO", "replication")).count("state=online") == 2, "the replicas follow")

    def end(self) -> None:
        for server in (*self.replicas, *self.servers):
            server.kill()


class ClusterStore(Store):
    """Three slots on three masters of a Redis Cluster."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory)
        self.cluster, self._running = redis_cluster.Cluster(place=directory), ExitStack()

    def start(self) -> None:
        self._running.enter_context(self.cluster)

    def nodes(self) -> str:
        return ",".join(map(self.cluster.url, self.cluster.tags()))

    def empty(self) -> None:
        for master in self.cluster.masters():
            master.call("FLUSHALL")

    def end(self) -> None:
        self._running.close()


STORES: dict[str, type[Store]] = {
    "postgresql": PostgreSQLStore,
    "mariadb": MariaDBStore,
    "sqlite": SQLiteStore,
    "redis": RedisStore,
    "replicated": ReplicatedStore,
    "cluster": ClusterStore,
}
