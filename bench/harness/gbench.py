"""Runs bench_latency against five temporary nodes. Other options, such as --benchmark_filter=REGEX, go to Google Benchmark."""

import argparse
from pathlib import Path

from shared.processes import start

from .main import ROOT, find_programs, supervised
from .nodes import Nodes


def measure(build: Path, options: list[str]) -> int:
    programs = find_programs(build.resolve())
    nodes = Nodes(5)
    nodes.initialize(programs["redlock"])
    return start([programs["bench_latency"], "--ports", ",".join(map(str, nodes.ports)), *options]).wait()


def main(argv: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="bench/gbench", description=__doc__)
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", metavar="DIR", help="default: build/release")
    args, options = parser.parse_known_args(argv)
    return supervised(parser.prog, lambda: measure(args.build, options))
