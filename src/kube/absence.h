/* absence.h - whether the API server is there, as all transfers together see it. Pure.
 *
 * It is away once a list or watch got no answer while no other was being answered. From then on one
 * transfer at a time asks for everybody, and the first answer ends all waiting. */
#ifndef SHIKIRI_SRC_KUBE_ABSENCE_H
#define SHIKIRI_SRC_KUBE_ABSENCE_H

#include <stdint.h>

/* Zeroed: the server is there. */
struct absence {
	int64_t since_ms; /* 0: it isn't away */
	int64_t next_ms;  /* nobody asks before */
	bool has_ended;   /* and absence_ended wasn't asked yet */
};

/* Whether that status of HTTP comes from the server itself, at work; 0: none came. */
bool absence_is_answer(int status);

/* A transfer begins. */
void absence_ask(struct absence *absence, int64_t now_ms);
/* What one came to, or has come to so far. is_alone: a list or watch, and no other is answered. */
void absence_hear(struct absence *absence, int status, bool is_alone, int64_t now_ms);
/* true, once: it was away for a while, and whoever waits for its return needn't any longer. */
bool absence_ended(struct absence *absence);

/* When somebody may ask; INT64_MIN: at any time. */
int64_t absence_next_ms(const struct absence *absence);

#endif
