/* borrowing_workloads.h - the running pods that borrow, by namespace and workload. */
#ifndef SHIKIRI_APP_BORROWING_WORKLOADS_H
#define SHIKIRI_APP_BORROWING_WORKLOADS_H

#include "shikiri/mirror/edition.h"

/* The amounts are of its borrowing pods only. */
struct shk_borrowing_workload {
	const char *namespace_;
	const char *name; /* "Job/train" */
	int64_t n_pods;
	int64_t parts; /* GPU-equivalents */
};

/* Sorted by namespace and name. */
struct shk_borrowing_workloads {
	const struct shk_borrowing_workload *items;
	size_t n;
};

/* In arena, or borrowed from the edition. */
struct shk_borrowing_workloads shk_borrowing_workloads_list(const struct shk_edition *edition,
							    struct shk_arena *arena);
struct shk_borrowing_workloads shk_borrowing_workloads_in(struct shk_borrowing_workloads all,
							  const char *namespace_);

#endif
