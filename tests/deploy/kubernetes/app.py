#!/usr/bin/python3 -IS
"""The application of the examples. Its name says which: shop, scheduler or report.

It sends the events of chaos/events.md to the test, and sleeps most of the time. It never repeats a command that has failed, so
each fault of the locks shows.
"""

from __future__ import annotations

import itertools
import json
import os
import random
import signal
import socket
import sys
import threading
import time

TTL_MS = 10_000
LEASE_US = TTL_MS * 990 - 2_000  # without the drift
EXTEND_SECONDS = 3
SHARED_LOCKS = 4
IF_MINE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call({}) else return 0 end"
EXTEND = IF_MINE.format(f"'pexpire', KEYS[1], {TTL_MS}")
RELEASE = IF_MINE.format("'del', KEYS[1]")

ME = f"{socket.gethostname()}-{random.getrandbits(24):06x}"
sections = itertools.count(1)
ending = threading.Event()
writing = threading.Lock()
test = socket.create_connection((os.environ["TEST_HOST"], int(os.environ["RECORDER_SERVICE_PORT"])))


def now() -> int:
    return time.monotonic_ns() // 1000


def event(kind: str, **fields: object) -> None:
    with writing:
        test.sendall(json.dumps({"t": now(), "e": kind, "w": ME, **fields}).encode() + b"\n")


class Agent:
    def __init__(self) -> None:
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(os.environ["LOCKS_URL"].removeprefix("unix://"))
        self.stream = connection.makefile("rw", newline="\r\n")

    def ask(self, *arguments: str) -> str:
        """Returns the answer, which is one line for all commands here."""
        try:
            self.stream.write(f"*{len(arguments)}\n" + "".join(f"${len(word)}\n{word}\n" for word in arguments))
            self.stream.flush()
            return self.stream.readline().strip() or "the agent has closed the connection"
        except OSError as error:
            return str(error)


def section(agent: Agent, name: str, seconds: float) -> None:
    number = next(sections)
    token = f"{ME}:{number}"
    event("wait", id=number, name=name)
    while True:
        asked = now()
        answer = agent.ask("SET", name, token, "NX", "PX", str(TTL_MS))
        if answer == "+OK":
            break
        if answer != "$-1" or ending.wait(random.uniform(0.5, 1.5)):
            event("fail", id=number, error="taken" if answer == "$-1" else "refused", answer=answer)
            return
    until = asked + LEASE_US
    event("grant", id=number, until=until)
    end = time.monotonic() + seconds
    while not ending.wait(min(EXTEND_SECONDS, end - time.monotonic())) and time.monotonic() < end:
        asked = now()
        answer = agent.ask("EVAL", EXTEND, "1", name, token)
        if answer != ":1" or now() > until:
            event("lost", id=number, error=f"extending {name} failed or took too long: {answer}")
            return
        until = asked + LEASE_US
        event("extend", id=number, until=until)
    if ending.is_set():
        time.sleep(2)  # an agent that got SIGTERM with this process would be gone by now
    event("release", id=number)
    answer = agent.ask("EVAL", RELEASE, "1", name, token)
    event("released", id=number, result={":1": "released", ":0": "already_gone"}.get(answer, "unknown"), answer=answer)


def compete() -> None:
    agent = Agent()
    while not ending.wait(random.uniform(1, 3)):
        section(agent, f"stock-{random.randrange(SHARED_LOCKS)}", 4 if random.random() < 0.05 else random.uniform(0, 0.5))


def shop() -> None:
    """Holds one lock for its whole lifetime, and competes for others."""
    agent = Agent()
    competing = threading.Thread(target=compete)
    competing.start()
    while not ending.is_set():
        section(agent, ME, float("inf"))
        ending.wait(1)
    competing.join()


def under_run(seconds: float) -> None:
    """Claims the lock of `redlock run` for as long as this process works."""
    end = time.monotonic() + seconds
    event("grant", id=1, name=os.environ["REDLOCK_NAME"], until=now() + LEASE_US, fence=int(os.environ.get("REDLOCK_FENCE", 0)))
    while not ending.wait(1) and time.monotonic() < end:
        event("extend", id=1, until=now() + LEASE_US)
    event("release", id=1)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: ending.set())
    role = os.path.basename(sys.argv[0])
    event("worker", client=role, ttl_us=TTL_MS * 1000, nodes=5)
    if role == "shop":
        shop()
    else:
        under_run(float("inf") if role == "scheduler" else 2)
    event("ended")
