"""The recipes of docs/concepts/fencing.md, as printed, sell the last item once, wherever their holder is paused or fails."""

import contextlib
import itertools
import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from shared import manual
from shared.databases import DatabaseServer, MariaDB, MySQL, PostgreSQL, SQLite
from shared.polling import LIMIT
from shared.redis_server import RedisServer

PAGE = "docs/concepts/fencing.md"
OLD_TOKEN, NEW_TOKEN = 1790000000000000, 1790000000000001
# A step that takes longer is taken to wait for a row lock. If it was merely slow, the order of steps is just another one.
BLOCKED_S = 0.2
PLACEHOLDER = r"\$\d|\?"
Values = list[int | str]


class FileSession:
    def __init__(self, database: SQLite) -> None:
        self.connection = sqlite3.connect(database.file, timeout=LIMIT, isolation_level=None, check_same_thread=False)

    def run(self, statement: str, values: Values) -> int:
        """Returns the number that the statement selects, or else how many rows it has changed."""
        cursor = self.connection.execute(statement, values)
        return int(cursor.fetchall()[0][0]) if cursor.description else cursor.rowcount

    def close(self) -> None:
        self.connection.close()


class ServerSession:
    def __init__(self, server: DatabaseServer) -> None:
        self.is_mariadb = isinstance(server, MariaDB)
        words = [str(word) for word in server.client_line("") if word not in ("", "-c")]
        words = ["-BNn" if word == "-BNe" else word for word in words]
        self.client = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)

    def run(self, statement: str, values: Values) -> int:
        positions = itertools.count()
        text = re.sub(PLACEHOLDER, lambda at: repr(values[next(positions) if at[0] == "?" else int(at[0][1]) - 1]), statement)
        count = "SELECT ROW_COUNT();" if self.is_mariadb else "\\echo :ROW_COUNT"
        assert self.client.stdin and self.client.stdout
        print(f"{text};\n{'' if text.startswith('SELECT') else count}", file=self.client.stdin)
        return int(self.client.stdout.readline())

    def close(self) -> None:
        self.client.communicate(timeout=LIMIT)


def statements_of(block: str) -> list[str]:
    return [" ".join(statement.split()) for statement in re.sub("--.*", "", block).split(";")[:-1]]


def recipes(section: str, with_timeouts: bool = False) -> Iterator[list[str]]:
    """Yields the statements of each block. The first one changes the schema."""
    text = manual.text(PAGE).split(f"### {section}\n")[1].split("\n#")[0]
    for block in re.findall(r"```sql\n(.*?)```", text, re.DOTALL):
        yield [statement for statement in statements_of(block) if with_timeouts or not statement.startswith("SET")]


def parameters(statement: str, token: int, amount: int) -> Values:
    """Returns the values in the order in which a reader binds them."""
    known: dict[str, int | str] = {"item": 42, "resource": "stock", "fence": token, "token": token, "amount": amount}
    columns = [(place, column) for column, place in re.findall(rf"(\w+) <?= ({PLACEHOLDER})", statement)]
    if inserted := re.search(r"\(([^(]*)\) VALUES \((.*?)\)", statement):
        columns = list(zip(inserted[2].split(", "), inserted[1].split(", "), strict=True))
    return [known[column] for _, column in (columns if "?" in statement else sorted(set(columns)))]


class Seller:
    """Follows a recipe and its comments, one statement at a time."""

    def __init__(self, session: FileSession | ServerSession, steps: Sequence[str], token: int) -> None:
        self.session, self.steps, self.token = session, list(steps), token
        self.thread = ThreadPoolExecutor(1)
        self.amount = 0
        self.has_sold = False

    def step(self) -> None:
        if not self.steps:
            return
        statement = self.steps.pop(0)
        result = self.session.run(statement, parameters(statement, self.token, self.amount - 1))
        if statement.startswith("SELECT amount"):
            self.amount = result
            gives_up = result <= 0
        else:
            gives_up = result > self.token if statement.startswith("SELECT") else "<=" in statement and result == 0
        self.has_sold = not gives_up and not self.steps
        if gives_up:
            self.steps = ["ROLLBACK"] if "COMMIT" in self.steps else []
            self.step()
            self.has_sold = False

    def advance(self, count: int) -> None:
        wait([self.thread.submit(self.step) for _ in range(count)], timeout=BLOCKED_S)

    def end(self) -> None:
        self.thread.shutdown()
        self.session.close()


