"""Shows what each safeguard is for. They cover for each other, so the damage needs several to be missing."""
import dataclasses
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from .programs import Programs
from .sale import Result, sell
from .settings import Settings

OFTEN = 0.8  # the part of the runs that must show the damage; a race is never certain


@dataclass(frozen=True)
class Case:
    """A smallest set: if any safeguard of it is back, there is no damage."""
    without: tuple[str, ...]
    damage: str  # its name in audit.py
    faults: tuple[str, ...] = ()


CASES = (
    Case(("lock", "condition"), "oversold"),
    Case(("fencing", "condition"), "oversold", ("stop",)),
    Case(("commit-before-release", "fencing", "condition"), "oversold"),
    Case(("unique-key", "lock"), "double orders"),
    Case(("requestNo", "unique-key"), "double orders"),
    Case(("transaction",), "half orders", ("kill", "kill", "kill")),  # the kill has to come in the middle of an order
)


@dataclass(frozen=True)
class Shown:
    without: tuple[str, ...]
    damage: str
    wanted: bool  # whether there should be damage
    results: Sequence[Result]

    @property
    def counts(self) -> list[int]:
        return [count for one in self.results if (count := one.findings.damage[self.damage])]

    @property
    def as_promised(self) -> bool:
        if self.wanted:
            return len(self.counts) >= OFTEN * len(self.results)
        return all(one.as_promised for one in self.results)


def show(programs: Programs, settings: Settings, case: Case, runs: int, folder: Path) -> Iterator[Shown]:
    """First the damage, then a sale with each of the safeguards back."""
    def sales(without: tuple[str, ...], count: int) -> list[Result]:
        # If a customer buys elsewhere while a holder sleeps, the unique key stops the late order.
        same = dataclasses.replace(settings, without=without, faults=case.faults, calm="stop" in case.faults)
        place = folder / "-".join(case.without) / ("without-" + "-".join(without or ("nothing",)))
        return [sell(programs, dataclasses.replace(same, seed=same.seed + run), place / str(run + 1))
                for run in range(count)]

    yield Shown(case.without, case.damage, True, sales(case.without, runs))
    for back in case.without:
        without = tuple(one for one in case.without if one != back)
        yield Shown(without, case.damage, False, sales(without, 1))


def head(database: str) -> str:
    return f"{database}\n  {'without':<36}{'damage':<28}runs"


def lines(shown: Shown) -> Iterator[str]:
    counts = shown.counts
    least, most = min(counts, default=0), max(counts, default=0)
    damage = f"{least if least == most else f'{least} to {most}'} {shown.damage}" if counts else "none"
    yield (f"  {', '.join(shown.without) or '(nothing)':<36}{damage:<28}{len(counts)} of {len(shown.results)}"
           f"{'' if shown.as_promised else '   WRONG'}")
    caught = sum((Counter(one.caught) for one in shown.results), Counter[str]())
    if not shown.wanted and caught:
        yield f"      prevented by {', '.join(f'{name}: {count}' for name, count in caught.most_common())}"
