#!/usr/bin/env python3
"""Runs bench/run as users do, with very little work. Every set finishes, the page is created, and no process or file
remains, even after Ctrl-C. The test does not check any speed."""

import glob
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import uuid

from shared.polling import poll

RUN = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "run")
BUILD = os.environ["BENCH_BUILD"]
MARK = "REDLOCK_BENCH_TEST"


def running(mark, tmp):
    """Finds the processes of this test. They have the mark in their environment, or work in the test's directory. The
    directory is needed for Redis servers, which overwrite their environment with their title."""
    found = []
    for process in glob.glob("/proc/[0-9]*"):
        try:
            with open(f"{process}/environ", "rb") as file:
                if f"{MARK}={mark}".encode() in file.read() or os.readlink(f"{process}/cwd").startswith(tmp):
                    found.append(process)
        except OSError:
            continue  # the process has ended, or belongs to another user
    return found


class Run(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.mkdtemp(prefix="redlock-bench-test-")
        self.addCleanup(shutil.rmtree, self.directory, ignore_errors=True)
        self.out, self.tmp, self.mark = os.path.join(self.directory, "out"), os.path.join(self.directory, "tmp"), uuid.uuid4().hex
        os.mkdir(self.tmp)
        os.chmod(self.directory, 0o755)  # PostgreSQL runs as another user if this user is root

    def start(self, *arguments, build=BUILD):
        return subprocess.Popen([sys.executable, "-B", RUN, *arguments, "--build", build, "--out", self.out, "--no-npm", "--brief"],
                                env={**os.environ, "TMPDIR": self.tmp, MARK: self.mark}, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, text=True, start_new_session=True)

    def tearDown(self):
        self.assertEqual(running(self.mark, self.tmp), [])
        self.assertEqual(os.listdir(self.tmp), [])

    def test_every_set(self):
        run = self.start("all", "--json")
        out, err = run.communicate(timeout=300)
        self.assertEqual(run.returncode, 0, err)
        self.assertNotIn("\r", err)  # the progress is one changing line only on a terminal, which this is not
        with open(os.path.join(self.out, "results.json"), encoding="utf-8") as file:
            results = json.load(file)
        self.assertEqual(json.loads(out), results)
        self.assertTrue(os.path.exists(os.path.join(self.out, "report.html")))
        sets = results["sets"]
        groups = sets["latency"]["groups"] + sets["throughput"]["points"]
        groups += [{"members": sets["overview"][part]} for part in ("alone", "loaded")] + sets["overview"]["one_lock"]
        self.assertTrue(os.path.exists(os.path.join(self.out, "overview.svg")))
        for member in (member for group in groups for member in group["members"]):
            self.assertGreater(member["acquire_us"]["n"], 0, member)
            self.assertEqual(member["failed"], 0, member)
            self.assertGreater(member["node_cpu_us"], 0, member)
            self.assertRegex(err, re.escape(member["title"]) + r"( +[\d,.]+){5}\n")
        # Both directions are delayed, so a request takes at least twice the delay.
        for group in sets["latency"]["groups"]:
            for member in group["members"]:
                self.assertGreaterEqual(member["acquire_us"]["p50"], 2e3 * group["delay_ms"], member)
        self.assertEqual({group["delay_ms"] for group in sets["latency"]["groups"]}, {0, 2})
        for member in (member for point in sets["handover"]["points"] for member in point["members"]):
            self.assertEqual(sum(member["held"]), member["handover_us"]["n"], member)
        for workers, member in ((case["workers"], member) for case in sets["contention"]["cases"] for member in case["members"]):
            self.assertNotIn("stuck", member)
            self.assertEqual((member["overlaps"], min(member["shares"]) > 0), (0, True), member)
            self.assertGreaterEqual(member["requests"], 10 / workers, member)  # five to acquire, five to release, per cohort
        self.assertTrue(os.path.exists(os.path.join(self.out, "overload.svg")))
        points = sets["overload"]["points"]
        self.assertEqual([(point["multiple"], point["members"][0]["name"]) for point in points], [(0.5, "blocking"), (2, "blocking")])
        self.assertGreater(sum(point["members"][0]["per_s"] for point in points), 0, points)
        self.assertGreater(sets["orders"]["capacity_per_s"], 1)
        held = sets["holding"]["cases"][0]
        self.assertEqual((held["leases"], held["lost"]), (100, 0))
        self.assertGreater(held["extensions"], 100)
        self.assertGreater(sets["names"]["node_bytes_per_lock"], 32)  # a token alone has so many
        self.assertEqual(len(sets["names"]["commands"]), 7)
        rows = sets["growth"]["rows"]
        self.assertEqual({row["interface"] for row in rows}, {"C++", "C", "CLI", "agent"})
        self.assert_measured(rows, err)
        self.assertGreater(sets["start"]["commands"][0]["ms"], 0)
        waiting = sets["waiting"]["cases"][0]
        self.assertEqual(waiting["waiters"], 20, waiting)  # all calls are still waiting at the end
        self.assertGreater(waiting["requests_per_s"], 0, waiting)
        for row in sets["choosing"]["rows"]:
            if row.get("away"):
                self.assertGreaterEqual(row["away"]["acquire_us"]["p50"], 500, row)
            for clients, member in row["clients"].items():
                self.assertEqual(member["failed"], 0, row)
                self.assertGreaterEqual(member["acquire_us"]["n"], 2 * int(clients), row)
        self.assertTrue(all(one["ns"] > 0 for one in sets["core"]["benchmarks"]))
        self.assertEqual([row["name"] for row in sets["promises"]["rows"]],
                         ["delay", "threads", "hot", "alone", "guard", "guard_delay", "fault", "fault_p99",
                          "agent_hung", "cluster", "cluster_far"])

    def assert_measured(self, rows, table):
        for row in rows:
            self.assertNotIn("failed", row)
            self.assertGreater(row["large"]["cpu_us"], 0, row)
            self.assertGreater(row["large"]["sent_bytes"], 100, row)  # more than the runner's own INFO
            self.assertRegex(table, rf"\n{row['feature']} +{re.escape(row['interface'])} +10( +[\d,.]+ +(×[\d,.]+|-)){{4}}\n")

    @unittest.skipUnless(os.path.exists(os.path.join(BUILD, "libredlock.so")), "needs the shared library")
    def test_growth_of_an_installation_needs_no_build(self):
        prefix = os.path.join(self.directory, "prefix")
        os.makedirs(os.path.join(prefix, "bin"))
        os.symlink(os.path.join(BUILD, "src/cli/redlock"), os.path.join(prefix, "bin/redlock"))
        os.symlink(BUILD, os.path.join(prefix, "lib"))
        os.symlink(os.path.join(os.path.dirname(RUN), "../include"), os.path.join(prefix, "include"))
        run = self.start("growth", "--prefix", prefix, "--feature", "locks", "--json", build="/nowhere")
        out, err = run.communicate(timeout=300)
        self.assertEqual(run.returncode, 0, err)
        rows = json.loads(out)["sets"]["growth"]["rows"]
        self.assertEqual([row["interface"] for row in rows], ["C++", "C", "CLI", "agent"])
        self.assert_measured(rows, err)

    def test_google_benchmark(self):
        # The long node timeout lets the run survive a stall of the machine.
        out = subprocess.check_output([sys.executable, "-B", os.path.join(os.path.dirname(RUN), "gbench"), "--build", BUILD,
                                       "--timeout", "2000", "--benchmark_format=json", "--benchmark_min_time=0.01"],
                                      env={**os.environ, "TMPDIR": self.tmp, MARK: self.mark}, timeout=60)
        rows = json.loads(out)["benchmarks"]
        self.assertEqual([row["name"].removesuffix("/real_time") for row in rows],
                         ["baseline", "LockManager", "AsyncClient", "AsyncClient/fenced", "AsyncClient/unguarded",
                          *(f"hot/{work}{kind}" for work in ("0ms", "1ms") for kind in ("", "/fenced", "/strict_order"))])
        for row in rows:
            self.assertTrue(0 < row["acquire_p50_us"] <= row["acquire_p99_us"] and row["node_cpu_us"] > 0, row)

    def test_ctrl_c(self):
        run = self.start("contention")
        # Wait until bench/run, its five nodes and a client are running.
        poll(lambda: len(running(self.mark, self.tmp)) >= 7, interval=0.05)
        run.send_signal(signal.SIGINT)
        # More signals arrive while the runner cleans up and exits.
        poll(lambda: run.send_signal(signal.SIGTERM) or run.poll() is not None, interval=0.001)
        _, err = run.communicate(timeout=60)
        self.assertEqual(run.returncode, 130, err)
        self.assertEqual(err.splitlines()[-1], "bench/run: stopped")
        self.assertNotIn("Traceback", err)


if __name__ == "__main__":
    unittest.main()
