"""The first lock on a new server: dev=true, guard=off, and errors whose advice works as it is written."""

import functools
import itertools
import json
import re
import resource
import subprocess
from pathlib import Path

from server_features import Feature, skip_without
from support import LIMIT, PROGRAM, OwnNodesTest, Typed, eventually, main

from shared import manual
from shared.redis_cluster import Cluster


class FirstContactTest(OwnNodesTest):
    count = 3
    are_new = True

    def urls(self, parameter: str = "", count: int = 3) -> str:
        return ",".join(f"redis://127.0.0.1:{node.port}{parameter}" for node in self.cluster.nodes[:count])

    def attempt(self, nodes: str, code: int, *facts: str) -> str:
        return str(self.expect(self.redlock("--nodes", nodes, "run", "--try", "job", "--", "true"), code, *facts).stderr)

    def writes(self) -> list[list[str]]:
        return [re.findall(r"changes_since_last_save:\d+", node.command("INFO", "persistence")) for node in self.cluster.nodes]

    def follow(self, message: str) -> None:
        subprocess.run(re.findall("`(.*?)`", message, re.DOTALL)[0], shell=True, check=True, capture_output=True)


class Development(FirstContactTest):
    def test_every_form_of_node_grants_at_once_and_excludes_a_second_holder(self) -> None:
        address = f"127.0.0.1:{self.cluster.nodes[0].port}"
        forms = [self.urls("?dev=true"), f"tcp://{address}?dev=true", f"{address}?dev=true", f"{address},Dev=True"]
        for number, nodes in enumerate([*forms, f"sqlite:{self.path('locks.db')}?dev=true"]):
            with self.subTest(nodes):
                for code in (0, 75):
                    self.expect(self.redlock("--nodes", nodes, "acquire", "--ttl=10s", "--try", "--fence", f"job{number}"), code)

    def test_the_first_lock_of_the_readme(self) -> None:
        variables = {"PATH": f"{Path(PROGRAM).parent}:/usr/bin:/bin", "REDLOCK_CONFIG": "/dev/null"}
        script = ["sh", "-c", manual.FIRST_LOCK.block().code.replace("/tmp", self.directory)]
        (clone := Path(self.path("My #1, 100% clone"))).mkdir()
        self.assertEqual(subprocess.check_output(script, cwd=clone, env=variables, timeout=LIMIT), b"I hold the lock\n")

    def test_a_hundred_flushes_and_a_restart_cause_no_pause(self) -> None:
        node, url = self.cluster.nodes[0], self.urls("?dev=true", 1)
        for _ in range(100):
            self.expect(self.redlock("--nodes", url, "acquire", "--ttl=10s", "--try", "job"), 0)
            node.command("FLUSHALL")
        node.kill()
        self.attempt(self.urls("?dev=true"), 0)
        node.start()
        self.attempt(url, 0)

    def test_the_mode_shows_and_init_leaves_it_intact(self) -> None:
        nodes = ("--nodes", self.urls("?dev=true"))
        self.expect(self.redlock(*nodes, "init", "--force", "--yes"), 0)
        self.assertIs(json.loads(self.expect(self.redlock(*nodes, "--json", "status"), 0).stdout)["dev"], True)
        for command in ("status", "doctor"):
            self.assertIn("dev=true", self.redlock(*nodes, command).stdout)
        self.assertEqual(self.redlock(*nodes, "-v", "run", "job", "--", "true").stderr.count("dev=true"), 1)

    def test_one_marked_node_keeps_the_client_off_all_of_them(self) -> None:
        self.cluster.init()
        for node in self.cluster.nodes[:2]:
            node.command("FLUSHALL")
        writes = self.writes()
        error = self.attempt(self.urls("?dev=true"), 64, "remove dev=true")
        self.expect(self.redlock("--nodes", self.urls("?dev=true"), "break", "--yes", "job"), 64)
        self.assertEqual(self.writes(), writes)
        self.expect(self.redlock("--nodes", self.urls("?dev=true"), "status"), 69)
        self.follow(error)
        self.attempt(self.urls("?dev=true"), 0)

    def test_modes_cannot_be_mixed(self) -> None:
        self.attempt(self.urls() + "?dev=true", 64, "all nodes")
        self.attempt(self.urls("?dev=true&guard=off"), 64, "either")
        self.attempt(self.urls("?dev=maybe"), 64, "true or false")
        self.attempt(self.urls("?dev=false&guard=on"), 69)

    def test_contradictory_values_are_refused(self) -> None:
        for node in (
            self.urls(count=1),
            f"sqlite:{self.path('locks.db')}",
            "postgresql://127.0.0.1:1/a",
            "mysql://127.0.0.1:1/a",
        ):
            for parameters in ("dev=true&Dev=false", "guard=on&Guard=off", "dev=true&guard=on", "guard=off&dev=1"):
                with self.subTest(node=node, parameters=parameters):
                    self.expect(self.redlock("--nodes", f"{node}?{parameters}", "config"), 64, "parameter")

    def test_an_appended_mode_takes_effect_or_draws_a_message(self) -> None:
        server = f"127.0.0.1:{self.cluster.nodes[0].port}"
        nodes = [f"redis://{server}", f"redis://{server}?db=1", f"{server},ssl=false", f"server={server};db=3"]
        nodes += [f"sqlite:{self.path('locks.db')}", f"sqlite:{self.path('locks.db')}?lock=table"]
        for scheme, parameter in (("postgresql", "application_name=a"), ("mysql", "charset=utf8")):
            nodes += [f"{scheme}://u@127.0.0.1:1/a", f"{scheme}://u@127.0.0.1:1/a?{parameter}"]
        nodes += ["Host=127.0.0.1;Port=1;Database=a;Username=u", "host=127.0.0.1 port=1 dbname=a", "u@tcp(127.0.0.1:1)/a"]
        for node, separator in itertools.product(nodes, "?&,; "):
            with self.subTest(node=node, separator=separator):
                done = self.redlock("--nodes", f"{node}{separator}dev=true", "--json", "status")
                is_reported = done.returncode == 64 or "'dev'" in done.stderr
                self.assertTrue(is_reported or json.loads(done.stdout).get("dev"), done.stderr)


