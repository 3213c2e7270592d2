"""A writable replica of MariaDB or MySQL grants no lock and is never written to. The active side of a pair keeps working."""

import os
import unittest

from server_fixture import HAS_MYSQL, ServerFixture
from shared.databases import USER, DatabaseServer, MariaDB, MySQL
from shared.polling import eventually

REFUSED = 69
INIT = ("init", "--force", "--yes")
GUARD = "SELECT * FROM redlock_locks WHERE name = 'redlock:guard'"


def url_of(server: DatabaseServer, lock: str = "table") -> str:
    return f"{server.url()}?connect_timeout=20&lock={lock}"


class TwoServers(ServerFixture):
    other: DatabaseServer

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.other = cls.kind(cls.directory / "other", *cls.options)
        cls.addClassCleanup(cls.other.end)
        cls.other.create()

    def await_guard(self) -> None:
        tables = "SHOW TABLES LIKE 'redlock_locks'"
        eventually(lambda: self.other.query(tables) and self.other.query(GUARD) == self.server.query(GUARD), "the same mark")

    def expect_refusal(self, server: DatabaseServer, cure: str = "STOP SLAVE") -> None:
        before = server.query("SELECT * FROM redlock_locks")
        for command in ((), INIT, ("status",)):
            self.assertIn(cure, self.expect_exit(REFUSED, url_of(server), *command))
        self.assertIn(cure, self.expect_exit(REFUSED, url_of(server, "session")))
        self.assertEqual(server.query("SELECT * FROM redlock_locks"), before)


class InMariaDB(TwoServers):
    kind = MariaDB
    options = ("--log-bin=log", "--innodb-log-file-size=8M")  # without sync_binlog, each restart causes a quarantine

    def setUp(self) -> None:
        for sql in ("STOP ALL SLAVES; RESET SLAVE ALL", "DROP TABLE IF EXISTS redlock_locks; RESET MASTER"):
            for server in (self.server, self.other):
                server.query(sql)

    def follow(self, replica: DatabaseServer, primary: DatabaseServer, name: str = "") -> None:
        replica.query(
            f"CHANGE MASTER '{name}' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {primary.port}, MASTER_USER = 'root',"
            f" MASTER_USE_GTID = no, MASTER_CONNECT_RETRY = 1; START SLAVE '{name}'"
        )
        eventually(lambda: [["0"]] != [row[1:] for row in primary.query("SHOW STATUS LIKE 'Slaves_connected'")], "a replica")

    def test_a_replica_is_refused_until_it_is_promoted(self) -> None:
        self.follow(self.other, self.server, "named")
        self.addCleanup(self.other.query, "STOP SLAVE 'named'; RESET SLAVE 'named' ALL")
        self.expect_exit(0, url_of(self.server), *INIT)
        self.await_guard()
        self.expect_refusal(self.other)
        self.addCleanup(self.server.restart)
        self.server.end()
        self.expect_refusal(self.other)  # the primary may only be restarting
        self.other.query("STOP SLAVE 'named'")
        self.expect_exit(0, url_of(self.other), *INIT)
        self.expect_exit(0, url_of(self.other))

    def test_a_replica_gets_no_table_of_its_own(self) -> None:
        self.follow(self.other, self.server)
        eventually(lambda: self.other.query("SHOW STATUS LIKE 'Slave_running'")[0][1] == "ON", "it replicates")
        for lock in ("table", "session"):
            self.assertIn("STOP SLAVE", self.expect_exit(REFUSED, url_of(self.other, lock)))
        self.assertEqual(self.other.query("SHOW TABLES"), [])

    def test_nor_does_a_replica_with_a_named_connection(self) -> None:
        self.other.restart()  # until then, its status shows the unnamed connections of other tests
        self.follow(self.other, self.server, "named")
        self.addCleanup(self.other.query, "STOP SLAVE 'named'; RESET SLAVE 'named' ALL")
        for lock in ("table", "session"):
            self.assertIn("STOP ALL SLAVES", self.expect_exit(REFUSED, url_of(self.other, lock)))
        self.assertEqual(self.other.query("SHOW TABLES"), [])

    def pair(self) -> None:
        self.follow(self.other, self.server)
        self.follow(self.server, self.other)
        self.expect_exit(0, url_of(self.server), *INIT)
        self.await_guard()

    def test_the_active_side_of_a_pair_survives_what_causes_a_quarantine(self) -> None:
        self.pair()
        self.expect_exit(0, url_of(self.server))
        self.expect_refusal(self.other)
        self.server.query("DO SLEEP(1.1); OPTIMIZE LOCAL TABLE redlock_locks")  # the table's age is in whole seconds
        mark = self.server.query(GUARD)[0][5]
        self.expect_exit(0, url_of(self.server, "session"))  # renames the data, and leaves the mark as it is
        self.expect_exit(0, url_of(self.server), *INIT)
        self.assertNotEqual(self.server.query(GUARD)[0][5], mark)
        self.expect_exit(0, url_of(self.server))
        self.await_guard()
        self.expect_refusal(self.other)

    def test_connected_clients_do_not_take_the_mark_back_after_a_switchover(self) -> None:
        self.pair()
        holder = self.background(
            os.environ["REDLOCK"], "--nodes", url_of(self.server), "run", "--ttl", "5s", "held", "--", "sleep", "100"
        )
        eventually(lambda: self.other.query("SELECT 1 FROM redlock_locks WHERE name = 'lock:held'"), "the lock is held")
        self.other.query("STOP SLAVE")
        self.expect_exit(0, url_of(self.other), *INIT)
        eventually(lambda: not holder.up, "the holder loses its lock", 30)
        self.assertIn("STOP SLAVE", holder.log.read_text())
        self.assertEqual(self.server.query(GUARD), self.other.query(GUARD))
        self.expect_exit(0, url_of(self.other))


@unittest.skipUnless(HAS_MYSQL, "it needs MySQL first on PATH")
class InMySQL(TwoServers):
    kind = MySQL

    def test_a_replica_is_refused_if_the_user_may_see_its_state(self) -> None:
        self.server.query("CREATE USER copier@'127.0.0.1'; GRANT REPLICATION SLAVE ON *.* TO copier@'127.0.0.1'")
        log, position = self.server.query("FLUSH BINARY LOGS; SHOW BINARY LOGS")[-1][:2]
        self.other.query(
            f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {self.server.port}, SOURCE_USER = 'copier',"
            f" SOURCE_LOG_FILE = '{log}', SOURCE_LOG_POS = {position}; START REPLICA"
        )
        self.expect_exit(0, url_of(self.server), *INIT)
        self.await_guard()
        self.other.query(f"GRANT SELECT ON performance_schema.replication_applier_status TO {USER}@'127.0.0.1'")
        self.expect_refusal(self.other, "STOP REPLICA")
        self.other.query("STOP REPLICA")
        self.expect_exit(0, url_of(self.other), *INIT)
        self.expect_exit(0, url_of(self.other))


if __name__ == "__main__":
    unittest.main()
