/* Kept scenes of sites that stay full. The first tenant's job needs a whole node, and its whole guarantee. */

#define SWEEP(tenant_, n, run_s, at_s) \
  {1, .tenant=(tenant_), .controller=STREAM, .replicas=(n), .amount=1, .duration_s=(run_s), .skew_s=2, .arrival_s=(at_s)}

/* The job's tenant has borrowed, so another tenant's guaranteed pods precede it by fair share. */
#define BEHIND_BY_SHARE(number, ...) { .seed=9800000 + (number), .nodes={NODE, NODE}, .tenants={{1, GUARANTEE(8, 0)}, {1, GUARANTEE(12, 0)}}, \
  .workloads={{PODS(0, 2, 8, 0, 0), .duration_s=30}, SWEEP(1, 12, 41, 40), {PODS(0, 1, 8, 0, 50)}}, __VA_ARGS__}
BEHIND_BY_SHARE(1, .evicts=0),
BEHIND_BY_SHARE(2, .evicts=1, .has_gate=1),

/* A tenant that lends nothing has pods on both nodes, and a borrower takes every other GPU. */
#define BESIDE_KEEPER(number, ...) { .seed=9800000 + (number), .nodes={NODE, NODE}, \
  .tenants={{1, GUARANTEE(8, 0)}, {1, GUARANTEE(8, 8), CEILING(8)}, {1}}, \
  .workloads={SWEEP(2, 4, 53, 0), SWEEP(1, 10, 41, 3), SWEEP(2, 6, 59, 6), {PODS(0, 1, 8, 0, 20)}}, __VA_ARGS__}
BESIDE_KEEPER(3, .evicts=0),
BESIDE_KEEPER(4, .evicts=1),
BESIDE_KEEPER(5, .has_dra_gpus=1),
BESIDE_KEEPER(6, .faults={{1, RESTART, .at_s=100, .for_s=5}}),

/* The job's tenant preempts for a small pod. A later pod starts during that pod's turn, and must leave the job its guarantee. */
#define BESIDE_NOMINEE(number, wait_s, ...) .seed=9800000 + (number), .nodes={NODE, {1, .gpus=2, .zone=1}}, \
  .tenants={{1, GUARANTEE(9, 0)}, {1, GUARANTEE(3, 0)}, {1}}, \
  .workloads={__VA_ARGS__, {PODS(2, 1, 2, 0, 0), ON_B, .grace_s=5}, {PODS(0, 1, 8, 0, 10), .max_wait_s=(wait_s)}, \
    {PODS(0, 1, 1, 0, 15), ON_B}, {PODS(0, 1, 1, 100, 25), ON_B}}
/* A borrower would take the job's node for good. */
{BESIDE_NOMINEE(7, 90, {PODS(1, 1, 1, 0, 2), .duration_s=60}, {PODS(2, 1, 1, 0, 40), ON_A}), .calm_s=200, .end_s=200},
/* With this seed, the preemptor is bound before the later pod is filtered. Only then does `starved` apply. */
{BESIDE_NOMINEE(18, 0, SWEEP(1, 3, 41, 2))},

/* The job's tenant preempts for a small pod, whose victim stops slowly. A later pod arrives after that, or meanwhile. */
#define BEHIND_PREEMPTOR(number, later_s) { .seed=9800000 + (number), .calm_s=300, .end_s=300, \
  .nodes={NODE, {1, .gpus=2, .zone=1}, {1, .gpus=1}}, .tenants={{1, GUARANTEE(10, 0)}, {1, GUARANTEE(2, 0)}, {1}}, \
  .workloads={{PODS(1, 1, 2, 0, 0), ON_A, .duration_s=80}, {PODS(2, 1, 2, 0, 0), ON_B, .grace_s=20}, {PODS(0, 1, 8, 0, 10), .max_wait_s=200}, \
    {PODS(0, 1, 2, 100, 20), ON_B}, {PODS(0, 1, 1, 0, later_s)}, {PODS(2, 1, 1, 0, 60), ON_A}}}
BEHIND_PREEMPTOR(8, 50),
BEHIND_PREEMPTOR(9, 22),

/* The job outranks its tenant's sweep, which fills the guarantee. Another tenant has guaranteed pods on both nodes. */
#define ABOVE_SWEEP(number, pods, gpus, ...) { .seed=9800000 + (number), .nodes={NODE, NODE}, \
  .tenants={{1, GUARANTEE(8, 0)}, {1, GUARANTEE(8, 0)}}, \
  .workloads={SWEEP(1, 4, 41, 0), SWEEP(0, 6, 53, 3), SWEEP(1, 4, 47, 6), SWEEP(0, 6, 59, 9), \
    {PODS(0, pods, gpus, 100, 20), .grouping=(pods) > 1 ? BY_CONTROLLER : NO_GROUP}}, __VA_ARGS__}
ABOVE_SWEEP(21, 1, 8, .evicts=1),
ABOVE_SWEEP(22, 2, 4, .has_dra_gpus=1),
ABOVE_SWEEP(23, 1, 8, .has_dra_gpus=1),

/* The node pool has all the GPUs that the job's tenant keeps, so its later pods may borrow outside the pool. */
{ .seed=9800024, .calm_s=200, .end_s=200, .has_node_pool=1,
  .nodes={NODE, {1, .gpus=4, .is_in_pool=1}, {1, .gpus=4, .is_in_pool=1}, {1, .gpus=4, .zone=1}},
  .tenants={{1, GUARANTEE(8, 8)}, {1, GUARANTEE(8, 8), .is_barred_from_pool=1}},
  .workloads={{PODS(1, 1, 8, 0, 0), .duration_s=100}, {PODS(0, 1, 8, 0, 10), .max_wait_s=110},
    {PODS(0, 4, 1, 0, 20), ON_B, SPARED, .max_wait_s=10}},
},

/* The second tenant reserves the GPUs that the third keeps. Bind knows no reservation, so it keeps the node pool for the second. */
{ .seed=9800025, .calm_s=200, .end_s=200, .has_node_pool=1,
  .nodes={NODE, {1, .gpus=8, .zone=1}, {1, .gpus=4, .is_in_pool=1}},
  .tenants={{1, GUARANTEE(8, 0)}, {1, GUARANTEE(8, 4)}, {1, GUARANTEE(16, 16), .is_barred_from_pool=1}},
  .workloads={{PODS(2, 1, 4, 0, 0), ON_A, .duration_s=100}, {PODS(2, 1, 8, 0, 0), ON_B, .duration_s=100},
    {PODS(1, 1, 8, 100, 15), ON_A}, {PODS(0, 1, 8, 0, 10), ON_B, .max_wait_s=110}, {PODS(0, 1, 4, 0, 20)}},
},
