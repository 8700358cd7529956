# Each alert has a case in which it fires and one, often close to it, in which it does not.
#   promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  # An election and a restart of all nodes within a minute are no news.
  - name: RondoNoLeader
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x4 0 1x9 0x9'}
      - {series: 'up{job="rondo",instance="n1"}', values: '1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 5m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="RondoNoLeader"}', value: 1}]}
  # All nodes are gone at once, so that nobody says anything.
  - name: RondoNoLeader
    interval: 1m
    input_series:
      - {series: 'up{job="rondo",instance="n1"}', values: '1x4 0x20'}
      - {series: 'up{job="rondo",instance="n2"}', values: '1x4 0x20'}
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x4 stale'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="RondoNoLeader"}', value: 1}]}
  # A rolling upgrade: each node is away for some minutes. Then one stays away.
  - name: RondoNoNodeMayFail
    interval: 1m
    input_series:
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n1"}', values: '1x4 0x3 1 0x3 1 0x3 1x4 0x20'}
      - {series: 'rondo_voters{job="rondo",instance="n1"}', values: '3x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 18m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoNoNodeMayFail"}', value: 1}]}
  # Region c is lost.
  - name: RondoSiteMayNotFail
    interval: 1m
    input_series:
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="a"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="b"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="c"}', values: '1x125'}
      - {series: 'rondo_voting_sites{job="rondo",instance="n1"}', values: '3x125'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n1"}', values: '1x125'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{alertname="RondoSiteMayNotFail"}', value: 1}]}
  # One of two sites always holds the quorum.
  - name: RondoSiteMayNotFail
    interval: 1m
    input_series:
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="a"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="c"}', values: '1x125'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 60m, exp_samples: []}
  # The third site has only a read replica.
  - name: RondoSiteMayNotFail
    interval: 1m
    input_series:
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="a"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="b"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="c"}', values: '1x125'}
      - {series: 'rondo_voting_sites{job="rondo",instance="n1"}', values: '2x125'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 60m, exp_samples: []}
  # A slow rolling restart: one node or another is down for an hour. Then the last one stays down.
  - name: RondoSiteMayNotFail
    interval: 1m
    input_series:
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="a"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="b"}', values: '1x4 0x120'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="c"}', values: '1x125'}
      - {series: 'rondo_voting_sites{job="rondo",instance="n1"}', values: '3x125'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n2"}', values: '1x4 _x19 1440x100'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n3"}', values: '1x24 _x19 2640x80'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n4"}', values: '1x44 _x19 3840x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 40m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 60m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 80m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 120m, exp_samples: [{labels: '{alertname="RondoSiteMayNotFail"}', value: 1}]}
  # Backups are due every five minutes, and stop after half an hour.
  - name: RondoBackupTooOld
    interval: 5m
    input_series:
      - {series: 'rondo_backup_last_success_timestamp_seconds{job="rondo",instance="n1",place="/b"}', values: '0+300x6 1800x12'}
      - {series: 'rondo_backup_interval_seconds{job="rondo",instance="n1"}', values: '300x18'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupTooOld",alertstate="firing"})', eval_time: 50m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupTooOld",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{alertname="RondoBackupTooOld"}', value: 1}]}
  # Only the leader's destination counts. After 70 minutes, a node without one takes over.
  - name: RondoBackupFailing
    interval: 1m
    input_series:
      - {series: 'rondo_backup_failing{job="rondo",instance="n1",place="/b"}', values: '1x3 0x5 1x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupFailing",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupFailing",alertstate="firing"})', eval_time: 28m, exp_samples: [{labels: '{alertname="RondoBackupFailing"}', value: 1}]}

  - name: RondoEncryptionKeyMissing
    interval: 1m
    input_series:
      - {series: 'rondo_encryption_keys_missing{job="rondo",instance="n1"}', values: '1x3 0x5 1x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoEncryptionKeyMissing",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoEncryptionKeyMissing",alertstate="firing"})', eval_time: 28m, exp_samples: [{labels: '{alertname="RondoEncryptionKeyMissing"}', value: 1}]}

  - name: RondoBackupsNotConfigured
    interval: 1m
    input_series:
      - {series: 'rondo_backup_interval_seconds{job="rondo",instance="n1"}', values: '300x140'}
      - {series: 'rondo_backup_interval_seconds{job="rondo",instance="n2"}', values: '0x140'}
      - {series: 'rondo_leader{job="rondo",instance="n1"}', values: '1x69 0x70'}
      - {series: 'rondo_leader{job="rondo",instance="n2"}', values: '0x69 1x70'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupsNotConfigured",alertstate="firing"})', eval_time: 69m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoBackupsNotConfigured",alertstate="firing"})', eval_time: 135m, exp_samples: [{labels: '{alertname="RondoBackupsNotConfigured"}', value: 1}]}
  # A single node is meant to be alone.
  - name: RondoNoNodeMayFail
    interval: 1m
    input_series:
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n1"}', values: '0x60'}
      - {series: 'rondo_voters{job="rondo",instance="n1"}', values: '1x29 2x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 29m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 55m, exp_samples: [{labels: '{alertname="RondoNoNodeMayFail"}', value: 1}]}
  # A machine may take some minutes to start again.
  - name: RondoNodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="rondo",instance="n2"}', values: '1x4 0x6 1x9 0x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeDown",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeDown",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoNodeDown"}', value: 1}]}
  # n3 is down for five minutes of every six, and is repaired after 90 minutes.
  - name: RondoNodeCrashLoop
    interval: 1m
    input_series:
      - {series: 'up{job="rondo",instance="n3"}', values: '1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1x80'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n3"}', values: '0 stale _x4 360 stale _x4 720 stale _x4 1080 stale _x4 1440 stale _x4 1800 stale _x4 2160 stale _x4 2520 stale _x4 2880 stale _x4 3240 stale _x4 3600 stale _x4 3960 stale _x4 4320 stale _x4 4680 stale _x4 5040 stale _x4 5400x80'}
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n1"}', values: '1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1 0x4 1x80'}
      - {series: 'rondo_voters{job="rondo",instance="n1"}', values: '3x170'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{alertname="RondoNodeCrashLoop"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 84m, exp_samples: [{labels: '{alertname="RondoNodeCrashLoop"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 170m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 40m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 84m, exp_samples: [{labels: '{alertname="RondoNoNodeMayFail"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 87m, exp_samples: [{labels: '{alertname="RondoNoNodeMayFail"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoNodeMayFail",alertstate="firing"})', eval_time: 97m, exp_samples: []}
  # n1 restarts between scrapes, again and again. An operator upgrades n2, rolls it back, and upgrades it again.
  - name: RondoNodeCrashLoop
    interval: 1m
    input_series:
      - {series: 'up{job="rondo",instance="n1"}', values: '1x60'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n1"}', values: '0x29 1800+60x30'}
      - {series: 'up{job="rondo",instance="n2"}', values: '1x4 0x2 1x4 0x2 1x4 0x2 1x36'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n2"}', values: '0x7 480x7 960x7 1440x36'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 28m, exp_samples: []}
      - {expr: 'count by (alertname, instance) (ALERTS{alertname="RondoNodeCrashLoop",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{alertname="RondoNodeCrashLoop",instance="n1"}', value: 1}]}
  # Region c is lost, and a node elsewhere restarts every minute.
  - name: RondoSiteMayNotFail
    interval: 1m
    input_series:
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="a"}', values: '0x60'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="b"}', values: '0x60'}
      - {series: 'rondo_site_may_fail{job="rondo",instance="n1",site="c"}', values: '1x60'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n1"}', values: '1x60'}
      - {series: 'process_start_time_seconds{job="rondo",instance="n2"}', values: '0+60x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSiteMayNotFail",alertstate="firing"})', eval_time: 45m, exp_samples: [{labels: '{alertname="RondoSiteMayNotFail"}', value: 1}]}
  # n3 is cut off while the others serve, and n4 was removed. After 40 minutes, no node has a leader.
  - name: RondoNodeIsolated
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x39 0x20'}
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="contact"}', values: '1x4 0x55'}
      - {series: 'rondo_check_ok{job="rondo",instance="n4",check="contact"}', values: '0x60'}
      - {series: 'rondo_check_ok{job="rondo",instance="n4",check="membership"}', values: '0x60'}
      - {series: 'rondo_problems{job="rondo",instance="n3",code="cluster_rejects_work",severity="critical"}', values: '0x4 1x55'}
      - {series: 'rondo_problems{job="rondo",instance="n1",code="cluster_unhealthy",severity="critical"}', values: '0x4 1x55'}
      - {series: 'rondo_longest_attended_wait_seconds{job="rondo",instance="n3"}', values: '1000+60x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeIsolated",alertstate="firing"})', eval_time: 8m, exp_samples: []}
      - {expr: 'count by (alertname, instance) (ALERTS{alertname="RondoNodeIsolated",alertstate="firing"})', eval_time: 12m, exp_samples: [{labels: '{alertname="RondoNodeIsolated",instance="n3"}', value: 1}]}
      - {expr: 'count by (alertname, code) (ALERTS{alertname="RondoCriticalProblem",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoCriticalProblem",code="cluster_unhealthy"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWorkWaits",alertstate="firing"})', eval_time: 35m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 35m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeIsolated",alertstate="firing"})', eval_time: 45m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoLeader",alertstate="firing"})', eval_time: 45m, exp_samples: [{labels: '{alertname="RondoNoLeader"}', value: 1}]}
  # Full disks make a cluster with a leader reject work.
  - name: RondoCriticalProblem
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x30'}
      - {series: 'rondo_problems{job="rondo",instance="n1",code="cluster_rejects_work",severity="critical"}', values: '1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname, code) (ALERTS{alertname="RondoCriticalProblem",alertstate="firing"})', eval_time: 25m, exp_samples: [{labels: '{alertname="RondoCriticalProblem",code="cluster_rejects_work"}', value: 1}]}
  # One cluster vanishes from discovery, and then the other.
  - name: RondoNoTargets
    interval: 1m
    input_series:
      - {series: 'up{job="rondo-a",instance="n1"}', values: '1x9 stale'}
      - {series: 'up{job="rondo-b",instance="n1"}', values: '1x29 stale'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoTargets",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname, job) (ALERTS{alertname="RondoNoTargets",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="RondoNoTargets",job="rondo-a"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNoTargets",alertstate="firing"})', eval_time: 420m, exp_samples: [{labels: '{alertname="RondoNoTargets"}', value: 1}]}
  # n4 is removed from the cluster and from discovery. The pod of n3 is replaced, and later stays away.
  - name: RondoTargetMissing
    interval: 1m
    input_series:
      - {series: 'rondo_nodes{job="rondo",instance="n1"}', values: '4x4 3x70'}
      - {series: 'up{job="rondo",instance="n1"}', values: '1x75'}
      - {series: 'up{job="rondo",instance="n2"}', values: '1x75'}
      - {series: 'up{job="rondo",instance="n3"}', values: '1x24 stale _x4 1x9 stale'}
      - {series: 'up{job="rondo",instance="n4"}', values: '1x4 stale'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoTargetMissing",alertstate="firing"})', eval_time: 22m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoTargetMissing",alertstate="firing"})', eval_time: 45m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoTargetMissing",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{alertname="RondoTargetMissing"}', value: 1}]}
  # A node that has just started reads its log.
  - name: RondoNodeTakesNoPart
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="membership"}', values: '1x29 0x30'}
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="replay"}', values: '0x9 1x50'}
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeTakesNoPart",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeTakesNoPart",alertstate="firing"})', eval_time: 50m, exp_samples: [{labels: '{alertname="RondoNodeTakesNoPart"}', value: 1}]}
  # Five nodes are upgraded one after the other, and each leads in turn.
  - name: RondoLeaderUnsteady
    interval: 1m
    input_series:
      - {series: 'rondo_leader_changes_total{job="rondo",instance="n1"}', values: '1 2 3 4 5 6 6x30 6+1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLeaderUnsteady",alertstate="firing"})', eval_time: 20m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLeaderUnsteady",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{alertname="RondoLeaderUnsteady"}', value: 1}]}
  # A node that was restarted catches up.
  - name: RondoFollowerBehind
    interval: 1m
    input_series:
      - {series: 'rondo_follower_lag_entries{job="rondo",instance="n1",node="n2"}', values: '0 50000x5 0x9 2000x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoFollowerBehind",alertstate="firing"})', eval_time: 8m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoFollowerBehind",alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{alertname="RondoFollowerBehind"}', value: 1}]}
  # A few large entries do not get through a thin line.
  - name: RondoFollowerBehind, in time
    interval: 1m
    input_series:
      - {series: 'rondo_follower_lag_entries{job="rondo",instance="n1",node="n2"}', values: '0x9 70x20'}
      - {series: 'rondo_follower_lag_seconds{job="rondo",instance="n1",node="n2"}', values: '0.2x9 60+60x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoFollowerBehind",alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoFollowerBehind",alertstate="firing"})', eval_time: 25m, exp_samples: [{labels: '{alertname="RondoFollowerBehind"}', value: 1}]}
  - name: RondoClockOff
    interval: 1m
    input_series:
      - {series: 'rondo_clock_skew_seconds{job="rondo",instance="n2"}', values: '0.4x20 -3x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClockOff",alertstate="firing"})', eval_time: 20m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClockOff",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoClockOff"}', value: 1}]}
  - name: RondoNodeLostEntries
    interval: 1m
    input_series:
      - {series: 'rondo_node_lost_entries{job="rondo",instance="n1",node="n2"}', values: '_x10 54x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeLostEntries",alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeLostEntries",alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{alertname="RondoNodeLostEntries"}', value: 1}]}
  - name: RondoNodeCannotWrite
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="commit"}', values: '1x10 0x15'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCannotWrite",alertstate="firing"})', eval_time: 19m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoNodeCannotWrite",alertstate="firing"})', eval_time: 23m, exp_samples: [{labels: '{alertname="RondoNodeCannotWrite"}', value: 1}]}
  - name: RondoClusterTimeOff
    interval: 1m
    input_series:
      - {series: 'rondo_cluster_time_offset_seconds{job="rondo",instance="n1"}', values: '5x10 -34560000x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterTimeOff",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterTimeOff",alertstate="firing"})', eval_time: 18m, exp_samples: [{labels: '{alertname="RondoClusterTimeOff"}', value: 1}]}
  - name: RondoDuplicateNode
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="identity"}', values: '1x10 0x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDuplicateNode",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDuplicateNode",alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{alertname="RondoDuplicateNode"}', value: 1}]}
  - name: RondoClusterReverted
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="history"}', values: '1x10 0x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterReverted",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterReverted",alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{alertname="RondoClusterReverted"}', value: 1}]}
  - name: RondoClusterReplaced
    interval: 1m
    input_series:
      - {series: 'rondo_cluster_replaced{job="rondo",instance="n1"}', values: '0x10 1x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterReplaced",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoClusterReplaced",alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{alertname="RondoClusterReplaced"}', value: 1}]}
  - name: RondoSecondCluster
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="gossip"}', values: '1x10 0x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSecondCluster",alertstate="firing"})', eval_time: 13m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoSecondCluster",alertstate="firing"})', eval_time: 18m, exp_samples: [{labels: '{alertname="RondoSecondCluster"}', value: 1}]}
  - name: RondoMemoryFull
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n2",check="memory"}', values: '1x10 0x10 1x30'}
      - {series: 'rondo_memory_rejections_total{job="rondo",instance="n2",work="intake"}', values: '0x30 1x20'}
      - {series: 'rondo_memory_rejections_total{job="rondo",instance="n2",work="read"}', values: '0+1x50'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFull",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFull",alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="RondoMemoryFull"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFull",alertstate="firing"})', eval_time: 28m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFull",alertstate="firing"})', eval_time: 36m, exp_samples: [{labels: '{alertname="RondoMemoryFull"}', value: 1}]}
  - name: RondoMemoryFillsUp
    interval: 1m
    input_series:
      - {series: 'rondo_memory_full_in_seconds{job="rondo",instance="n2"}', values: '9000000x19 90000x19 9000000x40'}
      - {series: 'rondo_heap_live_bytes{job="rondo",instance="n2"}', values: '400x59 560x20'}
      - {series: 'rondo_memory_limit_bytes{job="rondo",instance="n2"}', values: '1000x80'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFillsUp",alertstate="firing"})', eval_time: 15m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFillsUp",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoMemoryFillsUp"}', value: 1}]}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFillsUp",alertstate="firing"})', eval_time: 55m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMemoryFillsUp",alertstate="firing"})', eval_time: 75m, exp_samples: [{labels: '{alertname="RondoMemoryFillsUp"}', value: 1}]}
  - name: RondoDiskFull
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n2",check="disk"}', values: '1x10 0x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskFull",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskFull",alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="RondoDiskFull"}', value: 1}]}
  # What is full already has an alert of its own.
  - name: RondoDiskFillsUp
    interval: 1m
    input_series:
      - {series: 'rondo_disk_free_bytes{job="rondo",instance="n2"}', values: '4000x19 2000x20 500x20'}
      - {series: 'rondo_disk_needed_bytes{job="rondo",instance="n2"}', values: '1000x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskFillsUp",alertstate="firing"})', eval_time: 55m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskFillsUp",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoDiskFillsUp"}', value: 1}]}
  - name: RondoDiskSlow
    interval: 1m
    input_series:
      - {series: 'rondo_disk_operation_seconds_sum{job="rondo",instance="n2",operation="write_canary"}', values: '0+0.6x20 12+18x30'}
      - {series: 'rondo_disk_operation_seconds_count{job="rondo",instance="n2",operation="write_canary"}', values: '0+60x50'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskSlow",alertstate="firing"})', eval_time: 20m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoDiskSlow",alertstate="firing"})', eval_time: 45m, exp_samples: [{labels: '{alertname="RondoDiskSlow"}', value: 1}]}
  # A node that is stopped refuses calls for some seconds; probes that are told no are no failed calls.
  - name: RondoCallsFail
    interval: 1m
    input_series:
      - {series: 'rondo_http_requests_total{job="rondo",instance="n1",route="/v1/conversations",class="2xx"}', values: '0+600x60'}
      - {series: 'rondo_http_requests_total{job="rondo",instance="n1",route="/v1/conversations",class="5xx"}', values: '0x9 60x20 60+600x30'}
      - {series: 'rondo_http_requests_total{job="rondo",instance="n1",route="/readyz",class="5xx"}', values: '0+600x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCallsFail",alertstate="firing"})', eval_time: 12m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCallsFail",alertstate="firing"})', eval_time: 50m, exp_samples: [{labels: '{alertname="RondoCallsFail"}', value: 1}]}
  - name: RondoCallsSlow
    interval: 1m
    input_series:
      - {series: 'rondo_http_request_duration_seconds_bucket{job="rondo",instance="n1",method="POST",le="1"}', values: '0+60x20 1200+0x30'}
      - {series: 'rondo_http_request_duration_seconds_bucket{job="rondo",instance="n1",method="POST",le="2.5"}', values: '0+60x50'}
      - {series: 'rondo_http_request_duration_seconds_bucket{job="rondo",instance="n1",method="POST",le="+Inf"}', values: '0+60x50'}
      - {series: 'rondo_http_request_duration_seconds_count{job="rondo",instance="n1",method="POST"}', values: '0+60x50'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCallsSlow",alertstate="firing"})', eval_time: 20m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCallsSlow",alertstate="firing"})', eval_time: 45m, exp_samples: [{labels: '{alertname="RondoCallsSlow"}', value: 1}]}
  - name: RondoWorkWaits
    interval: 1m
    input_series:
      - {series: 'rondo_longest_attended_wait_seconds{job="rondo",instance="n1"}', values: '0+60x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWorkWaits",alertstate="firing"})', eval_time: 29m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWorkWaits",alertstate="firing"})', eval_time: 45m, exp_samples: [{labels: '{alertname="RondoWorkWaits"}', value: 1}]}
  - name: RondoWebhooksFail
    interval: 1m
    input_series:
      - {series: 'rondo_webhook_failures_total{job="rondo",instance="n1",reason="status"}', values: '0+1x30 30+10x40'}
      - {series: 'rondo_webhook_calls_total{job="rondo",instance="n1"}', values: '0+10x70'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWebhooksFail",alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWebhooksFail",alertstate="firing"})', eval_time: 65m, exp_samples: [{labels: '{alertname="RondoWebhooksFail"}', value: 1}]}
  - name: RondoConnectorRefusesAll
    interval: 1m
    input_series:
      - {series: 'rondo_connector_deliveries_total{job="rondo",instance="n1",connector="wa",kind="whatsapp",result="taken"}', values: '0+2x30 60x60'}
      - {series: 'rondo_connector_deliveries_total{job="rondo",instance="n2",connector="wa",kind="whatsapp",result="wrong_signature"}', values: '0+1x90'}
      - {series: 'rondo_connector_deliveries_total{job="rondo",instance="n2",connector="sms",kind="twilio",result="busy"}', values: '0+1x90'}
      - {series: 'rondo_connector_deliveries_total{job="rondo",instance="n2",connector="web",kind="form",result="spam"}', values: '0+1x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoConnectorRefusesAll",alertstate="firing"})', eval_time: 40m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoConnectorRefusesAll",alertstate="firing"})', eval_time: 70m, exp_samples: [{labels: '{alertname="RondoConnectorRefusesAll"}', value: 1}]}
  - name: RondoMailboxUnreadable
    interval: 1m
    input_series:
      - {series: 'rondo_mailbox_failing{job="rondo",instance="n1",connector="imap"}', values: '0x10 1x5 0x15 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMailboxUnreadable",alertstate="firing"})', eval_time: 16m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoMailboxUnreadable",alertstate="firing"})', eval_time: 55m, exp_samples: [{labels: '{alertname="RondoMailboxUnreadable"}', value: 1}]}
  - name: RondoWebhookBehind
    interval: 1m
    input_series:
      - {series: 'rondo_webhook_oldest_event_seconds{job="rondo",instance="n1"}', values: '0x10 0+60x90'}
      - {series: 'rondo_webhook_oldest_event_seconds{job="rondo",instance="n2"}', values: '0x100'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWebhookBehind",alertstate="firing"})', eval_time: 65m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoWebhookBehind",alertstate="firing"})', eval_time: 85m, exp_samples: [{labels: '{alertname="RondoWebhookBehind"}', value: 1}]}
  - name: RondoWebhookDeadLetters
    interval: 1m
    input_series:
      - {series: 'rondo_webhook_dead_letters{job="rondo",instance="n1",webhook="crm"}', values: '0x10 1x10 0x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookDeadLetters",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookDeadLetters",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="RondoWebhookDeadLetters"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookDeadLetters",alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: RondoWebhookMissedEvents
    interval: 1m
    input_series:
      - {series: 'rondo_webhook_events_missed_total{job="rondo",instance="n1",webhook="crm"}', values: '4x5 0 4x70 7x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookMissedEvents",alertstate="firing"})
        eval_time: 66m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookMissedEvents",alertstate="firing"})
        eval_time: 85m
        exp_samples: [{labels: '{alertname="RondoWebhookMissedEvents"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookMissedEvents",alertstate="firing"})
        eval_time: 150m
        exp_samples: []
  - name: RondoWebhookStepsAbandoned
    interval: 1m
    input_series:
      - {series: 'rondo_webhook_steps_abandoned_total{job="rondo",instance="n1"}', values: '0x10 1x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookStepsAbandoned",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookStepsAbandoned",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="RondoWebhookStepsAbandoned"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname="RondoWebhookStepsAbandoned",alertstate="firing"})
        eval_time: 80m
        exp_samples: []
  - name: RondoConnectorFailedItems
    interval: 1m
    input_series:
      - {series: 'rondo_connector_failed_items{job="rondo",instance="n1",connector="wa"}', values: '1x10 0x10 1x20 0x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RondoConnectorFailedItems",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="RondoConnectorFailedItems",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="RondoConnectorFailedItems"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname="RondoConnectorFailedItems",alertstate="firing"})
        eval_time: 50m
        exp_samples: []
  - name: RondoLogOutputBlocked
    interval: 1m
    input_series:
      - {series: 'rondo_log_dropped_lines_total{job="rondo",instance="n1"}', values: '0x10 3x10'}
      - {series: 'rondo_log_blocked_seconds{job="rondo",instance="n2"}', values: '0x9 30+60x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLogOutputBlocked",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLogOutputBlocked",alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="RondoLogOutputBlocked"}', value: 2}]}
  - name: RondoAuditLinesLost
    interval: 1m
    input_series:
      - {series: 'rondo_audit_lost_lines_total{job="rondo",instance="n1",reason="disk"}', values: '0x10 3x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoAuditLinesLost",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoAuditLinesLost",alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="RondoAuditLinesLost"}', value: 1}]}
  - name: RondoCertificateExpiresNow
    interval: 1m
    input_series:
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n1",port="http"}', values: '864000x10 86400x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCertificateExpiresNow",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCertificateExpiresNow",alertstate="firing"})', eval_time: 25m, exp_samples: [{labels: '{alertname="RondoCertificateExpiresNow"}', value: 1}]}
  # The last two days have an alert of their own.
  - name: RondoCertificateExpires
    interval: 1m
    input_series:
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n1",port="http"}', values: '864000x20 86400x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCertificateExpires",alertstate="firing"})', eval_time: 35m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCertificateExpires",alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="RondoCertificateExpires"}', value: 1}]}
  # Certificates that last a day, with 8, 5 and 2 hours left, and a fresh one whose CA has 10 days left.
  - name: RondoCertificateExpires
    interval: 1m
    input_series:
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n1",port="http"}', values: '28800x20'}
      - {series: 'rondo_tls_chain_expiry_timestamp_seconds{job="rondo",instance="n1",port="http",position="0"}', values: '28800x20'}
      - {series: 'rondo_tls_chain_lifetime_seconds{job="rondo",instance="n1",port="http",position="0"}', values: '86400x20'}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n2",port="http"}', values: '18000x20'}
      - {series: 'rondo_tls_chain_expiry_timestamp_seconds{job="rondo",instance="n2",port="http",position="0"}', values: '18000x20'}
      - {series: 'rondo_tls_chain_lifetime_seconds{job="rondo",instance="n2",port="http",position="0"}', values: '86400x20'}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n3",port="http"}', values: '7200x20'}
      - {series: 'rondo_tls_chain_expiry_timestamp_seconds{job="rondo",instance="n3",port="http",position="0"}', values: '7200x20'}
      - {series: 'rondo_tls_chain_lifetime_seconds{job="rondo",instance="n3",port="http",position="0"}', values: '86400x20'}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{job="rondo",instance="n4",port="http"}', values: '86400x20'}
      - {series: 'rondo_tls_chain_expiry_timestamp_seconds{job="rondo",instance="n4",port="http",position="0"}', values: '86400x20'}
      - {series: 'rondo_tls_chain_lifetime_seconds{job="rondo",instance="n4",port="http",position="0"}', values: '86400x20'}
      - {series: 'rondo_tls_chain_expiry_timestamp_seconds{job="rondo",instance="n4",port="http",position="1"}', values: '864000x20'}
      - {series: 'rondo_tls_chain_lifetime_seconds{job="rondo",instance="n4",port="http",position="1"}', values: '31536000x20'}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertname=~"RondoCertificate.*",alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RondoCertificateExpires",instance="n2"}', value: 1}
          - {labels: '{alertname="RondoCertificateExpiresNow",instance="n3"}', value: 1}
          - {labels: '{alertname="RondoCertificateExpires",instance="n4"}', value: 1}
  - name: RondoKeysNearLimit
    interval: 1m
    input_series:
      - {series: 'rondo_keys{job="rondo",instance="n1"}', values: '70x10 90x30'}
      - {series: 'rondo_keys_limit{job="rondo",instance="n1"}', values: '100x40'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoKeysNearLimit",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoKeysNearLimit",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoKeysNearLimit"}', value: 1}]}
  - name: RondoLimitApproaching
    interval: 1m
    input_series:
      - {series: 'rondo_limit_reached_in_seconds{job="rondo",instance="n1",limit="idempotency_keys"}', values: '_x10 18000x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLimitApproaching",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoLimitApproaching",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{alertname="RondoLimitApproaching"}', value: 1}]}
  - name: RondoStatesDiffer
    interval: 1m
    input_series:
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="checkpoint"}', values: '1x10 0x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoStatesDiffer",alertstate="firing"})', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoStatesDiffer",alertstate="firing"})', eval_time: 35m, exp_samples: [{labels: '{alertname="RondoStatesDiffer"}', value: 1}]}
  # After a quiet night the first comparison takes a minute.
  - name: RondoStatesNotCompared
    interval: 1m
    input_series:
      - {series: 'rondo_states_compared_age_seconds{job="rondo",instance="n1"}', values: '0x4 30000 0x9 30000x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoStatesNotCompared",alertstate="firing"})', eval_time: 6m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoStatesNotCompared",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{alertname="RondoStatesNotCompared"}', value: 1}]}
  - name: RondoOldConversationsStay
    interval: 1m
    input_series:
      - {series: 'rondo_retention_blocked{job="rondo",instance="n1"}', values: '0x10 1x30 0x10 1x100'}
      - {series: 'rondo_retention_blocked{job="rondo",instance="n2"}', values: '0x150'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoOldConversationsStay",alertstate="firing"})', eval_time: 45m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoOldConversationsStay",alertstate="firing"})', eval_time: 130m, exp_samples: [{labels: '{alertname="RondoOldConversationsStay"}', value: 1}]}
  - name: RondoCriticalProblem
    interval: 1m
    input_series:
      - {series: 'rondo_problems{job="rondo",instance="n1",code="cluster_unhealthy",severity="critical"}', values: '0x10 1x15 0x50'}
      - {series: 'rondo_problems{job="rondo",instance="n1",code="unstaffed",severity="critical"}', values: '1x70'}
      - {series: 'rondo_problems{job="rondo",instance="n1",code="long_wait",severity="warning"}', values: '1x70'}
      - {series: 'rondo_problems{job="rondo",instance="n1",code="admins_unreachable",severity="critical"}', values: '0x30 1x40'}
      - {series: 'rondo_problems{job="rondo",instance="n2",code="admins_unreachable",severity="critical"}', values: '0x30 1x40'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCriticalProblem",alertstate="firing"})', eval_time: 26m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoCriticalProblem",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{alertname="RondoCriticalProblem"}', value: 1}]}
  - name: RondoOutgoingPaused
    interval: 1m
    input_series:
      - {series: 'rondo_outgoing_paused{job="rondo",instance="n1"}', values: '0x10 1x30 0x10 1x100'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoOutgoingPaused",alertstate="firing"})', eval_time: 45m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertname="RondoOutgoingPaused",alertstate="firing"})', eval_time: 130m, exp_samples: [{labels: '{alertname="RondoOutgoingPaused"}', value: 1}]}

  # All three nodes are upgraded one after the other, three minutes each: nothing fires, then
  # or later.
  - name: a rolling upgrade
    interval: 1m
    input_series:
      - {series: 'up{job="rondo",instance="n1"}', values: '1x4 0x2 1x40'}
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="contact"}', values: '1x4 stale _x2 1x40'}
      - {series: 'rondo_check_ok{job="rondo",instance="n1",check="replay"}', values: '1x4 stale _x2 0x2 1x40'}
      - {series: 'rondo_leader_changes_total{job="rondo",instance="n1"}', values: '1x4 stale _x2 1x4 2x4 3x30'}
      - {series: 'rondo_build_info{job="rondo",instance="n1",version="v1"}', values: '1x4 stale'}
      - {series: 'rondo_build_info{job="rondo",instance="n1",version="v2"}', values: '_x4 _x3 1x40'}
      - {series: 'up{job="rondo",instance="n2"}', values: '1x9 0x2 1x35'}
      - {series: 'rondo_check_ok{job="rondo",instance="n2",check="contact"}', values: '1x9 stale _x2 1x35'}
      - {series: 'rondo_check_ok{job="rondo",instance="n2",check="replay"}', values: '1x9 stale _x2 0x2 1x35'}
      - {series: 'rondo_leader_changes_total{job="rondo",instance="n2"}', values: '1x4 2x4 stale _x2 1x4 2x30'}
      - {series: 'rondo_build_info{job="rondo",instance="n2",version="v1"}', values: '1x9 stale'}
      - {series: 'rondo_build_info{job="rondo",instance="n2",version="v2"}', values: '_x9 _x3 1x35'}
      - {series: 'up{job="rondo",instance="n3"}', values: '1x14 0x2 1x30'}
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="contact"}', values: '1x14 stale _x2 1x30'}
      - {series: 'rondo_check_ok{job="rondo",instance="n3",check="replay"}', values: '1x14 stale _x2 0x2 1x30'}
      - {series: 'rondo_leader_changes_total{job="rondo",instance="n3"}', values: '1x4 2x4 3x4 stale _x2 1x30'}
      - {series: 'rondo_build_info{job="rondo",instance="n3",version="v1"}', values: '1x14 stale'}
      - {series: 'rondo_build_info{job="rondo",instance="n3",version="v2"}', values: '_x14 _x3 1x30'}
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n1"}', values: '1x4 stale'}
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n2"}', values: '_x5 0x3 1 stale'}
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n3"}', values: '_x10 0x3 1 stale'}
      - {series: 'rondo_nodes_may_fail{job="rondo",instance="n1b"}', values: '_x15 0x3 1x30'}
      - {series: 'rondo_voters{job="rondo",instance="n1"}', values: '3x45'}
      - {series: 'rondo_voters{job="rondo",instance="n2"}', values: '3x45'}
      - {series: 'rondo_voters{job="rondo",instance="n3"}', values: '3x45'}
      - {series: 'rondo_upgrade_unfinished{job="rondo",instance="n1"}', values: '0x4 stale _x2 1x40'}
      - {series: 'rondo_http_requests_total{job="rondo",instance="n2",route="/v1/conversations",class="2xx"}', values: '0+600x45'}
      - {series: 'rondo_http_requests_total{job="rondo",instance="n2",route="/v1/conversations",class="5xx"}', values: '0x4 20x5 40x5 60x30'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 6m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 8m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 12m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 17m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 20m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 40m, exp_samples: []}
