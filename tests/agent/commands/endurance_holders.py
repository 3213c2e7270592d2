"""With default settings, holders of every kind keep their leases through restarts, failovers, evictions and resharding,
and nobody else gets their locks. Each test lasts until the nodes have settled."""

import contextlib
import subprocess
import time
from collections.abc import Iterator

import managed_services as services
import support
from shared.resp import Client
from shared.redis_cluster import Cluster, Server, slot_of

KINDS = (["plain"], ["--fence", "fenced"], ["--shared", "read"], ["--permits", "2", "permit"], ["from", "to"])


class HoldersTest(support.OwnNodesTest):
    count = 0
    are_new = True

    def env(self, **changes: str) -> dict[str, str]:
        return support.environment(REDLOCK_NODES=self.urls, **changes)

    def init(self, *urls: str) -> None:
        self.urls = ",".join(urls)
        self.expect(self.redlock("init", "--force", "--yes"), 0)

    def hold(self, *arguments: str) -> subprocess.Popen[str]:
        holder = self.start("run", *arguments, "--", "sh", "-c", "echo held; exec sleep 900")
        self.assertEqual(holder.stdout.readline(), "held\n")
        return holder

    def wait_until_all_vote(self) -> None:
        for url in self.urls.replace(",redis", " redis").split():
            probe = self.start("probe", "--wait", "3m", url)
            self.assertEqual(probe.wait(), 0, probe.stderr.read())

    @contextlib.contextmanager
    def holders(self, ttl_s: int = 10) -> Iterator[None]:
        holders = [self.hold("--ttl", f"{ttl_s}s", *kind) for kind in KINDS]
        agent = self.start("agent", "--listen", "127.0.0.1:0")
        client = self.enterContext(contextlib.closing(Client(int(agent.stderr.readline().rsplit(":", 1)[1]))))
        token = client.ask("REDLOCK.ACQUIRE", "agent", f"{ttl_s}000", "WAIT", "10000")
        waiters = [self.start("run", name, "--", "true") for name in ("agent", *(kind[-1] for kind in KINDS))]
        time.sleep(2)
        yield
        self.wait_until_all_vote()
        time.sleep(ttl_s / 2)  # one more extension
        ended = [(each.args, each.returncode, each.stderr.read()) for each in holders + waiters if each.poll() is not None]
        self.assertFalse(ended)
        self.assertEqual(client.ask("REDLOCK.RELEASE", "agent", token), 1)
        for holder in holders:
            holder.terminate()
        self.assertEqual([waiter.wait(support.LIMIT) for waiter in waiters], [0] * len(waiters))


