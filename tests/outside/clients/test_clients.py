"""Clients of Redis in several languages, unchanged, lock through `redlock agent`. Each is a program in this directory that reads
orders from standard input, one JSON object a line, and answers each with a line:

    {"do": "lock", "name": N, "ttl": MS, "wait": MS}    tries until it has the lock; result: true, or false
    {"do": "extend", "name": N, "ttl": MS}              result: whether it still had the lock; null: it has no such call
    {"do": "release", "name": N}                        result: whether it still had the lock
    {"do": "release_other", "name": N}                  releases somebody else's lock, which must fail
    {"do": "count", "name": N, "file": F, "times": T, "ttl": MS}     adds 1 to the number in the file, T times
    {"do": "key", "name": N}                            result: the name of the lock in Redis

A ttl of 0 means the library's default. Libraries and agents run with their default settings. installed.py lists the clients.
"""
import json
import re
import subprocess
import sys
import time
import unittest
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import connecting
import support
import table
from client_process import LONG, TTL, Client, Failure
from installed import CLIENTS, MAX_TTL, NPM, NUGET, chosen, environment, install, left_out
from shared import manual
from stage import Stage, log_of

HERE = Path(__file__).resolve().parent
PAGE = "docs/use/agent.md"
AT_ONCE = 20  # clients in a scenario, which mostly waits
BEYOND_MAX_TTL = MAX_TTL + 3  # seconds
MAX_TTL_MS = MAX_TTL * 1000
SLEEP_FOR_THE_PTTL = ("npm-redisson", "replayed-redisson")  # unless a message wakes them


class PageTest(unittest.TestCase):
    def test_tables_are_those_of_the_tests(self) -> None:
        for headings, rows in table.TABLES.items():
            self.assertEqual(manual.table(PAGE, headings[0]), rows, "table.py prints the tables")

    def test_versions_are_those_installed(self) -> None:
        installed = set()
        for name, version in json.loads((HERE / "package.json").read_text(encoding="utf-8"))["dependencies"].items():
            package, _, number = version.removeprefix("npm:").rpartition("@")  # an alias is npm:PACKAGE@NUMBER
            installed.add((package or name, number))
        for project in HERE.glob("*/*.csproj"):
            installed |= set(re.findall(r'PackageReference Include="(\S+)" Version="(\S+)"', project.read_text(encoding="utf-8")))
        for library in CLIENTS.values():
            if library.name and library.source in (NPM, NUGET):
                self.assertIn(tuple(library.name.replace("`", "").split()[:2]), installed)


