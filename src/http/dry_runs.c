#include "dry_runs.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/lock.h"
#include "shikiri/base/thread.h"
#include "shikiri/dryrun/report.h"
#include "shikiri/dryrun/workload.h"

/* Has all that it needs: the exchange may be gone when its turn comes. */
struct run {
	struct run *next;
	uint64_t round;
	const char *user;
	struct shk_arena arena;
	struct shk_sv body;
	bool is_yaml;
	const char *namespace_;
	const struct shk_edition *edition;
	struct shk_answer *answer;
};

struct shk_dry_runs {
	struct shk_service *service;
	pthread_t thread;
	pthread_mutex_t lock; /* guards what follows */
	pthread_cond_t wake;
	struct run *first; /* by round, each user's next in a later one */
	uint64_t round;    /* of the last one that was taken */
	bool is_stopping;
};

/* --- one ------------------------------------------------------------------------------------- */

static enum shk_status calculate(struct shk_service *service, struct run *run,
				 struct shk_error *err)
{
	const struct shk_report_basis basis = {
	    .ledger_seq = shk_service_view(run->edition)->ledger_seq,
	    .policy_hash = shk_service_view(run->edition)->policy->hash,
	    .inventory_age_ms = shk_service_inventory_age_ms(service),
	};
	const struct shk_plan_cluster cluster =
	    shk_service_plan_cluster(service, run->edition, &run->arena);
	struct shk_dry_run_request request = {.n_hypothetical = 0};
	struct shk_plan plan;

	if (shk_dry_run_decode_for(
		&cluster, (struct shk_dry_run_input){run->body, run->is_yaml, run->namespace_},
		&run->arena, &request, err) != SHK_OK ||
	    shk_service_dry_run(service, run->edition, &request, &run->arena, &plan, err) != SHK_OK)
		return err->status;
	shk_report_plan(&plan, &basis, &run->answer->body);
	return SHK_OK;
}

static void finish(struct shk_dry_runs *runs, struct run *run)
{
	struct shk_answer *answer = run->answer;

	shk_service_edition_done(runs->service, run->edition);
	shk_arena_fini(&run->arena);
	free(run);
	answer->done(answer);
}

/* --- all of them ----------------------------------------------------------------------------- */

/* NULL: it is time to stop. */
static struct run *take(struct shk_dry_runs *runs)
{
	struct run *run = NULL;

	shk_lock(&runs->lock);
	while (!runs->first && !runs->is_stopping)
		(void)pthread_cond_wait(&runs->wake, &runs->lock);
	if (!runs->is_stopping) {
		run = runs->first;
		runs->first = run->next;
		runs->round = run->round;
	}
	shk_unlock(&runs->lock);
	return run;
}

static void *work(void *context)
{
	struct shk_dry_runs *runs = context;
	struct run *run;

	shk_thread_set_name("dry-runs");
	while ((run = take(runs)) != NULL) {
		run->answer->status = calculate(runs->service, run, &run->answer->error);
		finish(runs, run);
	}
	return NULL;
}

/* Whoever asks for many holds up nobody who asks for one. */
static void line_up(struct shk_dry_runs *runs, struct run *run)
{
	struct run **at = &runs->first;

	run->round = runs->round;
	for (const struct run *other = runs->first; other; other = other->next) {
		if (strcmp(other->user, run->user) == 0)
			run->round = other->round + 1;
	}
	while (*at && (*at)->round <= run->round)
		at = &(*at)->next;
	run->next = *at;
	*at = run;
}

void shk_dry_runs_add(struct shk_dry_runs *runs, const struct shk_exchange *x,
		      const struct shk_edition *edition, struct shk_answer *answer)
{
	struct run *run = calloc(1, sizeof *run);
	struct shk_sv body = shk_exchange_body(x);

	if (!run)
		abort();
	run->user = shk_arena_strdup(&run->arena, x->person.user);
	run->body = (struct shk_sv){shk_arena_strndup(&run->arena, body.data, body.len), body.len};
	run->is_yaml = shk_exchange_is_yaml(x);
	run->namespace_ = shk_arena_strdup(&run->arena, shk_exchange_query(x, "namespace"));
	run->edition = edition;
	run->answer = answer;
	shk_lock(&runs->lock);
	line_up(runs, run);
	(void)pthread_cond_signal(&runs->wake);
	shk_unlock(&runs->lock);
}

/* --- life cycle ------------------------------------------------------------------------------ */

static void runs_free(struct shk_dry_runs *runs)
{
	(void)pthread_cond_destroy(&runs->wake); /* nobody waits any more */
	(void)pthread_mutex_destroy(&runs->lock);
	free(runs);
}

enum shk_status shk_dry_runs_start(struct shk_service *service, struct shk_dry_runs **ret_runs,
				   struct shk_error *err)
{
	struct shk_dry_runs *runs = calloc(1, sizeof *runs);
	int error;

	if (!runs || pthread_mutex_init(&runs->lock, NULL) != 0 ||
	    pthread_cond_init(&runs->wake, NULL) != 0)
		abort();
	runs->service = service;
	error = pthread_create(&runs->thread, NULL, work, runs);
	if (error != 0) {
		runs_free(runs);
		return shk_error_set(err, SHK_E_IO, "can't start a thread (error %d)", error);
	}
	*ret_runs = runs;
	return SHK_OK;
}

void shk_dry_runs_stop(struct shk_dry_runs *runs)
{
	if (!runs)
		return;
	shk_lock(&runs->lock);
	runs->is_stopping = true;
	(void)pthread_cond_signal(&runs->wake);
	shk_unlock(&runs->lock);
	(void)pthread_join(runs->thread, NULL); /* ours, and joined once */
	while (runs->first) {
		struct run *run = runs->first;

		runs->first = run->next;
		finish(runs, run);
	}
	runs_free(runs);
}
