"""Leader election: `run --campaign`, `--value` and `redlock leader`."""

import os
import signal
import socket
import subprocess
import time
import unittest
from pathlib import Path

from health_support import becomes
from support import LIMIT, PATIENT, PROGRAM, OwnNodesTest, TimedProgramTest, eventually, free_port, main

from shared.timed import on_time, with_margin

# All processes of a term inherit its file lock, so the kernel detects any overlap.
TERM = 'exec 9>>witness; flock -n 9 || echo "$0" >>overlaps; echo "$0 $REDLOCK_FENCE" >>terms; '


class ElectionTest(OwnNodesTest):
    count = 3

    def lines(self, name: str) -> list[list[str]]:
        file = Path(self.path(name))
        return [line.split() for line in file.read_text().split("\n")[:-1]] if file.exists() else []

    def candidate(self, value: str, *options: str, script: str = "exec sleep 600") -> subprocess.Popen[str]:
        arguments = ("run", "--campaign", "--fence", "--value", value, *options, "boss", "--", "sh", "-c", TERM + script, value)
        return self.start(*arguments, cwd=self.directory)

    def watcher(self, *options: str) -> subprocess.Popen[str]:
        with open(self.path("watched"), "w", encoding="utf-8") as file:
            return self.start(*options, "leader", "--watch", "boss", stdout=file)

    def sees(self, *fields: str) -> None:
        eventually(lambda: [line[: len(fields)] for line in self.lines("watched")[-1:]] == [list(fields)], f"it shows {fields}")

    def leader_after(self, terms: int) -> str:
        """Waits until a later term has begun, and the watcher shows it. Returns its value."""

        def shown() -> str | None:
            latest = self.lines("terms")[terms:][-1:]
            return latest[0][0] if latest and [line[1:3] for line in self.lines("watched")[-1:]] == latest else None

        return eventually(shown, "the watcher shows the new leader", limit=2 * LIMIT)


