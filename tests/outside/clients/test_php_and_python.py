"""What single libraries for PHP and Python need of `redlock agent`. test_clients.py checks what all clients have in common."""
import time
import unittest
from collections.abc import Sequence
from pathlib import Path

import support
from client_process import LONG, Client, Failure
from installed import CLIENTS, MAX_TTL, PHPREDIS, left_out, script

needs_php = unittest.skipIf(left_out("php-laravel"), left_out("php-laravel"))


class LibraryTest(support.ProgramTest):
    def client(self, command: Sequence[str], option: str = "") -> Client:
        """Starts a client with an agent of its own. The option stands behind the agent's address."""
        port = support.free_port()
        agent = self.start("agent", "--listen", f"127.0.0.1:{port}" + (f"?{option}" if option else ""))
        self.assertEqual(support.listening_address(agent), f"127.0.0.1:{port}")
        return Client(self, command, port, support.environment())


class HealthyTest(LibraryTest):
    @needs_php
    def test_funnel_lets_three_in(self) -> None:
        *inside, last = [self.client(script("laravel_funnel.php", "3"), PHPREDIS) for _ in range(4)]
        for client in inside:
            self.assertTrue(client.lock(self.name))
        self.assertFalse(last.lock(self.name))
        self.assertTrue(inside[1].ask("release", self.name))
        self.assertTrue(last.lock(self.name))
        self.assertFalse(inside[1].lock(self.name))

    @needs_php
    def test_one_reader_of_symfony_excludes_a_writer(self) -> None:
        reader, writer = (self.client(CLIENTS[kind].command) for kind in ("php-symfony-read", "php-symfony"))
        for first, second in (reader, writer), (writer, reader):
            self.assertTrue(first.lock(self.name))
            self.assertFalse(second.lock(self.name))
            self.assertTrue(first.ask("release", self.name))

    @needs_php
    def test_symfony_also_needs_a_ttl_for_its_store(self) -> None:
        with self.assertRaisesRegex(Failure, "LockAcquiringException.*MAXTTL"):
            self.client(script("symfony.php", "default-store")).lock(self.name)

    def test_heartbeat_of_tooz_keeps_the_lock(self) -> None:
        """The heartbeat extends the locks only after it has overwritten its own key."""
        one, other = (self.client(CLIENTS["tooz"].command) for _ in range(2))
        self.assertTrue(one.lock(self.name, ttl=3000))
        self.assertFalse(other.lock(self.name, wait=5000))
        self.assertTrue(one.ask("release", self.name))

    def test_no_signal_of_python_redis_lock_is_lost(self) -> None:
        """A waiter that misses the signal of a release sleeps for a whole TTL."""
        clients = [self.client(CLIENTS["replayed-redis-lock"].command) for _ in range(3)]
        ttl, start = MAX_TTL * 1000, time.monotonic()
        self.assertTrue(clients[0].lock(self.name, ttl))
        clients[1].tell("lock", self.name, ttl=ttl, wait=LONG)
        time.sleep(1.5)  # longer than a signal lasts
        self.assertTrue(clients[0].ask("release", self.name))
        self.assertTrue(clients[1].answer())
        self.assertTrue(clients[1].ask("release", self.name))
        file = Path(self.path("counter"))
        file.write_text("0", encoding="utf-8")
        for client in clients:
            client.tell("count", self.name, file=str(file), times=20, ttl=ttl)
        for client in clients:
            self.assertTrue(client.answer())
        self.assertEqual(file.read_text(encoding="utf-8"), "60")
        self.assertLess(time.monotonic() - start, MAX_TTL)


@needs_php
class NoMajorityTest(LibraryTest):
    """phpredis throws for most errors. For some, such as ERR and NOQUORUM, it returns false, as for a lock that is taken."""

    patient = False

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        for node in cls.cluster.nodes[:3]:
            node.kill()

    def test_laravel_throws_with_the_option(self) -> None:
        for kind in "php-laravel", "php-funnel":
            with self.subTest(client=kind), self.assertRaisesRegex(Failure, "^RedisException: UNAVAILABLE"):
                self.client(CLIENTS[kind].command, PHPREDIS).lock(self.name)

    def test_laravel_reads_taken_without_the_option(self) -> None:
        for kind in "php-laravel", "php-funnel":
            with self.subTest(client=kind):
                self.assertFalse(self.client(CLIENTS[kind].command).lock(self.name))

    def test_symfony_throws_without_the_option(self) -> None:
        """It asks phpredis for the last error."""
        with self.assertRaisesRegex(Failure, "LockAcquiringException.*NOQUORUM"):
            self.client(CLIENTS["php-symfony"].command).lock(self.name)


if __name__ == "__main__":
    support.main()
