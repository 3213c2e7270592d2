"""Slots of a real Redis Cluster as nodes. What has to wait until a slot has settled is in agent/endurance_cluster.py."""

import contextlib
import json
import os
import signal
import subprocess
import time

import support
from cluster_support import LOGIN, ClusterTest

from shared.redis_cluster import Cluster, slot_of


class Slots(ClusterTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        urls = ",".join(cls.redis.url(tag, LOGIN) for tag in cls.tags)
        subprocess.run(
            [support.PROGRAM, "--nodes", urls, "init", "--force", "--yes"], check=True, capture_output=True, timeout=support.LIMIT
        )

    def test_commands(self) -> None:
        token = self.expect(self.redlock("acquire", "--ttl=10s", self.name, "--note", "a note"), 0).stdout.strip()
        self.expect(self.redlock("run", "--try", self.name, "--", "true"), 75)
        self.assertIn("a note", self.expect(self.redlock("inspect", self.name), 0).stdout)
        self.assertIn(f" {self.name} ", self.expect(self.redlock("list"), 0).stdout)
        self.expect(self.redlock("extend", self.name, token), 0)
        self.assertEqual(json.loads(self.expect(self.redlock("--json", "status"), 0).stdout)["voting"], 3)
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)
        self.expect(self.redlock("run", "--try", self.name, "other", "--", "true"), 0)
        self.expect(self.redlock("run", "--try", "--permits", "2", self.name, "--", "true"), 0)

    def test_waiter_gets_the_lock_by_a_sharded_message_and_a_larger_token(self) -> None:
        fence = ("run", "--fence", self.name, "--", "printenv", "REDLOCK_FENCE")
        first = int(self.expect(self.redlock(*fence), 0).stdout)
        token = self.expect(self.redlock("acquire", "--ttl=10s", self.name), 0).stdout.strip()
        waiter = self.start(*fence)
        for tag in self.tags:
            owner = self.redis.owner(tag)
            support.eventually(lambda: owner.call("PUBSUB", "SHARDCHANNELS"), "the waiter subscribes")
            support.eventually(lambda: owner.call("EXISTS", f"{{{tag}}}redlock:line:lock:{self.name}"), "it is in the queue")
            self.assertTrue(all(key.startswith("{") and key.count("{") == 1 for key in owner.call("KEYS", "*")))
        self.expect(self.redlock("release", self.name, token), 0)
        self.assertGreater(int(waiter.communicate(timeout=support.LIMIT)[0]), first)
        sent = [master.facts("INFO", "commandstats") for master in self.redis.masters()]
        self.assertTrue(any("cmdstat_spublish" in commands for commands in sent))
        self.assertFalse(any("cmdstat_publish" in commands for commands in sent))

    def test_concurrent_releases_are_batched(self) -> None:
        def calls(command: str) -> int:
            stats = self.redis.owner(self.tags[0]).facts("INFO", "commandstats")
            return int(stats.get(f"cmdstat_{command}", "calls=0").split(",")[0].removeprefix("calls="))

        before = calls("set") - calls("del")
        self.expect(self.redlock("bench", "--in-use", "--for", "500ms"), 0)
        self.assertGreater(calls("set") - calls("del") - before, 100, "many keys share one DEL")
        owner = self.redis.owner(self.tags[0])
        support.eventually(lambda: not owner.call("KEYS", "*lock:*bench*"), "all keys are removed")

    def test_proposed_list_has_one_slot_on_each_master(self) -> None:
        proposed = json.loads(self.expect(self.redlock("--json", "slots"), 0).stdout)["slots"]
        owners = [self.redis.owner(one["tag"]).port for one in proposed]
        self.assertEqual(sorted(owners), sorted(master.port for master in self.redis.masters()))
        self.assertEqual([one["slot"] for one in proposed], [slot_of(one["tag"]) for one in proposed])
        shown = self.expect(self.redlock("slots"), 0).stdout
        self.assertIn("nodes = " + ",".join(one["url"] for one in proposed), shown)
        self.assertNotIn("choose-a-password", shown)

    def test_proposed_list_keeps_the_parameters_and_a_user_without_a_password(self) -> None:
        login = {"REDLOCK_PASSWORD": "choose-a-password"}
        for number, parameters in enumerate(("dev=true", "guard=off", "guard=off&replica_proof=off&connectTimeout=9000")):
            with self.subTest(parameters=parameters):
                url = f"{self.redis.url(f'mode{number}', 'locker')}?{parameters}"
                shown = self.expect(self.redlock("--nodes", url, "slots", env=self.env(**login)), 0).stdout
                nodes = shown.split("nodes = ")[1].strip()
                self.assertEqual((nodes.count("//locker@"), nodes.count(parameters)), (3, 3), nodes)
                self.expect(self.redlock("--nodes", nodes, "run", "--try", "job", "--", "true", env=self.env(**login)), 0)

    def test_status_shows_the_master_of_each_slot(self) -> None:
        masters = [f"localhost:{self.redis.owner(tag).port}" for tag in self.tags]
        nodes = json.loads(self.expect(self.redlock("--json", "status"), 0).stdout)["nodes"]
        self.assertEqual([node["master"] for node in nodes], masters)
        program = support.Typed(["status"], self.env(NO_COLOR="1"), columns=80)
        self.addCleanup(program.close)
        self.assertEqual(program.wait(), 0)
        lines = program.seen.splitlines()
        self.assertEqual([line.split()[2] for line in lines[:4]], ["MASTER", *masters])
        self.assertLessEqual(max(map(len, lines)), 80)

    def test_slots_on_one_master_work_with_a_warning(self) -> None:
        first = self.redis.owner("shared")
        tags = [tag for tag in (f"shared{number}" for number in range(40)) if self.redis.owner(tag) is first][:3]
        env = self.new_deployment(*tags)
        self.expect(self.redlock("run", "--try", self.name, "--", "true", env=env), 0)
        env = self.env(REDLOCK_NODES=",".join(self.redis.url(tag) for tag in tags))
        found = {finding["id"] for finding in json.loads(self.redlock("--json", "doctor", env=env).stdout)["findings"]}
        self.assertLessEqual({"same-master", "full-coverage"}, found)

    def test_what_is_not_safe_is_refused(self) -> None:
        member, tag = self.redis.servers[0], self.tags[0]
        attempt = ("run", "--try", self.name, "--", "true")
        for options, code, facts in (
            (("--no-guard",), 64, ["guard", "disabled", "cluster"]),
            (("--guard-grace", "2s"), 64, ["--guard-grace", " 2s", "12s"]),
            (("--nodes", self.urls(tag, tag)), 64, ["same slot", "node 1"]),
            (("--nodes", f"redis+cluster://{member.address}"), 64, ["hash tag", "missing"]),
            (("--nodes", f"redis://{member.address}"), 69, [f"redis+cluster://{member.address}/locks"]),
            (("--nodes", self.redis.url(tag, "locker:wrong")), 77, ["WRONGPASS"]),
        ):
            with self.subTest(facts):
                self.assert_mentions(self.expect(self.redlock(*options, *attempt), code).stderr, *facts)
        twice = f"{self.urls('twice')},redis+cluster://{LOGIN}@localhost:{member.port}/twice"
        self.assertIn("same server", self.redlock("--nodes", twice, "status").stdout)

    def test_members_of_two_clusters_are_refused(self) -> None:
        with Cluster(masters=2) as other:
            url = f"redis+cluster://{self.redis.servers[0].address},{other.servers[0].address}/two"
            result = self.redlock("--nodes", url, "--connect-timeout", "20s", "run", "--try", self.name, "--", "true")
        self.assertIn("different clusters", self.expect(result, 69).stderr)

    def test_slot_is_replaced_by_its_name(self) -> None:
        env = self.new_deployment("one", "two-a", "three", REDLOCK_MAX_TTL="1s")
        old, new = (f"{tag}@{self.redis.servers[0].address}" for tag in ("one", "four"))
        self.start("replace", old, new, env=env)
        leaving = lambda: json.loads(self.redlock("--json", "status", env=env).stdout)["leaving"]  # noqa: E731
        support.eventually(lambda: leaving() == old, "the slot leaves")

    def test_single_master_is_guarded(self) -> None:
        with Cluster(masters=1) as alone:
            result = self.redlock("--nodes", alone.url("locks"), "run", "--try", self.name, "--", "true")
        self.assertIn("quarantine", self.expect(result, 69).stderr)


