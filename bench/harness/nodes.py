"""Starts Redis masters on free ports, by default without persistence, so that the disk does not influence the results. Also starts
the proxy that simulates a network delay before them."""
import contextlib
import os
import time
from pathlib import Path

from shared.certificates import issue, make_ca
from shared.ports import free_port
from shared.processes import output
from shared.redis_server import RedisServer, start_all

from .processes import Talker, directory

# Only these commands count as requests of clients. The statistics of the servers also contain other commands, which run
# only inside Lua scripts.
REQUESTS = ("set", "eval", "evalsha", "subscribe", "unsubscribe")


def initialize(program: Path, urls: str, *options: object) -> None:
    """Skips the quarantine of 30 s. No client may be running."""
    output([program, "--nodes", urls, "--connect-timeout", "10s", "init", "--force", "--yes", *options])


class Nodes:
    def __init__(self, count, tls=False, max_clients=4000, syncs=False):
        self.directory = directory()
        self.ca = make_ca(self.directory, "bench") if tls else None
        self.ports = [free_port() for _ in range(count)]
        self.servers = [self._server(port, max_clients, syncs) for port in self.ports]
        start_all(self.servers)

    def _server(self, port, max_clients, syncs):
        options = ["--maxclients", max_clients, "--loglevel", "warning"]
        if syncs:
            options += ["--appendonly", "yes", "--appendfsync", "always", "--appendfilename", f"{port}.aof"]
        if not self.ca:
            return RedisServer(self.directory, *options, port=port)
        certificate, key = issue(self.directory, "bench", f"node-{port}", "IP:127.0.0.1")
        return RedisServer(self.directory, *options, "--tls-port", port, "--tls-auth-clients", "no",
                           "--tls-ca-cert-file", self.ca, "--tls-cert-file", certificate, "--tls-key-file", key)

    def initialize(self, program: Path, *options: str) -> None:
        scheme, tls = ("rediss", ["--tls-ca", self.ca]) if self.ca else ("redis", [])
        initialize(program, ",".join(f"{scheme}://127.0.0.1:{port}" for port in self.ports), *tls, *options)

    def urls(self) -> str:
        return ",".join(server.url() for server in self.servers)

    def flush(self) -> None:
        for server in self.servers:
            server.call("FLUSHALL")

    def received(self) -> int:
        """Returns how many bytes all nodes have received."""
        return sum(int(server.facts("INFO", "stats")["total_net_input_bytes"]) for server in self.servers)

    def start_again(self, i):
        start_all([self.servers[i]])

    def kill(self, i):
        self.servers[i].end()

    def hang(self, i):
        self.servers[i].pause()

    def go_on(self, i):
        self.servers[i].resume()

    def follow(self, i: int, port: int) -> None:
        """Makes a server the replica of the one at `port`."""
        self.servers[i].call("REPLICAOF", "127.0.0.1", port)

    def follows(self, i: int) -> bool:
        return bool(self.servers[i].facts("INFO", "replication").get("master_link_status") == "up")

    def put_first(self):
        """Lets the nodes run before the clients, as if they had machines of their own. That needs a privilege."""
        with contextlib.suppress(PermissionError):
            for server in self.servers:
                os.sched_setscheduler(server.process.pid, os.SCHED_FIFO, os.sched_param(1))

    def drop_connections(self):
        """Ends the connections of all clients."""
        for server in self.servers:
            server.call("CLIENT", "KILL", "TYPE", "normal")

    def slowest_answer(self, until, pause=0.002):
        """Asks the nodes again and again until the event `until`, and returns the longest time to an answer, in ms."""
        slowest = 0.0
        while not until.is_set():
            for server in self.servers:
                began = time.monotonic()
                server.call("PING")
                slowest = max(slowest, (time.monotonic() - began) * 1000)
            time.sleep(pause)
        return slowest

    def forget(self, key):
        """Deletes the key of a lock that a client may have left. Otherwise the next client that uses the name would
        wait until the key expires."""
        for server in self.servers:
            server.call("DEL", key, f"lock:{key}")  # only this library adds a prefix

    def fill(self, locks: int) -> None:
        """Stores so many locks on each node, which last for an hour."""
        script = ("for i = ARGV[1], ARGV[2] do redis.call('SET', 'lock:order:' .. i, redis.sha1hex(i):sub(9), 'EX', 3600) end "
                  "return 1")
        for server in self.servers:
            for done in range(0, locks, 100_000):
                server.call("EVAL", script, 0, done + 1, min(locks, done + 100_000))

    def requests(self):
        """Returns the approximate number of requests that all nodes received. The servers also count the commands
        inside scripts. A script that hands a lock over runs SET twice, for the key and the queue, and PUBLISH once. No
        client sends PUBLISH itself, so its count says how many SETs to subtract. The result is slightly off if some
        waiters are not subscribed, or if a waiter hands the lock over."""
        total = 0
        for server in self.servers:
            stats = {name: int(value.split(",")[0].split("=")[1]) for name, value in server.facts("INFO", "commandstats").items()
                     if name.startswith("cmdstat_")}
            total += sum(stats.get(f"cmdstat_{name}", 0) for name in REQUESTS[1:])
            total += max(0, stats.get("cmdstat_set", 0) - 2 * stats.get("cmdstat_publish", 0))
        return total

    def cpu_us(self):
        stats = [server.facts("INFO", "cpu") for server in self.servers]
        return sum(float(one["used_cpu_user"]) + float(one["used_cpu_sys"]) for one in stats) * 1e6

    def memory(self):
        return sum(int(server.facts("INFO", "memory")["used_memory"]) for server in self.servers)

    def stop(self):
        for server in self.servers:
            server.end()


class Delay:
    """A proxy before the nodes that delays every byte by `ms` each way. It has one port for each of theirs, in the same
    order."""

    def __init__(self, program, ms, ports):
        self._proxy = Talker([program, round(ms * 1000), *ports])
        self.ports = [int(word) for word in self._proxy.line().split()]

    def stop(self):
        self._proxy.end()


def redis_version():
    return output(["redis-server", "--version"]).split("v=")[1].split()[0]
