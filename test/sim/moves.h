/* moves.h - the fault MOVE: the namespace of the workload `target` goes to the tenant `amount`.
 *
 * Without for_s, that is one edit, and no quota changes. Otherwise it is two edits, and the
 * namespace takes a guarantee for its pods along. In between it has no tenant. Such a workload has
 * no volume, PodDisruptionBudget or Job object, and its pods run before the move. */
#ifndef SHIKIRI_TEST_SIM_MOVES_H
#define SHIKIRI_TEST_SIM_MOVES_H

#include "world.h"

/* The number in the name of the workload's namespace. */
int namespace_number(const struct workload_spec *spec);
/* Whether the workload has a namespace of its own, which that tenant lists now. */
bool lists_namespace(int tenant, int workload);
void move_namespace(const struct fault_spec *fault, bool begins);
/* EDIT_POOL: the node `target` joins or leaves the NodePool. EDIT_UNIT: the first unit of the
 * tenant `target` gains or loses its @POOL. */
void toggle_pool(const struct fault_spec *fault);

#endif
