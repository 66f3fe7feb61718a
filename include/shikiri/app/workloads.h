/* workloads.h - Pending, running and recently ended workloads, and pods that have ended. */
#ifndef SHIKIRI_APP_WORKLOADS_H
#define SHIKIRI_APP_WORKLOADS_H

#include "shikiri/app/service.h"
#include "shikiri/core/workload.h"

struct shk_workload_status {
	const char *key; /* the order of a list */
	const char *namespace_;
	const char *workload;      /* "Kind/name" */
	struct shk_workload_id id; /* It is that of the pod that was added last. */
	const char *tenant;
	const char *subtenant; /* as in an allocation */
	const char *pod;       /* the one to explain: Pending, terminating, running or ended */
	const char *oldest;    /* This running pod started first. */
	int64_t n_pending;
	int64_t n_running;
	int64_t n_terminating; /* These are among the running ones. */
	int64_t n_ended;
	/* These two are of the terminating pod whose grace period ends first. */
	enum shk_end_reason terminating;
	int64_t deadline_s;
	int64_t parts; /* GPU-equivalents: held, else requested, else held at once before the end */
	int64_t pending_parts; /* what its Pending pods request */
	/* These three are of its running pods, else of the Pending, else of the ended ones. */
	int64_t created_s; /* 0: unknown */
	int64_t started_s; /* 0: it has not */
	int64_t pending_s; /* from creation to the first bind, or until now; -1: unknown */
	int64_t ended_s;   /* 0 unless all its pods have ended */
	bool is_borrowed;
	bool has_all_runs; /* Its figures may be of several workloads of this name. */
	struct shk_explanation *first_pending; /* for shk_service_explain_briefly; or NULL */
	const struct shk_ended_pod *ended;     /* why its last pods ended; or NULL */
};

/* Those of the tenants that the reader sees, by key. In arena, or borrowed from the edition. */
struct shk_workload_status *shk_service_workloads(struct shk_service *service,
						  const struct shk_edition *edition,
						  const struct shk_reader *reader,
						  struct shk_arena *arena, size_t *ret_n);

/* The recent evictions of all tenants, in no order. Likewise. */
const struct shk_ended_pod *const *shk_service_evictions(const struct shk_edition *edition,
							 struct shk_arena *arena, size_t *ret_n);

/* Looks for the last pod of that name that had GPUs. The answer's body is empty, or it holds a
 * struct shk_ended_pod, whose ended_s is 0 while a force-deleted pod keeps its GPUs. */
void shk_service_find_ended_pod(struct shk_service *service, const char *namespace_,
				const char *name, struct shk_answer *answer);
/* Fills the explanation from that record. false: it is of an earlier pod than the one that has the
 * name now. */
bool shk_service_explain_ended(const struct shk_edition *edition, const struct shk_ended_pod *pod,
			       struct shk_arena *arena, struct shk_explanation *ret_explanation);

/* The names of the tenants that have a Pending workload within their guarantee that lacks room. */
struct shk_map shk_service_blocked_tenants(const struct shk_service *service,
					   const struct shk_edition *edition,
					   struct shk_arena *arena);

#endif
