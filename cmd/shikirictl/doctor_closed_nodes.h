/* doctor_closed_nodes.h - the rules that name each GPU node that accepts no pods, once. */
#ifndef SHIKIRICTL_DOCTOR_CLOSED_NODES_H
#define SHIKIRICTL_DOCTOR_CLOSED_NODES_H

#include "doctor.h"

/* Whether a change of its MIG layout, driver or sharing has begun and not succeeded. The labels of
 * such a node may come back without help. */
bool doctor_is_changing(const struct shk_value *node);

/* These find the nodes that belong to the rule being asked. All but the first add to its fix. */
void doctor_check_closed(struct doctor *doctor);
void doctor_check_contradictions(struct doctor *doctor);
void doctor_check_mig_manager(struct doctor *doctor);

#endif
