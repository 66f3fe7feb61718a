# For `promtool test rules`.
rule_files: [../../deploy/chart/monitoring/alerts.yaml]
tests:
- interval: 1m
  input_series:
  - {series: 'kube_deployment_annotations{namespace="shikiri-system", annotation_shikiri_dev_bypass="true"}', values: '1x9 stale'}
  alert_rule_test:
  - alertname: ShikiriBypassed
    eval_time: 1m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: shikiri is bypassed
        description: GPU pods start without quota or isolation checks.
  - {alertname: ShikiriNotReady, eval_time: 9m, exp_alerts: []}
  - {alertname: ShikiriBypassed, eval_time: 10m, exp_alerts: []}

- interval: 1m
  input_series:
  - {series: 'shikiri_ready', values: '1x9 0x9 1x9 stale'}
  alert_rule_test:
  - {alertname: ShikiriNotReady, eval_time: 14m, exp_alerts: []}
  - alertname: ShikiriNotReady
    eval_time: 15m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: shikirid is not ready or cannot be scraped
        description: New GPU pods stay Pending while shikirid is down.
  - {alertname: ShikiriNotReady, eval_time: 20m, exp_alerts: []}
  - alertname: ShikiriNotReady
    eval_time: 35m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: shikirid is not ready or cannot be scraped
        description: New GPU pods stay Pending while shikirid is down.

- interval: 1m
  input_series:
  - {series: 'shikiri_extender_last_call_timestamp_seconds{instance="idle", verb="filter"}', values: '0x20'}
  - {series: 'shikiri_pods_pending_with_free_gpus{instance="idle"}', values: '0x20'}
  - {series: 'shikiri_extender_last_call_timestamp_seconds{instance="called", verb="filter"}', values: '1x20'}
  - {series: 'shikiri_pods_pending_with_free_gpus{instance="called"}', values: '1x20'}
  - {series: 'shikiri_extender_last_call_timestamp_seconds{instance="pending", verb="filter"}', values: '0x20'}
  - {series: 'shikiri_pods_pending_with_free_gpus{instance="pending"}', values: '1x20'}
  - {series: 'shikiri_extender_last_call_timestamp_seconds{instance="bypassed", verb="filter"}', values: '0x20'}
  - {series: 'shikiri_pods_adopted_total{instance="bypassed"}', values: '0 1x19'}
  alert_rule_test:
  - {alertname: ShikiriNeverCalled, eval_time: 14m, exp_alerts: []}
  - alertname: ShikiriNeverCalled
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: warning, instance: pending, verb: filter}
      exp_annotations:
        summary: No scheduler has called shikirid
        description: GPU pods are Pending or were bound without shikiri.
    - exp_labels: {severity: warning, instance: bypassed, verb: filter}
      exp_annotations:
        summary: No scheduler has called shikirid
        description: GPU pods are Pending or were bound without shikiri.

- interval: 1m
  input_series:
  - {series: 'shikiri_api_delay_seconds{instance="slow"}', values: '4x10'}
  - {series: 'shikiri_api_delay_seconds{instance="once"}', values: '0 0 0 6 0x7'}
  alert_rule_test:
  - {alertname: ShikiriAPIServerSlow, eval_time: 4m, exp_alerts: []}
  - alertname: ShikiriAPIServerSlow
    eval_time: 8m
    exp_alerts:
    - exp_labels: {severity: warning, instance: slow}
      exp_annotations:
        summary: The API server is slow
        description: Requests of shikirid take seconds, so it binds fewer pods at a time.

- interval: 1m
  input_series:
  - {series: 'shikiri_watch_age_seconds{resource="nodes"}', values: '45x10'}
  - {series: 'shikiri_watch_failing{resource="nodes"}', values: '0x10'}
  - {series: 'shikiri_watch_age_seconds{resource="pods"}', values: '0+60x10'}
  - {series: 'shikiri_watch_failing{resource="resourceslices"}', values: '1x10'}
  alert_rule_test:
  - {alertname: ShikiriWatchStale, eval_time: 4m, exp_alerts: []}
  - alertname: ShikiriWatchStale
    eval_time: 7m
    exp_alerts:
    - exp_labels: {severity: warning, resource: pods}
      exp_annotations:
        summary: A watch of the API server is stale
        description: shikirid gets no updates for pods.
    - exp_labels: {severity: warning, resource: resourceslices}
      exp_annotations:
        summary: A watch of the API server is stale
        description: shikirid gets no updates for resourceslices.

