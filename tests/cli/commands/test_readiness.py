"""Ready means that a client could get a lock: every health report is compared with a real attempt, for each node fault."""

import json
import resource
import secrets
import socket
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from health_support import NewNodesTest, becomes, get, label, restart_empty
from server_features import Feature, server_has, skip_without
from support import Node, eventually, free_port, main

from shared.resp import encode

LOCKER, DOCTOR = "locker:choose-a-password@", "doctor:choose-another@"
REQUIRED_KEYS = "~redlock:guard ~redlock:settling ~redlock:voters ~redlock:replicas ~redlock:line:*"


def commands(*lines: str) -> Callable[[Node], None]:
    def send(node: Node) -> None:
        for line in lines:
            reply = node.command(*line.split())
            assert not str(reply).startswith("-"), reply

    return send


def restart(node: Node) -> None:
    """Keeps the users, as a configuration file would."""
    users = [line.split() for line in node.command("ACL", "LIST") if not line.startswith("user default")]
    node.options += tuple(word for user in users for word in ("--user", *user[1:]))
    restart_empty(node)


def load_slowly(node: Node) -> None:
    if server_has(Feature.LOADING_INTERVAL):
        node.command("MSET", *(word for i in range(20000) for word in (f"{i}", secrets.token_hex(256))))
        node.command("SAVE")
        node.options += ("--key-load-delay", "5000", "--loading-process-events-interval-bytes", "1024")
    else:  # it would answer only after every 2 MB of a snapshot, but does so after every 1,000 commands of a log
        (node.directory / "appendonly.aof").write_bytes(b"*1\r\n$4\r\nPING\r\n" * 2_000_000)
        node.options += ("--key-load-delay", "1", "--appendonly", "yes")
    restart(node)


def fill_disk(node: Node, *write: str) -> None:
    assert node.process
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (1, 1))
    node.command(*write)
    eventually(lambda: node.command("PING").startswith("-MISCONF"), "the write fails")


def break_snapshots(node: Node) -> None:
    node.command("CONFIG", "SET", "save", "900 1")
    fill_disk(node, "BGSAVE")


def break_log(node: Node) -> None:
    node.command("CONFIG", "SET", "appendonly", "yes")
    eventually(lambda: node.facts("INFO", "persistence")["aof_rewrite_in_progress"] == "0", "the log exists")
    fill_disk(node, "SET", "other", "data")


def run_endless_script(node: Node) -> None:
    node.command("CONFIG", "SET", "lua-time-limit", "1")
    with socket.create_connection((node.host, node.port)) as caller:
        caller.sendall(encode("EVAL", "while true do end", 0))
        eventually(lambda: node.command("PING").startswith("-BUSY"), "the script runs")


def exhaust_connections(node: Node) -> socket.socket:
    """Returns the only connection that the node allows."""
    last = socket.create_connection((node.host, node.port))
    kills = (encode("CLIENT", "KILL", "TYPE", kind) for kind in ("normal", "pubsub"))
    last.sendall(encode("CONFIG", "SET", "maxclients", 1) + b"".join(kills))
    return last


def change_max_ttl(node: Node) -> None:
    node.command("SET", "redlock:guard", node.command("GET", "redlock:guard").replace(" 30000 ", " 60000 "))


@dataclass
class Fault:
    name: str
    inject: Callable[[Node], object]
    reason: str | None  # what /ready says; None if locks still work
    visible_read_only: bool = True  # to `status` as the user `doctor`
    finding: str = "refused"


