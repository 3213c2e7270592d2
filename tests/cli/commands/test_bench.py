"""`redlock bench` measures the nodes, and leaves nothing behind."""

import json
import signal

from support import LIMIT, ProgramTest, eventually, main


class BenchTest(ProgramTest):
    def test_table(self) -> None:
        shown = self.expect(self.redlock("bench", "--for", "200ms"), 0).stdout
        lines = shown.splitlines()
        self.assertEqual([line.split()[0] for line in lines[:4]], ["CALLERS", "1", "8", "64"])
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertIn("Recommended minimum TTL:", shown)
        self.assertEqual(json.loads(self.redlock("--json", "list").stdout)["locks"], [])

    def test_numbers(self) -> None:
        found = json.loads(self.expect(self.redlock("--json", "bench", "--for", "200ms"), 0).stdout)
        for load in found["loads"]:
            self.assertGreater(load["locks_per_second"], 0)
            self.assertLessEqual(load["acquire"]["median_ms"], load["acquire"]["p99_ms"])

    def test_nodes_in_use(self) -> None:
        token = self.take(self.name)
        self.expect(self.redlock("bench", "--for", "100ms"), 75, "--in-use")
        self.expect(self.redlock("bench", "--for", "100ms", "--in-use"), 0)
        self.expect(self.redlock("release", self.name, token), 0)

    def test_interrupted(self) -> None:
        process = self.start("bench", "--for", "60s")
        eventually(lambda: json.loads(self.redlock("--json", "list").stdout)["locks"], "a lock of the measurement")
        process.send_signal(signal.SIGTERM)
        self.assert_mentions(process.communicate(timeout=LIMIT)[1], "SIGTERM", "no locks")
        self.assertEqual(process.returncode, 143)
        self.assertEqual(json.loads(self.redlock("--json", "list").stdout)["locks"], [])

    def test_missing_node(self) -> None:
        self.cluster.nodes[0].pause()
        shown = self.redlock("bench", "--for", "100ms", "--in-use").stdout
        self.cluster.nodes[0].resume()
        self.assertIn("Only 4 of 5 nodes responded", shown)

    def test_missing_majority(self) -> None:
        for node in self.cluster.nodes[:3]:
            node.pause()
            self.addCleanup(node.resume)
        self.assertNotIn("--in-use", self.expect(self.redlock("bench", "--for", "100ms"), 69).stderr)

    def test_mistakes(self) -> None:
        self.expect(self.redlock("bench", "--for", "1ms"), 64, "between 100ms and 10m")


if __name__ == "__main__":
    main()
