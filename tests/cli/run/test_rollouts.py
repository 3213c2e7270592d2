"""The runbook's fencing during two rollouts sells no item twice, however the clients' statements interleave."""

import contextlib
import itertools
import os
import re
import sqlite3
import subprocess
import unittest
from collections.abc import Iterator, Sequence
from pathlib import Path

from support import LIMIT, PROGRAM, ProgramTest, main

from shared import manual
from shared.processes import environment

SCHEMA, *STATEMENTS = re.sub("--.*", "", manual.ROLLOUT_STATEMENTS.block().code).split(";")[:-1]
STOCK = 10
Client = tuple[str, int, int]  # its statement, and its tokens from the old and the new deployment


def sell(database: sqlite3.Connection, client: Client) -> Iterator[bool]:
    """Runs one statement at each step. Yields whether that has sold an item."""
    statement, old, new = client
    values = {"item": 42, "old": old, "new": new}
    if database.execute(statement, values).rowcount:
        yield False
        (amount,) = database.execute("SELECT amount FROM stock").fetchone()
        yield False
        yield database.execute(statement.replace("SET", f"SET amount = {amount - 1},"), values).rowcount == 1


def oversells(statements: Sequence[str], count: int) -> bool:
    """Tries all kinds of client, in all orders of their statements and of each deployment's tokens."""
    orders = set(itertools.permutations([*range(count)] * 3))
    tokens = list(itertools.permutations(range(1, count + 1)))
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        database.execute("CREATE TABLE stock (item BIGINT, amount BIGINT, fence BIGINT)")
        database.execute(SCHEMA)
        database.execute("INSERT INTO stock (item) VALUES (42)")
        kinds = itertools.combinations_with_replacement(statements, count)
        for kind, old, new, order in itertools.product(kinds, tokens, tokens, orders):
            database.execute("UPDATE stock SET amount = ?, fence = 0, new_fence = 0", [STOCK])
            sellers = [sell(database, client) for client in zip(kind, old, new, strict=True)]
            sold = sum(next(sellers[turn], False) for turn in order)
            if database.execute("SELECT amount FROM stock").fetchone() != (STOCK - sold,):
                return True
    return False


class Statements(unittest.TestCase):
    def test_no_sale_is_overwritten(self) -> None:
        self.assertFalse(oversells(STATEMENTS, 2))

    def test_one_token_for_each_deployment_is_not_enough(self) -> None:
        only_old, both, only_new = STATEMENTS
        self.assertTrue(oversells([only_old, both, re.sub(r"SET fence = \d+,", "SET", only_new)], 2))


class Command(ProgramTest):
    count = 1

    def test_the_job_gets_both_tokens(self) -> None:
        directory = Path(self.directory)
        for name in ("old", "new"):
            (directory / f"{name}.conf").write_text(f"nodes = sqlite:{directory}/{name}.db\ndeployment = {name}\n")
            self.expect(self.redlock("--config", self.path(f"{name}.conf"), "init", "--force", "--yes", env=environment()), 0)
        manual.stand_in(directory, "job.sh", "echo $OLD_FENCE $REDLOCK_FENCE")
        env = environment(PATH=f"{Path(PROGRAM).parent}:{os.environ['PATH']}")
        script = manual.ROLLOUT_COMMAND.block().code
        tokens = subprocess.check_output(["sh", "-c", script], cwd=directory, env=env, timeout=LIMIT).split()
        self.assertEqual(len(set(map(int, tokens))), 2)


if __name__ == "__main__":
    main()
