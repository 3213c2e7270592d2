#!/usr/bin/env python3
"""Tests bench/run: its statistics, the turns of the clients, and the messages for wrong arguments."""

import contextlib
import io
import json
import os
import sys
import unittest
from unittest import mock
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
# pylint: disable=wrong-import-position
from harness import clients, figures, growth, hot, main, overload  # noqa: E402
from harness.chart import chart, curves  # noqa: E402
from harness.table import table, waits  # noqa: E402


class Figures(unittest.TestCase):
    def test_quantiles(self):
        self.assertIsNone(figures.spread([]))
        self.assertEqual(figures.spread([7]), {"n": 1, "p50": 7, "p95": 7, "p99": 7, "max": 7})
        shuffled = [(37 * i) % 100 for i in range(100)]
        self.assertEqual(figures.spread(shuffled), {"n": 100, "p50": 50, "p95": 95, "p99": 99, "max": 99})

    def test_distribution_rises_from_the_least_to_the_most(self):
        points = figures.distribution([(37 * i) % 1000 for i in range(1000)])
        self.assertEqual((points[0], points[-1]), ([0, 0], [100, 999]))
        self.assertEqual(points, sorted(points))
        self.assertEqual([value for percent, value in points if percent == 99.9], [999])
        self.assertEqual(figures.distribution([]), [])

    def test_ratios_are_paired(self):
        """The machine becomes ten times slower halfway, and the ratio stays the same."""
        self.assertEqual(figures.ratio([2, 4, 20, 40], [1, 2, 10, 20]), 2)
        self.assertEqual(figures.ratio([3, None, 9], [1, 1, 3]), 3)
        self.assertIsNone(figures.ratio([None], [1]))
        self.assertIsNone(figures.ratio([1], [0]))

    def test_overlaps(self):
        self.assertEqual(figures.overlaps([[5, 6], [1, 2], [2, 2], [2, 5]]), 0)
        self.assertEqual(figures.overlaps([[2, 3], [4, 5], [1, 9], [9, 10]]), 2)

    def test_shares(self):
        self.assertEqual(figures.shares_apart([10, 5, 20]), 4)
        self.assertIsNone(figures.shares_apart([3, 0]))
        self.assertIsNone(figures.shares_apart([]))


def batch(acquire, release, wall=1e6, failed=0):
    return {"acquire_us": acquire, "release_us": release, "ops": len(acquire), "wall_us": wall, "cpu_us": 10 * len(acquire),
            "failed": failed, "errors": 0}


class Turns(unittest.TestCase):
    def test_order_is_reversed_and_each_client_has_its_batch_size(self):
        asked = []

        class Driver:
            def __init__(self, name):
                self.name = name

            def ask(self, size):
                asked.append((self.name, size))
                return json.dumps(batch([1], [1]))

        told = []
        found = clients.by_turns({name: Driver(name) for name in "abc"}, 3, {"a": 1, "b": 2, "c": 3}.get,
                                 lambda *done: told.append(done))
        self.assertEqual([name for name, _ in asked], list("cba" "abc" "cba"))
        self.assertEqual(set(asked), {("a", 1), ("b", 2), ("c", 3)})
        self.assertEqual([len(found[name]) for name in "abc"], [3, 3, 3])
        self.assertEqual(told, [(1, 3), (2, 3), (3, 3)])

    def test_summary(self):
        base = [batch([10, 10, 10], [20, 20, 20]), batch([100], [200])]
        mine = [batch([20, 20, 30], [40, 50, 40], wall=2e6), batch([200], [400], wall=2e6, failed=1)]
        found = clients.summary(mine, base)
        self.assertEqual(found["ratio"], {"acquire": 2, "pair": 2, "per_s": 0.5})
        self.assertEqual(found["acquire_us"]["n"], 4)
        self.assertEqual((found["acquire_us"]["max"], found["cpu_us"], found["failed"]), (200, 10, 1))

    def test_batch_without_any_lock(self):
        found = clients.summary([batch([], [], failed=5), batch([2], [2])], [batch([1], [1]), batch([1], [1])])
        self.assertEqual((found["ratio"]["acquire"], found["failed"]), (2, 5))
        kept = clients.summary([batch([1], [])], [batch([1], [1])])  # the lock was acquired, but never released
        self.assertEqual((kept["ratio"]["acquire"], kept["ratio"]["pair"]), (1, None))
        none = clients.summary([batch([], [])], [batch([1], [1])])
        self.assertEqual((none["acquire_us"], none["ratio"]["acquire"]), (None, None))


