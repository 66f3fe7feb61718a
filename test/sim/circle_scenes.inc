/* Kept scenes that limit the evictions of an hour or more. The search starts from those whose Jobs have the indices 15 to 21. */

/* A team's large job counts on the room that reclaim is making for its small one. */
{ .seed=10511103, .evicts=1, .calm_s=120, .end_s=120, .runs_to_rest=1, .max_evictions=5,
  .nodes[0]={1, .gpus=8,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=4,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=1, .amount=5, .controller=JOB, .arrival_s=100, .grace_s=30, .priority=200, .replaces_late=1,},
  .workloads[16]={1, .tenant=0, .replicas=3, .amount=2, .controller=JOB, .arrival_s=5, .grace_s=3,},
  .workloads[17]={1, .tenant=0, .replicas=1, .amount=5, .controller=JOB, .arrival_s=18, .grace_s=3, .priority=100,},
  .workloads[18]={1, .tenant=0, .replicas=2, .amount=1, .controller=JOB, .arrival_s=35, .grace_s=3, .priority=50, .replaces_late=1,},
},

/* The same happens while reclaim makes room for a group. */
{ .seed=10511095, .evicts=1, .calm_s=120, .end_s=120, .runs_to_rest=1, .max_evictions=2,
  .nodes[0]={1, .gpus=8,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=4,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=1, .amount=6, .controller=JOB, .arrival_s=32, .grace_s=10, .priority=200,},
  .workloads[16]={1, .tenant=0, .replicas=2, .amount=5, .controller=JOB, .arrival_s=17, .grace_s=30, .replaces_late=1,},
  .workloads[17]={1, .tenant=0, .replicas=1, .amount=5, .controller=JOB, .arrival_s=25, .grace_s=3, .priority=100, .replaces_late=1,},
  .workloads[18]={1, .tenant=0, .replicas=2, .amount=1, .controller=JOB, .arrival_s=24, .grace_s=3, .grouping=BY_CONTROLLER, .replaces_late=1,},
  .workloads[19]={1, .tenant=0, .replicas=1, .amount=1, .controller=JOB, .arrival_s=14, .grace_s=30, .priority=200,},
  .workloads[20]={1, .tenant=0, .replicas=1, .amount=1, .controller=JOB, .arrival_s=15, .grace_s=10,},
},

/* A borrower starts beside its tenant's pod that has reclaimed, and so makes that pod borrowed. */
{ .seed=10510694, .evicts=1, .calm_s=400, .end_s=400, .runs_to_rest=1, .max_evictions=21,
  .nodes[0]={1, .gpus=8,},
  .nodes[1]={1, .gpus=4,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=7,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=1, .amount=8, .controller=JOB, .arrival_s=279, .grace_s=3, .priority=200,},
  .workloads[16]={1, .tenant=0, .replicas=2, .amount=2, .controller=JOB, .arrival_s=10, .grace_s=3, .priority=100, .replaces_late=1,},
  .workloads[17]={1, .tenant=0, .replicas=2, .amount=1, .controller=JOB, .arrival_s=34, .grace_s=30, .replaces_late=1,},
  .workloads[18]={1, .tenant=0, .replicas=1, .amount=2, .controller=JOB, .arrival_s=25, .grace_s=30, .replaces_late=1,},
  .workloads[20]={1, .tenant=0, .replicas=1, .amount=8, .controller=JOB, .arrival_s=151, .grace_s=3, .priority=100,},
  .workloads[21]={1, .tenant=0, .replicas=2, .amount=4, .controller=JOB, .arrival_s=301, .grace_s=3, .priority=100, .replaces_late=1,},
},

