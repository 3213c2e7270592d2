"""Converts between the contents of a store and the text of a fixture.

A fixture has one line for each key, table or row, as the release wrote it. Only these parts are replaced:

- The whole seconds of each timestamp become <now+N>, relative to the time of the recording.
- What identifies the server becomes a name such as <run_id0>, because no other server can have the same identity.
- A database stores an agent's record in hexadecimal digits. To show its timestamps, it becomes <hex:PERCENT-ENCODED>.
"""

import json
import re
import socket
import sqlite3
import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from pathlib import Path
from urllib.parse import quote, unquote_to_bytes

from shared import stores
from shared.processes import output
from shared.redis_cluster import slot_of
from shared.redis_server import RedisServer

# Seconds from now, for ordinary times, INCR counters and locks without expiry. Timestamps have no delimiters in
# some values, so only their size tells them from other digits.
HORIZONS = (0, 86_400, 3_155_695_200)
MIN_OFFSET, MAX_OFFSET = -600, 7200
OTHER_SERVER = "5" * 32


def with_relative_times(text: str, now: int) -> str:
    text = re.sub(r"(?<=')(3\d){43}[0-9a-f]+(?=')", lambda match: f"<hex:{quote(bytes.fromhex(match[0]), ' ')}>", text)
    for digits in {match[1] for match in re.finditer(r"(?=(\d{10})\d{3})", text)}:
        if any(MIN_OFFSET <= int(digits) - now - horizon <= MAX_OFFSET for horizon in HORIZONS):
            text = text.replace(digits, f"<now{int(digits) - now:+}>")
    return text


def with_absolute_times(text: str, now: int) -> str:
    text = re.sub(r"<now([+-]\d+)>", lambda match: str(now + int(match[1])), text)
    return re.sub(r"<hex:(.*?)>", lambda match: unquote_to_bytes(match[1]).hex(), text)


def fnv_id(text: str) -> str:
    """The ID of a database in the guard's mark. A test that asked the product for it would not notice a change."""
    halves = [0xCBF29CE484222325, 0x84222325CBF29CE4]
    for byte in text.encode():
        halves = [(half ^ byte) * 0x100000001B3 % 2**64 for half in halves]
    return "".join(f"{half:016x}" for half in halves)


def literal(data: bytes) -> str:
    return "'" + data.decode().replace("'", "''") + "'"


class Dump:
    suffix = ".sql"

    def __init__(self, store: stores.Store) -> None:
        self.store = store

    def lines(self) -> Iterator[str]:
        raise NotImplementedError

    def create(self, tables: Sequence[str]) -> None:
        """Removes everything, and creates these tables."""
        raise NotImplementedError

    def fill(self, rows: Sequence[str]) -> None:
        """Replaces all keys or rows."""
        raise NotImplementedError

    def location(self) -> dict[str, str]:
        return {}

    def identity(self) -> dict[str, str]:
        """Returns the IDs by which the guard notices that the data are on another server."""
        raise NotImplementedError

    def record(self, header: str) -> str:
        text = header + "".join(f"{line}\n" for line in self.lines())
        for name, value in self.identity().items():
            assert value in text, f"the guard's mark does not have the {name} {value}"
        for name, value in (self.location() | self.identity()).items():
            text = re.sub(rf"\b{re.escape(value)}\b", f"<{name}>", text)
        assert not re.search(r"voters1 .*127\.0\.0\.1", text), "the node list has another form of address"
        return with_relative_times(text, int(time.time()))

    def load(self, text: str, same_server: bool) -> None:
        """`text` has absolute times. With `same_server`, the data look as if they had always been on this server."""
        lines = [line for line in text.splitlines() if not line.startswith("--")]
        self.create([line for line in lines if line.startswith("CREATE")])
        rows, location = [line for line in lines if not line.startswith("CREATE")], self.location()

        def fill(values: dict[str, str]) -> None:
            self.fill([re.sub(r"<(\w+)>", lambda match: values.get(str(match[1]), OTHER_SERVER), row) for row in rows])

        fill(location)
        if same_server:  # a database's identity depends on its rows
            fill(location | self.identity())


class RedisDump(Dump):
    """Each line is [node, key, value, expiry in ms or null]."""

    suffix = ".txt"

    def servers(self) -> Sequence[RedisServer]:
        assert isinstance(self.store, stores.RedisStore)
        return self.store.servers

    def lines(self) -> Iterator[str]:
        for node, server in enumerate(self.servers()):
            for key in sorted(server.call("KEYS", "*")):
                expiry = server.call("PEXPIRETIME", key)
                yield json.dumps([node, key, server.call("GET", key), expiry if expiry > 0 else None])

    def create(self, tables: Sequence[str]) -> None:
        pass

    def fill(self, rows: Sequence[str]) -> None:
        servers = self.servers()
        for server in servers:
            server.call("FLUSHALL")
        for node, key, value, expiry in map(json.loads, rows):
            servers[node].call("SET", key, value)
            if expiry:
                servers[node].call("PEXPIREAT", key, expiry)

    def location(self) -> dict[str, str]:
        host = socket.gethostname()
        return {f"address{node}": f"{host}/127.0.0.1:{server.port}" for node, server in enumerate(self.servers())}

    def identity(self) -> dict[str, str]:
        facts = [server.facts("INFO") for server in self.servers()]
        return {f"{name}{node}": each[name][:32] for node, each in enumerate(facts) for name in ("run_id", "master_replid")}


