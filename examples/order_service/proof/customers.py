"""Impatient customers. Each wants one item, and asks until there is an answer. Some click twice, some give up
waiting and ask again, always with the same requestNo.

With a rate, customers arrive at random times, however many are still waiting, and leave if the shop cannot serve them by
their deadline."""
import http.client
import json
import random
import threading
import time
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field

from .settings import PRODUCT, Settings

AT_ONCE = 48  # requests on their way at the same time
MAX_THREADS = 2000  # with a rate; far more than the shop admits, so that no arrival waits for a thread
PATIENCE_S = 6.0
HASTY_S = 0.03  # the patience of some at the first click
GREAT_PATIENCE_S = 25.0  # longer than any fault lasts
ANSWER_WITHIN_S = 120.0
RETRY_AFTER_S = 1.0  # as the shop asks


@dataclass(frozen=True)
class Answer:
    status: int
    body: bytes

    @property
    def bought(self) -> bool:
        return self.status == 200

    @property
    def refusal(self) -> str:
        """Why the customer should ask again, or nothing if this answer is final."""
        if self.status == 409 and b"sold out" not in self.body:
            return "still in progress"
        return {429: "lock not had in time", 500: "server error", 502: "no instance", 503: "unavailable",
                504: "no instance"}.get(self.status, "")


@dataclass
class Customer:
    name: str
    path: str
    request: bytes
    clicks: int
    patience_s: float
    answers: list[Answer] = field(default_factory=list)  # one for each click
    turned_away: bool = False  # a click was not served by its deadline

    @property
    def answered(self) -> bool:
        return bool(self.answers) or self.turned_away

    @property
    def bought(self) -> bool:
        return any(answer.bought for answer in self.answers)


def customer(number: int, settings: Settings, chance: random.Random) -> Customer:
    """There are three ways to buy, and each is taken by a third of the customers."""
    name = f"c{number}"
    who = {"customer": name, "requestNo": f"{name}-1"}
    ways: list[tuple[str, dict[str, object]]] = [
        (f"/api/stock/{PRODUCT}/deduct?count=1", {}),
        ("/api/orders", {"product": PRODUCT, "count": 1}),
        ("/api/cart", {"items": [{"product": PRODUCT, "count": 1}]}),
    ]
    path, what = ways[number % 3]
    request = json.dumps({**who, **what}).encode()
    if settings.calm:
        return Customer(name, path, request, clicks=1, patience_s=GREAT_PATIENCE_S)
    return Customer(name, path, request, clicks=2 if chance.random() < 0.2 else 1,
                    patience_s=HASTY_S if chance.random() < 0.1 and not settings.rate else PATIENCE_S)


class Crowd:
    def __init__(self, port: int, settings: Settings) -> None:
        self._settings, self._chance = settings, random.Random(settings.seed)
        self.customers: list[Customer] = []
        self.repeats: Counter[str] = Counter()  # how often somebody had to ask again, and why
        self._port = port
        self._threads = ThreadPoolExecutor(MAX_THREADS if settings.rate else AT_ONCE)
        self._clicks: list[Future[None]] = []
        self._closed = threading.Event()
        self._sold_out = False

    def come(self) -> None:
        if self._settings.rate:
            self._clicks.append(self._threads.submit(self._keep_arriving))
        else:
            for _ in range(self._settings.customers):
                self._arrive()

    @property
    def busy(self) -> bool:
        return not all(click.done() for click in self._clicks)

    def come_again(self) -> int:
        """Everybody who bought sends the same request once more, as a message queue may do a day later. Waits for the
        answers, and returns how many there were."""
        later = [self._threads.submit(self._click, one, PATIENCE_S) for one in self.customers if one.bought]
        for click in later:
            click.result()
        return len(later)

    def leave(self) -> None:
        """Ends the threads, also while there are customers without an answer."""
        self._closed.set()
        self._threads.shutdown(cancel_futures=True)

    def _keep_arriving(self) -> None:
        due = time.monotonic()
        until = due + ANSWER_WITHIN_S
        while due < until and not self._sold_out and not self._closed.wait(due - time.monotonic()):
            self._arrive()
            due += self._chance.expovariate(self._settings.rate)

    def _arrive(self) -> None:
        one = customer(len(self.customers) + 1, self._settings, self._chance)
        self.customers.append(one)
        self._clicks += [self._threads.submit(self._click, one, one.patience_s) for _ in range(one.clicks)]

    def _click(self, who: Customer, patience_s: float) -> None:
        # After an error, the order may have been placed. Then only a final answer lets the customer leave.
        may_leave = bool(self._settings.rate) and not who.bought
        until = time.monotonic() + ANSWER_WITHIN_S
        while time.monotonic() < until and not self._closed.is_set():
            try:
                answer = self._send(who, patience_s)
            except TimeoutError:
                why = "gave up waiting"
            except (OSError, http.client.HTTPException):
                why = "connection broken"
            else:
                why = answer.refusal
                if not why:
                    who.answers.append(answer)
                    if answer.status == 409:
                        self._sold_out = True
                    return
                if may_leave and answer.status == 429:
                    who.turned_away = True
                    return
            self.repeats[why] += 1
            patience_s, may_leave = PATIENCE_S, False
            # With a rate, nothing else limits how many customers retry at once.
            time.sleep(RETRY_AFTER_S if self._settings.rate else random.uniform(0.02, 0.2))

    def _send(self, who: Customer, patience_s: float) -> Answer:
        connection = http.client.HTTPConnection("127.0.0.1", self._port, timeout=patience_s)
        try:
            connection.request("POST", who.path, who.request, {"Content-Type": "application/json"})
            response = connection.getresponse()
            return Answer(response.status, response.read())
        finally:
            connection.close()
