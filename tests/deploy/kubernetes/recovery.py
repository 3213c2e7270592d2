"""Clients keep their locks through an invalid configuration, a rollback to another Secret, and full nodes."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

from clients import Record, now
from commands import CHART, EXAMPLES, HELM_UPGRADE, IN_A_NODE, NODES
from commands import attempt, get, refused, run, store_passwords, succeeds, uids, wait_for_nodes, wait_until

TYPO = "--set=redis.extraConfig=maxclient 20000"
# Stores locks until the node refuses one. Together, they would need twice the container's memory.
FILL = """seq 1300 | sed 's/.*/EVAL "for i = 1, 100 do redis.call([[SET]], [[lock:fill:&:]] .. i, string.rep(1, 1000), [[PX]], 600000) end" 0/'"""
EMPTY = """seq 1300 | sed 's/.*/EVAL "for i = 1, 100 do redis.call([[DEL]], [[lock:fill:&:]] .. i) end" 0/'"""


def install(record: Record, *options: str) -> None:
    with record.step("install"):
        run("helm", "install", "redlock", CHART, "--set=maxTtl=10s", *options)
        run("kubectl", "apply", "--filename", EXAMPLES / "sidecar.yaml")
        wait_for_nodes()
        record.wait_for_work(shops=2)


def in_redis(node: int, script: str) -> list[str]:
    return ["kubectl", "exec", f"redlock-{node}", "-c", "redis", "--", "sh", "-c", script]


def redis_cli(node: int, producer: str) -> str:
    """Sends the commands that the shell command `producer` prints."""
    return run(*in_redis(node, f"{producer} | REDISCLI_AUTH=$(cat /etc/redlock/locker) redis-cli --user locker"))


def redis_status(node: int) -> Any:
    return next(each for each in get(f"pod/redlock-{node}")["status"]["containerStatuses"] if each["name"] == "redis")


def wait_for_vote(node: int) -> None:
    probe = [*IN_A_NODE, "redlock", "probe", f"redlock-{node}.redlock.mistakes.svc.cluster.local:6379"]
    wait_until(f"node {node} votes", lambda: succeeds(*probe))


def invalid_configuration(record: Record) -> None:
    with record.step("a typo is refused"):
        before = get("statefulset/redlock")["spec"]
        refused("pre-upgrade", *HELM_UPGRADE, TYPO)
        assert "maxclient 20000" in run("kubectl", "logs", "redlock-pre-upgrade")
        assert get("statefulset/redlock")["spec"] == before
    with record.step("without the hook, it stops only one node"):
        run(*HELM_UPGRADE, TYPO, "--no-hooks")
        wait_until("the last node fails", lambda: "maxclient" in attempt("kubectl", "logs", "redlock-4", "-c", "redis").stdout)
        run("kubectl", "annotate", "pod/redlock-3", "refresh=volumes")  # otherwise, the kubelet takes up to a minute
        run("kubectl", "delete", "pod/redlock-1")
        wait_for_vote(1)
        record.wait_for_work(shops=2)
        attempt(*in_redis(3, "kill 1"))
        wait_until("the container restarts", lambda: redis_status(3)["restartCount"])
        wait_for_vote(3)
    with record.step("a rollback repairs that node"):
        run("helm", "rollback", "redlock", "1")
        wait_for_nodes()
        record.wait_for_work(shops=2)


def rollback_to_another_secret(record: Record) -> None:
    with record.step("switch to another Secret"):
        generated = base64.b64decode(get("secret/redlock-passwords")["data"]["locker"]).decode()
        store_passwords("mine", generated, "new")
        revision = json.loads(run(*HELM_UPGRADE, "--set=existingSecret=mine", "--output=json"))["version"]
        wait_for_nodes()
        store_passwords("mine", "new", generated)
    with record.step("a rollback across the switch is refused"):
        before = uids(NODES), get("statefulset/redlock")["spec"]
        refused("pre-rollback", "helm", "rollback", "redlock")
        assert f"'helm rollback redlock {revision}'" in run("kubectl", "logs", "redlock-pre-rollback")
        run("helm", "rollback", "redlock", str(revision))
        refused("lacks the password", *HELM_UPGRADE, "--set=existingSecret=")
        run("helm", "test", "redlock")  # with the new password
        assert (uids(NODES), get("statefulset/redlock")["spec"]) == before


def survives_mistakes(record: Record, judge: Path) -> None:
    install(record)
    invalid_configuration(record)
    rollback_to_another_secret(record)
    record.stop_clients()
    record.restarts -= {"redlock-3/redis", "redlock-4/redis"}  # the test caused these
    record.assert_clean(judge)


def survives_full_memory(record: Record, judge: Path) -> None:
    # A low threshold makes the nodes rewrite their AOF while they fill up.
    install(record, "--set=redis.resources.limits.memory=64Mi,redis.extraConfig=auto-aof-rewrite-min-size 16mb")
    with record.step("the nodes are full"):
        for node in range(5):
            assert "OOM" in redis_cli(node, FILL)
        full = now()
        refused("memory", *IN_A_NODE, "redlock", "run", "--try", "new", "--", "true")
        refused("failed", "helm", "test", "redlock")
        wait_until(
            "both shops have held their locks for twice the TTL",
            lambda: len({event["w"] for event in record.of("extend", since=full + 20_000_000)}) == 2,
        )
        assert "AOF rewrite finished successfully" in run("kubectl", "logs", "redlock-0", "-c", "redis")
    with record.step("memory is free again"):
        for node in range(5):
            redis_cli(node, EMPTY)
        record.wait_for_work(shops=2)
    record.stop_clients()
    assert not record.judge(judge, "shown")["overlaps"]
    assert {fault.partition(":")[0] for fault in record.faults()} == {"refused"}, record.faults()
