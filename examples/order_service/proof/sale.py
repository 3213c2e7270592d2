"""One sale: the shop opens, customers come, faults happen, and in the end the books are checked."""
import time
from dataclasses import dataclass, replace
from pathlib import Path

from shared.processes import Failed

from .audit import Findings, audit
from .customers import Crowd
from .faults import Faults
from .logs import caught
from .programs import Programs
from .progress import Progress
from .settings import Settings
from .shop import Shop


@dataclass(frozen=True)
class Result:
    settings: Settings
    findings: Findings
    seconds: float  # until the last customer had an answer
    clicks: int  # customers, and second clicks
    repeats: dict[str, int]  # how often customers had to ask again, and why
    asked_later: int  # requests sent once more after the sale
    caught: dict[str, int]  # how often each safeguard prevented damage
    faults: list[str]
    missed: list[str]  # faults that had no effect
    turned_away: int  # customers who were not served by their deadline

    @property
    def as_promised(self) -> bool:
        return self.findings.perfect and not self.missed


def sell(programs: Programs, settings: Settings, folder: Path) -> Result:
    with Shop(programs, settings, folder) as shop:
        if settings.faults and shop.nodes is None:
            raise Failed("--faults needs nodes that it may hurt; unset REDLOCK_NODES")
        faults = Faults(shop, shop.nodes, settings) if shop.nodes else None
        crowd, progress = Crowd(shop.balancer.port, settings), Progress(settings)
        began = time.monotonic()
        try:
            crowd.come()
            while crowd.busy:
                sold = sum(one.bought for one in crowd.customers)
                progress.show(sold, sum(one.answered for one in crowd.customers), len(crowd.customers))
                if faults and (effect := faults.cause(sold)):
                    progress.say(effect)
                time.sleep(0.05)
            seconds, repeats, prevented = time.monotonic() - began, dict(crowd.repeats), caught(folder)
            asked_later = crowd.come_again()
        finally:
            progress.end()
            crowd.leave()
        settings = replace(settings, customers=len(crowd.customers))
        return Result(settings, audit(shop.database, settings.items, crowd.customers), seconds,
                      sum(one.clicks for one in crowd.customers), repeats, asked_later, prevented,
                      faults.hit if faults else [], faults.missed if faults else [],
                      sum(one.turned_away and not one.answers for one in crowd.customers))
