"""While programs, nodes and the exporter run, each query of the dashboard has an answer. The alerts use metrics that
exist."""

from __future__ import annotations

import math
import os
import tempfile
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

import dashboard
from picture import answered, draw
from real_run import RealRun
from support import LIMIT

SVG_TEXT = "{http://www.w3.org/2000/svg}text"


class Dashboard(unittest.TestCase):
    run_: RealRun
    variables: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        directory = tempfile.TemporaryDirectory(prefix="redlock-monitoring-")
        cls.addClassCleanup(directory.cleanup)
        cls.run_ = RealRun(Path(directory.name), os.environ["REDLOCK_WORKLOAD"], interval="1s")
        cls.addClassCleanup(cls.run_.close)
        cls.run_.prometheus.wait_for_scrapes(3)
        cls.variables = cls.run_.variables(rate_interval="10s", range_="1m")

    def answers(self, expression: str) -> bool:
        result = self.run_.prometheus.query(expression)
        return any(not math.isnan(float(series["value"][1])) for series in result)

    def test_each_query_has_an_answer(self) -> None:
        queries = [query for panel in dashboard.load()["panels"] for query in dashboard.queries(panel, self.variables)]
        self.assertGreater(len(queries), 0)
        empty = queries
        end = time.monotonic() + LIMIT
        while empty and time.monotonic() < end:  # some values come late, such as those of the first extension
            empty = [query for query in empty if not self.answers(query.expression)]
        self.assertEqual(empty, [])
        # A query with `or` can have an answer although one of its metrics is misspelled.
        used = set().union(*(dashboard.metrics_in(query.expression) for query in queries))
        self.assertEqual(used - self.run_.prometheus.metric_names(), set())

    def test_no_panel_shows_a_value_without_its_source(self) -> None:
        absent = {**self.variables, "deployment": "absent", "program": "absent"}
        queries = [query for panel in dashboard.load()["panels"] for query in dashboard.queries(panel, absent)]
        self.assertEqual([query.panel for query in queries if self.answers(query.expression)], [])

    def test_without_the_library_each_panel_has_data_or_says_why_not(self) -> None:
        only_agents = {**self.variables, "program": "redlock-agent"}
        for panel in dashboard.load()["panels"]:
            if panel["type"] != "row" and not any(self.answers(q.expression) for q in dashboard.queries(panel, only_agents)):
                self.assertIn("C++ library", panel["fieldConfig"]["defaults"].get("noValue", ""), panel["title"])

    def test_each_variable_has_values(self) -> None:
        variables = [v for v in dashboard.load()["templating"]["list"] if v["type"] == "query"]
        found = {}
        for variable in variables:
            metric, label = variable["query"]["query"].removeprefix("label_values(").removesuffix(")").split(", ")
            found[variable["name"]] = set(self.run_.prometheus.label_values(metric, label))
        self.assertEqual(found["deployment"], {self.run_.exporter})
        self.assertEqual(found["program"], {"shop", "warehouse", "redlock-agent"})
        self.assertEqual(found["kind"] - {"invoice"}, {"stock", "order", "report", "cron"})

    def test_each_row_can_be_drawn(self) -> None:
        """scripts/dashboard does this for the README."""
        end = time.time()
        for title, panels in dashboard.rows().items():
            with self.subTest(title):
                found = [answered(panel, self.run_.prometheus, self.variables, end - 10, end, 1) for panel in panels]
                texts = {text.text for text in ElementTree.fromstring(draw(found, end - 10, end, 1)).iter(SVG_TEXT)}
                self.assertLessEqual({panel["title"] for panel in panels}, texts)

    def test_the_alerts_use_metrics_that_exist(self) -> None:
        groups = self.run_.prometheus.get("rules")["groups"]
        rules = [rule for group in groups for rule in group["rules"]]
        self.assertGreater(len(rules), 0)
        for rule in rules:
            with self.subTest(rule["name"]):
                self.assertEqual(rule["health"], "ok", rule.get("lastError"))
                self.assertEqual(dashboard.metrics_in(rule["query"]) - self.run_.prometheus.metric_names(), set())


if __name__ == "__main__":
    unittest.main(verbosity=2)
