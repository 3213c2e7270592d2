"""Messages and signals between two agents, and the messages about lost locks."""

import time

import support
from agent_client import EXTEND, HASH_RELEASE, HASH_TAKE, RELEASE, SIGNAL_RELEASE, AgentTest, Client, take

LOST = "redlock:lost"
NOTICES = "redlock:line:agents:" + b"lock:".hex()


class Messages(AgentTest):
    def assert_each_arrives_once(self, listeners: list[Client], sender: Client) -> None:
        texts = [str(number) for number in range(20)]
        for text in texts:
            sender.ask("PUBLISH", "news", text)
        for listener in listeners:
            self.assertEqual([listener.read() for _ in texts], [["message", "news", text] for text in texts])

    def wait_for_subscribers(self, agents: int) -> None:
        for node in self.cluster.nodes:
            support.eventually(lambda: node.command("PUBSUB", "NUMSUB", NOTICES)[1] == agents, "the agents have subscribed")

    def test_overtaken_message_arrives_and_lost_one_is_skipped(self) -> None:
        listener = self.listener(self.agent()[1], "news")
        self.wait_for_subscribers(1)
        publish = "for i = 2, #ARGV do redis.call('publish', ARGV[1], ARGV[i]) end"
        self.cluster.nodes[0].command("EVAL", publish, 0, NOTICES, *(f"m 7 {number} 4 news{number}" for number in "132356"))
        self.assertEqual([listener.read()[2] for _ in range(4)], list("1235"))

    def test_message_sent_while_the_agent_connects_arrives(self) -> None:
        listener = self.listener(self.agent()[1], "news")
        self.wait_for_subscribers(1)
        for node in self.cluster.nodes:
            node.pause()
            self.addCleanup(node.resume)
        self.connect(self.agent()[1]).ask("PUBLISH", "news", "early")
        for node in self.cluster.nodes:
            node.resume()
        self.assertEqual(listener.read(), ["message", "news", "early"])

    def test_messages_arrive_in_order_also_with_a_dead_node(self) -> None:
        ports = self.linked_agents()
        listeners, sender = [self.listener(port, "news") for port in ports], self.connect(ports[0])
        self.assert_each_arrives_once(listeners, sender)
        self.wait_for_subscribers(2)  # the first node may have been the only link so far
        self.cluster.nodes[0].kill()
        self.addCleanup(self.cluster.nodes[0].start)
        self.assert_each_arrives_once(listeners, sender)

    def test_pattern_and_end_of_a_subscription(self) -> None:
        near, far = self.linked_agents()
        listener, sender = self.listener(near, "gone"), self.connect(far)
        self.assertRegex(listener.ask("PSUBSCRIBE", "j?b").text, "^ERR .*wildcard")
        self.assertEqual(listener.ask("PSUBSCRIBE", "job:*"), ["psubscribe", "job:*", 2])
        self.assertEqual(listener.ask("UNSUBSCRIBE", "gone"), ["unsubscribe", "gone", 1])
        for channel in ("gone", "jobs", "job:1"):
            sender.ask("PUBLISH", channel, "text")
        self.assertEqual(listener.read(), ["pmessage", "job:*", "job:1", "text"])

    def test_lock_is_free_when_its_message_arrives(self) -> None:
        near, far = self.linked_agents()
        listener, waiter, holder = self.listener(near, "released"), self.connect(near), self.connect(far)
        self.assertIn(
            "stores only locks",
            holder.ask("EVAL", "redis.call('publish', 'released', 'no') redis.call('sadd', 'a', 'b')", "0").text,
        )
        self.assertIsNone(holder.ask("EVAL", HASH_TAKE, "1", self.name, "me", "25000"))
        holder.send("EVAL", HASH_RELEASE, "2", self.name, "latch", "me")
        self.assertEqual(listener.read(), ["message", "released", self.name])
        self.assertIsNone(waiter.ask("EVAL", HASH_TAKE, "1", self.name, "you", "25000"))


