"""Each member of a multi-primary cluster has its own session locks. `doctor` warns of that, and clients do not."""

import json
import shutil
import unittest
import uuid
from pathlib import Path

from server_fixture import ServerFixture, run_cli
from shared.databases import MariaDB, MySQL
from shared.polling import eventually
from shared.ports import free_port

GALERA = Path("/usr/lib/galera/libgalera_smm.so")
# scripts/servers puts MySQL first on PATH. MariaDB's mysqld is a link.
HAS_MYSQL = Path(shutil.which("mysqld") or "").resolve().name == "mysqld"


class ClusterTest(ServerFixture):
    def restart_with(self, *options: str) -> None:
        self.server.options = options
        self.server.restart()

    def doctor(self, lock: str = "session") -> tuple[int, list[dict[str, str]]]:
        done = run_cli(f"{self.server.url()}?lock={lock}&connect_timeout=5", "doctor", "--json")
        return done.returncode, [each for each in json.loads(done.stdout)["findings"] if each["id"] == "multi-primary"]

    def assert_only_doctor_warns(self, cluster: str) -> None:
        code, [finding] = self.doctor()
        self.assertEqual((code, finding["severity"]), (1, "warning"))
        self.assertIn(cluster, finding["what"])
        self.assertEqual(self.doctor("table")[1], [])
        self.assertEqual(self.expect_exit(0, f"{self.server.url()}?lock=session&connect_timeout=5"), "")


@unittest.skipUnless(GALERA.exists(), "it needs Galera: apt-get install galera-4")
class InGalera(ClusterTest):
    kind = MariaDB

    def test_a_member_draws_a_warning(self) -> None:
        self.assertEqual(self.doctor(), (0, []))
        self.restart_with(
            "--binlog-format=ROW",
            "--wsrep-on=ON",
            f"--wsrep-provider={GALERA}",
            "--wsrep-cluster-address=gcomm://",
            "--wsrep-node-address=127.0.0.1",
            f"--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://127.0.0.1:{free_port()}",
        )
        eventually(lambda: self.server.query("SHOW STATUS LIKE 'wsrep_ready'") == [["wsrep_ready", "ON"]], "the member is ready")
        self.assert_only_doctor_warns("Galera")


@unittest.skipUnless(HAS_MYSQL, "it needs MySQL first on PATH")
class InGroupReplication(ClusterTest):
    kind = MySQL

    def test_only_multi_primary_mode_draws_a_warning(self) -> None:
        self.restart_with("--plugin-load-add=group_replication.so", "--group-replication-start-on-boot=OFF")
        self.server.query("SET GLOBAL group_replication_single_primary_mode = OFF")
        self.assertEqual(self.doctor(), (0, []), "the server belongs to no group")
        self.server.query(f"SET GLOBAL group_replication_group_name = '{uuid.uuid4()}'")
        self.assert_only_doctor_warns("Group Replication")
        self.server.query("SET GLOBAL group_replication_single_primary_mode = ON")
        self.assertEqual(self.doctor(), (0, []))


if __name__ == "__main__":
    unittest.main()
