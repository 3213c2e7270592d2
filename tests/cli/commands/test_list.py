"""redlock list and top: who holds which lock, missing permissions and nodes, keys on a terminal."""

import json
import os
import re
import socket
import subprocess
import termios
from typing import Any

from support import PATIENT, ProgramTest, Typed, eventually, free_port, main


class Listed(ProgramTest):
    def hold(self, name: str, *options: str) -> subprocess.Popen[str]:
        """Starts a process that holds the lock, and waits until it does."""
        holder = self.start(*PATIENT, "run", "--ttl", "6s", *options, name, "--", "sh", "-c", "echo on; exec sleep 1000")
        self.assertEqual(holder.stdout.readline(), "on\n")
        return holder

    def listed(self, *arguments: str) -> dict[str, Any]:
        return json.loads(self.expect(self.redlock("--json", "list", *arguments), 0).stdout)

    def without_right(self, right: str) -> None:
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "default", f"-{right}")
            self.addCleanup(node.command, "ACL", "SETUSER", "default", "+@all")


class List(Listed):
    def test_shows_the_holder_and_who_waits(self) -> None:
        self.hold(self.name)
        self.start(*PATIENT, "run", self.name, "--", "true")

        def known() -> dict[str, Any] | None:
            lock = self.listed(self.name)["locks"][0]
            return lock if lock["holder"] and lock["holder"]["held_ms"] > 2000 and lock["waiting"] == 1 else None
        lock = eventually(known, "the holder has described itself, and somebody waits")
        who = lock["holder"]
        self.assertEqual((lock["name"], who["host"], who["program"], lock["holders"]), (self.name, socket.gethostname(), "sh", []))
        result = self.expect(self.redlock("list", self.name), 0)
        shown = rf"  {self.name} +{re.escape(socket.gethostname())} sh\[{who['pid']}\] +\d+s +\d\.\ds +1\n"
        self.assertRegex(result.stdout, shown)
        self.assertRegex(result.stdout, r"\b1 lock\b.*\b1 client\b")
        self.assertEqual([each["name"] for each in self.listed(self.name, "--waited-for", "--older-than", "1s")["locks"]],
                         [self.name])
        result = self.expect(self.redlock("list", self.name, "--older-than", "1h"), 0)
        self.assertRegex(result.stdout, r"\b1 lock\b.*filters")

    def test_readers_are_one_lock(self) -> None:
        for _ in range(2):
            self.hold(self.name, "--shared")
        self.assertEqual([len(lock["holders"]) for lock in self.listed(self.name)["locks"]], [2])
        self.assertIn("2 readers: ", self.redlock("list", self.name).stdout)

    def test_patterns_and_order(self) -> None:
        for name in ("order:b", "order:a", "other"):
            self.take(name)
        names = [lock["name"] for lock in self.listed("order:*", "--sort", "name")["locks"]]
        self.assertEqual(names, ["order:a", "order:b"])

    def test_many_locks_need_few_connections(self) -> None:
        def connections() -> int:
            return int(re.findall(r"total_connections_received:([0-9]+)", self.cluster.nodes[0].command("INFO", "stats"))[0])
        self.store_locks(10001)
        before = connections()
        listed = json.loads(self.expect(self.redlock(*PATIENT, "--json", "list", "many:*"), 0).stdout)
        self.assertLess(connections() - before, 10)
        self.assertEqual([lock["name"] for lock in listed["locks"]], sorted(f"many:{i + 1}" for i in range(10001)))

    def test_nothing_is_held(self) -> None:
        result = self.expect(self.redlock("list", "nothing*"), 0)
        self.assertEqual(result.stdout, "  no lock matching 'nothing*' is held\n")
        self.assertEqual(self.listed("nothing*")["locks"], [])

    def test_a_missing_right_is_named(self) -> None:
        self.without_right("scan")
        result = self.expect(self.redlock("list"), 77, "+scan", "ACL")
        self.assertEqual(result.stdout, "")
        result = self.expect(self.redlock("--json", "list"), 77)
        self.assertFalse(json.loads(result.stdout)["complete"])

    def test_without_the_right_to_inspect_the_names_are_unclear(self) -> None:
        self.take(self.name)
        self.without_right("type")
        result = self.expect(self.redlock("list", self.name), 77, "holders", "ACL")
        self.assertIn(self.name, result.stdout)

    def test_too_few_nodes(self) -> None:
        urls = [node.url() for node in self.cluster.nodes[:2]] + [f"redis://127.0.0.1:{free_port()}" for _ in range(3)]
        self.expect(self.redlock("list", env=self.env(REDLOCK_NODES=",".join(urls))), 69, "may be incomplete")

    def test_faults(self) -> None:
        for node in self.cluster.nodes:
            node.command("RPUSH", "lock:" + self.name, "x")
            self.addCleanup(node.command, "DEL", "lock:" + self.name)
        self.assertIn(f"(see 'redlock inspect NAME'): {self.name}\n", self.expect(self.redlock("list", self.name), 65).stdout)

    def test_mistakes(self) -> None:
        self.expect(self.redlock("list", "--sort", "size"), 64, "--sort: ", "'size'", "age", "left", "waiting", "name")
        self.expect(self.redlock("list", "--older-than", "5"), 64, "--older-than: ")
        self.expect(self.redlock("list", "a", "b"), 64, "unexpected argument")
        self.expect(self.redlock("top"), 64, "terminal", "'redlock list'")


