"""The commands of docs/use/agent.md work as printed. test_duplicates.py has those for duplicate requests."""

import json

from agent_client import Refusal, support, take
from agent_page import PATH, PageTest
from shared import manual

PAGE = manual.AGENT.page
DAY_MS = 86_400_000
QUARANTINE_MS = 25 * 3_600_000


class Page(PageTest):
    def test_the_agent_starts_and_gives_a_lock_to_the_shell(self) -> None:
        nodes = support.Cluster(3)
        self.addCleanup(nodes.close)
        nodes.init()  # so that the page's `init` has nothing to wait for
        env = support.environment(PATH=PATH)
        port = self.type_agent(manual.with_nodes(manual.AGENT.block().code, nodes.urls()).splitlines(), env)
        (line,) = manual.inline(PAGE, "redis-cli")
        self.assertIn(f"-s {self.directory}", self.here(line))
        self.assertEqual(self.shell(line), "OK\n")
        self.assertIsNotNone(nodes.holder("report"))
        self.assertIsNone(self.connect(port).ask("SET", "report", "other", "NX", "PX", "10000"))

    def test_for_development_it_needs_no_nodes(self) -> None:
        (line,) = manual.inline(PAGE, "redlock agent -")
        env = support.environment(PATH=PATH, TMPDIR=self.directory)
        port = self.type_agent([line], env)
        self.assertEqual(self.connect(port).ask("SET", "report", "mine", "NX", "PX", "10000"), "OK")

    def test_the_environment_can_name_the_old_server(self) -> None:
        (variable,) = set(manual.inline(PAGE, "REDLOCK_AL"))
        old = support.Node(self.directory)
        self.addCleanup(old.kill)
        port = self.type_agent(["redlock agent"], self.env(PATH=PATH, **{variable: old.url()}))
        self.assertEqual(self.connect(port).ask("SET", self.name, "mine", "NX", "PX", "20000"), "OK")
        self.assertEqual(old.command("GET", self.name), "mine")


class SecondDeployment(support.OwnNodesTest, PageTest):
    count = 3

    def restart(self, node: support.Node) -> None:
        node.kill()
        node.start()

    def quarantine_left(self, node: support.Node, database: str) -> int:
        server = self.connect(node.port)
        server.ask("SELECT", database)
        return support.eventually(lambda: max(0, server.ask("PTTL", "redlock:settling")), "the node is quarantined")

    def test_it_grants_day_long_locks_at_once_and_shares_none_with_the_first(self) -> None:
        first = self.connect(self.agent()[1])
        self.assertEqual(take(first, self.name, "first"), "OK")
        second = self.connect(self.deploy(manual.SECOND_DEPLOYMENT))
        self.assertEqual(take(second, self.name, "second", DAY_MS), "OK")
        self.assertEqual([client.ask("GET", self.name) for client in (first, second)], ["first", "second"])
        self.assertRegex(str(take(first, "other", ttl=DAY_MS)), "MAXTTL")

    def test_doctor_advises_the_same_server_setting_as_the_page(self) -> None:
        self.deploy(manual.SECOND_DEPLOYMENT)
        (setting,) = manual.inline(PAGE, "repl-backlog-ttl")
        nodes = ",".join(f"{node.url()}/1" for node in self.cluster.nodes)
        env = self.env(REDLOCK_NODES=nodes, REDLOCK_DEPLOYMENT="daily", REDLOCK_MAX_TTL="25h")

        def findings() -> str:
            found = json.loads(self.redlock(*support.PATIENT, "--json", "doctor", env=env).stdout)["findings"]
            return "".join(str(finding) for finding in found if finding["id"] == "backlog-ttl")

        self.assert_mentions(findings(), setting)
        for node in self.cluster.nodes:
            self.assertEqual(node.command("CONFIG", "SET", *setting.split()), "+OK")
        self.assertEqual(findings(), "")

    def test_each_restarted_node_is_out_for_its_max_ttl(self) -> None:
        first, second = self.connect(self.agent()[1]), self.connect(self.deploy(manual.SECOND_DEPLOYMENT))
        self.assertEqual(take(second, self.name, ttl=DAY_MS), "OK")
        self.restart(self.cluster.nodes[0])
        support.eventually(lambda: take(second, "with-two-nodes", ttl=DAY_MS) == "OK", "a majority still votes")
        self.assertAlmostEqual(self.quarantine_left(self.cluster.nodes[0], "1"), QUARANTINE_MS, delta=QUARANTINE_MS / 50)
        for node in self.cluster.nodes[1:]:
            self.restart(node)
        self.assertIsInstance(take(second, "new"), Refusal)
        support.eventually(lambda: take(first, "new") == "OK", "the first deployment is back", interval=0.2)
        self.assertRegex(str(take(second, "new")), "NOQUORUM")
        self.assertNotEqual(take(second, self.name, "rival"), "OK")


if __name__ == "__main__":
    support.main()
