"""Carries out docs/operate/compose.md as written, with the image of deploy/Dockerfile and the default settings."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event
from unittest import mock

import redis
from containers import PROGRAM, ROOT, eventually, main, run, skip
from shared import images, manual
from shared.name_server import NameServer
from shipped_node import STORE, Operator

START, LOCK, OVERRIDE, APP, LOOK, ROLL, REMOVE = manual.COMPOSE.blocks()
TOP = tempfile.TemporaryDirectory()  # holds only compose.yaml, as after a download
DEPLOY = Path(TOP.name, "deploy")
MAX_TTL = 30
NODES = [f"node{number}" for number in range(1, 6)]
# Tries to store 150 MB on a node.
FILL = """REDISCLI_AUTH=$(cat /etc/redlock/locker) redis-cli --user locker -r 150 EVAL \
  "redis.call('SET', 'redlock:filler:' .. table.concat(redis.call('TIME')), string.rep('x', 1e6))" 0"""
RELEASE = "0c8d0bf8"  # 0.8.0


def find_compose() -> None:
    """Debian 12 has only Compose 1, so the plug-in may have to come from conda-forge."""
    if subprocess.run(["docker", "compose", "version"], capture_output=True, check=False).returncode == 0:
        return
    prefix = images.CACHE / "redlock/compose"
    if not (prefix / "bin/docker-compose").exists():
        if not shutil.which("micromamba"):
            skip("it needs 'docker compose', or micromamba to fetch it")
        run("micromamba", "create", "-yq", "-p", prefix, "--override-channels", "-c", "conda-forge", "docker-compose")
    Path(TOP.name, "cli-plugins").mkdir()
    Path(TOP.name, "cli-plugins/docker-compose").symlink_to(prefix / "bin/docker-compose")
    os.environ["DOCKER_CONFIG"] = TOP.name


def prepare() -> None:
    find_compose()
    DEPLOY.mkdir()
    shutil.copy(ROOT / "deploy/compose.yaml", DEPLOY)
    defaults = {row[0].strip("`"): row[1].strip("`") for row in manual.table(manual.COMPOSE.page, "variable")}
    for name in defaults:
        os.environ.pop(name, None)
    images.import_tree(images.base_tree(), images.BASE)
    images.build(PROGRAM, defaults["AGENT_IMAGE"])
    images.import_tree(images.redis_tree(), defaults["REDIS_IMAGE"], images.REDIS_SETTINGS)


def start_upstream_dns(engine: int) -> None:
    """Gives the engine's host a DNS server that knows another machine named node1."""
    # Not a loopback address: with `dns_opt`, older engines would look for that inside the container, and resolve nothing.
    run("ip", "address", "add", "192.0.2.77/32", "dev", "lo")
    server = NameServer("192.0.2.77")
    for name in ("node1", "node1.office.test"):
        server.set(name, "127.0.0.78")
    file = server.settings(Path(TOP.name), search="office.test")["/etc/resolv.conf"]
    run("nsenter", f"--target={engine}", "--mount", "--pid", "mount", "--bind", file, "/etc/resolv.conf")


def compose(*arguments: str) -> str:
    return run("docker", "compose", *arguments, cwd=DEPLOY)


def carry_out(block: manual.Block, directory: Path = DEPLOY) -> str:
    return run("bash", "-ec", block.code, cwd=directory)


def passwords() -> list[str]:
    return compose("exec", "-T", "agent", "cat", "/run/agent/password", "/run/logins/locker", "/run/logins/doctor").split()


def connect() -> redis.Redis:
    return redis.Redis("127.0.0.1", 6380, password=passwords()[0], socket_timeout=20)


def ask_nodes(*command: str) -> list[str]:
    """Sends the command to each node directly. That can store a key which, unlike a lock, outlasts the quarantine."""
    as_locker = 'REDISCLI_AUTH=$(cat /etc/redlock/locker) redis-cli --user locker "$@"'
    return [compose("exec", "-T", node, "sh", "-c", as_locker, "sh", *command).strip() for node in NODES]


