"""Many connections that wait for one lock, or increment one counter, through two agents."""

import select
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import support
from agent_client import AgentTest, Client, command

WAIT = ("25000", "WAIT", "20000")


class Acquire(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        self.ports = self.linked_agents()

    def wait(self, port: int, name: str) -> Client:
        """Returns once the agent has read the command, which it has when it answers a later one."""
        client = self.connect(port)
        client.send("REDLOCK.ACQUIRE", name, *WAIT)
        self.assertEqual(self.connect(port).ask("PING"), "PONG")
        return client

    def await_queue(self, observer: Client, name: str, length: int) -> None:
        def has_length() -> bool:
            facts = observer.ask("REDLOCK.INSPECT", name)
            return bool(facts[facts.index("waiting") + 1] == length)

        support.eventually(has_length, "the waiter is in the nodes' queue")

    def neighbor_is_next(self, name: str, is_late: bool = False, hold: float = 0) -> bool:
        """Whether a lock goes to a waiter of its holder's agent, although one of another agent arrived earlier."""
        near, far = self.ports
        opener = self.connect(far)
        token = opener.ask("REDLOCK.ACQUIRE", name, *WAIT)
        holder = self.wait(near, name)
        self.await_queue(opener, name, 1)
        stranger = self.wait(far, name)
        self.await_queue(opener, name, 2)
        neighbor = None if is_late else self.wait(near, name)
        opener.send("REDLOCK.RELEASE", name, token)
        token = holder.read()
        neighbor = neighbor or self.wait(near, name)
        time.sleep(hold)
        self.assertEqual(holder.ask("REDLOCK.RELEASE", name, token), 1)
        ready = select.select([neighbor.socket, stranger.socket], [], [], 20)[0]
        winner, loser = (neighbor, stranger) if ready == [neighbor.socket] else (stranger, neighbor)
        self.assertEqual(winner.ask("REDLOCK.RELEASE", name, winner.read()), 1)
        self.assertIsInstance(loser.read(), str)
        return winner is neighbor

    def test_a_waiter_of_the_same_agent_is_next(self) -> None:
        # A busy machine may need longer than a cohort lasts.
        self.assertTrue(any(self.neighbor_is_next(f"{self.name}-{attempt}") for attempt in range(20)))

    def test_strict_order_lets_nobody_overtake(self) -> None:
        self.ports = self.agent("--strict-order")[1], self.ports[1]
        self.assertFalse(any(self.neighbor_is_next(f"{self.name}-{attempt}") for attempt in range(10)))

    def test_a_latecomer_waits_for_the_other_agent(self) -> None:
        self.assertFalse(self.neighbor_is_next(self.name, is_late=True))

    def test_a_long_critical_section_ends_the_cohort(self) -> None:
        self.assertFalse(self.neighbor_is_next(self.name, hold=0.05))

    def test_each_holder_has_its_own_token(self) -> None:
        holders: list[Any] = []

        def take_turns(number: int) -> None:
            own, other = self.connect(self.ports[number % 2]), self.connect(self.ports[1 - number % 2])
            for turn in range(10):
                token, fence = own.ask("REDLOCK.ACQUIRE", self.name, *WAIT, "FENCE")
                holders.append((token, fence))
                if turn % 3 == 2:
                    self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, holders[-2][0]), 0)
                    self.assertEqual(other.ask("GET", self.name), token)
                self.assertEqual(holders[-1][0], token)
                self.assertEqual((other if turn == 5 else own).ask("REDLOCK.RELEASE", self.name, token), 1)

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(take_turns, range(8)))
        tokens, fences = zip(*holders)
        self.assertEqual(len(set(tokens)), 80)
        self.assertEqual(list(fences), sorted(set(fences)))


class Increment(AgentTest):
    def test_concurrent_increments_get_different_numbers_from_few_grants(self) -> None:
        clients = self.two_agents()
        floor = max(client.ask("INCR", self.name) for client in clients)
        before = self.scripts_run()
        for _ in range(5):
            for client in clients:
                client.socket.sendall(command("INCR", self.name) * 50)
            one, other = ([client.read() for _ in range(50)] for client in clients)
            self.assertEqual([one, other, len({*one, *other})], [sorted(one), sorted(other), 100])
            self.assertGreater(min(one + other), floor)
            floor = max(one + other)
        self.assertLess(self.scripts_run() - before, 500, "an INCR with a lease of its own needs three")
        self.assert_mentions(clients[0].ask("GET", self.name).text, self.name, "INCR")

    def scripts_run(self) -> int:
        statistics = self.cluster.nodes[0].command("INFO", "commandstats")
        return int(statistics.split("cmdstat_evalsha:calls=")[1].split(",")[0])


if __name__ == "__main__":
    support.main()
