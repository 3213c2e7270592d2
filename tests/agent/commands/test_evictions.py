"""An eviction that CONFIG RESETSTAT hides at once must not fool a client that has just verified the node."""


import support
from agent_client import AgentTest
from managed_services import CACHE
from shared.resp import Client


class HiddenEviction(support.OwnNodesTest, AgentTest):
    count = 1
    options = CACHE

    def setUp(self) -> None:
        super().setUp()
        (self.node,) = self.cluster.nodes
        self.take("job")

    def active_client(self) -> Client:
        port = self.agent()[1]
        client = self.connect(port)
        self.assertIsInstance(client.ask("REDLOCK.ACQUIRE", f"own-{port}", "10000", "WAIT", "10000"), str)
        return client

    def lose_the_lock(self) -> None:
        """Leaves the same state as the eviction of this one key, followed by a reset."""
        server = self.connect(self.node.port)
        for command in ("MULTI", "DEL lock:job", "CONFIG RESETSTAT"):
            server.ask(*command.split())
        self.assertEqual(server.ask("EXEC"), [1, "OK"])

    def test_a_vote_does_not_count(self) -> None:
        client = self.active_client()
        self.lose_the_lock()
        self.assertNotIsInstance(client.ask("REDLOCK.ACQUIRE", "job", "10000"), str)

    def test_a_hand_over_does_not_count(self) -> None:
        """The waiter is `run`, because an agent would notice the loss in the round that writes its record."""
        token = self.take("passed")
        waiter = self.start("run", "--wait", "3s", "passed", "--", "echo", "started")
        server = self.connect(self.node.port)
        support.eventually(lambda: str(server.ask("GET", "redlock:line:lock:passed")).endswith(" 1\n"), "the waiter subscribes")
        self.lose_the_lock()
        self.expect(self.redlock("--no-guard", "release", "passed", token), 0)
        self.assertEqual(waiter.communicate(timeout=support.LIMIT)[0], "")
        self.assertIn(waiter.returncode, (69, 75))


if __name__ == "__main__":
    support.main()
