# Prometheus rules. Each has a test in test/api/alerts_test.yaml and an entry in docs/operations/runbook.md.
# A standby has shikiri_ready 0 and no cluster gauges. Rules for the leader exclude its other metrics.
groups:
- name: shikiri
  rules:
  # While bypass is on, the chart's PrometheusRule has vector(1) here, and needs no kube-state-metrics.
  - alert: ShikiriBypassed
    expr: count(kube_deployment_annotations{namespace="shikiri-system", annotation_shikiri_dev_bypass="true"})
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: shikiri is bypassed
      description: GPU pods start without quota or isolation checks.
  - alert: ShikiriNotReady
    expr: absent(shikiri_ready == 1) unless on () ALERTS{alertname="ShikiriBypassed"}
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: shikirid is not ready or cannot be scraped
      description: New GPU pods stay Pending while shikirid is down.
  - alert: ShikiriNoLeader
    expr: max(shikiri_leader) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: No shikirid replica is the leader
      description: New GPU pods stay Pending until a replica acquires the Lease.
  - alert: ShikiriNeverCalled
    expr: >-
      shikiri_extender_last_call_timestamp_seconds{verb="filter"} == 0
      and ignoring (verb)
      (shikiri_pods_pending_with_free_gpus > 0 or increase(shikiri_pods_adopted_total[1h]) > 0)
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: No scheduler has called shikirid
      description: GPU pods are Pending or were bound without shikiri.
  - alert: ShikiriWatchStale
    expr: >-
      (shikiri_watch_age_seconds > 90 or shikiri_watch_failing == 1)
      unless on (job, instance) shikiri_leader == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A watch of the API server is stale
      description: shikirid gets no updates for {{ $labels.resource }}.
  - alert: ShikiriAPIServerSlow
    expr: avg_over_time(shikiri_api_delay_seconds[5m]) > 2 unless on (job, instance) shikiri_leader == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The API server is slow
      description: Requests of shikirid take seconds, so it binds fewer pods at a time.
  - alert: ShikiriLedgerUnwritable
    expr: >-
      (shikiri_ledger_writable == 0
      or ignoring (result) increase(shikiri_ledger_transactions_total{result="failed"}[5m]) > 0)
      unless on (job, instance) shikiri_leader == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: Ledger writes fail
      description: shikirid cannot bind GPU pods without its ledger.
  - alert: ShikiriStandbyNotReady
    expr: shikiri_ledger_writable == 0 and on (job, instance) shikiri_leader == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: A standby cannot use the database
      description: It cannot take over, and the leader may be unable to reconnect.
  - alert: ShikiriLedgerNearlyFull
    expr: shikiri_ledger_recommended_volume_bytes and shikiri_ledger_space_low == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The ledger's volume is too small
      description: Backups or GPU scheduling will stop for lack of space. Set storage.size to {{ $value | humanize1024 }}.
  - alert: ShikiriTrustConflict
    expr: shikiri_trust_conflicts > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Trust domains may share a GPU without isolation
      description: Several trust domains use {{ $value }} of the shared pools.
  - alert: ShikiriCertificateExpiring
    expr: (shikiri_certificate_expiry_timestamp_seconds unless on (job, instance) shikiri_leader == 0) - time() < 7 * 86400
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: A certificate expires soon
      description: The {{ $labels.listener }} certificate has not been renewed.
  - alert: ShikiriBudgetNearlySpent
    expr: shikiri_budget_spent_percent >= 80
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A tenant's budget is nearly spent
      description: Tenant {{ $labels.tenant }} has spent {{ $value }}% of its {{ $labels.unit }} budget.
  - alert: ShikiriPodsPendingWithFreeGPUs
    expr: shikiri_pods_pending_with_free_gpus > 0
    for: 30m
    labels: {severity: info}
    annotations:
      summary: Pods are Pending although GPUs are free
      description: Enough GPUs are free for {{ $value }} of the Pending pods.
  - alert: ShikiriGuaranteedPodWaiting
    expr: max by (tenant) (shikiri_queue_wait_seconds{class="guaranteed"}) > 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A pod within its tenant's guarantee is still Pending
      description: A guaranteed pod of tenant {{ $labels.tenant }} has waited for over an hour.
  - alert: ShikiriReclaimBlocked
    expr: max by (tenant) (shikiri_reclaim_blocked_by_pdb) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: A PodDisruptionBudget keeps a tenant from its guarantee
      description: Reclaim cannot evict the pods that borrow the GPUs of tenant {{ $labels.tenant }}.
  - alert: ShikiriPodsFailToStart
    # The range bridges the moments in which a crashing init container runs.
    expr: max(max_over_time(shikiri_failing_starts[5m])) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Pods hold GPUs but fail to start
      description: Run shikirictl doctor for their names.
  - alert: ShikiriNodeFault
    expr: max by (node) (shikiri_node_fault) > 0
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: A fault keeps a node closed to GPU pods
      description: Run shikirictl doctor for the cause on {{ $labels.node }}, and the next step.
  - alert: ShikiriGPUUnhealthy
    expr: max by (node) (shikiri_gpu_unhealthy) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: A node has an unhealthy GPU
      description: Run shikirictl describe node {{ $labels.node }} for the evidence.
  - alert: ShikiriGPUMissing
    expr: max by (node) (shikiri_gpus_missing) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A node has lost a GPU
      description: dcgm-exporter does not list {{ $value }} of the GPUs of {{ $labels.node }}.
  - alert: ShikiriGPUSharedAcrossDomains
    expr: max by (node, device) (shikiri_gpu_shared_across_domains) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: Two trust domains share a GPU
      description: Pods of different trust domains hold {{ $labels.device }} on {{ $labels.node }}.
  - alert: ShikiriGPUActiveWithoutPod
    expr: max by (node, device) (shikiri_gpu_active_without_pod) > 0
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: A GPU is active, but no pod holds it
      description: An unknown process uses {{ $labels.device }} on {{ $labels.node }}.
  - alert: ShikiriCordonLimitReached
    expr: shikiri_gpu_cordons_withheld > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: Too many nodes are unhealthy to cordon them all
      description: GPU pods can still start on {{ $value }} of the unhealthy nodes.
  - alert: ShikiriExporterDown
    expr: shikiri_dcgm_exporters{state="down"} > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: shikirid cannot scrape dcgm-exporter
      description: GPU activity and faults are unknown on {{ $value }} of the nodes.
