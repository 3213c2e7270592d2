"""The rest of the page on the cluster: TLS, own passwords, the exporter, refused changes, and the spreading over hosts."""

from __future__ import annotations

import base64
import collections
import json
import urllib.request
from pathlib import Path
from typing import Any

import commands as page
import dashboard
import yaml
from clients import Record
from commands import CHART, EXAMPLES, HELM_UPGRADE, IN_A_NODE, NODES, apply, follow, get, pods, refused, run, uids, wait_until

PASSWORDS = ["with 'blanks\" and $igns #1", "the-next-one"]


def make_secrets() -> None:
    Path("locker").write_text("\r\n".join(PASSWORDS), encoding="utf-8")
    Path("doctor").write_text("for-the-doctor\n", encoding="utf-8")
    new = "openssl req -x509 -days 365 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes".split()
    run(*new, *"-subj /CN=authority -keyout ca.key -out ca.crt".split())
    names = "subjectAltName=DNS:*.redlock.tls.svc.cluster.local"
    run(*new, *"-subj /CN=nodes -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt -addext".split(), names)


def metrics() -> str:
    address = get("service/redlock-exporter")["spec"]["clusterIP"]
    try:
        with urllib.request.urlopen(f"http://{address}:19637/metrics", timeout=10) as answer:
            return str(answer.read().decode())
    except OSError:
        return ""


