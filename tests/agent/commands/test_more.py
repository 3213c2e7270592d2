"""What `redlock agent` has beyond the commands of Redis: its own commands, and locks without nodes."""

import subprocess
import sys
import time
import unittest

import support
from agent_client import HASH_RELEASE, HASH_TAKE, SIGNAL_RELEASE, AgentTest, take
from shared.timed import on_time, with_margin


class MoreTest(AgentTest):
    def test_client_that_moves_to_another_agent(self) -> None:
        (_, first), (_, second) = self.agent(), self.agent()
        one, other = self.connect(first), self.connect(second)
        self.assertEqual(one.ask("SET", "moves", "me", "NX", "PX", "3000"), "OK")
        self.assertEqual(other.ask("PEXPIRE", "moves", "20000"), 1)
        time.sleep(3.5)  # until the first agent believes that the lock is over
        for client in (one, other):
            self.assertIsNone(client.ask("SET", "moves", "you", "NX", "PX", "1500"))
            self.assertEqual(client.ask("GET", "moves"), "me")
        self.assertEqual(other.ask("DEL", "moves"), 1)
        self.assertEqual(one.ask("SET", "moves", "me", "NX", "PX", "20000"), "OK")
        self.assertEqual(other.ask("DEL", "moves"), 1)
        support.eventually(lambda: one.ask("GET", "moves") is None, "the first agent says so, too", limit=5)
        self.assertEqual(one.ask("SET", "moves", "me", "NX", "PX", "1500"), "OK", "free at once, also for the agent that gave it")

    def test_own_commands(self) -> None:
        _, port = self.agent()
        one, other = self.connect(port), self.connect(port)
        token, fence = one.ask("REDLOCK.ACQUIRE", "job", "4000", "FENCE", "NOTE", "nightly report")
        self.assertGreater(fence, 0)
        self.assertIsNone(other.ask("REDLOCK.ACQUIRE", "job", "2000"))
        facts = other.ask("REDLOCK.INSPECT", "job")
        self.assertEqual(facts[:2], ["token", token])
        other.send("REDLOCK.ACQUIRE", "job", "2000", "WAIT", "60000")
        time.sleep(5)  # longer than the ttl, since the agent extends the lock
        self.assertEqual(one.ask("REDLOCK.INSPECT", "job")[1], token)
        self.assertIn("nightly report", one.ask("REDLOCK.INSPECT", "job"))
        self.assertEqual(one.ask("REDLOCK.RELEASE", "job", token), 1)
        self.assertNotEqual(other.read(), token)
        other.close()
        self.assertIsInstance(one.ask("REDLOCK.ACQUIRE", "job", "2000", "WAIT", "60000"), str, "it expires")
        self.assertIn("syntax error", one.ask("REDLOCK.ACQUIRE", "job", "2000", "SOON").text)
        self.assertIn("the minimum is", one.ask("REDLOCK.ACQUIRE", "job", "1").text)

    def test_lost_leases_are_announced(self) -> None:
        _, port = self.agent()
        one, other = self.connect(port), self.connect(port)
        self.assertEqual(other.ask("SUBSCRIBE", "redlock:lost"), ["subscribe", "redlock:lost", 1])
        token = one.ask("REDLOCK.ACQUIRE", "broken", "4000")
        self.expect(self.redlock("break", "--yes", "broken"), 0)
        self.assertEqual(other.read(), ["message", "redlock:lost", f"broken {token}"])

    def test_two_agents(self) -> None:
        """Each of them remembers locks, and the other one changes them."""
        (_, first), (_, second) = self.agent(), self.agent()
        one, other = self.connect(first), self.connect(second)
        extend = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end"
        self.assertEqual(other.ask("EXISTS", "seen"), 0)
        self.assertEqual(one.ask("SET", "seen", "me", "NX", "PX", "10000"), "OK")
        self.assertEqual(other.ask("EVAL", extend, "1", "seen", "me", "25000"), 1)
        self.assertEqual(one.ask("PEXPIRE", "seen", "20000"), 1)
        for client in (one, other):
            self.assertLess(client.ask("PTTL", "seen"), 22_600)
        self.assertEqual(other.ask("PEXPIRE", "seen", "12000"), 1)
        self.assertEqual(one.ask("SET", "seen", "me", "XX", "KEEPTTL"), "OK")
        self.assertLess(other.ask("PTTL", "seen"), 14_600)
        self.assertEqual(other.ask("SET", "seen", "somebody", "XX", "PX", "10000"), "OK")
        self.assertEqual(one.ask("GET", "seen"), "somebody")
        self.assertEqual(one.ask("SET", "seen", "you", "XX", "PX", "10000"), "OK")
        release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
        for client in (one, other):
            self.assertEqual(client.ask("EVAL", release, "1", "seen", "me"), 0)
        self.assertEqual(other.ask("EVAL", release, "1", "seen", "you"), 1)
        self.assertEqual(one.ask("EXISTS", "seen"), 0)

    def test_shorter_ttl(self) -> None:
        """ShedLock keeps a lock for a minimum time in this way when its job has ended."""
        _, port = self.agent()
        client = self.connect(port)
        for name, shorten in (("set", ["SET", "set", "other", "XX", "PX", "5000"]), ("expire", ["PEXPIRE", "expire", "5000"])):
            self.assertEqual(client.ask("SET", name, "me", "NX", "PX", "25000"), "OK")
            client.ask(*shorten)
            self.assertLess(client.ask("PTTL", name), 7600)
            self.expect(self.redlock("run", "--try", name, "--", "true"), 75)
            self.expect(self.redlock("run", "--wait", "15s", name, "--", "true"), 0)

    def far_agent(self) -> int:
        """Starts an agent that does not know yet how long its nodes take. Returns its port."""
        proxies = self.distant_nodes(0.07)
        _, port = self.agent("--nodes", ",".join(f"redis://127.0.0.1:{proxy.port}" for proxy in proxies))
        return port

    def test_far_nodes(self) -> None:
        """The agent asks for more than a client wants. How much more depends on the time that the nodes take."""
        client = self.connect(self.far_agent())
        self.assertEqual(client.ask("SET", "far", "me", "NX", "PX", "5000"), "OK")
        self.assertEqual(client.ask("PEXPIRE", "far", "6000"), 1)
        self.assertEqual(client.ask("DEL", "far"), 1)

    def test_far_nodes_and_many_commands_at_once(self) -> None:
        """All answers come too late. The first one tells the agent how much more to ask for."""
        port = self.far_agent()
        clients = [self.connect(port) for _ in range(20)]
        for number, client in enumerate(clients):
            client.send("SET", f"far-{number}", "me", "NX", "PX", "5000")
        self.assertEqual([client.read() for client in clients], ["OK"] * len(clients))

    def test_far_nodes_and_an_extension_as_the_first_command(self) -> None:
        near, far = self.connect(self.agent()[1]), self.connect(self.far_agent())
        self.assertEqual(near.ask("SET", "farther", "me", "NX", "PX", "15000"), "OK")
        self.assertEqual(far.ask("PEXPIRE", "farther", "20000"), 1)
        self.assertEqual(far.ask("DEL", "farther"), 1)

    def test_version_3_of_the_protocol(self) -> None:
        """Messages have a type of their own there."""
        _, port = self.agent()
        client = self.connect(port)
        client.send("HELLO", "3")
        client.send("SUBSCRIBE", "redlock:lost")
        self.assertIn(b">3\r\n$9\r\nsubscribe\r\n$12\r\nredlock:lost\r\n:1\r\n", client.bytes_until(b"lost\r\n:1\r\n"))

    def test_keys_that_look_like_another_database(self) -> None:
        _, port = self.agent()
        one, other = self.connect(port), self.connect(port)
        self.assertEqual(other.ask("SELECT", "1"), "OK")
        self.assertEqual(one.ask("SET", "db1:k", "me", "NX", "PX", "10000"), "OK")
        self.assertEqual(other.ask("SET", "k", "you", "NX", "PX", "10000"), "OK")
        self.assertEqual(one.ask("GET", "db1:k"), "me")

    def test_endless_transaction(self) -> None:
        _, port = self.agent()
        client = self.connect(port)
        client.ask("MULTI")
        answers = [client.ask("GET", "k") for _ in range(1001)]
        self.assertEqual(answers[999], "QUEUED")
        self.assertIn("limited to 1000 commands", answers[1000].text)
        self.assertIn("EXECABORT", client.ask("EXEC").text)

    def agent_without_nodes(self) -> int:
        arguments = [support.PROGRAM, "agent", "--dev", "--listen", "127.0.0.1:0"]
        env = support.environment(TMPDIR=self.directory)
        agent = subprocess.Popen(arguments, env=env, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.end, agent)
        assert agent.stderr is not None
        return int(agent.stderr.readline().rsplit(":", 1)[1])

    def test_only_a_development_agent_can_be_flushed(self) -> None:
        self.assert_mentions(self.connect(self.agent()[1]).ask("FLUSHALL").text, "ERR", "--dev", "dev=true")
        port = self.agent_without_nodes()
        client, other = self.connect(port), self.connect(port)
        other.ask("SELECT", "3")
        for _ in range(3):
            for key in ("job", "x" * 2000):
                self.assertEqual(client.ask("SET", key, "me", "NX", "EX", "30"), "OK")
            self.assertIsNone(client.ask("EVAL", HASH_TAKE, "1", "hash", "me", "25000"))
            self.assertIsNotNone(client.ask("REDLOCK.ACQUIRE", "lease", "20000"))
            self.assertIsNotNone(client.ask("REDLOCK.ACQUIRE", "pool", "20000", "PERMITS", "1"))
            self.assertEqual(other.ask("SET", "job", "you", "NX", "EX", "30"), "OK")
            self.assertEqual(client.ask("FLUSHDB"), "OK")
            self.assertEqual((client.ask("EXISTS", "job", "hash", "lease", "pool"), other.ask("EXISTS", "job")), (0, 1))
            self.assertEqual(client.ask("FLUSHALL", "ASYNC"), "OK")

    def test_hash_fence_and_signal_without_nodes(self) -> None:
        port = self.agent_without_nodes()
        one, other, listener = self.connect(port), self.connect(port), self.listener(port, "released")
        self.assertIsNone(one.ask("EVAL", HASH_TAKE, "1", "hash", "me", "25000"))
        self.assertGreater(other.ask("EVAL", HASH_TAKE, "1", "hash", "you", "25000"), 0)
        fence = one.ask("REDLOCK.FENCE", "hash", "me")
        self.assertEqual(one.ask("EVAL", HASH_RELEASE, "2", "hash", "latch", "me"), 1)
        self.assertEqual(listener.read(), ["message", "released", "hash"])
        self.assertEqual(take(other, "hash", "you"), "OK")
        self.assertGreater(other.ask("REDLOCK.FENCE", "hash", "you"), fence)
        one.send("BLPOP", "list", "30")
        self.assertEqual(other.ask("EVAL", SIGNAL_RELEASE, "2", "hash", "list", "you"), 1)
        self.assertEqual(one.read(), ["list", "go"])

    def test_without_nodes(self) -> None:
        client = self.connect(self.agent_without_nodes())
        self.assertEqual(client.ask("SET", "k", "me", "NX", "PX", "5000"), "OK")
        self.assertIsNone(client.ask("SET", "k", "you", "NX", "PX", "5000"))
        self.assertEqual(client.ask("DEL", "k"), 1)

    def test_long_value(self) -> None:
        """Any agent can compare it."""
        value = "x" * 5000
        (one, port), (_, other_port) = self.agent(), self.agent()
        self.assertEqual(self.connect(port).ask("SET", "value", value, "NX", "PX", "10000"), "OK")
        one.kill()
        release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
        client = self.connect(other_port)
        self.assertEqual(client.ask("EVAL", release, "1", "value", value + "y"), 0)
        self.assertEqual(client.ask("EVAL", release, "1", "value", value), 1)


