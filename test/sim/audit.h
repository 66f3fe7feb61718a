/* audit.h - judges every eviction of a busy scene by the pods' history, and measures the scene. */
#ifndef SHIKIRI_TEST_SIM_AUDIT_H
#define SHIKIRI_TEST_SIM_AUDIT_H

/* An eviction counts under the first promise that it breaks. */
enum finding {
	ENDLESS,
	GUARANTEED_VICTIM,
	NEEDLESS_VICTIM,
	UNUSED_VICTIM,
	CHURN,
	CONTESTED, /* no fault: there was room, but it was due to entries ahead in the queue */
	SOUND,
	FINDING_COUNT,
};

/* Sums over pods, and over scenes. Times are seconds. */
enum measure {
	GPU_TIME,
	LOST_TIME,  /* of that, by pods that were evicted */
	WHOLE_USED, /* of the whole GPUs, until arrivals stop */
	WHOLE_OFFERED,
	GUARANTEED_PODS,
	GUARANTEED_WAIT,
	URGENT_PODS,
	URGENT_WAIT,
	MEASURE_COUNT,
};

struct audit {
	int counts[FINDING_COUNT];
	double measures[MEASURE_COUNT];
	int longest_wait_ms; /* This is of the urgent pods that start, also after the scene's end.
			      */
};

bool audit_is_due(void);
/* Fills in the world's verdict. */
void audit_judge(void);

/* measures.c */
void audit_measure(void);
void audit_add(struct audit *sum, const struct audit *one);
/* Returns the percentage of faulty evictions. */
double audit_print(const struct audit *audit);

#endif
