"""redlock break: which lock it ends, what it asks, how long it waits, and what it prints."""

import json
import os
import pty
import re
import select
import signal
import time

from support import LIMIT, PATIENT, PROGRAM, ProgramTest, eventually, free_port, main


class Dialogue:
    """The CLI on a terminal of its own."""

    def __init__(self, env, *arguments):
        self.pid, self.fd = pty.fork()
        if self.pid == 0:
            os.execvpe(PROGRAM, [PROGRAM, *arguments], env)
        self.seen = ""
        self.code = None

    def read(self):
        if select.select([self.fd], [], [], 0.1)[0]:
            try:
                self.seen += os.read(self.fd, 65536).decode(errors="replace")
            except OSError:
                return False
        return True

    def expect(self, pattern):
        end = time.monotonic() + LIMIT
        while not re.search(pattern, self.seen):
            if time.monotonic() > end or not self.read():
                raise AssertionError(f"not seen: {pattern!r} in {self.seen!r}")

    def type(self, text):
        os.write(self.fd, text.encode())

    def end(self):
        """Reads the rest of the output; returns the exit code."""
        while self.read():
            pass
        return self.wait()

    def wait(self):
        if self.code is None:
            self.code = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
            os.close(self.fd)
        return self.code

    def close(self):
        if self.code is None:
            os.kill(self.pid, signal.SIGKILL)
            self.wait()


