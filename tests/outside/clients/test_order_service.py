"""The order service in C# prints what docs/use/agent.md shows: with its locks at the agent, it sells each item once. It renews
its lock, stops when that is lost, and its database refuses an outdated holder. In a rush, it is as fast as with one Redis."""

import asyncio
import contextlib
import http.client
import os
import re
import resource
import shutil
import signal
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "examples/order_service_dotnet"
sys.path.append(str(EXAMPLE))

import support  # noqa: E402
from sale.shop import CUSTOMERS, LOCK, Shop, build, build_native_library  # noqa: E402
from shared import manual, registry  # noqa: E402
from shared.relay import Relay  # noqa: E402
from shared.timed import TimedTest  # noqa: E402

EXPIRY = 10  # seconds, as in StockController.cs
# Exact text: the response body of the example service, not a message of redlock.
LOCK_LOST = (503, "the lock is lost")


PROGRAM: list[str | Path] = []


def setUpModule() -> None:
    with tempfile.TemporaryDirectory() as directory:  # fills the cache of NuGet, from which the example is then built
        options = ["--locked-mode", "--disable-build-servers", "--artifacts-path", directory]
        registry.install("NuGet", ["dotnet", "restore", EXAMPLE / "OrderService.csproj", *options])
    build_native_library()
    PROGRAM.extend(build(Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))))


def build_with_lock_class(directory: Path, source: str) -> list[str | Path]:
    project = directory / "project"
    project.mkdir()
    shutil.copy(EXAMPLE / "Locks/AgentLock.cs", project)
    without_the_package = re.sub(".*<ProjectReference.*", "", (EXAMPLE / "OrderService.csproj").read_text(encoding="utf-8"))
    (project / "OrderService.csproj").write_text(without_the_package, encoding="utf-8")
    (project / "Program.cs").write_text(source, encoding="utf-8")
    return list(build(directory / "built", project / "OrderService.csproj"))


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


class ShopTest(support.OwnNodesTest):
    def setUp(self) -> None:
        super().setUp()
        self.port = support.free_port()
        self.agent = self.start_agent(self.port)
        self.customers = self.enterContext(ThreadPoolExecutor())

    def start_agent(self, port: int) -> subprocess.Popen[str]:
        agent: subprocess.Popen[str] = self.start("agent", "--listen", f"127.0.0.1:{port}")
        self.assertEqual(support.listening_address(agent), f"127.0.0.1:{port}")
        return agent


class ManualTest(ShopTest):
    def test_the_lock_class_works_alone_as_the_manual_shows(self) -> None:
        head = "using OrderService.Locks;\nusing StackExchange.Redis;\nvar cancel = CancellationToken.None;\n"
        sell = "static Task SellAsync(long fence, CancellationToken lost) => "
        sell += 'Console.Out.WriteAsync($"{fence} {lost.IsCancellationRequested}", CancellationToken.None);'
        shown = manual.DOTNET_LOCK.block().code.replace("6380", str(self.port))
        program = build_with_lock_class(Path(self.directory), head + shown + sell)
        self.assertRegex(subprocess.run(program, capture_output=True, text=True, check=True).stdout, r"^[1-9]\d+ False$")
        self.assert_free("stock:teapot")