class AbortedMigration(ClusterTest):
    def test_lock_whose_key_was_lost_is_not_given_again(self) -> None:
        tag = self.tags[0]
        env = self.new_deployment(tag)
        self.expect(self.redlock("acquire", "--ttl=10s", self.name, env=env), 0)
        migration = self.redis.migration(tag, self.redis.owner(self.tags[1]))
        self.assertTrue(migration.move([f"{{{tag}}}lock:{self.name}"]))
        migration.abort()
        self.assertIsNone(self.redis.owner(tag).call("GET", f"{{{tag}}}lock:{self.name}"))
        result = self.expect(self.redlock("run", "--try", self.name, "--", "true", env=env), 69)
        self.assertIn("settl", result.stderr)


class StalledMembers(ClusterTest):
    def test_a_try_waits_for_them(self) -> None:  # L10
        env = self.new_deployment(self.tags[0])
        with contextlib.ExitStack() as stall:
            for server in self.redis.servers:
                pid = int(server.facts("INFO", "server")["process_id"])
                os.kill(pid, signal.SIGSTOP)
                stall.callback(os.kill, pid, signal.SIGCONT)
            call = self.start("acquire", "--try", "--ttl", "30s", self.name, env=env)
            time.sleep(3)
        errors = call.communicate(timeout=support.LIMIT)[1]
        self.assertEqual(call.returncode, 0, errors)


