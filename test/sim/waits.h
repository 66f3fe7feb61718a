/* waits.h - judges the pods that are still Pending once a small site has come to rest. */
#ifndef SHIKIRI_TEST_SIM_WAITS_H
#define SHIKIRI_TEST_SIM_WAITS_H

/* Returns whether every pod has started, or every grace period, backoff and retry is over. */
bool waits_are_final(void);
/* Fails the scene if a pod within its guarantee could start by evicting eligible borrowers. */
void waits_judge(void);

#endif
