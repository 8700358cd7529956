# Alert rules for Rondo. Severity "page" means that customers are affected, or will be after one
# more failure; "ticket" can wait until the next working day. No alert fires during the restart
# of one node or a rolling upgrade.
#
# Each cluster is a job whose name starts with "rondo". Durations in expressions are in seconds,
# written as 30 * 60.
#
# runbook_url links to the manual on a running node or, if there is none, to the copy that the
# package installs. To use another address, see /manual/monitoring#alerts.
groups:
  - name: rondo
    rules:
      - alert: RondoNoLeader
        expr: (max by (job) (rondo_check_ok{check="contact"}) or 0 * count by (job) (up{job=~"rondo.*"})) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: No conversations are being assigned. Too few nodes are running for a quorum, or they cannot reach each other. Run `rondo cluster status --check` on any node and start the nodes that are down.
          runbook: /manual/runbook#no-leader-or-quorum-lost
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#no-leader-or-quorum-lost'

      # The second condition holds while a node in a crash loop is briefly healthy: none could fail in 45 of the last 60 minutes.
      - alert: RondoNoNodeMayFail
        expr: >-
          (max by (job) (rondo_nodes_may_fail) == 0
          or min by (job) (min_over_time(rondo_nodes_may_fail[5m])) == 0
          and count_over_time((max by (job) (rondo_nodes_may_fail) == 0)[1h:1m]) > 45)
          and max by (job) (rondo_voters) > 1
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} will lose its quorum if one more node fails"
          description: Restore the node that is down or unhealthy, repair the link that is cut, or add a node. `rondo cluster status --check` names the problem.
          runbook: /manual/runbook#node-down
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-down'

      # A restart of any node starts the 30 minutes again, so a rolling restart may take as long as it needs.
      # The restarts of a crash loop do not.
      - alert: RondoSiteMayNotFail
        expr: >-
          min by (job) (rondo_site_may_fail) == 0
          and count by (job) (max by (job, site) (rondo_site_may_fail)) >= 3
          unless max by (job) (rondo_voting_sites) < 3
          unless time() - max by (job) (process_start_time_seconds{job=~"rondo.*"} unless changes(process_start_time_seconds{job=~"rondo.*"}[1h]) >= 3) < 300
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} will lose its quorum if a certain region or zone fails"
          description: A site is lost, or too many voters are in one site. `rondo cluster status` names the site. Wait for a lost site to return before you remove its nodes.
          runbook: /manual/runbook#region-lost
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#region-lost'

      - alert: RondoNodeDown
        expr: up{job=~"rondo.*"} == 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: Check that the machine and the service are running, and read the end of the log. A node that stopped itself logs the fix.
          runbook: /manual/runbook#node-down
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-down'

      # Each successful scrape starts the ten minutes of RondoNodeDown again.
      - alert: RondoNodeCrashLoop
        expr: >-
          changes(process_start_time_seconds{job=~"rondo.*"}[1h]) >= 6
          or (resets(up{job=~"rondo.*"}[1h]) >= 3 and avg_over_time(up[1h]) < 0.5)
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps failing"
          description: In the last hour, the node restarted six times, or failed repeatedly and was down most of the time. Read its log before each restart, and check whether it runs out of memory.
          runbook: /manual/runbook#node-down
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-down'

      - alert: RondoNodeIsolated
        expr: >-
          rondo_check_ok{check="contact"} == 0
          and on (job) max by (job) (rondo_check_ok{check="contact"}) == 1
          unless on (job, instance) rondo_check_ok{check=~"membership|replay"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is cut off from the leader"
          description: The other nodes have a leader, but this node does not hear from it, and rejects writes. Check the network between the cluster ports. `rondo cluster status` on another node names the links.
          runbook: /manual/runbook#node-cannot-write
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-cannot-write'

      # Beside another cluster, one that has vanished is remembered for six hours.
      - alert: RondoNoTargets
        expr: >-
          (count by (job) (count_over_time(up{job=~"rondo.*"}[6h])) unless count by (job) (up))
          or on () absent(up{job=~"rondo.*"})
        for: 5m
        labels: {severity: page}
        annotations:
          summary: 'Prometheus finds no node of {{ or $labels.job "Rondo" }}'
          description: The nodes are gone, or service discovery no longer lists them, so no other alert can fire. Run `rondo cluster status`, and check the targets in Prometheus.
          runbook: /manual/runbook#targets-missing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#targets-missing'

      - alert: RondoTargetMissing
        expr: >-
          max by (job) (rondo_nodes) - count by (job) (up{job=~"rondo.*"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Prometheus does not find {{ $value }} of the nodes of {{ $labels.job }}"
          description: The cluster has more nodes than Prometheus has targets. Compare `rondo cluster status` with the targets. Start or add the missing node, or remove it from the cluster.
          runbook: /manual/runbook#targets-missing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#targets-missing'

      - alert: RondoNodeTakesNoPart
        expr: min by (job, instance) (rondo_check_ok{check=~"membership|replay"}) == 0 and on (job) max by (job) (rondo_check_ok{check="contact"}) == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is running but not participating in the cluster"
          description: The node was removed, lost its data, or is still replaying its log. `/readyz?verbose` on the node shows which, and the fix.
          runbook: /manual/runbook#node-removed-or-data-lost
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-removed-or-data-lost'

      - alert: RondoLeaderUnsteady
        expr: max by (job) (increase(rondo_leader_changes_total[30m])) > 8
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has frequent leader elections"
          description: The leader changed {{ $value | printf "%.0f" }} times in 30 minutes, and each election briefly pauses writes. Check for a slow disk, an overloaded machine or network problems.
          runbook: /manual/runbook#frequent-leader-elections
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#frequent-leader-elections'

      - alert: RondoFollowerBehind
        expr: max by (job, node) (rondo_follower_lag_entries) > 250 or max by (job, node) (rondo_follower_lag_seconds) > 30
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} in {{ $labels.job }} has high replication lag"
          description: The node is more than 250 entries or 30 seconds behind and cannot take over as leader. `rondo cluster status` shows whether it is catching up. Check its network, disk and CPU.
          runbook: /manual/runbook#replication-lag
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#replication-lag'

      - alert: RondoNodeLostEntries
        expr: max by (job, node) (rondo_node_lost_entries) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Node {{ $labels.node }} of {{ $labels.job }} lost entries that it had acknowledged
          description: Its disk was rolled back or drops writes. The leader sends the entries again, but the same fault can lose acknowledged writes.
          runbook: /manual/runbook#node-lost-acknowledged-entries
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-lost-acknowledged-entries'

      - alert: RondoClusterReverted
        expr: min by (job) (rondo_check_ok{check="history"}) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.job }} was reverted, or a copy writes to its backup destination'
          description: A backup, a removal list or a node has changes that the cluster lacks. `rondo cluster status` names them, and gives the step for each case.
          runbook: /manual/runbook#reverted-machine
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#reverted-machine'

      - alert: RondoNodeCannotWrite
        expr: rondo_check_ok{check="commit"} == 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} cannot get writes committed'
          description: The node rejects requests and is not ready. `rondo cluster status` names the disk or the link.
          runbook: /manual/runbook#node-cannot-write
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#node-cannot-write'

      - alert: RondoClockOff
        expr: abs(rondo_clock_skew_seconds) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Clock skew on {{ $labels.instance }}
          description: The clock differs from the other nodes' by {{ $value | printf "%.1f" }} seconds. Beyond 10 seconds the node gives up leadership. Fix time synchronisation (NTP) on its machine.
          runbook: /manual/runbook#clock-skew
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#clock-skew'

      - alert: RondoClusterTimeOff
        expr: abs(max by (job) (rondo_cluster_time_offset_seconds)) > 60
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The cluster time of {{ $labels.job }} differs from the clocks
          description: The difference is {{ $value | humanizeDuration }}, so schedules, timers and expiry are wrong. Check the nodes' clocks. `rondo cluster status` gives the next step.
          runbook: /manual/runbook#cluster-time-differs-from-the-clocks
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#cluster-time-differs-from-the-clocks'

      - alert: RondoDuplicateNode
        expr: min by (job) (rondo_check_ok{check="identity"}) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Two running nodes of {{ $labels.job }} have the same id
          description: A machine was cloned, or an old one was started again. The copy is kept out, but it has production's data and keys. `rondo cluster status` gives its address; stop it.
          runbook: /manual/runbook#duplicate-node-or-second-cluster
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#duplicate-node-or-second-cluster'

      - alert: RondoClusterReplaced
        expr: rondo_cluster_replaced == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} belongs to a cluster that was replaced"
          description: The node serves nothing, and may hold writes that the new cluster lacks. Run `rondo cluster status` on it.
          runbook: /manual/runbook#duplicate-node-or-second-cluster
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#duplicate-node-or-second-cluster'

      - alert: RondoSecondCluster
        expr: min by (job) (rondo_check_ok{check="gossip"}) == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} shares gossip with another cluster, or a gossip key differs"
          description: Two clusters behind one load balancer each assign conversations in their own order. `rondo cluster status` names the cause and the nodes.
          runbook: /manual/runbook#duplicate-node-or-second-cluster
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#duplicate-node-or-second-cluster'

      - alert: RondoMemoryFull
        expr: min by (job, instance) (rondo_check_ok{check="memory"}) == 0 or sum by (job, instance) (increase(rondo_memory_rejections_total{work!="read"}[10m])) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: The memory of {{ $labels.instance }} is nearly full
          description: '{{ with printf "rondo_heap_live_bytes{instance=%q}" $labels.instance | query }}{{ . | first | value | humanize1024 }}{{ end }}B of {{ with printf "rondo_memory_limit_bytes{instance=%q}" $labels.instance | query }}{{ . | first | value | humanize1024 }}{{ end }}B are used. Without a quorum of nodes with free memory, imports and then new conversations are rejected. Add memory, or set a retention period with `rondo cluster retention`.'
          runbook: /manual/runbook#memory-full
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#memory-full'

      - alert: RondoMemoryFillsUp
        expr: rondo_memory_full_in_seconds < 14 * 86400 or (rondo_memory_full_in_seconds and rondo_heap_live_bytes > 0.55 * rondo_memory_limit_bytes)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The memory of {{ $labels.instance }} will soon be full
          description: '{{ with printf "rondo_heap_live_bytes{instance=%q}" $labels.instance | query }}{{ . | first | value | humanize1024 }}{{ end }}B of {{ with printf "rondo_memory_limit_bytes{instance=%q}" $labels.instance | query }}{{ . | first | value | humanize1024 }}{{ end }}B are used. {{ if lt $value 1e9 }}At the current growth, new conversations are rejected in {{ $value | humanizeDuration }}. {{ end }}Add memory, or set a retention period with `rondo cluster retention`.'
          runbook: /manual/runbook#memory-full
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#memory-full'

      - alert: RondoDiskFull
        expr: rondo_check_ok{check="disk"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: The disk of {{ $labels.instance }} is full
          description: Without a quorum of nodes with free space, new conversations are rejected. A completely full disk stops the node. Free up space on the data volume, or enlarge it.
          runbook: /manual/runbook#disk-full-or-slow
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#disk-full-or-slow'

      - alert: RondoDiskFillsUp
        expr: rondo_disk_free_bytes < 3 * rondo_disk_needed_bytes and rondo_disk_free_bytes >= rondo_disk_needed_bytes
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The disk of {{ $labels.instance }} will soon be full
          description: "{{ $value | humanize1024 }}B are free. Free up space on the data volume, or enlarge it."
          runbook: /manual/runbook#disk-full-or-slow
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#disk-full-or-slow'

      - alert: RondoDiskSlow
        expr: rate(rondo_disk_operation_seconds_sum{operation="write_canary"}[5m]) / rate(rondo_disk_operation_seconds_count{operation="write_canary"}[5m]) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The disk of {{ $labels.instance }} is slow
          description: A small write and sync takes {{ $value | humanizeDuration }}; a healthy disk needs a few milliseconds. Check whether other workloads share the disk, and whether it is failing.
          runbook: /manual/runbook#disk-full-or-slow
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#disk-full-or-slow'

      - alert: RondoCallsFail
        expr: >-
          sum by (job) (rate(rondo_http_requests_total{class="5xx",route!~"/readyz|/servez|/uptimez|/livez|/metrics"}[5m]))
          / sum by (job) (rate(rondo_http_requests_total{route!~"/readyz|/servez|/uptimez|/livez|/metrics"}[5m])) > 0.05
          and sum by (job) (rate(rondo_http_requests_total{class="5xx",route!~"/readyz|/servez|/uptimez|/livez|/metrics"}[5m])) > 0.1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of requests to {{ $labels.job }} are failing"
          description: Clients cannot submit conversations. Check first that there is a leader; otherwise the responses and the node logs give the reason.
          runbook: /manual/runbook#requests-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#requests-failing'

      - alert: RondoCallsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(rondo_http_request_duration_seconds_bucket{method!="GET"}[5m]))) > 1
          and sum by (job) (rate(rondo_http_request_duration_seconds_count{method!="GET"}[5m])) > 0.1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has high write latency"
          description: The 99th percentile is {{ $value | humanizeDuration }}. The usual causes are a slow disk and too little CPU.
          runbook: /manual/runbook#high-latency
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#high-latency'

      - alert: RondoWorkWaits
        expr: max by (job) (rondo_longest_attended_wait_seconds unless on (job, instance) rondo_check_ok{check="contact"} == 0) > 30 * 60
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A conversation in {{ $labels.job }} has been queued for {{ $value | humanizeDuration }} although agents are on duty
          description: The agents are at capacity, busy or not eligible. Notify the team's supervisor; the conversation's timeline shows who was skipped and why.
          runbook: /manual/runbook#conversations-waiting-too-long
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#conversations-waiting-too-long'

      - alert: RondoWebhooksFail
        expr: >-
          sum by (job) (rate(rondo_webhook_failures_total[15m])) / sum by (job) (rate(rondo_webhook_calls_total[15m])) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: Most webhook requests of {{ $labels.job }} are failing
          description: "{{ $value | humanizePercentage }} of the requests sent by rules failed. `rondo_webhook_failures_total` has the reasons. Fix the receiver, or pause the rule."
          runbook: /manual/runbook#webhook-steps-or-help-desk-sync-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#webhook-steps-or-help-desk-sync-failing'

      - alert: RondoConnectorRefusesAll
        expr: >-
          sum by (job, connector) (increase(rondo_connector_deliveries_total{result!~"taken|busy|spam"}[15m])) > 0
          unless on (job, connector) sum by (job, connector) (increase(rondo_connector_deliveries_total{result="taken"}[15m])) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Connector {{ $labels.connector }} in {{ $labels.job }} is rejecting all incoming deliveries
          description: Customer messages from this connector are not reaching agents. `rondo connector show {{ $labels.connector }}` gives the reason and the fix.
          runbook: /manual/runbook#incoming-deliveries-rejected
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#incoming-deliveries-rejected'

      - alert: RondoMailboxUnreadable
        expr: max by (job, connector) (rondo_mailbox_failing) == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: The mailbox of connector {{ $labels.connector }} in {{ $labels.job }} cannot be read
          description: New email is not being assigned. `rondo connector test {{ $labels.connector }}` gives the reason and the fix.
          runbook: /manual/runbook#mailbox-cannot-be-read
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#mailbox-cannot-be-read'

      - alert: RondoWebhookBehind
        expr: max by (job) (rondo_webhook_oldest_event_seconds) > 3600
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A webhook delivery in {{ $labels.job }} has been pending for {{ $value | humanizeDuration }}
          description: The receiver is not accepting events, or the webhook was disabled after days of failures. Find it with `rondo webhook list` and diagnose it with `rondo webhook test`.
          runbook: /manual/runbook#webhook-deliveries-delayed
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#webhook-deliveries-delayed'

      - alert: RondoWebhookDeadLetters
        expr: max by (job, webhook) (rondo_webhook_dead_letters) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: Webhook {{ $labels.webhook }} in {{ $labels.job }} has given up {{ $value }} events
          description: The receiver keeps rejecting these events. Fix it, and run `rondo webhook resend {{ $labels.webhook }}`.
          runbook: /manual/runbook#webhook-dead-letters-or-missed-events
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#webhook-dead-letters-or-missed-events'

      # A restarted node replays this counter, which increase() would take for new events.
      - alert: RondoWebhookMissedEvents
        expr: max by (job, webhook) (delta(rondo_webhook_events_missed_total[1h])) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: Webhook {{ $labels.webhook }} in {{ $labels.job }} has missed events
          description: Events or their submissions were deleted before they could be delivered. Resynchronise the receiver from the API.
          runbook: /manual/runbook#webhook-dead-letters-or-missed-events
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#webhook-dead-letters-or-missed-events'

      - alert: RondoWebhookStepsAbandoned
        expr: max by (job) (increase(rondo_webhook_steps_abandoned_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: Rules in {{ $labels.job }} stopped at a failed webhook step
          description: The request is not sent again, and the rule's later steps did not run. Fix the receiver.
          runbook: /manual/runbook#webhook-steps-or-help-desk-sync-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#webhook-steps-or-help-desk-sync-failing'

      - alert: RondoConnectorFailedItems
        expr: max by (job, connector) (rondo_connector_failed_items) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: Connector {{ $labels.connector }} in {{ $labels.job }} has {{ $value }} failed items
          description: Leads, messages or notifications did not get through. Run `rondo connector failed {{ $labels.connector }}`.
          runbook: /manual/runbook#connector-has-failed-items
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#connector-has-failed-items'

      - alert: RondoLogOutputBlocked
        expr: rondo_log_blocked_seconds > 60 or increase(rondo_log_dropped_lines_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: The log output of {{ $labels.instance }} is blocked or has gaps
          description: The node keeps serving, but drops the log lines that it cannot write. Check the program that reads its standard error.
          runbook: /manual/runbook#log-output-blocked
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#log-output-blocked'

      - alert: RondoAuditLinesLost
        expr: sum by (job, instance) (increase(rondo_audit_lost_lines_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: The audit log of {{ $labels.instance }} has gaps
          description: Lines could not be written, usually because the disk is full. Free up space. The audit log marks where lines are missing.
          runbook: /manual/runbook#audit-log-has-gaps
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#audit-log-has-gaps'

      # Each certificate of a chain is judged by its own lifetime. Nodes of earlier versions export no chain.
      - alert: RondoCertificateExpiresNow
        expr: >-
          min without (position) (rondo_tls_chain_expiry_timestamp_seconds - time() < clamp_max(rondo_tls_chain_lifetime_seconds / 10, 2 * 86400))
          or (rondo_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400 unless ignoring (position) rondo_tls_chain_lifetime_seconds)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The {{ $labels.port }} TLS certificate of {{ $labels.instance }} or its CA is about to expire
          description: It expires in {{ $value | humanizeDuration }}, after which clients or nodes reject this node. Renew it, replace the file and send SIGHUP.
          runbook: /manual/runbook#tls-certificate-expiring
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#tls-certificate-expiring'

      - alert: RondoCertificateExpires
        expr: >-
          min without (position) (rondo_tls_chain_expiry_timestamp_seconds - time()
          < clamp_max(rondo_tls_chain_lifetime_seconds / 4, 14 * 86400) >= clamp_max(rondo_tls_chain_lifetime_seconds / 10, 2 * 86400))
          or (rondo_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400 >= 2 * 86400
          unless ignoring (position) rondo_tls_chain_lifetime_seconds)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The {{ $labels.port }} TLS certificate of {{ $labels.instance }} or its CA is due for renewal
          description: It expires in {{ $value | humanizeDuration }}. Renew it, replace the file and send SIGHUP.
          runbook: /manual/runbook#tls-certificate-expiring
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#tls-certificate-expiring'

      - alert: RondoKeysNearLimit
        expr: max by (job) (rondo_keys / rondo_keys_limit) > 0.8
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} is close to its idempotency key limit"
          description: "{{ $value | humanizePercentage }} of the limit is in use. At 100%, new messages are rejected with too_many_keys. Raise the limit with rondo cluster limits, or find the client that sends so many writes."
          runbook: /manual/runbook#idempotency-key-limit-reached
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#idempotency-key-limit-reached'

      - alert: RondoLimitApproaching
        expr: min by (job, limit) (rondo_limit_reached_in_seconds) < 6 * 3600
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} is reaching its limit {{ $labels.limit }}"
          description: At the current rate, the limit is reached in {{ $value | humanizeDuration }}. Run rondo cluster status to see which value to set.
          runbook: /manual/runbook#idempotency-key-limit-reached
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#idempotency-key-limit-reached'

      - alert: RondoStatesDiffer
        expr: min by (job, instance) (rondo_check_ok{check="checkpoint"}) == 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: The state of {{ $labels.instance }} has diverged from the other nodes
          description: The cause is faulty memory, a faulty disk or a bug in Rondo. `/readyz?verbose` on each node shows which one differs. Replace that node under a new id, and keep its data directory.
          runbook: /manual/runbook#state-divergence-or-split-brain
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#state-divergence-or-split-brain'

      - alert: RondoStatesNotCompared
        expr: max by (job) (rondo_states_compared_age_seconds) > 2 * 3600
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: The nodes of {{ $labels.job }} have stopped comparing their states
          description: The last comparison was {{ $value | humanizeDuration }} ago instead of within an hour, so divergence would go undetected. Search the leader's log for "failed to start a checkpoint".
          runbook: /manual/runbook#state-divergence-or-split-brain
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#state-divergence-or-split-brain'

      - alert: RondoEncryptionKeyMissing
        expr: rondo_encryption_keys_missing > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: An encryption key is missing on {{ $labels.instance }}
          description: The node cannot decrypt stored secrets, and could not fetch the key. While it is the leader, webhooks wait.
          runbook: /manual/runbook#encryption-key-missing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#encryption-key-missing'

      - alert: RondoBackupFailing
        expr: max by (job, place) (rondo_backup_failing) == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: Backups of {{ $labels.job }} to {{ $labels.place }} are failing
          description: The destination fails, hangs or is not mounted. Run rondo cluster status for the node and the cause.
          runbook: /manual/runbook#backup-overdue-or-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#backup-overdue-or-failing'

      - alert: RondoBackupTooOld
        expr: >-
          time() - max by (job, place) (rondo_backup_last_success_timestamp_seconds) > 26 * 3600
          or time() - max by (job, place) (rondo_backup_last_success_timestamp_seconds)
          > on (job) group_left () 2 * (max by (job) (rondo_backup_interval_seconds) > 0)
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: The last verified backup of {{ $labels.job }} in {{ $labels.place }} is too old
          description: It is {{ $value | humanizeDuration }} old; an age of decades means that there is none. The node logs show why backups are failing.
          runbook: /manual/runbook#backup-overdue-or-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#backup-overdue-or-failing'

      - alert: RondoBackupsNotConfigured
        expr: max by (job) (rondo_backup_interval_seconds == 0 and on (job, instance) rondo_leader == 1) == 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} takes no backups"
          description: The leader has no backup destination, so losing all nodes would lose all data. Set `backup.to` on every node.
          runbook: /manual/runbook#backup-overdue-or-failing
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#backup-overdue-or-failing'

      - alert: RondoOldConversationsStay
        expr: max by (job) (rondo_retention_blocked) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: Conversation retention is blocked in {{ $labels.job }}
          description: Expired conversations must be archived before deletion, and a node cannot archive them, or could not as leader. Memory use grows daily on all nodes. `rondo cluster status` shows the cause.
          runbook: /manual/runbook#conversation-retention-blocked
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#conversation-retention-blocked'

      # Waits, pauses and rejected deliveries can be normal, so only their own alerts report them. The
      # duration outlasts a rolling upgrade in which some node is always restarting. A node without a leader
      # cannot speak for the cluster; RondoNoLeader or RondoNodeIsolated reports it.
      - alert: RondoCriticalProblem
        expr: >-
          max by (job, code) (rondo_problems{severity="critical",code!~"unstaffed|no_matching_agent|overdue|outgoing_paused|connector_rejecting"}
          unless on (job, instance) rondo_check_ok{check="contact"} == 0) > 0
        for: 20m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has the critical problem {{ $labels.code }}"
          description: The list of problems has had this item for 20 minutes. `rondo report problems` shows it, with the next step.
          runbook: /manual/runbook#critical-problem
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#critical-problem'

      - alert: RondoOutgoingPaused
        expr: max by (job) (rondo_outgoing_paused) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: Outgoing requests are paused in {{ $labels.job }}
          description: The usual cause is a restore. If the old cluster is permanently stopped, run `rondo resume`.
          runbook: /manual/runbook#outgoing-requests-paused
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#outgoing-requests-paused'

      - alert: RondoUpgradeUnfinished
        expr: max by (job) (rondo_upgrade_unfinished) == 1 or count by (job) (count by (job, version) (rondo_build_info)) > 1
        for: 3d
        labels: {severity: ticket}
        annotations:
          summary: A rolling upgrade of {{ $labels.job }} is not finished
          description: Nodes run different versions, or the feature level has not been raised. `rondo cluster status` shows which node is behind; upgrade it, or finish the upgrade.
          runbook: /manual/runbook#rolling-upgrade-not-finished
          runbook_url: '{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}/runbook.md#rolling-upgrade-not-finished'
