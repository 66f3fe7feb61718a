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