class HotLock(unittest.TestCase):
    def compete(self, *holds_of_each_process):
        def driver(holds):
            answer = {**batch([1] * len(holds), [1] * len(holds), wall=5e6), "held_us": holds}
            return mock.Mock(line=mock.Mock(side_effect=["READY", *[json.dumps(answer)] * 2]))

        peer = mock.Mock(jit=False, start=mock.Mock(side_effect=map(driver, holds_of_each_process)))
        client = clients.Client("some lock", peer, [], [mock.Mock()])
        with mock.patch("harness.cpu.cpu_us", return_value=0):
            return hot.compete(mock.Mock(brief=False), {"x": client}, hot.Load(len(holds_of_each_process), 1), 1)[0]

    def test_time_after_the_span_counts_for_the_waits_but_not_for_the_rate(self):
        found = self.compete([[7e6, 7.1e6], [7.9e6, 8e6]], [[7.5e6, 7.6e6], [11e6, 12e6]])
        self.assertEqual((found["per_s"], found["acquire_us"]["n"]), (3, 4))

    def test_holders_in_two_processes_fail_the_run(self):
        with self.assertRaisesRegex(hot.Failed, "some lock"):
            self.compete([[1, 3]], [[2, 4]])


class Overload(unittest.TestCase):
    def test_arrivals_have_the_rate_and_exponential_gaps(self) -> None:
        times = overload.arrivals(1000, [0, 2, 6], seed=1)
        self.assertEqual((sum(at < 2 for at in times), len(times), times), (2000, 6000, sorted(times)))
        longer_than_mean = sum(b - a > 1e-3 for a, b in zip(times, times[1:]))
        self.assertAlmostEqual(longer_than_mean / len(times), 0.368, delta=0.02)  # 1/e
        self.assertNotEqual(times, overload.arrivals(1000, [0, 2, 6], seed=2))

    def test_only_timely_grants_in_the_measured_interval_are_useful(self) -> None:
        answers = [{"held_us": [[0.9e6, 1e6], [1e6, 1.1e6], [3e6, 3.1e6]], "acquire_us": [1, 1, 1]},
                   {"held_us": [[2e6, 2.1e6], [2.5e6, 2.6e6]], "acquire_us": [510_000, 510_001]}]
        found = overload.useful("x", answers, 1e6, 2)
        self.assertEqual((found["per_s"], found["late_per_s"]), (1, 0.5))

    def test_client_without_grants_is_a_result(self) -> None:
        found = overload.useful("x", [{"held_us": [], "acquire_us": []}], 0, 1)
        self.assertEqual(found, {"per_s": 0, "late_per_s": 0, "acquire_us": None})

    def test_overlap_fails_the_run_even_outside_the_measured_interval(self) -> None:
        with self.assertRaisesRegex(hot.Failed, "some lock"):
            overload.useful("some lock", [{"held_us": [hold], "acquire_us": [1]} for hold in ([1, 3], [2, 4])], 1e6, 1)

    def test_chart_has_a_logarithmic_load_and_separate_labels(self) -> None:
        points = [{"multiple": load / 100, "offered_per_s": load,
                   "members": [{"name": name, "title": "a < b", "ours": False, "per_s": per_s} for name in ("etcd", "redlocknet")]}
                  for load, per_s in ((10, 10), (100, 20), (1000, 0))]
        svg = ElementTree.fromstring(curves(points, 100, "", ""))
        (x0, y0), (x1, y1), (x2, y2) = (map(float, dot.split(",")) for dot in svg.find("{*}polyline").get("points").split())
        self.assertEqual((x2 - x1, y2 - y1), (x1 - x0, 2 * (y2 - y0)))
        first, second = (float(label.get("y")) for label in svg.findall("{*}text") if label.text == "a < b: 0")
        self.assertGreaterEqual(abs(first - second), float(svg.get("font-size")))


