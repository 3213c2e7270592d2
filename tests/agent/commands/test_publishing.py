"""No connection to a node publishes a message to itself, which Valkey 9.0 and 9.1 garble with many I/O threads."""

import re
import time
from pathlib import Path

import support
from agent_client import AgentTest, Client, take
from cluster_support import ClusterTest
from test_sentinel import Sentinel


def publishers(clients: str) -> list[str]:
    """Returns our lines of CLIENT LIST whose last command has published a message. Sentinels publish, too."""
    return [line for line in clients.splitlines() if re.search(r" name=redlock .* cmd=s?publish ", line)]


def is_closing(ports: set[int]) -> bool:
    """Whether a server on one of these ports has closed a connection, and its client has not yet done the same."""
    sockets = (line.split() for line in Path("/proc/net/tcp").read_text().splitlines()[1:])
    fin_wait = "04", "05"
    return any(int(local.split(":")[1], 16) in ports and state in fin_wait for _, local, _, state, *_ in sockets)


class Notices(AgentTest):
    count = 3

    def assert_heard(self, listener: Client, sender: Client) -> None:
        for text in "abc":
            sender.ask("PUBLISH", "news", text)
        for text in "abc":
            try:
                self.assertEqual(listener.read()[2], text)
            except TimeoutError:
                self.fail(f"{text} has not arrived:\n" + "\n".join(node.command("CLIENT", "LIST") for node in self.cluster.nodes))

    def test_the_publishing_connection_is_not_subscribed(self) -> None:
        self.connect(self.agent()[1]).ask("PUBLISH", "news", "text")
        for node in self.cluster.nodes:
            support.eventually(lambda: " sub=1 " in node.command("CLIENT", "LIST"), "the agent has subscribed")
            (line,) = support.eventually(lambda: publishers(node.command("CLIENT", "LIST")), "the agent has published")
            self.assertIn(" sub=0 ", line)

    def test_messages_wait_for_a_publishing_connection_that_was_closed(self) -> None:
        near, far = self.linked_agents()
        channel = "redlock:line:agents:" + b"lock:".hex()
        for node in self.cluster.nodes:  # until then, CLIENT KILL would close the agents' other connections, too
            support.eventually(lambda: node.command("PUBSUB", "NUMSUB", channel)[1] == 2, "both agents have subscribed")
        listener, sender = self.listener(near, "news"), self.connect(far)
        ports = {node.port for node in self.cluster.nodes}
        for _ in range(3):  # from the second time on, the agent pauses before it connects again
            for node in self.cluster.nodes:
                node.command("CLIENT", "KILL", "TYPE", "normal")
            self.assertEqual(sender.ask("EXISTS", self.name), 0)
            # A message is lost if the agent writes it before it has noticed the end of the connection.
            support.eventually(lambda: not is_closing(ports), "the agents have closed their ends")
            self.assert_heard(listener, sender)


class ThroughASentinel(Notices):
    sentinel: Sentinel

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.sentinel = Sentinel(cls.cluster.directory, {f"m{i}": node for i, node in enumerate(cls.cluster.nodes)})
        cls.addClassCleanup(cls.sentinel.kill)

    def env(self, **changes: str) -> dict[str, str]:
        urls = [f"redis+sentinel://127.0.0.1:{self.sentinel.port}/m{i}" for i in range(self.count)]
        return support.environment(REDLOCK_NODES=",".join(urls), **changes)


class InACluster(ClusterTest, AgentTest):
    has_client_password = True

    def test_messages_arrive_in_order(self) -> None:
        self.new_deployment(*self.tags)
        near, far = self.linked_agents()
        listener, sender = self.listener(near, "news"), self.connect(far)
        for number in range(20):
            sender.ask("PUBLISH", "news", str(number))
        self.assertEqual([int(listener.read()[2]) for _ in range(20)], list(range(20)))
        for tag in self.tags:
            owner = self.redis.owner(tag)
            for line in support.eventually(lambda: publishers(owner.call("CLIENT", "LIST")), "the agents have published"):
                self.assertIn(" ssub=0 ", line)


class HandOvers(AgentTest):
    count = 1

    def hand_over(self, name: str, is_lease: bool, *options: str) -> float:
        """Hands a lock from one client of an agent to another. Returns how long that took."""
        node = self.cluster.nodes[0]
        token = self.holder.ask("REDLOCK.ACQUIRE", name, "25000", *options) if is_lease else take(self.holder, name)
        self.waiter.send("REDLOCK.ACQUIRE", name, "25000", "WAIT", "60000", *options)
        support.eventually(lambda: node.command("EXISTS", f"redlock:line:lock:{name}"), "the waiter is in the queue")
        support.eventually(lambda: len(node.command("PUBSUB", "CHANNELS")) == 2, "the agent has subscribed")
        began = time.monotonic()
        self.assertEqual(self.holder.ask("REDLOCK.RELEASE", name, token) if is_lease else self.holder.ask("DEL", name), 1)
        self.assertEqual(self.waiter.read(), node.command("GET", f"lock:{name}").removeprefix("shared1\n")[:32])
        return time.monotonic() - began

    def test_a_hand_over_within_one_agent_is_part_of_the_reply(self) -> None:
        port = self.agent()[1]
        self.holder, self.waiter = self.connect(port), self.connect(port)
        for kind, (is_lease, options) in enumerate([(False, ""), (True, ""), (True, "PERMITS 1")]):
            # Without the message, the waiter would learn of the lock by its next heartbeat, a second later.
            self.assertLess(min(self.hand_over(f"{kind}-{turn}", is_lease, *options.split()) for turn in range(5)), 0.3, kind)
        self.assertEqual(self.cluster.nodes[0].calls("publish"), 0)


if __name__ == "__main__":
    support.main()
