"""What applications do to reject duplicate requests: claims, markers, long keys, and locks that read the value they replace."""

import hashlib
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import support
from agent_client import RELEASE, AgentTest, Client, Refusal, take
from agent_page import PageTest
from shared import manual

DAY_MS = 86_400_000
LONG_KEY = "Bearer " + "secret" * 3000


class Markers(support.OwnNodesTest, PageTest):
    """On the second deployment that docs/use/agent.md describes."""

    count = 3

    def test_the_commands_of_the_manual_reject_a_duplicate(self) -> None:
        client = self.connect(self.deploy(manual.SECOND_DEPLOYMENT))
        block = manual.MARKERS.block()
        # redis-cli prints nil as an empty line, unless it writes to a terminal.
        self.assertEqual(self.shell(block.code), block.output.replace("(nil)", ""))
        (key,) = client.ask("SCAN", "0")[1]
        self.assertAlmostEqual(client.ask("TTL", key), 86400, delta=support.LIMIT)

    def test_without_the_guard_a_restart_causes_no_pause_but_forgets_markers(self) -> None:
        (parameter,) = manual.inline(manual.MARKERS.page, "?guard")
        client = self.connect(self.deploy(manual.SECOND_DEPLOYMENT, parameter))
        self.assertEqual([take(client, self.name, "done", DAY_MS), take(client, self.name)], ["OK", None])
        for step in (support.Node.kill, support.Node.start):
            for node in self.cluster.nodes:
                step(node)
        support.eventually(lambda: take(client, "new") == "OK", "locks are granted again")
        self.assertEqual(take(client, self.name, "again"), "OK")

    def test_any_connection_may_mark_a_claim_as_done_but_not_shorten_it(self) -> None:
        first = self.connect(self.deploy(manual.SECOND_DEPLOYMENT))
        nodes = ",".join(f"{node.url()}/1" for node in self.cluster.nodes)
        second = self.connect(self.agent("--nodes", nodes, "--deployment", "daily", "--max-ttl", "25h")[1])
        for number, ttl in enumerate(("EX 86400", "PX 25000", "KEEPTTL")):
            name = f"event:{number}"
            self.assertEqual(take(first, name, "working"), "OK")
            self.assertIsInstance(second.ask("SET", name, "done", "PX", "1"), Refusal)
            self.assertEqual(second.ask("SET", name, "done", *ttl.split()), "OK")
            self.assertIsNone(take(first, name, "working"))
            self.assertEqual(first.ask("GETDEL", name), "done")


class LongKeys(AgentTest):
    def test_keys_that_differ_only_at_their_end_are_different_locks(self) -> None:
        first, second = self.two_agents()
        for path in ("/orders", "/refunds"):
            self.assertEqual(take(first, LONG_KEY + path, path), "OK")
            self.assertIsNone(take(second, LONG_KEY + path))
            self.assertIsNone(second.ask("REDLOCK.ACQUIRE", LONG_KEY + path, "5000"))
            self.assertIsInstance(second.ask("REDLOCK.FENCE", LONG_KEY + path, path), int)
        self.assertEqual(second.ask("EVAL", RELEASE, "1", LONG_KEY + "/orders", "/orders"), 1)
        self.assertEqual(first.ask("MGET", LONG_KEY + "/orders", LONG_KEY + "/refunds"), [None, "/refunds"])

    def test_only_keys_above_1024_bytes_are_stored_under_their_digest(self) -> None:
        client = self.connect(self.agent()[1])
        short, long = LONG_KEY[:1024], LONG_KEY[:1025]
        for key, name in ((short, short), (long, f"{long[:64]}:sha256:{hashlib.sha256(long.encode()).hexdigest()}")):
            self.assertEqual(take(client, key), "OK")
            self.expect(self.redlock("inspect", "--held", name), 0)
            self.assertEqual(client.ask("DEL", name), 1)
            self.assertEqual(client.ask("EXISTS", key), 0)

    def test_a_stored_name_keeps_its_database_and_whole_characters(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(client.ask("SELECT", "1"), "OK")
        key = "a" + "\U0001f512" * 8191 + "end"
        self.assertEqual(take(client, key), "OK")
        digest = hashlib.sha256(f"db1:{key}".encode()).hexdigest()
        self.assertEqual(client.ask("DEL", f"{key[:15]}:sha256:{digest}"), 1)

    def test_errors_name_the_limit_and_omit_the_key(self) -> None:
        first, second = self.two_agents()
        self.assertEqual(take(first, "k" * 32768), "OK")
        self.assertIn("32768", str(take(first, "k" * 32769)))
        self.assertIn("32768", str(first.ask("REDLOCK.ACQUIRE", "short", "5000", "AND", "k" * 32769)))
        self.assertEqual(take(first, LONG_KEY), "OK")
        refusal = second.ask("SET", LONG_KEY, "other", "PX", "1")
        self.assertIsInstance(refusal, Refusal)
        self.assertNotIn("secret" * 10, str(refusal))


class Contention(AgentTest):
    def test_a_key_that_changes_hands_causes_no_errors(self) -> None:
        def compete(client: Client, who: int) -> Counter[str]:
            replies = []
            for turn in range(150):
                value = f"{who}.{turn}"
                replies.append(client.ask("SET", "job", value, "NX", "EX", "30"))
                if replies[-1] != "OK":
                    replies += [client.ask("GET", "job"), client.ask("SET", "job", value, "GET", "EX", "30")]
                if replies[-1] in ("OK", None):
                    replies.append(client.ask("DEL", "job"))
            return Counter(str(reply) for reply in replies if isinstance(reply, Refusal))

        clients = [self.connect(port) for port in (self.agent()[1], self.agent()[1]) * 4]
        with ThreadPoolExecutor(len(clients)) as threads:
            self.assertEqual(sum(threads.map(compete, clients, range(len(clients))), Counter()), {})


if __name__ == "__main__":
    support.main()
