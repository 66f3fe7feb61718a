/* hindrance.h - the reasons why nothing is evicted for a Pending pod. Pure. */
#ifndef SHIKIRI_CORE_HINDRANCE_H
#define SHIKIRI_CORE_HINDRANCE_H

/* Bits of a set. A lower one is easier to remove, and is named in preference. */
enum shk_hindrance {
	/* Of the Pending pod. */
	SHK_HINDRANCE_NEVER_PREEMPTS = 1 << 0,
	SHK_HINDRANCE_GROUP_SIZE = 1 << 1,
	SHK_HINDRANCE_COOLDOWN = 1 << 2,
	SHK_HINDRANCE_DELAY = 1 << 3,
	SHK_HINDRANCE_ROLLOUT = 1 << 4,
	SHK_HINDRANCE_FREED_IN_VAIN = 1 << 5,
	SHK_HINDRANCE_CLOSED_NODE = 1 << 6,

	/* Of the pods in its way. A search for victims can waive these. */
	SHK_HINDRANCE_MIN_RUNTIME = 1 << 7,
	SHK_HINDRANCE_JUST_STARTED = 1 << 8,
	SHK_HINDRANCE_PAUSE = 1 << 9,
	SHK_HINDRANCE_PDB = 1 << 10,
	SHK_HINDRANCE_BAND = 1 << 11,
	SHK_HINDRANCE_FOREIGN_POOL = 1 << 12,
	SHK_HINDRANCE_SAME_UNIT = 1 << 13,
	SHK_HINDRANCE_NO_TENANT = 1 << 14,
	SHK_HINDRANCE_REFUSED = 1 << 15,
	SHK_HINDRANCE_STUCK = 1 << 16,
	SHK_HINDRANCE_EXCESS = 1 << 17,
	SHK_HINDRANCE_SHORTAGE = 1 << 18,
	SHK_HINDRANCE_OWN_GUARANTEE = 1 << 19,
	SHK_HINDRANCE_BACKOFF = 1 << 20,
	SHK_HINDRANCE_FAIR_SHARE_OFF = 1 << 21,
	SHK_HINDRANCE_SURPLUS_OFF = 1 << 22,
	SHK_HINDRANCE_FOREIGN_GUARANTEE = 1 << 23,
	SHK_HINDRANCE_CPU = 1 << 24,
	SHK_HINDRANCE_MEMORY = 1 << 25,
	SHK_HINDRANCE_GUARANTEE = 1 << 26,

	SHK_HINDRANCE_NO_RIGHT = 1 << 27, /* no setting would allow the eviction; never waived */
};

#define SHK_HINDRANCES_OF_POD     (SHK_HINDRANCE_MIN_RUNTIME - 1U)
#define SHK_HINDRANCES_OF_AGE     (SHK_HINDRANCE_DELAY | SHK_HINDRANCE_ROLLOUT)
#define SHK_HINDRANCES_GUARANTEED (SHK_HINDRANCE_FOREIGN_GUARANTEE | SHK_HINDRANCE_GUARANTEE)

struct shk_hindrance_row {
	enum shk_hindrance hindrance;
	const char *label;    /* in metrics; NULL unless an administrator can remove it */
	const char *sentence; /* it names no tenant and no pod */
};

/* In the order of their bits, and ended by a row without a sentence. */
extern const struct shk_hindrance_row shk_hindrance_rows[];

/* The sentence of the lowest bit that has one, or NULL. */
const char *shk_hindrances_sentence(unsigned hindrances);

#endif
