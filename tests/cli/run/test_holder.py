"""Who holds a lock, since when and what for: inspect, the message to those who wait, and the log as JSON."""

from __future__ import annotations

import json
import os
import socket
import subprocess
from typing import Any

from support import PATIENT, ProgramTest, eventually, main

HOST = socket.gethostname()


class Holder(ProgramTest):
    def inspect(self) -> dict[str, Any]:
        lock: dict[str, Any] = json.loads(self.expect(self.redlock("--json", "inspect", self.name), 0).stdout)["locks"][0]
        return lock

    def hold(self, *options: str) -> subprocess.Popen[str]:
        """Starts a `run` whose lock was extended once. That stores who holds it."""
        holder = self.start(*PATIENT, "run", "--ttl", "6s", *options, self.name, "--", "sh", "-c", "echo in; read line",
                            stdin=subprocess.PIPE)
        assert holder.stdout is not None
        self.assertEqual(holder.stdout.readline(), "in\n")
        return holder

    def test_inspect_finds_a_command_that_hangs(self) -> None:
        holder = self.hold("--note", "import für Kunde 4711")
        eventually(lambda: self.inspect()["holder"] is not None, "a note about the holder")
        who = self.inspect()["holder"]
        self.assertEqual((who["host"], who["pid"], who["program"], who["note"]),
                         (HOST, holder.pid, "sh", "import für Kunde 4711"))
        self.assertRegex(who["since"], r"^20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")
        table = self.expect(self.redlock("inspect", self.name), 0).stdout
        self.assertIn(f"  holder: sh on {HOST}, pid {holder.pid}, for ", table)
        self.assertIn("import für Kunde 4711\n", table)

    def test_arguments_stay_secret(self) -> None:
        self.start(*PATIENT, "run", "--ttl", "6s", self.name, "--", "sh", "-c", "sleep 30 # s3cret")
        eventually(lambda: self.inspect()["holder"] is not None, "a note about the holder")
        notes = [node.command("GET", key) for node in self.cluster.nodes for key in node.command("KEYS", "redlock:holder:*")]
        self.assertTrue(any(notes))
        self.assertNotIn("s3cret", str(notes))

    def test_the_clients_that_wait_are_counted(self) -> None:
        holder = self.hold()
        waiters = [self.start(*PATIENT, "run", self.name, "--", "true") for _ in range(3)]
        eventually(lambda: self.inspect()["waiting"] == 3, "three clients wait")
        self.assertIn("  3 clients are waiting for it", self.redlock("inspect", self.name).stdout)
        holder.communicate("\n")
        for waiter in waiters:
            self.assertEqual(waiter.wait(60), 0)
        eventually(lambda: self.inspect()["waiting"] == 0, "the slowest node has an empty queue, too", limit=5)

    def test_acquire_names_the_program_that_called_it(self) -> None:
        self.expect(self.redlock("acquire", "--note", "by hand", "--ttl", "30s", self.name), 0)
        eventually(lambda: self.inspect()["holder"] is not None, "a note about the holder")
        who = self.inspect()["holder"]
        self.assertEqual((who["host"], who["pid"], who["note"]), (HOST, os.getpid(), "by hand"))

    def test_a_released_lock_leaves_no_note(self) -> None:
        holder = self.hold()
        eventually(lambda: self.inspect()["holder"] is not None, "a note about the holder")
        note = "redlock:holder:" + self.inspect()["owner"]
        eventually(lambda: all(node.command("EXISTS", note) for node in self.cluster.nodes), "a note on each node")
        holder.communicate("\n")
        eventually(lambda: not any(node.command("EXISTS", note) for node in self.cluster.nodes), "no notes")

    def test_a_note_of_another_token_is_not_shown(self) -> None:
        token = self.take(self.name, "30s")
        eventually(lambda: self.inspect()["holder"] is not None, "a note about the holder")
        for node in self.cluster.nodes:  # as if a client of an older version had got the lock, which stores no notes
            node.command("SET", f"lock:{self.name}", token[::-1], "PX", "30000")
        self.assertIsNone(self.inspect()["holder"])

    def test_a_note_that_is_too_long(self) -> None:
        result = self.expect(self.redlock("acquire", "--ttl=10s", "--note", "x" * 201, self.name), 64)
        self.assert_mentions(result.stderr, "note", "200 bytes")

    def test_the_log_as_json(self) -> None:
        result = self.expect(self.redlock("-vv", "--log-format", "json", *PATIENT, "run", "--note", "n", self.name, "--", "true"), 0)
        lines = [json.loads(line) for line in result.stderr.splitlines()]
        events = {line["event"]: line for line in lines if "event" in line}
        self.assertEqual(list(events), ["acquired", "released"])
        self.assertEqual({line["lock"] for line in events.values()}, {self.name})
        self.assertEqual(len(events["acquired"]["token"]), 8)
        self.assertEqual(events["released"]["token"], events["acquired"]["token"])
        self.assertEqual(events["released"]["result"], "released")
        self.assertEqual(events["released"]["note"], "n")
        self.assertLessEqual({"time", "level", "message"}, set(lines[0]))

        token = self.take(self.name, "30s")
        refused = self.redlock("-vv", "--log-format", "json", "run", "--try", self.name, "--", "true")
        event = next(json.loads(line) for line in refused.stderr.splitlines() if '"event"' in line)
        self.assertEqual((event["event"], event["error"]), ("refused", "contended"))
        self.assertNotIn(token, refused.stderr)


if __name__ == "__main__":
    main()