def take(agent: redis.Redis, name: str, value: str) -> bool:
    """Takes a lock with the longest TTL that the agent allows."""
    try:
        return bool(agent.set(name, value, nx=True, ex=MAX_TTL))
    except redis.ResponseError as error:
        assert "NOQUORUM" in str(error), error
        return False


@contextmanager
def locks_in_use() -> Iterator[None]:
    """One client keeps a lock, a second one asks for it, and a third takes free locks. Any refusal or error fails."""
    agent, end = connect(), Event()
    kept = agent.lock("kept", timeout=10, thread_local=False)
    assert kept.acquire(blocking=False)

    def use() -> None:
        while not end.wait(0.2):
            kept.reacquire()
            assert not agent.lock("kept", timeout=10).acquire(blocking=False), "two holders"
            with agent.lock(f"free:{time.monotonic_ns()}", timeout=10, blocking_timeout=0):
                pass
        kept.release()

    with ThreadPoolExecutor(1) as pool:
        using = pool.submit(use)
        try:
            yield
        finally:
            end.set()
        using.result()


class Compose(unittest.TestCase):
    """The tests share one deployment, since each start takes 30 s. Each leaves it ready."""

    @classmethod
    def setUpClass(cls) -> None:
        carry_out(START, DEPLOY.parent)

    @classmethod
    def tearDownClass(cls) -> None:
        carry_out(REMOVE)
        assert run("docker", "ps", "--all", "--quiet") + run("docker", "volume", "ls", "--quiet") == ""

    def setUp(self) -> None:
        for number in range(1, 6):  # `up` waits only for a majority
            compose("exec", "-T", "agent", "redlock", "probe", f"node{number}:6379", "--wait", "1m")

    def test_the_host_and_a_container_take_locks(self) -> None:
        self.assertEqual(carry_out(LOCK), LOCK.output)
        self.assertRegex(carry_out(LOOK), r"(?s)ready.*report.*report")
        override = DEPLOY / "compose.override.yaml"
        override.write_text(OVERRIDE.code)
        self.addCleanup(override.unlink)
        self.assertEqual(carry_out(APP), APP.output)
        self.assertEqual(connect().get("invoice"), b"me")

    def test_the_nodes_have_the_settings_and_users_of_the_manual(self) -> None:
        written = compose("exec", "-T", "node1", "cat", "/tmp/redis.conf", "/tmp/users.acl")
        settings = manual.blocks("docs/operate/redis.md")[0].code.splitlines()
        locker, _, doctor, *_ = (block.code.strip() for block in manual.blocks("docs/operate/acl.md"))
        locker += " +scan"
        wanted = {re.sub(r" >\S+", "", line) for line in (*settings, locker, doctor) if not line.startswith(("bind", "#"))}
        wanted |= {"dir /data", "aclfile /tmp/users.acl"}
        self.assertEqual(set(re.sub(r" #[0-9a-f]{64}", "", written).splitlines()) - {""}, wanted)
        login = ("--user", "doctor", "--password-file", "/run/logins/doctor")
        compose("exec", "-T", "agent", "redlock", *login, "doctor", "--lock-user", "locker")  # a warning is exit code 1

    def test_the_runbook_finds_and_breaks_locks(self) -> None:
        agent = compose("ps", "--quiet", "agent").strip()
        cli, terminal_cli = (["docker", "exec", flags, agent, "redlock"] for flags in ("-i", "-it"))
        Operator(cli, "/run/logins/doctor", terminal_cli).find_and_break_locks(connect(), MAX_TTL)

    def test_nothing_is_open_and_no_password_shows(self) -> None:
        with self.assertRaises(redis.AuthenticationError):
            redis.Redis("127.0.0.1", 6380).set("a", "b", nx=True, ex=1)
        inspected = run("docker", "inspect", *compose("ps", "--all", "--quiet").split())
        published = [port for each in json.loads(inspected) for port in each["NetworkSettings"]["Ports"].values() if port]
        self.assertEqual(published, [[{"HostIp": "127.0.0.1", "HostPort": "6380"}]])
        self.assertEqual(len(set(passwords())), 3)
        visible = inspected + compose("logs") + compose("config") + compose("top")
        for password in passwords():
            self.assertRegex(password, "^[0-9a-f]{48}$")
            self.assertNotIn(password, visible)
        for service in ("agent", "node1"):
            self.assertRegex(compose("exec", "-T", service, "cat", "/proc/1/status"), r"(?s)Uid:\s+[1-9].*CapBnd:\s+0+\n")
            self.assertRegex(compose("exec", "-T", service, "cat", "/proc/1/mounts"), r"(?m)^\S+ / \S+ ro,")

    def test_a_rolling_restart_loses_and_refuses_no_lock(self) -> None:
        before = set(compose("ps", "--quiet").split())
        with locks_in_use():
            carry_out(ROLL)
        self.assertEqual(len(set(compose("ps", "--quiet").split()) - before), 5)

    def test_a_lock_outlives_the_agent_and_two_nodes(self) -> None:
        agent = connect()
        self.assertTrue(take(agent, "outlives", "first"))
        compose("stop", "agent", "node1", "node2")
        for service in ("node2", "node1", "agent"):  # in this order, the nodes get each other's address
            run("docker", "start", f"redlock-{service}-1")
        compose("up", "--wait")
        self.assertFalse(take(agent, "outlives", "second"))
        self.assertTrue(take(agent, "beside", "second"))

    def test_the_chart_pins_the_same_redis(self) -> None:
        (tag,) = set(re.findall(r"(?m)^redis:(\d+\.\d+\.\d+-\w+)$", compose("config", "--images")))
        self.assertRegex((ROOT / "deploy/helm/redlock/values.yaml").read_text(), rf"tag: {tag}\s")

    def test_containers_can_scrape_the_agent(self) -> None:
        scrape = r"exec 3<>/dev/tcp/agent/19638; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; cat <&3"
        self.assertIn("redlock_agent_commands_total", compose("exec", "-T", "node1", "bash", "-ec", scrape))

    def test_the_name_of_a_removed_node_does_not_resolve_outside_the_project(self) -> None:
        self.addCleanup(compose, "up", "--wait")
        compose("rm", "--stop", "--force", "node1")
        ordinary = ("docker", "run", "--rm", "--network=redlock_default", images.BASE)
        self.assertIn("127.0.0.78", run(*ordinary, "getent", "hosts", "node1"))
        with self.assertRaisesRegex(AssertionError, "ended with 2"):
            compose("exec", "-T", "agent", "getent", "hosts", "node1")

    def test_the_agent_resolves_the_full_name_of_an_external_host(self) -> None:
        self.assertIn("127.0.0.78", compose("exec", "-T", "agent", "getent", "hosts", "node1.office.test"))

    def test_the_data_survives_a_power_loss_that_tears_every_log(self) -> None:
        ask_nodes("EVAL", STORE, "1", "redlock:test:torn")
        compose("kill")
        for node in NODES:
            compose("run", "--rm", "--no-deps", "-T", node, "sh", "-c", "truncate -s +200 /data/*/*.incr.aof")
        compose("up", "--wait")
        self.setUp()
        self.assertEqual(compose("logs").count("WARNING: repaired"), 5)
        self.assertEqual(ask_nodes("GET", "redlock:test:torn"), ["first"] * 5)
        self.assertTrue(take(connect(), "torn", "first"))

    def test_at_the_memory_limit_new_locks_are_refused_and_held_ones_stay(self) -> None:
        self.addCleanup(compose, "up", "--wait")
        self.addCleanup(carry_out, REMOVE)
        self.enterContext(mock.patch.dict(os.environ, NODE_MEMORY="64m"))
        compose("up", "--detach")  # --wait would fail, since the running agent is unhealthy while all nodes settle
        self.setUp()
        agent = connect()
        held = agent.lock("held", timeout=MAX_TTL)
        self.assertTrue(held.acquire(blocking=False))
        for node in NODES:
            self.assertIn("OOM", compose("exec", "-T", node, "sh", "-c", FILL))
            self.assertTrue(held.reacquire())
        with self.assertRaisesRegex(redis.ResponseError, "memory"):
            for number in range(50):  # the filler's connection has freed a little memory
                agent.set(f"large:{number}", os.urandom(60_000), nx=True, ex=MAX_TTL)
        self.assertTrue(held.reacquire())
        held.release()
        states = run("docker", "inspect", "--format={{.RestartCount}} {{.State.OOMKilled}}", *compose("ps", "-q", *NODES).split())
        self.assertEqual(states.splitlines(), ["0 false"] * 5)

    def test_a_released_installation_upgrades_with_its_passwords_and_locks(self) -> None:
        released = DEPLOY / "released.yaml"
        released.write_text(run("git", "show", f"{RELEASE}:deploy/compose.yaml", cwd=ROOT))
        images.import_tree(images.redis_tree(), "redis:7.4.12-bookworm", images.REDIS_SETTINGS)
        carry_out(REMOVE)
        compose("--file", released.name, "up", "--wait")
        before = passwords()
        self.setUp()
        ask_nodes("EVAL", STORE, "1", "redlock:test:upgraded")
        with locks_in_use():  # the first step of a rolling upgrade
            compose("up", "--detach", "--no-deps", "--force-recreate", "node1")
            self.setUp()
        compose("up", "--wait")
        self.setUp()
        self.assertEqual(passwords(), before)
        self.assertEqual(ask_nodes("GET", "redlock:test:upgraded"), ["first"] * 5)

    def down_and_up(self, *options: str) -> None:
        """The next holder gets the lock only when the first one's time is over, and has a larger fencing token."""
        name, agent = f"over{len(options)}", connect()
        began = time.monotonic()
        self.assertTrue(take(agent, name, "first"))
        fence = int(agent.execute_command("REDLOCK.FENCE", name, "first"))
        compose("down", *options)
        compose("up", "--detach")
        eventually(lambda: "can connect" in compose("logs", "agent"), "the agent listens")
        agent = connect()
        self.assertLess(time.monotonic() - began, MAX_TTL, "the machine is too slow for this test to show anything")
        with self.assertRaisesRegex(AssertionError, "ended with 69"):
            compose("exec", "-T", "agent", "redlock", "health", "127.0.0.1:6381")
        eventually(lambda: take(agent, name, "second"), "the lock is free", 3 * MAX_TTL)
        self.assertGreater(time.monotonic() - began, MAX_TTL)
        self.assertGreater(int(agent.execute_command("REDLOCK.FENCE", name, "second")), fence)
        compose("up", "--wait")

    def test_down_and_up_keeps_the_passwords_and_gives_no_lock_twice(self) -> None:
        before = passwords()
        self.down_and_up()
        self.assertEqual(passwords(), before)

    def test_new_volumes_have_new_passwords_and_give_no_lock_twice(self) -> None:
        before = passwords()
        self.down_and_up("--volumes")
        self.assertEqual(set(passwords()) & set(before), set())

    def test_the_agents_password_and_port_can_be_chosen(self) -> None:
        generated, variables = passwords()[0], DEPLOY / ".env"
        for password, port in (("a b$c\\n%s", 6390), (generated, 6380)):
            variables.write_text(f"AGENT_PASSWORD='{password}'\nAGENT_PORT={port}\n")
            compose("up", "--wait")
            self.assertTrue(take(redis.Redis("127.0.0.1", port, password=password), f"port:{port}", "me"))
        variables.unlink()
        compose("up", "--wait")


if __name__ == "__main__":
    with TOP:
        main(prepare, start_upstream_dns)
