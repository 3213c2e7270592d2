"""Locks in an application's database neither harm its backups, migrations and pools, nor fail silently because of them."""

import contextlib
import json
import os
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path

from server_fixture import ServerFixture, run_cli
from shared import certificates, manual, processes
from shared.databases import PASSWORD, USER, MariaDB, MySQL, PostgreSQL
from shared.polling import eventually


def redlock(url: str, *arguments: str, cwd: str | None = None, **env: str) -> tuple[int, str]:
    done = run_cli(url, *arguments, cwd=cwd, **env)
    return done.returncode, done.stdout + done.stderr


class WithServer(ServerFixture):
    def setUp(self) -> None:
        self.url = self.server.url() + "?connect_timeout=5"
        self.drop_tables()
        self.expect(0, "", self.server.url(), "init", "--force", "--yes")

    def drop_tables(self) -> None:
        self.server.query("DROP TABLE IF EXISTS redlock_locks, redlock_guard, redlock_notes")

    def expect(self, code: int, text: str, url: str, *arguments: str, **env: str) -> None:
        self.assertIn(text, " ".join(self.expect_exit(code, url, *arguments, **env).split()))

    def hold(self, url: str, *options: str) -> processes.Process:
        command = ("sh", "-c", "echo running; exec sleep 60")
        return self.background(os.environ["REDLOCK"], "--nodes", url, "run", *options, "leader", "--", *command)

    def await_row(self, sql: str) -> list[str]:
        return eventually(lambda: self.server.query(sql), sql, interval=0.1)[0]

    def convert_for_development(self, url: str) -> None:
        self.expect(69, "dev=true", url, "acquire", "--ttl=10s", "--try", "job")
        command = self.expect_exit(64, url + "&dev=true", "acquire", "--ttl=10s", "--try", "job").split("`")[1]
        self.server.query(shlex.split(command)[-1])
        self.expect(0, "", url + "&dev=true", "acquire", "--ttl=10s", "--try", "job")

    def assert_names_closed_session(self, connection: str, close: str) -> None:
        holder = self.hold(self.url + "&lock=session")
        eventually(lambda: "running" in holder.log.read_text(), "the command runs")
        self.server.query(close.format(*self.await_row(connection)))
        eventually(lambda: not holder.up, "the holder loses its lock")
        message = holder.log.read_text().splitlines()[-1]
        self.assertRegex(message, "session.*closed")
        self.assertNotRegex(message, "TTL|--ttl|paused|break")

    def missing_grants(self, user: str) -> str:
        url = self.url.replace(f"//{USER}:", f"//{user}:")
        findings = json.loads(redlock(url, "doctor", "--json")[1])["findings"]
        return "".join(finding["remedy"] for finding in findings if finding["id"] == "missing-privileges")