class LockClassTimed(TimedTest, ShopTest):
    scenes: list[str | Path]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        source = Path(__file__).with_name("AgentLockScenes.cs").read_text("utf-8")
        cls.scenes = build_with_lock_class(Path(cls.enterClassContext(tempfile.TemporaryDirectory())), source)

    def play(self, scene: str, meanwhile: Callable[[], object] | None = None, *more_ports: int) -> str:
        command = [*self.scenes, ",".join(f"127.0.0.1:{port}" for port in (self.port, *more_ports)), scene]
        program = self.enterContext(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        self.addCleanup(program.kill)
        if meanwhile:
            self.assertEqual(program.stdout and program.stdout.readline(), "ready\n")
            meanwhile()
        return program.communicate("\n", support.LIMIT)[0].strip()

    def acquire_as_rival(self) -> None:
        self.expect(self.redlock("acquire", "--ttl=10s", "--wait", "15s", "job"), 0)

    def test_loss_is_signalled_despite_a_starved_pool_and_a_blocking_callback_of_another_lock(self) -> None:
        self.assertEqual(self.play("starved", self.acquire_as_rival), "True")

    def test_rolling_restart_of_the_agents_interrupts_no_holder(self) -> None:
        other = support.free_port()
        agents = {self.port: self.agent, other: self.start_agent(other)}

        def restart_each_twice() -> None:
            for port in [*agents, *agents]:
                agents[port].terminate()
                agents[port].wait()
                time.sleep(1)
                agents[port] = self.start_agent(port)
                time.sleep(2)
            time.sleep(EXPIRY + 1)  # an agent that a holder has left gives up meanwhile
            self.expect(self.redlock("inspect", "--held", *(f"job{number}" for number in range(20))), 0)

        self.assertEqual(self.play("rollout", restart_each_twice, other), "0")
        self.expect(self.redlock("run", "--try", "job0", "--", "true"), 0)

    def test_release_is_no_loss(self) -> None:
        self.assertEqual(self.play("released"), "False")

    def test_only_a_forgotten_handle_expires(self) -> None:
        self.assertEqual(self.play("forgotten", self.acquire_as_rival), "False False")

    def test_wait_bounds_the_call_if_the_agent_hangs_or_is_down(self) -> None:
        self.addCleanup(self.agent.kill)
        self.assertAlmostEqual(float(self.play("unanswered", lambda: self.agent.send_signal(signal.SIGSTOP))), 2, delta=1)
        self.agent.kill()
        self.assertAlmostEqual(float(self.play("unanswered", self.agent.wait)), 2, delta=1)


class LockTest(ShopTest):
    """Each payment is slow here, and the test acts while one is under way. The second instance uses RESP3."""

    def open_shop(self, payment: float, *ports: int) -> None:
        slow = {"LOCKS": "agent", "SLOW_PAYMENT_EVERY": "1", "SLOW_PAYMENT_MS": str(int(payment * 1000))}
        first, second = (f"127.0.0.1:{port}" for port in ports or (self.port, self.port))
        self.shop = self.enterContext(Shop(Path(self.directory), PROGRAM, first, f"{second},protocol=resp3", **slow))

    def waiting(self) -> int:
        return int(self.redis("REDLOCK.INSPECT", LOCK).splitlines()[5])

    def redis(self, *arguments: str) -> str:
        command = ["redis-cli", "-p", str(self.port), *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=support.LIMIT, check=True).stdout.strip()

    def product(self, column: str) -> int:
        with contextlib.closing(sqlite3.connect(self.path("shop.db"))) as database:
            return int(database.execute(f"SELECT {column} FROM products").fetchone()[0])

    def order(self, instance: int, key: str = "") -> tuple[int, str]:
        url = f"http://127.0.0.1:{self.shop.ports[instance]}/api/stock/teapot/deduct"
        request = urllib.request.Request(url, b"", {"Idempotency-Key": key} if key else {})
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=support.LIMIT)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, answer.read().decode()

    def paying(self, instance: int, key: str = "") -> Future[tuple[int, str]]:
        """Sends an order, and waits until it has read the stock and stored a larger token."""
        before = self.product("fence")
        order = self.customers.submit(self.order, instance, key)
        support.eventually(lambda: self.product("fence") > before, "the order stores its token")
        return order

    def test_renewal_keeps_the_lock_although_the_connections_break(self) -> None:
        relay = self.enterContext(contextlib.closing(Relay(self.port)))
        self.open_shop(EXPIRY + 5, relay.port, relay.port)
        order = self.paying(0)
        relay.lead_to(self.port)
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
        self.assertEqual(self.redis("REDLOCK.RELEASE", LOCK, self.redis("GET", LOCK)), "1")
        self.assertEqual(self.redis("SET", LOCK, "next", "NX", "EX", "20"), "OK")
        self.assertEqual(order.result(0.7 * EXPIRY), LOCK_LOST)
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

    def test_holder_keeps_its_lock_over_a_crash_of_its_only_agent(self) -> None:
        self.open_shop(payment=1.5 * EXPIRY)
        order = self.paying(1)
        self.agent.kill()
        self.agent.wait()
        time.sleep(1)
        self.start_agent(self.port)
        self.assertEqual(order.result(), (200, "1"))
        self.assertEqual(self.redis("EXISTS", LOCK), "0")

    def test_customer_who_leaves_stops_waiting(self) -> None:
        self.open_shop(payment=3 * EXPIRY)
        token = self.take(LOCK)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.shop.ports[0])) as customer:
            customer.request("POST", "/api/stock/teapot/deduct")
            support.eventually(lambda: self.waiting() == 1, "the order waits")
        self.assertEqual(self.order(0)[0], 429)
        self.expect(self.redlock("release", LOCK, token), 0)
        self.assert_free(LOCK)
        self.assertEqual(self.product("fence"), 0)

    def change_product(self, assignment: str) -> None:
        with contextlib.closing(sqlite3.connect(self.path("shop.db"))) as database, database:
            database.execute(f"UPDATE products SET {assignment}")

    def test_duplicate_request_gets_the_first_order(self) -> None:
        """The second click arrives at the other instance during the payment, and the third when nothing is left."""
        self.open_shop(payment=0.5)
        self.assertEqual([self.order(0, "a"), self.order(1, "b")], [(200, "1"), (200, "2")])
        self.change_product("stock = 2")
        first = self.paying(0, "c")
        self.assertEqual([self.order(1, "c"), first.result()], [(200, "3"), (200, "3")])
        self.assertEqual([self.order(1, "d"), self.order(0, "c")], [(200, "4"), (200, "3")])
        self.assertEqual((self.shop.sold(), self.product("stock")), (4, 0))

    def two_holders_read_the_last_item(self, key: str = "") -> tuple[Future[tuple[int, str]], Future[tuple[int, str]]]:
        """The first holder's agent hangs, so it cannot report the loss. Its payment ends before the second holder writes."""
        self.start_agent(other := support.free_port())
        self.open_shop(0.28 * EXPIRY, self.port, other)
        self.assertEqual(self.order(1), (200, "1"))  # an instance is slow at its first order
        self.change_product("stock = 1")
        outdated = self.paying(0, key)
        self.agent.send_signal(signal.SIGSTOP)
        self.addCleanup(self.agent.send_signal, signal.SIGCONT)
        self.port = other
        self.assertEqual(self.redis("REDLOCK.RELEASE", LOCK, self.redis("GET", LOCK)), "1")
        return outdated, self.paying(1, key)

    def test_without_the_stored_token_both_holders_sell_the_last_item(self) -> None:
        orders = self.two_holders_read_the_last_item()
        self.change_product("fence = 0")
        self.assertEqual([order.result() for order in orders], [(200, "2"), (200, "3")])

    def test_unique_key_rejects_a_duplicate_that_two_holders_work_on(self) -> None:
        orders = self.two_holders_read_the_last_item("twice")
        self.change_product("fence = 0")
        self.assertEqual([order.result()[0] for order in orders], [200, 503])
        self.assertEqual(self.order(1, "twice"), (200, "2"))
        self.assertEqual(self.shop.sold(), 2)

    def test_database_refuses_an_outdated_holder(self) -> None:
        outdated, later = self.two_holders_read_the_last_item()
        self.assertEqual(outdated.result(), (503, "a later holder has the product"))
        self.assertEqual(later.result(), (200, "2"))
        self.assertEqual((self.shop.sold(), self.product("stock")), (2, 0))