def operator_kind(kind: str) -> Any:
    """Stands in for a definition of the Prometheus operator. It accepts any content."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{kind.lower()}s.monitoring.coreos.com"},
        "spec": {
            "group": "monitoring.coreos.com",
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": f"{kind.lower()}s"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        },
    }


def tls_and_exporter(record: Record, judge: Path) -> None:
    with record.step("install with TLS and own passwords"):
        make_secrets()
        follow(page.INSTALL_WITH_TLS)
        shop = yaml.safe_load((EXAMPLES / "sidecar.yaml").read_text())
        shop["spec"]["template"]["spec"]["volumes"][0]["projected"]["sources"] = yaml.safe_load(
            page.SOURCES_WITH_TLS.block().code
        )
        apply(shop)
        record.wait_for_work(shops=2)
        assert "rediss://" in run(*IN_A_NODE, "redlock", "config")
        log_in = [
            *IN_A_NODE,
            "sh",
            "-c",
            "cat >/dev/shm/password && redlock --password-file /dev/shm/password run --try x -- true",
        ]
        for password in PASSWORDS:
            run(*log_in, given=password)
        refused("WRONGPASS", *log_in, given="another")
    with record.step("add the exporter"):
        nodes = uids(NODES)
        follow(page.ADD_EXPORTER)
        wanted = ["redlock_deployment_nodes_voting 5", "redlock_deployment_scan_complete 1", "redlock_deployment_locks_held{"]
        wait_until("the exporter counts nodes and locks", lambda: all(map(metrics().__contains__, wanted)))
        run("promtool", "check", "rules", "/dev/stdin", given=get("configmap/redlock-alerts")["data"]["alerts.yml"])
        apply(operator_kind("ServiceMonitor"), operator_kind("PrometheusRule"))
        run("kubectl", "wait", "--for=condition=Established", "crd", "--all")
        run(*HELM_UPGRADE, "--set=exporter.prometheusOperator=true,exporter.labels.release=prometheus")
        monitored = set()
        for monitor in get("servicemonitors", "--selector=release=prometheus")["items"]:
            (service,) = get("services", "--selector", page.selector(monitor["spec"]["selector"]))["items"]
            assert service["spec"]["ports"][0]["name"] == monitor["spec"]["endpoints"][0]["port"]
            monitored.add(service["metadata"]["name"])
        assert monitored == {"redlock-exporter", "redlock-agents"}
        run("promtool", "check", "rules", "/dev/stdin", given=json.dumps(get("prometheusrule/redlock-alerts")["spec"]))
        assert uids(NODES) == nodes, "the exporter has restarted the nodes"
    with record.step("every panel has data"):
        dashboard.check("tls")
    shown = run(
        "sh", "-c", "helm get all redlock; kubectl get all,configmaps -o json; kubectl logs -l '!none' --all-containers --tail -1"
    )
    assert not any(password in shown for password in (PASSWORDS[1], "$igns", "for-the-doctor")), "a password shows"
    record.stop_clients()
    record.assert_clean(judge)


def refuse_changes() -> None:
    before = get("statefulset/redlock")["spec"], get("configmap/redlock")["data"], get("secret/redlock-passwords")["data"]
    refused("nodes cannot change from 5 to 3", *HELM_UPGRADE, "--set=nodes=3")
    refused("nodes cannot change from 5 to 7", *HELM_UPGRADE, "--set=nodes=7")
    refused("maxTtl cannot change from 30s to 10s", *HELM_UPGRADE, "--set=maxTtl=10s")
    refused("deployment cannot change from default to other", *HELM_UPGRADE, "--set=deployment=other")
    refused("clusterDomain cannot change", *HELM_UPGRADE, "--set=clusterDomain=other.local")
    refused("tls cannot change from off to on", *HELM_UPGRADE, "--set=tls.secret=tls")
    refused("cannot rename redlock to other", *HELM_UPGRADE, "--set=fullnameOverride=other")
    for name, value in (("size", "2Gi"), ("storageClass", "other"), ("enabled", "false")):
        refused(f"persistence.{name} cannot change", *HELM_UPGRADE, f"--set=persistence.{name}={value}")
    run("kubectl", "create", "secret", "generic", "other", "--from-literal=locker=a", "--from-literal=doctor=b")
    for secret in ("other", "missing"):
        refused(f"the Secret '{secret}' lacks the password", *HELM_UPGRADE, f"--set=existingSecret={secret}")
    current = base64.b64decode(before[2]["locker"]).decode()
    page.store_passwords("copy", "new", current)
    refused("Put the current password first", *HELM_UPGRADE, "--set=existingSecret=copy")
    page.store_passwords("copy", current, "new")
    run(*HELM_UPGRADE, "--set=existingSecret=copy", "--dry-run=server")
    after = get("statefulset/redlock")["spec"], get("configmap/redlock")["data"], get("secret/redlock-passwords")["data"]
    assert after == before, "a refused change has changed something"


def grow_volumes() -> None:
    nodes = uids(NODES)
    follow(page.GROW_VOLUMES)
    page.wait_for_nodes()
    claims = get("pvc")["items"] + get("statefulset/redlock")["spec"]["volumeClaimTemplates"]
    assert {claim["spec"]["resources"]["requests"]["storage"] for claim in claims} == {"2Gi"}
    assert uids(NODES) == nodes, "the nodes have restarted"


def fixed_values(record: Record, judge: Path) -> None:
    with record.step("install"):
        follow(page.INSTALL)
        follow(page.START_CLIENTS)
        record.wait_for_work(shops=2)
        assert "0 errors, 0 warnings" in follow(page.DOCTOR)
        assert "acquired a lock" in run("kubectl", "logs", "redlock-test")
        page.assert_passwords_are_private("redlock-passwords")
    with record.step("refused changes"):
        refuse_changes()
    with record.step("grow the volumes"):
        grow_volumes()
        record.wait_for_work(shops=2)
    record.stop_clients()
    with record.step("change the fixed values"):
        passwords = get("secret/redlock-passwords")["data"]
        follow(page.CHANGE)
        assert len(pods(NODES)) == 3 and "40s" in run(*IN_A_NODE, "redlock", "config")
        assert get("secret/redlock-passwords")["data"] == passwords
        follow(page.START_CLIENTS)
        record.wait_for_work(shops=2)
    record.stop_clients()
    record.assert_clean(judge)
    follow(page.UNINSTALL)
    wait_until("all is gone", lambda: "redlock" not in run("kubectl", "get", "all,configmaps,secrets,pvc,pdb", "--output=name"))


def spreading(_: Record, __: Path) -> None:
    """The scheduler places the pods on hosts that have no kubelet."""
    room = {"cpu": "8", "memory": "8Gi", "pods": "100"}
    hosts = [f"empty-{number}" for number in range(3)]
    reserved = {"taints": [{"key": "empty", "effect": "NoSchedule"}]}  # keeps the pods of other parts away
    for host in hosts:
        metadata = {"name": host, "labels": {"kubernetes.io/hostname": host, "empty": "true"}}
        # The scheduler would prefer the large one.
        status = {"capacity": {**room, "cpu": "8" if host == hosts[0] else "1"}}
        run(
            "kubectl",
            "create",
            "--filename=-",
            given=json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": metadata, "spec": reserved, "status": status}),
        )
    values = {"persistence": {"enabled": False}, "nodeSelector": {"empty": "true"}, "tolerations": [{"operator": "Exists"}]}

    def placed(release: str) -> list[int]:
        found = pods(f"app.kubernetes.io/instance={release}")
        if len(found) < 5 or not all(pod["status"].get("conditions") for pod in found):
            return []
        return sorted(collections.Counter(pod["spec"]["nodeName"] for pod in found if "nodeName" in pod["spec"]).values())

    try:
        elsewhere = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "NotIn", "values": hosts[:1]}]}
        affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [elsewhere]}}}
        cases: list[Any] = [
            ("even", {}, [1, 2, 2]),
            ("alone", {"onePerHost": True}, [1, 1, 1]),
            ("two", {"affinity": affinity}, [2, 3]),
        ]
        for release, more, expected in cases:
            run("helm", "install", release, CHART, "--values=-", given=json.dumps({**values, **more}))
            wait_until("the scheduler has tried each pod", lambda: placed(release))
            assert placed(release) == expected, placed(release)
    finally:
        run("kubectl", "delete", "statefulsets", "--all")
        run("kubectl", "delete", "pods", "--all", "--force")
        run("kubectl", "delete", "nodes", *hosts)
