"""Locks work although another application has made INFO errorstats longer than any reply may be."""

import json
import re

from server_features import Feature, skip_without
from support import LIMIT, Node, OwnNodesTest, eventually, main

from shared.redis_cluster import Cluster
from shared.redis_server import RedisServer

VOLATILE = ("--maxmemory", "100mb", "--maxmemory-policy", "volatile-lru")


class LongErrorList(OwnNodesTest):
    count = 0
    are_new = True

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_NODES": self.url, **changes})

    def use(self, *options: str) -> Node:
        node = Node(self.directory, *options)
        self.cluster.nodes.append(node)
        self.url = f"redis://localhost:{node.port}"
        return node

    def inflate(self, server: RedisServer) -> None:
        script = "local t = {} for i = 1, 20000 do t[i] = {err = 'order-1000' .. i .. ' x'} end return t"
        server.call("EVAL", script, 0, convert=str)
        if len(server.call("INFO", "errorstats")) < 600_000:
            self.skipTest("only Redis 6.2 to 7.2.4 list any number of error codes")

    def assert_works(self) -> None:
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        token = self.expect(self.redlock("acquire", "--try", "--ttl", "30s", "job"), 0).stdout.strip()
        waiter = self.start("run", "--wait", "20s", "job", "--", "true")
        eventually(lambda: json.loads(self.redlock("--json", "list", "--waited-for").stdout)["locks"], "the waiter queues")
        self.expect(self.redlock("release", "job", token), 0)
        self.assertEqual(waiter.wait(LIMIT), 0)
        self.expect(self.redlock("status"), 0)

    def test_an_ordinary_node_is_never_asked_for_it(self) -> None:
        node = self.use("--slowlog-log-slower-than", "0", "--slowlog-max-len", "100000")
        self.inflate(node)
        node.command("SLOWLOG", "RESET")
        self.assert_works()
        sections = {word for entry in node.command("SLOWLOG", "GET", -1) if entry[3][0] == "INFO" for word in entry[3]}
        self.assertIn("stats", sections)
        self.assertNotIn("errorstats", sections)

    def test_a_node_that_may_evict_keys_still_needs_its_receipt(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        node = self.use(*VOLATILE)
        self.inflate(node)
        self.assert_works()
        node.command("CONFIG", "RESETSTAT")
        self.inflate(node)
        self.expect_json_error(self.redlock("--json", "acquire", "--ttl=10s", "--try", "job"), 69, "settling")

    def test_a_node_that_may_evict_keys_is_rarely_asked_for_it(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        node = self.use(*VOLATILE, "--slowlog-log-slower-than", "0", "--slowlog-max-len", "100000")
        self.inflate(node)
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        while int(re.findall(r"cmdstat_info:calls=\d+,usec=(\d+)", node.command("INFO", "commandstats"))[0]) < 3_000_000:
            node.command("EVAL", "for i = 1, 10 do redis.call('INFO', 'errorstats') end", 0)
        node.command("SLOWLOG", "RESET")
        holder = self.start("run", "--ttl", "2s", "job", "--", "sleep", "60")

        def count(word: str) -> int:
            return sum(entry[3] == ["INFO", word] for entry in node.command("SLOWLOG", "GET", -1))

        eventually(lambda: count("commandstats") >= 6, "the holder extends its lease")
        self.assertLessEqual(count("errorstats"), 2)
        node.command("CONFIG", "RESETSTAT")
        self.inflate(node)
        eventually(lambda: node.command("EXISTS", "redlock:settling"), "the holder notices the reset")
        holder.terminate()

    def test_a_user_who_may_not_run_scripts_reads_a_short_list_of_many_errors(self) -> None:
        skip_without(Feature.VOLATILE_LRU)
        node = self.use(*VOLATILE)
        self.expect(self.redlock("init", "--force", "--yes"), 0)
        node.command("EVAL", "local t = {} for i = 1, 2000 do t[i] = {err = 'ORDER x'} end return t", 0)
        node.command("ACL", "SETUSER", "default", "-eval", "-evalsha", "-@write")
        (status,) = json.loads(self.redlock("--json", "status").stdout)["nodes"]
        self.assertEqual(status["state"], "ready", status)

    def test_a_cluster_slot_does_without_it(self) -> None:
        skip_without(Feature.CLUSTER)
        cluster = self.enterContext(Cluster(2))
        self.url = cluster.url("locks")
        self.inflate(cluster.owner("locks"))
        self.assert_works()


if __name__ == "__main__":
    main()
