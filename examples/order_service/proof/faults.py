"""What goes wrong during a sale with --faults. Each fault has to prove that it hit, or the run fails."""
import math
import random
import time
from collections.abc import Callable

from shared.processes import wait_for

from .databases import disturb
from .lock_table import LockTable
from .logs import selling_since
from .nodes import Nodes
from .settings import PRODUCT, Settings
from .shop import Instance, Shop

LOCK = f"order:stock:{PRODUCT}"
EMPTY_NODES = 2  # of five; with a third one, nobody would get a lock until they have settled
TRIES = 20  # to stop a holder, until the sale is looked at again
STOPPED_S = 12  # enough for the lock to expire (5 s), and for others to sell the rest


class Faults:
    """The seed decides the order, and who is hit. The number of items sold decides when."""

    def __init__(self, shop: Shop, nodes: Nodes | LockTable, settings: Settings) -> None:
        self._shop, self._nodes, self._chance = shop, nodes, random.Random(settings.seed)
        self._pause_s = settings.pause_ms / 1000
        kinds: dict[str, list[Callable[[], str]]] = {
            "nodes": [self._empty_nodes],
            "kill": [self._kill_instance, self._kill_holder],
            "database": [lambda: disturb(shop.database)] * 2,
        }
        faults = [fault for kind in settings.faults for fault in kinds.get(kind, [])]
        self._chance.shuffle(faults)
        if "stop" in settings.faults:
            faults.append(self._stop_holder)  # the last one: it lasts until all is sold
        step = settings.items // (len(faults) + 3)  # so that a third of the items is left for the last one
        self._plan = [(step * (n + 1), fault) for n, fault in enumerate(faults)]
        self.hit: list[str] = []

    def cause(self, sold: int) -> str:
        """Causes the next fault if it is due, and returns what it did."""
        if not self._plan or sold < self._plan[0][0]:
            return ""
        effect = self._plan[0][1]()
        if effect:  # otherwise it is tried again
            self.hit.append(effect)
            del self._plan[0]
        return effect

    @property
    def missed(self) -> list[str]:
        return [fault.__name__.strip("_").replace("_", " ") for _, fault in self._plan]

    def _empty_nodes(self) -> str:
        assert isinstance(self._nodes, Nodes)  # otherwise arguments.py leaves this fault out
        chosen = self._chance.sample(self._nodes.all, EMPTY_NODES)
        for node in chosen:
            node.restart_empty()
        for node in chosen:  # the service notices it within a second, and lets the node settle
            wait_for("a node that restarted empty does not settle",
                     lambda: node.ask("EXISTS", "redlock:settling") == "1")
        return f"{EMPTY_NODES} of 5 Redis nodes restarted empty"

    def _kill_instance(self) -> str:
        return self._kill(self._chance.choice(self._shop.instances), "")

    def _kill_holder(self) -> str:
        instance = self._stop_whoever_has_the_lock()
        return self._kill(instance, " while it had the lock") if instance else ""

    def _kill(self, instance: Instance, when: str) -> str:
        killed = instance.process.kill()
        instance.start()
        return f"{instance.name} killed{when}, and started again" if killed else ""

    def _stop_holder(self) -> str:
        """Lets a holder sleep until another one has sold the rest. Then it wakes, and still wants to write."""
        began = time.monotonic()
        # The service pauses before and inside its transaction, for the same time. This must hit the first pause: the
        # database would end a transaction that sleeps, or make all others wait for it.
        instance = self._stop_whoever_has_the_lock(self._pause_s / 2)
        if instance is None:
            return ""
        while (left := self._shop.left()) > 0 and time.monotonic() - began < STOPPED_S:
            time.sleep(0.1)
        instance.process.resume()
        if left > 0:
            return ""
        return (f"{instance.name} stopped while it had the lock; woke after {time.monotonic() - began:.0f} s, "
                "when all was sold")

    def _stop_whoever_has_the_lock(self, within_s: float = math.inf) -> Instance | None:
        """Stops an instance that read the stock less than `within_s` ago. The nodes alone cannot tell who has the lock:
        they may have handed it over to an instance that was stopped already."""
        for _ in range(TRIES):
            instance = self._chance.choice(self._shop.instances)
            instance.process.pause()
            now = time.time()
            token = self._nodes.owner(LOCK)
            since = selling_since(instance.process.log, token) if token else None
            if since is not None and now - since < within_s:
                return instance
            instance.process.resume()
            time.sleep(self._chance.uniform(0, 0.05))
        return None
