"""start-node.sh brings real servers back after a power loss or a change of image, and never loses a stored key."""

import functools
import itertools
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import redis
from containers import PROGRAM, ROOT, eventually, run, skip
from shared.processes import Process
from shipped_node import STORE, ShippedNode, succeeds

REDIS, VALKEY, NEWEST_REDIS, NEWEST_VALKEY = "redis-7.4", "valkey-8.0", "redis-next", "valkey-next"
SERVERS = (REDIS, VALKEY, NEWEST_REDIS, NEWEST_VALKEY)
UNFINISHED = b"*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$11\r\nlock:in-log\r\n*1\r\n$4\r\nEX"


def resp(*arguments: bytes) -> bytes:
    return b"*%d\r\n" % len(arguments) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in arguments)


MULTI, EXEC = resp(b"MULTI"), resp(b"EXEC")
DELETION = resp(b"DEL", b"lock:held")
# Its arguments look like the ends of lines, commands and transactions.
TRICKY = resp(b"MSET", b"EXEC", b"", b"MULTI", b"\0\xff\n\r\n" + EXEC + MULTI)
TRANSACTION = MULTI + DELETION + b"#TS:1\r\n" + TRICKY + EXEC


@functools.cache
def path_with(server: str) -> str:
    return run(ROOT / "scripts/servers", "--path", server).strip() + os.pathsep + os.environ["PATH"]


class Node(ShippedNode):
    """The data is on a small volume of its own."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self.server = REDIS
        run("mount", "-t", "tmpfs", "-o", "size=8m", "data", self.data)

    def server_line(self) -> list[object]:
        return ["env", f"PATH={path_with(self.server)}", *super().server_line(), "--auto-aof-rewrite-min-size", "1mb"]

    def file(self, suffix: str) -> Path:
        (found,) = self.data.glob(f"appendonlydir/*{suffix}")
        return found

    def contents(self, directory: str = "appendonlydir") -> list[bytes]:
        return [file.read_bytes() for file in sorted(self.data.glob(f"{directory}/*"))]

    def write_snapshot(self) -> None:
        """No user may run BGREWRITEAOF, so this makes the log grow instead."""
        old = [self.file(".rdb"), self.file(".aof")]
        self.client.set("redlock:filler", "x" * 2**20, px=1)
        eventually(lambda: not any(file.exists() for file in old), "the log is rewritten")

    def tear_log(self, tail: bytes) -> bytes:
        with self.file(".aof").open("ab") as log:
            log.write(tail)
        return self.file(".aof").read_bytes()


class OneNode(unittest.TestCase):
    def setUp(self) -> None:
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def node(self, name: str) -> Node:
        node = Node(self.top / name)
        self.addCleanup(run, "umount", "--lazy", node.data)
        self.addCleanup(node.kill)
        return node

    def restart(self, node: Node) -> None:
        node.kill()
        self.assertTrue(node.starts(), node.log.read_text())

    def test_a_tear_at_any_byte_removes_exactly_the_unfinished_write(self) -> None:
        node = self.node("node")
        (self.top / "redis-server").symlink_to("/bin/true")
        log = node.data / "appendonlydir/log"
        log.parent.mkdir()
        log.with_name("appendonly.aof.manifest").write_text("file log seq 1 type i\n")
        for before, write in ((TRANSACTION + TRICKY, TRANSACTION), (TRANSACTION, TRICKY), (b"", MULTI + DELETION + EXEC)):
            for length, zeros in itertools.product(range(len(write) + 1), (0, 100)):
                log.write_bytes(before + write[:length] + bytes(zeros))
                run("env", f"PATH={self.top}:{os.environ['PATH']}", "sh", node.etc / "start-node.sh")
                self.assertEqual(log.read_bytes(), before + write * (length == len(write)), (write[:length], zeros))
                shutil.rmtree(node.data / "unreadable", ignore_errors=True)

    def test_a_torn_transaction_has_no_effect_after_the_second_restart(self) -> None:
        between = len(MULTI + DELETION)
        tails = [TRANSACTION[:length] for length in (between, between + 11, TRANSACTION.index(EXEC) + len(EXEC), -1)]
        tails += [tails[0] + bytes(100), tails[2] + bytes(100), tails[0] + resp(b"SET", b"large", b"x" * 10_000)[:-100]]
        for server in SERVERS:
            node = self.node(server)
            node.server = server
            self.restart(node)
            node.client.set("lock:held", "first")
            for number, tail in enumerate(tails):
                with self.subTest(server=server, tail=tail[:200]):
                    node.kill()
                    node.tear_log(tail)
                    self.restart(node)
                    node.client.eval("redis.call('SET', 'lock:a', ARGV[1]) redis.call('SET', 'lock:b', ARGV[1])", 0, number)
                    self.restart(node)
                    self.assertEqual(node.client.mget("lock:held", "lock:b"), [b"first", b"%d" % number])

    def test_the_server_does_not_cut_a_transaction_that_the_script_could_not_remove(self) -> None:
        node = self.node("node")
        self.restart(node)
        node.kill()
        torn = node.tear_log(UNFINISHED)
        (node.data / "unreadable").touch()  # leaves no place for the original
        self.assertFalse(node.starts())
        self.assertEqual(node.file(".aof").read_bytes(), torn)

    def test_transactions_are_replayed_with_the_settings_volume_of_compose_0_3(self) -> None:
        """The file was recorded from the `setup` service of that version's compose.yaml, with the password `secret`."""
        node = self.node("node")
        recorded = Path(__file__).with_name("compose-0.3.0-redis.conf").read_text(encoding="ascii")
        (node.etc / "redis.conf").write_text(recorded.replace("dir /data", f"dir {node.data}"))
        self.restart(node)
        node.kill()
        node.tear_log(MULTI + resp(b"SET", b"lock:held", b"first") + EXEC)
        self.restart(node)
        self.assertEqual(node.client.get("lock:held"), b"first")