class PlainNodes(HoldersTest):
    def servers(self, count: int, *options: str) -> list[support.Node]:
        self.cluster.nodes += [support.Node(self.cluster.directory, *options) for _ in range(count)]
        return self.cluster.nodes[-count:]

    def restart_all(self) -> None:
        for node in self.cluster.nodes:
            node.kill()
        time.sleep(1)
        for node in self.cluster.nodes:
            node.start()

    def test_all_nodes_restart_empty(self) -> None:
        self.init(*(node.url() for node in self.servers(5)))
        with self.holders():
            self.restart_all()

    def test_a_majority_restarts_while_one_node_is_down(self) -> None:
        *others, down = self.servers(3)
        self.init(*(node.url() for node in self.cluster.nodes))
        down.kill()
        with self.holders():
            for step in (support.Node.kill, support.Node.start):
                for node in others:
                    step(node)
            time.sleep(12)
            down.start()

    def test_a_node_fails_while_another_one_settles(self) -> None:
        restarted, failing, _ = self.servers(3)
        self.init(*(node.url() for node in self.cluster.nodes))
        with self.holders():
            time.sleep(3)  # until every node has voted for an extension
            restarted.kill()
            restarted.start()
            time.sleep(12)
            failing.kill()
            time.sleep(12)
            failing.start()

    def test_break_does_not_call_a_lock_free_right_after_a_restart(self) -> None:
        self.init(*(node.url() for node in self.servers(3)))
        self.hold("--ttl", "30s", "job")
        self.restart_all()
        support.eventually(lambda: all(node.command("EXISTS", "redlock:settling") for node in self.cluster.nodes), "they settle")
        self.expect(self.redlock("break", "--yes", "job"), 69, "still", "held")

    def test_the_only_node_restarts_with_its_data(self) -> None:
        self.init(self.servers(1, "--appendonly", "yes")[0].url())
        with self.holders():
            self.restart_all()

    def test_locks_are_evicted_and_the_statistics_are_reset(self) -> None:
        (node,) = self.servers(1, *services.CACHE)
        self.init(node.url())
        with self.holders():
            node.command("CONFIG", "SET", "maxmemory", "1")
            support.eventually(lambda: not node.command("EXISTS", "lock:plain"), "the lock is evicted")
            node.command("CONFIG", "SET", "maxmemory", "100mb")
            node.command("CONFIG", "RESETSTAT")

    def fail_over(self, service: services.Service, parameters: str = "") -> None:
        old, new = self.servers(2, *service.options, "--repl-diskless-sync-delay", "0")
        new.command("REPLICAOF", "127.0.0.1", old.port)
        support.eventually(lambda: "state=online" in old.command("INFO", "replication"), "the replica is online")
        endpoint = self.enterContext(contextlib.closing(services.Endpoint(service, old.port)))
        self.init(f"redis://{endpoint.address}{parameters}")
        with self.holders(ttl_s=30):
            time.sleep(7)  # the worst moment: just before an extension
            old.command("FAILOVER")
            support.eventually(lambda: new.command("ROLE")[0] == "master", "the replica is promoted")
            endpoint.move(new.port)

    def test_elasticache_fails_over(self) -> None:
        self.fail_over(services.ELASTICACHE)

    def test_azure_cache_fails_over(self) -> None:
        self.fail_over(services.AZURE_CACHE, "?replica_proof=off")

    def test_break_ends_a_lease_although_all_nodes_restart(self) -> None:
        self.init(*(node.url() for node in self.servers(3)))
        holder = self.hold("--ttl", "30s", "job")
        token = self.cluster.holder("job")
        breaker = self.start("break", "--yes", "job")
        support.eventually(lambda: token not in self.cluster.owners("job"), "break has taken the keys over")
        self.restart_all()
        self.assertEqual(breaker.wait(3 * support.LIMIT), 0)
        self.assertEqual(holder.poll(), 76)


class ThreeMasters(HoldersTest):
    def use_slots(self, count: int, replicas: int = 0) -> None:
        self.redis = self.enterContext(Cluster(3, replicas, settings=["cluster-require-full-coverage no"]))
        self.tags = self.redis.tags()[:count]
        self.init(*map(self.redis.url, self.tags))
        self.source, self.target = self.redis.masters()[:2]

    def reshard(self, source: Server, target: Server, slots: int) -> None:
        command = ["redis-cli", "--cluster", "reshard", source.address, "--cluster-yes", "--cluster-slots", str(slots)]
        self.expect(subprocess.run([*command, "--cluster-from", source.id, "--cluster-to", target.id], capture_output=True), 0)

    def test_locks_are_granted_while_an_unrelated_slot_moves(self) -> None:
        self.use_slots(3)
        key = next(key for key in map(str, range(100_000)) if slot_of(key) < 10)
        self.source.call("SET", key, "of another program")
        with self.holders():
            self.reshard(self.source, self.target, 10)
            self.assertIs(self.redis.owner(key), self.target)
            for _ in range(10):
                time.sleep(2)
                self.expect(self.redlock("run", "--wait", "5s", "free", "--", "true"), 0)

    def test_the_only_slot_moves(self) -> None:
        self.use_slots(1)
        with self.holders():
            self.redis.migration(self.tags[0], self.target).finish()

    def drain(self, slots: int) -> None:
        self.use_slots(slots)
        with self.holders():
            self.reshard(self.source, self.target, 16384 // 3)
            self.assertNotIn(self.source, self.redis.masters())

    def test_the_master_of_the_only_slot_is_drained(self) -> None:
        self.drain(1)

    def test_the_master_of_one_of_three_slots_is_drained(self) -> None:
        self.drain(3)

    def test_the_master_of_the_only_slot_fails_over(self) -> None:
        self.use_slots(1, replicas=1)
        with self.holders():
            self.redis.fail_over(self.redis.replica_of(self.source))


if __name__ == "__main__":
    support.main()
