"""Scrapes the chart and the sidecars with a real Prometheus, configured as in the manual, and runs the dashboard's queries."""

from __future__ import annotations

import json
import string
import subprocess
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

import commands as page
import yaml
from cluster import HOST
from commands import get, wait_until
from shared import manual
from shared.polling import poll

ADDRESS = "127.0.0.1:19090"  # in the cluster's own network
WITH_CLUSTER_DNS = ["unshare", "--mount", "sh", "-c", 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"', "sh"]


def query(expression: str) -> Any:
    with urllib.request.urlopen(f"http://{ADDRESS}/api/v1/query?query={urllib.parse.quote(expression)}", timeout=10) as response:
        return [series for series in json.load(response)["data"]["result"] if series["value"][1] != "NaN"]


def empty_panels() -> list[str]:
    """Ignores panels that tell the viewer that they apply only to the library."""
    dashboard = json.loads(manual.text("docs/operate/monitoring/dashboard.json"))
    variables = {each["name"]: each["allValue"] for each in dashboard["templating"]["list"] if "allValue" in each}
    variables.update(deployment=query("redlock_deployment_ready")[0]["metric"]["instance"], __rate_interval="1m", __range="5m")
    return [
        panel["title"]
        for panel in dashboard["panels"]
        if "targets" in panel
        and "C++ library" not in panel["fieldConfig"]["defaults"].get("noValue", "")
        and not any(query(string.Template(target["expr"]).safe_substitute(variables)) for target in panel["targets"])
    ]


def check(namespace: str) -> None:
    jobs = yaml.safe_load(page.SCRAPE.block().code.replace("NAMESPACE", namespace))
    intervals = {"scrape_interval": "5s", "evaluation_interval": "5s"}
    Path("prometheus.yml").write_text(json.dumps({"global": intervals, "rule_files": ["alerts.yml"], "scrape_configs": jobs}))
    Path("alerts.yml").write_text(json.dumps(get("prometheusrule/redlock-alerts")["spec"]))
    Path("resolv.conf").write_text(f"nameserver {HOST}\n")
    options = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address={ADDRESS}", "--log.level=error"]
    with subprocess.Popen([*WITH_CLUSTER_DNS, "prometheus", *options]) as prometheus:
        try:
            wait_until("Prometheus is ready", lambda: page.succeeds("promtool", "query", "instant", f"http://{ADDRESS}", "up"))
            wait_until("it scrapes the exporter and both agents", lambda: len(query("up == 1")) == 3)
            assert poll(lambda: not empty_panels(), interval=5), f"these panels have no data: {empty_panels()}"
            assert not (firing := query('ALERTS{alertstate="firing"}')), firing
        finally:
            prometheus.kill()
