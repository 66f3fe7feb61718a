/* Kept scenes of rollouts. They use the macros of busy_scenes.inc. */

/* A service of one-GPU pods arrives first, and gets a new template after a minute. */
#define SERVICE(n, priority_, surge, unavailable) \
  1, .replicas=(n), .amount=1, .priority=(priority_), .controller=DEPLOYMENT, .load_s=3, \
  .n_rollouts=1, .rollout_s=60, .max_surge=(surge), .max_unavailable=(unavailable)
#define JOBS(n) PODS(1, n, 1, 0, 10), .grace_s=1
#define ROLLOUT(number) .seed=9200000 + (number), .calm_s=900, .end_s=900
#define BORROWING .tenants={{1}, {1}}
#define LENDING .evicts=1, .tenants={{1, GUARANTEE(8, 0)}, {1}}

/* kube-scheduler sees the end of an old pod two seconds late. */
{ ROLLOUT(1), BORROWING, .scheduler_lag_ms=2000, .nodes={NODE, NODE},
  .workloads={{SERVICE(8, 200, 2, 2), .grace_s=12, .max_wait_s=20}, {JOBS(6), .is_spared=1}}},
/* If that takes longer, the new pod's turn lapses meanwhile. */
{ ROLLOUT(2), BORROWING, .scheduler_lag_ms=2900, .nodes={NODE},
  .workloads={{SERVICE(1, 200, 0, 1), .grace_s=12, .max_wait_s=20}, {JOBS(7), .is_spared=1}}},

/* The new pod comes before the old one's deletion. It neither preempts nor reclaims. */
{ ROLLOUT(3), BORROWING, .nodes={NODE},
  .workloads={{SERVICE(1, 200, 1, 1), .grace_s=12, .deletion_lag_ms=2900, .max_wait_s=20}, {JOBS(7), .is_spared=1}}},
{ ROLLOUT(4), LENDING, .nodes={NODE},
  .workloads={{SERVICE(1, 0, 1, 1), .grace_s=12, .deletion_lag_ms=2900, .max_wait_s=20}, {JOBS(7), .is_spared=1}}},

/* The old pods have a grace period of five minutes, and stop in 12 s. */
{ ROLLOUT(5), BORROWING, .nodes={NODE},
  .workloads={{SERVICE(3, 200, 1, 0), .grace_s=12, .unused_grace_s=288, .max_wait_s=20}, {JOBS(4), .is_spared=1}}},

/* A surge without room preempts within five seconds, or reclaims within fifteen. Its victim stops at once. */
{ ROLLOUT(6), BORROWING, .nodes={NODE},
  .workloads={{SERVICE(1, 200, 1, 0), .max_wait_s=5}, {PODS(1, 7, 1, 0, 10)}}},
{ ROLLOUT(7), LENDING, .nodes={NODE},
  .workloads={{SERVICE(1, 0, 1, 0), .max_wait_s=15}, {PODS(1, 7, 1, 0, 10)}}},

/* While a new pod waits before it reclaims, no borrower starts on the GPU that it needs. */
{ ROLLOUT(10), LENDING, .nodes={NODE},
  .workloads={{1, .replicas=1, .amount=2, .controller=DEPLOYMENT, .n_rollouts=1, .rollout_s=60, .max_surge=1, .max_wait_s=15},
              {PODS(1, 5, 1, 0, 10)}, {PODS(1, 1, 1, 0, 61), .is_spared=1}}},

/* Beside an old pod that hangs, it preempts after two minutes. */
{ ROLLOUT(8), BORROWING, .nodes={NODE},
  .workloads={{SERVICE(1, 200, 0, 1), .grace_s=600, .hangs=1, .max_wait_s=145}, {JOBS(7)}}},

/* A service's first pods have no old ones, and preempt at once. */
{ ROLLOUT(9), BORROWING, .nodes={NODE},
  .workloads={{1, .replicas=2, .amount=1, .priority=200, .controller=DEPLOYMENT, .arrival_s=30, .pause_s=10, .max_wait_s=2},
              {PODS(1, 8, 1, 0, 10)}}},
