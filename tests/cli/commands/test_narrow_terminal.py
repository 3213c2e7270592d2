"""What commands show on a terminal of 80 columns."""

import re

from support import OwnNodesTest, Typed, main

WIDTH = 80


class NarrowTerminal(OwnNodesTest):
    count = 3

    def typed(self, *arguments: str) -> Typed:
        program = Typed(arguments, self.env(TERM="xterm"), columns=WIDTH)
        self.addCleanup(program.close)
        return program

    def assert_fits(self, text: str) -> None:
        for line in re.split("[\r\n]", re.sub(r"\x1b\[[0-9;]*[A-Za-z]", "", text)):
            self.assertLessEqual(len(line), WIDTH, text)

    def shown(self, code: int, *arguments: str) -> str:
        program = self.typed(*arguments)
        self.assertEqual(program.wait(), code, program.seen)
        self.assert_fits(program.seen)
        return program.seen

    def test_tables_questions_and_errors_fit(self) -> None:
        self.expect(self.redlock("acquire", "--ttl", "30s", "--note", "a long note " * 8, "job"), 0)
        self.cluster.held_everywhere("job")
        self.cluster.nodes[2].kill()
        self.assert_mentions(self.shown(0, "inspect", "job"), "refused", "a long note")
        self.shown(75, "run", "--try", "job", "--", "true")
        self.shown(0, "status")
        self.shown(0, "list")
        self.shown(69, "init")
        question = self.typed("break", "--now", "job")
        question.expect(r"\[y/N\] ")
        question.type("y\n")
        self.assertEqual(question.wait(), 0)
        self.assert_fits(question.seen)
        self.cluster.nodes[1].kill()
        self.assert_mentions(
            self.shown(69, "acquire", "--ttl=10s", "--try", "job"), f"127.0.0.1:{self.cluster.nodes[1].port}", "--nodes"
        )

    def test_the_configuration_fits_and_keeps_each_value_whole(self) -> None:
        nodes = [f"redis://redis-{number}.locks.example:6379" for number in range(5)]
        prefix = "p" * 55
        for separator in (",", ", "):
            shown = self.shown(0, "--nodes", separator.join(nodes), "--prefix", prefix, "config")
            self.assert_mentions(shown, *nodes, "--nodes", prefix, "--prefix")
        self.assertIn(",".join(nodes), self.redlock("--nodes", ",".join(nodes), "config").stdout)

    def test_progress_keeps_the_holder_and_the_time(self) -> None:
        name = "invoices:" + "x" * 70
        holder = self.start("run", name, "--", "sleep", "600")
        self.cluster.held_everywhere(name)
        waiter = self.typed("run", name, "--", "true")
        waiter.expect(rf"sleep.*pid {holder.pid}")
        breaker = self.typed("break", "--yes", name)
        breaker.expect(r"invoices:.*expires in \d")
        self.assert_fits(waiter.seen)
        self.assert_fits(breaker.seen)

    def test_progress_counts_the_nodes_that_vote(self) -> None:
        for node in self.cluster.nodes[1:]:
            node.kill()
        waiter = self.typed("run", "job", "--", "true")
        waiter.expect("1 of 3 nodes")
        self.assert_fits(waiter.seen)


if __name__ == "__main__":
    main()
