"""bench/run: measures, and writes results.json and report.html. Exit codes: 0 measured, 64 usage,
69 something is missing or broke, 130 interrupted."""
import argparse
import atexit
import datetime
import json
import shlex
import signal
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from shared.processes import STOPS, Failed, need, output
from shared.resp import RedisError

from . import machine
from .growth.features import FEATURES
from .nodes import Nodes
from .peers import Npm, loop_peers
from .processes import end_all
from .progress import Progress
from .promises import PROMISES
from .sets import BUNDLES, SETS, explain, names_of

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = {
    "bench_redlock": "bench/bench_redlock",
    "bench_delay_proxy": "bench/bench_delay_proxy",
    "bench_core": "bench/bench_core",
    "bench_growth": "bench/bench_growth",
    "bench_latency": "bench/bench_latency",
    "redlock": "src/cli/redlock",
}
QUICK_ROUNDS = 4
WITH_PEERS = {"overview", "latency", "throughput", "handover", "contention", "overload", "orders", "agent"}


class Run:
    """What all sets of measurements need: the clients, and the amount of work."""

    def __init__(self, args, build, programs, npm, progress, out):
        self.programs, self.npm, self.out = programs, npm, out
        # The node timeout is long in a brief run, which must succeed even if the machine stalls for a second.
        self.timeout_ms = 2000 if args.brief else 0
        self.peers = loop_peers(programs["bench_redlock"], timeout_ms=self.timeout_ms)
        self.quick = args.set == "quick" or args.brief
        self.brief = args.brief
        self.scale = 0.02 if args.brief else 1  # factor for the amount of work
        self.most = 2 if args.brief else None  # maximum number of cases in each set
        self.only, self.feature = args.only, args.feature
        self.build, self.prefix = build, args.prefix
        self.say, self.progress = progress.say, progress.of
        self.rounds = 1

    def nodes(self, count: int, **options: Any) -> Nodes:
        """Starts nodes that are ready for clients with default settings."""
        nodes = Nodes(count, **options)
        nodes.initialize(self.programs["redlock"])
        return nodes


class Usage(argparse.ArgumentParser):
    def error(self, message):
        print(f"bench/run: {message}; see bench/run --help", file=sys.stderr)
        sys.exit(64)


def arguments(argv):
    parser = Usage(
        prog="bench/run",
        description="Measures the library against its bounds and peers in one run, and draws what " "was measured.",
    )
    parser.add_argument("set", nargs="?", choices=[*BUNDLES, *SETS], help="what to measure; --list says more")
    parser.add_argument("--list", action="store_true", help="explain every set, a line each")
    parser.add_argument("--rounds", type=int, help="turns of each client in each comparison")
    parser.add_argument("--out", type=Path, metavar="DIR", help="where results go (build/bench/TIME-SET)")
    parser.add_argument("--build", type=Path, metavar="DIR", help="where the programs were built (build/release)")
    parser.add_argument("--json", action="store_true", help="the results on standard output, too")
    parser.add_argument("--only", choices=PROMISES, help="of the promises, this one")
    parser.add_argument("--feature", choices=[one.name for one in FEATURES], help="of the features of growth, this one")
    parser.add_argument("--prefix", type=lambda path: Path(path).resolve(), metavar="DIR",
                        help="for growth: measure what is installed there, instead of a build")
    parser.add_argument("--no-npm", action="store_true", help="leave the clients from npm out")
    parser.add_argument("--brief", action="store_true", help="tiny counts: shows that everything runs, and measures nothing")
    args = parser.parse_args(argv)
    if not args.set and not args.list:
        parser.error("a set is needed")
    if args.rounds is not None and args.rounds < 1:
        parser.error("--rounds: at least one")
    if args.set and args.only and "promises" not in names_of(args.set):
        parser.error(f"--only: {args.set} measures no promises; bench/run promises --only {args.only}")
    if args.set and args.set != "growth" and (args.feature or args.prefix):
        parser.error(f"--feature and --prefix are only for the set growth, not for {args.set}")
    if args.prefix and not (args.prefix / "bin/redlock").exists():
        parser.error(f"--prefix: {args.prefix} has no bin/redlock")
    if args.out and args.out.exists() and not args.out.is_dir():
        parser.error(f"--out: {args.out} is not a directory")
    return args


