"""Tests the Helm chart, and carries out docs/operate/kubernetes.md on a real Kubernetes.

  chart      needs no cluster: the chart renders, agrees with the manual, and refuses bad values
  updates    20 pods and a leader lose no lock through an upgrade from the released chart, restarts and a lost volume
  ping       the control: with PING as the probe, they do
  tls        TLS, own passwords, the exporter, its alerts and the dashboard
  fixed      changes that are refused, and the right way to make them
  mistakes   an invalid extraConfig and a rollback to another Secret do no harm
  memory     full nodes refuse new locks and keep the held ones
  gitops     rendered manifests can be applied repeatedly
  spreading  the nodes spread over hosts

Without a PART, all run, three at a time, in about 13 minutes.
The cluster needs root, cgroup v1, micromamba and 'scripts/setup deploy'.
A part that this machine cannot run is reported in a line that begins with SKIPPED, and is no failure.
"""

from __future__ import annotations

import argparse
import multiprocessing
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections.abc import Callable
from pathlib import Path

import chart
import cluster
import gitops
import options
import provide
import recovery
import updates
from clients import recording
from commands import CannotRun, namespace, say
from shared.manual import ROOT

ON_A_CLUSTER = {
    "updates": updates.keeps_locks,
    "mistakes": recovery.survives_mistakes,
    "memory": recovery.survives_full_memory,
    "tls": options.tls_and_exporter,
    "fixed": options.fixed_values,
    "gitops": gitops.applies_repeatedly,
    "spreading": options.spreading,
    "ping": updates.loses_locks_with_ping,
}
CONCURRENT_PARTS = 3  # they spend most of their time waiting for nodes to settle


def passes(name: str, test: Callable[[], None]) -> bool:
    began = time.monotonic()
    multiprocessing.current_process().name = name
    say(f"== {name}")
    try:
        test()
    except Exception:
        traceback.print_exc()
        say(f"== {name}: FAILED; the machine's load is {os.getloadavg()[1]:.1f}")
        return False
    say(f"== {name}: passed in {time.monotonic() - began:.0f} s")
    return True


def passes_on_the_cluster(name: str, logs: Path, judge: Path) -> bool:
    """Needs its own process, because it changes the environment and the working directory."""

    def test() -> None:
        shutil.rmtree(logs / name, ignore_errors=True)
        with namespace(name, logs), recording(logs / name) as record:
            ON_A_CLUSTER[name](record, judge)

    return passes(name, test)


def arguments() -> argparse.Namespace:
    def path(text: str) -> Path:
        return Path(text).resolve()

    build = ROOT / "build/dev"
    parser = argparse.ArgumentParser(
        "tests/deploy/kubernetes/run", description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("parts", metavar="PART", nargs="*", default=["chart", *ON_A_CLUSTER])
    parser.add_argument("--program", type=path, default=build / "src/cli/redlock", help="default: that of build/dev")
    parser.add_argument("--judge", type=path, default=build / "chaos/judge/chaos_judge", help="default: that of build/dev")
    parser.add_argument("--released", type=path, help="the released CLI; default: built by scripts/old-and-new")
    parser.add_argument("--logs", type=path, default=ROOT / "build/kubernetes", help="default: build/kubernetes")
    given = parser.parse_args()
    for part in set(given.parts) - {"chart", *ON_A_CLUSTER}:
        parser.error(f"unknown part '{part}'")
    for logs in (given.logs / part for part in given.parts if part in ON_A_CLUSTER):
        if logs.exists() and not (logs / "events").is_dir():
            parser.error(f"{logs} was not created by this test, which would replace it; choose another directory with --logs")
    for program in (given.program, given.judge):
        if given.parts != ["chart"] and not program.is_file():
            parser.error(f"{program} is missing; 'scripts/test deploy' builds it")
    return given


def main() -> int:
    given = arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    left = list(dict.fromkeys(given.parts))
    results = []

    for name in [name for name in os.environ if name.startswith(("HELM_", "KUBE"))]:
        del os.environ[name]  # they may name a cluster of the caller
    try:
        tools = provide.tools()
        os.environ.update(PATH=f"{tools}:{os.environ['PATH']}", KUBECONFIG=os.devnull)
        if "chart" in left:
            left.remove("chart")
            results.append(passes("chart", chart.check))
        if left:
            cluster.check_machine()
            with tempfile.TemporaryDirectory() as directory:
                provide.build_images(given.program, given.released or provide.released_program(), Path(directory, "images.tar"))
                with cluster.running(tools, Path(directory, "images.tar"), given.logs / "servers"):
                    with multiprocessing.Pool(
                        CONCURRENT_PARTS, signal.signal, (signal.SIGTERM, signal.SIG_DFL), maxtasksperchild=1
                    ) as pool:
                        results += pool.starmap(
                            passes_on_the_cluster, [(name, given.logs, given.judge) for name in left], chunksize=1
                        )
    except CannotRun as reason:
        print(f"SKIPPED: Kubernetes ({', '.join(left)}): {reason}")
    except KeyboardInterrupt:
        return 130
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
