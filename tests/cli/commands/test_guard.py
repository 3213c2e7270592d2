"""init, status and doctor: exit codes, tables, JSON, questions on a terminal, and --watch."""

import json
import re
import signal

from support import LIMIT, PATIENT, ProgramTest, Typed, eventually, free_port, main


class Guard(ProgramTest):
    count = 3

    def setUp(self):
        super().setUp()
        for node in self.cluster.nodes:
            node.command("FLUSHALL")

    def typed(self, *arguments, **size):
        program = Typed(arguments, self.env(), **size)
        self.addCleanup(program.close)
        return program

    def marks(self):
        return [node.command("GET", "redlock:guard") for node in self.cluster.nodes]

    def settling(self):
        return sum(node.command("EXISTS", "redlock:settling") for node in self.cluster.nodes)

    def settle(self):
        """A client ends as soon as a majority settles, perhaps before it has reached the last node."""

        def all_settle():
            tried = self.redlock("--json", *PATIENT, "acquire", "--ttl=10s", "--try", self.name)
            self.expect_json_error(tried, 69, "settling")
            return self.settling() == self.count

        eventually(all_settle, "all settle")


class Init(Guard):
    def test_waits_for_new_nodes_once(self):
        result = self.expect(self.redlock("--max-ttl", "2s", "init"), 0, "waiting", "quarantine")
        self.assertEqual(len(re.findall(r"unmarked +ready", result.stdout)), 3, result.stdout)
        self.expect(self.redlock("--max-ttl", "2s", *PATIENT, "acquire", "--try", "--ttl", "2s", self.name), 0)
        before = self.marks()
        result = self.expect(self.redlock("--max-ttl", "2s", "init"), 0)
        self.assertEqual(len(re.findall(r"ready +ready\n", result.stdout)), 3, result.stdout)
        self.assertEqual((result.stderr, self.marks()), ("", before))

    def test_emptied_nodes_grant_no_held_lock_while_it_shows_a_bar_nor_after_an_interrupt(self):
        self.cluster.init()
        self.take(self.name)
        for node in self.cluster.nodes:
            node.command("FLUSHALL")
        program = self.typed("init")
        program.expect(r"quarantine.*\[#*-+\] [\d.]+s left")
        program.type("\x03")
        self.assertEqual(program.wait(), -signal.SIGINT)
        self.expect_json_error(self.redlock("--json", *PATIENT, "acquire", "--try", "--ttl", "5s", self.name), 69, "settling")

    def test_an_error_of_settling_says_how_long(self):
        result = self.redlock(*PATIENT, "acquire", "--ttl=10s", "--try", self.name)
        self.expect(result, 69, "cannot vote for another ")
        self.assertRegex(result.stderr, r"for another (31|30|2\d)s")

    def test_waiting_for_new_nodes_says_for_how_long_and_how_to_avoid_it(self):
        waiter = self.start(*PATIENT, "run", self.name, "--", "true")
        self.assertRegex(waiter.stderr.readline(), r" [\d.]+s\b.*dev=true")
        self.assertRegex(waiter.stderr.readline(), rf"^redlock: .*'{self.name}'.*\d+ s\b.*\bready\b.* \d+s\b")

    def test_nodes_out_of_memory(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        for node in self.cluster.nodes:
            node.command("CONFIG", "SET", "maxmemory", "1")
            self.addCleanup(node.command, "CONFIG", "SET", "maxmemory", "0")
        result = self.expect(self.redlock(*PATIENT, "run", "--try", self.name, "--", "true"), 69, "raise maxmemory")
        self.assertNotIn("'redlock config'", result.stderr)

    def test_times_have_units(self):
        self.settle()
        self.assertRegex(self.start("init").stderr.readline(), r"waiting (30|2\d)\.\ds\b")
        findings = json.loads(self.redlock("--json", "doctor").stdout)["findings"]
        self.assertIn(" 30s", next(finding["what"] for finding in findings if finding["id"] == "persistence"))

    def test_json(self):
        seen = json.loads(self.expect(self.redlock("--json", "init", "--force", "--yes"), 0).stdout)
        self.assertEqual((seen["done"], seen["written"], seen["notes"]), (True, True, []))
        self.assertEqual([(n["found"], n["outcome"], n["error"]) for n in seen["nodes"]], [("unmarked", "marked", None)] * 3)
        seen = json.loads(self.expect(self.redlock("--json", "init"), 0).stdout)
        self.assertEqual((seen["done"], seen["written"], {n["outcome"] for n in seen["nodes"]}), (True, False, {"untouched"}))
        result = self.expect(self.redlock("--json", "--deployment", "b", "init"), 65, "nothing was written")
        seen = json.loads(result.stdout)
        self.assertEqual({n["outcome"] for n in seen["nodes"]}, {"refused"})

    def test_refuses_when_a_node_is_missing(self):
        nodes = f"{self.cluster.urls()},redis://127.0.0.1:{free_port()},redis://127.0.0.1:{free_port()}"
        result = self.expect(self.redlock("--nodes", nodes, "init"), 69, "nothing was written")
        self.assertEqual(len(re.findall(r"unreachable +refused", result.stdout)), 2, result.stdout)
        self.assertEqual(self.marks(), [None] * 3)

    def test_force_needs_a_confirmation(self):
        self.settle()
        self.expect(self.redlock("init", "--force"), 64, "--yes")
        for answer, code, left in (("n", 65, 3), ("", 65, 3), ("y", 0, 0)):
            program = self.typed("init", "--force")
            program.expect(r"(?s) 30s \(max_ttl\).*\bany\b")
            program.expect(r"\[y/N\] ")
            program.type(answer + "\n")
            self.assertEqual(program.wait(), code, program.seen)
            self.assertEqual(self.settling(), left)
        self.take(self.name)

    def test_force_node_by_label_or_url(self):
        self.settle()
        first, second = self.cluster.nodes[0], self.cluster.nodes[1]
        self.expect(self.redlock("init", "--yes", "--force-node", first.url(), "--force-node", f"127.0.0.1:{second.port}"), 0)
        self.assertEqual(self.settling(), 1)
        self.take(self.name)  # works: two of three nodes vote
        self.expect(self.redlock("init", "-y", "--force-node", "redis://:pa55@10.1.1.1"), 64, "10.1.1.1", f":{first.port}")

    def test_reconfigure_needs_a_confirmation(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        self.expect(self.redlock("--deployment", "b", "init", "--reconfigure"), 64, "--yes")
        before = self.marks()
        program = self.typed("--deployment", "b", "init", "--reconfigure")
        program.expect("revoke")
        program.expect(r"\[y/N\] ")
        program.type("n\n")
        self.assertEqual(program.wait(), 65, program.seen)
        self.assertEqual(self.marks(), before)

    def test_reconfigure(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        result = self.expect(self.redlock("--deployment", "b", "init", "--reconfigure", "-y"), 0)
        self.assertEqual(len(re.findall(r"mismatched +settling for 30", result.stdout)), 3, result.stdout)
        result = self.redlock(*PATIENT, "acquire", "--ttl=10s", "--try", self.name)
        self.expect(result, 64, "deployment b")
        result = self.redlock("--json", *PATIENT, "acquire", "--ttl=10s", "--try", self.name, env=self.env(REDLOCK_DEPLOYMENT="b"))
        self.expect_json_error(result, 69, "settling")
        result = self.redlock("--deployment", "b", "init", "--reconfigure", "-y")
        self.expect(result, 0)

    def test_arguments_that_do_not_fit(self):
        self.expect(self.redlock("init", "--force", "--reconfigure", "-y"), 64, "--force", "--reconfigure")
        self.expect(self.redlock("--no-guard", "init"), 64, "--no-guard")
        self.expect(self.redlock("--deployment", "a b", "init"), 64, "--deployment")
        self.expect(self.redlock("--guard-grace", "5", "init"), 64, "--guard-grace: ")
        self.expect(self.redlock("init", env=self.env(REDLOCK_GUARD_GRACE="x")), 64, "REDLOCK_GUARD_GRACE: ")
        self.assertEqual(self.marks(), [None] * 3)

    def test_without_the_guard_nobody_settles(self):
        self.expect(self.redlock("--no-guard", *PATIENT, "acquire", "--ttl=10s", "--try", self.name), 0)
        self.assertEqual((self.settling(), self.marks()), (0, [None] * 3))


class Status(Guard):
    def test_ready(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        self.take(self.name)
        result = self.expect(self.redlock("status"), 0)
        shown = re.findall(r"ready +master +(\S+)", result.stdout)
        self.assertEqual(len(shown), 3, result.stdout)
        for node, version in zip(self.cluster.nodes, shown, strict=True):
            self.assertIn(version, node.versions())
        self.assertIn("ready: 3 of 3 nodes vote, 2 needed", result.stdout)
        self.assertEqual(result.stderr, "")
        self.assertNotIn("\033", result.stdout)
        self.assertIn("\033[32mready", self.redlock("--color", "always", "status").stdout)

    def test_status_changes_nothing(self):
        result = self.expect(self.redlock("status"), 69)
        self.assertIn("unmarked", result.stdout)
        self.expect(self.redlock("doctor"), 1)
        self.expect(self.redlock("inspect", self.name), 69)
        self.assertEqual((self.settling(), self.marks()), (0, [None] * 3))

    def test_settling_says_when(self):
        self.settle()
        result = self.expect(self.redlock("status"), 69)
        self.assertRegex(result.stdout, r"settling (30|2\d)\.\ds")
        self.assertRegex(result.stdout, r"not ready: 0 of 3 nodes vote, 2 needed; ready in (30|2\d)\.\ds")
        seen = json.loads(self.redlock("--json", "status").stdout)
        self.assertTrue(0 < seen["ready_in_ms"] <= 30302, seen)

    def test_json(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        for i in range(7):
            self.cluster.nodes[0].command("SET", f"lock:{i}", "x", "PX", "60000")
        seen = json.loads(self.expect(self.redlock("--json", "status"), 0).stdout)
        self.assertEqual((seen["ready"], seen["ready_in_ms"], seen["quorum"], seen["voting"]), (True, None, 2, 3))
        first = seen["nodes"][0]
        self.assertEqual(
            set(first),
            {
                "node",
                "state",
                "settling_left_ms",
                "version",
                "role",
                "run_id",
                "clock_offset_ms",
                "clock_uncertainty_ms",
                "round_trip_ms",
                "uptime_s",
                "locks",
                "more_locks",
                "error",
                "product",
            },
        )
        self.assertEqual((first["state"], first["role"], first["locks"], first["more_locks"]), ("ready", "master", 7, False))
        self.assertLessEqual(abs(first["clock_offset_ms"]), first["clock_uncertainty_ms"] + 1)
        self.assertEqual(seen["nodes"][1]["locks"], 0)

    def test_other_settings_and_silent_nodes(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        result = self.expect(self.redlock("--max-ttl", "20s", "status"), 69)
        self.assertRegex(result.stdout, "3 nodes, max_ttl 30s, deployment default.*client.* 3 nodes, max_ttl 20s")
        nodes = ",".join([*(node.url() for node in self.cluster.nodes[:2]), f"redis://127.0.0.1:{free_port()}"])
        result = self.expect(self.redlock("--nodes", nodes, "status"), 0)
        self.assertIn("connection refused", result.stdout)
        self.assertIn("ready: 2 of 3", result.stdout)

    def test_narrow_terminals_lose_columns_not_rows(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        for columns, shown, hidden in ((120, "RUN", "nothing"), (60, "CLOCK", "VERSION"), (34, "GUARD", "CLOCK")):
            program = self.typed("status", columns=columns)
            self.assertEqual(program.wait(), 0)
            text = re.sub(r"\033\[\d+m", "", program.seen)
            self.assertIn(shown, text)
            self.assertNotIn(hidden, text)
            self.assertEqual(text.count("127.0.0.1:"), 3)
            self.assertLessEqual(max(map(len, text.splitlines())), columns)


class Watch(Guard):
    def test_a_block_each_time_where_there_is_no_terminal(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        watch = self.start("status", "--watch=100ms")
        text = "".join(watch.stdout.readline() for _ in range(14))
        self.assertEqual(text.count("ready: 3 of 3"), 2, text)
        self.assertNotIn("\033", text)
        watch.terminate()
        self.assertEqual(watch.wait(LIMIT), 143)
        watch = self.start("--json", "status", "--watch=100ms")
        self.assertEqual([json.loads(watch.stdout.readline())["voting"] for _ in range(2)], [3, 3])

    def test_on_a_terminal_it_repaints_and_restores(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        program = self.typed("status", "--watch=100ms", rows=12)
        program.expect(re.escape("\033[?1049h\033[?25l"))
        for _ in range(3):
            program.expect(re.escape("\033[H"))
            program.expect(r"ready.*?: 3 of 3 nodes vote")
        self.assertEqual(program.seen.count("\033[2J"), 1, "wiped once, painted over then")
        program.expect("UPTIME")
        program.resize(5, 50)
        # The table does not fit into five lines, so its end is cut off. The result stays, because it comes first.
        frame = "UPTIME"
        while "UPTIME" in frame:
            frame = program.expect(r"(?s)\033\[H.*?\033\[\?7h").group(0)
        self.assertEqual(frame.count("\r\n"), 4, repr(frame))
        self.assertIn("3 of 3", frame)
        self.assertRegex(frame, r"\033\[J  4 more lines\033\[\?7h$")
        # Erasing after a line that fills the terminal's width would delete its last character. So the CLI may
        # erase only at the beginning of a line.
        self.assertNotRegex(frame.replace("\033[?7l", "\n"), r"[^\n]\033\[[KJ]")
        program.stop_echo()
        program.type("\x03")
        self.assertEqual(program.wait(), 130)
        self.assertTrue(program.seen.endswith("\033[?25h\033[?1049l"), repr(program.seen[-80:]))

    def test_interrupt_does_not_wait_for_a_silent_node(self):
        self.cluster.nodes[0].pause()
        self.addCleanup(self.cluster.nodes[0].resume)
        program = self.typed("status", "--watch")
        program.expect(re.escape("\033[?25l"))
        program.type("\x03")
        self.assertEqual(program.wait(), 130)

    def test_intervals(self):
        self.expect(self.redlock("status", "--watch=1ms"), 64, "the minimum is 100ms")
        self.expect(self.redlock("status", "--watch=x"), 64, "--watch: ")


class Doctor(Guard):
    def test_exit_codes_and_shapes(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        result = self.expect(self.redlock("doctor"), 1)  # warnings: no password, and all nodes on one host
        self.assertRegex(result.stdout, r"warning +open +all nodes\n")
        self.assertRegex(result.stdout, r"0 errors, \d+ warnings, \d notes?\n")
        self.cluster.nodes[1].command("SET", "lock:endless", "x")
        result = self.expect(self.redlock("--json", "doctor"), 2)
        findings = json.loads(result.stdout)["findings"]
        self.assertEqual(set(findings[0]), {"id", "severity", "nodes", "what", "remedy"})
        self.assertEqual((findings[0]["id"], findings[0]["severity"]), ("endless-keys", "error"))
        self.assertEqual(findings[0]["nodes"], [f"127.0.0.1:{self.cluster.nodes[1].port}"])

    def test_narrow_terminals_wrap(self):
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        program = self.typed("doctor", columns=50)
        self.assertEqual(program.wait(), 1)
        text = re.sub(r"\033\[\d+m", "", program.seen)
        self.assertLessEqual(max(map(len, text.splitlines())), 50)
        self.assertIn("-> ", text)


if __name__ == "__main__":
    main()
