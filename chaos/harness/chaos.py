"""A chaos run: client processes, the workers, take locks while scenarios cause faults on the nodes. Scenarios and
faults use this class to reach the nodes, the workers, the clock, random choices, and the log of events. A run has
several series, each with its own workers and expected result."""
import asyncio
import random
import time
from pathlib import Path

from .events import Events, now_us
from .resp import Redis


class Chaos:
    def __init__(self, deployment, nodes, workers, poller, settings, programs):
        self.deployment, self.nodes, self.workers, self.poller = deployment, nodes, workers, poller
        self.settings = settings
        self.seed = settings.seed
        self.programs = programs
        self.proxy_program = programs["chaos_proxy"]
        self.directory = self.events = None
        self.problems = []
        self.figures = []  # lines that scenarios add to the verdict
        self.faults = 0
        self.grants = None  # returns how many locks the series has granted so far
        self.random = random.Random(self.seed)
        self._clocks = {}
        self._probing_listener = settings.listeners - 1

    now_us = staticmethod(now_us)

    @staticmethod
    def wall_us():
        return time.time_ns() // 1000

    def begin_series(self, directory: Path):
        self.directory = directory
        self.events = Events(directory / "events" / "harness.jsonl")
        self.problems, self.figures, self.faults = [], [], 0

    def use_nodes(self, nodes):
        self.nodes = self.workers.nodes = nodes

    def problem(self, text):
        self.problems.append(text)

    # --- random choices: the same for the same seed, series and scenario --------------------------------------

    def reseed(self, *arguments):
        self.random = random.Random("/".join(map(str, (self.seed, *arguments))))

    def pick(self, count):
        return self.random.sample(self.nodes, count)

    def client(self):
        """Chooses a worker for a fault. It never chooses the first one, so that one worker always runs undisturbed."""
        return self.random.choice(self.workers.running[1:])

    async def sleep(self, seconds):
        """Sleeps for about this long; the seed varies the time."""
        await asyncio.sleep(seconds * self.random.uniform(0.8, 1.2))

    async def last(self):
        """Sleeps for the usual duration of a fault in this run."""
        await self.sleep(self.settings.fault_s)

    async def ready(self, count=None):
        """Waits until `count` nodes can vote, or all nodes if `count` is None. This takes a while after a fault that
        makes nodes settle."""
        count = len(self.nodes) if count is None else count
        timeout = 4 * self.settings.max_ttl_s + 20
        if not await self.poller.wait_ready(count, timeout):
            states = ", ".join(" ".join((n.label, *n.state)) for n in self.nodes if n.state != ("up", "master"))
            self.problem(f"not all nodes could vote again within {timeout:.0f} s: {states}")

    # --- faults of server clocks; they last until true_clocks(), even if the server restarts ------------------

    def clock_of(self, node):
        return self._clocks.get(node.master.name, 0)

    def set_clock(self, node, offset_us):
        self._clocks[node.master.name] = offset_us
        node.master.set_clock(offset_us)

    def true_clocks(self):
        self._clocks.clear()
        for node in self.nodes:
            for server in node.servers:
                server.set_clock(0)

    # --- measurements from a client's side --------------------------------------------------------------------

    async def echo_through(self, node, size=1):
        """Measures a round trip to the node through the proxy before it, in seconds."""
        line = Redis("127.0.0.1", node.proxy.ports[self._probing_listener])
        try:
            await line.call("PING", timeout=10)
            began = time.monotonic()
            await line.call("ECHO", "x" * size, timeout=10)
            return time.monotonic() - began
        finally:
            line.close()

    async def spread_through(self, node):
        times = await asyncio.gather(*(self.echo_through(node) for _ in range(8)))
        return max(times) - min(times)
