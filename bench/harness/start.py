"""The set `start` of bench/run: `redlock run x -- true` from its start to its end, alongside `etcdctl lock x true`."""
import os
import shutil
import statistics
import subprocess
import time
from typing import Any

from shared.processes import Failed

from .etcd import Etcd

BATCH = 10  # runs of a command in its turn
OURS, THEIRS = "redlock run x -- true", "etcdctl lock x true"


def once(argv: list[str]) -> float:
    """Returns the time of the whole process, in ms. It starts without the wrapper of processes.py, which would count."""
    began = time.perf_counter()
    done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, env={"PATH": os.environ["PATH"]}, check=False)
    took = (time.perf_counter() - began) * 1000
    if done.returncode != 0:
        raise Failed(f"{argv[0]} ended with {done.returncode}: {done.stderr.decode(errors='replace').strip()}")
    return took


def start(run: Any) -> dict[str, Any]:
    nodes = run.nodes(5)
    program = [str(run.programs["redlock"]), "--nodes", ",".join(f"redis://127.0.0.1:{port}" for port in nodes.ports)]
    commands = {OURS: [*program, *OURS.split()[1:]]}
    etcd = Etcd(syncs=True) if shutil.which("etcd") and shutil.which("etcdctl") else None
    if etcd:
        commands[THEIRS] = ["etcdctl", "--endpoints", etcd.url, *THEIRS.split()[1:]]
    batches: dict[str, list[float]] = {name: [] for name in commands}
    for turn in range(run.rounds + 1):
        for name in sorted(commands, reverse=turn % 2 == 1):
            batches[name].append(statistics.median(once(commands[name]) for _ in range(BATCH)))
    nodes.stop()
    times = {name: found[1:] for name, found in batches.items()}  # the first turn only warms up
    result: dict[str, Any] = {"commands": [{"command": name, "ms": statistics.median(times[name])} for name in commands]}
    for one in result["commands"]:
        run.say(f"  {one['command']:<24}{one['ms']:6.1f} ms")
    if etcd:
        etcd.stop()
        result["ratio"] = statistics.median(ours / theirs for ours, theirs in zip(times[OURS], times[THEIRS]))
        run.say(f"  {result['ratio']:.2f} × etcdctl")
    else:
        run.say("  without etcdctl, which 'scripts/setup etcd' installs")
    return result