class MoreTimed(support.TimedProgramTest, AgentTest):
    @with_margin(0.2)
    def test_pipelined_waits_end_on_time_while_a_majority_hangs(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertIsInstance(client.ask("REDLOCK.ACQUIRE", self.name, "10000", "WAIT", "10000"), str)
        for node in self.cluster.nodes[:3]:
            node.pause()
            self.addCleanup(node.resume)
        began = time.monotonic()
        for number in range(5):
            client.send("REDLOCK.ACQUIRE", f"{self.name}-{number}", "10000", "WAIT", "500")
        for _ in range(5):
            self.assertIn("NOQUORUM", str(client.read()))
        on_time(time.monotonic() - began < 2, "all are refused")

    @with_margin(0.29)  # the node timeout, and the time that the agent gets to read its grant
    def test_lock_that_the_client_did_not_get_is_released(self) -> None:
        """The agent has waited for the lock, but the nodes hang when the client comes for it."""
        client = self.connect(self.agent("--node-timeout", "300ms")[1])
        arguments = ("SET", self.name, "me", "NX", "PX", "25000")
        token = self.take(self.name)
        for pause in (0, 1.5):  # the agent waits for the next try twice as long as this
            time.sleep(pause)
            answer = client.ask(*arguments)
            on_time("NOQUORUM" not in str(answer), "the refusal came too late")
            self.assertIsNone(answer)
        self.expect(self.redlock(*support.PATIENT, "release", self.name, token), 0)
        end = time.monotonic() + 3  # then the agent stops waiting for a client that does not ask
        while self.cluster.holder(self.name) in (None, token):
            on_time(time.monotonic() < end, "the agent did not get the lock", margin=1.2)
            time.sleep(0.01)
        time.sleep(0.3)  # nothing shows when the agent has read the grant; it keeps the lock until then
        for node in self.cluster.nodes[:3]:
            node.pause()
        answer = client.ask(*arguments)
        for node in self.cluster.nodes[:3]:
            node.resume()
        on_time(answer is not None, "the agent was still waiting")
        self.assertIn("NOQUORUM", str(answer))
        support.eventually(lambda: not any(self.cluster.owners(self.name)), "free long before it expires", limit=15)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
