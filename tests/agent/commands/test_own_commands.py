"""Readers, permits, several names and fencing tokens through two agents, alongside `redlock run`; and ?errors=unavailable."""

import os
import re
import signal
import time
from typing import Any

import support
from agent_client import AgentTest, Client, Refusal, command, take


def acquire(client: Client, name: str, *options: str) -> Any:
    return client.ask("REDLOCK.ACQUIRE", name, "25000", *options)


class Sharing(AgentTest):
    def run_gets(self, *arguments: str) -> bool:
        code = self.redlock("run", "--try", *arguments, "--", "true").returncode
        self.assertIn(code, (0, 75))
        return code == 0

    def test_readers(self) -> None:
        one, other = self.two_agents()
        first, second = acquire(one, self.name, "SHARED"), acquire(other, self.name, "SHARED")
        self.assertEqual([self.run_gets("--shared", self.name), self.run_gets(self.name)], [True, False])
        self.assertEqual([other.ask("REDLOCK.RELEASE", self.name, first) for _ in range(2)], [1, 0])
        self.assertIsNone(take(one, self.name))
        self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, second), 1)
        self.assertIsInstance(acquire(one, self.name, "WAIT", "10000"), str)
        self.assertIsNone(acquire(other, self.name, "SHARED"))

    def test_permits(self) -> None:
        one, other = self.two_agents()
        first = acquire(one, self.name, "PERMITS", "2")
        self.assertTrue(self.run_gets("--permits", "2", self.name))
        self.assertIsInstance(acquire(other, self.name, "PERMITS", "2", "WAIT", "10000"), str)
        self.assertIsNone(acquire(one, self.name, "PERMITS", "2"))
        self.assertFalse(self.run_gets("--permits", "2", self.name))
        self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, first), 1)
        self.assertIsInstance(acquire(one, self.name, "PERMITS", "2", "WAIT", "10000"), str)

    def test_several_names(self) -> None:
        one, other = self.two_agents()
        token = acquire(one, "to", "AND", "from")
        self.assertEqual([self.run_gets("to"), self.run_gets("from")], [False, False])
        self.assertIsNone(acquire(other, "third", "AND", "from"))
        self.assert_free("third")
        self.assertEqual(one.ask("REDLOCK.RELEASE", "to", token), 1)
        self.assertIsInstance(acquire(other, "from", "AND", "to", "WAIT", "10000"), str)

    def test_all_names_are_in_the_selected_database(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(client.ask("SELECT", "2"), "OK")
        self.assertIsInstance(acquire(client, self.name, "AND", f"{self.name}-2"), str)
        self.assertIsNone(take(client, f"{self.name}-2"))

    def assert_release_lasts(self, *options: str) -> None:
        """The agent that gave the lease must not store it again with its next extension."""
        one, other = map(self.connect, self.linked_agents())
        token = one.ask("REDLOCK.ACQUIRE", self.name, "3000", *options)
        self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, token), 1)
        time.sleep(1.5)  # nothing shows when the extension is over; it is due after 1 s
        self.assertEqual(other.ask("EXISTS", self.name), 0)
        self.assertIsInstance(acquire(other, self.name, "AND", f"{self.name}-2", "WAIT", "10000"), str)

    def test_release_through_another_agent_lasts_for_a_reader(self) -> None:
        self.assert_release_lasts("SHARED")

    def test_release_through_another_agent_lasts_for_a_permit(self) -> None:
        self.assert_release_lasts("PERMITS", "2")

    def test_release_through_another_agent_lasts_for_several_names(self) -> None:
        self.assert_release_lasts("AND", f"{self.name}-2")

    def test_extended_until_the_connection_ends(self) -> None:
        one, other = self.two_agents()
        for kind, ttl in (("short", "3000"), ("long", "25000")):
            for name, *options in (("read", "SHARED"), ("permit", "PERMITS", "2"), ("first", "AND", f"{kind}-second")):
                self.assertIsInstance(one.ask("REDLOCK.ACQUIRE", f"{kind}-{name}", ttl, *options), str)
        self.assertIsNone(acquire(other, "short-read", "WAIT", "3500"), "the agent extends it")
        self.assertEqual([take(other, f"short-{name}") for name in ("permit", "first", "second")], [None] * 3)
        one.close()
        for name in ("read", "permit", "first", "second"):
            self.assertIsNone(take(other, f"long-{name}"), "its holder may still be at work")
        for name in ("read", "permit", "first", "second"):
            self.assertIsInstance(acquire(other, f"short-{name}", "WAIT", "20000"), str, "it expires")

    def test_no_lease_that_may_end_before_its_first_extension(self) -> None:
        agent, port = self.agent()
        client = self.connect(port)
        self.assertEqual(take(client, f"{self.name}-to-connect"), "OK")
        self.cluster.held_everywhere(f"{self.name}-to-connect")
        # One node shows that the acquisition has begun. A blocked client would not, since the agent also writes on its own.
        witness, *paused = self.cluster.nodes
        monitor = self.connect(witness.port)
        self.assertEqual(monitor.ask("MONITOR"), "OK")
        for node in paused:
            node.command("CLIENT", "PAUSE", "60000", "WRITE")
        client.send("REDLOCK.ACQUIRE", self.name, "3000")
        support.eventually(lambda: f'"SET" "lock:{self.name}"' in monitor.read(), "it was asked", interval=0)
        agent.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, agent.pid, os.WSTOPPED)  # until then, a thread could still read the votes
        for node in paused:
            node.command("CLIENT", "UNPAUSE")
        time.sleep(2.2)  # more than two thirds of the ttl
        agent.send_signal(signal.SIGCONT)
        self.assertIsInstance(client.read(), Refusal)
        self.assertIsInstance(acquire(client, self.name, "WAIT", "10000"), str)

    def test_too_many_names(self) -> None:
        client = self.connect(self.agent()[1])
        further = [word for number in range(1000) for word in ("AND", f"{self.name}-{number}")]
        self.assertIn("at most 1000 locks", acquire(client, self.name, *further).text)
        self.assertEqual(take(client, self.name), "OK")

    def test_only_one_kind(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertIn("only one of", acquire(client, self.name, "SHARED", "AND", "more").text)
        self.assertIn("syntax error", acquire(client, self.name, "PERMITS", "many").text)


class Fencing(AgentTest):
    def token_of_run(self) -> int:
        return int(self.expect(self.redlock("run", "--fence", self.name, "--", "printenv", "REDLOCK_FENCE"), 0).stdout)

    def reuse_counter_as_lock(self, client: Client) -> None:
        self.assertEqual(client.ask("DEL", self.name), 1)
        support.eventually(lambda: take(client, self.name) == "OK", "INCR has released the name")

    def test_tokens_grow_whoever_gives_them(self) -> None:
        one, other = self.two_agents()
        tokens = []
        for near, far in ((one, other), (other, one)):
            tokens += [self.token_of_run(), near.ask("INCR", self.name), far.ask("incrby", self.name, "1")]
            self.reuse_counter_as_lock(near)
            tokens += [far.ask("REDLOCK.FENCE", self.name, "me"), near.ask("REDLOCK.FENCE", self.name, "me")]
            self.assertEqual(far.ask("DEL", self.name), 1)
        tokens.append(self.token_of_run())
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_tokens_grow_when_the_counter_is_ahead_of_the_clock(self) -> None:
        """So they do not grow just because time passes."""
        one, other = self.two_agents()
        ahead = one.ask("INCR", self.name) + 60_000_000
        for node in self.cluster.nodes:
            for counter in node.command("KEYS", "redlock:fence:*"):
                node.command("SET", counter, ahead, "KEEPTTL")
        self.reuse_counter_as_lock(one)
        tokens = [ahead, other.ask("REDLOCK.FENCE", self.name, "me")]
        self.assertEqual(one.ask("DEL", self.name), 1)
        tokens += [self.token_of_run(), other.ask("INCR", self.name)]
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_only_the_holder_gets_a_token(self) -> None:
        one, other = self.two_agents()
        self.assertIsNone(one.ask("REDLOCK.FENCE", self.name, "me"))
        one.socket.sendall(command("SET", self.name, "me", "NX", "PX", "25000") + command("REDLOCK.FENCE", self.name, "me"))
        self.assertEqual(one.read(), "OK")
        self.assertGreater(one.read(), 0)
        self.assertIsNone(other.ask("REDLOCK.FENCE", self.name, "you"))
        self.assertEqual([other.ask("DEL", self.name), take(other, self.name, "you")], [1, "OK"])
        self.assertIsNone(one.ask("REDLOCK.FENCE", self.name, "me"))
        self.assertIn("use REDLOCK.FENCE", one.ask("EVAL", "return redis.call('incr', KEYS[1])", "1", "counter").text)


class Counters(AgentTest):
    def counted(self) -> tuple[Client, Client]:
        reader, writer = self.two_agents()
        self.assertGreater(reader.ask("INCRBY", self.name, "1"), 0)
        support.eventually(lambda: self.cluster.holder(self.name) is None, "INCR has released the name")
        return reader, writer

    def test_a_writer_does_not_overlook_a_counted_reader(self) -> None:
        reader, writer = self.counted()
        self.assertEqual(reader.ask("EXPIRE", self.name, "3600"), 1)
        guarded = "if not redis.call('get', KEYS[1]) then return redis.call('set', KEYS[2], 'w', 'NX', 'PX', 25000) end"
        for arguments in (
            ("SET", self.name, "0", "NX", "EX", "25"),
            ("SET", self.name, "0", "EX", "25"),
            ("GET", self.name),
            ("MGET", "other", self.name),
            ("TTL", self.name),
            ("HSETNX", self.name, "owner", "1"),
            ("WATCH", self.name),
            ("EVAL", guarded, "2", self.name, self.name + ":writer"),
            ("EVAL", "redis.pcall('get', KEYS[1]) return 1", "1", self.name),
        ):
            with self.subTest(arguments):
                self.assert_mentions(writer.ask(*arguments).text, self.name, "INCR", "REDLOCK.ACQUIRE")
        self.assertEqual([writer.ask("EXISTS", self.name), writer.ask("EXISTS", self.name + ":writer")], [1, 0])

    def test_pipelined_commands_find_the_counter(self) -> None:
        client = self.connect(self.agent()[1])
        for key in (f"{self.name}:{i}" for i in range(10)):
            lines = (("INCR", key), ("EXISTS", key), ("EXPIRE", key, "100"), ("INCR", key), ("DEL", key))
            client.socket.sendall(b"".join(command(*arguments) for arguments in lines))
            first, exists, expires, second, deleted = (client.read() for _ in lines)
            self.assertEqual([exists, expires, second > first, deleted], [1, 1, True, 1])

    def test_a_counter_expires_when_its_client_says(self) -> None:
        reader, writer = self.counted()
        self.assertEqual(reader.ask("PEXPIRE", self.name, "100"), 1)
        support.eventually(lambda: take(writer, self.name) == "OK", "the counter has expired")

    def test_other_kinds_of_locks_can_share_the_counter(self) -> None:
        reader, writer = self.counted()
        token, fence = acquire(writer, self.name, "WAIT", "5000", "FENCE")
        self.assertEqual(writer.ask("REDLOCK.RELEASE", self.name, token), 1)
        self.assertGreater(reader.ask("INCR", self.name), fence)


class Unavailable(AgentTest):
    def test_only_that_address_has_other_errors(self) -> None:
        port = support.free_port()
        agent = self.start(
            "--node-timeout", "1s", "agent", "--listen", f"127.0.0.1:{port}?errors=unavailable", "--listen", "127.0.0.1:0"
        )
        lines = [agent.stderr.readline()]
        while len(ports := re.findall(r"127\.0\.0\.1:(\d+)", "".join(lines))) < 2 and lines[-1]:
            lines.append(agent.stderr.readline())
        special, usual = (self.connect(int(found)) for found in ports)
        self.assertRegex(special.ask("SADD", "a", "b").text, "^UNAVAILABLE ERR ")
        self.assertRegex(usual.ask("SADD", "a", "b").text, "^ERR ")
        self.assertRegex(special.ask("EVALSHA", "0" * 40, "0").text, "^NOSCRIPT")
        for node in self.cluster.nodes[:3]:
            node.pause()
            self.addCleanup(node.resume)
        self.assertRegex(special.ask("SET", self.name, "me", "NX", "PX", "2000").text, "^UNAVAILABLE NOQUORUM ")

    def test_unknown_option(self) -> None:
        self.expect(self.redlock("agent", "--listen", "127.0.0.1:0?errors=none"), 64, "unknown parameter")


if __name__ == "__main__":
    support.main()
