"""Behind PgBouncer, a URL means one set of lock tables, whether a search_path or role is the pooler's or was left behind."""

import json
import os
import unittest

from server_fixture import ServerFixture, run_cli
from shared import processes
from shared.databases import PASSWORD, USER, PostgreSQL
from shared.polling import eventually
from shared.ports import free_port

HELD, REFUSED = 75, 69
# The superuser's schemas are `billing` and `public`. `login` has no privileges until it switches to `app` or `other`.
ROLES = f"""
    CREATE ROLE app; CREATE ROLE other; CREATE ROLE nobody; CREATE ROLE billing SUPERUSER;
    CREATE ROLE login LOGIN NOINHERIT PASSWORD '{PASSWORD}' IN ROLE app, other"""
SCHEMAS = """
    SET client_min_messages = error; DROP SCHEMA IF EXISTS public, billing, app, other CASCADE; ALTER ROLE login RESET ALL;
    CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC; CREATE SCHEMA billing;
    CREATE SCHEMA AUTHORIZATION app; CREATE SCHEMA AUTHORIZATION other"""
LEFTOVERS = ("SET ROLE billing", "SET SESSION AUTHORIZATION billing", "SET search_path = billing")


class Poolers(ServerFixture):
    kind = PostgreSQL

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.server.query(ROLES)

    def setUp(self) -> None:
        self.server.query(SCHEMAS)

    def pooler(self, connect_query: str = "SELECT 1", user: str = USER, mode: str = "transaction") -> str:
        """Returns the URL of a new pooler. It has one server connection, so every client meets what was left on it."""
        port = free_port()
        settings = self.directory / f"{port}.ini"
        settings.write_text(
            f"[databases]\npostgres = host=127.0.0.1 port={self.server.port} user={user} password={PASSWORD}"
            f" connect_query='{connect_query}'\n[pgbouncer]\npool_mode = {mode}\nserver_reset_query =\ndefault_pool_size = 1\n"
            f"auth_type = any\nunix_socket_dir =\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n"
        )
        pooler = self.background(*processes.unprivileged("/usr/sbin/pgbouncer", settings))
        pooler.wait_ready(lambda: "process up" in pooler.log.read_text())
        return self.server.url(port=port) + "?connect_timeout=5"

    def psql(self, url: str, *statements: str) -> str:
        return processes.output([self.server.programs / "psql", "-XAtq", url, *(f"-c{sql}" for sql in statements)]).strip()

    def expect_choice(self, url: str, *schemas: str) -> None:
        for printed in (self.expect_exit(REFUSED, url), self.expect_exit(2, url, "doctor", "--json")):
            for schema in schemas:
                self.assertIn(f"?search_path={schema}", printed)

    def create(self, schema: str, role: str = USER, held: bool = False) -> None:
        url = f"{self.server.url()}?connect_timeout=5&search_path={schema}&options=-crole%3D{role}"
        self.expect_exit(0, url, "init", "--force", "--yes")
        if held:
            self.expect_exit(0, url, "acquire", "--ttl", "30s", "job")

    def tables(self) -> list[str]:
        return [
            " ".join(row)
            for row in self.server.query(
                "SELECT schemaname, tableowner FROM pg_tables WHERE tablename = 'redlock_locks' ORDER BY 1"
            )
        ]

    def findings(self, url: str) -> list[str]:
        done = run_cli(url, "doctor", "--json")
        return [finding["id"] for finding in json.loads(done.stdout)["findings"] if finding["severity"] != "note"]

    def test_the_poolers_search_path_applies_until_a_second_set_of_tables_appears(self) -> None:
        self.create("billing", held=True)
        urls = [self.pooler("SET search_path = billing", mode=mode) for mode in ("transaction", "session")]
        for url in urls:
            self.expect_exit(HELD, url)
            self.assertEqual(self.findings(url), [])
        self.create("public")
        for url in urls:
            self.expect_choice(url, "billing", "public")
            self.expect_exit(HELD, url + "&search_path=billing")
        self.assertEqual(self.server.query("SELECT name FROM public.redlock_locks"), [])
        self.expect_exit(0, urls[0] + "&search_path=public")

    def test_the_poolers_role_applies_if_the_login_lacks_privileges(self) -> None:
        self.create("app", "app", held=True)
        self.create("public")  # another application's, which the login sees but cannot use
        url = self.pooler("SET ROLE app", "login")
        self.expect_exit(HELD, url)
        self.assertEqual(self.findings(url), [])
        self.create("other", "other")
        self.expect_choice(url, "app", "other")
        self.expect_choice(url + "&search_path=$user", "app", "other")
        self.expect_choice(url + "&search_path=other,app", "app", "other")
        for path in ("app", "app,public"):
            self.expect_exit(HELD, f"{url}&search_path={path}")

    def test_the_role_with_more_privileges_is_used_for_the_same_tables(self) -> None:
        self.create("public", held=True)
        self.server.query("GRANT ALL ON ALL TABLES IN SCHEMA public TO app; GRANT SELECT ON ALL TABLES IN SCHEMA public TO login")
        for url in (self.pooler("SET ROLE app", "login"), self.pooler("SET ROLE nobody")):
            self.expect_exit(HELD, url)
            self.expect_exit(0, url, "run", "--try", "free", "--", "true")

    def test_a_role_from_alter_role_is_a_default(self) -> None:
        self.create("app", "app", held=True)
        self.server.query("ALTER ROLE login SET role = app")
        url = self.pooler(user="login")
        self.expect_exit(HELD, url)
        self.psql(url, "SET ROLE other")
        self.expect_exit(HELD, url)

    def test_settings_left_behind_do_not_move_the_tables(self) -> None:
        self.create("public", held=True)
        url = self.pooler()
        for leftover in LEFTOVERS:
            self.psql(url, "DISCARD ALL", leftover)
            self.expect_exit(HELD, url)
            self.assertEqual(self.psql(url, "SELECT current_schema"), "billing", leftover)
        self.assertEqual(self.tables(), [f"public {USER}"])
        self.create("billing")
        for leftover in LEFTOVERS:
            self.psql(url, "DISCARD ALL", leftover)
            self.expect_choice(url, "billing", "public")
            self.assertEqual(self.psql(url, "SELECT current_schema"), "billing", leftover)

    def test_client_that_has_seen_a_clean_connection_ignores_later_leftovers(self) -> None:
        self.create("public")
        self.create("billing")
        url = self.pooler()
        self.assertEqual(self.findings(url), ["ambiguous-tables"])
        self.assertEqual(self.findings(url + "&search_path=public"), [])
        leave = [self.server.programs / "psql", "-X", url, "-c", "SET search_path = billing"]
        self.expect_exit(0, url, "run", "--ttl", "30s", "job", "--", *map(str, leave))
        self.assertEqual(self.server.query("SELECT owner IS NULL FROM public.redlock_locks"), [["t"]])

    def test_connected_client_stops_when_the_poolers_schema_gets_tables(self) -> None:
        self.create("public")
        url = self.pooler("SET search_path = billing")
        holder = self.background(os.environ["REDLOCK"], "--nodes", url, "run", "--ttl", "3s", "job", "--", "sleep", "60")
        eventually(lambda: self.server.query("SELECT 1 FROM public.redlock_locks"), "a row for the holder")
        self.create("billing")
        eventually(lambda: not holder.up, "the holder loses its lock", 20)
        self.assertIn("?search_path=billing", holder.log.read_text())
        self.assertEqual(self.server.query("SELECT owner IS NULL FROM public.redlock_locks"), [["f"]], "a refused release ran")

    def test_tables_are_created_only_where_there_is_no_choice(self) -> None:
        self.expect_choice(self.pooler("SET search_path = billing"), "billing", "public")
        url = self.pooler("SET ROLE app", "login")
        self.assertEqual(self.findings(url), ["guard-unmarked"])
        self.assertEqual(self.tables(), [])
        self.expect_exit(0, url, "init", "--force", "--yes")
        self.expect_choice(self.pooler(), "app", "public")
        self.assertEqual(self.tables(), ["app app"])


if __name__ == "__main__":
    unittest.main()
