/* toll.h - whom it may cost when a pod needs a place: may this allocation be made to go? Pure.
 *
 * A guarantee means it: who stands on a stated one pays for nobody else's pods. What is borrowed
 * can be taken back, and within a tenant the dearer pod may push out the cheaper one. */
#ifndef SHIKIRI_CORE_TOLL_H
#define SHIKIRI_CORE_TOLL_H

#include "shikiri/core/hindrance.h"
#include "shikiri/core/view.h"

/* X(symbol, whether it pays, why, for people: "the pod ...") */
#define SHK_TOLLS(X)                                                                               \
	X(INFRASTRUCTURE, false, "is an infrastructure pod")                                       \
	X(BAND, false, "is in a priority band that is not reclaimable")                            \
	X(YOUNG, false, "hasn't run for its band's minRuntime")                                    \
	X(PAUSED, false, "belongs to a tenant whose evictions are paused")                         \
	X(PRIORITY, false, "has the same or a higher priority")                                    \
	X(UNLISTED, false, "is in a band that the preemptor's band may not preempt")               \
	X(GUARANTEED, false, "is within its tenant's guarantee")                                   \
	X(CHEAPER, true, "has a lower priority")                                                   \
	X(BORROWED, true, "uses borrowed GPUs")                                                    \
	X(SURPLUS, true, "is replaced in its tenant's guarantee by pods that borrow")              \
	X(FAIR_SHARE, true, "uses borrowed GPUs beyond its tenant's fair share")                   \
	X(IDLE, true, "has been idle for longer than its band's maxIdle")

enum shk_toll {
	SHK_TOLL_UNKNOWN = 0, /* pays nothing */
#define X(symbol, ...) SHK_TOLL_##symbol,
	SHK_TOLLS(X)
#undef X
};

bool shk_toll_is_due(enum shk_toll toll);
/* Whether it is due only because the victim's tenant borrows. */
bool shk_toll_needs_borrowing(enum shk_toll toll);
const char *shk_toll_text(enum shk_toll toll);

/* For whom a place is needed. */
struct shk_payee {
	const struct shk_view *view;
	int64_t now_s;
	const struct shk_tenant *tenant; /* NULL: nobody's */
	int64_t priority;
	const struct shk_band *band; /* or NULL */
	bool
	    takes_back; /* inside its tenant's guarantee: what is lent comes back at any priority */
};

enum shk_toll shk_toll_of(const struct shk_payee *payee, const struct shk_alloc *alloc);
/* All that keeps the toll from being due, as bits of enum shk_hindrance. */
unsigned shk_toll_hindrances(const struct shk_payee *payee, const struct shk_alloc *alloc);
/* shk_toll_of for a pod past its band's maxIdle, which counts as borrowed. */
enum shk_toll shk_toll_of_idle(const struct shk_payee *payee, const struct shk_alloc *alloc);
/* Whether a pod of that priority may take its guarantee back from this borrowed pod of its own
 * tenant. The replacement of a higher-priority one would preempt the pod in turn. */
bool shk_toll_may_reclaim_own(const struct shk_tenancy *tenancy, int64_t priority,
			      const struct shk_alloc *alloc);

/* An edit of two resources is not atomic. So after a change of configuration has made pods
 * borrowed, no borrowed pod of their tenant is evicted for this long. */
#define SHK_EVICTION_PAUSE_S INT64_C(300)

/* When the tenant's pause ends; 0 if it has none now. */
int64_t shk_eviction_pause_end_s(const struct shk_books *books, const char *tenant, int64_t now_s);
/* Returns the hindrances that spare the allocation whatever its toll is: its band, its minRuntime
 * and a pause. is_for_own says that it would be evicted for its own tenant. */
unsigned shk_toll_protections(const struct shk_view *view, const struct shk_alloc *alloc,
			      bool is_for_own, int64_t now_s);

/* It has run for longer than its band lets a pod keep its guarantee. */
bool shk_alloc_is_overdue(const struct shk_tenancy *tenancy, const struct shk_alloc *alloc,
			  int64_t now_s);
/* As recorded, or borrowed since it is overdue. */
enum shk_quota_class shk_alloc_class(const struct shk_tenancy *tenancy,
				     const struct shk_alloc *alloc, int64_t now_s);

#endif
