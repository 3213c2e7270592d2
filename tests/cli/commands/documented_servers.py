"""Servers that run with the manual's configuration files. Only their addresses and directories differ."""

import json
import re
import shlex
import socket
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from server_features import Feature, skip_without
from support import LIMIT, OwnNodesTest, free_port

from shared import manual
from shared.processes import environment
from shared.redis_cluster import wait_until
from shared.redis_server import HOST, RedisServer
from shared.resp import encode, read_reply, status_or_raise

SERVER, REPLICA, SENTINEL, CLIENT = (block.code for block in manual.blocks("docs/operate/sentinel.md"))


def documented_user(name: str) -> str:
    """Returns the line of acl.md that creates the user on a current server."""
    return next(block.code.strip() for block in manual.blocks("docs/operate/acl.md") if block.code.startswith(f"user {name} "))


def password_of(user: str) -> str:
    (password,) = re.findall(rf"^user {user} on >(\S+)", SERVER, re.MULTILINE)
    return password


def runbook_step(heading: str, number: int, beginning: str) -> list[list[str]]:
    """Returns the words of each command that begins so in a numbered step of a procedure. There is at least one."""
    procedures = manual.text("docs/operate/runbook.md") + "\n" + manual.text("docs/operate/sentinel.md")
    section = procedures.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    (step,) = re.findall(rf"^{number}\. .*\n(?:   .*\n)*", section, re.MULTILINE)
    commands = [shlex.split(code) for code in re.findall(r"`([^`]+)`", step) if code.startswith(beginning)]
    assert commands, f"no {beginning} in: {step}"
    return commands


class ConfiguredServer(RedisServer):
    """Keeps its configuration file and its data across restarts. call() logs in as the administrator."""

    def __init__(self, parent: str, configuration: str, *options: str) -> None:
        port = free_port()
        super().__init__(Path(parent, str(port)), *options, port=port)
        self.directory.mkdir()
        self.file = self.directory / "redis.conf"
        rest = re.sub(r"^(bind|port|dir) .*\n", "", configuration, flags=re.MULTILINE)
        self._original = f"bind {HOST}\nport {port}\ndir {self.directory}\n{rest}"
        self.reset_file()

    def reset_file(self) -> None:
        self.file.write_text(self._original, encoding="utf-8")

    def server_line(self) -> list[str]:
        return ["redis-server", str(self.file), *map(str, self.options)]

    def boot(self) -> None:
        self.start()
        self.wait_up()

    def restart(self) -> None:
        self.kill()
        self.boot()

    def call(self, *arguments: object, timeout: float = LIMIT, convert: Callable[[str], object] = status_or_raise) -> Any:
        with socket.create_connection((self.host, self.port), timeout) as connection, connection.makefile("rb") as stream:
            connection.sendall(encode("AUTH", "admin", password_of("admin")) + encode(*arguments))
            read_reply(stream, status_or_raise)
            return read_reply(stream, convert)

    def wait_for_replicas(self, *replicas: "ConfiguredServer") -> None:
        def are_online() -> bool:
            info = self.facts("INFO", "replication")
            ports = re.findall(r"port=(\d+),state=online", str(info))
            return info["role"] == "master" and sorted(map(int, ports)) == sorted(replica.port for replica in replicas)

        wait_until(are_online, f"the master on port {self.port} has {len(replicas)} replicas", 2 * LIMIT)


class DocumentedServersTest(OwnNodesTest):
    """The CLI reads the file `redlock.conf` in the test's directory."""

    count = 0
    are_new = True

    def setUp(self) -> None:
        skip_without(Feature.ACL_DRYRUN)
        super().setUp()
        for user in ("locker", "doctor"):
            Path(self.path(user)).write_text(password_of(user), encoding="utf-8")

    def env(self, **changes: str) -> dict[str, str]:
        return environment(REDLOCK_CONFIG=self.path("redlock.conf"), **changes)

    def server(self, configuration: str, *options: str) -> ConfiguredServer:
        server = ConfiguredServer(self.directory, configuration, *options)
        self.addCleanup(server.kill)
        server.boot()
        return server

    def as_doctor(self, *arguments: str) -> Any:
        return self.redlock("--user", "doctor", "--password-file", self.path("doctor"), *arguments)

    def diagnosis(self) -> Any:
        return json.loads(self.as_doctor("doctor", "--lock-user", "locker", "--json").stdout)

    def holder(self, name: str, *options: str) -> Any:
        holder = self.start("run", *options, name, "--", "sh", "-c", "echo on; exec cat", stdin=subprocess.PIPE)
        self.addCleanup(holder.stdin.close)
        self.assertEqual(holder.stdout.readline(), "on\n")
        return holder

    def assert_succeeds(self, process: Any) -> None:
        """Lets a holder finish its command, and waits for the process."""
        _, log = process.communicate()
        self.assertEqual(process.returncode, 0, log)


class DocumentedSentinelTest(DocumentedServersTest):
    """Has the deployment of docs/operate/sentinel.md after its first start."""

    def setUp(self) -> None:
        super().setUp()
        self.master = self.server(SERVER)
        self.replicas = [self.new_replica() for _ in range(2)]
        self.master.wait_for_replicas(*self.replicas)
        self.sentinels = [self.server(self.with_master(SENTINEL), "--sentinel") for _ in range(3)]
        for sentinel in self.sentinels:
            self.wait_for_discovery(sentinel)
        ports = (sentinel.port for sentinel in self.sentinels)
        client = re.sub(r"10\.0\.0\.\d", lambda _: f"{HOST}:{next(ports)}", CLIENT)
        Path(self.path("redlock.conf")).write_text(client.replace("/etc/redlock/password", self.path("locker")), encoding="utf-8")
        Path(self.path("redlock.conf")).chmod(0o640)
        self.expect(self.redlock("init", "--force", "--yes"), 0)

    def with_master(self, configuration: str) -> str:
        return configuration.replace("10.0.0.1 6379", f"{HOST} {self.master.port}")

    def new_replica(self) -> ConfiguredServer:
        return self.server(SERVER + self.with_master(REPLICA))

    @staticmethod
    def wait_for_discovery(sentinel: ConfiguredServer) -> None:
        def has_reached_all() -> bool:
            peers = [*sentinel.call("SENTINEL", "REPLICAS", "locks"), *sentinel.call("SENTINEL", "SENTINELS", "locks")]
            fields = [dict(zip(peer[::2], peer[1::2])) for peer in peers]
            return sorted(peer["flags"] for peer in fields if peer["runid"]) == ["sentinel"] * 2 + ["slave"] * 2

        wait_until(has_reached_all, "the Sentinel has reached both replicas and both other Sentinels")

    def follow_failover(self) -> ConfiguredServer:
        """Waits until all Sentinels name a replica, and updates `master` and `replicas`. Returns the former master."""

        def successor() -> ConfiguredServer | None:
            named = {int(sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "locks")[1]) for sentinel in self.sentinels}
            return next((replica for replica in self.replicas if named == {replica.port}), None)

        wait_until(successor, "the Sentinels name a new master", 2 * LIMIT)
        former, promoted = self.master, successor()
        assert promoted
        self.master, self.replicas = promoted, [former, *(other for other in self.replicas if other is not promoted)]
        return former
