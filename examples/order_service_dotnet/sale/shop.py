"""Two instances of the service with a new database, and their customers."""

import contextlib
import http.client
import os
import sqlite3
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Protocol

from shared.ports import free_port
from shared.processes import Failed, Process, need, output

PROJECT = Path(__file__).resolve().parents[1] / "OrderService.csproj"
LOCK = "stock:teapot"
CUSTOMERS = 1000
AT_ONCE = 32
LONG_S = 0.4  # a sale that takes longer than this is a slow payment
PATIENCE_S = 120  # of a customer who only gets errors


class Place(Protocol):
    """A server that keeps the locks, and can fail."""

    title: str
    most_failures: int
    failures: int

    def holder(self) -> str:
        ...

    def fail(self) -> None:
        ...


def build_native_library() -> None:
    """The package contains it, but this project refers to the package's source."""
    output([PROJECT.parents[2] / "scripts/nuget", "--no-pack", "linux-x64"], timeout=None)


def build(folder: Path, project: Path = PROJECT) -> list[str | Path]:
    """Returns the words that start the service."""
    dotnet = need("dotnet", "install the .NET 11 SDK")
    options = ["-c", "Release", "--nologo", "--disable-build-servers", "-p:RestoreLockedMode=true"]
    output([dotnet, "build", project, *options, "--artifacts-path", folder / "build"], timeout=None)
    return [dotnet, folder / "build/bin/OrderService/release/OrderService.dll"]


class Shop:
    def __init__(self, folder: Path, program: list[str | Path], redis: str, other_redis: str = "", **settings: str) -> None:
        """`redis` is a connection string. The second instance uses `other_redis` if that is given."""
        self._file = folder / "shop.db"
        with contextlib.closing(sqlite3.connect(self._file)) as database:
            database.executescript(
                "PRAGMA journal_mode = WAL;"
                "CREATE TABLE products (name TEXT PRIMARY KEY, stock INTEGER NOT NULL, fence INTEGER NOT NULL DEFAULT 0);"
                "CREATE TABLE orders (id INTEGER PRIMARY KEY, product TEXT NOT NULL, request TEXT, UNIQUE (product, request));"
                "INSERT INTO products (name, stock) VALUES ('teapot', 100)"
            )
        self.ports = [free_port(), free_port()]
        self._instances = [
            Process(program, folder / f"instance-{port}.log", settings | self._settings(server, port))
            for port, server in zip(self.ports, (redis, other_redis or redis), strict=True)
        ]

    def _settings(self, redis: str, port: int) -> dict[str, str]:
        return {
            "ASPNETCORE_URLS": f"http://127.0.0.1:{port}",
            "REDIS": redis,
            "DATABASE": str(self._file),
            "Logging__LogLevel__Default": "Warning",
            "HOME": os.environ.get("HOME", "/"),
        }

    def __enter__(self) -> "Shop":
        for instance, port in zip(self._instances, self.ports, strict=True):
            instance.start()
            instance.wait_ready(partial(answers, port))
        return self

    def __exit__(self, *_: object) -> None:
        for instance in self._instances:
            instance.end()

    def sold(self) -> int:
        with contextlib.closing(sqlite3.connect(self._file)) as database:
            return int(database.execute("SELECT COUNT(*) FROM orders").fetchone()[0])


def ask(port: int, method: str, path: str, headers: dict[str, str]) -> int:
    """Returns the status of the answer, or 0 if there is none."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request(method, path, headers=headers)
        return connection.getresponse().status
    return 0


def answers(port: int) -> bool:
    return ask(port, "GET", "/api/stock/teapot", {}) == 200


def sell(shop: Shop, place: Place) -> int:
    """Lets all customers in. Returns how many items they have bought."""

    def buy(number: int) -> None:
        end, headers = time.monotonic() + PATIENCE_S, {"Idempotency-Key": f"customer-{number}"}
        while (status := ask(shop.ports[number % 2], "POST", "/api/stock/teapot/deduct", headers)) not in (200, 409):
            if time.monotonic() > end:
                raise Failed(f"the service answers {status} to every order; see its log")
            time.sleep(0.02)

    with ThreadPoolExecutor(AT_ONCE) as customers:
        done = [customers.submit(buy, number) for number in range(CUSTOMERS)]
        fail_while_slow(place, lambda: all(one.done() for one in done))
        for one in done:
            one.result()
    return shop.sold()


def fail_while_slow(place: Place, is_over: Callable[[], bool]) -> None:
    """The server fails while somebody has the lock for a long time."""
    holder, since = "", 0.0
    while not is_over():
        now = place.holder()
        if now != holder:
            holder, since = now, time.monotonic()
        elif holder and time.monotonic() - since > LONG_S and place.failures < place.most_failures:
            place.fail()
            holder = ""
        time.sleep(0.02)