- interval: 1m
  input_series:
  - {series: 'shikiri_ledger_transactions_total{result="committed"}', values: '0+9x20'}
  - {series: 'shikiri_ledger_transactions_total{result="failed"}', values: '0x5 1x14'}
  - {series: 'shikiri_ledger_writable', values: '1x16 0x4'}
  alert_rule_test:
  - {alertname: ShikiriLedgerUnwritable, eval_time: 5m, exp_alerts: []}
  - alertname: ShikiriLedgerUnwritable
    eval_time: 7m
    exp_alerts:
    - exp_labels: {severity: critical, result: failed}
      exp_annotations:
        summary: Ledger writes fail
        description: shikirid cannot bind GPU pods without its ledger.
  - {alertname: ShikiriLedgerUnwritable, eval_time: 15m, exp_alerts: []}
  - alertname: ShikiriLedgerUnwritable
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: Ledger writes fail
        description: shikirid cannot bind GPU pods without its ledger.

- interval: 1m
  input_series:
  - {series: 'shikiri_ledger_recommended_volume_bytes', values: '17179869184x25'}
  - {series: 'shikiri_ledger_space_low', values: '0x4 1x20'}
  alert_rule_test:
  - {alertname: ShikiriLedgerNearlyFull, eval_time: 19m, exp_alerts: []}
  - alertname: ShikiriLedgerNearlyFull
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: The ledger's volume is too small
        description: Backups or GPU scheduling will stop for lack of space. Set storage.size to 16Gi.

- interval: 1m
  input_series:
  - {series: 'shikiri_trust_conflicts', values: '0x4 2x10'}
  alert_rule_test:
  - {alertname: ShikiriTrustConflict, eval_time: 9m, exp_alerts: []}
  - alertname: ShikiriTrustConflict
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: Trust domains may share a GPU without isolation
        description: Several trust domains use 2 of the shared pools.

- interval: 1m
  input_series:
  - {series: 'shikiri_certificate_expiry_timestamp_seconds{listener="admin"}', values: '691200x20'}
  - {series: 'shikiri_certificate_expiry_timestamp_seconds{listener="extender"}', values: '518400x20'}
  alert_rule_test:
  - {alertname: ShikiriCertificateExpiring, eval_time: 14m, exp_alerts: []}
  - alertname: ShikiriCertificateExpiring
    eval_time: 15m
    exp_alerts:
    - exp_labels: {severity: warning, listener: extender}
      exp_annotations:
        summary: A certificate expires soon
        description: The extender certificate has not been renewed.

- interval: 1m
  input_series:
  - {series: 'shikiri_budget_spent_percent{tenant="vision", unit="cost"}', values: '79x4 80x10'}
  alert_rule_test:
  - {alertname: ShikiriBudgetNearlySpent, eval_time: 9m, exp_alerts: []}
  - alertname: ShikiriBudgetNearlySpent
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, tenant: vision, unit: cost}
      exp_annotations:
        summary: A tenant's budget is nearly spent
        description: Tenant vision has spent 80% of its cost budget.

- interval: 1m
  input_series:
  - {series: 'shikiri_pods_pending_with_free_gpus', values: '3x20 0 3x40'}
  alert_rule_test:
  - {alertname: ShikiriPodsPendingWithFreeGPUs, eval_time: 40m, exp_alerts: []}
  - alertname: ShikiriPodsPendingWithFreeGPUs
    eval_time: 52m
    exp_alerts:
    - exp_labels: {severity: info}
      exp_annotations:
        summary: Pods are Pending although GPUs are free
        description: Enough GPUs are free for 3 of the Pending pods.

- interval: 1m
  input_series:
  - {series: 'shikiri_gpu_unhealthy{node="gpu-01", cordoned="true"}', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriGPUUnhealthy, eval_time: 20m, exp_alerts: []}
  - alertname: ShikiriGPUUnhealthy
    eval_time: 21m
    exp_alerts:
    - exp_labels: {severity: warning, node: gpu-01}
      exp_annotations:
        summary: A node has an unhealthy GPU
        description: Run shikirictl describe node gpu-01 for the evidence.

