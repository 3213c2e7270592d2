"""One misconfigured client or node must not harm the others: rules I1 to I5 of docs/internals/protocol.md."""

import json
import signal
import subprocess
import time

from server_features import Feature, server_has
from support import LIMIT, Cluster, Node, OwnNodesTest, eventually, main

from shared.relay import Relay


def label(node: Node) -> str:
    return f"127.0.0.1:{node.port}"


class IsolationTest(OwnNodesTest):
    def hold(self, *options: str) -> subprocess.Popen[str]:
        process = self.start("run", *options, self.name, "--", "sh", "-c", "echo on; exec sleep 300")
        self.assertEqual(process.stdout.readline(), "on\n")
        return process

    def try_lock(self, name: str, *options: str) -> subprocess.CompletedProcess[str]:
        return self.redlock(*options, "run", "--try", name, "--", "true")

    def changes(self) -> list[str]:
        """Each node's count of writes."""
        sections = [node.command("INFO", "persistence") for node in self.cluster.nodes]
        return [section.split("rdb_changes_since_last_save:")[1].split()[0] for section in sections]

    def finding(self, name: str, *options: str) -> dict[str, str]:
        findings = json.loads(self.redlock(*options, "--json", "doctor").stdout)["findings"]
        return next(finding for finding in findings if finding["id"] == name)


class RefusedClients(IsolationTest):
    def test_a_client_with_other_settings_writes_nothing(self) -> None:
        token = "a" * 32
        for node in self.cluster.nodes:
            node.command("SET", f"lock:{self.name}", token, "PX", "600000")
            node.command("SET", f"redlock:holder:{token}", "note")
        before = self.changes()
        three = ",".join(node.url() for node in self.cluster.nodes[:3])
        for wrong in (["--max-ttl", "5s"], ["--max-ttl", "1h"], ["--deployment", "other"], ["--nodes", three]):
            self.expect(self.redlock(*wrong, "run", "--try", "--shared", self.name, "--", "true"), 64)
            self.expect(self.try_lock("free", *wrong), 64)
            self.assertEqual(self.changes(), before, wrong)
        self.assertNotEqual(self.redlock("--max-ttl", "5s", "extend", self.name, token).returncode, 0)
        self.assertGreater(min(node.command("PTTL", f"lock:{self.name}") for node in self.cluster.nodes), 400000)

    def test_it_does_not_mark_an_emptied_node(self) -> None:
        emptied = self.cluster.nodes[0]
        emptied.command("FLUSHALL")
        self.expect(self.try_lock("free", "--max-ttl", "5s"), 64)
        self.assertIsNone(emptied.command("GET", "redlock:guard"))

    def test_the_lock_of_another_library_keeps_its_ttl(self) -> None:
        for node in self.cluster.nodes:
            node.command("SET", f"lock:{self.name}", "b" * 32, "PX", "600000")
        self.expect(self.redlock("run", "--wait", "2s", self.name, "--", "true"), 75)
        self.assertGreater(min(node.command("PTTL", f"lock:{self.name}") for node in self.cluster.nodes), 400000)


class OneBadNode(IsolationTest):
    count = 3

    def costs_one_vote(self, state: str, *options: str) -> None:
        holder = self.hold(*options)
        for attempt in range(5):
            self.expect(self.try_lock(f"free-{attempt}", *options), 0)
            self.expect(self.try_lock(self.name, *options), 75)
        status = json.loads(self.expect(self.redlock(*options, "--json", "status"), 0).stdout)
        self.assertEqual([node["state"] for node in status["nodes"]], [state, "ready", "ready"])
        self.expect(self.redlock(*options, "probe", label(self.cluster.nodes[1])), 0)
        self.assertIsNone(holder.poll())
        self.cluster.nodes[2].kill()
        self.expect(self.try_lock("free", *options), 69)
        self.expect(self.redlock(*options, "status"), 69)

    def test_an_alias(self) -> None:
        _, first, second = self.cluster.nodes
        options = ("--nodes", f"redis://localhost:{first.port},{first.url()},{second.url()}")
        self.assert_mentions(self.finding("same-server", *options)["what"], label(first), "its vote")
        self.costs_one_vote("same_server", *options)

    def test_a_corrupt_mark(self) -> None:
        self.cluster.nodes[0].command("SET", "redlock:guard", "rubbish")
        self.assertIn("its vote", self.finding("guard-mismatch")["what"])
        self.costs_one_vote("mismatched")

    def test_a_replica_of_another_deployment(self) -> None:
        other = Cluster(1, "--repl-diskless-sync-delay", "0")
        self.addCleanup(other.close)
        other.init()
        replica = self.cluster.nodes[0]
        replica.command("REPLICAOF", "127.0.0.1", str(other.nodes[0].port))
        eventually(lambda: "master_link_status:up" in replica.command("INFO", "replication"), "it has the foreign mark")
        self.costs_one_vote("replica")

    def test_a_stray_mark_is_repaired_while_the_node_settles(self) -> None:
        node = self.cluster.nodes[0]
        mark = node.command("GET", "redlock:guard")
        holder = self.hold("--ttl", "30s")
        holder.send_signal(signal.SIGSTOP)
        node.command("FLUSHALL")
        self.expect(self.try_lock("check", "--nodes", node.url()), 69)
        self.assertIn("will correct the node", " ".join(self.expect(self.redlock("status"), 0).stdout.split()))
        holder.send_signal(signal.SIGCONT)
        eventually(lambda: node.command("GET", "redlock:guard") == mark, "the holder repairs the mark")
        self.expect(self.try_lock("free"), 0)
        self.expect(self.try_lock("check", "--nodes", node.url()), 64)
        self.assertIsNone(holder.poll())


