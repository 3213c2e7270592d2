"""Stopping redlock-run@.service reaches the service, however its start script runs it."""

import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from shared.polling import eventually
from shared.processes import environment
from support import PROGRAM, Cluster

UNIT_FILE = Path(__file__).resolve().parents[3] / "src/cli/units/redlock-run@.service"
UNIT = dict(line.partition("=")[::2] for line in UNIT_FILE.read_text("utf-8").splitlines())

# A service with a worker. Each of them records its SIGTERM.
SERVICE = """import os, signal, sys, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
worker = os.fork()
open("started", "w")
if signal.sigtimedwait([signal.SIGTERM], 100):
    open("service" if worker else "worker", "w")
if worker:
    time.sleep(float(sys.argv[1]))
    os.kill(worker, signal.SIGKILL)
"""
# Start scripts, and who must get SIGTERM from a stop. A service that is the command has as long as it needs for its worker.
SCRIPTS = {
    "exec": (f"exec {sys.executable} service.py 42", {"service"}),
    "plain": (f"{sys.executable} service.py 1; true", {"service", "worker"}),
    "trap": (f"trap true TERM; {sys.executable} service.py 1", {"service", "worker"}),
    "timeout": (f"trap true TERM; timeout 1h {sys.executable} service.py 1", {"service", "worker"}),
    "forwarding": (f"{sys.executable} service.py 38 & trap 'kill $!; wait' TERM; wait", {"service"}),
}
STOP_TIMEOUT = 45  # seconds; half of the time after which systemd sends SIGKILL


def signaled_by_stop(cluster: Cluster, name: str) -> set[str]:
    """Runs the unit's command, and stops it as KillMode=mixed does. Returns the processes that got SIGTERM."""
    (place := Path(cluster.directory, name)).mkdir()
    (place / "service.py").write_text(SERVICE, "utf-8")
    (place / "script").write_text(f"#!/bin/sh\n{SCRIPTS[name][0]}\n", "utf-8")
    (place / "script").chmod(0o755)
    arguments = UNIT["ExecStart"].replace("/etc/redlock/run/%i", "./script").replace("%i", name).split()[1:]
    with subprocess.Popen([PROGRAM, *arguments], cwd=place, env=environment(REDLOCK_NODES=cluster.urls())) as run:
        try:
            eventually((place / "started").exists, "the service starts")
            run.terminate()
            run.wait(2 * STOP_TIMEOUT if name == "exec" else STOP_TIMEOUT)
        finally:
            run.kill()
    return {each for each in ("service", "worker") if (place / each).exists()}


class ServiceStop(unittest.TestCase):
    def test_each_kind_of_start_script(self) -> None:
        self.assertEqual(UNIT["KillMode"], "mixed")
        cluster = Cluster(1)
        self.addCleanup(cluster.close)
        cluster.init()
        with ThreadPoolExecutor(len(SCRIPTS)) as pool:
            stops = {name: pool.submit(signaled_by_stop, cluster, name) for name in SCRIPTS}
        for name, (_, expected) in SCRIPTS.items():
            with self.subTest(name):
                self.assertEqual(stops[name].result(), expected)


if __name__ == "__main__":
    unittest.main()
