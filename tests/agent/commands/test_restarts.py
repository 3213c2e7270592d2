"""Most nodes restart and lose nothing. While they settle, extensions and releases fail, but take effect as on one Redis."""

import time
from pathlib import Path

import support
from agent_client import EXTEND, HASH_RELEASE, HASH_TAKE, RELEASE, AgentTest, Client, Refusal, take
from shared.polling import poll

TTL_MS = "4000"
# As in RedLock.net, which acquires the lock again if it is free.
EXTEND_OR_TAKE = """local holder = redis.call('get', KEYS[1])
if not holder then return redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2]) and 1 or 0 end
return holder == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2]) or -1"""


def if_mine(client: Client, name: str, *command: str) -> object:
    """As in StackExchange.Redis, which sends no transaction unless it has read its own value."""
    if client.ask("WATCH", name) != "OK" or client.ask("GET", name) != "me":
        return client.ask("UNWATCH")
    client.ask("MULTI")
    client.ask(*command)
    return client.ask("EXEC")


class Restarts(support.OwnNodesTest, AgentTest):
    count = 3
    options = ("--appendonly", "yes", "--appendfsync", "always")

    def assert_no_quorum(self, reply: object) -> None:
        self.assertTrue(isinstance(reply, Refusal) and reply.text.startswith("NOQUORUM"), reply)

    def assert_released(self, name: str, before: float) -> None:
        """`before` is the lock's expiry. While nodes settle, a release deletes the key only on the majority that answers first."""
        is_gone = poll(lambda: not self.cluster.holder(name), limit=before - time.monotonic())
        self.assertTrue(is_gone and time.monotonic() < before, (name, self.cluster.owners(name)))

    def test_locks_are_kept_and_freed_as_on_one_redis(self) -> None:
        web, rival = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        worker_process, worker_port = self.agent()
        worker = self.connect(worker_port)
        began = time.monotonic()
        for name in ("while-down", "deleted", "script", "watched"):
            self.assertEqual(take(web, name, ttl=30_000), "OK")
        self.assertIsNone(web.ask("EVAL", HASH_TAKE, "1", "hash", "me", "30000"))
        lease = web.ask("REDLOCK.ACQUIRE", "lease", "20000")
        for name in ("extended", "or-taken", "transaction"):
            self.assertEqual(take(web, name, ttl=8000), "OK")
            self.cluster.held_everywhere(name)

        restarting = self.cluster.nodes[:2]
        for node in restarting:
            node.kill()
        time.sleep(0.1)
        self.assert_no_quorum(worker.ask("DEL", "while-down"))
        for node in restarting:
            node.start()
        self.assert_released("while-down", before=began + 30)
        self.assert_no_quorum(worker.ask("DEL", "deleted"))
        self.assert_no_quorum(worker.ask("EVAL", RELEASE, "1", "script", "me"))
        self.assert_no_quorum(worker.ask("EVAL", HASH_RELEASE, "2", "hash", "latch", "me"))
        self.assert_no_quorum(if_mine(worker, "watched", "DEL", "watched"))
        for name in ("deleted", "script", "hash", "watched"):
            self.assert_released(name, before=began + 30)
        worker_process.kill()  # as a sidecar is when its job has ended
        self.assert_no_quorum(rival.ask("REDLOCK.RELEASE", "lease", lease))

        # With max_ttl, this extension reaches only the node that votes.
        self.assert_no_quorum(if_mine(web, "transaction", "PEXPIRE", "transaction", "30000"))

        def extend() -> list[object]:
            return [
                web.ask("EVAL", EXTEND, "1", "extended", "me", TTL_MS),
                web.ask("EVAL", EXTEND_OR_TAKE, "1", "or-taken", "me", TTL_MS),
                if_mine(web, "transaction", "PEXPIRE", "transaction", TTL_MS),
            ]

        for reply in extend():
            self.assert_no_quorum(reply)
        support.eventually(lambda: extend() == [1, 1, [1]], "the extensions succeed again", interval=0.5)
        for name in ("extended", "or-taken", "transaction"):
            self.assertIsNone(take(rival, name, "rival"), name)
        for name in ("while-down", "deleted", "script", "hash", "watched", "lease"):
            support.eventually(lambda: take(rival, name, "rival") == "OK", f"'{name}' is free")

    def test_the_old_server_of_a_migration_follows(self) -> None:
        directory = Path(self.path("old"))
        directory.mkdir()
        old = support.Node(directory)
        self.addCleanup(old.kill)
        giver, other = (self.connect(self.agent("--also", f"redis://127.0.0.1:{old.port}")[1]) for _ in range(2))
        expiry = time.monotonic() + 30
        for name in ("here", "there"):
            self.assertEqual(take(giver, name, ttl=30_000), "OK")
        self.assertEqual(take(giver, "extended", ttl=10_000), "OK")
        for node in self.cluster.nodes:
            node.command("SET", "redlock:settling", "1", "PX", "30000")
        self.assert_no_quorum(giver.ask("DEL", "here"))
        self.assert_no_quorum(other.ask("DEL", "there"))
        self.assert_no_quorum(other.ask("EVAL", EXTEND, "1", "extended", "me", "25000"))
        support.eventually(lambda: old.command("EXISTS", "here", "there") == 0, "the old server has released both locks")
        self.assertLess(time.monotonic(), expiry, "they have merely expired")
        support.eventually(lambda: old.command("PTTL", "extended") > 20_000, "the old server has extended the lock")


if __name__ == "__main__":
    support.main()
