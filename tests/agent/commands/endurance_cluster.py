"""Two agents on slots of a real Redis Cluster, which fail over. Each failover costs the grace of 12 s."""

import time

import support
from agent_client import EXTEND, HASH_RELEASE, HASH_TAKE, RELEASE, Client, take
from cluster_support import ClusterTest


class Agents(ClusterTest):
    replicas = 1

    def agent(self, env: dict[str, str]) -> int:
        port = int(support.free_port())
        process = self.start("agent", "--listen", f"127.0.0.1:{port}", env=env)
        self.assertIn("can connect", process.stderr.readline())
        return port

    def connect(self, port: int) -> Client:
        client = Client(port)
        self.addCleanup(client.close)
        return client

    def test_extended_lock_outlives_the_failover_of_each_slot(self) -> None:
        env = self.new_deployment(*self.tags, REDLOCK_MAX_TTL="10s")
        ports = [self.agent(env), self.agent(env)]
        near, far, listener = self.connect(ports[0]), self.connect(ports[1]), self.connect(ports[1])
        self.assertEqual(take(near, self.name, ttl=10_000), "OK")
        for tag in self.tags:
            owner = self.redis.owner(tag)
            support.eventually(lambda: owner.call("PUBSUB", "SHARDCHANNELS"), "the agents subscribe")
        for tag in self.tags:
            self.redis.fail_over(self.redis.replica_of(self.redis.owner(tag)))
            until = time.monotonic() + 27  # the quarantine, and 5 s more
            while time.monotonic() < until:
                self.assertEqual(near.ask("EVAL", EXTEND, "1", self.name, "me", "10000"), 1)
                self.assertEqual([take(far, self.name), take(far, f"free-{time.monotonic()}", ttl=1000)], [None, "OK"])
                time.sleep(0.2)
        self.assertEqual(far.ask("EVAL", RELEASE, "1", self.name, "me"), 1)
        listener.ask("SUBSCRIBE", "released")
        self.assertIsNone(near.ask("EVAL", HASH_TAKE, "1", self.name, "me", "2000"))
        self.assertIsInstance(near.ask("REDLOCK.FENCE", self.name, "me"), int)
        near.ask("EVAL", HASH_RELEASE, "2", self.name, "latch", "me")
        self.assertEqual(listener.read(), ["message", "released", self.name])


if __name__ == "__main__":
    support.main()
