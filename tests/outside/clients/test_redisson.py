"""The commands of Redisson's RLock, replayed through two agents while nodes and agents fail."""
import statistics
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

import support
from client_process import DEBIAN_PYTHON, LONG, Client
from shared.timed import TimedTest

HERE = Path(__file__).resolve().parent
WATCHED = 0  # as a ttl: no lease time, so the watchdog renews the lock
LEASE = 30  # seconds that such a lock lasts without a renewal


class TwoAgents(support.OwnNodesTest):
    """Each test has its own nodes, since a node that restarts empty does not count for a while."""

    def setUp(self) -> None:
        super().setUp()
        self.ports = [support.free_port(), support.free_port()]
        self.agents = [self.agent(number) for number in range(2)]

    def agent(self, number: int) -> subprocess.Popen[str]:
        log = Path(self.path(f"agent-{number}.log"))
        with log.open("w", encoding="utf-8") as file:
            process = self.start("agent", "--listen", f"127.0.0.1:{self.ports[number]}", stderr=file)
        support.eventually(lambda: "can connect" in log.read_text(encoding="utf-8"), "the agent listens")
        return process

    def kill_agent(self, number: int) -> None:
        self.agents[number].kill()
        self.agents[number].wait()

    def client(self, agent: int) -> Client:
        return Client(self, [DEBIAN_PYTHON, str(HERE / "replayed_redisson.py")], self.ports[agent], support.environment())


class CounterTest(TwoAgents):
    patient = False  # the agents have their defaults; the workers go on after an error

    def test_ten_processes_count_exactly(self) -> None:
        file, until = Path(self.path("counter")), Path(self.path("until"))
        file.write_text("0", encoding="utf-8")

        def counter() -> int:
            return int(file.read_text(encoding="utf-8"))

        def goes_on(when: str) -> None:
            goal = counter() + 40
            support.eventually(lambda: counter() >= goal, f"the workers count {when}", 3 * LEASE)

        workers = [self.client(number % 2) for number in range(10)]
        for worker in workers:
            self.assertEqual(worker.ask("holds", self.name), 0)  # it has started
        for worker in workers:
            worker.tell("work", self.name, file=str(file), until=str(until))
        emptied, paused = self.cluster.nodes[:2]
        goes_on("without faults")
        emptied.kill()
        goes_on("while a node is dead")
        emptied.start()
        goes_on("after it has restarted empty")
        paused.pause()
        goes_on("while another node hangs")
        paused.resume()
        goes_on("after that node has woken")
        for number in range(2):
            self.kill_agent(number)
            self.agents[number] = self.agent(number)
            goes_on(f"after agent {number} was killed")
        until.touch()
        results = [worker.answer() for worker in workers]
        errors = Counter(error[:60] for result in results for error in result["errors"])
        print(f"\ncounted to {counter()}; errors: {dict(errors)}", file=sys.stderr)
        self.assertEqual([wrong for result in results for wrong in result["wrong"]], [])
        self.assertEqual(counter(), sum(result["added"] for result in results))


