"""Finds the programs that a chaos run needs, in the directory of one build."""
import os
from pathlib import Path

from .child import Failed

PLACES = {"redlock": "src/cli/redlock", "chaos_proxy": "chaos/chaos_proxy", "chaos_worker": "chaos/worker/chaos_worker",
          "chaos_judge": "chaos/judge/chaos_judge", "clock_shim": "tests/support/libclock_shim.so",
          "clock_rate_shim": "chaos/libclock_rate_shim.so",
          "chaos_worker_no_drift": "chaos/worker/chaos_worker_no_drift",
          "chaos_worker_collapsing": "chaos/worker/chaos_worker_collapsing",
          "chaos_worker_q_minus_1": "chaos/worker/chaos_worker_q_minus_1"}


def target(name: str) -> str:
    return "redlock_program" if name == "redlock" else name


def of_configuration(program: Path) -> Path:
    """A build with several configurations has a directory for each. $CHAOS_CONFIG selects one."""
    return program if program.exists() else program.parent / os.environ.get("CHAOS_CONFIG", "") / program.name


def find_old(build: Path, name: str) -> Path:
    """Finds a program of another version."""
    program = build / PLACES[name]
    if not program.exists():
        raise Failed(f"missing: {program}; 'cmake --build {build} --target {target(name)}' builds it")
    return program


def find_programs(root, build, series):
    wanted = {name: path for name, path in PLACES.items()
              if not name.startswith("chaos_worker_") or any(s.worker == name for s in series)}
    if build is None:
        builds = sorted((root / "build").glob("*/" + PLACES["chaos_proxy"]), key=lambda p: p.stat().st_mtime)
        if not builds:
            raise Failed("nothing was built; 'cmake --preset dev && cmake --build --preset dev' does it")
        build = builds[-1].parents[1]
    found = {name: of_configuration(build / path) for name, path in wanted.items()}
    missing = [name for name, path in found.items() if not path.exists()]
    if missing:
        targets = " ".join(map(target, missing))
        raise Failed(f"missing in {build}: {', '.join(missing)}; 'cmake --build {build} --target {targets}' builds them")
    return build, found
