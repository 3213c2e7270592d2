"""Failovers of the deployment in docs/operate/sentinel.md. Most tests wait for a whole quarantine."""

import json
import subprocess
import time
from typing import Any

from documented_servers import DocumentedSentinelTest, password_of, runbook_step
from support import main

from shared import manual
from shared.redis_server import HOST

SLACK = 5  # seconds by which the measured pause may differ


class Failovers(DocumentedSentinelTest):
    def forecast(self) -> Any:
        return {cost["event"]: cost for cost in self.diagnosis()["maintenance"]}["failover"]

    def assert_refused(self, reason: str, *arguments: str) -> None:
        result = self.redlock(*arguments)
        self.assertNotEqual(result.returncode, 0)
        self.assert_mentions(result.stderr, reason)

    def assert_pause(self, forecast: Any) -> None:
        began = time.monotonic()
        self.assert_succeeds(self.start("run", "--wait", "2m", "free", "--", "true"))
        self.assertAlmostEqual(time.monotonic() - began, forecast["pause_ms"] / 1000, delta=SLACK)

    def assert_nothing_was_denied(self) -> None:
        for server in (self.master, *self.replicas, *self.sentinels):
            entries = [dict(zip(entry[::2], entry[1::2])) for entry in server.call("ACL", "LOG")]
            self.assertEqual([entry for entry in entries if entry["username"] in ("sentinel", "replica", "admin")], [])

    def test_a_planned_failover_and_restart_keep_a_lease(self) -> None:
        heading = "Restart the servers behind Sentinel"
        holder = self.holder("held")
        self.sentinels[0].call(*runbook_step(heading, 2, "SENTINEL")[0])
        former = self.follow_failover()
        self.master.wait_for_replicas(*self.replicas)
        self.assert_nothing_was_denied()
        former.restart()
        self.master.wait_for_replicas(*self.replicas)
        (node,) = json.loads(self.redlock("status", "--json").stdout)["nodes"]
        (probe,) = runbook_step(heading, 4, "redlock probe")
        self.assert_succeeds(self.start(*(node["node"] if word == "NODE" else word for word in probe[1:])))
        self.expect(self.redlock("run", "--try", "held", "--", "true"), 75)
        self.assert_succeeds(holder)

    def test_a_paused_master_grants_no_lock_during_a_planned_failover(self) -> None:
        (words,) = runbook_step("Restart the servers behind Sentinel", 2, "redis-cli")
        ours = {
            "redis-cli": "redis-cli --user admin",
            "MASTER": f"{HOST} -p {self.master.port}",
            "SENTINEL -p 26379": f"{HOST} -p {self.sentinels[0].port}",
        }
        line = " ".join(words)
        for placeholder, value in ours.items():
            self.assertIn(placeholder, line)
            line = line.replace(placeholder, value)
        subprocess.run(line, shell=True, check=True, capture_output=True, env=self.env(REDISCLI_AUTH=password_of("admin")))
        late = self.redlock("--nodes", self.master.url("locker@"), "run", "--wait", "6s", "late", "--", "true")
        self.assertNotEqual(late.returncode, 0)
        self.follow_failover()
        self.master.wait_for_replicas(*self.replicas)

    def test_valkeys_coordinated_failover_works(self) -> None:
        if int(self.master.facts("INFO", "server").get("valkey_version", "0").split(".")[0]) < 9:
            self.skipTest("a coordinated failover needs Valkey 9")
        (command,) = manual.inline("docs/operate/sentinel.md", "SENTINEL FAILOVER locks COORDINATED")
        self.sentinels[0].call(*command.split())
        self.follow_failover()
        self.master.wait_for_replicas(*self.replicas)
        self.assert_nothing_was_denied()

    def test_a_crash_keeps_a_lease_and_costs_what_doctor_forecasts(self) -> None:
        forecast = self.forecast()
        holder = self.holder("held")
        time.sleep(forecast["ttl_ms"] / 3000 - 0.3)  # the worst moment is just before an extension
        self.master.kill()
        former = self.follow_failover()
        self.assert_pause(forecast)
        self.assert_succeeds(holder)
        self.assert_mentions(self.forecast()["what"], "replica")  # a second crash would leave the successor none
        former.boot()
        self.master.wait_for_replicas(*self.replicas)
        self.assertEqual(self.forecast(), forecast)
        self.assert_nothing_was_denied()

    def test_a_crash_while_a_replica_is_down_lasts_until_a_server_returns(self) -> None:
        self.replicas.pop().kill()
        self.master.wait_for_replicas(*self.replicas)
        forecast = self.forecast()
        self.assert_mentions(forecast["what"], "replica", "former master")
        self.master.kill()
        former = self.follow_failover()
        self.assert_refused("0 of 2 replicas", "run", "--wait", "10s", "free", "--", "true")
        self.assert_mentions(self.redlock("status").stdout, "0 of 2 replicas")
        former.boot()
        self.master.wait_for_replicas(former)
        self.assert_pause(forecast)

    def test_a_replica_with_its_old_file_does_not_revive_the_former_master(self) -> None:
        # The Sentinels lose the master as in a partition, while one client still reaches it.
        self.master.call("ACL", "DELUSER", "sentinel")
        former = self.follow_failover()
        replica = self.replicas[1]
        self.master.wait_for_replicas(replica)
        holder = self.holder("job", "--wait", "2m")
        second = "--nodes", former.url("locker@"), "run", "--wait", "3s", "job", "--", "true"

        replica.restart()
        self.master.wait_for_replicas(replica)
        self.assert_refused("0 of 2 replicas", *second)

        replica.kill()
        replica.reset_file()
        replica.boot()
        former.wait_for_replicas(replica)
        self.assert_refused("settling", *second)
        self.assertIsNone(holder.poll())


if __name__ == "__main__":
    main()
