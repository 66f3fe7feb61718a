/* query.h - the parameters of usage and audit reports. */
#ifndef SHIKIRI_STATE_QUERY_H
#define SHIKIRI_STATE_QUERY_H

#include <stddef.h>

#include "shikiri/base/hours.h"

/* X(symbol, name): what a sum may be of. */
#define SHK_USAGE_KEYS(X)                                                                          \
	X(TENANT, "tenant")                                                                        \
	X(SUBTENANT, "subtenant")                                                                  \
	X(NAMESPACE, "namespace")                                                                  \
	X(MODEL, "model")                                                                          \
	X(PROFILE, "profile")                                                                      \
	X(CLASS, "class")                                                                          \
	X(NODE_POOL, "nodePool")                                                                   \
	X(WORKLOAD, "workload")                                                                    \
	X(POD, "pod")                                                                              \
	X(DAY, "day")

enum shk_usage_key {
#define X(symbol, name) SHK_USAGE_##symbol,
	SHK_USAGE_KEYS(X)
#undef X
	    SHK_USAGE_KEY_COUNT
};

struct shk_usage_query {
	struct shk_period period;
	bool by[SHK_USAGE_KEY_COUNT];
	const char *tenant; /* of these two, NULL means all */
	const char *namespace_;
	bool is_waste;    /* the waste report instead of usage; by is ignored */
	bool is_narrowed; /* to these tenants, which the asker may know of */
	const char *const *tenants;
	size_t n_tenants;
};

struct shk_audit_query {
	const char *tenant; /* NULL: of all, and of what is nobody's */
	const char *user;   /* NULL: whoever */
	int64_t since_s;
	bool is_narrowed; /* to these tenants, which the asker may know of */
	const char *const *tenants;
	size_t n_tenants;
	size_t room;     /* items that may still be written */
	uint64_t before; /* the row that was looked at last; 0: none yet */
	bool is_full;    /* there was one more than there is room for */
};

#endif
