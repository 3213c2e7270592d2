"""What an operator reads when a command is refused or most nodes are down."""

import json
import os

from support import OwnNodesTest, main


class Refusals(OwnNodesTest):
    count = 3

    def test_the_healthy_node_is_not_blamed(self) -> None:
        token = self.take("report")
        self.cluster.held_everywhere("report")
        healthy, *down = (f":{node.port}" for node in self.cluster.nodes)
        for node in self.cluster.nodes[1:]:
            node.kill()
        for command in (
            ["run", "--wait", "300ms", "job", "--", "true"],
            ["extend", "report", token],
            ["break", "--yes", "report"],
            ["list"],
            ["release", "report", token],
        ):
            with self.subTest(command=command[0]):
                error = self.expect(self.redlock("-q", *command), 69, "majority").stderr
                self.assertTrue(any(node in error for node in down), error)
                self.assertNotIn("granted", error)
                self.assertNotIn(f"{healthy}: no reply", error)

    def test_a_refused_repair_is_not_called_an_initialization(self) -> None:
        result = self.expect(self.redlock("init", "--yes", "--heal", self.cluster.nodes[0].url()), 65, "--heal")
        self.assertNotIn("initialized", result.stderr)
        self.expect(self.redlock("init", "--heal", "-y"), 64, "--heal", "'-y'")

    def test_a_refused_replacement_does_not_blame_the_arguments(self) -> None:
        new = self.cluster.nodes.pop()
        nodes = self.cluster.urls() + "," + new.url()
        new.kill()
        result = self.redlock("--nodes", nodes, "replace", self.cluster.nodes[0].url(), new.url())
        self.assertNotIn("arguments", self.expect(result, 64, f":{new.port}").stderr)

    def test_a_refused_probe_creates_no_database_file(self) -> None:
        url = "sqlite:///" + self.path("locks.db")
        if self.redlock("--nodes", url, "status").returncode == 64:
            self.skipTest("this build has no SQLite driver")
        self.expect(self.redlock("--nodes", url, "probe", "elsewhere"), 64, "elsewhere")
        self.expect(self.redlock("--nodes", url, "probe", url), 64, "--single")
        self.assertEqual(os.listdir(self.directory), [])
        self.expect(self.redlock("--nodes", url, "probe", "--single", url), 69, "settling")

    def test_many_names_do_not_hide_the_error(self) -> None:
        def error(names: list[str], code: int, *facts: str) -> None:
            self.assertLess(len(self.expect(self.redlock("run", "--try", *names, "--", "true"), code, *facts).stderr), 600)

        for node in self.cluster.nodes:
            node.kill()
        error([f"stock:{i}" for i in range(10_000)], 64, "10000", "1000")
        error([f"stock:{i}" for i in range(200)] * 10, 69, "stock:0", "196 more", "majority")
        if os.sysconf("SC_PAGESIZE") == 4096:
            error([f"{i:04}" + "x" * 996 for i in range(140)], 126, "140", "REDLOCK_OUTER", "131072")

    def test_the_sort_key_may_have_capitals(self) -> None:
        for name in ("b", "c", "a"):
            self.take(name)
        locks = json.loads(self.expect(self.redlock("--json", "list", "--sort", "NAME"), 0).stdout)["locks"]
        self.assertEqual([lock["name"] for lock in locks], ["a", "b", "c"])


if __name__ == "__main__":
    main()