/* A group evicts its tenant's pod that has just reclaimed, and then borrows. */
{ .seed=10510483, .evicts=1, .calm_s=40, .end_s=40, .runs_to_rest=1, .max_evictions=25,
  .nodes[0]={1, .gpus=8,},
  .nodes[1]={1, .gpus=4,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=7,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=1, .amount=7, .controller=JOB, .arrival_s=36, .grace_s=3, .priority=100, .replaces_late=1,},
  .workloads[16]={1, .tenant=0, .replicas=2, .amount=4, .controller=JOB, .arrival_s=11, .grace_s=3, .priority=50, .grouping=BY_CONTROLLER, .replaces_late=1,},
  .workloads[18]={1, .tenant=1, .replicas=1, .amount=8, .controller=JOB, .arrival_s=15, .grace_s=30, .priority=200, .replaces_late=1,},
  .workloads[19]={1, .tenant=0, .replicas=4, .amount=2, .controller=JOB, .arrival_s=7, .grace_s=30, .replaces_late=1,},
  .workloads[20]={1, .tenant=1, .replicas=1, .amount=5, .controller=JOB, .arrival_s=12, .grace_s=30, .replaces_late=1,},
  .workloads[21]={1, .tenant=0, .replicas=1, .amount=4, .controller=JOB, .arrival_s=5, .grace_s=30, .priority=100,},
},

/* A lender's pods of three priorities take turns with an urgent borrower. */
{ .seed=10510829, .evicts=1, .calm_s=400, .end_s=400, .runs_to_rest=1, .max_evictions=26,
  .nodes[0]={1, .gpus=8,},
  .nodes[1]={1, .gpus=8,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=9,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=2, .amount=4, .controller=JOB, .arrival_s=14, .grace_s=30, .priority=200, .replaces_late=1,},
  .workloads[16]={1, .tenant=1, .replicas=1, .amount=1, .controller=JOB, .arrival_s=376, .grace_s=30, .priority=100, .replaces_late=1,},
  .workloads[17]={1, .tenant=0, .replicas=2, .amount=2, .controller=JOB, .arrival_s=8, .grace_s=3, .grouping=BY_CONTROLLER, .replaces_late=1,},
  .workloads[18]={1, .tenant=0, .replicas=4, .amount=2, .controller=JOB, .arrival_s=113, .grace_s=3, .priority=200,},
  .workloads[19]={1, .tenant=0, .replicas=3, .amount=1, .controller=JOB, .arrival_s=159, .grace_s=30,},
  .workloads[20]={1, .tenant=0, .replicas=1, .amount=2, .controller=JOB, .arrival_s=300, .grace_s=30, .priority=100, .replaces_late=1,},
},

/* The same happens with two groups. */
{ .seed=10510317, .evicts=1, .calm_s=120, .end_s=120, .runs_to_rest=1, .max_evictions=24,
  .nodes[0]={1, .gpus=8,},
  .nodes[1]={1, .gpus=8,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=12,},},
  .tenants[1]={1,},
  .workloads[15]={1, .tenant=1, .replicas=2, .amount=7, .controller=JOB, .arrival_s=75, .grace_s=3, .priority=200,},
  .workloads[16]={1, .tenant=0, .replicas=2, .amount=4, .controller=JOB, .arrival_s=4, .grace_s=10, .priority=100, .grouping=BY_CONTROLLER,},
  .workloads[18]={1, .tenant=0, .replicas=3, .amount=4, .controller=JOB, .arrival_s=16, .grace_s=30, .replaces_late=1,},
  .workloads[19]={1, .tenant=0, .replicas=1, .amount=5, .controller=JOB, .arrival_s=29, .grace_s=3, .priority=100, .replaces_late=1,},
  .workloads[20]={1, .tenant=0, .replicas=2, .amount=3, .controller=JOB, .arrival_s=56, .grace_s=30, .priority=50, .grouping=BY_CONTROLLER, .replaces_late=1,},
},

/* An urgent borrower takes a nomination by preempting pods that are terminating already. */
{ .seed=10510319, .evicts=1, .shares_fairly=1, .reclaims_surplus=1, .calm_s=120, .end_s=120, .runs_to_rest=1, .max_evictions=12,
  .nodes[0]={1, .gpus=8,},
  .nodes[1]={1, .gpus=8,},
  .tenants[0]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=11,},},
  .tenants[1]={1,  .limits[0]={1, .unit=UNIT_GPU, .model=MODEL_H100, .has_guarantee=1, .guaranteed=1,},},
  .tenants[2]={1,},
  .workloads[15]={1, .tenant=1, .replicas=1, .amount=1, .controller=JOB, .arrival_s=12, .grace_s=30, .priority=200, .replaces_late=1,},
  .workloads[16]={1, .tenant=2, .replicas=2, .amount=6, .controller=JOB, .arrival_s=26, .grace_s=10, .priority=200, .replaces_late=1,},
  .workloads[17]={1, .tenant=2, .replicas=1, .amount=7, .controller=JOB, .arrival_s=21, .grace_s=30,},
  .workloads[18]={1, .tenant=0, .replicas=3, .amount=4, .controller=JOB, .arrival_s=22, .grace_s=150, .replaces_late=1,},
  .workloads[19]={1, .tenant=0, .replicas=1, .amount=1, .controller=JOB, .arrival_s=19, .grace_s=30, .priority=100,},
  .workloads[20]={1, .tenant=0, .replicas=2, .amount=6, .controller=JOB, .arrival_s=35, .grace_s=150, .priority=50,},
},

