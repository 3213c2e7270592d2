"""The former address of a member of a Redis Cluster now belongs to another server (rule C5)."""

import select
import socket
import subprocess

import support
from cluster_support import LOGIN, ClusterTest, documented_user
from server_features import Feature, skip_without

from shared.redis_cluster import HOST, Cluster, Server, wait_until


class StrangerTest(ClusterTest):
    """The last of three masters is the one that leaves its address. Members are known by their IP addresses."""

    leaver: Server

    @classmethod
    def setUpClass(cls) -> None:
        skip_without(Feature.CLUSTER)
        settings = [documented_user(), "cluster-require-full-coverage no", "protected-mode no"]
        cls.redis = cls.enterClassContext(Cluster(settings=settings))
        cls.tags = cls.redis.tags()
        cls.leaver = cls.redis.servers[2]

    def url(self, tag: str, seeds: int = 2) -> str:
        return f"redis+cluster://{LOGIN}@{','.join(f'{HOST}:{seed.port}' for seed in self.redis.servers[:seeds])}/{tag}"

    def try_lock(self, url: str) -> subprocess.CompletedProcess[str]:
        attempt = ("run", "--try", self.name, "--", "true")
        result: subprocess.CompletedProcess[str] = self.redlock(*support.PATIENT, "--nodes", url, *attempt)
        return result

    def assert_never_contacted(self, url: str, code: int) -> str:
        with socket.create_server((HOST, self.leaver.port)) as silent:
            result = self.try_lock(url)
            self.assertEqual(select.select([silent], [], [], 0)[0], [])
        return str(self.expect(result, code).stderr)


class MovedMaster(StrangerTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.leaver.call("CLUSTER", "SAVECONFIG")
        cls.leaver.kill()
        cls.leaver.host = "127.0.0.2"
        cls.leaver.settings.append(f"bind-source-addr {cls.leaver.host}")
        cls.leaver.start()
        others = cls.redis.servers[:2]
        wait_until(lambda: all(cls.leaver.address in other.call("CLUSTER", "NODES") for other in others), "the move is known")
        cls.redis.wait_healthy()

    def test_former_address_is_not_contacted(self) -> None:
        url = self.url(self.tags[2])
        self.expect(self.redlock("--nodes", url, "init", "--force", "--yes"), 0)
        self.assert_never_contacted(url, 0)

    def test_foreign_cluster_is_ignored_even_if_the_url_names_its_address(self) -> None:
        foreign = Cluster(masters=2, settings=[documented_user()])
        foreign.servers[0].port = foreign.servers[0].announced_port = self.leaver.port
        with foreign:
            for tag, seeds in zip(self.tags, (2, 3)):
                url = self.url(tag, seeds)
                self.expect(self.redlock(*support.PATIENT, "--nodes", url, "init", "--force", "--yes"), 0)
                self.expect(self.try_lock(url), 0)
            self.assertEqual([server.call("DBSIZE") for server in foreign.servers], [0, 0])


class CrashedOwner(StrangerTest):
    def test_stranger_with_another_password_does_not_end_a_standby(self) -> None:
        url = self.url(self.tags[2])
        self.expect(self.redlock("--nodes", url, "init", "--force", "--yes"), 0)
        self.expect(self.redlock("--nodes", url, "acquire", "--ttl", "30s", self.name), 0)
        standby = self.start("-v", "--nodes", url, "run", "--wait", "50s", self.name, "--", "true")
        support.eventually(lambda: self.leaver.call("PUBSUB", "SHARDCHANNELS"), "the standby waits")
        self.leaver.kill()
        stranger = Server("redis-server", self.leaver.directory.with_name("stranger"), [], "another-password")
        stranger.port = self.leaver.port
        self.addCleanup(stranger.kill)
        stranger.start()
        self.assert_mentions(next(line for line in standby.stderr if "WRONGPASS" in line), "too few", "owner")
        self.assertIn("WRONGPASS", self.expect(self.try_lock(url), 69).stderr)
        self.assertIsNone(standby.poll())


class FailedMaster(StrangerTest):
    def test_its_address_is_not_contacted(self) -> None:
        self.leaver.kill()
        others = self.redis.servers[:2]
        for other in others:
            other.call("CONFIG", "SET", "cluster-node-timeout", 1000)
        wait_until(lambda: all("fail" in other.view()[self.leaver.id].flags for other in others), "the master has failed")
        refusal = self.assert_never_contacted(self.url(self.tags[2]), 69)
        self.assertRegex(refusal, rf":{self.leaver.port}\b[^;]*cluster[^;]*failed")


if __name__ == "__main__":
    support.main()
