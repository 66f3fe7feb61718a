/* pace.h - not more than so many within a second, whichever second one looks at. Pure. */
#ifndef SHIKIRI_SRC_KUBE_PACE_H
#define SHIKIRI_SRC_KUBE_PACE_H

#include <stddef.h>
#include <stdint.h>

#define PACE_A_SECOND         20
#define PACE_REVIEWS_A_SECOND 500 /* no pace is faster */

/* Zeroed: nothing went yet. */
struct pace {
	int64_t went_ms[PACE_REVIEWS_A_SECOND]; /* a ring */
	size_t oldest;
};

/* false: none may go before pace_ready_ms. */
bool pace_take(struct pace *pace, size_t a_second, int64_t now_ms);
int64_t pace_ready_ms(const struct pace *pace, size_t a_second);

#endif
