"""The locks in a table of the service's own database, instead of Redis nodes."""
from pathlib import Path

from shared.databases import SQLite
from shared.processes import output

from .databases import Database


class LockTable:
    def __init__(self, database: Database) -> None:
        self._database = database
        self.urls = database.url()

    def start(self, redlock: Path) -> None:
        """Creates the table and skips its quarantine, since a new one has no locks to forget."""
        output([redlock, "init", "--force", "--yes"], {"REDLOCK_NODES": self.urls})  # an argument would show in `ps`

    def owner(self, lock: str) -> str:
        """Returns the token of the holder; nothing if there is none."""
        name = "CAST(name AS TEXT)" if isinstance(self._database, SQLite) else "name"  # the column has bytes
        found = self._database.query("SELECT owner FROM redlock_locks WHERE owner IS NOT NULL"
                                     f" AND {name} = 'lock:{lock}'")
        return found[0][0] if found else ""

    def end(self) -> None:
        """It ends with the database."""
