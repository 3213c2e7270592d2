"""A real Prometheus on a free loopback port, which scrapes the servers of a test."""

from __future__ import annotations

import json
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

from support import LIMIT, eventually, free_port
from shared.processes import Process

# An environment with a proxy must not send requests for the loopback interface there.
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Prometheus(Process):
    """Scrapes each job's targets, given as "address/path", and evaluates the rules."""

    def __init__(self, directory: Path, jobs: dict[str, list[str]], interval: str, rules: Path) -> None:
        scrapes = [
            {"job_name": job, "metrics_path": "/" + target.partition("/")[2],
             "static_configs": [{"targets": [target.partition("/")[0]]}]}
            for job, targets in jobs.items() for target in targets
        ]
        config = {
            "global": {"scrape_interval": interval, "scrape_timeout": interval, "evaluation_interval": interval},
            "rule_files": [str(rules)],
            "scrape_configs": scrapes,
        }
        file = directory / "prometheus.yml"
        file.write_text(json.dumps(config), encoding="utf-8")  # JSON is valid YAML
        self.jobs = jobs
        self.port = free_port()
        super().__init__(["prometheus", f"--config.file={file}", f"--storage.tsdb.path={directory / 'prometheus'}",
                          f"--web.listen-address=127.0.0.1:{self.port}", "--log.level=warn"], directory / "prometheus.log")
        self.start()
        self.wait_ready(self.answers)

    def answers(self) -> bool:
        try:
            with direct.open(f"http://127.0.0.1:{self.port}/-/ready", timeout=LIMIT):
                return True
        except OSError:
            return False

    def get(self, path: str, **parameters: str) -> Any:
        """Returns the data of an answer of the API. An error becomes an AssertionError with the server's message."""
        url = f"http://127.0.0.1:{self.port}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
        try:
            with direct.open(url, timeout=LIMIT) as answer:
                return json.load(answer)["data"]
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{url}: {error.read().decode()}") from None

    def query(self, expression: str) -> list[dict[str, Any]]:
        return self.get("query", query=expression)["result"]

    def query_range(self, expression: str, start: float, end: float, step: float) -> list[dict[str, Any]]:
        return self.get("query_range", query=expression, start=str(start), end=str(end), step=str(step))["result"]

    def metric_names(self) -> set[str]:
        return set(self.get("label/__name__/values"))

    def label_values(self, metric: str, label: str) -> list[str]:
        return self.get(f"label/{label}/values", **{"match[]": metric})

    def wait_for_scrapes(self, count: int) -> None:
        """Waits until each target was scraped successfully `count` times."""
        targets = sum(len(each) for each in self.jobs.values())

        def scraped() -> bool:
            found = self.query(f"sum_over_time(up[1h]) >= {count}")
            return len(found) == targets
        try:
            eventually(scraped, f"{count} scrapes of each target")
        except AssertionError:
            states = [(t["scrapeUrl"], t["lastError"]) for t in self.get("targets")["activeTargets"]]
            raise AssertionError(f"never happened: {count} scrapes of each target: {states}") from None
