"""Each managed service either grants locks as delivered, or is refused. Evictions never lead to a second holder."""

import json
import re

import managed_services as services
from server_features import Feature, skip_without
from support import LIMIT, Node, OwnNodesTest, eventually, main

from shared.ports import free_port
from shared.redis_cluster import Cluster


class ServiceTest(OwnNodesTest):
    count = 0
    are_new = True

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_NODES": self.url, **changes})

    def server(self, service: services.Service) -> Node:
        options = service.server_options()
        if service.is_sharded:
            skip_without(Feature.CLUSTER)
            options += ["--cluster-port", str(free_port())]
        node = Node(self.directory, *options)
        self.cluster.nodes.append(node)
        if service.is_sharded:
            node.command("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
            eventually(lambda: "cluster_state:ok" in node.command("CLUSTER", "INFO"), "the shard serves its slots")
        return node

    def use(self, service: services.Service) -> None:
        self.node = self.server(service)
        self.endpoint = services.Endpoint(service, self.node.port)
        self.addCleanup(self.endpoint.close)
        self.url = f"redis://{self.endpoint.address}" + ("?replica_proof=off" if service is services.AZURE_CACHE else "")

    def findings(self, severity: str, *options: str) -> dict[str, str]:
        found = json.loads(self.redlock("--json", *options, "doctor").stdout)["findings"]
        return {each["id"]: f"{each['what']}; {each['remedy']}" for each in found if each["severity"] == severity}

    def init_and_take(self) -> str:
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        return self.take("job")

    def assert_settles(self) -> None:
        self.expect(self.redlock("status"), 69)
        refused = self.expect(self.redlock("--json", "acquire", "--ttl=10s", "--wait", "300ms", "job"), 69)
        self.assertEqual(json.loads(refused.stdout)["error"]["code"], "settling")


class DisabledDefaultUser(ServiceTest):
    def test_doctor_warns_unless_the_user_can_replay_the_log(self) -> None:
        for rules in (["-@all"], ["~*", "+@all"]):
            with self.subTest(rules=rules):
                skip_without(Feature.ACL_DRYRUN)
                node = Node(self.directory, "--appendonly", "yes")
                self.cluster.nodes.append(node)
                node.command("ACL", "SETUSER", "admin", "on", ">secret", "~*", "+@all")
                node.command("ACL", "SETUSER", "default", "off", *rules)
                self.url = f"redis://admin:secret@127.0.0.1:{node.port}"
                self.assertEqual("aof-replay" in self.findings("warning"), rules == ["-@all"])


class Supported(ServiceTest):
    def assert_works(self, *warnings: str) -> None:
        token = self.init_and_take()
        self.expect(self.redlock("acquire", "--ttl=10s", "--try", "job"), 75)
        waiter = self.start("run", "--wait", "20s", "--fence", "job", "--", "true")
        eventually(lambda: json.loads(self.redlock("--json", "list", "--waited-for").stdout)["locks"], "the waiter queues")
        self.expect(self.redlock("extend", "job", token), 0)
        self.expect(self.redlock("release", "job", token), 0)
        self.assertEqual(waiter.wait(LIMIT), 0)
        self.expect(self.redlock("status"), 0)
        self.assertEqual(self.findings("error"), {})
        self.assertEqual(set(self.findings("warning")) & {"may-evict", "replication-hidden"}, set(warnings))

    def use_cluster(self, policy: str, shards: int = 2) -> None:
        skip_without(Feature.CLUSTER)
        settings = ["maxmemory 100mb", f"maxmemory-policy {policy}", "cluster-require-full-coverage no"]
        settings += [f'rename-command {name} ""' for name in services.AWS_BLOCKED]
        self.url = self.enterContext(Cluster(shards, settings=settings)).url("locks")

    def test_elasticache(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        self.assert_works("may-evict")
        self.assertIn("noeviction", self.findings("warning")["may-evict"])
        self.assertIn("evicting", self.findings("error", "--no-guard"))

    def test_elasticache_in_cluster_mode(self) -> None:
        self.use_cluster("volatile-lru")
        self.assert_works("may-evict")

    def test_elasticache_6_needs_noeviction(self) -> None:
        self.use(services.ELASTICACHE_6)
        self.assertIn("noeviction", self.expect(self.redlock("init"), 65).stdout)
        self.assertIn("older than Redis 7", self.findings("error")["evicting"])
        self.node.command("provider-config", "SET", "maxmemory-policy", "noeviction")
        self.assert_works()

    def test_elasticache_needs_no_settings_for_its_replicas(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        self.node.command("provider-config", "SET", "repl-diskless-sync-delay", 0)
        self.expect(self.redlock("init", "--force", "--yes"), 0)

        def warnings_with(replicas: int) -> str:
            while len(self.cluster.nodes) <= replicas:
                self.cluster.nodes.append(Node(self.directory, "--replicaof", self.node.host, self.node.port))
                online = len(self.cluster.nodes) - 1
                eventually(lambda: self.node.command("INFO", "replication").count("=online") == online, "the replica follows")
            return str(self.expect(self.redlock("run", "job", "--", "true"), 0).stderr)

        self.assertEqual([warnings_with(2), warnings_with(3)], ["", ""])
        self.assertNotIn("min-replicas-to-write", self.redlock("--json", "doctor").stdout)

    def test_memorydb(self) -> None:
        self.use_cluster("noeviction", shards=1)
        self.assert_works()

    def test_memorystore_for_redis(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.MEMORYSTORE_REDIS)
        self.assert_works("may-evict")

    def test_memorystore_for_valkey(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.MEMORYSTORE_VALKEY)
        self.assert_works("may-evict")

    def test_azure_cache(self) -> None:
        self.use(services.AZURE_CACHE)
        self.url = f"{self.endpoint.address},abortConnect=False,name=Order Service"
        self.assertIn("replica_proof=off", self.findings("error")["refused"])
        self.url += ",replica_proof=off"
        self.assert_works("may-evict", "replication-hidden")
        self.assertIn("statistics", self.findings("warning")["may-evict"])

    def test_azure_cache_settles_after_a_failover_to_a_replica_without_the_lock(self) -> None:
        self.use(services.AZURE_CACHE)
        self.init_and_take()
        replica = self.server(services.AZURE_CACHE)
        replica.command("SET", "redlock:guard", self.node.command("GET", "redlock:guard"))
        self.endpoint.move(replica.port)
        self.assert_settles()
        self.assertGreater(replica.command("PTTL", "redlock:settling"), 31_000, "the grace is included")


class Refused(ServiceTest):
    def assert_refused(self, service: services.Service, missing: str) -> None:
        self.use(service)
        self.assertNotEqual(self.redlock("init").returncode, 0)
        self.assertIn(missing, self.expect(self.redlock("acquire", "--ttl=10s", "--wait-settling", "job"), 69).stderr)
        self.assertIn(missing, self.findings("error")["refused"])
        self.assertIsNone(self.node.command("GET", "redlock:guard"))

    def test_redis_cloud_and_redis_software(self) -> None:
        self.assert_refused(services.REDIS_ENTERPRISE, "master_replid")

    def test_upstash(self) -> None:
        self.assert_refused(services.UPSTASH, "run_id")


class Unguarded(ServiceTest):
    def follow_advice(self, service: services.Service) -> None:
        """Starts with the plain URL, and changes it as each error says."""
        self.use(service)
        for _ in range(2):
            error = self.redlock("run", "--try", "job", "--", "true").stderr
            if advised := re.search(r"use (redis\+cluster://[^\s)]+)", error):
                self.url = advised[1]
            elif error:
                self.assert_mentions(error, "guard=off", "twice")
                self.url += "?guard=off"
        self.assertEqual(self.expect(self.redlock("run", "--try", "job", "--", "true"), 0).stderr, "")

    def assert_works(self, service: services.Service) -> None:
        self.follow_advice(service)
        token = self.take("job")
        self.expect(self.redlock("acquire", "--ttl=10s", "--try", "job"), 75)
        waiter = self.start("run", "--wait", "20s", "--fence", "--ttl", "3s", "job", "--", "sleep", "3.5")
        eventually(lambda: json.loads(self.redlock("--json", "list", "--waited-for").stdout)["locks"], "the waiter queues")
        self.expect(self.redlock("release", "job", token), 0)
        self.assertEqual(waiter.wait(LIMIT), 0)
        self.expect(self.redlock("run", "--fence", "a", "b", "--", "true"), 0)
        self.expect(self.redlock("run", "--shared", "a", "--", "true"), 0)
        self.expect(self.redlock("status"), 0)
        self.assertIn("guard-off", self.findings("warning"))

    def test_a_cache_that_evicts_any_key(self) -> None:
        self.assert_works(services.Service(options=("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")))

    def test_redis_cloud(self) -> None:
        self.assert_works(services.REDIS_ENTERPRISE)

    def test_shards_behind_a_proxy(self) -> None:
        self.assert_works(services.ENTERPRISE_PROXY)

    def test_azure_managed_redis(self) -> None:
        self.assert_works(services.ENTERPRISE_OSS_POLICY)

    def test_elasticache_serverless(self) -> None:
        self.assert_works(services.ELASTICACHE_SERVERLESS)

    def test_waiters_poll_if_scripts_cannot_read_the_clock(self) -> None:
        self.follow_advice(services.SERVERLESS_WITHOUT_TIME)
        self.take("job", "2s")
        self.expect(self.redlock("run", "--wait", "20s", "--ttl", "3s", "job", "--", "sleep", "3.5"), 0)


class Evictions(ServiceTest):
    def evict(self) -> None:
        self.node.command("provider-config", "SET", "maxmemory", "1")
        eventually(lambda: not re.search("expires=[^0]", self.node.command("INFO", "keyspace")), "all is evicted")
        self.node.command("provider-config", "SET", "maxmemory", "100mb")

    def test_an_evicted_lock_is_not_granted_again(self) -> None:
        for name, service in (("ElastiCache", services.ELASTICACHE), ("Azure Cache", services.AZURE_CACHE)):
            with self.subTest(name):
                if service is not services.AZURE_CACHE:  # there, redlock accepts the policy with any version
                    skip_without(Feature.VOLATILE_LRU)
                self.use(service)
                self.init_and_take()
                for _ in range(2):  # the second time, the settling key is evicted
                    self.evict()
                    self.assert_settles()

    def test_a_reset_of_the_statistics_hides_no_eviction_in_either_database(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        urls = [f"{self.url}/{number}" for number in (10, 1)]
        for self.url in urls:
            self.init_and_take()
        for _ in range(2):
            self.evict()
            self.node.command("provider-config", "RESETSTAT")
            for self.url in urls:
                self.assert_settles()

    def assert_all_mention(self, severity: str, finding: str, *facts: str) -> None:
        self.assert_mentions(self.expect(self.redlock("acquire", "--ttl=10s", "--try", "job"), 69).stderr, *facts)
        (node,) = json.loads(self.expect(self.redlock("--json", "status"), 69).stdout)["nodes"]
        self.assert_mentions(node["error"] or "", *facts)
        self.assert_mentions(self.findings(severity)[finding], *facts)
        self.assert_mentions(self.expect(self.redlock("probe", self.url), 69).stderr, *facts)

    def test_a_quarantine_after_an_eviction_names_it(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        self.init_and_take()
        self.node.command("provider-config", "RESETSTAT")
        self.assertNotIn("evict", self.expect(self.redlock("acquire", "--ttl=10s", "--try", "job"), 69).stderr)
        self.evict()
        self.assert_mentions(self.findings("warning")["guard-changed"], "raise maxmemory")
        self.assert_all_mention("note", "settling", "evicted", "raise maxmemory")

    def overflow_error_codes(self) -> str:
        """Returns INFO errorstats."""
        for number in range(130):
            self.node.call("EVAL", f"return redis.error_reply('E{number} x')", 0, convert=str)
        errors = str(self.node.command("INFO", "errorstats"))
        if "ERRORSTATS_" not in errors:
            self.skipTest("the limit on error codes needs Redis 7.2.5 or Valkey")
        return errors

    def test_too_many_error_codes_stop_votes_only_without_the_receipt(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        self.init_and_take()
        if "REDLOCK_WATCH_0" in self.overflow_error_codes():  # Valkey
            self.take("other")
            self.expect(self.redlock("status"), 0)
        # Only the missing receipt reveals this eviction.
        self.evict()
        self.node.command("provider-config", "RESETSTAT")
        self.overflow_error_codes()
        self.assert_all_mention("error", "evicting", "errorstats", "CONFIG RESETSTAT")
        self.node.command("provider-config", "RESETSTAT")
        self.assert_settles()

    def test_a_probed_node_votes_again_after_an_eviction(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        self.use(services.ELASTICACHE)
        env = self.env(REDLOCK_MAX_TTL="1s")
        self.expect(self.redlock("init", "--force", "--yes", env=env), 0)
        self.node.command("SET", "cached", "page", "EX", 600)
        self.evict()
        self.expect(self.redlock("status", env=env), 69)
        self.expect(self.redlock("probe", "--wait", "20s", self.url, env=env), 0)
        self.expect(self.redlock("acquire", "--ttl=1s", "--try", "job", env=env), 0)


if __name__ == "__main__":
    main()
