"""The released versions that versions.txt lists, and the options that name one of them."""

from __future__ import annotations

import argparse
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
FORMAT_2 = "1bb6698"  # the first version with an agent
FORMAT_3 = "9174648"  # the first version with Redis Cluster, and whose agent stores records
FORMAT_6 = "c5f1f9e9"  # the first version whose chaos worker has --rate
FORMAT_7 = "ae3e9de6"  # 0.6.0


def released_versions() -> list[str]:
    """Returns their commits, oldest first."""
    lines = (HERE / "versions.txt").read_text(encoding="utf-8").splitlines()
    return [line.split()[0] for line in lines if line.strip() and not line.startswith("#")]


def is_at_least(version: str, first: str) -> bool:
    known = released_versions()
    return known.index(version) >= known.index(first)


def intended_list(version: str) -> Path:
    return HERE / "intended" / f"{version}.txt"


def existing(path: str) -> Path:
    """A type for command lines: an existing file or directory, as an absolute path."""
    if not Path(path).exists():
        raise argparse.ArgumentTypeError(f"there is no {path}")
    return Path(path).resolve()


def parser_for(description: str | None) -> argparse.ArgumentParser:
    """Returns a parser with the options that all parts of scripts/old-and-new have."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--version", choices=released_versions(), required=True, help="the released version")
    parser.add_argument("--released", type=existing, required=True, help="its source tree")
    return parser


def among_tests(released: Path, name: str) -> Path:
    """Finds a file by the end of its path, because the directories of the tests differ between versions."""
    [found] = (released / "tests").rglob(name)
    return found
