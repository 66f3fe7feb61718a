/* Kept scenes that the audit judges. Each fails without one rule of eviction. */

#define BUSY(number) .seed=9100000 + (number), .calm_s=200, .end_s=200
#define NODE {1, .gpus=8}
#define POOL {1, .gpus=1, .hardware=L40S_SHARED}
#define GUARANTEE(n, kept) .limits[0]={1, .unit=UNIT_GPU, .has_guarantee=1, .guaranteed=(n), .unlent=(kept)}
#define CEILING(n) .limits[1]={1, .is_capped=1, .headroom=(n)}
/* So many pods of so many GPUs, which come back when they are evicted. */
#define PODS(tenant_, n, gpus, priority_, at_s) \
  1, .tenant=(tenant_), .replicas=(n), .amount=(gpus), .priority=(priority_), .arrival_s=(at_s), .controller=JOB

/* Three pods of three priorities do not evict each other in a circle. */
{ BUSY(1), .evicts=1, .nodes={NODE}, .tenants={{1, GUARANTEE(7, 0)}, {1}},
  .workloads={{PODS(0, 1, 6, 100, 0)}, {PODS(1, 1, 2, 200, 5), .grace_s=3},
              {PODS(0, 1, 2, 100, 20), .grace_s=3}, {PODS(0, 1, 1, 0, 20), .grace_s=3}},
},

/* A pod that arrives during another pod's eviction takes a free GPU, */
{ BUSY(2), .evicts=1, .nodes={NODE, NODE, NODE}, .tenants={{1}, {1, GUARANTEE(4, 0)}, {1, GUARANTEE(8, 0)}},
  .workloads={{PODS(0, 2, 8, 0, 0), .grace_s=30}, {PODS(1, 1, 4, 200, 5)}, {PODS(2, 1, 8, 0, 20)},
              {PODS(1, 1, 1, 200, 30), .max_wait_s=2}},
},

/* or else evicts only for itself. */
{ BUSY(3), .evicts=1, .nodes={NODE, NODE}, .tenants={{1}, {1, GUARANTEE(4, 0)}, {1, GUARANTEE(4, 0)}},
  .workloads={{PODS(1, 1, 4, 200, 0)}, {PODS(0, 1, 4, 0, 2), .grace_s=30}, {PODS(0, 8, 1, 0, 5), .grace_s=30},
              {PODS(2, 1, 4, 0, 20)}, {PODS(1, 1, 1, 200, 30), .max_wait_s=35}},
},

/* A terminating pod does not push another out of the guarantee. */
{ BUSY(4), .evicts=1, .nodes={NODE, {1, .gpus=4, .zone=1}}, .tenants={{1, GUARANTEE(8, 0)}, {1}},
  .workloads={{PODS(0, 1, 6, 100, 0)}, {PODS(0, 1, 4, 100, 2), .grace_s=30, .lifetime_s=20}, {PODS(0, 1, 2, 0, 4)},
              {PODS(1, 1, 2, 200, 30), .selector=IN_ZONE_A}},
},

/* Preemption waits for a pod that is leaving. */
{ BUSY(5), .evicts=1, .nodes={NODE, NODE}, .tenants={{1}, {1}},
  .workloads={{PODS(0, 1, 8, 0, 0), .grace_s=30}, {PODS(0, 1, 8, 100, 2), .grace_s=30, .lifetime_s=20},
              {PODS(1, 1, 1, 200, 30), .max_wait_s=30}},
},