class Recovery(unittest.TestCase):
    """Each fault hits all five nodes. The keys are written directly, since no lock would outlast the quarantine."""

    def setUp(self) -> None:
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.nodes = [Node(top / str(number)) for number in range(5)]
        for node in self.nodes:
            self.addCleanup(run, "umount", "--lazy", node.data)
        urls, socket = ",".join(f"redis://locker:secret@127.0.0.1:{node.port}" for node in self.nodes), top / "agent.sock"
        settings = {"REDLOCK_NODES": urls, "REDLOCK_MAX_TTL": "2s"}  # each test settles several times
        self.agent = Process([PROGRAM, "agent", "--listen", f"unix:{socket}"], top / "agent.log", settings)
        self.client = redis.Redis(unix_socket_path=str(socket))
        self.addCleanup(self.power_off)
        self.stored: list[str] = []
        self.power_on()
        self.store("in-snapshot")
        for node in self.nodes:
            node.write_snapshot()
        self.store("in-log")
        self.power_off()

    def store(self, name: str) -> None:
        for node in self.nodes:
            node.client.eval(STORE, 1, f"lock:{name}")
        self.stored.append(f"lock:{name}")

    def power_off(self) -> None:
        for process in (self.agent, *self.nodes):
            process.kill()

    def power_on(self) -> None:
        """Waits until locks are granted again, and checks that every node still has the stored keys."""
        for node in self.nodes:
            self.assertTrue(node.starts(), node.log.read_text())
        self.agent.start()
        eventually(lambda: succeeds(self.client, "SET", "free", "me", "NX", "PX", "1000"), "the nodes have settled")
        for node, key in itertools.product(self.nodes, self.stored):
            self.assertEqual(node.client.get(key), b"first", key)

    def assert_repaired(self, originals: list[bytes]) -> None:
        for node, original in zip(self.nodes, originals, strict=True):
            self.assertIn("WARNING: repaired", node.log.read_text())
            self.assertTrue(original in node.contents("unreadable"))

    def assert_down_with_all_data(self) -> None:
        for node in self.nodes:
            before = node.contents()
            self.assertFalse(node.starts(), node.log.read_text())
            self.assertTrue(node.contents() == before, node.log.read_text())

    def test_a_torn_log_is_repaired(self) -> None:
        tails = (bytes(200), bytes(100_000), UNFINISHED + bytes(4), UNFINISHED + b"EC\r" + bytes(99), b"stale\n\xff\0data\r")
        originals = [node.tear_log(tail) for node, tail in zip(self.nodes, tails, strict=True)]
        self.power_on()
        self.assert_repaired(originals)
        self.store("after-repair")
        self.power_off()
        self.power_on()

    def test_locks_move_between_redis_and_valkey(self) -> None:
        for step, server in enumerate((VALKEY, NEWEST_REDIS, NEWEST_VALKEY, REDIS)):
            originals = [node.file(".rdb").read_bytes() for node in self.nodes]
            for node in self.nodes:
                node.server = server
            self.power_on()
            if server != NEWEST_REDIS:  # it reads the format of Valkey 8
                self.assert_repaired(originals)
            for node in self.nodes:
                node.write_snapshot()
            self.store(f"step-{step}")
            self.power_off()

    def test_damage_that_may_hide_a_lock_keeps_the_nodes_down(self) -> None:
        hole, overwritten, flipped, zeroed, missing = self.nodes
        hole.file(".aof").write_bytes(bytes(100) + hole.file(".aof").read_bytes()[100:])
        overwritten.file(".aof").write_bytes(b"x" * 10_000)
        flipped.file(".rdb").write_bytes(flipped.file(".rdb").read_bytes().replace(b"lock:in-", b"lock:on-"))
        zeroed.file(".rdb").write_bytes(bytes(500))
        missing.file(".aof").unlink()
        self.assert_down_with_all_data()

    def test_a_zeroed_log_or_a_lost_manifest_keeps_the_nodes_down(self) -> None:
        self.nodes[0].file(".aof").write_bytes(bytes(10_000))
        self.nodes[1].tear_log(bytes(2**21))
        self.nodes[2].file(".aof").write_bytes(b"")
        for node in self.nodes[2:4]:
            node.file(".manifest").unlink()
        with (self.nodes[4].etc / "redis.conf").open("a") as config:
            config.write("appenddirname other\n")
        self.assert_down_with_all_data()

    def test_a_typo_in_the_configuration_changes_no_data(self) -> None:
        configs = {node.etc / "redis.conf": (node.etc / "redis.conf").read_text() for node in self.nodes}
        for file, text in configs.items():
            file.write_text(text + "maxclient 100\n")
        self.assert_down_with_all_data()
        for file, text in configs.items():
            file.write_text(text)
        self.power_on()

    def test_a_full_disk_postpones_the_repair(self) -> None:
        originals = [node.tear_log(bytes(200)) for node in self.nodes]
        for node in self.nodes:
            node.server = VALKEY
            with self.assertRaisesRegex(OSError, "No space"):
                (node.data / "filler").write_bytes(bytes(2**23))
        self.assert_down_with_all_data()
        for node in self.nodes:
            self.assertEqual(node.log.read_text().count("WARNING: cannot repair"), 2)
            (node.data / "filler").unlink()
        self.power_on()
        self.assert_repaired(originals)


if __name__ == "__main__":
    if os.geteuid() != 0:
        skip("mounting volumes takes root")
    if subprocess.run([ROOT / "scripts/servers", REDIS, "--", "true"], check=False).returncode == 77:
        skip("it needs micromamba to fetch Redis 7.4")
    if "REDLOCK_TEST_IN_OWN_MOUNTS" not in os.environ:  # so that a killed test leaves no volume mounted
        os.execvp("unshare", ["unshare", "--mount", "env", "REDLOCK_TEST_IN_OWN_MOUNTS=1", *sys.orig_argv])
    unittest.main(verbosity=2)
