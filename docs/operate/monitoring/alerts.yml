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
          summary: Locks cannot be acquired because too few nodes are ready.
          description: >-
            Current holders may also lose their locks. Run `redlock status` to see which nodes are affected and whether they
            will recover automatically. Start any nodes that are down, and diagnose other problems with `redlock doctor`.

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
          summary: One more node failure will make locks unavailable.
          description: >-
            Locking still works, but only {{ $value }} nodes are ready, the minimum for a quorum. Find the unavailable nodes
            with `redlock status`, and restore them before restarting any other node.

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
          summary: "{{ $labels.job }} lost a lock of kind '{{ $labels.kind }}'."
          description: >-
            The protected work was interrupted or continued without the lock, and may need to be repeated. Check the
            application's log for the cause: too few nodes responded, the process paused for longer than the TTL, the lease
            reached `max_hold`, or someone ran `redlock break`.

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
          summary: The wait time for '{{ $labels.kind }}' locks is {{ printf "%.0f" $value }} times the hold time.
          description: >-
            Too many callers are competing for the same lock. Release it sooner, or use finer-grained locks, such as one per
            product instead of one for the whole inventory. The dashboard shows which applications are waiting.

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
          summary: A lock of kind '{{ $labels.kind }}' has been held for {{ humanizeDuration $value }}, and other clients are waiting.
          description: >-
            The holder is probably stuck. Identify it with `redlock list '{{ $labels.kind }}*'` and stop it; the lock then
            expires within one TTL. If you cannot reach the holder, run `redlock break NAME`. If this is a newly introduced
            leader election lock, silence the alert for two days.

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
          summary: The clock on {{ $labels.node }} differs from the median node clock by {{ humanizeDuration $value }}.
          description: >-
            Waiting clients may be served out of order. If the skew grows, fencing tokens may decrease. Fix NTP (chrony) on
            that host. Let it adjust the clock gradually, because a clock jump quarantines the node for 30 s.

      # One restart of a node costs each client one connection. More than 5 in half an hour are no restart.
      - alert: RedlockNodeReconnects
        expr: max by (job, node) (increase(redlock_node_connects_total[30m])) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} keeps losing its connection to {{ $labels.node }}."
          description: >-
            A disconnected node does not count toward the quorum. Check whether the node keeps restarting, and whether a
            proxy or firewall closes idle connections. Also check the node's `maxclients` and `timeout` settings.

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
          summary: The job '{{ $labels.lock }}' last succeeded {{ humanizeDuration $value }} ago.
          description: >-
            Check the job's log. If `redlock_run_exit_code` is 75, another client held the lock; identify it with
            `redlock inspect {{ $labels.lock }}`. If `redlock_run_last_start_timestamp_seconds` is old, check that cron is
            starting the job.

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
          summary: "{{ humanizePercentage $value }} of lock requests from {{ $labels.job }} are failing with `{{ $labels.outcome }}`."
          description: >-
            These failures are not caused by contention. Common causes are a changed password (`denied`), unreachable nodes
            (`no_quorum`) and slow nodes (`too_slow`). Check the application's log for each node's reply, and see
            docs/reference/errors.md for solutions.

      # RedlockLockHeldLong needs the count of locks. 30 minutes leave time for nodes that are away to come back.
      - alert: RedlockLocksNotCounted
        expr: redlock_deployment_scan_complete == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The exporter cannot count locks.
          description: >-
            Locks that are held too long may go undetected. Usually, the exporter's Redis user lacks permission to scan
            keys. Run `redlock list` as that user to confirm, then restart the exporter with `--user doctor` (see
            docs/operate/acl.md).

      # The other alerts need the exporter. 5 minutes are enough to restart it.
      - alert: RedlockExporterDown
        expr: up{job="redlock-exporter"} == 0 or absent(up{job="redlock-exporter"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape `redlock exporter`.
          description: >-
            Locking is unaffected, but node failures will go unreported. Start the exporter. If it is already running, check
            its address in the Prometheus configuration.

      # 15 minutes are enough to reboot a host or move a pod. The average also catches a node that votes briefly between
      # crashes.
      - alert: RedlockNodeDown
        expr: avg_over_time(redlock_deployment_node_state{state="ready"}[10m]) < 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is not ready to grant locks.
          description: >-
            The deployment's fault tolerance is reduced. Run `redlock status` to see the node's state. If the node fails to
            start, check its log.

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
            New connections fail once the certificate has expired. Run `redlock doctor` to find the affected nodes. Renew
            the certificate and restart the nodes one at a time, because Redis does not reload certificates automatically.

      # A shared certificate takes all nodes down at once, so its last day is worth waking somebody.
      - alert: RedlockCertificateExpiryImminent
        expr: min without (node) (redlock_node_certificate_expiry_timestamp_seconds) - time() < 86400
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: A node's TLS certificate expires within a day, or has expired.
          description: >-
            New connections fail once the certificate has expired. Run `redlock doctor` to find the affected nodes. Renew
            the certificate and restart the nodes one at a time, because Redis does not reload certificates automatically.

      # All nodes store the same locks, so they tend to fill up together. Nodes without maxmemory have no ratio.
      - alert: RedlockNodeMemory
        expr: redlock_deployment_node_memory_usage_ratio > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} uses more than 80% of its maxmemory.
          description: >-
            A full node grants no locks. Raise its maxmemory or delete other data.

      # Only agents of 0.8 and earlier store such locks. Short ones end within 15 minutes, without anybody's help.
      - alert: RedlockStoredLongLocks
        expr: redlock_deployment_long_locks > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The nodes store locks that last longer than max_ttl.
          description: >-
            If nodes lose their data, such a lock can get a second holder. Run `redlock status` to list these locks. Upgrade
            all agents, and let the locks end before you restart nodes.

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
          summary: Clients of agent {{ $labels.instance }} cannot acquire locks.
          description: >-
            The agent is returning NOQUORUM errors; see its log for the cause. If the nodes are healthy, check the agent's
            node credentials, settings and network connectivity.

      # Some errors are routine: libraries try out commands when they connect, and load their scripts after NOSCRIPT.
      - alert: RedlockAgentErrors
        expr: |-
          sum without (outcome) (rate(redlock_agent_commands_total{outcome="refused"}[5m]))
            / sum without (outcome) (rate(redlock_agent_commands_total[5m])) > 0.4
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Agent {{ $labels.instance }} is rejecting many commands.
          description: >-
            Check the agent and client logs for the error. Common causes are a wrong password, an unsupported command, and a
            key that `--keys` does not allow.

      # Some libraries hide this error, and a scheduled job may cause it only once a day, so a single refusal counts.
      - alert: RedlockAgentTtlRefused
        expr: sum without (outcome) (increase(redlock_agent_commands_total{outcome="max_ttl"}[15m])) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Agent {{ $labels.instance }} refused a lock whose TTL is missing or exceeds max_ttl.
          description: >-
            The application may be skipping its work. Find the lock name in the agent's log by searching for MAXTTL. Give
            that lock a shorter TTL, or raise max_ttl, which lengthens the quarantine.

      # As with RedlockLeasesLost, a single loss is worth a look.
      - alert: RedlockAgentLocksLost
        expr: increase(redlock_agent_locks_lost_total[15m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: Agent {{ $labels.instance }} lost a lock.
          description: >-
            The holder may have kept working without the lock. Find the lock name and the cause in the agent's log, and
            check whether the work must be repeated.

      # Agents are recognized by their metrics, so their job can have any name. A deleted pod is no longer a target.
      - alert: RedlockAgentDown
        expr: up == 0 and on (job, instance) last_over_time(redlock_agent_clients[7d])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot reach agent {{ $labels.instance }}.
          description: >-
            If the agent is down, its clients cannot acquire locks. Check the agent's log for the cause.