class LockTest(TwoAgents):
    def test_reentrancy(self) -> None:
        """The nodes keep the count, so it survives the agent, and the loss of two nodes."""
        one, other = self.client(0), self.client(1)
        for holds in (1, 2, 3):
            self.assertTrue(one.lock(self.name, WATCHED))
            self.assertEqual(one.ask("holds", self.name), holds)
        self.cluster.held_everywhere(self.name)
        self.cluster.nodes[0].kill()
        self.cluster.nodes[0].start()
        self.kill_agent(0)
        self.agent(0)
        self.cluster.nodes[1].pause()
        for holds in (3, 2, 1):
            self.assertEqual(one.ask("holds", self.name), holds)
            self.assertEqual(other.ask("holds", self.name), 0)
            self.assertFalse(other.lock(self.name, WATCHED))
            self.assertFalse(other.ask("release", self.name))
            self.assertTrue(other.ask("is_locked", self.name))
            self.assertTrue(one.ask("release", self.name))
        self.assertFalse(other.ask("is_locked", self.name))
        self.assertFalse(one.ask("release", self.name))
        self.assertTrue(other.lock(self.name, WATCHED))

    def test_watchdog(self) -> None:
        """One script renews two locks, and finds two others lost. The two outlast a lock whose holder has died."""
        holder, dead, other = self.client(0), self.client(0), self.client(1)
        names, orphan = [f"{self.name}-1", f"{self.name}-2"], f"{self.name}-orphan"
        for name in names:
            self.assertTrue(holder.lock(name, WATCHED))
            self.cluster.held_everywhere(name)
        freed, stolen = f"{self.name}-freed", f"{self.name}-stolen"
        for name in (freed, stolen):
            self.assertTrue(holder.lock(name, WATCHED))
            self.assertTrue(other.ask("force", name))
        self.assertTrue(other.lock(stolen, WATCHED))
        time.sleep(2)  # so that the first two would clearly end first
        taken = time.monotonic()
        self.assertTrue(dead.lock(orphan, WATCHED))
        self.cluster.held_everywhere(orphan)
        dead.end()
        self.cluster.nodes[0].kill()
        self.cluster.nodes[0].start()
        self.kill_agent(0)
        self.agent(0)
        self.cluster.nodes[1].pause()
        self.assertTrue(other.lock(orphan, WATCHED, wait=LONG))
        self.assertGreaterEqual(time.monotonic() - taken, LEASE)
        for name in names:
            self.assertFalse(other.lock(name, WATCHED))
            self.assertTrue(holder.ask("release", name))
            self.assertTrue(other.lock(name, WATCHED))
        self.assertFalse(other.ask("is_locked", freed))
        self.assertEqual(other.ask("holds", stolen), 1)

    def test_lease_time(self) -> None:
        """No message tells of the end. The waiter tries again after the time that its last try has answered."""
        one, other = self.client(0), self.client(1)
        taken = time.monotonic()
        self.assertTrue(one.lock(self.name, ttl=2000))
        self.assertTrue(other.lock(self.name, WATCHED, wait=LEASE * 500))
        self.assertGreaterEqual(time.monotonic() - taken, 2)
        self.assertFalse(one.ask("release", self.name))
        self.assertEqual(other.ask("holds", self.name), 1)

    def test_force_unlock(self) -> None:
        holder, waiter, operator = self.client(0), self.client(0), self.client(1)
        self.assertFalse(operator.ask("force", self.name))
        self.assertTrue(holder.lock(self.name, WATCHED))
        self.assertEqual(waiter.ask("await", self.name), "waits")
        self.assertTrue(operator.ask("force", self.name))
        self.assertTrue(waiter.answer()[2], "a message wakes it")
        self.assertFalse(holder.ask("release", self.name))


class WakeUpTimed(TimedTest, TwoAgents):
    def test_waiter_wakes_within_50_ms(self) -> None:
        """The lock goes back and forth between the agents. A stall of the machine delays some hand-overs, but not the median."""
        holder, waiter = self.client(0), self.client(1)
        self.assertTrue(holder.lock(self.name, WATCHED))

        def measure(when: str) -> None:
            nonlocal holder, waiter
            woke, had = [], []
            for _ in range(40):
                self.assertEqual(waiter.ask("await", self.name), "waits")
                released = holder.ask("hand_over", self.name)
                times = waiter.answer()
                woke.append((times[0] - released) * 1000)
                had.append((times[1] - released) * 1000)
                self.assertTrue(times[2], f"{when}: a message wakes it")
                holder, waiter = waiter, holder
            for what, values in (("wakes", woke), ("has the lock", had)):
                figures = f"median {statistics.median(values):.1f} ms, worst {max(values):.1f} ms"
                print(f"\n{when}, the waiter {what}: {figures}", end="", file=sys.stderr)
            self.assertLess(statistics.median(woke), 50, when)

        measure("without faults")
        self.cluster.nodes[0].kill()
        self.cluster.nodes[0].start()
        measure("after a node has restarted empty")
        self.kill_agent(1)
        self.agent(1)
        measure("after an agent was killed")
        self.cluster.nodes[1].pause()
        measure("while another node hangs")


if __name__ == "__main__":
    support.main()
