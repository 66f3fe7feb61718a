/* labels.h - labels of Kubernetes' objects, and selectors of them. Pure. */
#ifndef SHIKIRI_CORE_LABELS_H
#define SHIKIRI_CORE_LABELS_H

#include <stddef.h>

struct shk_pair {
	const char *key;
	const char *value;
};

/* Labels, sorted by key. */
struct shk_labels {
	const struct shk_pair *items;
	size_t n;
};

const char *shk_labels_get(const struct shk_labels *labels, const char *key); /* NULL: absent */
bool shk_labels_are_same(const struct shk_labels *a, const struct shk_labels *b);

enum shk_selector_op {
	SHK_SELECTOR_INVALID = 0,
	SHK_SELECTOR_IN,
	SHK_SELECTOR_NOT_IN,
	SHK_SELECTOR_EXISTS,
	SHK_SELECTOR_NOT_EXISTS,
	SHK_SELECTOR_ABOVE, /* these two of nodes only: whole numbers */
	SHK_SELECTOR_BELOW,
};

struct shk_requirement {
	const char *key;
	enum shk_selector_op op;
	const char *const *values;
	size_t n_values;
};

/* matchLabels and matchExpressions as one list; an empty list matches nothing here. */
struct shk_selector {
	const struct shk_requirement *items;
	size_t n;
};

bool shk_selector_matches(const struct shk_selector *selector, const struct shk_labels *labels);

#endif
