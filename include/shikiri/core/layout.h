/* layout.h - compares nodes with MIG layouts. Pure. */
#ifndef SHIKIRI_CORE_LAYOUT_H
#define SHIKIRI_CORE_LAYOUT_H

#include "shikiri/core/view.h"

/* The value of the node's layout label, or "". */
const char *shk_layout_name(const struct shk_node_facts *facts);
/* The node's allocatable GPU resources. Names are borrowed. */
struct shk_vector shk_layout_resources(const struct shk_node_base *base, struct shk_arena *arena);
/* Whether labels and allocatable resources agree on exactly these resources. */
bool shk_layout_is_active(const struct shk_node_base *base, const struct shk_vector *resources);
/* false if the geometry table rules the resources out for the node's GPUs. */
bool shk_layout_is_plausible(const struct shk_node_base *base, const struct shk_vector *resources);
/* The Node object after a successful change to the layout. Borrows from both. */
const struct shk_node_facts *shk_layout_apply(const struct shk_node_facts *facts,
					      const struct shk_mig_layout *layout,
					      struct shk_arena *arena);
/* The only MigPool that selects the node; NULL if none or several do. */
const struct shk_mig_pool *shk_layout_pool(const struct shk_view *view,
					   const struct shk_node_facts *facts);

#endif