# A node's time goes on when its fault changes.
- interval: 1m
  input_series:
  - {series: 'shikiri_node_fault{node="gpu-01", reason="MigManagerStalled"}', values: '1x9 stale'}
  - {series: 'shikiri_node_fault{node="gpu-01", reason="MigFailed"}', values: '_x10 1x30 stale'}
  alert_rule_test:
  - {alertname: ShikiriNodeFault, eval_time: 29m, exp_alerts: []}
  - alertname: ShikiriNodeFault
    eval_time: 30m
    exp_alerts:
    - exp_labels: {severity: warning, node: gpu-01}
      exp_annotations:
        summary: A fault keeps a node closed to GPU pods
        description: Run shikirictl doctor for the cause on gpu-01, and the next step.
  - {alertname: ShikiriNodeFault, eval_time: 42m, exp_alerts: []}

# Two nodes start one after the other, and a third is cordoned.
- interval: 1m
  input_series:
  - {series: 'shikiri_node_fault{node="gpu-01", reason="DevicesGone"}', values: '1x20 stale'}
  - {series: 'shikiri_node_fault{node="gpu-02", reason="DevicesGone"}', values: '_x20 1x20 stale'}
  - {series: 'shikiri_nodes{state="fenced"}', values: '1x90'}
  alert_rule_test:
  - {alertname: ShikiriNodeFault, eval_time: 39m, exp_alerts: []}
  - {alertname: ShikiriNodeFault, eval_time: 90m, exp_alerts: []}

- interval: 1m
  input_series:
  - {series: 'shikiri_gpus_missing{node="gpu-01"}', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriGPUMissing, eval_time: 24m, exp_alerts: []}
  - alertname: ShikiriGPUMissing
    eval_time: 25m
    exp_alerts:
    - exp_labels: {severity: warning, node: gpu-01}
      exp_annotations:
        summary: A node has lost a GPU
        description: dcgm-exporter does not list 1 of the GPUs of gpu-01.

- interval: 1m
  input_series:
  - {series: 'shikiri_gpu_shared_across_domains{node="gpu-01", device="GPU-0"}', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriGPUSharedAcrossDomains, eval_time: 20m, exp_alerts: []}
  - alertname: ShikiriGPUSharedAcrossDomains
    eval_time: 21m
    exp_alerts:
    - exp_labels: {severity: critical, node: gpu-01, device: GPU-0}
      exp_annotations:
        summary: Two trust domains share a GPU
        description: Pods of different trust domains hold GPU-0 on gpu-01.

- interval: 1m
  input_series:
  - {series: 'shikiri_gpu_active_without_pod{node="gpu-01", device="GPU-0"}', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriGPUActiveWithoutPod, eval_time: 21m, exp_alerts: []}
  - alertname: ShikiriGPUActiveWithoutPod
    eval_time: 22m
    exp_alerts:
    - exp_labels: {severity: warning, node: gpu-01, device: GPU-0}
      exp_annotations:
        summary: A GPU is active, but no pod holds it
        description: An unknown process uses GPU-0 on gpu-01.

- interval: 1m
  input_series:
  - {series: 'shikiri_gpu_cordons_withheld', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriCordonLimitReached, eval_time: 21m, exp_alerts: []}
  - alertname: ShikiriCordonLimitReached
    eval_time: 22m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: Too many nodes are unhealthy to cordon them all
        description: GPU pods can still start on 1 of the unhealthy nodes.

- interval: 1m
  input_series:
  - {series: 'shikiri_dcgm_exporters{state="down"}', values: '0x19 1x20'}
  alert_rule_test:
  - {alertname: ShikiriExporterDown, eval_time: 34m, exp_alerts: []}
  - alertname: ShikiriExporterDown
    eval_time: 35m
    exp_alerts:
    - exp_labels: {severity: warning, state: down}
      exp_annotations:
        summary: shikirid cannot scrape dcgm-exporter
        description: GPU activity and faults are unknown on 1 of the nodes.

