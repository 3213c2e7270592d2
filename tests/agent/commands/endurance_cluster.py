"""Two agents on slots of a real Redis Cluster, which fail over. Each failover costs the grace of 12 s."""

import time

import support
from agent_client import EXTEND, HASH_RELEASE, HASH_TAKE, RELEASE, AgentTest, take
from cluster_support import ClusterTest


class Agents(ClusterTest, AgentTest):
    replicas = 1
    has_client_password = True

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(REDLOCK_MAX_TTL="10s", **changes)

    def test_extended_lock_outlives_the_failover_of_each_slot(self) -> None:
        self.new_deployment(*self.tags)
        ports = [self.agent()[1], self.agent()[1]]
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
                self.assertEqual([take(far, name, ttl=1000) for name in (self.name, f"free-{time.monotonic()}")], [None, "OK"])
                time.sleep(0.2)
        self.assertEqual(far.ask("EVAL", RELEASE, "1", self.name, "me"), 1)
        listener.ask("SUBSCRIBE", "released")
        self.assertIsNone(near.ask("EVAL", HASH_TAKE, "1", self.name, "me", "10000"))
        self.assertIsInstance(near.ask("REDLOCK.FENCE", self.name, "me"), int)
        release = HASH_RELEASE.replace("20000", "10000")  # the latch, too, must not outlast max_ttl
        self.assertEqual(near.ask("EVAL", release, "2", self.name, "latch", "me"), 1)
        self.assertEqual(listener.read(), ["message", "released", self.name])


if __name__ == "__main__":
    support.main()
