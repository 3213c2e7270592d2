"""Looks for damage: in the database itself, and in what the customers were told."""
from collections.abc import Sequence
from dataclasses import dataclass

from .customers import Customer
from .databases import Database
from .settings import PRODUCT

# One row of numbers, read when the shop is quiet.
FACTS = f"""
SELECT
  (SELECT quantity FROM stock WHERE product = '{PRODUCT}'),
  (SELECT COALESCE(SUM(l.count), 0) FROM order_lines l WHERE l.product = '{PRODUCT}'),
  (SELECT COUNT(*) FROM ledger l WHERE l.product = '{PRODUCT}'),
  (SELECT COUNT(DISTINCT l.balance) FROM ledger l WHERE l.product = '{PRODUCT}'),
  (SELECT COUNT(*) FROM orders),
  (SELECT COUNT(DISTINCT customer) FROM orders),
  (SELECT COUNT(*) FROM orders o WHERE NOT EXISTS (SELECT 1 FROM order_lines l WHERE l.order_id = o.id)
                                    OR NOT EXISTS (SELECT 1 FROM ledger b WHERE b.order_id = o.id)),
  (SELECT COUNT(*) FROM ledger b WHERE NOT EXISTS (SELECT 1 FROM orders o WHERE o.id = b.order_id))
"""

DAMAGE = {
    "oversold": "items sold that were not there",
    "lost updates": "items sold that are still in stock",
    "double orders": "orders beyond one for each request",
    "half orders": "orders with a part missing",
    "wrong balances": "ledger lines with the balance of another",
    "wrong answers": "customers told something else than the database has",
    "changed answers": "customers who got two different answers",
    "no answer": "customers without an answer",
}


@dataclass(frozen=True)
class Findings:
    items: int
    sold: int
    left: int
    ledger_lines: int
    damage: dict[str, int]  # a number for each key of DAMAGE

    @property
    def perfect(self) -> bool:
        """Everything is sold, exactly once."""
        return self.sold == self.ledger_lines == self.items and self.left == 0 and not any(self.damage.values())


def audit(database: Database, items: int, customers: Sequence[Customer]) -> Findings:
    [row] = database.query(FACTS)
    left, sold, lines, balances, orders, buyers, without_lines, without_order = map(int, row)
    owners = {name for [name] in database.query("SELECT DISTINCT customer FROM orders")}
    return Findings(items, sold, left, lines, {
        "oversold": max(0, sold - items),
        "lost updates": max(0, left - (items - sold)),
        "double orders": orders - buyers,
        "half orders": without_lines + without_order,
        "wrong balances": lines - balances,
        "wrong answers": sum(one.bought != (one.name in owners) for one in customers),
        "changed answers": sum(len(set(one.answers)) > 1 for one in customers),
        "no answer": sum(not one.answered for one in customers),
    })
