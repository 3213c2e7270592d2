"""Tests the order service's page in Chromium. It reaches two instances through the balancer, as a visitor does."""
from __future__ import annotations

import contextlib
import os
import re
import sqlite3
import sys
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "examples" / "order_service")]
# pylint: disable=wrong-import-position
from proof import programs  # noqa: E402
from proof.arguments import OPEN_PAUSE_MS  # noqa: E402
from proof.settings import Settings  # noqa: E402
from proof.shop import Shop  # noqa: E402
from selenium.webdriver.common.by import By  # noqa: E402
from selenium.webdriver.remote.webelement import WebElement  # noqa: E402
from shared.headless import LIMIT, browser  # noqa: E402
from shared.polling import poll  # noqa: E402

ITEMS = 30
MARKUP = "<img src=x onerror=\"document.title='broken'\">"


def setUpModule() -> None:
    directory = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="redlock-browser-"))
    PageTest.driver = browser(directory)
    unittest.addModuleCleanup(PageTest.driver.quit)


class PageTest(unittest.TestCase):
    """Each class has a shop of its own."""

    demo = True
    shop: Shop
    logs: Path
    driver: Any

    @classmethod
    def setUpClass(cls) -> None:
        os.environ.pop("REDLOCK_NODES", None)
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="redlock-page-")))
        settings = Settings(items=ITEMS, pause_ms=OPEN_PAUSE_MS, demo=cls.demo)
        found = programs.find(Path(os.environ["REDLOCK_BUILD"]))
        cls.logs = directory / "shop"
        cls.shop = cls.enterClassContext(Shop(found, settings, cls.logs))

    def setUp(self) -> None:
        self.driver.get(f"http://localhost:{self.shop.balancer.port}/")
        self.until(lambda: self.find("main").is_displayed(), "the shop is open")

    def tearDown(self) -> None:
        # The browser also logs each refusal, such as "sold out".
        faults = [entry["message"] for entry in self.driver.get_log("browser") if entry["source"] != "network"]
        self.assertEqual(faults, [])

    def find(self, selector: str) -> WebElement:
        return self.driver.find_element(By.CSS_SELECTOR, selector)

    def text(self, selector: str) -> str:
        return str(self.find(selector).text)

    def until(self, condition: Callable[[], bool], what: str) -> None:
        if not poll(condition, interval=0.05):
            self.fail(f"never: {what}; the page says:\n{self.text('body')}")

    def until_text(self, selector: str, text: str) -> None:
        self.until(lambda: text in self.text(selector), f"'{text}' in {selector}")

    def database(self) -> contextlib.closing[sqlite3.Connection]:
        return contextlib.closing(sqlite3.connect(self.shop.database.url().removeprefix("sqlite:"), timeout=LIMIT))

    def write(self, sql: str, *values: object) -> None:
        with self.database() as database, database:
            database.execute(sql, values)


class Demo(PageTest):
    def setUp(self) -> None:
        super().setUp()
        self.refill()

    def refill(self) -> None:
        self.find("#refill").click()
        self.until_text(".verdict", f"0 sold of {ITEMS}")

    def switch(self, *names: str) -> None:
        for name in names:
            box = self.find(f"[data-name={name}] input")
            wanted = not box.is_selected()
            box.click()
            # The page shows what the service says, once that has answered.
            self.until(lambda: not box.get_attribute("data-changing") and box.is_selected() == wanted, f"{name} changed")

    def served(self) -> set[str]:
        """Returns the customers for whom an instance has found enough in stock."""
        logs = "".join(path.read_text(encoding="utf-8") for path in self.logs.rglob("instance-*.log"))
        return set(re.findall(r"selling to (.*) \(request", logs))

    def verdict_of_crowd(self) -> str:
        """Returns what the page says when all customers have an answer."""
        self.until_text(".answer", "All customers have an answer")
        self.until(lambda: self.text(".tally").startswith(f"{self.text('.verdict').split()[0]} bought"), "it adds up")
        return self.text(".verdict")

    def test_visitor_buys_one_and_sees_the_stock_fall(self) -> None:
        self.find(".one").click()
        self.until_text(".answer", "You have bought one")
        self.until_text(".verdict", f"1 sold of {ITEMS}")
        self.until_text(".meaning", f"{ITEMS - 1} left")
        self.until_text("#orders", "visitor")
        self.assertEqual(len(self.driver.find_elements(By.CSS_SELECTOR, ".items .full")), 1)
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": 390, "height": 844, "deviceScaleFactor": 1, "mobile": True})
        self.addCleanup(self.driver.execute_cdp_cmd, "Emulation.clearDeviceMetricsOverride", {})
        self.assertLessEqual(self.driver.execute_script("return document.documentElement.scrollWidth"), 390)

    def test_crowd_gets_more_than_there_is_only_without_lock_and_condition(self) -> None:
        self.switch("lock", "condition")
        self.write("UPDATE stock SET quantity = 1")
        self.until_text(".verdict", "0 sold of 1")
        before = self.served()
        with self.database() as database, database:
            database.execute("BEGIN IMMEDIATE")  # no sale can write until two customers have seen the last item
            self.find(".crowd").click()
            self.until(lambda: len(self.served() - before) >= 2, "two customers are served at once")
        verdict = self.verdict_of_crowd()
        sold = int(verdict.split()[0])
        self.assertGreater(sold, 1)
        self.assertEqual(verdict, f"{sold} sold of 1: {sold - 1} too many")
        self.assertEqual(len(self.driver.find_elements(By.CSS_SELECTOR, ".missing i")), sold - 1)

        self.switch("lock", "condition")
        self.write("UPDATE stock SET quantity = quantity + ?", ITEMS - 1)
        self.refill()
        self.find(".crowd").click()
        self.assertEqual(self.verdict_of_crowd(), f"{ITEMS} sold of {ITEMS}")
        self.assertEqual(self.shop.left(), 0)

    def test_names_stay_text(self) -> None:
        self.write("INSERT INTO stock (product, quantity, fence) VALUES (?, 5, 0)", MARKUP)
        self.addCleanup(self.write, "DELETE FROM stock WHERE product = ?", MARKUP)
        self.write("INSERT INTO orders (id, customer, created) VALUES (1, ?, 0)", MARKUP)
        self.write("INSERT INTO order_lines (order_id, product, count) VALUES (1, ?, 1)", MARKUP)
        self.until_text("#products", MARKUP)
        self.until(lambda: self.text("#orders").count(MARKUP) == 2, "the order of a customer with that name")
        self.assertEqual(self.driver.find_elements(By.TAG_NAME, "img"), [])
        self.assertEqual(self.driver.title, "Order service")

    def test_lost_connection_is_said_and_comes_back(self) -> None:
        self.shop.balancer.end()
        self.until_text("#trouble", "the shop does not answer")
        self.shop.balancer.start()
        self.until(lambda: self.text("#trouble") == "", "the shop answers again")


class UsualShop(PageTest):
    demo = False

    def test_safeguards_cannot_be_switched(self) -> None:
        boxes = self.driver.find_elements(By.CSS_SELECTOR, "#safeguards input")
        self.assertEqual([(box.is_selected(), box.is_enabled()) for box in boxes], [(True, False)] * 7)
        self.assertIn("--demo", self.text("#how-to-switch"))
        self.assertFalse(self.find("#refill").is_displayed())


if __name__ == "__main__":
    unittest.main()
