"""Runs kubectl, helm, and the blocks of docs/operate/kubernetes.md as they are printed."""

from __future__ import annotations

import base64
import contextlib
import json
import multiprocessing
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from shared import manual
from shared.polling import eventually

CHART = manual.ROOT / "deploy/helm/redlock"
EXAMPLES = manual.ROOT / "deploy/helm/examples"
PAGE = "docs/operate/kubernetes.md"
NODES = "app.kubernetes.io/component=node"
RELEASED = "0c8d0bf8"  # 0.8.0, whose chart must upgrade without losing a lock
HELM_UPGRADE = ["helm", "upgrade", "redlock", str(CHART), "--reset-then-reuse-values"]
IN_A_NODE = ["kubectl", "exec", "--stdin", "redlock-0", "-c", "probe", "--"]

# Each block of the page, by words that only it has.
INSTALL = manual.Claim(PAGE, "-- redlock status")
DOCTOR = manual.Claim(PAGE, "--lock-user")
START_CLIENTS = manual.Claim(PAGE, "kubectl apply")
RESTART = manual.Claim(PAGE, "rollout restart")
UPGRADE = manual.Claim(PAGE, "maxclients")
REPLACE_VOLUME = manual.Claim(PAGE, "delete pvc")
GROW_VOLUMES = manual.Claim(PAGE, "persistence.size")
SCRAPE = manual.Claim(PAGE, "job_name", ("yaml",))
INSTALL_WITH_TLS = manual.Claim(PAGE, "tls.secret")
SOURCES_WITH_TLS = manual.Claim(PAGE, "ca.crt", ("yaml",))
ADD_EXPORTER = manual.Claim(PAGE, "exporter.enabled")
CHANGE = manual.Claim(PAGE, "--reconfigure")
UNINSTALL = manual.Claim(PAGE, "configmap,secret,pvc")


class CannotRun(Exception):
    """The text says what this machine lacks."""


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), f"[{multiprocessing.current_process().name}]", text, flush=True)


def attempt(*arguments: str | Path, given: str = "", seconds: float = 600) -> subprocess.CompletedProcess[str]:
    return subprocess.run(arguments, input=given, capture_output=True, text=True, timeout=seconds, check=False)


def succeeds(*arguments: str | Path) -> bool:
    return attempt(*arguments).returncode == 0


def run(*arguments: str | Path, given: str = "", seconds: float = 600) -> str:
    done = attempt(*arguments, given=given, seconds=seconds)
    assert done.returncode == 0, f"{arguments} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def refused(reason: str, *arguments: str | Path, given: str = "") -> None:
    done = attempt(*arguments, given=given)
    assert done.returncode != 0, f"{arguments} was not refused"
    assert reason in done.stdout + done.stderr, f"{arguments} did not say '{reason}':\n{done.stdout}{done.stderr}"


def wait_until(what: str, condition: Callable[[], object], seconds: float = 120) -> None:
    eventually(condition, what, seconds, interval=1)


def get(*arguments: str) -> Any:
    return json.loads(run("kubectl", "get", "--output=json", *arguments))


def pods(selector: str) -> list[Any]:
    return list(get("pods", "--selector", selector)["items"])


def uids(selector: str) -> set[str]:
    return {pod["metadata"]["uid"] for pod in pods(selector)}


def apply(*objects: Any) -> None:
    run("kubectl", "apply", "--filename=-", given=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def store_passwords(secret: str, *lockers: str) -> None:
    data = {"locker": "\n".join(lockers), "doctor": "unused"}
    apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": secret}, "stringData": data})


def selector(labels: Any) -> str:
    return ",".join(f"{key}={value}" for key, value in labels.get("matchLabels", {}).items())


def assert_passwords_are_private(secret: str) -> None:
    passwords = set(get("secret", secret)["data"].values())
    assert len(passwords) == 2 and get("secret", secret)["immutable"]
    shown = run("sh", "-ec", "kubectl get all,configmaps -o json; kubectl logs -l '!none' --all-containers --tail -1")
    for encoded in passwords:
        password = base64.b64decode(encoded).decode()
        assert len(password) == 32 and password not in shown and encoded not in shown


def wait_for_nodes() -> None:
    run("kubectl", "rollout", "status", "statefulset/redlock", "--timeout=5m")


def script(claim: manual.Claim) -> list[str]:
    return ["bash", "-c", manual.strict(claim.block().code.replace("\\\n", "").splitlines())]


def follow(claim: manual.Claim) -> str:
    return run(*script(claim))


@contextlib.contextmanager
def namespace(name: str, logs: Path) -> Iterator[None]:
    """Works in a new namespace that admits only restricted pods, and in a directory like the root of a checkout."""
    labels = {"pod-security.kubernetes.io/enforce": "restricted"}
    apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": labels}})
    os.environ["IMAGE"] = "redlock"
    with tempfile.TemporaryDirectory() as directory, contextlib.chdir(directory):
        os.environ["KUBECONFIG"] = shutil.copy(os.environ["KUBECONFIG"], directory)  # other parts run concurrently
        run("kubectl", "config", "set-context", "--current", "--namespace", name)
        Path("deploy").symlink_to(manual.ROOT / "deploy")
        try:
            yield
        finally:
            describe = (
                "kubectl get pods,pvc,events -o wide; kubectl logs -l '!none' --all-containers --prefix --timestamps --tail 200"
            )
            (logs / f"{name}.log").write_text(attempt("sh", "-c", describe + " --ignore-errors").stdout)
            run("kubectl", "delete", "statefulsets,deployments,cronjobs,jobs", "--all", "--cascade=foreground")
