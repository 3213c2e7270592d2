"""What can be checked without a cluster."""

from __future__ import annotations

import re
import tempfile
from pathlib import Path
from typing import Any

import commands
import yaml
from commands import CHART, PAGE, refused, run
from shared import manual

TEMPLATE = ["helm", "template", "redlock", str(CHART)]
EVERYTHING = "--set=tls.secret=tls,exporter.enabled=true,exporter.prometheusOperator=true,onePerHost=true,podLabels.a=b,networkPolicy.enabled=true"
MIRROR = "global.imageRegistry=mirror.example"
# Each with a part of the answer.
BAD_VALUES = {
    "nodes=2": "nodes",
    "nodes=16": "nodes",
    "nodes=five": "nodes",
    "nodes=null": "nodes",
    "replicas=3": "replicas",
    "maxTtl=30": "maxTtl",
    "maxTtl=0s": "maxTtl",
    "deployment=a b": "deployment",
    "image.pullPolicy=Sometimes": "pullPolicy",
    "image.digest=abc": "digest",
    "fullnameOverride=Not_a_name": "cannot name the nodes",
    "networkPolicy.clients=all": "clients",
    "serviceAccount.name=Not_a_name": "serviceAccount",
    "tls.enabled=true": "enabled",
    "persistence.size=1": "size",
    "existingSecret=Not_a_name": "existingSecret",
    "exporter.prometheusOperator=true": "needs exporter.enabled",
    "redis.extraConfig=maxmemory-policy allkeys-lru": "cannot set 'maxmemory-policy'",
    "redis.extraConfig=maxclients 100\n  REPLICAOF other 1": "cannot set 'REPLICAOF'",
}


def render(*options: str, chart: Path = CHART) -> dict[str, Any]:
    found = list(yaml.safe_load_all(run("helm", "template", "redlock", chart, *options)))
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in found if each}


def renders() -> None:
    for options in ("--set=nodes=5", EVERYTHING, "--set=persistence.enabled=false,existingSecret=mine,exporter.enabled=true"):
        run("helm", "lint", "--strict", CHART, options)
    assert not any(name.startswith("Secret/") for name in render("--set=existingSecret=mine"))
    no_ids = ",".join(f"podSecurityContext.{name}=null" for name in ("runAsUser", "runAsGroup", "fsGroup"))
    pod = render("--set", no_ids)["StatefulSet/redlock"]["spec"]["template"]["spec"]
    assert set(pod["securityContext"]) == {"runAsNonRoot", "seccompProfile"}


def refuses_bad_values() -> None:
    for value, answer in BAD_VALUES.items():
        refused(answer, *TEMPLATE, "--set", value)
    refused("cannot name the nodes", "helm", "template", "x" * 50, CHART)


def pod_templates(objects: dict[str, Any]) -> list[Any]:
    return [each["spec"]["template"] for each in objects.values() if "template" in each.get("spec", {})]


def renders_reproducibly() -> None:
    objects = render(EVERYTHING)
    assert objects == render(EVERYTHING)
    assert set(objects["Secret/redlock-passwords"]) == {"apiVersion", "kind", "metadata"}


def names_images() -> None:
    digest = "sha256:" + "a" * 64
    for values, expected in {
        MIRROR: {"mirror.example/redlock:latest", "mirror.example/redis:8"},
        f"{MIRROR}/,useGlobalImageRegistry=null": {"mirror.example/redlock:latest", "mirror.example/redis:8"},
        f"{MIRROR},useGlobalImageRegistry=false": {"redlock:latest", "redis:8"},
        f"{MIRROR},useGlobalImageRegistry=true,image.repository=own:5000/lock": {
            "own:5000/lock:latest",
            "mirror.example/redis:8",
        },
        f"{MIRROR},image.repository=own:5000/lock,redis.image.repository=a.b/redis": {"own:5000/lock:latest", "a.b/redis:8"},
        f"image.digest={digest},redis.image.digest={digest}": {f"redlock@{digest}", f"redis@{digest}"},
    }.items():
        templates = pod_templates(render(EVERYTHING, "--set=redis.image.tag=8", "--set", values))
        assert {container["image"] for pod in templates for container in pod["spec"]["containers"]} == expected


