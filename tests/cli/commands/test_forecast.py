"""What `doctor` forecasts for restarts and failovers is what then happens, with the default settings."""

import json
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from server_features import Feature, skip_without
from support import Node, OwnNodesTest, eventually, main

from shared.redis_cluster import Cluster, wait_until
from shared.redis_server import RedisServer
from shared.relay import Relay

DOWNTIME = 2  # seconds; with the time to restart, this stays below the 3 s that the advice covers
SLACK = 5  # seconds by which the measured pause may differ


def wait_followed(server: RedisServer) -> None:
    wait_until(lambda: "state=online" in server.facts("INFO", "replication").get("slave0", ""), "the replica follows")


def restart(node: Node) -> None:
    node.kill()
    time.sleep(DOWNTIME)
    node.start()


class Forecast(OwnNodesTest):
    count = 8
    options = ("--repl-diskless-sync-delay", "0")
    are_new = True

    def forecast(self, nodes: str, event: str, *options: str) -> dict[str, Any]:
        report = json.loads(self.redlock("--nodes", nodes, "doctor", "--json", *options).stdout)
        return {entry["event"]: entry for entry in report["maintenance"]}[event]

    def holder(self, nodes: str, name: str, *options: str) -> Any:
        holder = self.start("--nodes", nodes, "run", *options, name, "--", "sh", "-c", "echo on; exec cat", stdin=subprocess.PIPE)
        self.assertEqual(holder.stdout.readline(), "on\n")
        return holder

    def assert_pause(self, nodes: str, forecast: dict[str, Any]) -> float:
        began = time.monotonic()
        self.expect(self.redlock("--nodes", nodes, "run", "--wait", "55s", "free", "--", "true"), 0)
        pause = time.monotonic() - began
        self.assertAlmostEqual(pause, forecast["pause_ms"] / 1000, delta=SLACK)
        return pause

    def check(self, nodes: str, event: str, cause: Callable[[], object], default_survives: bool) -> None:
        """`cause` returns once the node accepts writes again."""
        self.expect(self.redlock("--nodes", nodes, "init", "--force", "--yes"), 0)
        forecast = self.forecast(nodes, event)
        ttl = forecast["ttl_ms"] / 1000
        self.assertEqual(forecast["advised_ttl_ms"] is None, default_survives, forecast)
        holders = {}
        if default_survives:
            self.assertTrue(forecast["max_downtime_ms"] is None or forecast["max_downtime_ms"] >= 3000, forecast)
        else:
            self.assertEqual(forecast["max_downtime_ms"], 0)
            advice = "--ttl", f"{forecast['advised_ttl_ms']}ms"
            self.assertIsNone(self.forecast(nodes, event, *advice)["advised_ttl_ms"])
            holders["advised"] = self.holder(nodes, "advised", *advice)
        holders["default"] = self.holder(nodes, "default")
        time.sleep(ttl / 3 - 0.3)  # the worst moment is just before an extension

        cause()
        pause = self.assert_pause(nodes, forecast)
        time.sleep(max(0, ttl - pause))  # a lease that is not extended has expired by then
        for name, holder in holders.items():
            survives = default_survives or name == "advised"
            self.expect(self.redlock("--nodes", nodes, "run", "--try", name, "--", "true"), 75 if survives else 0)
            _, log = holder.communicate()
            self.assertEqual(holder.returncode, 0 if survives else 76, log)

    def check_settling_spare(self, three: list[Node]) -> None:
        nodes = ",".join(node.url() for node in three)
        self.expect(self.redlock("--nodes", nodes, "init", "--force", "--yes"), 0)
        restart(three[0])
        self.expect(self.redlock("--nodes", nodes, "probe", three[0].url()), 69)  # this starts its quarantine
        time.sleep(2 * SLACK)  # so that the rest of it differs from a whole one
        forecast = self.forecast(nodes, "restart")
        self.assert_mentions(forecast["remedy"], f"127.0.0.1:{three[0].port}")
        three[1].kill()
        three[1].start()
        self.assert_pause(nodes, forecast)

    def check_single_replica(self, master: Node, replica: Node, address: Relay) -> None:
        nodes = f"redis://127.0.0.1:{address.port}"
        self.expect(self.redlock("--nodes", nodes, "init", "--force", "--yes"), 0)
        self.expect(self.redlock("--nodes", nodes, "run", "free", "--", "true"), 0)  # the replica now has the record
        forecast = self.forecast(nodes, "failover")
        master.kill()
        replica.call("REPLICAOF", "NO", "ONE")
        address.lead_to(replica.port)
        self.assert_pause(nodes, forecast)

    def replica_and_address(self, master: Node) -> tuple[Node, Relay]:
        own_file = "--dbfilename", f"{master.port}.rdb"
        replica = Node(self.directory, *self.options, *own_file, "--replicaof", master.host, master.port)
        self.addCleanup(replica.kill)
        address = Relay(master.port)
        self.addCleanup(address.close)
        wait_followed(master)
        return replica, address

    def test_each_topology(self) -> None:
        """They run in parallel, since each mostly waits for its quarantine."""
        skip_without(Feature.CLUSTER)
        alone, master, *others = self.cluster.nodes
        three, with_settling = others[:3], others[3:]
        replica, address = self.replica_and_address(master)
        crashing = Node(self.directory, *self.options)  # no other node may load the snapshot that it gets as a replica
        self.addCleanup(crashing.kill)
        survivor = self.replica_and_address(crashing)
        patched = Node(self.directory, *self.options)
        self.addCleanup(patched.kill)
        only_replica, _ = self.replica_and_address(patched)
        shard = self.enterContext(Cluster(masters=1, replicas=1))
        wait_followed(shard.servers[0])
        settings = "cluster-require-full-coverage no", "cluster-node-timeout 5000"
        shards = self.enterContext(Cluster(masters=3, replicas=1, settings=settings))
        slots = ",".join(map(shards.url, shards.tags()))

        def fail_over() -> None:
            master.call("FAILOVER")
            eventually(lambda: replica.facts("INFO", "replication")["role"] == "master", "the replica is promoted")
            time.sleep(DOWNTIME)
            address.lead_to(replica.port)
            wait_followed(replica)

        def fail_over_shard() -> None:
            shard.fail_over(shard.servers[1])
            wait_followed(shard.servers[1])

        def restart_replica() -> None:
            restart(only_replica)
            wait_followed(patched)

        cases = {
            "the only replica": (patched.url(), "replica_restart", restart_replica, True),
            "one node": (alone.url(), "restart", lambda: restart(alone), True),
            "three nodes": (",".join(node.url() for node in three), "restart", lambda: restart(three[0]), True),
            "a replica behind an address": (f"redis://127.0.0.1:{address.port}", "failover", fail_over, False),
            "one shard": (shard.url("locks"), "planned_failover", fail_over_shard, True),
            "a slot on each of three shards": (slots, "failover", shards.servers[0].kill, True),
        }
        with ThreadPoolExecutor(len(cases) + 2) as pool:  # a restarted server ends with its thread
            results = {name: pool.submit(self.check, *case) for name, case in cases.items()}
            results["three nodes, one of them settling"] = pool.submit(self.check_settling_spare, with_settling)
            results["a crash with a single replica"] = pool.submit(self.check_single_replica, crashing, *survivor)
            for topology, result in results.items():
                with self.subTest(topology):
                    result.result()


if __name__ == "__main__":
    main()