FAULTS = [
    Fault("none", commands(), None),
    Fault("optional_permissions", commands("ACL SETUSER locker -publish -subscribe -psetex -type"), None),
    Fault("memory_limit_not_reached", commands("CONFIG SET maxmemory 1gb"), None),
    Fault("killed", Node.kill, "127.0.0.1", finding="unreachable"),
    Fault("frozen", Node.pause, "127.0.0.1", finding="unreachable"),
    Fault("restarted", restart, "settling", finding="settling"),
    Fault("loading", load_slowly, "LOADING"),
    Fault("flushed", commands("FLUSHALL"), "settling", finding="settling"),
    Fault("replica", lambda node: node.command("REPLICAOF", "127.0.0.1", free_port()), "READONLY", finding="replica"),
    Fault(
        "evicting", commands("CONFIG SET maxmemory 1gb", "CONFIG SET maxmemory-policy allkeys-lru"), "evict", finding="evicting"
    ),
    Fault("corrupt_mark", commands("SET redlock:guard nonsense"), "corrupt", finding="guard-mismatch"),
    Fault("other_settings", change_max_ttl, "max_ttl 1m", finding="guard-mismatch"),
    Fault("out_of_memory", commands("CONFIG SET maxmemory 1"), "OOM"),
    Fault("snapshot_fails", break_snapshots, "MISCONF"),
    Fault("log_fails", break_log, "MISCONF"),
    Fault("too_few_replicas", commands("CONFIG SET min-replicas-to-write 1"), "NOREPLICAS"),
    Fault("endless_script", run_endless_script, "BUSY"),
    # Exact text: Redis's own error.
    Fault("connection_limit", exhaust_connections, "max number of clients"),
    # The pause also blocks the EVALSHA in the handshake of a new connection.
    Fault("writes_paused", commands("CLIENT PAUSE 600000 WRITE"), "CLIENT PAUSE", False, "unreachable"),
    Fault("wrong_password", commands("ACL SETUSER locker resetpass >other", "CLIENT KILL USER locker"), "WRONGPASS", False),
    Fault("limited_to_some_names", commands("ACL SETUSER locker resetkeys ~lock:job* ~redlock:*"), None),
    Fault("limited_to_required_keys", commands(f"ACL SETUSER locker resetkeys ~lock:job* {REQUIRED_KEYS}"), None),
    Fault(
        "limited_and_out_of_memory",
        commands("ACL SETUSER locker resetkeys ~lock:job* ~redlock:*", "CONFIG SET maxmemory 1"),
        "OOM",
    ),
    Fault(
        "limited_and_too_few_replicas",
        commands(f"ACL SETUSER locker resetkeys ~lock:job* {REQUIRED_KEYS}", "CONFIG SET min-replicas-to-write 1"),
        "NOREPLICAS",
    ),
    Fault("scripts_forbidden", commands("ACL SETUSER locker -@scripting"), "NOPERM", False),
    Fault("info_forbidden", commands("ACL SETUSER locker -info"), "INFO", False),
    *(
        Fault(f"{command}_forbidden", commands(f"ACL SETUSER locker -{command}"), "NOPERM", False)
        for command in ("set", "del", "pexpire", "pttl")
    ),
]


class DiskNode(Node):
    """When it exceeds its file size limit, the write fails instead of the process."""

    def server_line(self) -> list[str]:
        return ["env", "--ignore-signal=XFSZ", *super().server_line()]