async def rush(shop: Shop) -> tuple[float, Counter[tuple[int, str]]]:
    """All customers order at once, and repeat until they have an item or it is sold out. Returns the seconds that took,
    and the answers. The bodies of all but 503 are left out."""
    answers: Counter[tuple[int, str]] = Counter()

    async def buy(port: int) -> None:
        status = 0
        while status not in (200, 409):
            reader, writer = await asyncio.open_connection("127.0.0.1", port)
            writer.write(b"POST /api/stock/teapot/deduct HTTP/1.0\r\nContent-Length: 0\r\n\r\n")
            head, _, body = (await reader.read()).decode().partition("\r\n\r\n")
            writer.close()
            status = int(head.split()[1])
            answers[status, body if status == 503 else ""] += 1

    began = time.monotonic()
    await asyncio.wait_for(asyncio.gather(*(buy(shop.ports[number % 2]) for number in range(CUSTOMERS))), 180)
    return time.monotonic() - began, answers


class RushTest(ShopTest):
    """Two instances with one connection each, and 1000 concurrent orders for 100 items."""

    def setUp(self) -> None:
        super().setUp()
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 4 * CUSTOMERS), hard))

    def shop(self, port: int, **settings: str) -> Shop:
        return Shop(Path(tempfile.mkdtemp(dir=self.directory)), PROGRAM, f"127.0.0.1:{port}", "", **settings)


