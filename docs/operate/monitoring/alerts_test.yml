# Tests of alerts.yml: promtool test rules alerts_test.yml
#
# Each alert has a case in which it fires, with the text that people get, and a similar case in which it must not fire.
rule_files: [alerts.yml]
evaluation_interval: 2m

tests:
  - name: No quorum
    interval: 10s
    input_series:
      - series: redlock_deployment_ready
        values: 1x5 0x30
    alert_rule_test:
      - alertname: RedlockNoQuorum
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Locks cannot be acquired because too few nodes are ready.
              description: >-
                Current holders may also lose their locks. Run `redlock status` to see which nodes are affected and whether
                they will recover automatically. Start any nodes that are down, and diagnose other problems with
                `redlock doctor`.
  - name: All nodes restarted, and vote again after 40 s
    interval: 10s
    input_series:
      - series: redlock_deployment_ready
        values: 1x11 0x3 1x20
    alert_rule_test:
      - {alertname: RedlockNoQuorum, eval_time: 2m, exp_alerts: []}
      - {alertname: RedlockNoQuorum, eval_time: 4m, exp_alerts: []}

  - name: Two of five nodes are down
    interval: 1m
    input_series:
      - series: redlock_deployment_quorum
        values: 3x20
      - series: redlock_deployment_nodes_voting
        values: 3x20
      - series: redlock_deployment_node_state{node="redis1:6379", state="ready"}
        values: 1x20
      - series: redlock_deployment_node_state{node="redis2:6379", state="ready"}
        values: 1x20
      - series: redlock_deployment_node_state{node="redis3:6379", state="ready"}
        values: 1x20
      - series: redlock_deployment_node_state{node="redis4:6379", state="ready"}
        values: 0x20
      - series: redlock_deployment_node_state{node="redis5:6379", state="ready"}
        values: 0x20
    alert_rule_test:
      - alertname: RedlockNoSpareNode
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: One more node failure will make locks unavailable.
              description: >-
                Locking still works, but only 3 nodes are ready, the minimum for a quorum. Find the unavailable nodes with
                `redlock status`, and restore them before restarting any other node.
  - name: A single node was configured, and it votes
    interval: 1m
    input_series:
      - series: redlock_deployment_quorum
        values: 1x20
      - series: redlock_deployment_nodes_voting
        values: 1x20
      - series: redlock_deployment_node_state{node="redis1:6379", state="ready"}
        values: 1x20
    alert_rule_test:
      - {alertname: RedlockNoSpareNode, eval_time: 11m, exp_alerts: []}

  - name: A program and a job each lost a lock
    interval: 1m
    input_series:
      - series: redlock_leases_lost_total{job="shop", instance="a", kind="order"}
        values: 0x4 1x20
      - series: redlock_run_lost_total{job="node", instance="b", lock="nightly-report"}
        values: 2x4 3x20
    alert_rule_test:
      - alertname: RedlockLeasesLost
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, kind: order}
            exp_annotations:
              summary: shop lost a lock of kind 'order'.
              description: >-
                The protected work was interrupted or continued without the lock, and may need to be repeated. Check the
                application's log for the cause: too few nodes responded, the process paused for longer than the TTL, the
                lease reached `max_hold`, or someone ran `redlock break`.
          - exp_labels: {severity: warning, job: node, kind: nightly-report, lock: nightly-report}
            exp_annotations:
              summary: node lost a lock of kind 'nightly-report'.
              description: >-
                The protected work was interrupted or continued without the lock, and may need to be repeated. Check the
                application's log for the cause: too few nodes responded, the process paused for longer than the TTL, the
                lease reached `max_hold`, or someone ran `redlock break`.
  - name: Locks were lost an hour ago
    interval: 1m
    input_series:
      - series: redlock_leases_lost_total{job="shop", instance="a", kind="order"}
        values: 0 7x70
    alert_rule_test:
      - {alertname: RedlockLeasesLost, eval_time: 1h, exp_alerts: []}

  - name: Twenty callers want one lock that is held for 0.5 s
    interval: 1m
    input_series:
      - series: redlock_wait_seconds_sum{job="shop", instance="a", kind="stock"}
        values: 0+1140x60
      - series: redlock_wait_seconds_count{job="shop", instance="a", kind="stock"}
        values: 0+120x60
      - series: redlock_hold_seconds_sum{job="shop", instance="a", kind="stock"}
        values: 0+60x60
    alert_rule_test:
      - alertname: RedlockLongWaits
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, kind: stock}
            exp_annotations:
              summary: The wait time for 'stock' locks is 19 times the hold time.
              description: >-
                Too many callers are competing for the same lock. Release it sooner, or use finer-grained locks, such as one
                per product instead of one for the whole inventory. The dashboard shows which applications are waiting.
  - name: Nobody waits, but locks are held for less time than a round trip takes
    interval: 1m
    input_series:
      - series: redlock_wait_seconds_sum{job="shop", instance="a", kind="stock"}
        values: 0+0.48x60
      - series: redlock_wait_seconds_count{job="shop", instance="a", kind="stock"}
        values: 0+120x60
      - series: redlock_hold_seconds_sum{job="shop", instance="a", kind="stock"}
        values: 0+0.01x60
    alert_rule_test:
      - {alertname: RedlockLongWaits, eval_time: 50m, exp_alerts: []}

  # The exporter has run for two days. Orders took up to a minute, the nightly report an hour.
  - name: An order is held for 14 minutes, and the nightly report for an hour
    interval: 1m
    input_series:
      - series: redlock_deployment_ready
        values: 1x2940
      - series: redlock_deployment_oldest_lock_seconds{kind="order"}
        values: 60x2880 60+60x30
      - series: redlock_deployment_clients_waiting{kind="order"}
        values: 0x2880 3x30
      - series: redlock_deployment_oldest_lock_seconds{kind="nightly-report"}
        values: 0x60 60+60x60 0x2759 3600x30
      - series: redlock_deployment_clients_waiting{kind="nightly-report"}
        values: 2x2940
    alert_rule_test:
      - alertname: RedlockLockHeldLong
        eval_time: 48h14m
        exp_alerts:
          - exp_labels: {severity: critical, kind: order}
            exp_annotations:
              summary: A lock of kind 'order' has been held for 14m 0s, and other clients are waiting.
              description: >-
                The holder is probably stuck. Identify it with `redlock list 'order*'` and stop it; the lock then expires
                within one TTL. If you cannot reach the holder, run `redlock break NAME`. If this is a newly introduced
                leader election lock, silence the alert for two days.
  - name: A leader leads for an hour on the first day of the exporter
    interval: 1m
    input_series:
      - series: redlock_deployment_ready
        values: 1x90
      - series: redlock_deployment_oldest_lock_seconds{kind="leader"}
        values: 0+60x90
      - series: redlock_deployment_clients_waiting{kind="leader"}
        values: 2x90
    alert_rule_test:
      - {alertname: RedlockLockHeldLong, eval_time: 1h, exp_alerts: []}

  - name: The clock of one node is late
    interval: 1m
    input_series:
      - series: redlock_deployment_node_clock_offset_seconds{node="redis1:6379"}
        values: 0.002x20
      - series: redlock_deployment_node_clock_offset_seconds{node="redis2:6379"}
        values: 0x20
      - series: redlock_deployment_node_clock_offset_seconds{node="redis3:6379"}
        values: -90x20
    alert_rule_test:
      - alertname: RedlockClocksApart
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, node: "redis3:6379"}
            exp_annotations:
              summary: The clock on redis3:6379 differs from the median node clock by 1m 30s.
              description: >-
                Waiting clients may be served out of order. If the skew grows, fencing tokens may decrease. Fix NTP (chrony)
                on that host. Let it adjust the clock gradually, because a clock jump quarantines the node for 30 s.
  - name: Only the clock of the exporter is wrong
    interval: 1m
    input_series:
      - series: redlock_deployment_node_clock_offset_seconds{node="redis1:6379"}
        values: 90x20
      - series: redlock_deployment_node_clock_offset_seconds{node="redis2:6379"}
        values: 90.002x20
      - series: redlock_deployment_node_clock_offset_seconds{node="redis3:6379"}
        values: 89.999x20
    alert_rule_test:
      - {alertname: RedlockClocksApart, eval_time: 12m, exp_alerts: []}

  - name: A firewall closes the connection every 3 minutes
    interval: 1m
    input_series:
      - series: redlock_node_connects_total{job="shop", instance="a", node="redis1:6379"}
        values: 1 1 1 2 2 2 3 3 3 4 4 4 5 5 5 6 6 6 7 7 7 8 8 8 9 9 9 10 10 10 11 11 11 12 12 12 13 13 13 14 14 14 15
      - series: redlock_node_connects_total{job="shop", instance="a", node="redis2:6379"}
        values: 1x50
    alert_rule_test:
      - alertname: RedlockNodeReconnects
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, node: "redis1:6379"}
            exp_annotations:
              summary: shop keeps losing its connection to redis1:6379.
              description: >-
                A disconnected node does not count toward the quorum. Check whether the node keeps restarting, and whether a
                proxy or firewall closes idle connections. Also check the node's `maxclients` and `timeout` settings.
  - name: A node was restarted twice
    interval: 1m
    input_series:
      - series: redlock_node_connects_total{job="shop", instance="a", node="redis1:6379"}
        values: 1x10 2x10 3x30
    alert_rule_test:
      - {alertname: RedlockNodeReconnects, eval_time: 40m, exp_alerts: []}

  # The clock of a test begins at 0, so former times are negative. Host a did the job 26.5 hours before, and is gone.
  - name: The nightly job did not run in the second night
    interval: 1m
    input_series:
      - series: redlock_run_last_success_timestamp_seconds{job="node", instance="a", lock="nightly-report"}
        values: -95400x2 stale
    alert_rule_test:
      - alertname: RedlockJobOverdue
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, lock: nightly-report}
            exp_annotations:
              summary: The job 'nightly-report' last succeeded 1d 2h 40m 0s ago.
              description: >-
                Check the job's log. If `redlock_run_exit_code` is 75, another client held the lock; identify it with
                `redlock inspect nightly-report`. If `redlock_run_last_start_timestamp_seconds` is old, check that cron is
                starting the job.
  - name: Another machine did the job in the second night, and a weekly job is not due
    interval: 1m
    input_series:
      - series: redlock_run_last_success_timestamp_seconds{job="node", instance="a", lock="nightly-report"}
        values: -95400x20
      - series: redlock_run_last_success_timestamp_seconds{job="node", instance="b", lock="nightly-report"}
        values: -3600x20
      - series: redlock_run_last_success_timestamp_seconds{job="node", instance="a", lock="weekly-report"}
        values: -500000x20
    alert_rule_test:
      - {alertname: RedlockJobOverdue, eval_time: 10m, exp_alerts: []}

  - name: A tenth of the calls is refused, since the password is wrong on some nodes
    interval: 1m
    input_series:
      - series: redlock_acquisitions_total{job="shop", instance="a", kind="order", outcome="acquired"}
        values: 0+90x20
      - series: redlock_acquisitions_total{job="shop", instance="a", kind="order", outcome="denied"}
        values: 0+10x20
    alert_rule_test:
      - alertname: RedlockRefusals
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, outcome: denied}
            exp_annotations:
              summary: 10% of lock requests from shop are failing with `denied`.
              description: >-
                These failures are not caused by contention. Common causes are a changed password (`denied`), unreachable
                nodes (`no_quorum`) and slow nodes (`too_slow`). Check the application's log for each node's reply, and see
                docs/reference/errors.md for solutions.
  - name: Most calls find the lock taken
    interval: 1m
    input_series:
      - series: redlock_acquisitions_total{job="shop", instance="a", kind="cron", outcome="acquired"}
        values: 0+1x20
      - series: redlock_acquisitions_total{job="shop", instance="a", kind="cron", outcome="contended"}
        values: 0+9x20
    alert_rule_test:
      - {alertname: RedlockRefusals, eval_time: 12m, exp_alerts: []}

  - name: The user of the exporter may not search
    interval: 1m
    input_series:
      - series: redlock_deployment_scan_complete{job="redlock-exporter"}
        values: 0x40
    alert_rule_test:
      - {alertname: RedlockLocksNotCounted, eval_time: 20m, exp_alerts: []}
      - alertname: RedlockLocksNotCounted
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: redlock-exporter}
            exp_annotations:
              summary: The exporter cannot count locks.
              description: >-
                Locks that are held too long may go undetected. Usually, the exporter's Redis user lacks permission to scan
                keys. Run `redlock list` as that user to confirm, then restart the exporter with `--user doctor` (see
                docs/operate/acl.md).

  - name: The exporter does not answer
    interval: 1m
    input_series:
      - series: up{job="redlock-exporter", instance="shop"}
        values: 1x3 0x20
    alert_rule_test:
      - alertname: RedlockExporterDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: redlock-exporter, instance: shop}
            exp_annotations:
              summary: Prometheus cannot scrape `redlock exporter`.
              description: >-
                Locking is unaffected, but node failures will go unreported. Start the exporter. If it is already running,
                check its address in the Prometheus configuration.
  - name: The exporter was restarted
    interval: 1m
    input_series:
      - series: up{job="redlock-exporter", instance="shop"}
        values: 1x3 0x2 1x20
    alert_rule_test:
      - {alertname: RedlockExporterDown, eval_time: 10m, exp_alerts: []}

  - name: One node is dead
    interval: 1m
    input_series:
      - series: redlock_deployment_node_state{node="redis5:6379", state="ready"}
        values: 1x10 0x30
    alert_rule_test:
      - alertname: RedlockNodeDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, node: "redis5:6379", state: ready}
            exp_annotations:
              summary: Node redis5:6379 is not ready to grant locks.
              description: >-
                The deployment's fault tolerance is reduced. Run `redlock status` to see the node's state. If the node fails
                to start, check its log.
  - name: A node is away for five minutes
    interval: 1m
    input_series:
      - series: redlock_deployment_node_state{node="redis5:6379", state="ready"}
        values: 1x20 0x4 1x20
    alert_rule_test:
      - {alertname: RedlockNodeDown, eval_time: 30m, exp_alerts: []}

  - name: A node is nearly full
    interval: 1m
    input_series:
      - series: redlock_deployment_node_memory_usage_ratio{node="redis1:6379"}
        values: 0.85x20
    alert_rule_test:
      - alertname: RedlockNodeMemory
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, node: "redis1:6379"}
            exp_annotations:
              summary: Node redis1:6379 uses more than 80% of its maxmemory.
              description: >-
                A full node grants no locks. Raise its maxmemory or delete other data.
  - name: A node has a quarter of its memory left
    interval: 1m
    input_series:
      - series: redlock_deployment_node_memory_usage_ratio{node="redis1:6379"}
        values: 0.75x20
    alert_rule_test:
      - {alertname: RedlockNodeMemory, eval_time: 3m, exp_alerts: []}

  - name: An older agent has left a lock without expiry
    interval: 1m
    input_series:
      - series: redlock_deployment_long_locks
        values: 1x20
    alert_rule_test:
      - alertname: RedlockStoredLongLocks
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The nodes store locks that last longer than max_ttl.
              description: >-
                If nodes lose their data, such a lock can get a second holder. Run `redlock status` to list these locks.
                Upgrade all agents, and let the locks end before you restart nodes.
  - name: The last long lock ends after five minutes
    interval: 1m
    input_series:
      - series: redlock_deployment_long_locks
        values: 1x5 0x20
    alert_rule_test:
      - {alertname: RedlockStoredLongLocks, eval_time: 16m, exp_alerts: []}

  - name: A certificate has 10 days left
    interval: 1m
    input_series:
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis1:6379"}
        values: 864000x20
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis2:6379"}
        values: 8640000x20
    alert_rule_test:
      - alertname: RedlockCertificateExpiring
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A node's TLS certificate expires in less than 14 days.
              description: >-
                New connections fail once the certificate has expired. Run `redlock doctor` to find the affected nodes.
                Renew the certificate and restart the nodes one at a time, because Redis does not reload certificates
                automatically.
  - name: A certificate has 20 days left
    interval: 1m
    input_series:
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis1:6379"}
        values: 1728000x20
    alert_rule_test:
      - {alertname: RedlockCertificateExpiring, eval_time: 12m, exp_alerts: []}

  - name: The shared certificate has an hour left
    interval: 1m
    input_series:
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis1:6379"}
        values: 3600x20
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis2:6379"}
        values: 3600x20
    alert_rule_test:
      - alertname: RedlockCertificateExpiryImminent
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: A node's TLS certificate expires within a day, or has expired.
              description: >-
                New connections fail once the certificate has expired. Run `redlock doctor` to find the affected nodes.
                Renew the certificate and restart the nodes one at a time, because Redis does not reload certificates
                automatically.
  - name: A certificate has two days left
    interval: 1m
    input_series:
      - series: redlock_node_certificate_expiry_timestamp_seconds{node="redis1:6379"}
        values: 172800x20
    alert_rule_test:
      - {alertname: RedlockCertificateExpiryImminent, eval_time: 12m, exp_alerts: []}

  - name: An agent answers PINGs, but its lock commands fail
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="no_quorum"}
        values: 0+10x20
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="ok"}
        values: 0+1000x20
      - series: redlock_agent_command_duration_seconds_count{job="agent", instance="web1"}
        values: 0+10x20
    alert_rule_test:
      - alertname: RedlockAgentNoQuorum
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: agent, instance: web1}
            exp_annotations:
              summary: Clients of agent web1 cannot acquire locks.
              description: >-
                The agent is returning NOQUORUM errors; see its log for the cause. If the nodes are healthy, check the
                agent's node credentials, settings and network connectivity.
  - name: An agent has no quorum while all nodes restart
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="no_quorum"}
        values: 0x3 50x20
      - series: redlock_agent_command_duration_seconds_count{job="agent", instance="web1"}
        values: 0+100x20
    alert_rule_test:
      - {alertname: RedlockAgentNoQuorum, eval_time: 6m, exp_alerts: []}

  - name: An agent rejects most commands
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="refused"}
        values: 0+90x20
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="ok"}
        values: 0+10x20
    alert_rule_test:
      - alertname: RedlockAgentErrors
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: agent, instance: web1}
            exp_annotations:
              summary: Agent web1 is rejecting many commands.
              description: >-
                Check the agent and client logs for the error. Common causes are a wrong password, an unsupported command,
                and a key that `--keys` does not allow.
  - name: An agent rejects a few commands
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="refused"}
        values: 0+10x20
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="ok"}
        values: 0+90x20
    alert_rule_test:
      - {alertname: RedlockAgentErrors, eval_time: 16m, exp_alerts: []}

  - name: An agent refused one TTL
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="max_ttl"}
        values: 0x4 1x30
    alert_rule_test:
      - alertname: RedlockAgentTtlRefused
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: agent, instance: web1}
            exp_annotations:
              summary: Agent web1 refused a lock whose TTL is missing or exceeds max_ttl.
              description: >-
                The application may be skipping its work. Find the lock name in the agent's log by searching for MAXTTL.
                Give that lock a shorter TTL, or raise max_ttl, which lengthens the quarantine.
      - {alertname: RedlockAgentTtlRefused, eval_time: 30m, exp_alerts: []}

  - name: An agent lost a lock
    interval: 1m
    input_series:
      - series: redlock_agent_locks_lost_total{job="agent", instance="web1"}
        values: 0x4 1x20
    alert_rule_test:
      - alertname: RedlockAgentLocksLost
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: agent, instance: web1}
            exp_annotations:
              summary: Agent web1 lost a lock.
              description: >-
                The holder may have kept working without the lock. Find the lock name and the cause in the agent's log, and
                check whether the work must be repeated.
  - name: An agent restarted long after a loss
    interval: 1m
    input_series:
      - series: redlock_agent_locks_lost_total{job="agent", instance="web1"}
        values: 1x4 0x20
    alert_rule_test:
      - {alertname: RedlockAgentLocksLost, eval_time: 6m, exp_alerts: []}

  - name: An agent died
    interval: 1m
    input_series:
      - series: up{job="agent", instance="web1"}
        values: 1x4 0x20
      - series: redlock_agent_clients{job="agent", instance="web1"}
        values: 1x4 stale
    alert_rule_test:
      - alertname: RedlockAgentDown
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: critical, job: agent, instance: web1}
            exp_annotations:
              summary: Prometheus cannot reach agent web1.
              description: >-
                If the agent is down, its clients cannot acquire locks. Check the agent's log for the cause.
  - name: Another program died
    interval: 1m
    input_series:
      - series: up{job="shop", instance="web1"}
        values: 1x4 0x20
      - series: redlock_agent_clients{job="agent", instance="web1"}
        values: 1x20
    alert_rule_test:
      - {alertname: RedlockAgentDown, eval_time: 16m, exp_alerts: []}