class Campaign(ElectionTest):
    def leader_and_standby(self, *standby_options: str) -> tuple[subprocess.Popen[str], subprocess.Popen[str]]:
        leader = self.candidate("a")
        eventually(lambda: self.lines("terms"), "a host leads")
        standby = self.candidate("b", *standby_options)
        # A queue begins with a record of 107 bytes. The leader may have waited too, and left an entry on a minority.
        lengths = ("STRLEN", "redlock:line:lock:boss")
        eventually(lambda: sum(node.command(*lengths) > 107 for node in self.cluster.nodes) >= 2, "a host stands by")
        return leader, standby

    def test_a_command_that_exits_ends_the_campaign(self) -> None:
        for code in (0, 76):
            self.assertEqual(self.candidate("a", script=f"exit {code}").wait(LIMIT), code)

    def test_a_node_with_other_settings_ends_a_campaign_only_at_its_start(self) -> None:
        leader, standby = self.leader_and_standby()
        node = self.cluster.nodes[0]
        mark = node.command("GET", "redlock:guard")
        node.command("SET", "redlock:guard", mark.replace("default", "another"))
        # Otherwise two nodes could show the leader first, and the candidate would have started to stand by.
        self.cluster.nodes[1].pause()
        self.assertEqual(self.candidate("c").wait(LIMIT), 64)
        self.cluster.nodes[1].resume()
        assert standby.stderr
        self.assertTrue(any("still standing by" in line for line in standby.stderr))
        leader.terminate()
        leader.wait(LIMIT)
        node.command("SET", "redlock:guard", mark)
        eventually(lambda: self.lines("terms")[-1][0] == "b", "the standby leads")
        self.assertEqual(self.lines("overlaps"), [])

    def test_other_settings_on_a_majority_end_the_leader_and_the_standby(self) -> None:
        hosts = self.leader_and_standby()
        for node in self.cluster.nodes[1:]:
            node.command("SET", "redlock:guard", node.command("GET", "redlock:guard").replace("default", "another"))
        self.assertEqual([host.wait(LIMIT) for host in hosts], [64, 64])

    def assert_reconfiguration_ends_the_campaign(self, *settings: str) -> None:
        hosts = self.leader_and_standby()
        self.start(*PATIENT, *settings, "init", "--reconfigure", "--yes", "--old-is-off")
        self.assertEqual([host.wait(2 * LIMIT) for host in hosts], [64, 64])

    def test_a_new_max_ttl_ends_the_campaign(self) -> None:
        self.assert_reconfiguration_ends_the_campaign("--max-ttl", "40s")

    def test_a_new_number_of_nodes_ends_the_campaign(self) -> None:
        self.assert_reconfiguration_ends_the_campaign("--nodes", ",".join(node.url() for node in self.cluster.nodes[:2]))

    def test_a_standby_is_not_ready_while_its_settings_are_refused(self) -> None:
        address = f"127.0.0.1:{free_port()}"
        self.leader_and_standby("--health", address)
        node = self.cluster.nodes[0]
        mark = node.command("GET", "redlock:guard")
        node.command("SET", "redlock:guard", mark.replace("default", "another"))
        becomes(address, 503, "cannot acquire")
        node.command("SET", "redlock:guard", mark)
        becomes(address, 200)

    def test_a_password_in_a_url_cannot_change_although_there_is_a_password_file(self) -> None:
        file = Path(self.path("password"))
        file.write_text("unused\n")
        nodes = ",".join(node.url("default:any@") for node in self.cluster.nodes)
        _, standby = self.leader_and_standby("--nodes", nodes, "--password-file", str(file))
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "default", "-@write", "-@scripting")
        self.assertEqual(standby.wait(LIMIT), 77)

    def test_a_refused_login_that_cannot_change_ends_a_campaign(self) -> None:
        _, standby = self.leader_and_standby()
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "default", "-@write", "-@scripting")
        self.assertEqual(standby.wait(LIMIT), 77)

    def test_sigterm_ends_the_campaign_even_if_the_command_then_loses_the_lock(self) -> None:
        host = self.candidate("a", "--max-hold", "3s", script="trap '' TERM; kill $PPID; exec sleep 600")
        self.assertEqual((host.wait(LIMIT), len(self.lines("terms"))), (76, 1))

    def test_the_next_term_waits_for_a_process_outside_the_group_but_not_for_a_stranger(self) -> None:
        escapes = "[ -e escaped ] || setsid sh -c 'echo $$ >escaped; exec sleep 60' & exec sleep 600"
        run = [PROGRAM, "run", "--campaign", "--max-hold", "2s", "--grace", "100ms", "boss", "--", "sh", "-c", TERM + escapes]
        shell = ["sh", "-c", 'sleep 600 & exec "$@"', "sh", *run]
        host = subprocess.Popen(shell, env=self.env(), cwd=self.directory, stderr=subprocess.PIPE, start_new_session=True)
        self.addCleanup(self.end, host)
        self.addCleanup(os.killpg, host.pid, signal.SIGTERM)
        escaped = int(self.content(self.path("escaped")))
        assert host.stderr
        self.assertIn(f"({escaped})".encode(), host.stderr.readline())
        self.assertIn(b"--max-hold", host.stderr.readline())
        eventually(lambda: self.lines("terms")[1:], "the next term has begun")
        self.assertRaises(ProcessLookupError, os.kill, escaped, 0)
        self.assertEqual(self.lines("overlaps"), [])

    @unittest.skipUnless(os.geteuid() == 0, "it needs root to start a process of another user")
    def test_the_next_term_waits_for_a_daemon_that_cannot_be_killed(self) -> None:
        daemon = "setsid sh -c 'echo $$ >escaped; exec setpriv --reuid 65534 sleep 600'"
        script = f"{TERM}[ -e escaped ] || {daemon} & exec sleep 600"
        run = ["setpriv", "--bounding-set=-kill", "--inh-caps=-kill", PROGRAM, "run", "--campaign", "boss", "--", "sh", "-c"]
        with open(self.path("notes"), "wb") as notes:
            host = subprocess.Popen([*run, script], env=self.env(), cwd=self.directory, stderr=notes)
        self.addCleanup(self.end, host)
        escaped = int(self.content(self.path("escaped")))
        try:
            eventually(lambda: Path(f"/proc/{escaped}").stat().st_uid != 0, "the daemon has changed its user")
            self.expect(self.redlock(*PATIENT, "break", "--yes", "--now", "boss"), 0)
            eventually(lambda: "waits for them" in Path(notes.name).read_text() or self.lines("overlaps"), "run has given up")
        finally:
            os.kill(escaped, signal.SIGKILL)
        eventually(lambda: self.lines("terms")[1:], "the next term has begun")
        self.assertEqual(self.lines("overlaps"), [])

    def test_a_deposed_leader_is_a_healthy_standby(self) -> None:
        address = f"127.0.0.1:{free_port()}"
        self.candidate("a", "--health", address)
        self.content(self.path("terms"))
        for node in self.cluster.nodes:
            node.command("SET", "lock:boss", "0" * 32, "PX", 30000)
        becomes(address, 200, "waiting")
        becomes(address, 503, path="/leader")
        self.expect(self.redlock(*PATIENT, "break", "--yes", "--now", "boss"), 0)
        becomes(address, 200, path="/leader")