class Signals(AgentTest):
    def test_one_client_gets_the_signal(self) -> None:
        ports = self.linked_agents()
        holder, waiters = self.connect(ports[0]), [self.connect(port) for port in ports * 2]
        self.assertEqual(take(holder, self.name), "OK")
        for waiter in waiters:
            waiter.send("BLPOP", "once", "0")
        self.assertEqual(holder.ask("EVAL", SIGNAL_RELEASE, "2", self.name, "once", "me"), 1)
        answers = [waiter.read() for waiter in waiters] + [holder.ask("LPOP", "once")]
        self.assertIn([answer for answer in answers if answer], ([["once", "go"]], ["go"]))

    def test_signal_waits_a_short_time_for_a_client(self) -> None:
        one, other = self.two_agents()
        self.assertEqual([take(one, self.name), one.ask("EVAL", SIGNAL_RELEASE, "2", self.name, "later", "me")], ["OK", 1])
        support.eventually(lambda: other.ask("EXISTS", "later"), "the signal is set")
        self.assertLess(other.ask("PTTL", "later"), 5200)
        self.assertEqual([other.ask("LPOP", "later"), one.ask("BLPOP", "later", "0.05")], ["go", None])

    def test_limits_leave_the_lock_alone(self) -> None:
        client = self.connect(self.agent()[1])
        script = "redis.call('del', KEYS[1]) for i = 1, ARGV[1] do redis.call('lpush', 'list' .. i, ARGV[2]) end return 1"
        self.assertEqual(take(client, self.name), "OK")
        for lists, text in (("17", "go"), ("1", "x" * 4097)):
            self.assertIn("at most 16 lists", client.ask("EVAL", script, "1", self.name, lists, text).text)
        self.assertEqual(client.ask("GET", self.name), "me")
        self.assertEqual(client.ask("EVAL", script, "1", self.name, "16", "x" * 4096), 1)

    def test_list_is_no_semaphore(self) -> None:
        client = self.connect(self.agent()[1])
        for arguments in (
            ("LPUSH", self.name, "1"),
            ("EVAL", "redis.call('del', 'a') redis.call('rpush', KEYS[1], 1, 2)", "1", self.name),
        ):
            self.assertIn("For semaphores", client.ask(*arguments).text)
        self.assertIsNone(client.ask("LPOP", self.name))


class Losses(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        near, far = self.linked_agents()
        self.losses, self.holder, self.other = self.listener(near, LOST), self.connect(near), self.connect(far)

    def assert_no_loss_within(self, ttl: int) -> None:
        """The next message is about a lock that ends after this time."""
        self.assertEqual(take(self.holder, f"after-{self.name}", ttl=ttl), "OK")
        self.assertEqual(self.losses.read(), ["message", LOST, f"after-{self.name} me"])

    def test_expiry(self) -> None:
        began = time.monotonic()
        self.assertIsNone(self.holder.ask("EVAL", HASH_TAKE, "1", self.name, "owner", "1000"))
        self.assertEqual(self.losses.read(), ["message", LOST, f"{self.name} owner"])
        self.assertGreater(time.monotonic() - began, 0.8)

    def test_break(self) -> None:
        self.assertEqual(take(self.holder, self.name, ttl=30_000), "OK")
        self.losses.socket.settimeout(15)  # the key would expire after 30 s
        self.start("break", "--yes", self.name)  # it waits for the end of the key
        self.assertEqual(self.losses.read(), ["message", LOST, f"{self.name} me"])

    def test_lock_that_cannot_be_confirmed(self) -> None:
        self.assertEqual(take(self.holder, self.name, ttl=1500), "OK")
        for node in self.cluster.nodes[:3]:
            node.pause()
            self.addCleanup(node.resume)
        self.assertEqual(self.losses.read(), ["message", LOST, f"{self.name} me"])

    def test_message_passes_a_command_that_waits(self) -> None:
        self.holder.send("HELLO", "3")
        self.holder.send("SUBSCRIBE", LOST)
        self.holder.bytes_until(f"{LOST}\r\n:1\r\n".encode())
        self.assertEqual(take(self.holder, self.name, ttl=500), "OK")
        self.holder.send("BLPOP", "never", "5")
        self.assertTrue(self.holder.bytes_until(f"{self.name} me\r\n".encode()).startswith(b">3\r\n"))

    def test_release_is_no_loss(self) -> None:
        self.assertEqual([take(self.holder, self.name), self.holder.ask("EVAL", RELEASE, "1", self.name, "me")], ["OK", 1])
        self.assert_no_loss_within(1500)

    def test_release_through_another_agent_is_reported(self) -> None:
        """The agent cannot tell it from a break."""
        self.assertEqual([take(self.holder, self.name), self.other.ask("EVAL", RELEASE, "1", self.name, "me")], ["OK", 1])
        self.losses.socket.settimeout(15)  # the lock would expire after 25 s
        self.assertEqual(self.losses.read(), ["message", LOST, f"{self.name} me"])

    def test_extension_through_another_agent_is_no_loss(self) -> None:
        self.assertEqual(take(self.holder, self.name, ttl=2000), "OK")
        self.assertEqual(self.other.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
        self.assert_no_loss_within(2500)


if __name__ == "__main__":
    support.main()