class ClientsTimed(support.TimedProgramTest):
    """These run alone, since an agent with default settings waits only 50 ms for a node."""

    runnable: list[str]

    @classmethod
    def setUpClass(cls) -> None:
        for kind in filter(left_out, chosen()):
            print(f"{kind} is left out: {left_out(kind)}", file=sys.stderr)
        cls.runnable = [kind for kind in chosen() if not left_out(kind)]
        install()

    def working(self) -> list[str]:
        return [kind for kind in self.runnable if not CLIENTS[kind].instead]

    def play(self, scenario: Callable[[Stage], None], kinds: Sequence[str], at_once: int = AT_ONCE) -> None:
        """Runs the scenario for each of these clients."""
        if not kinds:
            self.skipTest("none of its clients runs here")

        def run(kind: str) -> None:
            with Stage(self, kind) as stage:
                scenario(stage)

        with ThreadPoolExecutor(at_once) as threads:
            for kind, outcome in [(kind, threads.submit(run, kind)) for kind in kinds]:
                with self.subTest(client=kind):
                    outcome.result()

    def test_each_line_of_the_page_connects(self) -> None:
        lines = {language: line.strip("`") for language, line in manual.table(PAGE, "language")}
        del lines["a shell"]  # agent_manual runs it
        self.assertEqual(set(lines), set(connecting.PROGRAMS))
        for language, line in lines.items():
            kind = connecting.PROGRAMS[language][0]
            if kind not in self.runnable:
                continue
            with self.subTest(language=language):
                path = self.path(f"{kind}.sock")
                agent = self.start("agent", "--listen", f"unix:{path}")
                self.assertEqual(support.listening_address(agent), f"unix:{path}")
                self.assertIn("/run/redlock/agent.sock", line)
                command = connecting.command(language, line.replace("/run/redlock/agent.sock", path), Path(self.path(kind)))
                subprocess.run(command, env=support.environment(**environment()), timeout=support.LIMIT, check=True)
                self.cluster.held_everywhere("report")
                for node in self.cluster.nodes:
                    node.command("DEL", "lock:report")
                self.end(agent)

    def test_one_after_the_other(self) -> None:
        """Lock, wait, extend, release what is ours and what is not, and expiry."""

        def scenario(stage: Stage) -> None:
            name, port = stage.name, stage.agent()[1]
            one, other = stage.client(port), stage.client(port)
            self.assertTrue(one.lock(name))
            self.assertFalse(other.lock(name))
            time.sleep(1)
            before = stage.time_left(one)
            extends = one.ask("extend", name, ttl=TTL)
            if extends is not None:
                self.assertTrue(extends)
                self.assertGreater(stage.time_left(one), before)
            self.assertFalse(other.ask("release_other", name))
            other.tell("lock", name, ttl=TTL, wait=LONG)
            self.assertTrue(one.ask("release", name))
            self.assertTrue(other.answer())
            self.assertTrue(other.ask("release", name))
            self.assertTrue(one.lock(name, ttl=1000))
            if extends is None:
                one.end()  # it may extend by itself
            self.assertTrue(other.lock(name, wait=LONG), "the first lock has expired")
            if extends is not None:
                self.assertFalse(one.ask("extend", name, ttl=TTL))

        self.play(scenario, self.working())

    def test_default_ttl_or_max_ttl(self) -> None:
        """A library keeps its default if the agent permits that, and otherwise asks for exactly max_ttl."""

        def scenario(stage: Stage) -> None:
            name, library = stage.name, stage.entry
            seconds, ttl = (library.ttl, 0) if 0 < library.ttl <= MAX_TTL else (MAX_TTL, MAX_TTL_MS)
            one, other = stage.client(), stage.client()
            start = time.monotonic()
            self.assertTrue(one.lock(name, ttl))
            granted = time.monotonic()
            time_left = stage.time_left(other)
            self.assertTrue(seconds - (time.monotonic() - start) - 1 <= time_left <= seconds + 1, f"it lasts {time_left} s")
            self.assertFalse(other.lock(name, ttl))
            time.sleep(max(0, granted + BEYOND_MAX_TTL - time.monotonic()))
            if library.renews:
                self.assertFalse(other.lock(name, ttl), "it is still held")
                other.tell("lock", name, ttl=ttl, wait=LONG)
                time.sleep(0.5)  # some wait for a message, and miss one that comes before they have subscribed
                self.assertTrue(one.ask("release", name))
                self.assertTrue(other.answer())
            else:
                self.assertTrue(other.lock(name, ttl), "it has expired")
            self.assertTrue(other.ask("release", name))

        self.play(scenario, self.working(), at_once=len(CLIENTS))

    def test_ttl_above_max_ttl_is_an_error(self) -> None:
        """An application must not take the refusal for a lock that is held, whether it tries once or waits. If its library
        makes no difference, the agent's log does. phpredis needs no option for this error."""

        def scenario(stage: Stage) -> None:
            name, library = stage.name, stage.entry
            ttl = 0 if library.ttl > MAX_TTL else MAX_TTL_MS + 1000
            agent, port = stage.agent(plain=True)
            client = stage.client(port)
            key = client.ask("key", name)
            for wait in (0, 2000):
                if library.hides_errors:
                    self.assertFalse(client.lock(name, ttl, wait))
                elif wait and stage.kind == "npm-simple":  # its lock() does not catch the error, so Node.js exits
                    self.assertRaisesRegex(EOFError, "status 1", stage.client(port).lock, name, ttl, wait)
                else:
                    self.assertRaisesRegex(Failure, "MAXTTL", client.lock, name, ttl, wait)
            self.assertEqual(stage.command(client, "EXISTS", key), 0)
            self.assertTrue(client.lock(name, MAX_TTL_MS))
            self.assertTrue(client.ask("release", name))
            self.assert_mentions(log_of(agent), "MAXTTL", key[:40])

        self.play(scenario, [kind for kind in self.working() if kind != "dotnet-fusioncache"])

    def test_default_above_a_smaller_max_ttl_is_an_error(self) -> None:
        """FusionCache has no setting for its TTL of 30 s. Its locker throws, but by default the cache goes on without the lock."""

        def scenario(stage: Stage) -> None:
            agent, port = stage.agent("--dev", "--max-ttl", "20s")
            self.assertRaisesRegex(Failure, "MAXTTL", stage.client(port).lock, stage.name, 0)
            self.assert_mentions(log_of(agent), "MAXTTL")

        self.play(scenario, [kind for kind in self.runnable if kind == "dotnet-fusioncache"])

    def test_extension_that_adds_beyond_max_ttl_keeps_the_lock(self) -> None:
        def scenario(stage: Stage) -> None:
            one, other = stage.client(), stage.client()
            self.assertTrue(one.lock(stage.name, MAX_TTL_MS))
            self.assertRaisesRegex(Failure, "MAXTTL", one.ask, "extend", stage.name, ttl=2 * TTL)
            self.assertFalse(other.lock(stage.name))
            self.assertTrue(one.ask("release", stage.name))

        self.play(scenario, [kind for kind in self.runnable if kind in ("dotnet-freeredis", "dotnet-csredis")])

    def test_timed_wait_lasts_until_the_release(self) -> None:
        """node-redisson gives up if no message arrives within the PTTL that its try has returned."""

        def scenario(stage: Stage) -> None:
            one, other = stage.client(), stage.client()
            self.assertTrue(one.lock(stage.name, 2 * TTL))
            other.tell("lock", stage.name, ttl=2 * TTL, wait=10_000)
            time.sleep(3)
            self.assertTrue(one.ask("release", stage.name))
            self.assertTrue(other.answer())

        self.play(scenario, self.working())

    def test_release_without_a_message_wakes_those_that_sleep_for_the_pttl(self) -> None:
        """Neither the CLI nor DEL publishes on these libraries' channel. Both a timed and an unlimited wait must end long
        before the lock would have expired."""

        def hand_over(waiter: Client, name: str, wait: int, release: Callable[[], object]) -> None:
            waiter.tell("lock", name, ttl=TTL, wait=wait)
            time.sleep(2)
            release()
            released = time.monotonic()
            self.assertTrue(waiter.answer())
            self.assertLess(time.monotonic() - released, MAX_TTL / 2)
            self.assertTrue(waiter.ask("release", name))

        def scenario(stage: Stage) -> None:
            name, holder, waiter = stage.name, stage.client(), stage.client()
            for wait in (10_000, LONG):
                token = self.take(name, ttl=f"{MAX_TTL}s")
                hand_over(waiter, name, wait, lambda: self.expect(self.redlock("release", name, token), 0))
                self.assertTrue(holder.lock(name, MAX_TTL_MS))
                hand_over(waiter, name, wait, lambda: self.assertEqual(stage.command(holder, "DEL", name), 1))

        self.play(scenario, [kind for kind in self.runnable if kind in SLEEP_FOR_THE_PTTL])

    def test_exact_counter(self) -> None:
        """Two processes with an agent each, while a node is dead, and when it comes back empty."""
        times, node = 15, self.cluster.nodes[0]
        restarts = self.enterContext(ThreadPoolExecutor(1))  # a node ends with the thread that started it

        def restart() -> None:
            node.kill()
            node.start()

        def scenario(stage: Stage) -> None:
            file = Path(self.path(stage.kind))
            file.write_text("0", encoding="utf-8")
            clients = [stage.client(), stage.client()]
            for client in clients:
                client.tell("count", stage.name, file=str(file), times=times, ttl=TTL)
            restarts.submit(restart).result()
            for client in clients:
                self.assertTrue(client.answer())
            self.assertEqual(file.read_text(encoding="utf-8"), str(2 * times))

        self.play(scenario, self.working())

    def test_killed_agent(self) -> None:
        """Another agent, or the same one started again, knows whose lock it is."""

        def can_lock(client: Client, name: str) -> bool:
            try:
                return client.lock(name)
            except Failure:
                return False

        def scenario(stage: Stage) -> None:
            name = stage.name
            agent, port = stage.agent(port=support.free_port())
            one, other = stage.client(port), stage.client()
            self.assertTrue(one.lock(name, ttl=2 * TTL))
            agent.kill()
            agent.wait()
            self.assertFalse(other.lock(name))
            stage.agent(port=port)
            support.eventually(lambda: can_lock(one, name + "-other"), "it connects again")
            self.assertTrue(one.ask("release", name))
            self.assertTrue(other.lock(name, wait=1000))

        self.play(scenario, self.working())

    def test_alongside_redlock_run(self) -> None:
        def scenario(stage: Stage) -> None:
            name, client = stage.name, stage.client()
            key = client.ask("key", name)
            self.assertTrue(client.lock(name))
            self.expect(self.redlock("run", "--try", key, "--", "true"), 75)
            self.assertTrue(client.ask("release", name))
            token = self.expect(self.redlock("acquire", "--ttl=10s", "--try", key), 0).stdout.strip()
            self.assertFalse(client.lock(name))
            client.tell("lock", name, ttl=TTL, wait=LONG)
            time.sleep(0.1)
            self.expect(self.redlock("release", key, token), 0)
            self.assertTrue(client.answer())

        self.play(scenario, self.working())

    def test_refused_by_name(self) -> None:
        """Two processes take a semaphore, a read lock or the like. The first may pass, since it is the value's only owner."""

        def scenario(stage: Stage) -> None:
            clients = [stage.client(), stage.client()]
            with self.assertRaisesRegex(Failure, re.escape(stage.entry.instead)):
                for client in clients:
                    self.assertTrue(client.lock(stage.name))

        self.play(scenario, [kind for kind in self.runnable if CLIENTS[kind].instead])

    def test_option_shows_errors(self) -> None:
        """Without its option for the agent's address, such a library would read "no majority" as "taken"."""

        def scenario(stage: Stage) -> None:
            client = stage.client()
            self.assertTrue(client.lock(stage.name))
            for node in self.cluster.nodes[:3]:
                node.pause()
                stage.callback(node.resume)
            with self.assertRaisesRegex(Failure, "UNAVAILABLE"):
                client.lock(stage.name + "-other")

        self.play(scenario, [kind for kind in self.working() if CLIENTS[kind].listen], at_once=1)

    def test_mutex_without_a_majority(self) -> None:
        """redis-semaphore does not catch the error of an extension, so Node.js ends before the lock does."""

        def scenario(stage: Stage) -> None:
            client = stage.client()
            self.assertTrue(client.lock(stage.name, ttl=0))
            for node in self.cluster.nodes[:3]:
                node.kill()
            self.assertEqual(client.status(within=stage.entry.ttl), 1)

        self.play(scenario, [kind for kind in self.runnable if kind == "npm-mutex"])


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
