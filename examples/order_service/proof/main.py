"""Does what the command line says, and prints the parts of the result as they come."""
import argparse
import dataclasses
import json
import signal
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from shared.processes import Failed

from . import arguments, programs, safeguards, series, speed, summary
from .programs import Programs
from .settings import Settings
from .shop import Shop


@dataclass(frozen=True)
class Part:
    text: str  # for people
    record: Any = None  # a dataclass, for --json
    good: bool = True


def sale(found: Programs, settings: Settings, args: argparse.Namespace, folder: Path) -> Iterator[Part]:
    runs = args.runs or 1
    several = runs * len(args.database) > 1
    if several:
        yield Part(series.HEAD)
    results = []
    for result in series.sales(found, settings, args.database, runs, folder):
        results.append(result)
        yield Part(series.line(result) if several else summary.table(result), result, result.as_promised)
    if several:
        yield Part(series.verdict(results))


def explain(found: Programs, settings: Settings, args: argparse.Namespace, folder: Path) -> Iterator[Part]:
    for database in args.database:
        yield Part(safeguards.head(database))
        of_this = dataclasses.replace(settings, database=database)
        for case in safeguards.CASES:
            for shown in safeguards.show(found, of_this, case, args.runs or 5, folder / database):
                yield Part("\n".join(safeguards.lines(shown)), shown, shown.as_promised)


def measure(found: Programs, settings: Settings, args: argparse.Namespace, folder: Path) -> Iterator[Part]:
    speeds = speed.measure(found, settings, args.runs or 1, folder)
    yield Part(speed.table(speeds))
    yield from (Part("", one) for one in speeds)


def stay_open(found: Programs, settings: Settings, _: argparse.Namespace, folder: Path) -> Iterator[Part]:
    with Shop(found, settings, folder / "open") as shop:
        yield Part(f"The shop is open at http://127.0.0.1:{shop.balancer.port}/ until Ctrl-C.")
        while True:
            time.sleep(1)  # signal.pause() would miss a signal that comes just before it


COMMANDS = {"sale": sale, "safeguards": explain, "speed": measure, "open": stay_open}


def main(argv: list[str]) -> int:
    args = arguments.read(argv)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that everything is ended in order
    folder = Path(tempfile.mkdtemp(prefix="order-service-"))
    folder.chmod(0o755)  # PostgreSQL may run as another user
    records, good = [], True
    try:
        settings = arguments.settings(args)
        programs.check_servers(settings, args.database)
        for part in COMMANDS[args.what](programs.find(args.build), settings, args, folder):
            good = good and part.good
            if part.record:
                records.append({**dataclasses.asdict(part.record), "as_promised": part.good})
            if part.text and not args.json:
                print(part.text, flush=True)
    except Failed as what:
        print(f"run: {what}", file=sys.stderr)
        return 69
    except KeyboardInterrupt:
        return 130
    if args.json:
        print(json.dumps(records))
    print(f"logs: {folder}", file=sys.stderr if args.json else sys.stdout)
    return 0 if good else 1