class Advice(FirstContactTest):
    def test_the_first_error_leads_to_a_lock(self) -> None:
        error = self.attempt(f"127.0.0.1:{self.cluster.nodes[0].port}", 69)
        self.assertRegex(error, "wait until.*held locks.*dev=true")
        self.follow(error)
        self.attempt(self.urls("?dev=true", 1), 0)

    def test_the_advice_can_be_pasted_from_a_terminal_of_any_width(self) -> None:
        for columns in (30, 80, 100, 120):
            self.cluster.init()
            program = Typed(["--nodes", self.urls("?dev=true"), "run", "--try", "job", "--", "true"], self.env(), columns=columns)
            self.addCleanup(program.close)
            self.assertEqual(program.wait(), 64)
            self.follow(program.seen.replace("\r", ""))
            self.attempt(self.urls("?dev=true"), 0)

    def test_the_advised_path_of_a_file_keeps_its_parameters(self) -> None:
        (place := Path(self.path("My #1, 100% clone"))).mkdir()
        error = self.redlock("--nodes", "sqlite:locks.db?dev=true", "status", cwd=place).stderr
        command = f"{PROGRAM} --nodes {error.split(' use ')[1].strip()} run --try job -- true"
        subprocess.run(command, shell=True, env=self.env(), check=True)
        self.assertTrue((place / "locks.db").exists())

    def test_the_advised_repair_reaches_the_nodes_of_the_command_line(self) -> None:
        options = ("--nodes", self.urls(), "--deployment", "shop")
        self.expect(self.redlock(*options, "init", "--force", "--yes"), 0)
        self.cluster.nodes[2].command("FLUSHALL")
        self.expect(self.redlock("--nodes", self.urls().split(",")[2], "init", "--force", "--yes"), 0)
        self.cluster.nodes[0].command("CLIENT", "PAUSE", 500)  # or a majority may answer before the stray node
        command = self.redlock(*options, "acquire", "--ttl=10s", "--try", "job").stderr.split("run: ")[1].strip()
        variables = {"PATH": f"{Path(PROGRAM).parent}:/usr/bin:/bin", "REDLOCK_CONFIG": "/dev/null"}
        subprocess.run(f"{command} --yes", shell=True, env=variables, check=True, capture_output=True)
        self.expect(self.redlock(*options, "acquire", "--ttl=10s", "--wait", "5s", "job"), 0)

    def test_an_advised_command_shows_no_password(self) -> None:
        node = self.cluster.nodes[0]
        self.expect(self.redlock("--nodes", node.url(), "init", "--force", "--yes"), 0)
        node.command("CONFIG", "SET", "requirepass", "S3cr3t")
        for form in ("redis://:S3cr3t@{}", "redis://{}?auth=S3cr3t", "{},password=S3cr3t", "{};auth=S3cr3t"):
            done = self.redlock(
                "--nodes", form.format(f"127.0.0.1:{node.port}"), "--max-ttl", "1m", "acquire", "--ttl=10s", "--try", "job"
            )
            self.assert_mentions(done.stderr, "`redlock --nodes ... --max-ttl 1m init --reconfigure`")
            self.assertNotIn("S3cr3t", done.stderr)

    def test_after_a_failover_nobody_is_told_to_delete_the_guards_keys(self) -> None:
        master, replica, _ = self.cluster.nodes
        master.command("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        self.expect(self.redlock("--nodes", master.url(), "init", "--force", "--yes"), 0)
        replica.command("REPLICAOF", "127.0.0.1", master.port)
        eventually(lambda: replica.command("EXISTS", "redlock:guard"), "the replica has the mark")
        master.kill()
        replica.command("REPLICAOF", "NO", "ONE")
        for _ in range(2):  # the first client starts the quarantine
            self.assertNotIn("DEL", self.attempt(replica.url(), 69, "quarantine"))

    def test_no_prefix_lets_a_name_reach_the_guards_keys(self) -> None:
        self.cluster.init()
        for node in self.cluster.nodes:
            node.command("SET", "redlock:settling", 1, "PX", 30000)
        for prefix, name in (("", "redlock:settling"), ("red", "lock:settling"), ("redlock", ":settling")):
            for command in (["acquire", "--ttl=10s", "--try"], ["break", "--yes", "--now"]):
                with self.subTest(prefix=prefix, command=command):
                    self.expect(self.redlock("--prefix", prefix, *command, name), 64, "reserved")
        self.expect(self.redlock("--prefix", "redlock", "acquire", "--ttl=10s", "--try", ":job"), 69)  # the nodes settle

    def test_a_misplaced_dev_parameter_is_reported_once(self) -> None:
        for count in (2, 3):
            with self.subTest(nodes=count):
                nodes = self.urls(count=count).replace("redis://", "redis://user;dev=true:secret@")
                self.assertEqual(self.redlock("--nodes", nodes, "status").stderr.count("'dev' or 'guard' has no effect"), 1)

    def test_thousands_of_hosts_are_refused_quickly(self) -> None:
        hosts = ",".join(f"127.0.0.1:{port}" for port in range(1, 7001))
        for scheme in ("redis+cluster", "redis+sentinel", "postgresql", "redis"):
            limit = functools.partial(resource.setrlimit, resource.RLIMIT_CPU, (8, 8))
            self.expect(self.redlock("--nodes", f"{scheme}://{hosts}/name", "config", preexec_fn=limit), 64)

    def test_a_server_that_has_answered_is_not_doubted(self) -> None:
        status = self.redlock("--nodes", f"127.0.0.1:{self.cluster.nodes[0].port}", "status")
        self.assertEqual((status.returncode, status.stderr), (69, ""))

    def test_a_master_with_its_replicas_stores_nothing(self) -> None:
        master, *replicas = self.cluster.nodes
        for replica in replicas:
            replica.command("REPLICAOF", "127.0.0.1", master.port)
        # Redis 6.0 takes up to a second to connect to its master.
        eventually(lambda: "connected_slaves:2" in master.command("INFO", "replication"), "the master knows its replicas")
        for count in (2, 3):
            said = self.redlock("--nodes", self.urls(count=count), "acquire", "--ttl=10s", "--wait", "2s", "job").stderr
            self.assertIn("without its replicas", said.splitlines()[-1])
            self.assertNotIn("wait until", said)
            self.assertEqual(master.command("KEYS", "redlock:*"), [])

    def test_an_unguarded_client_warns_of_guarded_ones(self) -> None:
        self.cluster.init()
        warning = self.attempt(self.urls("?guard=off"), 0)
        self.assertEqual(warning.count("remove guard=off"), 1)
        self.follow(warning)
        self.assertEqual(self.attempt(self.urls("?guard=off"), 0), "")

    def test_thousands_of_nodes_give_a_short_error(self) -> None:
        self.assertLess(len(self.attempt(",".join([self.urls()] * 1000), 64, "3000 nodes")), 200)

    def test_a_space_after_a_password_is_reported(self) -> None:
        Path(self.path("password")).write_text("secret \n")
        said = self.redlock("--password-file", self.path("password"), "config").stderr
        self.assertIn("ends with whitespace", said)
        self.assertNotIn("secret", said)


class Clusters(FirstContactTest):
    count = 0

    def setUp(self) -> None:
        skip_without(Feature.CLUSTER)
        super().setUp()

    def test_an_unguarded_client_follows_a_migration_and_a_failover(self) -> None:
        cluster = self.enterContext(Cluster(2, 1))
        url, key = cluster.url("locks") + "?guard=off", "{locks}lock:job"
        holder = self.start("--nodes", url, "run", "job", "--", "sleep", "600")
        source = cluster.owner("locks")
        eventually(lambda: source.call("EXISTS", key), "the key exists")
        (target,) = set(cluster.masters()) - {source}
        cluster.migration("locks", target).finish()
        cluster.wait_healthy()
        replica = cluster.replica_of(target)
        target.kill()
        cluster.fail_over(replica, "TAKEOVER")
        eventually(lambda: "cmdstat_eval" in replica.call("INFO", "commandstats"), "the holder extends on the new master")
        self.attempt(url, 75)
        self.assertIsNone(holder.poll())

    def test_the_only_shard_settles_after_a_failover_to_a_replica_that_the_url_does_not_name(self) -> None:
        cluster = self.enterContext(Cluster(1, 1))
        master, replica = cluster.servers
        url = f"redis+cluster://{master.address}/locks"
        self.expect(self.redlock("--nodes", url, "init", "--force", "--yes"), 0)
        self.assertEqual(self.expect(self.redlock("--nodes", url, "run", "a", "--", "sleep", "1"), 0).stderr, "")
        holder = self.start("--nodes", url, "run", "--ttl", "30s", "job", "--", "sleep", "600")
        eventually(lambda: master.call("EXISTS", "{locks}lock:job"), "the key exists")
        master.kill()
        cluster.fail_over(replica, "TAKEOVER")
        eventually(lambda: replica.call("PTTL", "{locks}redlock:settling") > 31_000, "the holder starts a quarantine with grace")
        self.expect(self.redlock("--nodes", cluster.url("locks"), "acquire", "--ttl=10s", "--try", "other"), 69)
        holder.terminate()
        holder.wait(LIMIT)


if __name__ == "__main__":
    main()
