"""A holder keeps its lock, and no longer than it should, while agents end or pause and other clients contend."""

import signal
import time
from concurrent.futures import ThreadPoolExecutor

import support
from agent_client import EXTEND, RELEASE, AgentTest, Client, LargerMaxTtlTest, command, take


class Holders(AgentTest):
    def key_ttl(self) -> int:
        return sorted(node.command("PTTL", "lock:" + self.name) for node in self.cluster.nodes)[self.count // 2]

    def test_end_leaves_leases_and_says_so(self) -> None:
        agent, port = self.agent()
        holder, listener = self.connect(port), self.connect(port)
        listener.ask("SUBSCRIBE", "redlock:lost")
        token = holder.ask("REDLOCK.ACQUIRE", self.name, "25000")
        agent.terminate()
        self.assertEqual(listener.read(), ["message", "redlock:lost", f"{self.name} {token}"])
        self.assertEqual(agent.wait(support.LIMIT), 0)
        self.assert_held(self.name, token)

    def test_lock_of_30_s_is_renewed_after_a_contender(self) -> None:
        _, port = self.agent()
        began = time.monotonic()
        self.assertEqual(take(self.connect(port), self.name, ttl=30_000), "OK")
        granted = time.monotonic()
        self.assertIsNone(take(self.connect(port), self.name, "you", 30_000))
        support.eventually(lambda: time.monotonic() + self.key_ttl() / 1000 > began + 30.25, "the key covers the lock")
        self.assertLess(time.monotonic() + self.key_ttl() / 1000, granted + 40)

    def test_pause_refuses_no_later_lock(self) -> None:
        agent, port = self.agent()
        client = self.connect(port)
        self.assertEqual(take(client, self.name, ttl=30_000), "OK")
        client.send("PEXPIRE", self.name, "30000")
        agent.send_signal(signal.SIGSTOP)
        time.sleep(1)  # the fault itself
        agent.send_signal(signal.SIGCONT)
        client.read()
        self.assertEqual(take(client, self.name + "-later", ttl=30_000), "OK")

    def test_paused_agent_knows_of_the_new_holder(self) -> None:
        (agent, port), other = self.agent(), self.connect(self.agent()[1])
        holder = self.connect(port)
        self.assertEqual(take(holder, self.name), "OK")
        agent.send_signal(signal.SIGSTOP)
        self.assertEqual(other.ask("DEL", self.name), 1)
        self.assertEqual(take(other, self.name, "you"), "OK")
        holder.send("EVAL", EXTEND, "1", self.name, "me", "25000")
        holder.send("EVAL", RELEASE, "1", self.name, "me")
        agent.send_signal(signal.SIGCONT)
        self.assertEqual([holder.read(), holder.read(), holder.ask("GET", self.name)], [0, 0, "you"])

    def test_lease_is_released_on_any_connection(self) -> None:
        _, port = self.agent()
        one, other = self.connect(port), self.connect(port)
        self.assertEqual([client.ask("SELECT", "2") for client in (one, other)], ["OK", "OK"])
        token = one.ask("REDLOCK.ACQUIRE", self.name, "25000")
        self.assertIsNone(take(other, self.name), "it is in that database")
        self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, token), 1)
        self.assert_free("db2:" + self.name)

    def test_watch_sees_a_new_holder_with_the_same_value(self) -> None:
        one, other = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual([take(one, self.name), one.ask("WATCH", self.name)], ["OK", "OK"])
        self.assertEqual([other.ask("DEL", self.name), take(other, self.name)], [1, "OK"])
        self.assertEqual([one.ask("MULTI"), one.ask("DEL", self.name), one.ask("EXEC")], ["OK", "QUEUED", None])

    def test_take_after_a_command_that_waits(self) -> None:
        """The lock begins only when the client can hear of it."""
        _, port = self.agent()
        client, other = self.connect(port), self.connect(port)
        token = self.take("awaited")
        client.socket.sendall(
            command("REDLOCK.ACQUIRE", "awaited", "25000", "WAIT", "60000") + command("SET", self.name, "me", "NX", "PX", "25000")
        )
        support.eventually(lambda: other.ask("REDLOCK.INSPECT", "awaited")[5] == 1, "the client waits")
        self.assertEqual(other.ask("EXISTS", self.name), 0)
        self.expect(self.redlock("release", "awaited", token), 0)
        self.assertIsInstance(client.read(), str)
        self.assertEqual(client.read(), "OK")

    def test_polling_leaves_nothing_behind(self) -> None:
        one, other = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual(take(one, self.name), "OK")
        self.assertEqual([take(other, self.name, "you") for _ in range(5)], [None] * 5)
        self.assertEqual([one.ask("DEL", self.name), take(one, self.name), one.ask("DEL", self.name)], [1, "OK", 1])
        self.assertEqual(take(other, self.name, "you", 2000), "OK")
        self.assertLess(self.key_ttl(), 5000, "it lasts as long as the client wants")

    def test_script_survives_a_large_argument(self) -> None:
        _, port = self.agent()
        client = self.connect(port)
        client.ask("EVAL", RELEASE, "1", self.name, "x" * 1_000_000)
        client.ask("EVAL", RELEASE, "1", self.name, *["x"] * 9000)
        self.assertEqual(self.connect(port).ask("EVAL", RELEASE, "1", self.name, "me"), 0)

    def rivals(self) -> list[Client]:
        """Clients of two agents. The nodes are so far away that both agents read before either one writes."""
        nodes = ",".join(f"redis://127.0.0.1:{relay.port}" for relay in self.distant_nodes(0.01))
        return [self.connect(self.agent("--nodes", nodes)[1]) for _ in range(2)]

    def test_scripts_that_take_one_lock_if_the_other_is_free(self) -> None:
        one, other = self.rivals()
        script = "if redis.call('exists', KEYS[2]) == 0 then return redis.call('set', KEYS[1], 'me', 'NX', 'PX', 25000) end"
        self.assertEqual(one.ask("EVAL", script, "2", "alone", "absent"), "OK")
        self.assertIsNone(other.ask("EVAL", script, "2", "absent", "alone"))
        for turn in range(5):
            left, right = f"left-{turn}", f"right-{turn}"
            one.send("EVAL", script, "2", left, right)
            other.send("EVAL", script, "2", right, left)
            answers = [one.read(), other.read()]
            self.assertIn(answers, (["OK", None], [None, "OK"], [None, None]))
            self.assertEqual([one.ask("EXISTS", left), other.ask("EXISTS", right)], [int(a == "OK") for a in answers])

    def test_script_does_not_act_on_what_its_agent_remembers(self) -> None:
        one, other = (self.connect(self.agent()[1]) for _ in range(2))
        self.assertEqual(take(one, self.name), "OK")
        self.assertEqual(other.ask("DEL", self.name), 1)
        script = """if redis.call('exists', KEYS[1]) == 0 then return 0 end
            return redis.call('set', KEYS[1] .. ':job', 'me', 'NX', 'PX', 25000)"""
        self.assertEqual(one.ask("EVAL", script, "1", self.name), 0)

    def test_transactions_that_take_one_lock_and_look_at_the_other(self) -> None:
        """As on one Redis, they do not both miss the other's lock."""
        one, other = self.rivals()
        for turn in range(5):
            for client, own, rival in ((one, "up", "down"), (other, "down", "up")):
                for arguments in (("MULTI",), ("SET", f"{own}-{turn}", "me", "NX", "PX", "25000"), ("EXISTS", f"{rival}-{turn}")):
                    client.ask(*arguments)
            one.send("EXEC")
            other.send("EXEC")
            self.assertIn([one.read(), other.read()], ([["OK", 0], ["OK", 1]], [["OK", 1], ["OK", 0]], [["OK", 1], ["OK", 1]]))

    def test_scripts_that_change_nothing(self) -> None:
        client = self.connect(self.agent()[1])
        script = "redis.call('set', KEYS[1], 'me', 'NX', 'PX', 25000) "
        self.assertIn("read-only", client.ask("EVAL_RO", script, "1", self.name).text)
        self.assertIn("too long", client.ask("EVAL", script + "while true do end", "1", self.name).text)
        self.assertEqual(client.ask("EXISTS", self.name), 0)

    def test_slow_scripts_of_one_connection_do_not_all_run(self) -> None:
        """They would keep the agent from renewing the locks of others."""
        client = self.connect(self.agent()[1])
        for _ in range(100):
            client.send("EVAL", "local a = string.rep('\\0', 100000) local b = a .. 'x' while a < b do end", "0")
        answers = [client.read().text for _ in range(100)]
        self.assertGreater(sum(answer.startswith("ERR ") and "paused" in answer for answer in answers), 50)


class Crowd(LargerMaxTtlTest):
    max_ttl = "10m"  # an extension would wait behind all the tries, which take long on a slow machine

    def test_ten_thousand_tries_for_one_lock(self) -> None:
        _, port = self.agent()
        self.assertEqual(take(self.connect(port), self.name, ttl=600_000), "OK")

        def ask(client: Client) -> set[object]:
            client.socket.sendall(command("SET", self.name, "you", "NX", "PX", "1000") * 500)
            return {client.read() for _ in range(500)}

        with ThreadPoolExecutor(20) as pool:
            self.assertEqual(list(pool.map(ask, [self.connect(port) for _ in range(20)])), [{None}] * 20)


if __name__ == "__main__":
    support.main()
