"""Deploys the chart as GitOps tools do: by rendering it without access to the cluster, and applying the result."""

from __future__ import annotations

import json
from pathlib import Path

from clients import Record
from commands import CHART, NODES, assert_passwords_are_private, get, pods, refused, run, selector, uids

VALUES = {
    "fullnameOverride": "locks",
    "nodes": 3,
    "maxTtl": "10s",
    "commonLabels": {"team": "shop"},
    "exporter": {"enabled": True},
    "networkPolicy": {"enabled": True, "clients": [], "monitoring": []},
}
APPLY = ["kubectl", "apply", "--filename=-"]


def render(*options: str) -> str:
    return run("helm", "template", "redlock", CHART, "--values=-", *options, given=json.dumps(VALUES))


def check_network_policies() -> None:
    """This cluster's network does not enforce policies, so this checks only which pods and ports they select."""
    nodes, exporter = (get("networkpolicy", name)["spec"] for name in ("locks", "locks-exporter"))
    assert uids(selector(nodes["podSelector"])) == uids(NODES)
    (rule,) = nodes["ingress"]
    (peer,) = rule["from"]
    assert [each["port"] for each in rule["ports"]] == [each["port"] for each in get("service/locks")["spec"]["ports"]]
    assert selector(peer["podSelector"]) and uids(selector(peer["podSelector"])) == uids("team=shop")
    assert len(pods(selector(exporter["podSelector"]))) == 1 and "ingress" not in exporter


def applies_repeatedly(record: Record, _: Path) -> None:
    def state() -> object:
        return (
            uids(NODES),
            get("statefulset/locks")["spec"],
            get("configmap/locks")["data"],
            get("secret/locks-passwords")["data"],
        )

    with record.step("apply"):
        run(*APPLY, given=render())
        run("kubectl", "rollout", "status", "statefulset/locks", "deployment/locks-exporter", "--timeout=3m")
        assert_passwords_are_private("locks-passwords")
        check_network_policies()
        before = state()
    with record.step("apply again"):
        run(*APPLY, given=render())
        for change in ("nodes=5", "maxTtl=20s"):
            refused("immutable", *APPLY, given=render("--set", change))
        run("kubectl", "delete", "jobs", "--all")
        run(*APPLY, "--server-side", "--force-conflicts", given=render())  # as Argo CD and Flux do
        run("kubectl", "wait", "--for=condition=Complete", "--timeout=60s", "jobs", "--all")
        assert state() == before
        run("kubectl", "exec", "locks-0", "-c", "probe", "--", "redlock", "run", "--try", "job", "--", "true")
        run(*APPLY, "--dry-run=server", given=render("--set=image.tag=next,commonLabels.team=other"))
    assert not record.faults(), record.faults()