class Break(ProgramTest):
    def talk(self, *arguments):
        talk = Dialogue(self.env(), *arguments)
        self.addCleanup(talk.close)
        return talk

    def hold(self, ttl):
        """Starts `redlock run` and waits until it holds the lock; returns the process and the token."""
        run = self.start("run", "--ttl", ttl, self.name, "--", "sh", "-c", "echo $REDLOCK_TOKEN; exec sleep 1000")
        return run, run.stdout.readline().strip()

    def test_a_running_holder_loses_the_lock_and_does_not_set_it_again(self):
        run, token = self.hold("3s")
        result = self.expect(self.redlock("--json", "break", "--yes", self.name), 0)
        broken = json.loads(result.stdout)
        self.assertEqual(list(broken), ["name", "result", "waited_ms", "expires_in_ms", "nodes"])
        self.assertEqual((broken["name"], broken["result"], broken["expires_in_ms"]), (self.name, "broken", 0))
        owners = [node["owner"] for node in broken["nodes"]]
        self.assertGreaterEqual(owners.count(token), 3)
        ttls = [node["time_left_ms"] for node in broken["nodes"] if node["time_left_ms"] is not None]
        self.assertGreaterEqual(broken["waited_ms"], max(ttls))
        self.assertTrue(all(node["broken"] for node in broken["nodes"]))
        out, err = run.communicate(timeout=LIMIT)
        self.assertEqual(run.returncode, 76, err)
        self.assertRegex(err, rf"'{self.name}'.*\blease\b")
        self.assert_free(self.name)

    def test_others_wait_until_the_holder_must_know(self):
        token = self.take(self.name, "4s")
        breaker = self.start("break", "--yes", self.name)
        eventually(lambda: token not in self.cluster.owners(self.name), "taken over")
        self.expect(self.redlock(*PATIENT, "acquire", "--ttl=10s", "--try", self.name), 75, f"'{self.name}'")
        out, err = breaker.communicate(timeout=LIMIT)
        self.assertEqual((breaker.returncode, err), (0, ""))
        self.assert_mentions(out, "5 of 5", "waited")
        self.expect(self.redlock(*PATIENT, "acquire", "--ttl=10s", "--try", self.name), 0)

    def test_now_does_not_wait(self):
        self.take(self.name, "30s")
        result = self.expect(self.redlock("--json", "break", "--yes", "--now", self.name), 0)
        self.assertLess(json.loads(result.stdout)["waited_ms"], 20000)
        self.assert_free(self.name)

    def test_nothing_there(self):
        self.expect(self.redlock("break", "--yes", self.name), 1, "is not held")
        result = self.expect(self.redlock("--json", "-q", "break", "--yes", self.name), 1)
        self.assertEqual((json.loads(result.stdout)["result"], result.stderr), ("nothing", ""))
        talk = self.talk("break", self.name)
        self.assertEqual(talk.end(), 1)
        self.assertNotIn("[y/N]", talk.seen)

    def test_without_a_terminal_it_needs_yes(self):
        token = self.take(self.name)
        self.expect(self.redlock("break", self.name), 64, "terminal", "--yes")
        self.assert_held(self.name, token)
        self.expect_json_error(self.redlock("--json", "break", self.name), 64, "invalid")

    def test_the_answer_no_leaves_the_lock(self):
        token = self.take(self.name)
        for answer in ("n\n", "\n", "nyet\n", "\x04", "yy\n"):
            with self.subTest(answer=answer):
                talk = self.talk("break", self.name)
                talk.expect(r"\[y/N\] ")
                self.assertIn(token, talk.seen)
                self.assertIn("left", talk.seen)
                talk.type(answer)
                self.assertEqual(talk.end(), 75)
                self.assertRegex(talk.seen, f"redlock:.*'{self.name}'.*not broken")
        talk = self.talk("break", self.name)
        talk.expect(r"\[y/N\] ")
        talk.type("\x03")
        self.assertEqual(talk.end(), 130)
        self.assert_mentions(talk.seen, "SIGINT", "not broken")
        self.assert_held(self.name, token)

    def test_the_answer_yes_breaks_the_lock(self):
        self.take(self.name, "4s")
        talk = self.talk("break", self.name)
        talk.expect(r" [\d.]+m?s\. \[y/N\] ")
        talk.type("y\n")
        talk.expect(r"revoked.* [\d.]+m?s\b")
        self.assertEqual(talk.end(), 0)
        self.assertIn("5 of 5", talk.seen)
        self.assert_free(self.name)

    def test_now_is_asked_about_as_such(self):
        self.take(self.name)
        talk = self.talk("break", "--now", self.name)
        talk.expect(r"Delete it immediately\?.*\[y/N\] ")
        talk.type("yes\n")
        self.assertEqual(talk.end(), 0)
        self.assert_free(self.name)

    def test_only_the_owner_that_was_shown_loses_the_lock(self):
        first = self.take(self.name)
        talk = self.talk("break", self.name)
        talk.expect(r"\[y/N\] ")
        self.expect(self.redlock("release", self.name, first), 0)
        second = self.take(self.name)
        talk.type("y\n")
        self.assertEqual(talk.end(), 75)
        self.assertRegex(talk.seen, "redlock:.*holder.*changed")
        self.assert_held(self.name, second)

    def test_after_an_interrupt_the_keys_expire(self):
        self.take(self.name)
        for number in (signal.SIGINT, signal.SIGTERM):
            token = self.cluster.held_everywhere(self.name)
            breaker = self.start("break", "--yes", self.name)
            eventually(lambda: token not in self.cluster.owners(self.name), "taken over")
            breaker.send_signal(number)
            out, err = breaker.communicate(timeout=LIMIT)
            self.assertEqual((breaker.returncode, out), (128 + number, ""), err)
            self.assert_mentions(err, number.name, "revoked")
            self.assertRegex(err, r" [\d.]+m?s\b")
        for node in self.cluster.nodes:
            self.assertTrue(0 < node.command("PTTL", "lock:" + self.name) < 60000)
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)

    def test_data_of_another_program_is_not_deleted(self):
        self.cluster.nodes[0].command("SET", "lock:" + self.name, "x")
        self.cluster.nodes[1].command("RPUSH", "lock:" + self.name, "x")
        for arguments in (["break", "--yes"], ["break", "--yes", "--now"]):
            result = self.expect(self.redlock(*arguments, self.name), 65, f"'lock:{self.name}'")
            self.assertRegex(result.stderr, rf"\blist\b\D*127.0.0.1:{self.cluster.nodes[1].port}")
            self.assertRegex(result.stderr, rf"\bstring\b\D*expir\D*127.0.0.1:{self.cluster.nodes[0].port}")
        self.assertEqual(self.cluster.nodes[0].command("GET", "lock:" + self.name), "x")
        self.assertEqual(self.cluster.nodes[1].command("LLEN", "lock:" + self.name), 1)

    def test_minority_and_majority_down(self):
        self.take(self.name)
        urls = [node.url() for node in self.cluster.nodes]
        dead = [f"redis://127.0.0.1:{free_port()}" for _ in range(3)]
        env = self.env(REDLOCK_NODES=",".join(urls[:2] + dead))
        self.cluster.held_everywhere(self.name)
        self.expect(self.redlock("break", "--yes", self.name, env=env), 69, dead[0].removeprefix("redis://"))
        error = self.expect_json_error(self.redlock("--json", "break", "--yes", self.name, env=env), 69, "no_quorum")
        self.assertEqual(len(error["nodes"]), 5)
        self.take(self.name + "2")
        self.cluster.held_everywhere(self.name + "2")
        env = self.env(REDLOCK_NODES=",".join(urls[:3] + dead[:2]))
        result = self.expect(self.redlock("break", "--yes", "--now", self.name + "2", env=env), 0)
        self.assertIn("3 of 5", result.stdout)
        self.assert_mentions(result.stderr, f"'{self.name}2'", "repeat this command")
        self.assertRegex(result.stdout, r"unreachable .* not broken\n")

    def test_quiet(self):
        self.take(self.name)
        result = self.expect(self.redlock("-q", "break", "--yes", "--now", self.name), 0)
        self.assertEqual((result.stdout, result.stderr), ("", ""))


class Denied(ProgramTest):
    options = ("--requirepass", "geheim")

    def test_denied(self):
        self.expect(self.redlock("break", "--yes", "n"), 77, "'n': ")
        self.expect(self.redlock("break", "--yes", "n", env=self.env(REDLOCK_PASSWORD="geheim")), 1)


if __name__ == "__main__":
    main()