#define HOUR(number, most) .seed=9700000 + (number), .calm_s=3600, .end_s=3600, .runs_to_rest=1, .max_evictions=(most)
/* The two limits are for reclaim: evict and for reclaim: report. */
#define HOURS(number, evict, report, ...) {HOUR(number, evict), .evicts=1, __VA_ARGS__}, {HOUR(100 + (number), report), __VA_ARGS__}

/* These are the smallest sites on which a borrower makes its tenant's pod borrowed. */
HOURS(11, 1, 1, .nodes={NODE}, .tenants={{1, GUARANTEE(3, 0)}, {1}},
  .workloads={{PODS(1, 1, 8, 200, 0), .grace_s=30}, {PODS(0, 1, 4, 100, 20), .grace_s=30}, {PODS(0, 1, 1, 0, 25), .grace_s=30}}),
HOURS(12, 10, 1, .nodes={NODE}, .tenants={{1, GUARANTEE(3, 0)}, {1}},
  .workloads={{PODS(1, 1, 8, 200, 0), .grace_s=3}, {PODS(0, 1, 4, 100, 40), .grace_s=3}, {PODS(0, 1, 1, 0, 25), .grace_s=30, .replaces_late=1}}),
HOURS(13, 7, 1, .nodes={NODE, {1, .gpus=4}}, .tenants={{1, GUARANTEE(7, 0)}, {1}},
  .workloads={{PODS(1, 1, 8, 200, 0), .grace_s=3}, {PODS(0, 1, 4, 100, 2)}, {PODS(0, 1, 4, 100, 40), .grace_s=3, .replaces_late=1}, {PODS(0, 1, 1, 0, 25), .grace_s=30, .replaces_late=1}}),
HOURS(14, 1, 1, .nodes={NODE, NODE}, .tenants={{1, GUARANTEE(10, 0)}, {1}},
  .workloads={{PODS(1, 1, 8, 200, 0), .grace_s=30}, {PODS(0, 1, 8, 100, 2)}, {PODS(0, 1, 4, 100, 20), .grace_s=30}, {PODS(0, 1, 1, 0, 25), .grace_s=30}}),

/* These victims hang or stop slowly. Only preemption bounds how many of them a pod costs. */
#define TWELVE_NODES NODE, NODE, NODE, NODE, NODE, NODE, NODE, NODE, NODE, NODE, NODE, NODE
HOURS(1, 4, 3, .nodes={TWELVE_NODES}, .tenants={{1}, {1, GUARANTEE(8, 0)}},
  .workloads={{PODS(0, 12, 8, 0, 0), .hangs=1, .grace_s=30}, {PODS(1, 1, 8, 200, 30)}}),
HOURS(2, 9, 1, .nodes={TWELVE_NODES}, .tenants={{1}, {1, GUARANTEE(8, 0)}},
  .workloads={{PODS(0, 12, 8, 0, 0), .hangs=1, .grace_s=30}, {PODS(1, 1, 8, 0, 30)}}),
HOURS(3, 4, 3, .nodes={TWELVE_NODES}, .tenants={{1}, {1}},
  .workloads={{PODS(0, 12, 8, 0, 0), .hangs=1, .grace_s=30}, {PODS(1, 1, 1, 200, 30)}}),
