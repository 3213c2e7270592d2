"""Other implementations of Prometheus' text format read the observer's metrics: the Python client, and promtool.

usage: test_text.py SAMPLE-PROGRAM
"""

import subprocess
import sys
import unittest

from shared.metrics import read_metrics

SAMPLE = sys.argv.pop()
LABELS = {"client": "two", "kind": "order:stock"}


class Text(unittest.TestCase):
    def test_others_can_read_it(self) -> None:
        text = subprocess.run([SAMPLE], stdout=subprocess.PIPE, check=True).stdout.decode()
        metrics = read_metrics(text)
        self.assertEqual(metrics.value("redlock_acquisitions_total", **LABELS, outcome="acquired"), 1)
        self.assertEqual(metrics.value("redlock_acquisitions_total", **LABELS, outcome="contended"), 1)
        self.assertAlmostEqual(metrics.value("redlock_wait_seconds_sum", **LABELS), 0.002)
        self.assertEqual(metrics.value("redlock_wait_seconds_bucket", **LABELS, le="0.001"), 0)
        self.assertEqual(metrics.value("redlock_wait_seconds_bucket", **LABELS, le="0.005"), 1)
        self.assertEqual(metrics.value("redlock_node_votes", client='one "quoted"', node="127.0.0.1:7001"), 1)
        kinds = metrics.labels("redlock_wait_seconds_count", "kind")
        self.assertEqual(kinds, {"a", "order:stock", 'say "hello"', "back\\slash", "line\\x0abreak", "gr\\xc3\\xb6\\xc3\\x9f", "\\xff"})


if __name__ == "__main__":
    unittest.main()
