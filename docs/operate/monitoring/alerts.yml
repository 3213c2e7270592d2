# Alerts for Prometheus. README.md says how to install them. The comment above each alert gives the reason for its
# threshold.
#
# critical: work stands still, and will not go on by itself. Wake somebody.
# warning: look at it in the morning.
groups:
  - name: redlock
    rules:
      # If all nodes restart together, they vote again after 30.3 s, or after 42.3 s if they have replicas. A minute is
      # longer than that.
      - alert: RedlockNoQuorum
        expr: redlock_deployment_ready == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Nobody can get a lock, since too few Redis nodes vote.
          description: >-
            Programs that need a lock wait, and holders lose their locks. Run `redlock status`: it shows which nodes do
            not vote, and whether that ends by itself. Start the nodes that are down. `redlock doctor` explains the other
            states.

      # Does not fire if so few nodes are configured that none was ever spare. A restarted node votes again after 30.3 s,
      # so a rolling restart does not fire it either.
      - alert: RedlockNoSpareNode
        expr: |-
          redlock_deployment_nodes_voting == redlock_deployment_quorum
            and redlock_deployment_nodes_voting
              < count without (node, state) (redlock_deployment_node_state{state="ready"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: If one more Redis node fails, nobody can get a lock.
          description: >-
            Only {{ $value }} nodes vote, and all of them are needed. Locks work as usual. Run `redlock status`, and start
            the nodes that do not vote. Do not restart any other node before that.

      # A client extends its leases several times before they end. So no lease is lost by accident, and a single loss is
      # worth a look. There is no `for`, since a loss is an event and not a state.
      - alert: RedlockLeasesLost
        expr: |-
          sum by (job, kind) (increase(redlock_leases_lost_total[15m])) > 0
            or label_replace(sum by (job, lock) (increase(redlock_run_lost_total[15m])) > 0, "kind", "$1", "lock", "(.*)")
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} lost a lock while it worked: {{ $labels.kind }}."
          description: >-
            The work was stopped before its end, or went on without the lock. Find the reason in the log of the program:
            too few nodes answered, its machine stood still for longer than the ttl, the lease reached its longest time
            (max_hold), or somebody ran `redlock break`. Check whether the work must be repeated.

      # More than 5 callers are ahead of each caller. Waits of less than 1 s are ignored: for a lock that is held for a
      # millisecond, the way to the nodes already takes longer than that.
      - alert: RedlockLongWaits
        expr: |-
          sum by (kind) (rate(redlock_wait_seconds_sum[30m])) / sum by (kind) (rate(redlock_hold_seconds_sum[30m])) > 5
            and sum by (kind) (rate(redlock_wait_seconds_sum[30m]))
              / sum by (kind) (rate(redlock_wait_seconds_count[30m])) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Programs wait {{ printf "%.0f" $value }} times as long for locks of the kind {{ $labels.kind }} as they hold them.
          description: >-
            Too many callers want the same lock. Hold it for a shorter time, or divide it: instead of one lock for the
            whole stock, use one for each article. The dashboard shows which programs wait.

      # A client extends its lock for as long as it runs, even if its work hangs. So only a person can end this. Most work
      # takes less than 10 minutes. Some takes longer each time, such as a nightly job or a leader. So the age must also be
      # twice that of the oldest lock of this kind in the week before yesterday. Without the last line, the alert would
      # fire for all such work on the first day.
      - alert: RedlockLockHeldLong
        expr: |-
          redlock_deployment_oldest_lock_seconds > 600
            and redlock_deployment_clients_waiting > 0
            unless redlock_deployment_oldest_lock_seconds
              < on (kind) group_left 2 * max by (kind) (max_over_time(redlock_deployment_oldest_lock_seconds[7d] offset 1d))
            and on () redlock_deployment_ready offset 2d
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A lock of the kind {{ $labels.kind }} has been held for {{ humanizeDuration $value }}, and others wait for it.
          description: >-
            That is unusually long. Its holder probably hangs. `redlock list '{{ $labels.kind }}*'` shows who holds it and
            since when. End that program: its lock is free after the ttl. If you cannot reach it, run `redlock break NAME`.
            If the lock belongs to a new leader, silence this alert for two days.

      # As in `redlock doctor`: 1 s, compared with the median of all nodes. NTP keeps clocks within a few milliseconds.
      # Fencing tokens need them within a quarter of max_ttl, which is 7.5 s by default.
      - alert: RedlockClocksApart
        expr: |-
          abs(redlock_deployment_node_clock_offset_seconds - ignoring (node) group_left
            quantile without (node) (0.5, redlock_deployment_node_clock_offset_seconds)) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.node }} differs from the other nodes by {{ humanizeDuration $value }}.
          description: >-
            Waiting clients may be served in the wrong order. If the difference grows, fencing tokens may run backwards.
            Repair NTP (chrony) on that machine. Let it slew the clock, since the node stops voting for 30 s if its clock
            jumps.

      # One restart of a node costs each client one connection. More than 5 in half an hour are no restart.
      - alert: RedlockNodeReconnects
        expr: max by (job, node) (increase(redlock_node_connects_total[30m])) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} loses its connection to {{ $labels.node }} again and again."
          description: >-
            The node does not count while it is not connected. Look for a proxy or firewall that closes idle connections,
            for a node that restarts all the time, and for `maxclients` and `timeout` in its configuration.

      # A day, and two hours for a job that starts late or takes longer than usual. `lock` selects the nightly jobs among
      # those that run with `redlock run --metrics-file`: change it to your names. A success on any machine counts. The
      # value is kept for 3 days, so that the alert also fires if the machine is gone.
      - alert: RedlockJobOverdue
        expr: |-
          time() - max by (lock) (last_over_time(redlock_run_last_success_timestamp_seconds{lock=~"nightly.*"}[3d]))
            > 26 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The nightly job {{ $labels.lock }} has not succeeded for {{ humanizeDuration $value }}.
          description: >-
            Look at the log of the job. If redlock_run_exit_code is 75, another machine had the lock: find out who with
            `redlock inspect {{ $labels.lock }}`. If redlock_run_last_start_timestamp_seconds is old, cron did not start it.

      # 5 % of the calls: a node that restarts may cost a few. Calls that found the lock taken or were cancelled do not
      # count, since that is normal.
      - alert: RedlockRefusals
        expr: |-
          sum by (job, outcome) (
            rate(redlock_acquisitions_total{outcome=~"denied|invalid|no_quorum|overloaded|settling|too_slow"}[5m])
          ) / on (job) group_left sum by (job) (rate(redlock_acquisitions_total[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} does not get its locks: {{ humanizePercentage $value }} of the calls end with {{ $labels.outcome }}."
          description: >-
            Nobody else holds these locks. The log of the program says what each node answered, and docs/reference/errors.md what to
            do. The usual reasons are a changed password (denied), too few nodes that this program can reach (no_quorum),
            and slow nodes (too_slow).

      # RedlockLockHeldLong needs the count of locks. 30 minutes leave time for nodes that are away to come back.
      - alert: RedlockLocksNotCounted
        expr: redlock_deployment_scan_complete == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The exporter cannot count the locks.
          description: >-
            You will not be told of a lock that is held too long. Usually the user of the exporter may not search for locks:
            start it with `--user doctor` (docs/operate/acl.md). `redlock list` says what is missing.

      # The other alerts need the exporter. 5 minutes are enough to restart it.
      - alert: RedlockExporterDown
        expr: up{job="redlock-exporter"} == 0 or absent(up{job="redlock-exporter"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot read from `redlock exporter`.
          description: >-
            Locks are not affected, but you will not be told if the nodes fail. Start the exporter. If it runs, check the
            address in the configuration of Prometheus.

      # 15 minutes are enough to reboot a host or move a pod. The average also catches a node that votes briefly between
      # crashes.
      - alert: RedlockNodeDown
        expr: avg_over_time(redlock_deployment_node_state{state="ready"}[10m]) < 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The node {{ $labels.node }} is not voting.
          description: >-
            The deployment tolerates one failure fewer. `redlock status` shows the state of the node. If it does not start,
            read its log.

      # cert-manager and certbot renew 90-day certificates 30 days ahead. Lower both thresholds for short-lived
      # certificates. Nodes often share a certificate, so there is one alert for all of them.
      - alert: RedlockCertificateExpiring
        expr: min without (node) (redlock_node_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A node's TLS certificate expires in less than 14 days.
          description: >-
            New connections will then fail. Renew the certificate and restart the nodes one at a time, because Redis does
            not reload it by itself. `redlock doctor` names the nodes.

      # A shared certificate takes all nodes down at once, so its last day is worth waking somebody.
      - alert: RedlockCertificateExpiryImminent
        expr: min without (node) (redlock_node_certificate_expiry_timestamp_seconds) - time() < 86400
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: A node's TLS certificate expires within a day, or has expired.
          description: >-
            New connections will then fail. Renew the certificate and restart the nodes one at a time, because Redis does
            not reload it by itself. `redlock doctor` names the nodes.

      # 5% of the lock commands, so that PINGs cannot hide the failures. When all nodes restart, the errors leave the window
      # before `for` has passed.
      - alert: RedlockAgentNoQuorum
        expr: |-
          sum without (outcome) (rate(redlock_agent_commands_total{outcome="no_quorum"}[3m]))
            > 0.05 * rate(redlock_agent_command_duration_seconds_count[3m])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Clients of the agent {{ $labels.instance }} cannot get locks.
          description: >-
            The agent replies with NOQUORUM, and its log says why. If the nodes are healthy, check the agent's password,
            settings and network.

      # Some errors are routine: libraries try out commands when they connect, and load their scripts after NOSCRIPT.
      - alert: RedlockAgentErrors
        expr: |-
          sum without (outcome) (rate(redlock_agent_commands_total{outcome="refused"}[5m]))
            / sum without (outcome) (rate(redlock_agent_commands_total[5m])) > 0.4
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The agent {{ $labels.instance }} rejects many commands.
          description: >-
            Look for the error in the logs of the agent and its clients. Common causes are a wrong password, an unsupported
            command, and a key that `--keys` does not allow.

      # As with RedlockLeasesLost, a single loss is worth a look.
      - alert: RedlockAgentLocksLost
        expr: increase(redlock_agent_locks_lost_total[15m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The agent {{ $labels.instance }} lost a lock.
          description: >-
            The holder may have kept working without it. The agent's log names the lock and the reason. Check whether the
            work must be repeated.

      # Agents are recognized by their metrics, so their job can have any name. A deleted pod is no longer a target.
      - alert: RedlockAgentDown
        expr: up == 0 and on (job, instance) last_over_time(redlock_agent_clients[7d])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot reach the agent {{ $labels.instance }}.
          description: >-
            If the agent is not running, its clients cannot get locks. Its log says why it does not start.
