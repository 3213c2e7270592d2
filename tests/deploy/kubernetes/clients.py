"""Collects the events of app.py, and finds what went wrong for the clients."""

from __future__ import annotations

import collections
import contextlib
import json
import socketserver
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import HOST
from commands import EXAMPLES, attempt, pods, run, say, wait_until

SHOPS = 20
CLIENTS = "app in (shop, scheduler)"


def now() -> int:
    return time.monotonic_ns() // 1000


class Record:
    """A series in the sense of chaos/events.md."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.events: list[Any] = []
        self.restarts: set[str] = set()
        self.stopping: list[tuple[int, int]] = []  # when the test itself ended clients
        (directory / "events").mkdir(parents=True)

    def receive(self, lines: Any) -> None:
        for line in lines:
            event = json.loads(line)
            self.events.append(event)
            self.write(event["w"], event)

    def write(self, name: str, event: Any) -> None:
        with open(self.directory / f"events/{name}.jsonl", "a", encoding="utf-8") as file:
            print(json.dumps(event), file=file)

    def of(self, kind: str, role: str = "", since: int = 0) -> list[Any]:
        return [event for event in self.events if event["e"] == kind and event["w"].startswith(role) and event["t"] >= since]

    def wait_for_work(self, shops: int = SHOPS) -> None:
        """From now on, each shop gets a contended lock, and a leader works."""
        since = now()

        def working() -> set[str]:
            wanted = {(event["w"], event["id"]) for event in self.of("wait", since=since) if event["name"].startswith("stock")}
            return {event["w"] for event in self.of("grant", since=since) if (event["w"], event["id"]) in wanted}

        wait_until(f"{shops} shops get locks", lambda: len(working()) >= shops)
        if shops == SHOPS:
            wait_until("a leader works", lambda: self.of("extend", "scheduler", since))

    @contextlib.contextmanager
    def step(self, name: str, ends_clients: bool = False) -> Iterator[None]:
        """The caller proves inside that the step has happened."""
        say(f"{name} ...")
        began = now()
        self.write("harness", {"t": began, "e": "fault", "id": str(began), "kind": name, "what": "begin"})
        self.note_restarts()
        yield
        self.note_restarts()
        self.write("harness", {"t": now(), "e": "fault", "id": str(began), "what": "end", "proof": "seen with kubectl"})
        if ends_clients:
            self.stopping.append((began, now()))
        locks = len(self.of("grant", since=began))
        say(f"{name}: {(now() - began) / 1e6:.0f} s, {locks} locks, {len(self.faults())} faults so far")

    def note_restarts(self) -> None:
        for pod in pods("!none"):
            statuses = pod["status"].get("initContainerStatuses", []) + pod["status"].get("containerStatuses", [])
            self.restarts |= {f"{pod['metadata']['name']}/{each['name']}" for each in statuses if each["restartCount"]}

    def faults(self) -> list[str]:
        """What the judge does not count: lost leases, refusals other than for a taken lock, and crashes."""
        leaders = self.of("release", "scheduler")
        return [
            *(f"lost: {event['error']}" for event in self.of("lost")),
            *(f"lost: a release got {event['answer']}" for event in self.of("released") if event["result"] != "released"),
            *(f"refused: {event['answer']}" for event in self.of("fail") if event["error"] != "taken"),
            *(f"leader ended: {e['w']}" for e in leaders if not any(a <= e["t"] <= b for a, b in self.stopping)),
            *(f"restarted: {name}" for name in sorted(self.restarts)),
        ]

    def stop_clients(self) -> None:
        with self.step("stop the clients", ends_clients=True):
            run("kubectl", "delete", "--ignore-not-found", "--cascade=foreground", "--filename", EXAMPLES)
            assert not pods(CLIENTS)

    def judge(self, program: Path, expect: str) -> Any:
        done = attempt(program, self.directory, "--expect", expect)
        print(done.stdout + done.stderr, flush=True)
        assert done.returncode == 0, f"the judge did not find the run {expect}"
        return json.loads((self.directory / "verdict.json").read_text())

    def assert_clean(self, judge: Path) -> None:
        """Call it after the clients have ended."""
        doctor = "--user doctor --password-file /etc/redlock/doctor".split()
        listed = json.loads(run("kubectl", "exec", "redlock-0", "-c", "probe", "--", "redlock", *doctor, "--json", "list"))
        self.write("harness", {"t": now(), "e": "keys", "left": [lock["name"] for lock in listed["locks"]]})
        self.judge(judge, "clean")
        killed = {event["w"] for event in self.of("worker")} - {event["w"] for event in self.of("ended")}
        assert not killed, f"these clients did not end in order: {killed}"
        assert not self.faults(), collections.Counter(self.faults()).most_common(20)


@contextlib.contextmanager
def recording(directory: Path) -> Iterator[Record]:
    record = Record(directory)

    class Receiver(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            record.receive(self.rfile)

    class Server(socketserver.ThreadingTCPServer):
        daemon_threads = True
        request_queue_size = 100

    with Server((HOST, 0), Receiver) as server:
        # Pods find the ports of their namespace's Services in their environment.
        run("kubectl", "create", "service", "clusterip", "recorder", f"--tcp={server.server_address[1]}")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield record
        finally:
            server.shutdown()
