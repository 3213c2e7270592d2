"""Each member of a multi-primary cluster has its own session locks. So clients refuse them there."""

import json
import unittest
import uuid
from pathlib import Path

from server_fixture import HAS_MYSQL, ServerFixture
from shared.databases import MariaDB, MySQL
from shared.polling import eventually
from shared.ports import free_port

GALERA = Path("/usr/lib/galera/libgalera_smm.so")


class ClusterTest(ServerFixture):
    def restart_with(self, *options: str) -> None:
        self.server.options = options
        self.server.restart()

    def url(self, lock: str = "session") -> str:
        return f"{self.server.url()}?lock={lock}&connect_timeout=5"

    def assert_only_session_locks_are_refused(self, cluster: str) -> None:
        said = self.expect_exit(69, self.url())
        self.assertIn(cluster, said)
        self.assertIn("remove lock=session", said)
        findings = json.loads(self.expect_exit(2, self.url(), "doctor", "--json"))["findings"]
        self.assertTrue(any(cluster in each["what"] for each in findings), findings)
        self.expect_exit(0, self.url("table"), "init", "--force", "--yes")
        self.expect_exit(0, self.url("table"))


@unittest.skipUnless(GALERA.exists(), "it needs Galera: apt-get install galera-4")
class InGalera(ClusterTest):
    kind = MariaDB

    def test_a_member_grants_no_session_lock(self) -> None:
        self.expect_exit(0, self.url())
        self.restart_with(
            "--binlog-format=ROW",
            "--wsrep-on=ON",
            f"--wsrep-provider={GALERA}",
            "--wsrep-cluster-address=gcomm://",
            "--wsrep-node-address=127.0.0.1",
            f"--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://127.0.0.1:{free_port()}",
        )
        eventually(lambda: self.server.query("SHOW STATUS LIKE 'wsrep_ready'") == [["wsrep_ready", "ON"]], "the member is ready")
        self.assert_only_session_locks_are_refused("Galera")


@unittest.skipUnless(HAS_MYSQL, "it needs MySQL first on PATH")
class InGroupReplication(ClusterTest):
    kind = MySQL

    def test_only_multi_primary_mode_is_refused(self) -> None:
        self.restart_with("--plugin-load-add=group_replication.so", "--group-replication-start-on-boot=OFF")
        self.server.query("SET GLOBAL group_replication_single_primary_mode = OFF")
        self.expect_exit(0, self.url())  # the server belongs to no group
        self.server.query(f"SET GLOBAL group_replication_group_name = '{uuid.uuid4()}'")
        self.assert_only_session_locks_are_refused("Group Replication")
        self.server.query("SET GLOBAL group_replication_single_primary_mode = ON")
        self.expect_exit(0, self.url())


if __name__ == "__main__":
    unittest.main()