def rendered_pods_name_no_account() -> None:
    objects = render("--set=existingSecret=mine,exporter.enabled=true")
    assert "ServiceAccount/redlock" in objects
    assert not any("serviceAccountName" in pod["spec"] for pod in pod_templates(objects))


def applies_names_and_labels() -> None:
    objects = render(EVERYTHING, r"--set=fullnameOverride=locks,commonLabels.team=shop,commonLabels.app\.kubernetes\.io/name=x")
    assert all("/locks" in name for name in objects)
    for each in [*objects.values(), *pod_templates(objects)]:
        assert each["metadata"]["labels"].items() >= {"team": "shop", "app.kubernetes.io/name": "redlock"}.items()
    for create, name, expected in (
        ("true", "", "redlock"),
        ("true", "mine", "mine"),
        ("false", "mine", "mine"),
        ("false", "", "default"),
    ):
        objects = render(
            f"--set=existingSecret=mine,exporter.enabled=true,serviceAccount.create={create},serviceAccount.name={name}"
        )
        assert {pod["spec"]["serviceAccountName"] for pod in pod_templates(objects)} == {expected}
        assert (f"ServiceAccount/{expected}" in objects) == (create == "true")


def agrees_with_the_manual() -> None:
    files = render()["StatefulSet/redlock"]["spec"]["template"]["metadata"]["annotations"]
    users = [re.sub(r"\$\w+", "", line) for line in files["redlock/start-node.sh"].splitlines() if line.startswith("user ")]
    wanted = [line for line in manual.blocks("docs/operate/redis.md")[0].code.splitlines() if not line.startswith(("bind", "#"))]
    for user in ("locker", "doctor"):  # the first block of each is for current servers
        line = next(block.code for block in manual.blocks("docs/operate/acl.md") if block.code.startswith(f"user {user}"))
        wanted.append(re.sub(r" >\S+", "", line.strip()) + (" +scan" if user == "locker" else ""))
    appended = re.findall(r"'([\w -]+)' >>\S+/redis.conf", files["redlock/start-node.sh"])
    missing = set(wanted) - {*users, *appended, *files["redlock/redis.conf"].splitlines()}
    assert not missing, f"the chart lacks {missing}"


def packages_version_and_alerts() -> None:
    alerts = yaml.safe_load(manual.text("docs/operate/monitoring/alerts.yml"))
    with tempfile.TemporaryDirectory() as directory:
        run("helm", "package", CHART, "--version=1.2.3", "--app-version=1.2.3", "--destination", directory)
        package = Path(directory, "redlock-1.2.3.tgz")
        plain = render("--set=exporter.enabled=true", chart=package)
        assert yaml.safe_load(plain["ConfigMap/redlock-alerts"]["data"]["alerts.yml"]) == alerts
        assert plain["Deployment/redlock-exporter"]["spec"]["template"]["spec"]["containers"][0]["image"] == "redlock:1.2.3"
        assert render(EVERYTHING, chart=package)["PrometheusRule/redlock-alerts"]["spec"] == alerts


def a_test_follows_each_block() -> None:
    tests = "".join(file.read_text() for file in Path(__file__).parent.glob("*.py"))
    claims = [
        claim
        for name, claim in vars(commands).items()
        if isinstance(claim, manual.Claim) and re.search(rf"page\.{name}\b", tests)
    ]
    left = set(manual.blocks(PAGE)) - {claim.block() for claim in claims}
    assert not left, f"no test follows {left}"


def check() -> None:
    renders()
    refuses_bad_values()
    renders_reproducibly()
    names_images()
    rendered_pods_name_no_account()
    applies_names_and_labels()
    agrees_with_the_manual()
    packages_version_and_alerts()
    a_test_follows_each_block()
