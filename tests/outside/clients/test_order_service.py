"""The order service in C# prints what docs/use/agent.md shows: with its locks at the agent, it sells each item once. It renews
its lock, stops when that is lost, and its database refuses an outdated holder."""

import contextlib
import os
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "examples/order_service_dotnet"
sys.path.append(str(EXAMPLE))

import support  # noqa: E402
from sale.shop import LOCK, Shop, build  # noqa: E402
from shared import manual, registry  # noqa: E402

EXPIRY = 10  # seconds, as in StockController.cs; the service renews after a third
# Exact text: the response body of the example service, not a message of redlock.
LOCK_LOST = (503, "the lock is lost")


def setUpModule() -> None:
    with tempfile.TemporaryDirectory() as directory:  # fills the cache of NuGet, from which the example is then built
        options = ["--locked-mode", "--disable-build-servers", "--artifacts-path", directory]
        registry.install("NuGet", ["dotnet", "restore", EXAMPLE / "OrderService.csproj", *options])


class SaleTest(unittest.TestCase):
    def test_only_one_redis_sells_too_many(self) -> None:
        with tempfile.TemporaryDirectory() as directory:  # for the logs
            command = ["bash", "-c", manual.strict(manual.DOTNET_SHOP.lines())]
            env = {**os.environ, "TMPDIR": directory}
            done = subprocess.run(
                command, cwd=ROOT, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
            )
        print(done.stdout)
        self.assertEqual(done.returncode, 0)
        shown = manual.DOTNET_SHOP.block().output
        self.assertTrue(shown)
        # Chance decides how many servers fail, and how many items one Redis sells.
        self.assertRegex(done.stdout, re.sub(r"(?<!masters: )\b\d+ (of|servers)", r"\\d+ \1", shown))
        self.assertGreater(int(re.findall(r"fails over: (\d+)", done.stdout)[0]), 100)


class LockTest(support.ProgramTest):
    """Each payment is slow here, and the test acts while one is under way."""

    program: list[str | Path]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.program = build(Path(cls.cluster.directory))

    def setUp(self) -> None:
        super().setUp()
        self.port = support.free_port()
        self.agent = self.start("agent", "--listen", f"127.0.0.1:{self.port}")
        self.assertEqual(support.listening_address(self.agent), f"127.0.0.1:{self.port}")
        self.customers = self.enterContext(ThreadPoolExecutor())
        self.addCleanup(self.redis, "DEL", LOCK)

    def open_shop(self, payment: float) -> None:
        slow = {"SLOW_PAYMENT_EVERY": "1", "SLOW_PAYMENT_MS": str(int(payment * 1000))}
        self.shop = self.enterContext(Shop(Path(self.directory), self.program, f"127.0.0.1:{self.port}", **slow))

    def redis(self, *arguments: str) -> str:
        command = ["redis-cli", "-p", str(self.port), *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=support.LIMIT, check=True).stdout.strip()

    def product(self, column: str) -> int:
        with contextlib.closing(sqlite3.connect(self.path("shop.db"))) as database:
            return int(database.execute(f"SELECT {column} FROM products").fetchone()[0])

    def order(self, instance: int) -> tuple[int, str]:
        url = f"http://127.0.0.1:{self.shop.ports[instance]}/api/stock/teapot/deduct"
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, b"", timeout=support.LIMIT)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, answer.read().decode()

    def paying(self, instance: int) -> Future[tuple[int, str]]:
        """Sends an order, and waits until it has read the stock and stored a larger token."""
        before = self.product("fence")
        order = self.customers.submit(self.order, instance)
        support.eventually(lambda: self.product("fence") > before, "the order stores its token")
        return order

    def test_renewal_keeps_the_lock(self) -> None:
        self.open_shop(payment=EXPIRY + 5)
        order = self.paying(0)
        holder = self.redis("GET", LOCK)
        self.assertEqual(self.redis("REDLOCK.FENCE", LOCK, "another value"), "")
        time.sleep(EXPIRY + 1)
        self.assertEqual(self.redis("GET", LOCK), holder)
        self.assertEqual(order.result(), (200, "1"))
        self.assertEqual(self.product("stock"), 99)
        self.assertEqual(self.redis("EXISTS", LOCK), "0")

    def test_lost_lock_cancels_the_work(self) -> None:
        self.open_shop(payment=3 * EXPIRY)
        order = self.paying(0)
        self.assertEqual(self.redis("DEL", LOCK), "1")
        self.assertEqual(self.redis("SET", LOCK, "next", "NX", "EX", "20"), "OK")
        self.assertEqual(order.result(0.7 * EXPIRY), LOCK_LOST, "the next renewal notices it")
        self.assertEqual((self.shop.sold(), self.product("stock")), (0, 100))
        self.assertEqual(self.redis("GET", LOCK), "next")

    def test_late_renewal_cancels_the_work(self) -> None:
        """The agent hangs. The payment would end just when the lock does."""
        self.open_shop(payment=EXPIRY)
        order = self.paying(0)
        self.agent.send_signal(signal.SIGSTOP)
        self.addCleanup(self.agent.send_signal, signal.SIGCONT)
        self.assertEqual(order.result(), LOCK_LOST)
        self.assertEqual((self.shop.sold(), self.product("stock")), (0, 100))

    def test_database_refuses_an_outdated_holder(self) -> None:
        """The first payment ends before a renewal can notice the loss, and before the second holder writes."""
        self.open_shop(payment=0.28 * EXPIRY)
        self.assertEqual(self.order(1), (200, "1"))  # an instance is slow at its first order
        outdated = self.paying(0)
        self.assertEqual(self.redis("DEL", LOCK), "1")
        later = self.paying(1)
        self.assertEqual(outdated.result(), (503, "a later holder has the product"))
        self.assertEqual(later.result(), (200, "2"))
        self.assertEqual((self.shop.sold(), self.product("stock")), (2, 98))


if __name__ == "__main__":
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        sys.exit(77)
    support.main()