class TwoBadNodes(IsolationTest):
    def test_healing_waits_for_the_longest_max_ttl(self) -> None:
        strays = self.cluster.nodes[:2]
        for node, max_ttl in zip(strays, ("40s", "2s")):
            node.command("FLUSHALL")
            self.expect(self.redlock("--nodes", node.url(), "--max-ttl", max_ttl, "init", "--force", "--yes"), 0)
        healing = self.start("init", "--yes", "--heal", label(strays[0]), "--heal", label(strays[1]))
        self.assert_mentions(healing.stderr.readline(), "waiting 40")


class Operators(IsolationTest):
    count = 3

    def test_healing_waits_out_the_lease_of_the_stray_client(self) -> None:
        node = self.cluster.nodes[0]
        node.command("FLUSHALL")
        alone = ("--nodes", node.url(), "--max-ttl", "4s")
        self.expect(self.redlock(*alone, "init", "--force", "--yes"), 0)
        stray = self.hold(*alone)
        self.assertIn(label(node), self.expect(self.redlock("status"), 69).stdout)
        self.assertIn("no client", self.finding("guard-mismatch")["what"])
        began = time.monotonic()
        self.expect(self.redlock("init", "--yes", "--heal", label(node)), 0, "waiting 4")
        self.assertGreater(time.monotonic() - began, 4)
        self.assertEqual(stray.wait(LIMIT), 76)
        self.expect(self.try_lock(self.name), 0)

    def test_healing_and_probing_repair_a_settling_node_at_once(self) -> None:
        node = self.cluster.nodes[0]
        mark = node.command("GET", "redlock:guard")
        for command, code in ((["init", "--yes", "--heal"], 0), (["probe"], 69)):
            node.command("FLUSHALL")
            self.expect(self.try_lock("check", "--nodes", node.url(), "--max-ttl", "1h"), 69)
            self.expect(self.redlock("probe", label(self.cluster.nodes[1])), 0)
            self.expect(self.redlock(*command, label(node)), code)
            self.assertEqual(node.command("GET", "redlock:guard"), mark, command)

    def test_break_uses_the_max_ttl_of_the_nodes(self) -> None:
        node = self.cluster.nodes[0]
        for each in self.cluster.nodes:
            each.command("SET", "lock:x", "holder", "PX", "30000")
        self.start("--max-ttl", "1h", "break", "--yes", "x")
        eventually(lambda: node.command("GET", "lock:x") != "holder", "the key is taken over")
        self.assertLess(node.command("PTTL", "lock:x"), 40000)

    def test_break_does_not_count_an_alias(self) -> None:
        first, second, _ = self.cluster.nodes
        first.command("SET", "lock:x", "holder", "PX", "30000")
        second.kill()
        urls = f"{first.url()},{second.url()},redis://localhost:{first.port}"
        self.expect(self.redlock("--nodes", urls, "break", "--yes", "--now", "x"), 69)

    def test_replacing_an_alias_leaves_its_server_alone(self) -> None:
        others = Cluster(3)
        self.addCleanup(others.close)
        healthy, third, new = others.nodes
        gone = self.cluster.nodes[0]
        gone.command("FLUSHALL")
        relay = None
        if server_has(Feature.CHANGE_ADDRESS):
            gone.command("CONFIG", "SET", "bind", "127.0.0.2", "port", str(healthy.port))
            old = f"127.0.0.2:{healthy.port}"
        else:
            relay = Relay(gone.port)
            self.addCleanup(relay.close)
            old = f"127.0.0.1:{relay.port}"
        options = ("--nodes", f"redis://{old},{healthy.url()},{third.url()}", "--max-ttl", "1s", "--guard-grace", "1s")
        self.expect(self.redlock(*options, "init", "--force", "--yes"), 0)
        gone.kill()
        if relay:
            relay.lead_to(healthy.port)
        else:
            healthy.command("CONFIG", "SET", "bind", "127.0.0.1 127.0.0.2")
        replaced = self.expect(self.redlock(*options, "--json", "replace", "--old-is-off", old, label(new)), 0)
        self.assertEqual(json.loads(replaced.stdout)["nodes"], [label(new), label(healthy), label(third)])
        self.assertFalse(healthy.command("EXISTS", "redlock:settling"))

    def test_dropping_most_nodes_needs_a_confirmation_that_they_are_off(self) -> None:
        kept, *dropped = self.cluster.nodes
        before = self.changes()
        command = ("--nodes", kept.url(), "init", "--reconfigure", "--yes")
        refusal = self.expect(self.redlock(*command), 65).stdout
        for text in (*map(label, dropped), "--old-is-off"):
            self.assertIn(text, refusal)
        self.assertEqual(self.changes(), before)
        self.expect(self.redlock(*command, "--old-is-off"), 0)
        self.expect(self.redlock("init", "--old-is-off"), 64, "requires --reconfigure")

    def test_added_nodes_settle_for_the_old_max_ttl(self) -> None:
        added = Cluster(3)
        self.addCleanup(added.close)
        urls = ",".join(node.url() for node in [*self.cluster.nodes[:2], *added.nodes])
        changed = self.redlock("--nodes", urls, "--max-ttl", "2s", "init", "--reconfigure", "--yes")
        self.assertGreater(min(node.command("PTTL", "redlock:settling") for node in added.nodes), 10000)
        self.expect(changed, 0, f"leave out {label(self.cluster.nodes[2])}")


if __name__ == "__main__":
    main()