def find_programs(build, prefix=None):
    found = {name: build / path for name, path in PROGRAMS.items()}
    if prefix:
        return {**found, "redlock": prefix / "bin/redlock"}
    for name, path in found.items():
        if not path.exists():
            raise Failed(
                f"{path} is missing; 'cmake --preset release && cmake --build --preset release --target " "benchmarks' builds it"
            )
    return found


def rounds_of(args, usual):
    if args.rounds:
        return args.rounds
    return 1 if args.brief else min(usual, QUICK_ROUNDS) if args.set == "quick" else usual


def measure(args):
    for program in ("redis-server", "setpriv", "openssl"):
        need(program, "'scripts/setup bench' installs it")
    build = args.build or ROOT / "build" / "release"
    programs, progress = find_programs(build.resolve(), args.prefix), Progress()
    names = names_of(args.set)
    npm = Npm(ROOT / "bench", build / "bench-npm", wanted=not args.no_npm and set(names) & WITH_PEERS)
    if npm.missing:
        progress.say(f"without clients from npm: {npm.missing}")
    began = datetime.datetime.now(datetime.timezone.utc)
    out = args.out or ROOT / "build" / "bench" / f"{began:%Y%m%dT%H%M%S}-{args.set}"
    out.mkdir(parents=True, exist_ok=True)
    run = Run(args, build.resolve(), programs, npm, progress, out)
    record = {
        "format": 1,
        "began": f"{began:%Y-%m-%dT%H:%M:%SZ}",
        "command": shlex.join(["bench/run", *sys.argv[1:]]),
        **machine.facts(ROOT, build, args.prefix),
        "brief": args.brief,
        "sets": {},
    }
    if not args.prefix and record["versions"]["build"] != "Release":
        progress.say(f"this build is {record['versions']['build']}: its times are not those of a release")
    for name in names:
        title, how, usual = SETS[name]
        run.rounds = rounds_of(args, usual)
        progress.say(f"{name}: {title} ({run.rounds} rounds)")
        record["sets"][name] = {"rounds": run.rounds, **how(run)}
        record["seconds"] = round((datetime.datetime.now(datetime.timezone.utc) - began).total_seconds())
        (out / "results.json").write_text(json.dumps(record, indent=1) + "\n", encoding="utf-8")
    draw(out, progress)
    if args.json:
        print(json.dumps(record))
    return 0


def draw(out, progress):
    """Creates report.html. If that fails, results.json still has the results."""
    try:
        output([ROOT / "bench/report/make", out / "results.json"], timeout=120)
        progress.say(f"{out}/report.html")
    except Failed as error:
        progress.say(f"no page of {out}/results.json: {error}")


def on_stop(what):
    for one in STOPS:
        signal.signal(one, what)


def not_now(*_):
    """Ignores signals during cleanup, for users who press Ctrl-C again. SIG_IGN is not used, because Python reports an
    error for a signal that has just arrived."""


def keep_exit_code() -> None:
    """Python restores the default handlers while it exits, so a late signal would replace the exit code."""
    signal.pthread_sigmask(signal.SIG_BLOCK, STOPS)
    on_stop(signal.SIG_IGN)  # for the other threads


def interrupted(*_):
    on_stop(not_now)
    raise KeyboardInterrupt


def main(argv):
    args = arguments(argv)
    if args.list:
        explain()
        return 0
    return supervised("bench/run", lambda: measure(args))


def supervised(command: str, work: Callable[[], int]) -> int:
    """Runs `work`, ends all processes that it started, and returns the exit code."""
    atexit.register(keep_exit_code)
    on_stop(interrupted)
    try:
        try:
            return work()
        finally:
            on_stop(not_now)
            # Ends all processes before the final message, so that this message is the last line of the output.
            end_all()
    except (Failed, OSError, RedisError) as error:
        Progress().say(f"{command}: {error}")
        return 69
    except KeyboardInterrupt:
        Progress().say(f"{command}: stopped")
        return 130