class InPostgreSQL(WithServer):
    kind = PostgreSQL

    @contextlib.contextmanager
    def session(self, sql: str) -> Iterator[None]:
        """Keeps a transaction open after these statements."""
        self.background(*self.server.client_line(f"{sql}; SELECT pg_sleep(60)"))
        [pid] = self.await_row("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        try:
            yield
        finally:
            self.server.query(f"SELECT pg_terminate_backend({pid}, 10000)")

    def test_changed_default_search_path_leads_to_no_second_set_of_tables(self) -> None:
        self.server.query(f"CREATE SCHEMA app; ALTER ROLE {USER} SET search_path = app")
        self.addCleanup(self.server.query, f"DROP SCHEMA app CASCADE; ALTER ROLE {USER} RESET search_path")
        self.expect(69, "?search_path=public", self.url)
        self.expect(2, "?search_path=app", self.url, "doctor")
        self.expect(0, "", self.url + "&search_path=public")
        for explicit in ("&search_path=app", "&options=-csearch_path%3Dapp"):
            self.expect(0, "", self.url + explicit, "init", "--force", "--yes")
            self.drop_tables()

    def test_conversion_for_development_concerns_only_the_schema_of_the_url(self) -> None:
        self.server.query("CREATE SCHEMA app")
        self.addCleanup(self.server.query, "DROP SCHEMA app CASCADE")
        self.convert_for_development(self.url + "&search_path=app")
        self.expect(0, "", self.url, "acquire", "--ttl=10s", "--try", "job")

    def test_connected_client_waits_for_the_restore_of_its_tables(self) -> None:
        dump = self.directory / "dump"
        processes.output([self.server.programs / "pg_dump", "-Fc", "-t", "redlock_*", "-f", dump, self.url])
        self.expect(0, "", self.url, "acquire", "--ttl", "30s", "leader")
        waiter = self.hold(self.url, "-v")
        self.await_row("SELECT 1 FROM redlock_locks WHERE more IS NOT NULL")
        self.drop_tables()
        eventually(lambda: "were dropped" in waiter.log.read_text(), "the client misses its tables", 20)
        processes.output([self.server.programs / "pg_restore", "--exit-on-error", "-d", self.url, dump])
        self.await_row("SELECT 1 FROM redlock_guard WHERE settles IS NOT NULL")

    def assert_leaves_tables_missing(self, url: str, *options: str) -> None:
        holder = self.hold(url, "-v", "--ttl", "3s", *options)
        eventually(lambda: "running" in holder.log.read_text(), "the command runs")
        self.drop_tables()

        def tables() -> list[list[str]]:
            return self.server.query("SELECT tablename FROM pg_tables WHERE tablename LIKE 'redlock%'")

        def has_tried_again() -> bool:
            return "were dropped" in holder.log.read_text().partition("standing by")[2]

        eventually(lambda: tables() or not holder.up or has_tried_again(), "the holder exits, or campaigns again", interval=0.2)
        self.assertEqual(tables(), [], holder.log.read_text())

    def test_holder_that_exits_waits_for_the_restore(self) -> None:
        self.assert_leaves_tables_missing(self.url)

    def test_campaign_waits_for_the_restore(self) -> None:
        self.assert_leaves_tables_missing(self.url, "--campaign")

    def test_campaign_with_fenced_session_locks_waits_for_the_restore(self) -> None:
        self.assert_leaves_tables_missing(self.url + "&lock=session", "--campaign", "--fence", "--max-hold", "3s")

    def test_closed_session_is_named_as_the_cause_of_a_loss(self) -> None:
        self.assert_names_closed_session(
            "SELECT pid FROM pg_locks WHERE locktype = 'advisory'", "SELECT pg_terminate_backend({})"
        )

    def test_documented_schema_leaves_the_first_migration_an_empty_one(self) -> None:
        self.server.query("CREATE DATABASE migrated")
        self.addCleanup(self.server.query, "ALTER ROLE CURRENT_USER RESET client_connection_check_interval")
        url = self.server.url().removesuffix("postgres") + "migrated"
        programs = self.directory / "bin"
        count = "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"
        manual.stand_in(programs, "prisma", f'psql -XAt "$SHOP_URL" -c "{count}" | grep -qx 0')  # Prisma's check for P3005
        manual.stand_in(programs, "redlock", f'[ "$*" = init ] && set -- init --force --yes; exec {os.environ["REDLOCK"]} "$@"')
        env = processes.environment(SHOP_URL=url, PATH=f"{programs}:{self.server.programs}:{os.environ['PATH']}")
        subprocess.run(
            ["sh", "-c", manual.strict(manual.MIGRATION.lines())], env=env, check=True, timeout=60, stdout=subprocess.DEVNULL
        )
        self.expect(0, "", url + "?schema=locks")

    def test_documented_migration_that_is_stopped_is_applied_once(self) -> None:
        self.server.query("CREATE TABLE applied (version integer)")
        self.addCleanup(self.server.query, "DROP TABLE applied")
        # The first migration hangs in its statement, and is stopped there. The second notes what still runs.
        running = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
        programs = self.directory / "migration"
        manual.stand_in(programs, "prisma", 'exec psql -X "$SHOP_URL" -c "INSERT INTO applied $STEP"')
        manual.stand_in(programs, "redlock", f'exec {os.environ["REDLOCK"]} --nodes "$SHOP_URL" "$@"')
        shell = ["env", f"SHOP_URL={self.server.url()}", f"PATH={programs}:{self.server.programs}:{os.environ['PATH']}"]
        lines = manual.MIGRATION.lines()
        self.addCleanup(self.server.query, "ALTER ROLE CURRENT_USER RESET client_connection_check_interval")
        self.addCleanup(self.server.query, f"SELECT pg_terminate_backend(pid) {running}")
        processes.output([*shell, "sh", "-c", manual.strict([line for line in lines if "ALTER" in line])], timeout=20)
        first = self.background(*shell, "STEP=SELECT 1 FROM pg_sleep(60)", "sh", "-c", f"exec {lines[-1]}")
        self.await_row(f"SELECT pid {running}")
        first.send_signal(signal.SIGTERM)
        processes.output([*shell, f"STEP=SELECT 2 + count(*) {running}", "sh", "-c", lines[-1]], timeout=60)
        self.assertEqual(self.server.query("SELECT version FROM applied"), [["2"]])

    def test_new_client_creates_no_tables_during_a_restore(self) -> None:
        self.drop_tables()
        for restore, application in (("SET application_name = pg_restore", "pg_restore"), ("CREATE TABLE restored ()", "psql")):
            with self.session(restore):
                self.expect(69, application, self.url)
        self.assertEqual(self.server.query("SELECT 1 FROM pg_tables WHERE tablename LIKE 'redlock%'"), [])

    def test_waiter_for_a_session_lock_does_not_block_a_migration(self) -> None:
        self.server.query("CREATE TABLE orders (id integer)")
        logged = len(self.server.log.read_text())
        for _ in range(2):
            self.hold(self.url + "&lock=session")
        waiter = "SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
        before = self.await_row(waiter)
        processes.output(self.server.client_line("CREATE INDEX CONCURRENTLY ON orders (id)"), timeout=20)
        self.assertEqual(self.await_row(waiter), before)
        self.assertNotIn("ERROR", self.server.log.read_text()[logged:])

    def test_locked_table_is_reported(self) -> None:
        with self.session("LOCK redlock_locks IN SHARE MODE"):
            self.expect(69, "has locked redlock_locks", self.url, "status")

    def test_slow_login_gets_the_whole_connect_timeout(self) -> None:
        slow = self.server.url() + "?options=-cpost_auth_delay%3D2"
        self.expect(69, "connect timeout", slow, "status")
        self.expect(0, "", slow)  # a lock call waits for a later attempt, which may take longer
        for kind in ("table", "session"):
            self.expect(0, "", f"{slow}&connect_timeout=15&lock={kind}")
        token = self.expect_exit(0, self.url, "acquire", "--ttl", "30s", "released").strip()
        self.expect(0, "", f"{slow}&connect_timeout=15", "release", "released", token)

    def test_creating_the_tables_may_take_longer_than_connecting(self) -> None:
        self.drop_tables()
        self.server.query(
            "CREATE FUNCTION slow_disk() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); END';"
            "CREATE EVENT TRIGGER slow_disk ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION slow_disk()"
        )
        self.addCleanup(self.server.query, "DROP FUNCTION slow_disk CASCADE")
        self.expect(0, "", self.server.url(), "init", "--force", "--yes")

    def test_doctor_prints_the_missing_grants(self) -> None:
        self.server.query(f"CREATE USER clerk PASSWORD '{PASSWORD}'")
        self.server.query(self.missing_grants("clerk"))
        self.assertEqual(self.missing_grants("clerk"), "")
        self.server.query("REVOKE INSERT, DELETE ON redlock_notes FROM clerk; REVOKE UPDATE ON redlock_locks FROM clerk")
        self.assertEqual(
            self.missing_grants("clerk"),
            "GRANT UPDATE ON public.redlock_locks TO clerk; GRANT INSERT, DELETE ON public.redlock_notes TO clerk;",
        )

    def test_system_cas_are_used_and_the_name_is_checked(self) -> None:
        ours, other = (certificates.make_ca(self.directory, name) for name in ("ours", "other"))
        for file in certificates.issue(self.directory, "ours", "server", "IP:127.0.0.1"):
            shutil.chown(shutil.copy(file, self.server.data), self.server.data.stat().st_uid)
        self.server.query("ALTER SYSTEM SET ssl = on")
        self.server.restart()
        home = str(self.directory)
        for url in (self.url + "&ssl=true", self.url + "&sslrootcert=system"):
            self.expect(0, "", url, "status", HOME=home, SSL_CERT_FILE=ours)
            self.expect(69, "certificate verify failed", url, "status", HOME=home, SSL_CERT_FILE=other)
            self.expect(69, "does not match", url, "status", "--tls-server-name", "db.example", HOME=home, SSL_CERT_FILE=ours)


class InMariaDB(WithServer):
    # scripts/servers puts MySQL first on PATH. MariaDB's mysqld is a link.
    kind = MySQL if Path(shutil.which("mysqld") or "").resolve().name == "mysqld" else MariaDB

    def test_closed_session_is_named_as_the_cause_of_a_loss(self) -> None:
        self.assert_names_closed_session("SELECT IS_USED_LOCK('lock:leader')", "KILL {}")

    def test_a_single_try_starts_the_quarantine(self) -> None:
        for _ in range(8):
            self.drop_tables()
            self.convert_for_development(self.url)

    def test_backup_that_blocks_writes_is_named_with_its_remedy(self) -> None:
        holder = self.hold(self.url)
        self.await_row("SELECT 1 FROM redlock_locks WHERE name = 'lock:leader'")
        self.background(*self.server.client_line("LOCK TABLES redlock_locks READ LOCAL; DO SLEEP(60)"))
        [dump] = self.await_row("SELECT id FROM information_schema.processlist WHERE state = 'User sleep'")
        self.addCleanup(self.server.query, f"KILL {dump}")
        self.expect(69, "--single-transaction", self.url)
        self.expect(69, "--single-transaction", self.url, "status")
        self.expect(2, "--single-transaction", self.url, "doctor")
        eventually(lambda: not holder.up, "the holder loses its lock")
        self.assertIn("--single-transaction", holder.log.read_text())

    def test_doctor_prints_the_missing_grants(self) -> None:
        clerk = "'clerk'@'127.0.0.1'"
        self.server.query(f"CREATE USER {clerk} IDENTIFIED BY '{PASSWORD}'; GRANT SELECT ON redlock_locks TO {clerk}")
        grants = self.missing_grants("clerk")
        self.assertEqual(grants, f"GRANT INSERT, UPDATE, DELETE ON `shop`.redlock_locks TO {clerk};")
        self.expect(0, "ready: 1 of 1", self.url.replace(f"//{USER}:", "//clerk:"), "status")  # as a read-only user
        self.server.query(grants)
        self.assertEqual(self.missing_grants("clerk"), "")


class InSQLite(unittest.TestCase):
    def test_three_slashes_are_refused_if_a_relative_path_may_be_on_a_volume(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        volume = self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm"))
        absolute = Path(directory, "app.db")

        def is_refused(url: str, cwd: str = volume) -> bool:
            return "ambiguous" in redlock(url, "status", cwd=cwd)[1]

        self.assertTrue(is_refused("sqlite:///no-such-app.db"))
        self.assertFalse(is_refused("sqlite:///no-such-app.db", "/etc"))
        self.assertFalse(is_refused(f"sqlite://{absolute}"))
        for cwd in (directory, volume):
            Path(cwd + directory, "missing").mkdir(parents=True)
            Path(cwd + directory, "app.db").touch()
        self.assertTrue(is_refused(f"sqlite://{directory}/missing/app.db", directory))
        self.assertFalse(is_refused(f"sqlite://{absolute}", directory))
        self.assertTrue(is_refused(f"sqlite://{absolute}"))
        for clear in ("sqlite:", "sqlite:///", "jdbc:sqlite://"):
            self.assertFalse(is_refused(f"{clear}{absolute}"))
        absolute.touch()
        self.assertFalse(is_refused(f"sqlite://{absolute}"))

    def test_three_slashes_create_no_second_file_if_the_relative_path_has_the_locks(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        absolute, relative = Path(directory, "app.db"), Path(directory + directory, "app.db")
        relative.parent.mkdir(parents=True)
        self.assertEqual(redlock(f"sqlite:{relative}", "init", "--force", "--yes")[0], 0)
        code, output = redlock(f"sqlite://{absolute}", "acquire", "--ttl=10s", "--try", "job", cwd=directory)
        self.assertEqual((code, absolute.exists()), (64, False))
        self.assertIn(f"sqlite:{relative}", output)
        self.assertEqual(redlock(f"sqlite:{absolute}", "init", "--force", "--yes", cwd=directory)[0], 0)
        self.assertEqual(redlock(f"sqlite://{absolute}", "run", "--try", "job", "--", "true", cwd=directory), (0, ""))


if __name__ == "__main__":
    unittest.main()
