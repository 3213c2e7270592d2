"""Agents are killed again and again while clients lock: no lock is granted twice, and none stays beyond its end.

REDLOCK_KILLS says how often; CI kills a few, and a longer run takes 100 or more.
"""

import contextlib
import os
import random
import subprocess
import sys
import threading
import time
import unittest

import support
from agent_client import AgentTest, Client, Refusal

KILLS = int(os.environ.get("REDLOCK_KILLS", "10"))
TTL_MS = 1500
CLIENTS = 6
NAMES = ("one", "two")


class Holders:
    """Who may rely on each lock, and until when."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._ends = dict.fromkeys(NAMES, 0.0)
        self.taken = 0
        self.twice: list[str] = []

    def take(self, name: str, asked: float) -> None:
        with self._lock:
            end = asked + TTL_MS / 1000
            if time.monotonic() < min(end, self._ends[name]):  # a client that reads its grant too late holds nothing
                self.twice.append(name)
            self._ends[name] = max(end, self._ends[name])
            self.taken += 1

    def release(self, name: str, asked: float) -> None:
        """Call this before the lock is released: afterwards, somebody else may have it at once."""
        with self._lock:
            if self._ends[name] == asked + TTL_MS / 1000:  # otherwise it has expired, and has a new holder
                self._ends[name] = 0.0


class KillsTest(AgentTest):
    def test_killed_under_load(self) -> None:
        ports = [support.free_port(), support.free_port()]
        agents = [self.start_at(port) for port in ports]
        holders, over = Holders(), threading.Event()
        workers = [threading.Thread(target=self.work, args=(ports, holders, over, seed)) for seed in range(CLIENTS)]
        for worker in workers:
            worker.start()
        chance = random.Random(1)
        for _ in range(KILLS):
            time.sleep(chance.uniform(0.05, 0.6))
            at = chance.randrange(2)
            agents[at].kill()
            agents[at].wait()
            agents[at] = self.start_at(ports[at])
        time.sleep(2 * TTL_MS / 1000)  # a lock of a killed agent is free by now
        before = holders.taken
        support.eventually(lambda: holders.taken > before + 10, "locks can be had again")
        over.set()
        for worker in workers:
            worker.join()
        self.assertEqual(holders.twice, [], f"{holders.taken} locks were taken")
        self.assertGreater(holders.taken, KILLS)
        for name in NAMES:
            support.eventually(lambda name=name: not any(self.cluster.owners(name)), f"{name} has ended", limit=30)

    def start_at(self, port: int) -> "subprocess.Popen[str]":
        process = self.start(*support.PATIENT, "agent", "--listen", f"127.0.0.1:{port}")
        self.assertIn("can connect", process.stderr.readline())
        return process

    @staticmethod
    def work(ports: list[int], holders: Holders, over: threading.Event, seed: int) -> None:
        chance = random.Random(seed)
        release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
        while not over.is_set():
            try:
                with contextlib.closing(Client(chance.choice(ports))) as client:
                    for number in range(20):
                        name, value, asked = chance.choice(NAMES), f"{seed}-{number}", time.monotonic()
                        answer = client.ask("SET", name, value, "NX", "PX", str(TTL_MS))
                        if answer == "OK":
                            holders.take(name, asked)
                            time.sleep(chance.uniform(0, 0.02))
                            holders.release(name, asked)
                            client.ask("EVAL", release, "1", name, value)
                        elif isinstance(answer, Refusal):
                            time.sleep(0.05)
            except OSError:  # its agent was killed
                time.sleep(0.02)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
