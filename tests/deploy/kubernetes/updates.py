"""Twenty shops and a leader keep their locks through every kind of update. With PING as the probe, they do not."""

from __future__ import annotations

import collections
import json
import subprocess
from pathlib import Path

import commands as page
from clients import CLIENTS, SHOPS, Record, now
from commands import NODES, RELEASED, attempt, follow, get, refused, run, say, succeeds, uids, wait_until
from shared.manual import ROOT, Claim


def install_released_chart() -> list[str]:
    """Returns a command that installs it, with the released CLI and some values that the upgrade must preserve."""
    run("git", "-C", ROOT, "archive", "--prefix=released/", "--output", Path.cwd() / "released.tar", RELEASED, "deploy", "docs")
    run("tar", "--extract", "--file=released.tar")
    run("helm", "package", "released/deploy/helm/redlock", f"--app-version={RELEASED}")
    return [
        "helm",
        "install",
        "redlock",
        "redlock-0.0.0.tgz",
        "--wait",
        "--set=exporter.enabled=true,podLabels.team=shop,persistence.size=1024Mi",
    ]


def install(record: Record, command: list[str]) -> None:
    """The clients start together with the nodes, so they have to wait for them."""
    with record.step("first install"), subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as nodes:
        try:
            wait_until("the chart is installed", lambda: succeeds("kubectl", "get", "statefulset/redlock"))
            run("kubectl", "apply", "--filename", page.EXAMPLES)
            run("kubectl", "scale", "deployment/shop", f"--replicas={SHOPS}")
            output, _ = nodes.communicate(timeout=300)
        finally:
            nodes.kill()
        assert nodes.returncode == 0, output
        run("kubectl", "rollout", "status", "deployment/shop", "deployment/scheduler")
        record.wait_for_work()


def roll(record: Record, name: str, block: Claim) -> None:
    with record.step(name):
        before = uids(NODES)
        follow(block)
        assert len(uids(NODES) - before) == 5, "not all nodes have restarted"
        record.wait_for_work()


def evict(pod: str) -> list[str]:
    return [
        "kubectl",
        "drain",
        "host",
        "--dry-run=server",
        "--timeout=2s",
        "--delete-emptydir-data",
        f"--pod-selector=statefulset.kubernetes.io/pod-name={pod}",
    ]


def replace_volume(record: Record) -> None:
    with record.step("a deleted pod with its volume"):
        before = get("pvc/data-redlock-2")["spec"]["volumeName"]
        run(*evict("redlock-0"))
        with subprocess.Popen(page.script(page.REPLACE_VOLUME), stdout=subprocess.DEVNULL) as block:
            try:
                status = ["kubectl", "exec", "redlock-0", "-c", "probe", "--", "redlock", "status"]
                wait_until("the new node settles", lambda: "settling" in attempt(*status).stdout)
                refused("disruption budget", *evict("redlock-0"))
                assert block.wait(300) == 0
            finally:
                block.kill()
        assert get("pvc/data-redlock-2")["spec"]["volumeName"] != before
        record.wait_for_work()


def restart_clients(record: Record) -> None:
    with record.step("a restart of all clients", ends_clients=True):
        before, began = uids(CLIENTS), now()
        run("kubectl", "rollout", "restart", "deployment/shop", "deployment/scheduler")
        run("kubectl", "rollout", "status", "deployment/shop", "deployment/scheduler")
        wait_until("the old clients are gone", lambda: not uids(CLIENTS) & before)
        assert record.of("grant", "scheduler", began), "no new leader"
    with record.step("the new clients work"):
        record.wait_for_work()


def start_job_twice(record: Record) -> None:
    with record.step("a job that starts twice"):
        for name in ("report-by-hand-1", "report-by-hand-2"):
            run("kubectl", "create", "job", name, "--from=cronjob/report")
        run("kubectl", "wait", "--for=condition=Complete", "--timeout=60s", "job/report-by-hand-1", "job/report-by-hand-2")
        assert len(record.of("grant", "report-by-hand")) == 2  # the judge checks that they take turns


def upgrade_released_chart(record: Record) -> None:
    preserved = {name: get(name)["data"] for name in ("secret/redlock-passwords", "configmap/redlock")}
    run("helm", "upgrade", "redlock", page.CHART, "--reuse-values", "--dry-run=server")
    roll(record, "helm upgrade from the released chart", page.UPGRADE)
    assert {name: get(name)["data"] for name in preserved} == preserved
    assert get("statefulset/redlock")["spec"]["updateStrategy"] == {"type": "RollingUpdate"}
    assert {pod["spec"]["serviceAccountName"] for pod in page.pods("team=shop")} == {"redlock"}
    assert [pod["spec"]["containers"][0]["image"] for pod in page.pods("team=shop")] == ["redlock:latest"] * 6


def keeps_locks(record: Record, judge: Path) -> None:
    install(record, install_released_chart())
    upgrade_released_chart(record)
    start_job_twice(record)
    roll(record, "kubectl rollout restart", page.RESTART)
    replace_volume(record)
    assert len(record.of("grant", "scheduler")) == 1, "the leader has changed"
    restart_clients(record)
    record.stop_clients()
    record.assert_clean(judge)


def loses_locks_with_ping(record: Record, judge: Path) -> None:
    """The chart differs only in its probe. The page's restart follows at once, and takes the change to the pods."""
    install(record, page.script(page.INSTALL))
    assert not record.faults(), record.faults()
    ping = {"exec": {"command": ["sh", "-c", "redis-cli ping | grep -E 'PONG|NOAUTH'"]}, "periodSeconds": 2, "timeoutSeconds": 5}
    containers = [{"name": "probe", "readinessProbe": None}, {"name": "redis", "readinessProbe": ping}]
    run(
        "kubectl",
        "patch",
        "statefulset/redlock",
        "--patch",
        json.dumps({"spec": {"template": {"spec": {"containers": containers}}}}),
    )
    roll(record, "kubectl rollout restart", page.RESTART)
    record.stop_clients()
    assert not record.judge(judge, "shown")["overlaps"], "even without a majority, no lock may have two holders"
    found = collections.Counter(fault.partition(":")[0] for fault in record.faults())
    say(f"with PING: {dict(found)}")
    assert found["lost"] and found["refused"], "the test does not notice a wrong probe"