HOURS(4, 3, 3, .nodes={TWELVE_NODES}, .tenants={{1}, {1, GUARANTEE(8, 0)}},
  .workloads={{PODS(0, 12, 8, 0, 0), .hangs=1, .grace_s=30}, {PODS(1, 4, 1, 200, 30)}}),
HOURS(5, 1, 1, .nodes={NODE, NODE_B}, .tenants={{1}, {1, GUARANTEE(8, 0)}},
  .workloads={{PODS(0, 1, 8, 100, 0), ON_A, .grace_s=30}, {PODS(0, 1, 8, 0, 2), ON_B, .grace_s=300}, {PODS(1, 4, 1, 200, 30)}}),
HOURS(6, 4, 3, .nodes={TWELVE_NODES}, .tenants={{1, GUARANTEE(96, 0)}},
  .workloads={{PODS(0, 12, 8, 0, 0), .hangs=1, .grace_s=30}, {PODS(0, 1, 1, 200, 30)}}),

/* This is no circle. A lender reclaims from a service six times, and the service preempts only after its backoff. */
#define BRIEFLY(at_s) {PODS(0, 1, 8, 0, at_s), ON_A, .lifetime_s=40}
{ .seed=9700021, .calm_s=3600, .end_s=3600, .evicts=1, .max_evictions=7, .nodes={NODE, NODE_B}, .tenants={{1, GUARANTEE(8, 0)}, {1}},
  .workloads={{PODS(1, 1, 4, 200, 0), ON_A, .grace_s=3, .max_wait_s=1230}, BRIEFLY(60), BRIEFLY(160), BRIEFLY(260), BRIEFLY(360), BRIEFLY(460),
              {PODS(0, 1, 8, 0, 560), ON_A}, {PODS(0, 1, 8, 100, 600), ON_B}},
},

/* Nor is a lender's hourly job. Small pods take the GPUs as they come free, so the urgent Job must preempt each time. */
#define HOURLY(hour) {PODS(0, 4, 2, 0, 3600 * (hour) + 3000), .duration_s=300, .skew_s=30}, \
  {PODS(2, 9, 1, 0, 3600 * (hour) + 2900), .duration_s=1800, .skew_s=100, .lifetime_s=3600}
{ .seed=9700022, .calm_s=9 * 3600, .end_s=9 * 3600, .evicts=1, .nodes={NODE}, .tenants={{1, GUARANTEE(8, 0)}, {1}, {1}},
  .workloads={{PODS(1, 1, 4, 200, 0), .grace_s=3, .max_wait_s=480}, HOURLY(0), HOURLY(1), HOURLY(2), HOURLY(3), HOURLY(4), HOURLY(5), HOURLY(6), HOURLY(7)},
},

/* A band's minRuntime makes each round of a circle last over ten minutes. */
#define SIX_HOURS(number, most) .seed=9700000 + (number), .evicts=1, .calm_s=6 * 3600, .end_s=6 * 3600, .max_evictions=(most), \
  .nodes={NODE, {1, .gpus=4}}, .tenants={{1, GUARANTEE(7, 0)}, {1}}
#define LATE(stop_s) .grace_s=(stop_s), .replaces_late=1
{ SIX_HOURS(23, 30), .bands={{1, .min_runtime_s=600}, {1, .min_runtime_s=600}, {1, .min_runtime_s=600}},
  .workloads={{PODS(1, 1, 7, 100, 36), LATE(3)}, {PODS(0, 2, 4, 50, 11), LATE(3), .grouping=BY_CONTROLLER}, {PODS(1, 1, 8, 200, 15), LATE(30)},
              {PODS(0, 4, 2, 0, 7), LATE(30)}, {PODS(1, 1, 5, 0, 12), LATE(30)}, {PODS(0, 1, 4, 100, 5), .grace_s=30}},
},

/* So do long grace periods. */
{ SIX_HOURS(24, 24),
  .workloads={{PODS(1, 1, 8, 200, 279), .grace_s=600}, {PODS(0, 2, 2, 100, 10), LATE(600)}, {PODS(0, 2, 1, 0, 34), LATE(600)},
              {PODS(0, 1, 2, 0, 25), LATE(600)}, {PODS(0, 1, 8, 100, 151), .grace_s=600}, {PODS(0, 2, 4, 100, 301), LATE(600)}},
},