class ReadinessTest(NewNodesTest):
    count = 0  # setUp() adds the nodes
    max_ttl = "30s"

    def setUp(self) -> None:
        super().setUp()
        self.nodes.extend(DiskNode(tempfile.mkdtemp(dir=self.cluster.directory)) for _ in range(3))
        self.needs("agent")
        self.add_documented_users()
        self.init()

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_NODES": self.urls(LOCKER), **changes})

    def urls(self, user: str) -> str:
        return self.cluster.urls(user)

    def succeeds(self, *arguments: str, user: str = LOCKER) -> bool:
        return self.redlock("--nodes", self.urls(user), *arguments).returncode == 0

    def findings(self, *arguments: str, user: str = LOCKER) -> dict[str, dict[str, str]]:
        result = self.redlock("--nodes", self.urls(user), "--json", "doctor", *arguments)
        return {finding["id"]: finding for finding in json.loads(result.stdout)["findings"]}

    def exporter_is_ready(self) -> bool:
        address = self.start("exporter", "--listen", "127.0.0.1:0").stderr.readline().split("/")[2]
        metrics = eventually(lambda: get(address, "/metrics")[1].partition("\nredlock_deployment_ready ")[2], "the first survey")
        return metrics.startswith("1")

    def can_lock(self) -> bool:
        long_timeout = ("--node-timeout", "2s")
        token = self.redlock(*long_timeout, "acquire", "--try", "--ttl", "20s", "job").stdout.strip()
        steps = (("extend", "--ttl", "30s"), ("release",))
        return bool(token) and all(self.succeeds(*long_timeout, *step, "job", token) for step in steps)

    def ready_agent(self) -> str:
        _, address = self.serving("agent", *self.on_socket())
        becomes(address, 200, "3 of 3")
        return address


class Faults(ReadinessTest):
    """Has one test for each entry of FAULTS, which hits two of the three nodes."""

    def check(self, fault: Fault) -> None:
        self.needs("exporter")
        if fault.name == "writes_paused":
            skip_without(Feature.PAUSE_WRITES)
        agent = self.ready_agent()
        for node in self.nodes[:2]:
            if isinstance(kept := fault.inject(node), socket.socket):
                self.enterContext(kept)
        if fault.reason:
            becomes(agent, 503, fault.reason)
        reports = {
            "a real lock": self.can_lock,
            "status": lambda: self.succeeds("status"),
            "probe": lambda: self.succeeds("probe", label(self.nodes[0])),
            "doctor": lambda: fault.finding not in self.findings(),
            "exporter": self.exporter_is_ready,
        }
        if fault.visible_read_only:
            reports["read-only status"] = lambda: self.succeeds("status", user=DOCTOR)
        with ThreadPoolExecutor(len(reports)) as pool:  # so that the timeouts do not add up
            found = dict(zip(reports, pool.map(lambda report: report(), reports.values()), strict=True))
        found["/ready"] = get(agent)[0] == 200
        self.assertEqual(found, dict.fromkeys(found, fault.reason is None))


for entry in FAULTS:
    setattr(Faults, f"test_{entry.name}", lambda self, fault=entry: self.check(fault))