class LongMigration(ClusterTest):
    """Rule C8. A short max_ttl keeps the waits short."""

    def begin(self, tag: str) -> tuple[dict[str, str], subprocess.Popen[str]]:
        env = self.new_deployment(tag, REDLOCK_MAX_TTL="6s")
        holder = self.start("run", "--ttl", "6s", self.name, "--", "sh", "-c", "echo; sleep 300", env=env)
        holder.stdout.readline()
        for number in range(100):
            self.redis.owner(tag).call("SET", f"{{{tag}}}filler:{number}", "x")
        return env, holder

    def migrate(self, tag: str, seconds: int) -> None:
        migration = self.redis.migration(tag, self.redis.owner(self.tags[2]))
        migration.move([f"{{{tag}}}lock:{self.name}"])
        for number in range(seconds * 10):
            migration.move([f"{{{tag}}}filler:{number}"])
            time.sleep(0.1)
        migration.finish()

    def test_holder_outlasts_max_ttl_without_its_key(self) -> None:
        tag = self.tags[0]
        _, holder = self.begin(tag)
        self.migrate(tag, 8)
        key = f"{{{tag}}}lock:{self.name}"
        support.eventually(lambda: holder.poll() is not None or self.redis.owner(tag).call("GET", key), "the key is restored")
        self.assertIsNone(holder.poll())

    def test_break_reports_no_success_while_the_holder_needs_no_key(self) -> None:
        tag = self.tags[1]
        env, holder = self.begin(tag)
        key = f"{{{tag}}}lock:{self.name}"
        token = self.redis.owner(tag).call("GET", key)
        breaker = self.start("break", "--yes", self.name, env=env)
        support.eventually(lambda: self.redis.owner(tag).call("GET", key) != token, "break has taken the key over")
        self.migrate(tag, 3)
        errors = breaker.communicate(timeout=support.LIMIT)[1]
        self.assertIn((breaker.returncode, holder.poll() == 76), [(0, True), (69, True), (69, False)], errors)


class LostLease(ClusterTest):
    replicas = 1

    def test_run_names_resharding_and_failover(self) -> None:
        def uptime() -> int:
            return min(int(server.facts("INFO", "server")["uptime_in_seconds"]) for server in self.redis.servers)

        support.eventually(lambda: uptime() > 3, "no server looks restarted")
        job = ("run", "--ttl", "6s", self.name, "--", "sh", "-c", "echo; sleep 300")
        holders = [self.start(*job, env=self.new_deployment(tag)) for tag in self.tags[:2]]
        for holder in holders:
            holder.stdout.readline()
        migration = self.redis.migration(self.tags[0], self.redis.owner(self.tags[2]))
        migration.move(migration.keys())  # and never finishes
        master = self.redis.owner(self.tags[1])
        replica = self.redis.replica_of(master)
        master.kill()
        replica.call("CLUSTER", "FAILOVER", "TAKEOVER")
        for holder, cause in zip(holders, ("resharding", "failover"), strict=True):
            reason = holder.communicate(timeout=support.LIMIT)[1].splitlines()[-1].partition("': ")[2]
            reason, _, remedy = reason.partition("; ")
            self.assertIn("a TTL of at least 30s", remedy)
            self.assertIn(cause, reason)
            self.assertNotRegex(reason, "restart|reconfigure")


class DeadMaster(ClusterTest):
    def test_slot_that_cannot_begin_to_settle_names_it(self) -> None:
        env = self.env(REDLOCK_NODES=self.urls(self.tags[0]))
        dead = self.redis.owner(self.tags[1])
        dead.kill()
        refusal = self.expect(self.redlock("run", "--try", self.name, "--", "true", env=env), 69).stderr
        self.assert_mentions(refusal, "cluster masters", "owner")
        self.assertIn(f":{dead.port}: ", json.loads(self.redlock("--json", "status", env=env).stdout)["nodes"][0]["error"])


if __name__ == "__main__":
    support.main()
