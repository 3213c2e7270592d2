"""The members of a Redis Cluster have an IP address and a hostname, but only one of them works for the client."""

import select
import socket

import support
from cluster_support import LOGIN, ClusterTest, documented_user
from server_features import Feature, skip_without

from shared.certificates import issue, make_ca
from shared.redis_cluster import HOST, Cluster, wait_until
from shared.relay import Relay

IP = "127.0.0.2"  # the hostname, localhost, does not lead there


class Endpoints(ClusterTest):
    @classmethod
    def setUpClass(cls) -> None:
        skip_without(Feature.CLUSTER)

    def plan(self, *settings: str) -> None:
        common = [documented_user(), "cluster-announce-hostname localhost", f"bind-source-addr {IP}", "protected-mode no"]
        self.redis, self.tags = Cluster(settings=[*common, *settings]), []
        for server in self.redis.servers:
            server.host = IP

    def launch(self) -> None:
        self.enterContext(self.redis)
        servers = self.redis.servers
        wait_until(lambda: all(s.call("CLUSTER", "NODES").count(",localhost") == 3 for s in servers), "the names are known")

    def plan_relays(self, *settings: str) -> None:
        """The announced ports work only with the hostname."""
        self.plan(f"bind {HOST} {IP}", *settings)
        for server in self.redis.servers:
            relay = Relay(server.port)
            self.addCleanup(relay.close)
            server.announced_port = relay.port

    def listen(self, host: str) -> list[socket.socket]:
        """Opens the announced ports on this host, and never answers."""
        return [self.enterContext(socket.create_server((host, server.announced_port))) for server in self.redis.servers]

    def assert_locks(self, seed: str, *options: str, scheme: str = "redis") -> None:
        """The slot belongs to another master than the seed."""
        url = f"{scheme}+cluster://{LOGIN}@{seed}/{self.redis.tags()[2]}"
        self.expect(self.redlock(*options, "--nodes", url, "init", "--force", "--yes"), 0)
        self.expect(self.redlock(*options, "--nodes", url, "run", "--try", "job", "--", "true"), 0)

    def test_hostname_that_is_only_metadata_is_not_contacted(self) -> None:
        self.plan()
        self.launch()
        silent = self.listen(HOST)
        # After a quarter of the connect timeout, a slow machine would try the hostnames too.
        self.assert_locks(self.redis.servers[0].address, "--connect-timeout", "20s")
        self.assertEqual(select.select(silent, [], [], 0)[0], [])

    def test_ip_address_is_not_contacted_if_the_hostname_is_preferred(self) -> None:
        self.plan_relays("cluster-preferred-endpoint-type hostname")
        self.launch()
        silent = self.listen(IP)
        self.assert_locks(f"localhost:{self.redis.servers[0].announced_port}")
        self.assertEqual(select.select(silent, [], [], 0)[0], [])

    def test_hostname_is_used_if_the_ip_address_is_silent(self) -> None:
        self.plan_relays()
        self.launch()
        self.listen(IP)
        self.assert_locks(f"localhost:{self.redis.servers[0].announced_port}")

    def test_certificate_may_have_either_address(self) -> None:
        ca = make_ca(self.directory, "ours")
        for seed, name in (("localhost", "DNS:localhost"), (IP, f"IP:{IP}")):
            with self.subTest(name):
                certificate, key = issue(self.directory, "ours", seed, name)
                files = [f"tls-cert-file {certificate}", f"tls-key-file {key}", f"tls-ca-cert-file {ca}"]
                self.plan(f"bind {HOST} {IP}", "tls-cluster yes", "tls-auth-clients no", *files)
                ports = [support.free_port() for _ in self.redis.servers]
                for server, port in zip(self.redis.servers, ports):
                    server.settings.append(f"tls-port {port}")
                self.launch()
                self.assert_locks(f"{seed}:{ports[0]}", "--tls-ca", ca, scheme="rediss")


if __name__ == "__main__":
    support.main()