class Reports(ReadinessTest):
    def test_checking_changes_nothing(self) -> None:
        def changes() -> list[str]:
            return [node.facts("INFO", "persistence")["rdb_changes_since_last_save"] for node in self.nodes]

        before = changes()
        for user in (LOCKER, DOCTOR):
            self.assertTrue(self.succeeds("status", user=user))
            self.assertNotIn("refused", self.findings(user=user))
        self.assertEqual(changes(), before)

    def test_a_minority_that_refuses_writes_loses_only_its_votes(self) -> None:
        agent = self.ready_agent()
        break_snapshots(self.nodes[0])
        becomes(agent, 200, "2 of 3")
        self.assertIn("MISCONF", self.expect(self.redlock("status"), 0).stdout)
        self.nodes[0].command("CONFIG", "SET", "stop-writes-on-bgsave-error", "no")
        becomes(agent, 200, "3 of 3")
        self.assertNotIn("refused", self.findings(user=DOCTOR))

    def test_an_agent_with_a_read_only_user_is_not_ready(self) -> None:
        _, address = self.serving("agent", *self.on_socket(), "--nodes", self.cluster.urls(DOCTOR))
        becomes(address, 503, "NOPERM")

    def test_an_agent_that_may_not_write_the_trial_key_names_the_cure(self) -> None:
        for node in self.nodes:
            node.command("ACL", "SETUSER", "locker", "resetkeys", "~lock:job*", *REQUIRED_KEYS.split()[:-1])
        becomes(self.serving("agent", *self.on_socket())[1], 503, "NOPERM", "~redlock:line:*")
        self.assertTrue(self.succeeds("status") and self.succeeds("probe", label(self.nodes[0])))

    def test_a_probe_takes_a_lock_and_leaves_nothing_behind(self) -> None:
        node = self.nodes[0]

        def changes() -> int:
            return int(node.facts("INFO", "persistence")["rdb_changes_since_last_save"])

        keys, before = sorted(node.command("KEYS", "*")), changes()
        self.assertTrue(self.succeeds("probe", label(node), user=DOCTOR))
        self.assertEqual(changes(), before)
        self.assertTrue(self.succeeds("probe", label(node)))
        self.assertGreater(changes(), before)
        self.assertEqual(sorted(node.command("KEYS", "*")), keys)

    def test_doctor_names_the_commands_that_the_lock_user_lacks(self) -> None:
        skip_without(Feature.ACL_DRYRUN)
        self.assertNotIn("missing-privileges", self.findings("--lock-user", "locker", user=DOCTOR))
        self.nodes[0].command("ACL", "SETUSER", "locker", "-@scripting")
        finding = self.findings("--lock-user", "locker", user=DOCTOR)["missing-privileges"]
        self.assertEqual(finding["remedy"], "allow the user locker to run EVAL, EVALSHA on the keys lock:*")

    def test_doctor_notes_a_user_who_is_limited_to_some_names(self) -> None:
        self.assertNotIn("limited-user", self.findings())
        self.nodes[0].command("ACL", "SETUSER", "locker", "resetkeys", "~lock:orders:*", "~redlock:*")
        reports = [self.findings()]
        if server_has(Feature.ACL_DRYRUN):
            reports.append(self.findings("--lock-user", "locker", user=DOCTOR))
        for findings in reports:
            self.assertEqual(findings["limited-user"]["severity"], "note")
            self.assertFalse({"refused", "missing-privileges"} & findings.keys())

    def test_the_agent_logs_once_why_it_is_not_ready(self) -> None:
        log = Path(self.path("log"))
        with log.open("w") as file:
            self.start("agent", *self.on_socket(), "--health", "127.0.0.1:0", "--max-ttl", "60s", stderr=file)
        eventually(lambda: "not ready" in log.read_text(), "the reason is logged")
        checks = self.nodes[0].calls("mget")
        eventually(lambda: self.nodes[0].calls("mget") > checks + 1, "the agent has checked again")
        for node in self.nodes:
            change_max_ttl(node)
        eventually(lambda: "is ready" in log.read_text(), "the recovery is logged")
        (line,) = (line for line in log.read_text().splitlines() if "not ready" in line)
        self.assertRegex(line, "max_ttl 30s.*agent.*max_ttl 1m")


class LatePasswordFile(ReadinessTest):
    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_PASSWORD_FILE": self.path("password"), **changes})

    def init(self) -> None:
        self.expect(self.redlock("init", "--force", "--yes", env=super().env()), 0)  # only services wait for the file

    def test_services_use_the_file_once_it_appears(self) -> None:
        self.needs("exporter")
        for node in self.nodes:
            node.command("CONFIG", "SET", "requirepass", "choose-a-password")
        lines = (
            ("agent", *self.on_socket()),
            ("exporter", "--listen", "127.0.0.1:0"),
            ("probe", label(self.nodes[0]), "--user", "locker"),
        )
        services = [self.serving(*arguments, "--nodes", self.cluster.urls())[1] for arguments in lines]
        for address, reason in zip(services, ("NOAUTH", "0 of 3", "authentication"), strict=True):
            becomes(address, 503, reason)
        Path(self.path("password")).write_text("choose-a-password\n")
        for address in services:
            becomes(address, 200)

    def test_nodes_without_a_password_do_not_need_the_file(self) -> None:
        becomes(self.serving("agent", *self.on_socket(), "--nodes", self.cluster.urls())[1], 200)


if __name__ == "__main__":
    main()
