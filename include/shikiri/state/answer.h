/* answer.h - who asks the state thread for a change, and how he is answered. */
#ifndef SHIKIRI_STATE_ANSWER_H
#define SHIKIRI_STATE_ANSWER_H

#include <stdint.h>
#include <stdio.h>

#include "shikiri/base/error.h"
#include "shikiri/base/str.h"

/* How a command ends. done is called exactly once, from the state thread (or from the caller's,
 * before the call returns, when the queue is full or the service stops); it must not block. The
 * struct is the caller's and must live until then; the receiver frees body with shk_buf_fini. */
struct shk_answer {
	enum shk_status status; /* SHK_OK, or error tells */
	struct shk_error error;
	struct shk_buf
	    body;      /* the result as JSON; for bind the extender's error text ("" is success) */
	bool created;  /* something came into being: 201 */
	bool outdated; /* an edit came too late, and nothing was done */
	bool is_unchanged;         /* The write asked for what was stored already. */
	uint64_t resource_version; /* of the document that an edit left; 0: none */
	uint64_t more;             /* where the next page of a list goes on; 0: that was the last */
	int retry_after_s; /* with SHK_E_LIMIT: the same request may pass after that long; or 0 */
	FILE *file;        /* the result instead of body, or NULL; the receiver closes it */
	void (*done)(struct shk_answer *answer);
	/* Optional: whether the caller has gone. For any thread, before done. */
	bool (*is_abandoned)(const struct shk_answer *answer);
	void *context;
};

/* Who asks, for audit. Copied. */
struct shk_caller {
	const char *actor;  /* user name, "anonymous" on an open loopback listener */
	const char *source; /* peer address */
	const char *request_id;
	const char *reason; /* what he says about it, or NULL */
	const char *groups; /* one a line: directories put commas into them; NULL: none */
	const char *how;    /* the way he is known: "none", "token" ... */
};

#endif