class SqliteRecipes(unittest.TestCase):
    section = "PostgreSQL and SQLite"
    database: SQLite | DatabaseServer

    @classmethod
    def new_database(cls, directory: Path) -> SQLite | DatabaseServer:
        return SQLite(directory / "shop.db")

    @classmethod
    def setUpClass(cls) -> None:
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="redlock-recipes-")))
        directory.chmod(0o755)
        cls.database = cls.new_database(directory)
        cls.addClassCleanup(cls.database.end)
        cls.database.create()

    def session(self) -> FileSession | ServerSession:
        return FileSession(self.database) if isinstance(self.database, SQLite) else ServerSession(self.database)

    def sellers(self, recipe: Sequence[str]) -> tuple[Seller, Seller]:
        with contextlib.closing(self.session()) as session:
            for table in ("stock", "redlock_fence"):
                session.run(f"DROP TABLE IF EXISTS {table}", [])
            session.run("CREATE TABLE stock (item BIGINT PRIMARY KEY, amount BIGINT NOT NULL)", [])
            session.run("INSERT INTO stock VALUES (42, 1)", [])
            session.run(recipe[0], [])
        return Seller(self.session(), recipe[1:], OLD_TOKEN), Seller(self.session(), recipe[1:], NEW_TOKEN)

    def sales(self, recipe: Sequence[str], old_steps: int, new_steps: int) -> int:
        """The old holder is paused after some steps, and continues after some steps of the new one."""
        old, new = self.sellers(recipe)
        for seller, count in ((old, old_steps), (new, new_steps), (old, len(recipe)), (new, len(recipe))):
            seller.advance(count)
        old.end()
        new.end()
        self.assertEqual(self.database.query("SELECT item, amount FROM stock"), [["42", "0"]])
        return old.has_sold + new.has_sold

    def test_a_paused_holder_oversells_nothing(self) -> None:
        for recipe in recipes(self.section):
            for steps in itertools.product(range(len(recipe) - 1), range(1, len(recipe))):
                with self.subTest(recipe=recipe, steps=steps):
                    self.assertEqual(self.sales(recipe, *steps), 1)

    def test_a_holder_that_fails_leaves_the_item_to_the_next(self) -> None:
        for recipe in recipes(self.section):
            for steps in range(len(recipe) - 1):
                with self.subTest(recipe=recipe, steps=steps):
                    old, new = self.sellers(recipe)
                    old.advance(steps)
                    old.end()
                    new.advance(len(recipe))
                    new.end()
                    self.assertEqual((old.has_sold, new.has_sold), (False, True))

    def test_the_statements_for_two_rollouts_refuse_earlier_holders(self) -> None:
        recipe = next(recipes(self.section))
        for seller in self.sellers(recipe):
            seller.end()
        schema, only_old, both, only_new = statements_of(manual.ROLLOUT_STATEMENTS.block().code)
        calls = ((only_old, 2, 0), (both, 1, 1), (both, 3, 2), (only_new, 0, 3), (only_old, 4, 0), (both, 4, 2), (both, 5, 4))
        with contextlib.closing(self.session()) as session:
            session.run(schema, [])
            texts = [text.replace(":old", str(old)).replace(":new", str(new)) for text, old, new in calls]
            self.assertEqual([session.run(text.replace(":item", "42"), []) for text in texts], [1, 0, 1, 1, 0, 0, 1])

    def test_a_transfer_is_refused_if_either_account_has_a_later_holder(self) -> None:
        schema, begin, check, read, *writes = statements_of(manual.FENCED_TRANSFER.block().code)
        with contextlib.closing(self.session()) as session:
            session.run(schema, [])
            session.run("INSERT INTO account (id, balance) VALUES (1, 100), (2, 100), (3, 100)", [])

            def transfer(**values: int) -> bool:
                def run(statement: str) -> int:
                    return session.run(re.sub(r":(\w+)", lambda name: str(values[str(name[1])]), statement), [])

                run(begin)
                is_accepted = run(check) == 2 and run(read) >= values["amount"]
                for statement in writes if is_accepted else ["ROLLBACK"]:
                    run(statement)
                return is_accepted

            calls = ((2, 1, 2), (1, 3, 2), (1, 2, 3), (3, 1, 3), (4, 2, 3))
            results = [transfer(token=token, payer=payer, payee=payee, amount=60) for token, payer, payee in calls]
        self.assertEqual(results, [True, False, False, False, True])
        self.assertEqual(self.database.query("SELECT balance FROM account ORDER BY id"), [["40"], ["100"], ["160"]])

    def test_it_oversells_unless_the_token_is_stored_before_the_read(self) -> None:
        schema, _, read, write = next(recipes(self.section))
        old, new = self.sellers([schema, read, write])
        for seller in (old, new, old, new):
            seller.step()
        old.end()
        new.end()
        self.assertEqual((old.has_sold, new.has_sold), (True, True))