def row(title, acquire, **more):
    batches = [{**batch(acquire, acquire, **more), "node_cpu_us": 7}]
    return {"title": title, "ours": False, **clients.summary(batches, batches)}


class Output(unittest.TestCase):
    def test_table_has_percentiles_and_cpu_time_per_lock(self):
        self.assertEqual(table([row("x", [100] * 9 + [12345])]).splitlines()[2].split(), ["x", "100", "12,300", "10", "10", "0.7"])

    def test_table_fits_80_columns_and_shows_failures(self):
        lines = table([row("x" * 100, [], failed=3)]).splitlines()
        self.assertEqual((max(map(len, lines)), lines[-1].strip()), (80, "3 failed"))

    def test_table_of_waits_shows_the_longest(self):
        lines = waits([row("x", [1000] * 200 + [900_000])]).splitlines()
        self.assertEqual((lines[2].split()[:4], max(map(len, lines))), (["x", "1", "1", "900"], 80))

    def test_bars_are_proportional(self):
        rows = [row("a < b", [100, 100]), row("c", [400])]
        _, *bars = ElementTree.fromstring(chart(rows, rows, 64, [{"title": "hot", "members": rows[::-1]}])).findall("{*}rect")
        widths = [float(bar.get("width")) for bar in bars]
        self.assertEqual([first / second for first, second in zip(widths[::2], widths[1::2])], [0.5, 0.25, 2])


class Arguments(unittest.TestCase):
    def refused(self, *arguments):
        said = io.StringIO()
        with contextlib.redirect_stderr(said), self.assertRaises(SystemExit) as end:
            main.main(arguments)
        self.assertEqual(end.exception.code, 64)
        self.assertTrue(said.getvalue().startswith("bench/run: "), said.getvalue())
        self.assertEqual(said.getvalue().count("\n"), 1)

    def test_usage(self):
        self.refused()
        self.refused("fast")
        self.refused("quick", "--rounds", "0")
        self.refused("promises", "--only", "world")
        self.refused("quick", "--only", "threads")
        self.refused("core", "--out", __file__)
        self.refused("core", "--feature", "locks")
        self.refused("growth", "--feature", "world")
        self.refused("growth", "--prefix", "/nowhere")

    def test_growth_shows_the_larger_cost_and_its_factor_in_80_columns(self):
        usual = {"cpu_us": 500_000, "node_cpu_us": 13_000, "memory_bytes": 4096, "sent_bytes": 1_830_000}
        large = {"cpu_us": 13_200_000, "node_cpu_us": 130_000, "memory_bytes": 700_000, "sent_bytes": 18_300_000}
        text = growth.line({"feature": "find-leader", "interface": "agent", "size": 2000, "usual": usual, "large": large})
        self.assertEqual(text.split()[2:], ["20000", "13,200", "×26.4", "130", "×10", "0.7", "-", "18,300", "×10"])
        self.assertEqual(len(text), 80)

    def test_missing_build_is_reported(self):
        said = io.StringIO()
        with contextlib.redirect_stderr(said):
            self.assertEqual(main.main(["core", "--build", "/nowhere"]), 69)
        self.assertIn("/nowhere/bench/bench_redlock is missing", said.getvalue())

    def test_unusable_output_directory_is_reported(self):
        with mock.patch.object(main, "find_programs"), mock.patch.object(main, "need"), mock.patch.object(main, "Run"), \
                contextlib.redirect_stderr(io.StringIO()) as said:
            self.assertEqual(main.main(["core", "--out", "/proc/none/of/these"]), 69)
        self.assertEqual((said.getvalue().count("\n"), "/proc/none" in said.getvalue()), (1, True), said.getvalue())

    def test_list_names_every_set(self):
        said = io.StringIO()
        with contextlib.redirect_stdout(said):
            self.assertEqual(main.main(["--list"]), 0)
        for name in [*main.SETS, *main.BUNDLES]:
            self.assertIn(f"  {name} ", said.getvalue())


if __name__ == "__main__":
    unittest.main()