# A failover at 5m, and only standbys from 10m.
- interval: 1m
  input_series:
  - {series: 'shikiri_leader{instance="a"}', values: '1x4 0x15'}
  - {series: 'shikiri_leader{instance="b"}', values: '0x5 1x3 0x10'}
  alert_rule_test:
  - {alertname: ShikiriNoLeader, eval_time: 5m, exp_alerts: []}
  - {alertname: ShikiriNoLeader, eval_time: 11m, exp_alerts: []}
  - alertname: ShikiriNoLeader
    eval_time: 12m
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: No shikirid replica is the leader
        description: New GPU pods stay Pending until a replica acquires the Lease.

# A standby fires only its own alert.
- interval: 1m
  input_series:
  - {series: 'shikiri_leader{instance="a"}', values: '1x20'}
  - {series: 'shikiri_ready{instance="a"}', values: '1x20'}
  - {series: 'shikiri_leader{instance="b"}', values: '0x20'}
  - {series: 'shikiri_ready{instance="b"}', values: '0x20'}
  - {series: 'shikiri_ledger_writable{instance="b"}', values: '0x20'}
  - {series: 'shikiri_leader{instance="c"}', values: '0x20'}
  - {series: 'shikiri_ledger_writable{instance="c"}', values: '1x20'}
  - {series: 'shikiri_ledger_transactions_total{instance="b", result="failed"}', values: '0+1x20'}
  - {series: 'shikiri_watch_age_seconds{instance="b", resource="pods"}', values: '100x20'}
  - {series: 'shikiri_certificate_expiry_timestamp_seconds{instance="b", listener="admin"}', values: '9000x20'}
  alert_rule_test:
  - {alertname: ShikiriNoLeader, eval_time: 20m, exp_alerts: []}
  - {alertname: ShikiriStandbyNotReady, eval_time: 9m, exp_alerts: []}
  - alertname: ShikiriStandbyNotReady
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, instance: b}
      exp_annotations:
        summary: A standby cannot use the database
        description: It cannot take over, and the leader may be unable to reconnect.
  promql_expr_test:
  - {expr: 'ALERTS{alertname!="ShikiriStandbyNotReady"}', eval_time: 20m, exp_samples: []}

- interval: 1m
  input_series:
  - {series: 'shikiri_queue_wait_seconds{tenant="vision", class="guaranteed"}', values: '0+60x70 0x10'}
  - {series: 'shikiri_queue_wait_seconds{tenant="nlp", class="borrowed"}', values: '0+60x80'}
  alert_rule_test:
  - {alertname: ShikiriGuaranteedPodWaiting, eval_time: 65m, exp_alerts: []}
  - alertname: ShikiriGuaranteedPodWaiting
    eval_time: 67m
    exp_alerts:
    - exp_labels: {severity: warning, tenant: vision}
      exp_annotations:
        summary: A pod within its tenant's guarantee is still Pending
        description: A guaranteed pod of tenant vision has waited for over an hour.
  - {alertname: ShikiriGuaranteedPodWaiting, eval_time: 72m, exp_alerts: []}

- interval: 1m
  input_series:
  - {series: 'shikiri_reclaim_blocked_by_pdb{tenant="vision"}', values: '1x15 stale'}
  - {series: 'shikiri_reclaim_blocked_by_pdb{tenant="nlp"}', values: '1x5 stale'}
  alert_rule_test:
  - {alertname: ShikiriReclaimBlocked, eval_time: 9m, exp_alerts: []}
  - alertname: ShikiriReclaimBlocked
    eval_time: 11m
    exp_alerts:
    - exp_labels: {severity: warning, tenant: vision}
      exp_annotations:
        summary: A PodDisruptionBudget keeps a tenant from its guarantee
        description: Reclaim cannot evict the pods that borrow the GPUs of tenant vision.
  - {alertname: ShikiriReclaimBlocked, eval_time: 17m, exp_alerts: []}

- interval: 1m
  input_series:
  - {series: 'shikiri_failing_starts', values: '1x7 0 1x11 0x10'}
  alert_rule_test:
  - {alertname: ShikiriPodsFailToStart, eval_time: 14m, exp_alerts: []}
  - alertname: ShikiriPodsFailToStart
    eval_time: 16m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: Pods hold GPUs but fail to start
        description: Run shikirictl doctor for their names.
  - {alertname: ShikiriPodsFailToStart, eval_time: 26m, exp_alerts: []}