class RushTimed(TimedTest, RushTest):
    def seconds(self, port: int, locks: str) -> float:
        with self.shop(port, LOCKS=locks, SLOW_PAYMENT_EVERY="1000") as shop:
            seconds, answers = asyncio.run(rush(shop))
            self.assertEqual((shop.sold(), answers[200, ""]), (100, 100))
        return seconds

    def test_as_fast_as_polling_one_redis(self) -> None:
        redis = support.Node(self.directory)
        self.addCleanup(redis.kill)
        pairs = [(self.seconds(self.port, "agent"), self.seconds(redis.port, "redis")) for _ in range(3)]
        print(", ".join(f"agent {agent:.2f} s, Redis {plain:.2f} s" for agent, plain in pairs))
        self.assertLessEqual(statistics.median(agent / plain for agent, plain in pairs), 1)


class PackageTest(RushTest):
    def test_exactly_the_stock_is_sold_while_two_nodes_are_killed(self) -> None:
        shop = self.enterContext(Shop(Path(self.directory), PROGRAM, self.cluster.urls()))
        sale = self.customers.submit(lambda: asyncio.run(rush(shop)))
        for sold, node in zip((10, 30), self.cluster.nodes):
            support.eventually(lambda: shop.sold() >= sold, "the sale goes on")
            node.kill()
        self.assertLess(shop.sold(), 100)
        answers = sale.result()[1]
        self.assertEqual((shop.sold(), answers[200, ""], answers[409, ""]), (100, 100, CUSTOMERS - 100))


class RestartTest(RushTest):
    def test_a_holder_keeps_its_lock_while_all_nodes_restart_empty(self) -> None:
        """An instance's 50th payment outlasts the TTL. At least one instance gets that far."""
        slow = {"LOCKS": "agent", "SLOW_PAYMENT_EVERY": "50", "SLOW_PAYMENT_MS": str(1500 * EXPIRY)}
        shop = self.enterContext(self.shop(self.port, **slow))
        sale = self.customers.submit(lambda: asyncio.run(rush(shop)))

        def is_paying() -> bool:
            holder = self.cluster.holder(LOCK)
            time.sleep(1)
            return holder is not None and holder == self.cluster.holder(LOCK)

        support.eventually(is_paying, "a payment is slow")
        sold = shop.sold()
        for node in self.cluster.nodes:
            node.kill()
        for node in self.cluster.nodes:
            node.start()
        time.sleep(2 * EXPIRY)  # the payment has ended, and the nodes still settle
        self.assertEqual(shop.sold(), sold + 1)
        answers = sale.result()[1]
        self.assertEqual((shop.sold(), answers[200, ""], answers[LOCK_LOST]), (100, 100, 0))


if __name__ == "__main__":
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        sys.exit(77)
    support.main()