class Finding(ElectionTest):
    def shows(self, name: str, line: str) -> None:
        eventually(lambda: self.redlock("leader", name).stdout == line, f"the leader of {name} is {line}")

    def test_the_fencing_token_is_the_leaders_own(self) -> None:
        host = self.start("run", "--fence", "--value", "v", "x", "y", "--", "sh", "-c", "echo $REDLOCK_FENCE; exec sleep 600")
        fence = host.stdout.readline().strip()
        for name in "xy":
            self.shows(name, f"leader\tv\t{fence}\t{socket.gethostname()}\n")
        self.end(host)
        self.expect(self.redlock("acquire", "--ttl", "30s", "x"), 0)
        self.shows("x", f"leader\t-\t-\t{socket.gethostname()}\n")

    def test_a_value_stays_one_field(self) -> None:
        self.expect(self.redlock("acquire", "--ttl", "30s", "--value", "a\tb\n\x1b", "x"), 0)
        self.assertRegex(self.redlock(*PATIENT, "leader", "x").stdout, r"\Aleader\ta[ -~]+\t-\t\S+\n\Z")

    def test_neither_a_reader_nor_a_minority_nor_other_data_leads(self) -> None:
        self.expect(self.redlock("acquire", "--ttl=10s", "--shared", "read"), 0)
        self.cluster.nodes[0].command("SET", "lock:minority", "0" * 32, "PX", 30000)
        for node in self.cluster.nodes:
            node.command("SET", "lock:data", "x")
        for name in ("read", "minority", "data"):
            self.assertEqual(self.expect(self.redlock(*PATIENT, "leader", name), 1).stdout, "none\n")

    def test_without_a_majority_there_is_no_answer(self) -> None:
        for node in self.cluster.nodes[1:]:
            node.kill()
        self.expect_json_error(self.redlock("--json", "leader", "x"), 69, "no_quorum")

    def test_a_watcher_keeps_its_connection_and_only_reads(self) -> None:
        node = self.cluster.nodes[0]
        self.take("boss")
        self.watcher(*PATIENT)
        self.sees("leader")

        def state() -> tuple[list[str], str]:
            clients = [line.split()[0] for line in node.command("CLIENT", "LIST").splitlines() if "cmd=client" not in line]
            return clients[:1], node.facts("INFO", "persistence")["rdb_changes_since_last_save"]

        before, polls = state(), node.calls("pttl")
        eventually(lambda: node.calls("pttl") > polls + 5, "it has polled")
        self.assertTrue(before[0])
        self.assertEqual((state(), len(self.lines("watched"))), (before, 1))


class ElectionTimed(TimedProgramTest, ElectionTest):
    @with_margin(0.2)
    def test_a_change_shows_within_half_a_second_although_a_node_hangs(self) -> None:
        self.watcher()
        self.sees("none")
        self.cluster.nodes[0].command("CLIENT", "PAUSE", 60000)
        first = self.candidate("a")
        self.leader_after(0)
        self.candidate("b")
        first.terminate()
        eventually(lambda: self.lines("terms")[1:], "b leads")
        began = time.monotonic()
        self.assertEqual(self.leader_after(1), "b")
        seconds = time.monotonic() - began
        on_time(seconds < 0.5, f"it took {seconds} s")


if __name__ == "__main__":
    main()
