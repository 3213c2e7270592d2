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
              summary: Nobody can get a lock, since too few Redis nodes vote.
              description: >-
                Programs that need a lock wait, and holders lose their locks. Run `redlock status`: it
                shows which nodes do not vote, and whether that ends by itself. Start the nodes that are
                down. `redlock doctor` explains the other states.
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
              summary: If one more Redis node fails, nobody can get a lock.
              description: >-
                Only 3 nodes vote, and all of them are needed. Locks work as usual. Run `redlock
                status`, and start the nodes that do not vote. Do not restart any other node before
                that.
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
              summary: "shop lost a lock while it worked: order."
              description: >-
                The work was stopped before its end, or went on without the lock. Find the reason in the
                log of the program: too few nodes answered, its machine stood still for longer than the
                ttl, the lease reached its longest time (max_hold), or somebody ran `redlock break`.
                Check whether the work must be repeated.
          - exp_labels: {severity: warning, job: node, kind: nightly-report, lock: nightly-report}
            exp_annotations:
              summary: "node lost a lock while it worked: nightly-report."
              description: >-
                The work was stopped before its end, or went on without the lock. Find the reason in the
                log of the program: too few nodes answered, its machine stood still for longer than the
                ttl, the lease reached its longest time (max_hold), or somebody ran `redlock break`.
                Check whether the work must be repeated.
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
              summary: Programs wait 19 times as long for locks of the kind stock as they hold them.
              description: >-
                Too many callers want the same lock. Hold it for a shorter time, or divide it: instead
                of one lock for the whole stock, use one for each article. The dashboard shows which
                programs wait.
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
              summary: A lock of the kind order has been held for 14m 0s, and others wait for it.
              description: >-
                That is unusually long. Its holder probably hangs. `redlock list 'order*'` shows who
                holds it and since when. End that program: its lock is free after the ttl. If you cannot
                reach it, run `redlock break NAME`. If the lock belongs to a new leader, silence this
                alert for two days.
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
              summary: The clock of redis3:6379 differs from the other nodes by 1m 30s.
              description: >-
                Waiting clients may be served in the wrong order. If the difference grows, fencing
                tokens may run backwards. Repair NTP (chrony) on that machine. Let it slew the clock,
                since the node stops voting for 30 s if its clock jumps.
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
              summary: shop loses its connection to redis1:6379 again and again.
              description: >-
                The node does not count while it is not connected. Look for a proxy or firewall that
                closes idle connections, for a node that restarts all the time, and for `maxclients` and
                `timeout` in its configuration.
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
              summary: The nightly job nightly-report has not succeeded for 1d 2h 40m 0s.
              description: >-
                Look at the log of the job. If redlock_run_exit_code is 75, another machine had the
                lock: find out who with `redlock inspect nightly-report`. If
                redlock_run_last_start_timestamp_seconds is old, cron did not start it.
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
              summary: "shop does not get its locks: 10% of the calls end with denied."
              description: >-
                Nobody else holds these locks. The log of the program says what each node answered, and
                docs/reference/errors.md what to do. The usual reasons are a changed password (denied), too few
                nodes that this program can reach (no_quorum), and slow nodes (too_slow).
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
              summary: The exporter cannot count the locks.
              description: >-
                You will not be told of a lock that is held too long. Usually the user of the exporter may not search for locks:
                start it with `--user doctor` (docs/operate/acl.md). `redlock list` says what is missing.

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
              summary: Prometheus cannot read from `redlock exporter`.
              description: >-
                Locks are not affected, but you will not be told if the nodes fail. Start the exporter.
                If it runs, check the address in the configuration of Prometheus.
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
              summary: The node redis5:6379 is not voting.
              description: >-
                The deployment tolerates one failure fewer. `redlock status` shows the state of the node. If it does not
                start, read its log.
  - name: A node is away for five minutes
    interval: 1m
    input_series:
      - series: redlock_deployment_node_state{node="redis5:6379", state="ready"}
        values: 1x20 0x4 1x20
    alert_rule_test:
      - {alertname: RedlockNodeDown, eval_time: 30m, exp_alerts: []}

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
                New connections will then fail. Renew the certificate and restart the nodes one at a time, because Redis
                does not reload it by itself. `redlock doctor` names the nodes.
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
                New connections will then fail. Renew the certificate and restart the nodes one at a time, because Redis
                does not reload it by itself. `redlock doctor` names the nodes.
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
              summary: Clients of the agent web1 cannot get locks.
              description: >-
                The agent replies with NOQUORUM, and its log says why. If the nodes are healthy, check the agent's password,
                settings and network.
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
              summary: The agent web1 rejects many commands.
              description: >-
                Look for the error in the logs of the agent and its clients. Common causes are a wrong password, an
                unsupported command, and a key that `--keys` does not allow.
  - name: An agent rejects a few commands
    interval: 1m
    input_series:
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="refused"}
        values: 0+10x20
      - series: redlock_agent_commands_total{job="agent", instance="web1", outcome="ok"}
        values: 0+90x20
    alert_rule_test:
      - {alertname: RedlockAgentErrors, eval_time: 16m, exp_alerts: []}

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
              summary: The agent web1 lost a lock.
              description: >-
                The holder may have kept working without it. The agent's log names the lock and the reason. Check whether
                the work must be repeated.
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
              summary: Prometheus cannot reach the agent web1.
              description: >-
                If the agent is not running, its clients cannot get locks. Its log says why it does not start.
  - name: Another program died
    interval: 1m
    input_series:
      - series: up{job="shop", instance="web1"}
        values: 1x4 0x20
      - series: redlock_agent_clients{job="agent", instance="web1"}
        values: 1x20
    alert_rule_test:
      - {alertname: RedlockAgentDown, eval_time: 16m, exp_alerts: []}
