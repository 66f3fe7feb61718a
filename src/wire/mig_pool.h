/* mig_pool.h - decodes and encodes the layouts of a MigPool. */
#ifndef SHIKIRI_WIRE_MIG_POOL_H
#define SHIKIRI_WIRE_MIG_POOL_H

#include "document.h"

/* struct shk_vector of whole GPUs and MIG slices. */
field_reader read_layout_resources;
void put_layout_resources(const struct shk_vector *resources, struct shk_json *json,
			  const char *key);

#endif