class ClusterDump(RedisDump):
    store: stores.ClusterStore

    def servers(self) -> Sequence[RedisServer]:
        return self.store.cluster.masters()

    def location(self) -> dict[str, str]:
        cluster, found = self.store.cluster, {}
        for node, (server, tag) in enumerate(zip(self.servers(), cluster.tags())):
            found[f"address{node}"] = f"{socket.gethostname()}/{tag}@{cluster.servers[0].address}"
            found[f"epoch{node}"] = str((int(server.facts("CLUSTER", "INFO")["cluster_my_epoch"]) + 1) << 40)
        return found

    def identity(self) -> dict[str, str]:
        ids = super().identity()
        for node, tag in enumerate(self.store.cluster.tags()):
            ids[f"run_id{node}"] = f"{int(ids[f'run_id{node}'], 16) ^ ((slot_of(tag) + 1) << 48):032x}"
        return ids


class ServerDump(Dump):
    store: stores.Server

    def value(self, sql: str) -> str:
        return self.store.database.query(sql)[0][0]

    def create(self, tables: Sequence[str]) -> None:
        self.store.empty()
        self.store.database.query("".join(tables))
        self._tables = re.findall(r"redlock_[a-z]+\b", "".join(line.partition("(")[0] for line in tables))

    def fill(self, rows: Sequence[str]) -> None:
        self.store.database.query("".join([*(f"DELETE FROM {table};" for table in self._tables), *rows]))


class PostgreSQLDump(ServerDump):
    def lines(self) -> Iterator[str]:
        database = self.store.database
        dump = output([database.programs / "pg_dump", "--inserts", "--no-owner", database.url()]).replace("public.", "")
        keys = dict(re.findall(r"ALTER TABLE ONLY (\w+)\s+ADD (CONSTRAINT .*);", dump))
        for table, columns, rest in re.findall(r"CREATE TABLE (\w+) \((.*?)\n\)(.*?);", dump, re.DOTALL):
            yield " ".join(f"CREATE TABLE {table} ({columns.strip()}, {keys[table]}){rest};".split())
        for row in sorted(re.findall(r"^INSERT INTO .*?\);$", dump, re.DOTALL | re.MULTILINE)):
            row = re.sub(r"'\\x([0-9a-f]+)'", lambda match: literal(bytes.fromhex(match[1])), row)
            yield re.sub("'[^']*'", lambda text: "E" + text[0].replace("\n", "\\n") if "\n" in text[0] else text[0], row)

    def identity(self) -> dict[str, str]:
        server = self.value(
            "SELECT concat_ws('.', system_identifier, d.oid, 'redlock_locks'::regclass::oid)"
            " FROM pg_control_system(), pg_database d WHERE datname = current_database()"
        )
        return {"server": fnv_id(server)}


class MariaDBDump(ServerDump):
    def lines(self) -> Iterator[str]:
        table = self.store.database.query("SHOW CREATE TABLE redlock_locks")[0][1]
        yield " ".join(table.replace("\\n", " ").split()) + ";"
        for row in self.store.database.query("SELECT * FROM redlock_locks ORDER BY name"):  # the client escapes as SQL does
            values = (cell if cell == "NULL" or cell.isdigit() else literal(cell.encode()) for cell in row)
            yield f"INSERT INTO redlock_locks VALUES ({', '.join(values)});"

    def location(self) -> dict[str, str]:
        created = self.value(
            "SELECT UNIX_TIMESTAMP(create_time) FROM information_schema.tables WHERE table_name = 'redlock_locks'"
        )
        return {"created": created}

    def identity(self) -> dict[str, str]:
        return {
            "server": fnv_id(self.value("SELECT CONCAT(owner, '.', @@server_id) FROM redlock_locks WHERE name = 'redlock:guard'"))
        }


class SQLiteDump(Dump):
    @property
    def file(self) -> Path:
        return self.store.directory / "locks.db"

    def connect(self) -> closing[sqlite3.Connection]:
        return closing(sqlite3.connect(self.file))

    def lines(self) -> Iterator[str]:
        with self.connect() as database:
            yield from (f"{sql};" for [sql] in database.execute("SELECT sql FROM sqlite_schema"))
            for row in (line for line in database.iterdump() if line.startswith("INSERT")):
                row = re.sub(r"X'([0-9A-F]+)'", lambda match: f"CAST({literal(bytes.fromhex(match[1]))} AS BLOB)", row)
                yield row.replace("\n", "'||char(10)||'")

    def create(self, tables: Sequence[str]) -> None:
        self.store.empty()
        with self.connect() as database:
            database.executescript("".join(["PRAGMA page_size = 1024; PRAGMA journal_mode = WAL;", *tables]))

    def fill(self, rows: Sequence[str]) -> None:
        with self.connect() as database:
            deletions = [f"DELETE FROM {table};" for [table] in database.execute("SELECT name FROM sqlite_schema")]
            database.executescript("".join(["BEGIN;", *deletions, *rows, "COMMIT;"]))

    def identity(self) -> dict[str, str]:
        inode, born, device = map(int, output(["stat", "-c", "%i %.9W %d", self.file], {"LC_ALL": "C"}).replace(".", "").split())
        with self.connect() as database:
            [server] = database.execute("SELECT server FROM redlock_node").fetchone()
        return {"server": fnv_id(f"{server}-{inode:x}-{born or device:x}")}


DUMPS: dict[str, type[Dump]] = {
    "redis": RedisDump,
    "replicated": RedisDump,
    "cluster": ClusterDump,
    "postgresql": PostgreSQLDump,
    "mariadb": MariaDBDump,
    "sqlite": SQLiteDump,
}