class Top(Listed):
    def typed(self, *arguments: str, **size: int) -> Typed:
        program = Typed(arguments, self.env(), **size)
        self.addCleanup(program.close)
        return program

    def test_shows_nodes_and_locks_until_q(self) -> None:
        for i in range(30):
            self.take(f"{self.name}{i}", ttl="30s")
        program = self.typed("top", f"{self.name}*", "--sort", "name", rows=20, columns=80)
        # The CLI may have changed its own terminal by now, so read the initial settings from a new one.
        master, slave = os.openpty()
        before = termios.tcgetattr(master)
        os.close(master)
        os.close(slave)
        program.expect("5 of 5 nodes vote")
        program.expect(rf"{self.name}0 ")
        program.expect(r"\(1 to \d+ shown\)")
        program.type(" ")
        self.assertGreater(int(program.expect(r"\((\d+) to \d+ shown\)").group(1)), 1)
        program.type("\033[F")
        program.expect(r"\(\d+ to 30 shown\)")
        program.type("s")
        program.expect("by age")
        program.resize(30, 50)
        program.expect(re.escape("\033[H"))
        program.type("q")
        self.assertEqual(program.wait(), 0)
        self.assertTrue(program.seen.endswith("\033[?25h\033[?1049l"), repr(program.seen[-80:]))
        self.assertEqual(termios.tcgetattr(program.fd), before)
        for frame in program.seen.split("\033[H")[1:]:
            self.assertLessEqual(frame.count("\r\n"), 29)

    def test_of_many_locks_only_the_rows_shown_are_read_each_time(self) -> None:
        self.store_locks(3000)
        silent, other = self.cluster.nodes[:2]
        silent.pause()  # so the first reading takes 5 s, and the next one is due after 50 s
        self.addCleanup(silent.resume)
        program = self.typed("--connect-timeout", "5s", "top", "many:*", "--every", "500ms", columns=80)
        program.expect("3000 locks matching")
        program.expect(r"\d\d:\d\d:\d\d.*visible rows")
        program.expect("many:1 ")
        silent.resume()
        before = other.calls("type")
        for node in self.cluster.nodes:
            node.command("DEL", "lock:many:1")
        program.expect(r"many:1 +\S*free now")
        self.assertLess(other.calls("type") - before, 2000)
        program.type("q")
        self.assertEqual(program.wait(), 0)

    def test_a_silent_node_does_not_delay_keys(self) -> None:
        self.cluster.nodes[0].pause()
        self.addCleanup(self.cluster.nodes[0].resume)
        program = self.typed("--connect-timeout", "10m", "top")  # longer than the test waits
        program.expect("by age")
        program.type("s")
        program.expect("by left")
        program.type("q")
        self.assertEqual(program.wait(), 0)

    def test_an_error_restores_the_terminal(self) -> None:
        self.without_right("scan")
        program = self.typed("top")
        self.assertEqual(program.wait(), 77)
        self.assertRegex(program.seen, r"(?s)\033\[\?1049l.*add \+scan to its ACL")


if __name__ == "__main__":
    main()
