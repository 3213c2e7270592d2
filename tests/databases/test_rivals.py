"""A PostgreSQL server grants no lock while another host of the same URL is a different writable server."""

import os
import signal
import socket
import tempfile
import time
import unittest
from pathlib import Path

from server_fixture import ServerFixture
from shared import processes
from shared.databases import LOGIN, PASSWORD, USER, PostgreSQL
from shared.polling import eventually
from shared.ports import free_port

REFUSED = 69
CURE = "stop the former primary"
CLIENTS = "SELECT pid FROM pg_stat_activity WHERE application_name = 'redlock' AND state = 'idle' AND query != ''"


def url_of(*ports: int, timeout: int = 20) -> str:
    hosts = ",".join(f"127.0.0.1:{port}" for port in ports)
    return f"postgresql://{LOGIN}@{hosts}/postgres?target_session_attrs=read-write&connect_timeout={timeout}"


class SeveralHosts(ServerFixture):
    kind = PostgreSQL

    def setUp(self) -> None:
        self.expect_exit(0, url_of(self.server.port), "init", "--force", "--yes")

    def standby(self) -> PostgreSQL:
        place = Path(tempfile.mkdtemp(dir=self.directory))
        place.chmod(0o755)
        other = PostgreSQL(place / "server")
        self.addCleanup(other.end)
        backup = [other.programs / "pg_basebackup", "-D", other.data, "-d", self.server.url(), "-c", "fast", "-RN"]
        processes.output(processes.unprivileged(*backup))
        other.restart()
        return other

    def pooler(self) -> int:
        port = free_port()
        settings = self.directory / f"{port}.ini"
        settings.write_text(
            f"[databases]\npostgres = host=127.0.0.1 port={self.server.port} user={USER} password={PASSWORD}\n[pgbouncer]\n"
            f"pool_mode = transaction\nauth_type = any\nunix_socket_dir =\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n"
        )
        pooler = self.background(*processes.unprivileged("/usr/sbin/pgbouncer", settings))
        pooler.wait_ready(lambda: "process up" in pooler.log.read_text())
        return port

    def redlock(self, url: str, *arguments: object) -> processes.Process:
        return self.background(os.environ["REDLOCK"], "--nodes", url, *arguments)

    def test_standbys_dead_hosts_and_poolers_are_no_rivals(self) -> None:
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        self.expect_exit(0, url_of(self.server.port, free_port(), self.standby().port))
        self.expect_exit(0, url_of(self.pooler(), self.pooler(), self.server.port))
        self.expect_exit(0, url_of(self.server.port, silent, timeout=2), "run", "--wait", "40s", "job", "--", "true")

    def test_a_former_primary_and_its_successor_are_refused_until_one_is_stopped(self) -> None:
        successor = self.standby()
        successor.query("SELECT pg_promote()")
        self.expect_exit(0, url_of(successor.port), "init", "--force", "--yes")
        ports = (self.server.port, successor.port)
        for url in (url_of(*ports), url_of(*reversed(ports)), url_of(free_port(), self.pooler(), successor.port)):
            said = self.expect_exit(REFUSED, url)
            self.assertIn(CURE, said)
            self.assertIn(f"127.0.0.1:{successor.port}", said)
        for command in (["status"], ["inspect", "job"], ["init", "--force", "--yes"]):
            self.assertIn(CURE, self.expect_exit(REFUSED, url_of(*ports), *command))
        self.addCleanup(self.server.restart)
        self.server.end()
        self.expect_exit(0, url_of(*ports))

    def test_two_promoted_standbys_differ_although_they_share_a_timeline(self) -> None:
        both = [self.standby(), self.standby()]
        for server in both:
            server.query("SELECT pg_promote()")
            server.query("DROP TABLE redlock_locks")
        self.assertIn(CURE, self.expect_exit(REFUSED, url_of(*(server.port for server in both))))
        for server in both:
            self.assertEqual(server.query("SELECT to_regclass('redlock_locks') IS NULL"), [["t"]], "nothing is written")

    def test_a_connected_holder_notices_a_promotion(self) -> None:
        successor = self.standby()
        holder = self.redlock(url_of(self.server.port, successor.port), "run", "--ttl", "5s", "held", "--", "sleep", "100")
        eventually(lambda: self.server.query("SELECT 1 FROM redlock_locks WHERE name = 'lock:held'"), "the lock is held")
        successor.query("SELECT pg_promote()")
        eventually(lambda: not holder.up, "the holder loses its lock", 30)
        self.assertIn(CURE, holder.log.read_text())

    def test_a_paused_waiter_asks_the_other_hosts_before_it_takes_the_lock(self) -> None:
        successor, ran = self.standby(), self.directory / "ran"
        self.expect_exit(0, url_of(self.server.port), "acquire", "--ttl", "30s", "awaited")
        waiter = self.redlock(url_of(self.server.port, successor.port), "run", "--wait", "60s", "awaited", "--", "touch", ran)
        eventually(lambda: self.server.query("SELECT 1 FROM redlock_locks WHERE more LIKE '%waits%'"), "the waiter is queued")
        waiter.pause()
        self.addCleanup(waiter.resume)
        # The open connection to the successor hangs, so its answer cannot overtake the vote by chance.
        for [pid] in successor.query(CLIENTS):
            os.kill(int(pid), signal.SIGSTOP)
            self.addCleanup(os.kill, int(pid), signal.SIGCONT)
        successor.query("SELECT pg_promote()")
        self.server.query("DELETE FROM redlock_locks WHERE name = 'lock:awaited'")
        time.sleep(5.1)  # longer than a client trusts its last answers
        waiter.resume()
        eventually(lambda: ran.exists() or "writable" in waiter.log.read_text(), "the waiter reacts", 30)
        self.assertFalse(ran.exists())


if __name__ == "__main__":
    unittest.main()
