"""Reads the command line of examples/order_service/run."""
import argparse
import random
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NoReturn

from .settings import DATABASES, FAULTS, LOCKS, SAFEGUARDS, Settings

TEXT = """Starts a shop: two instances of the order service, nginx before them, five
Redis nodes (unless REDLOCK_NODES names others), and a database. Then:

  sale         customers arrive ten times as fast as the shop can serve them,
               until its 100 items are gone. In the end the database must show
               that each item was sold once. This is the default.
  safeguards   the same without some of the safeguards, to show what they are for
  speed        customers served in a second: with the lock, with the lock in
               strict order, and without it
  open         nothing: you are the customer, in the browser, until Ctrl-C
"""
FAULT_PAUSE_MS = 50  # races and faults need a sale that lasts
OPEN_PAUSE_MS = 100  # longer, since a browser sends only six requests at the same time
SIZES = {"safeguards": (200, 50)}  # customers and items; small, since it takes many sales
USUAL_SIZE = (1000, 100)
USUAL_RATE = 200  # ten times what the lock can serve with FAULT_PAUSE_MS


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        print(f"run: {message}; see run --help", file=sys.stderr)
        sys.exit(64)


def some_of(known: Sequence[str]) -> Callable[[str], tuple[str, ...]]:
    def chosen(text: str) -> tuple[str, ...]:
        for name in text.split(","):
            if name not in known:
                raise argparse.ArgumentTypeError(f"'{name}' is none of {', '.join(known)}")
        return tuple(text.split(","))
    return chosen


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"'{text}' is not a number above 0")
    return int(text)


def read(argv: list[str]) -> argparse.Namespace:
    parser = Parser(prog="run", description=TEXT, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", nargs="?", choices=("sale", "safeguards", "speed", "open"), default="sale")
    parser.add_argument("--database", type=some_of(DATABASES), default=DATABASES[:1], metavar="A,B",
                        help=f"{', '.join(DATABASES)}, or several of them one after the other")
    parser.add_argument("--locks", choices=LOCKS, default=LOCKS[0],
                        help="where the locks are: in five Redis nodes, or in the service's own database")
    parser.add_argument("--faults", type=some_of(FAULTS), nargs="?", const=FAULTS, default=(), metavar="A,B",
                        help=f"let things fail meanwhile: {', '.join(FAULTS)}; default: all of them")
    parser.add_argument("--without", type=some_of(SAFEGUARDS), default=(), metavar="A,B",
                        help=f"take safeguards away: {', '.join(SAFEGUARDS)}")
    parser.add_argument("--runs", type=positive, metavar="N", help="repeat it with other seeds")
    crowd = parser.add_mutually_exclusive_group()
    crowd.add_argument("--rate", type=positive, metavar="N", help="customers who arrive per second, each with a deadline; "
                       f"default: {USUAL_RATE} for a sale without --faults")
    crowd.add_argument("--customers", type=positive, metavar="N", help="a fixed number of customers instead, who take turns "
                       "and retry; default: 1000 for --faults and speed, 200 for safeguards")
    parser.add_argument("--items", type=positive, metavar="N", help="default: 100, or 50 for safeguards")
    parser.add_argument("--pause", type=positive, metavar="MS", help="how long each sale takes at least; default: "
                        f"{OPEN_PAUSE_MS} for open, {FAULT_PAUSE_MS} with a rate or where something fails or is missing, "
                        "otherwise 0")
    parser.add_argument("--seed", type=positive, metavar="N", help="repeat the choices of a run")
    parser.add_argument("--json", action="store_true", help="print the results as JSON")
    parser.add_argument("--build", type=Path, metavar="DIR", help="where the programs are; default: the newest build")
    args = parser.parse_args(argv)
    if args.what in ("safeguards", "speed") and (args.faults or args.without):
        parser.error(f"{args.what} chooses itself what is missing and what fails")
    if args.rate and args.what != "sale":
        parser.error(f"--rate is only for a sale, not for {args.what}")
    return args


def settings(args: argparse.Namespace) -> Settings:
    customers, items = SIZES.get(args.what, USUAL_SIZE)
    # There are no nodes beside the database that could lose their data.
    faults = tuple(fault for fault in args.faults if args.locks == "redis" or fault != "nodes")
    rate = args.rate or (USUAL_RATE if args.what == "sale" and not args.customers and not args.faults else 0)
    disturbed = rate or args.faults or args.without or args.what == "safeguards"
    usual_pause = OPEN_PAUSE_MS if args.what == "open" else FAULT_PAUSE_MS if disturbed else 0
    return Settings(database=args.database[0], without=args.without, faults=faults, locks=args.locks,
                    customers=args.customers or customers, items=args.items or items,
                    pause_ms=args.pause or usual_pause, rate=rate,
                    seed=args.seed or random.randrange(1, 1_000_000), demo=args.what == "open")
