"""Runs one series: sets up its nodes and clients, injects its scenarios, and has the history judged."""
import asyncio
import json
from pathlib import Path
from typing import Any

from .child import Broken, output, spawn
from .cluster.gaps import check_gaps
from .cluster.slots import start_slots, stop_slots
from .cohorts import check_cohorts
from .flood import FLOOD_PAUSE_S, THROTTLE, check_load, wait_until_delivered
from .nodes.database_pair import start_database
from .overload import PAUSE_S, check_overload
from .scenarios import CONTROLS, LONG_ONLY
from .series import EVERY_SCENARIO, Series
from .side_by_side import checks, complaints, judged, read_history, table
from .sites.addressed import AddressedNode
from .sites.node import ReplicatedNode
from .terminal import Terminal


class Runner:
    def __init__(self, c: Any, programs: dict[str, Path], terminal: Terminal, out: Path, databases: dict[str, Any], place: Path):
        self.c, self.programs, self.terminal, self.out = c, programs, terminal, out
        self.place = place  # the directory for the files of servers
        self.databases = databases  # series -> its database, which has not started yet

    async def run(self, series: Series, only: list[str], until_us: int) -> dict[str, Any]:
        """Runs one series. Returns its verdict, with the problems that the harness found."""
        c, directory = self.c, self.out / "series" / series.id
        directory.mkdir(parents=True)
        c.begin_series(directory)
        c.grants = lambda: self.terminal.count(directory)
        c.reseed(series.id, "workers")
        c.settings.max_ttl_s, c.settings.grace_s = series.max_ttl_s, series.grace_s
        nodes = c.nodes
        c.use_nodes(nodes[: series.nodes])
        if series.database:
            c.use_nodes([await start_database(series.database, self.databases[series.id], self.programs, c.settings)])
        if series.slots:
            c.use_nodes(
                await start_slots(series.slots, series.shards, not series.guard, series.cluster_timeout_s, c.settings, self.place)
            )
        if series.layout and series.layout.by_address:
            c.use_nodes([await AddressedNode(series.layout, c.settings, self.place, c.proxy_program).start()])
        elif series.layout:
            c.use_nodes([await ReplicatedNode(series.layout, c.settings, self.place).start()])
        used = c.nodes
        await self.fresh(series)
        c.poller.begin(c.events, series.guard, c.nodes)
        await c.workers.begin(series, directory, c.events)
        try:
            await c.ready()
            await self.wait_grants(directory)
            await self.pause(series, c.settings.before_s)
            await self.scenarios(series, only, until_us, directory)
        finally:
            c.use_nodes(nodes)
            ended = await c.workers.finish()
            for fault in ended:
                c.problem(fault)
        if series.load == "flood":
            await wait_until_delivered(used, len(series.workers))
        await asyncio.sleep(c.settings.max_ttl_s * (2 if series.agents else 1.1))  # an agent's keys may expire late
        await self.look_for_keys(used)
        await c.workers.end_agents()
        await c.poller.stop()
        if series.database or series.layout:
            await used[0].end()
        if series.slots:
            stop_slots(used)
        await c.sentinels.stop()
        c.events.close()
        verdict = await self.judge(series, directory)
        if series.cohorts:
            waiter = None if series.single_waiter is None else f"w{series.single_waiter + 1}"
            verdict |= check_cohorts(directory, verdict, waiter)
        elif series.load:
            verdict |= check_load(directory, verdict, series.load)
        elif series.old:
            history = read_history(directory)
            checked = checks(history, verdict) if series.alike else judged(verdict)
            verdict["missed"] = [f"{check.title}: {check.seen}" for check in checked if not check.holds]
            verdict["table"] = table(history, checked) + complaints(directory)
        if series.overload:
            verdict |= check_overload(directory, verdict, series.overload == "collapse")
        if "--redeliver-percent" in series.worker_options:
            verdict["missed"] = [] if verdict["fails"].get("lost") else ["no second adopter was refused"]
        if series.gapless:
            verdict |= check_gaps(directory)
        verdict["table"] = verdict.get("table", []) + c.figures
        return verdict

    async def pause(self, series: Series, usual_s: float) -> None:
        """Lets the workers run without a fault. Healing a fault also ends the throttle of a flood."""
        if series.load == "flood":
            for node in self.c.nodes:
                await node.tell(THROTTLE)
            usual_s = FLOOD_PAUSE_S
        await asyncio.sleep(PAUSE_S if series.overload else usual_s)

    def names(self, series: Series, only: list[str]) -> list[str]:
        if only:
            return [n for n in series.scenarios if n in only]
        every = self.c.settings.long or series.id not in ("guarded", "cohorts")
        return [n for n in series.scenarios if every or n not in LONG_ONLY]

    async def wait_grants(self, directory: Path) -> None:
        for _ in range(300):
            self.c.workers.look()
            if self.terminal.count(directory):
                return
            await asyncio.sleep(0.1)
        said = self.c.workers.running[0].said()
        raise Broken(f"the workers got no lock within 30 s though nothing is wrong yet; the first one said: {said}")

    async def scenarios(self, series: Series, only: list[str], until_us: int, directory: Path) -> None:
        c = self.c
        names = self.names(series, only)
        turn = 0
        if series.old:
            until_us = c.now_us() + round(c.settings.old_s * 1e6)
        while turn < series.rounds or (until_us and c.now_us() < until_us and names):
            c.reseed("order", turn)
            for name in c.random.sample(names, len(names)):
                if until_us and turn >= series.rounds and c.now_us() >= until_us:
                    break
                title, body = {**EVERY_SCENARIO, **CONTROLS}[name]
                c.reseed(name, turn)
                before = len(c.problems)
                self.terminal.begin(series, name, directory)
                c.events.write("scenario", scenario=name, title=title, what="begin")
                await body(c)
                await c.ready()
                c.events.write("scenario", scenario=name, title=title, what="end")
                await self.pause(series, c.settings.after_s)
                c.workers.look()
                self.terminal.end(c.problems[before:])
            turn += 1
            # This series has an unsafe client on purpose. It can end as soon as chaos_judge has found two holders at
            # once.
            if series.expect == "overlaps" and (await self.judge(series, directory, "--so-far"))["overlaps"]:
                return

    async def fresh(self, series: Series) -> None:
        """Resets every node to a new one. In a guarded deployment, marks the nodes ready, as an operator would."""
        c = self.c
        c.true_clocks()
        for node in c.nodes:
            await node.make_new()
            delay = (0, 0) if series.near else (c.settings.usual_delay_us, c.settings.usual_jitter_us)
            await node.tell(f"usual {delay[0]} {delay[1]}")
            if series.needs_replica:
                await node.require_replica()
        c.workers.other_urls = ""
        if series.sentinels:
            await c.sentinels.start(c.nodes)
            c.workers.other_urls = c.sentinels.urls(c.nodes)
        if series.guard:
            await output(
                [
                    self.programs["redlock"],
                    "--nodes",
                    c.workers.urls(0),
                    "--max-ttl",
                    f"{round(c.settings.max_ttl_s * 1000)}ms",
                    "--deployment",
                    "chaos",
                    "init",
                    "--force",
                    "--yes",
                ]
            )

    async def look_for_keys(self, nodes: list[Any]) -> None:
        """Checks that no lock is left after all workers have finished and a ttl has passed."""
        left = []
        for node in nodes:
            left += [f"{key} on {node.label}" for key in await node.keys()]
        self.c.events.write("keys", left=left)

    async def judge(self, series: Series, directory: Path, *options: str) -> dict[str, Any]:
        process = await spawn(
            [self.programs["chaos_judge"], directory, "--expect", series.expect, *options],
            stdout=asyncio.subprocess.PIPE,
            stderr=asyncio.subprocess.PIPE,
        )
        _, said = await process.communicate()
        try:
            verdict: dict[str, Any] = json.loads((directory / "verdict.json").read_text(encoding="utf-8"))
        except (OSError, ValueError):
            last = said.decode(errors="replace").strip().splitlines()[-1:] or ["nothing"]
            raise Broken(f"chaos_judge gave no verdict of {series.id}; it said: {last[0]}") from None
        # chaos_judge can only report that the proof of a fault is missing. This program also knows why the fault took
        # no effect. So if it has noted problems itself, they replace those of chaos_judge.
        verdict["problems"] = self.c.problems or verdict.get("problems", [])
        verdict["harness_faults"] = self.c.faults
        return verdict