class ServerRecipes(SqliteRecipes):
    def assert_pause_blocks_nobody(self, recipe: Sequence[str]) -> None:
        """The old holder is paused after each statement that leaves a row locked, and never continues."""
        recipe = [statement.replace("10", "2") for statement in recipe]
        first = next(number for number, statement in enumerate(recipe) if statement.startswith("INSERT"))
        for steps in range(first, recipe.index("COMMIT")):
            with self.subTest(steps=steps):
                old, new = self.sellers(recipe)
                for _ in range(steps):
                    old.step()
                blocked = wait([new.thread.submit(new.step) for _ in recipe], timeout=10).not_done
                old.end()
                new.end()
                self.assertEqual((len(blocked), new.has_sold), (0, True))
                self.assertEqual(self.database.query("SELECT amount FROM stock"), [["0"]])

    def test_a_holder_that_is_paused_in_its_transaction_stops_no_sales(self) -> None:
        self.assert_pause_blocks_nobody(list(recipes(self.section, with_timeouts=True))[-1])


class PostgreSqlRecipes(ServerRecipes):
    @classmethod
    def new_database(cls, directory: Path) -> DatabaseServer:
        return PostgreSQL(directory / "server")


class MariaDbRecipes(ServerRecipes):
    section = "MariaDB and MySQL"

    @classmethod
    def new_database(cls, directory: Path) -> DatabaseServer:
        # scripts/servers puts MySQL first on PATH. MariaDB's mysqld is a link.
        if Path(shutil.which("mysqld") or "").resolve().name == "mysqld":
            return MySQL(directory / "server")
        MariaDB.skip_test_if_missing()
        return MariaDB(directory / "server")

    def test_the_timeout_that_only_mariadb_has_works_too(self) -> None:
        if isinstance(self.database, MySQL):
            self.skipTest("MySQL lacks this timeout")
        schema, *transaction = list(recipes(self.section))[-1]
        self.assert_pause_blocks_nobody([schema, *manual.inline(PAGE, "SET SESSION"), *transaction])


del ServerRecipes  # only its subclasses have a server


class RedisRecipe(unittest.TestCase):
    # Announces each call, and waits until the test lets it pass or fail.
    REDIS_CLI = 'echo step >&2; read -r verdict; [ "$verdict" = pass ] && PATH=${PATH#*:} exec redis-cli "$@"'

    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-recipes-")))
        self.server = RedisServer(str(self.directory))
        self.server.start()
        self.addCleanup(self.server.kill)
        self.server.wait_up()
        (self.directory / "fence.lua").write_text(manual.FENCING_SCRIPT.block().code)
        manual.stand_in(self.directory / "bin", "redis-cli", self.REDIS_CLI)

    def sell(self, token: int) -> Iterator[int]:
        """Each step lets one call pass, and yields the exit code, or -1 if there is another call."""
        env = {"PATH": f"{self.directory}/bin:{os.environ['PATH']}", "SHOP_URL": self.server.url(), "REDLOCK_FENCE": str(token)}
        command, pipe = ["sh", "-c", manual.FENCED_SALE.block().code], subprocess.PIPE
        with subprocess.Popen(command, cwd=self.directory, env=env, stdin=pipe, stdout=pipe, stderr=pipe, text=True) as shell:
            assert shell.stdin and shell.stderr
            while shell.stderr.readline() == "step\n":
                yield -1
                print("pass" if token else "fail", file=shell.stdin, flush=True)
        yield from itertools.repeat(shell.returncode)

    def restock(self) -> None:
        self.server.call("FLUSHALL")
        self.server.call("HSET", "stock:42", "left", 1)

    def test_a_paused_holder_oversells_nothing(self) -> None:
        for old_steps, new_steps in itertools.product((1, 2), (2, 3)):
            self.restock()
            old, new = self.sell(OLD_TOKEN), self.sell(NEW_TOKEN)
            turns = ((old, old_steps), (new, new_steps), (old, 3), (new, 3))
            codes = [list(itertools.islice(seller, count))[-1] for seller, count in turns]
            self.assertEqual(codes[2:], [1, 0])
            self.assertEqual(int(self.server.call("HGET", "stock:42", "left")), 0)

    def test_a_failure_shows(self) -> None:
        self.restock()
        self.assertEqual(list(itertools.islice(self.sell(0), 2)), [-1, 1])
        seller = self.sell(OLD_TOKEN)
        self.assertEqual(list(itertools.islice(seller, 2)), [-1, -1])
        self.server.kill()
        self.assertEqual(next(seller), 1)

    def test_the_header_has_the_same_script(self) -> None:
        self.assertIn(f'R"({manual.FENCING_SCRIPT.block().code})"', manual.text("include/redlock/fencing.h"))


if __name__ == "__main__":
    unittest.main()
