"""What one run does."""
from dataclasses import dataclass

PRODUCT = "teapot"
DATABASES = ("sqlite", "postgresql", "mariadb")
SAFEGUARDS = ("lock", "condition", "fencing", "unique-key", "transaction", "commit-before-release", "requestNo")
FAULTS = ("nodes", "kill", "stop", "database")
LOCKS = ("redis", "database")
DEADLINE_MS = 300  # with a rate: how long an order may wait for its product


@dataclass(frozen=True)
class Settings:
    database: str = "sqlite"
    without: tuple[str, ...] = ()  # some of SAFEGUARDS
    faults: tuple[str, ...] = ()  # some of FAULTS
    customers: int = 1000
    items: int = 100
    pause_ms: int = 0  # how long a sale takes at least
    rate: int = 0  # customers who arrive per second until all is sold; with 0, `customers` of them take turns
    seed: int = 1
    calm: bool = False  # customers click once, and wait for the answer
    locks: str = LOCKS[0]  # where they are
    demo: bool = False  # whether everybody may take safeguards away meanwhile
    strict_order: bool = False  # whether every release goes through the queue on the nodes
