"""Starts and ends the workers, which are the client processes of a chaos run: chaos_worker with the real library. Each
reaches the nodes through its own port (listener) at the proxies before them. In some series, they reach
only agents (agents.py)."""
import asyncio

from .agents import LISTENERS, Agent
from .child import Broken, Program
from .names import HOME, name_of


class Worker(Program):
    def __init__(self, number, listener, argv, directory):
        name = f"w{number}"
        self.events = directory / "events" / f"{name}.jsonl"
        super().__init__(name, listener, [*argv, "--id", name, "--events", self.events], directory)
        self.env = {"REDLOCK_COMMANDS": str(directory / "commands" / f"{name}.jsonl")}

    async def finish(self, timeout):
        """Ends the worker. Returns None, or a text that says what went wrong."""
        if self.code is None:
            self._process.stdin.write(b"finish\n")
            self._process.stdin.close()
        try:
            code = await asyncio.wait_for(self._process.wait(), timeout)
        except asyncio.TimeoutError:
            await self.kill()
            return f"{self.id} did not finish within {timeout:.0f} s"
        return None if code == 0 else f"{self.id} ended with {code} and said: {self.said()}"


class Workers:
    def __init__(self, nodes, registers, programs, settings):
        self.nodes, self._registers, self._programs, self._settings = nodes, registers, programs, settings
        self.other_urls = ""
        self.adapters = {}  # directory of the adapter -> command that starts it
        self.running = []
        self.agents = []
        self.names = None  # the name server, if a series needs one
        self._plan = None
        self._count = 0

    def urls(self, listener):
        return ",".join(n.url(listener) for n in self.nodes)

    async def begin(self, series, directory, events):
        self._plan, self._directory, self._count, self.running = series, directory, 0, []
        self._events = events
        self._sizes = series.workers or self._settings.workers
        if series.names:
            for node in self.nodes:
                self.names.server.set(name_of(node), HOME)
        if series.agents:
            await self._start_agents()
        for listener in range(len(self._sizes)):
            await self._start(listener)
        await asyncio.sleep(0.2)
        self.look()

    async def _start_agents(self) -> None:
        s = self._settings
        (self._directory / "commands").mkdir()
        for listener in LISTENERS:
            old = len(self.agents) < self._plan.old_agents
            argv = [self._programs["redlock_old" if old else "redlock"], "--nodes", self.urls(listener),
                    "--max-ttl", f"{round(s.max_ttl_s * 1000)}ms", "--deployment", "chaos",
                    "--guard-grace", f"{round(s.grace_s * 1000)}ms", *([] if self._plan.guard else ["--no-guard"])]
            self.agents.append(Agent(listener, argv, self._directory))
            await self.agents[-1].start()

    async def end_agents(self) -> None:
        self.look()
        await asyncio.gather(*(agent.kill() for agent in self.agents))
        self.agents = []

    def _servers(self, listener: int) -> str:
        """Returns the URLs that the worker of this listener gets. Of the agents, that with the same listener is the first."""
        if self._plan.names:
            return ",".join(f"redis://{name_of(n)}:{n.proxy.ports[listener]}" for n in self.nodes)
        agents = sorted(self.agents, key=lambda agent: agent.listener != listener)[:self._plan.agents]
        return ",".join(agent.url for agent in agents) or self.other_urls or self.urls(listener)

    def next_number(self) -> int:
        self._count += 1
        return self._count

    async def _start(self, listener):
        number = self.next_number()
        s, plan = self._settings, self._plan
        threads, own_percent = self._sizes[listener]
        ttl_s = s.ttl_s * plan.ttls[listener % len(plan.ttls)]
        hot = bool(plan.cohorts) and listener != plan.single_waiter
        old = plan.old and listener % 2 == 1
        adapter = f"{self.adapters[plan.adapter]} {plan.adapter_options}".strip() if plan.adapter else ""
        if plan.mixed:  # the adapter has this library inside, and so needs the deployment's settings
            adapter = f"{adapter} {round(s.max_ttl_s * 1000)}ms {round(s.grace_s * 1000)}ms chaos" if listener % 2 else ""
        argv = [self._programs["chaos_worker_old" if old else plan.worker], "--nodes", self._servers(listener), "--threads", threads,
                "--names", ",".join(plan.locks or s.names), "--ttl", f"{round(ttl_s * 1000)}ms",
                "--max-ttl", f"{round(s.max_ttl_s * 1000)}ms", "--seed", f"{s.seed * 1000 + number}",
                "--register", f"redis://{self._registers.address}", "--own-percent", own_percent,
                "--deployment", "chaos",
                *([] if plan.slots else ["--grace", f"{round(s.grace_s * 1000)}ms"]),  # a cluster needs the default
                *plan.worker_options, *(["--adapter", adapter] if adapter else [])]
        if hot:  # both APIs must have cohorts, whatever the seed
            argv += [*plan.cohorts, "--api", "async" if listener == len(self._sizes) - 1 else "blocking"]
        worker = Worker(number, listener, list(map(str, (self.names.wrapper if plan.names else []) + argv)), self._directory)
        if plan.old:
            self._events.write("version", w=worker.id, version="old" if old else "new")
        await worker.start()
        self.running.append(worker)

    async def replace(self, worker):
        self.running.remove(worker)
        await self._start(worker.listener)

    def look(self):
        """Raises Broken if a worker or an agent ended before the runner asked it to."""
        for worker in self.running + self.agents:
            if worker.code is not None:
                raise Broken(f"{worker.id} ended with {worker.code} and said: {worker.said()}")

    async def finish(self):
        faults = await asyncio.gather(*(w.finish(self._settings.ttl_s * 5 + 20) for w in self.running))
        self.running = []
        return [f for f in faults if f]
