/* matcher.h - applies DRA selectors to many devices, and remembers the answers (private). */
#ifndef SHIKIRI_CORE_MATCHER_H
#define SHIKIRI_CORE_MATCHER_H

#include "shikiri/base/map.h"
#include "shikiri/core/cel.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/selector_cache.h"

/* Once its steps are spent, all answers that it has not given before are unknown. */
struct shk_matcher {
	struct shk_arena *arena;
	struct shk_cel_run run;
	int64_t n_tests;
	int64_t taken_work;
	bool is_shared;
	struct shk_map index; /* selectors -> index into filters */
	struct shk_filter **filters;
	size_t cap;
};

struct shk_filter; /* opaque; NULL selects every device */

/* A request's selectors apply only to the devices of its class. */
struct shk_ask_filter {
	struct shk_filter *of_class;
	struct shk_filter *own;
	bool lacks_class;
};

struct shk_matcher *shk_matcher_new(struct shk_arena *arena);
/* What it has cost so far, in node checks. 0 for NULL, and for a shared one. */
int64_t shk_matcher_work(const struct shk_matcher *matcher);
/* selectors is borrowed, and may be NULL. */
struct shk_filter *shk_matcher_filter(struct shk_matcher *matcher, const char *selectors);
struct shk_ask_filter shk_matcher_ask(struct shk_matcher *matcher, const struct shk_policy *policy,
				      const struct shk_device_ask *ask);

enum shk_cel_answer shk_filter_test(struct shk_filter *filter, const struct shk_device *device);
/* Whether kube-scheduler might allocate the device: the answer is true or unknown. */
bool shk_filter_admits(struct shk_filter *filter, const struct shk_device *device);
bool shk_ask_filter_admits(const struct shk_ask_filter *filter, const struct shk_device *device);
bool shk_ask_tolerates(const struct shk_device_ask *ask, const struct shk_device *device);

#endif
