"""How many customers the shop serves in a second: with the lock, with the lock in strict order, and without it. Also where
the time of a request goes."""
import dataclasses
import datetime
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .logs import lines
from .programs import Programs
from .sale import sell
from .settings import Settings

ACQUIRED = re.compile(r"(\S+) lock order:(request|stock):.*: acquired .*request (\S+)\)")
REPEATED = re.compile(r"\S+ safeguard requestNo stopped request (\S+) ")
ANSWERED = re.compile(r"(\S+) POST .* 200 after (\d+) ms \(request (\S+)\)")
STOCK_TOKEN = re.compile(r"\S+ lock order:stock:.*: acquired .*\(token (\w+)")


@dataclass
class Times:
    """Means of all requests that bought something, in milliseconds."""
    total: float = 0
    number: float = 0  # until it had the lock of its request number
    product: float = 0  # from there until it had the lock of the product
    sale: float = 0  # the rest


@dataclass(frozen=True)
class Speed:
    way: str
    answers_per_s: float
    times: Times
    passed_on: float  # the share of the product's leases that came from another request of the same instance


def measure(programs: Programs, settings: Settings, runs: int, folder: Path) -> list[Speed]:
    """The ways take turns, and the median run of each counts. Everybody gets an item, since refusals are cheap and would look
    fast."""
    settings = dataclasses.replace(settings, items=settings.customers)
    ways = {"with the lock": settings, "strict order": dataclasses.replace(settings, strict_order=True),
            "without it": dataclasses.replace(settings, without=("lock",))}
    speeds = [one_sale(programs, way, dataclasses.replace(chosen, seed=settings.seed + run), folder)
              for run in range(runs) for way, chosen in ways.items()]
    speeds.sort(key=lambda one: one.answers_per_s)
    return [[one for one in speeds if one.way == way][runs // 2] for way in ways]


def one_sale(programs: Programs, way: str, settings: Settings, folder: Path) -> Speed:
    place = folder / f"{way.replace(' ', '-')}-{settings.seed}"
    result = sell(programs, settings, place)
    logs = list(place.glob("instance-*.log"))
    # The requests of a cohort share a token.
    tokens = [found[1] for log in logs for line in lines(log) if (found := STOCK_TOKEN.match(line))]
    return Speed(way, settings.customers / result.seconds, mean(each for log in logs for each in read(log)),
                 1 - len(set(tokens)) / len(tokens) if tokens else 0)


def read(log: Path) -> Iterator[Times]:
    """Follows each request by the times of its lines. Leaves out second clicks, which only wait for the first one."""
    had: dict[tuple[str, str], float] = {}
    repeated = ""
    for line in lines(log):
        if found := ACQUIRED.match(line):
            had[found[2], found[3]] = at(found[1])
        elif found := REPEATED.match(line):
            repeated = found[1]
        elif found := ANSWERED.match(line):
            end, total, request = at(found[1]), float(found[2]), found[3]
            if request == repeated:
                continue
            number = had.pop(("request", request), end - total)
            product = had.pop(("stock", request), number)
            yield Times(total, number - (end - total), product - number, end - product)


def at(time: str) -> float:
    return datetime.datetime.fromisoformat(time).timestamp() * 1000


def mean(all_times: Iterator[Times]) -> Times:
    rows = [dataclasses.astuple(times) for times in all_times]
    return Times(*(sum(column) / len(rows) for column in zip(*rows)))


ROWS = (("a request takes", "total"), ("  until its number is locked", "number"),
        ("  until the product is locked", "product"), ("  for the sale in the database", "sale"))


def table(speeds: list[Speed]) -> str:
    def row(what: str, values: Iterator[str]) -> str:
        return f"  {what:<33}" + "".join(f"{value:>15}" for value in values)
    return "\n".join([row("", (one.way for one in speeds)),
                      row("customers served in a second", (f"{one.answers_per_s:.0f}" for one in speeds)),
                      row("locks passed within an instance", (f"{one.passed_on:.0%}" for one in speeds)),
                      *(row(what, (f"{getattr(one.times, name):.1f} ms" for one in speeds)) for what, name in ROWS)])
