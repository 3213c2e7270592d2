"""Tests the processes that chaos/run, the runner, starts. They end with the run, even if it is stopped. And the runner
does not wait forever for one that prints nothing."""
import asyncio
import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from harness import child, proxy, watcher  # noqa: E402
from shared.polling import poll_async  # noqa: E402
from shared.processes import is_running  # noqa: E402

LIMIT_S = 60


class OutputTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.pids = Path(directory.name) / "pids"
        # The shell starts a second process and waits for it. The tests check that both end.
        self.shell = ["sh", "-c", f"sleep 600 & echo $! $$ > {self.pids}.part; mv {self.pids}.part {self.pids}; wait"]

    async def started(self):
        self.assertTrue(await poll_async(self.pids.exists))
        return [int(word) for word in self.pids.read_text().split()]

    async def test_stopped_run_ends_the_command_that_it_waits_for(self):
        task = asyncio.create_task(child.output(self.shell))
        pids = await self.started()
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        self.assertTrue(await poll_async(lambda: not any(map(is_running, pids))))

    async def test_run_can_be_stopped_while_a_command_starts(self):
        for turns in range(12):
            task = asyncio.create_task(child.output(self.shell))
            for _ in range(turns):
                await asyncio.sleep(0)
            task.cancel()
            done, _ = await asyncio.wait({task}, timeout=LIMIT_S)
            self.assertTrue(done, f"{turns} turns")

    async def test_command_that_takes_too_long_ends_with_its_children(self):
        async def until_it_works(work, _):
            work.close()
            await self.started()
            raise asyncio.TimeoutError
        with mock.patch.object(asyncio, "wait_for", until_it_works), self.assertRaisesRegex(child.Failed, "within 7 s"):
            await child.output(self.shell, timeout=7)
        self.assertTrue(await poll_async(lambda: not any(map(is_running, [int(word) for word in self.pids.read_text().split()]))))

    async def test_output_and_errors_of_a_command(self):
        self.assertEqual(await child.output(["echo", "one"]), "one\n")
        with self.assertRaisesRegex(child.Failed, "failed: why$"):
            await child.output(["sh", "-c", "echo no >&2; echo why >&2; exit 3"])
        with self.assertRaisesRegex(child.Failed, "/nowhere/program cannot be run"):
            await child.output(["/nowhere/program"])


class ProxyTest(unittest.IsolatedAsyncioTestCase):
    async def test_proxy_that_does_not_answer_is_reported_and_ended(self):
        silent = proxy.Proxy("none", "none", 1, 1)
        silent._process = await child.spawn(["sleep", "600"], stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE)
        with mock.patch.object(proxy, "TIMEOUT_S", 0.05):
            with self.assertRaisesRegex(child.Broken, "none did not answer"):
                await silent.tell("counters")
            await silent.end()
        self.assertEqual(silent._process.returncode, -9)


class SweepTest(unittest.TestCase):
    def test_unreadable_notes_are_left_alone(self):
        with tempfile.TemporaryDirectory() as place:
            for number, text in enumerate(("", "{", "[]", "7", "{}", '{"runner": 1}')):
                directory = Path(place) / f"{watcher.PREFIX}{number}"
                directory.mkdir()
                (directory / "orders.jsonl").write_text(f"{text}\n")
            gone = Path(place) / f"{watcher.PREFIX}gone"
            gone.mkdir()
            (gone / "orders.jsonl").write_text(f'{{"runner": {os.getpid()}, "start": 1}}\n{{"remove": "{gone}"}}\n')
            watcher.sweep(Path(place))
            self.assertEqual((gone.exists(), len(os.listdir(place))), (False, 6))


if __name__ == "__main__":
    unittest.main()
