/* sink.h - whom the state thread tells of what it did: once that is durable, and on its own thread.
 * None of the functions may block. */
#ifndef SHIKIRI_STATE_SINK_H
#define SHIKIRI_STATE_SINK_H

#include "shikiri/state/command.h"

/* What is worth a line in the log, and perhaps an event on the pod. */
enum shk_note_kind {
	SHK_NOTE_PLACED,
	SHK_NOTE_BORROWING,
	SHK_NOTE_ADOPTED,
	SHK_NOTE_VOIDED,
	SHK_NOTE_LINGERS,
	SHK_NOTE_KUBELET_REFUSED,
	SHK_NOTE_UNCOUNTED,
	SHK_NOTE_UNRESOLVED,
	SHK_NOTE_FAULT,
	SHK_NOTE_DRA_REFUSED,
	SHK_NOTE_DRA_READABLE,
	SHK_NOTE_UNHEALTHY, /* these two are about a node, and carry its uid */
	SHK_NOTE_HEALTHY,
	SHK_NOTE_KIND_COUNT,
};

struct shk_note {
	enum shk_note_kind kind;
	const char *namespace_;
	const char *pod;
	const char *uid;
	const char *node;
	const char *detail; /* "" when there is none */
};

struct shk_state_sink {
	void *context;
	/* Asks the API server. false: it can't be sent, and there will be no reply. */
	bool (*send)(void *context, const struct shk_kube_request *request);
	/* The pod is bound or gone: it waits no longer. */
	void (*ended)(void *context, const char *uid);
	/* A bind is about to be answered. */
	void (*decided)(void *context, const struct shk_command *bind);
	void (*noted)(void *context, const struct shk_note *notes, size_t n);
	/* Reads --policy and --apply again; leaves out what is invalid. Only with a connector. */
	struct shk_reload_input (*read_files)(void *context, struct shk_arena *arena);
};

#endif
