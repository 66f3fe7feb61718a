/* cel.h - the subset of CEL that people write in DRA device selectors. Pure.
 *
 * The answer is the one that k8s.io/dynamic-resource-allocation/cel gives, or else unknown. */
#ifndef SHIKIRI_CORE_CEL_H
#define SHIKIRI_CORE_CEL_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"
#include "shikiri/core/devices.h"

#define SHK_CEL_LONGEST    10240 /* bytes of an expression, as in the API */
#define SHK_CEL_MOST_STEPS 30000 /* of one evaluation */

enum shk_cel_answer {
	SHK_CEL_UNKNOWN = 0,
	SHK_CEL_NOT_TRUE, /* false, or an error: which of the two is unknown */
	SHK_CEL_ERROR,
	SHK_CEL_FALSE,
	SHK_CEL_TRUE,
};

struct shk_cel; /* opaque; one thread at a time */

/* What a series of compilations and evaluations may spend, and what it has met. */
struct shk_cel_run {
	int64_t steps_left;
	bool is_individual; /* an answer may differ between devices with the same digest */
	char missing[128];  /* after an error: the absent attribute, as "DOMAIN/NAME"; or "" */
};

/* NULL if the text is malformed or too large; its answer is then unknown. */
const struct shk_cel *shk_cel_compile(struct shk_sv text, struct shk_cel_run *run,
				      struct shk_arena *arena);
enum shk_cel_answer shk_cel_evaluate(const struct shk_cel *cel, const struct shk_device *device,
				     struct shk_cel_run *run);
/* For struct shk_device. It leaves out the attributes that tell one GPU from the next. */
uint64_t shk_cel_digest(const struct shk_device *device);

#endif
