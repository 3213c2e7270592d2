"""Replaces the two instances of an ASP.NET application under load, starting from DistributedLock.Redis. No work may overlap."""

import itertools
import os
import re
import shutil
import subprocess
import sys
import threading
import time
import unittest
from pathlib import Path

import support
from shared import registry
from shared.polling import poll
from test_dotnet import QUIET, ROOT, ask

REPLACEMENTS = 20
ARTIFACTS = ROOT / "build/nuget/rollout"


class Rollout(support.ProgramTest):
    def deploy(self, redis_port: int, number: int) -> subprocess.Popen[bytes]:
        port = support.free_port()
        options = [f"--Redis=localhost:{redis_port}", f"--Old={number < 2}", f"--urls=http://127.0.0.1:{port}"]
        with open(self.path(f"instance{number}.log"), "wb") as log:
            program = str(ARTIFACTS / "bin/Rollout/debug/Rollout.dll")
            instance = subprocess.Popen(["dotnet", program, *options], stdout=log, stderr=log, cwd=self.directory)
        self.addCleanup(instance.wait)
        self.addCleanup(instance.kill)

        # The first start with QuorumLock waits for the server's quarantine.
        poll(lambda: instance.poll() is not None or ask(port, "GET", "/")[0] == 200, 90, interval=0.1)
        self.assertEqual(ask(port, "GET", "/")[0], 200, Path(log.name).read_text("utf-8"))

        def keep_asking() -> None:
            while ask(port, "POST", "/")[0]:
                pass

        for _ in range(4):
            threading.Thread(target=keep_asking, daemon=True).start()
        return instance

    def test_no_work_overlaps(self) -> None:
        os.environ.update(QUIET)
        registry.install("NuGet", ["dotnet", "build", Path(__file__).parent / "rollout", "--artifacts-path", ARTIFACTS])
        node = support.Node(self.directory)
        self.addCleanup(node.kill)
        instances = [self.deploy(node.port, number) for number in range(2)]
        for old in range(REPLACEMENTS):
            instances.append(self.deploy(node.port, old + 2))
            time.sleep(1)
            instances[old].terminate()
            instances[old].wait(support.LIMIT)

        logs = [Path(self.path(f"instance{number}.log")).read_text("utf-8") for number in range(len(instances))]
        for name in ("quartz", "hangfire", "kestrel", "leader"):
            with self.subTest(name):
                found = [re.findall(rf"WRITE {name} (\d+) (\S+)\n", log) for log in logs]
                writes = sorted((int(at), run) for at, run in itertools.chain(*found))
                turns = [run for run, _ in itertools.groupby(run for _, run in writes)]
                print(f"{name}: {len(writes)} writes in {len(set(turns))} runs on {sum(map(bool, found))} instances")
                self.assertEqual(len(turns), len(set(turns)), "runs have overlapped")
                self.assertTrue(any(found[:2]) and sum(map(bool, found[2:])) >= 3, "old and new instances have worked")


if __name__ == "__main__":
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        sys.exit(77)
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
