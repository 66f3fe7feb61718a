/* node_fault.h - tells the faults that keep a node closed from closures that are intended. Pure. */
#ifndef SHIKIRI_CORE_NODE_FAULT_H
#define SHIKIRI_CORE_NODE_FAULT_H

#include "shikiri/core/node.h"

/* A contradiction contains these words if a description of the node would end it. */
#define SHK_FACTS_CAN_SUPPLY "a NodeFacts document can supply it"

/* Returns "MigManagerStalled", "MigFailed", "DriverUpgradeFailed", "NodeInconsistent" or
 * "DevicesGone". Returns NULL if the node is in service, is closed on purpose, or is changing. A
 * node that starts has one of the last two faults until its GPU components run. */
const char *shk_node_fault(const struct shk_node_base *base);

/* Whether the node's own resources or labels confirm its product. A product alone proves nothing,
 * because NodeFacts may also select nodes without GPUs. */
bool shk_node_has_gpu_model(const struct shk_node_base *base);

#endif
