"""Scripts leave the user's files, Docker engine, networks and databases alone. All of these are stand-ins here."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from shared import manual
from shared.databases import MariaDB, MySQL
from shared.ports import free_port, listens
from shared.processes import Failed
from shared.redis_server import RedisServer

ROOT = Path(__file__).resolve().parents[2]
# Runs in a mount namespace, and gives it the files of an installed Docker.
WITH_DOCKER = """mount -t tmpfs none /run; mount -t tmpfs none /etc/docker; mkdir /run/containerd /run/docker
touch /etc/docker/daemon.json /run/containerd/containerd.sock /run/docker/plugins; exec "$@"
"""


class Machine(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tools = self.work / "bin"

    def call(self, *command: str | Path, **variables: str) -> subprocess.CompletedProcess[str]:
        env = {"PATH": f"{self.tools}:/usr/bin:/usr/sbin", "PYTHONPATH": str(ROOT / "scripts"), **variables}
        env |= dict.fromkeys(("HOME", "TMPDIR", "XDG_RUNTIME_DIR", "XDG_CACHE_HOME"), str(self.work))
        return subprocess.run(command, cwd=self.work, env=env, capture_output=True, text=True, timeout=60, check=False)


class Directories(Machine):
    def assert_keeps(self, name: str, *command: str | Path, **variables: str) -> None:
        file = self.work / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("mine")
        done = self.call(*command, **variables)
        self.assertEqual(file.read_text(), "mine")
        self.assertIn("was not created by", done.stderr)
        self.assertNotEqual(done.returncode, 0)

    def test_nodes(self) -> None:
        self.assert_keeps("data/3/notes", ROOT / "scripts/nodes", "stop", REDLOCK_NODES_DIR=str(self.work / "data"))

    def test_nodes_deletes_its_own_data(self) -> None:
        node = self.work / "data/1"
        node.mkdir(parents=True)
        (node / "port").write_text(str(free_port()))
        self.call(ROOT / "scripts/nodes", "stop", REDLOCK_NODES_DIR=str(node.parent))
        self.assertFalse(node.parent.exists())

    def test_nodes_spares_a_server_that_has_got_its_pid_and_port(self) -> None:
        server = RedisServer(self.work)
        self.addCleanup(server.kill)
        server.start()
        server.wait_up()
        node = self.work / "data/1"
        node.mkdir(parents=True)
        (node / "port").write_text(str(server.port))
        (node / "pid").write_text(server.facts("INFO", "server")["process_id"])
        self.call(ROOT / "scripts/nodes", "stop", REDLOCK_NODES_DIR=str(node.parent))
        self.assertTrue(listens(server.port))

    def test_npm_clients(self) -> None:
        for tool in ("node", "npm"):
            manual.stand_in(self.tools, tool, "true")
        for script in (ROOT / "chaos/adapters/npm-redlock/run", ROOT / "bench/peers/npm/run"):
            with self.subTest(script):
                self.assert_keeps("app/package.json", script, "--install-only", "app")
                self.assert_keeps("other/node_modules/a", script, "--install-only", "other")
                for _ in range(2):
                    self.assertEqual(self.call(script, "--install-only", script.parent.name).returncode, 0)
                    (self.work / script.parent.name / "installed").unlink()

    def test_kubernetes_logs(self) -> None:
        if self.call("/usr/bin/python3", "-c", "import redis, yaml").returncode:
            self.skipTest("it needs 'scripts/setup deploy'")
        self.assert_keeps("tls/key", ROOT / "tests/deploy/kubernetes/run", "--logs", ".", "--program", "missing", "tls")


class Docker(Machine):
    def up(self, routes: str = "") -> str:
        """Runs chaos/up until it creates the containers, which fails. Returns its calls of Docker, and its messages."""
        fails = 'case "$*" in pull* | *inspect* | *--no-start) exit 1; esac'
        manual.stand_in(self.tools, "docker", f'echo "$* $REDLOCK_CHAOS_NET" >>calls; {fails}')
        manual.stand_in(self.tools, "ip", f"echo '{routes}'")
        (self.work / "calls").write_text("")
        said = self.call(ROOT / "chaos/up").stderr
        return (self.work / "calls").read_text() + said

    def test_chaos_removes_only_its_own_project_and_image(self) -> None:
        self.assertRegex(self.up(), r"(?s)import [^\n]* (redlock-chaos-\d+) .*compose [^\n]* \1 down .*image rm \1 ")

    def test_chaos_avoids_networks_that_are_in_use(self) -> None:
        self.assertIn("--no-start 10.78.2\n", self.up("default dev eth0\n0.0.0.0/1 dev tun0\n10.78.0.0/23 dev br0"))
        refused = self.up("10.0.0.0/8 dev tun0")
        self.assertIn("--processes", refused)
        self.assertNotIn("--no-start", refused)

    def test_an_engine_of_our_own_shares_nothing_with_the_installed_one(self) -> None:
        inside = ("unshare", "--mount", "--net", "sh", "-ec", WITH_DOCKER, "sh")
        if self.call(*inside, "true").returncode:
            self.skipTest("it needs root and /etc/docker")
        look = "find /etc/docker /run/containerd /run/docker -type f >seen"
        manual.stand_in(self.tools, "dockerd", f"{look}; touch ready; exec sleep 60")
        manual.stand_in(self.tools, "containerd", "true")
        manual.stand_in(self.tools, "docker", "env >>variables; test -e ready")
        script = "import os, shared.engine\nwith shared.engine.own_engine(): os.system('docker')"
        users = dict.fromkeys(("DOCKER_CONTEXT", "COMPOSE_FILE", "BUILDX_BUILDER"), "of-the-user")
        done = self.call(*inside, sys.executable, "-Bc", script, **users)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((self.work / "seen").read_text(), "")
        self.assertNotIn("of-the-user", (self.work / "variables").read_text())


class Databases(Machine):
    def test_mysql_stays_away_from_the_installed_server(self) -> None:
        manual.stand_in(self.tools, "mysql", "true")
        server = MySQL(self.work / "server", programs=self.tools)
        self.assertIn("--loose-mysqlx=0", server.server_line())
        with mock.patch.dict(os.environ, PATH=str(self.tools)):
            self.assertIn("--host=localhost", server.client_line("SELECT 1"))

    def test_mariadb_leaves_the_installed_pam_helper_alone(self) -> None:
        self.assertIn("--rpm", MariaDB(self.work / "server", programs=self.tools).install_line())

    def test_the_advice_for_mariadb_cannot_remove_mysql(self) -> None:
        with mock.patch("shutil.which", return_value=None), self.assertRaisesRegex(Failed, "--no-remove"):
            MariaDB.find_program()


if __name__ == "__main__":
    unittest.main()
