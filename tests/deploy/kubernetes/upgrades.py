"""Earlier charts disagree on global.imageRegistry and the service account. An upgrade from either changes neither.

Only the API server takes part: the pods are never scheduled."""

from __future__ import annotations

from pathlib import Path

from clients import Record
from commands import CHART, RELEASED, get, run
from shared.manual import ROOT

VALUES = "--set=existingSecret=unused,nodeSelector.host=none,persistence.enabled=false,exporter.enabled=true"
MIRROR = "--set=global.imageRegistry=mirror.example"
# For each commit: whether its chart uses the global registry, and whether its pods have their own account.
EARLIER = {RELEASED: False, "d32e1c64": True}


def earlier_chart(commit: str) -> Path:
    run("git", "-C", ROOT, "archive", f"--prefix={commit}/", "--output", Path.cwd() / "chart.tar", commit, "deploy", "docs")
    run("tar", "--extract", "--file=chart.tar")
    return Path(commit, "deploy/helm/redlock")


def assert_pods(name: str, mirrored: bool, own_account: bool) -> None:
    for workload in (f"statefulset/{name}", f"deployment/{name}-exporter"):
        pod = get(workload)["spec"]["template"]["spec"]
        assert {each["image"].startswith("mirror.example/") for each in pod["containers"]} == {mirrored}, pod
        assert pod.get("serviceAccountName", "default") == (name if own_account else "default"), pod


def upgrade_with_helm(name: str, chart: Path, is_newer: bool) -> None:
    run("helm", "install", name, chart, VALUES, MIRROR)
    for values in ("--reset-then-reuse-values", "--reuse-values"):  # the second upgrade no longer sees the earlier pods
        run("helm", "upgrade", name, CHART, values)
        assert_pods(name, is_newer, is_newer)
    other = str(not is_newer).lower()
    run("helm", "upgrade", name, CHART, "--reuse-values", f"--set=useGlobalImageRegistry={other},serviceAccount.create={other}")
    assert_pods(name, not is_newer, not is_newer)


def upgrade_rendered(name: str, chart: Path, is_newer: bool, *options: str) -> None:
    for version in (chart, CHART, CHART):
        run("kubectl", "apply", "--filename=-", *options, given=run("helm", "template", name, version, VALUES))
        assert_pods(name, False, is_newer)


def keep_images_and_accounts(_: Record, __: Path) -> None:
    for commit, is_newer in EARLIER.items():
        chart = earlier_chart(commit)
        upgrade_with_helm(f"redlock-{commit}", chart, is_newer)
        upgrade_rendered(f"redlock-client-{commit}", chart, is_newer)
        upgrade_rendered(f"redlock-server-{commit}", chart, is_newer, "--server-side")
    run("helm", "install", "redlock-mirrored", CHART, VALUES, MIRROR)
    assert_pods("redlock-mirrored", True, True)
    run("helm", "install", "redlock", CHART, VALUES)
    assert_pods("redlock", False, True)
    run("helm", "upgrade", "redlock", CHART, "--reuse-values", MIRROR)
    assert_pods("redlock", True, True)
