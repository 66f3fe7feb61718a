#include "evicter.h"

#include <stdlib.h>

#include "shikiri/base/lock.h"

#define BY_HAND (UINT64_C(1) << 63) /* in ids: reclaims count theirs from 1 */

struct eviction {
	struct eviction *next; /* while a question is open */
	struct shk_evicter *evicter;
	struct shk_loop *loop;
	struct shk_feed *feed;
	struct shk_command *command; /* NULL: the state thread has it, or had */
	struct shk_answer said;      /* by the state thread; for who asked, in the end */
	struct shk_answer *answer;
	struct shk_kube_request pod; /* in arena */
	struct shk_arena arena;
	bool is_dry_run;
	bool is_for_layout;
};

struct shk_evicter {
	const struct shk_config *config;
	pthread_mutex_t lock; /* guards the rest */
	struct eviction *open;
	uint64_t last_id;
};

struct shk_evicter *shk_evicter_new(const struct shk_config *config)
{
	struct shk_evicter *evicter = calloc(1, sizeof *evicter);

	if (!evicter || pthread_mutex_init(&evicter->lock, NULL) != 0)
		abort();
	evicter->config = config;
	return evicter;
}

void shk_evicter_free(struct shk_evicter *evicter)
{
	if (!evicter)
		return;
	(void)pthread_mutex_destroy(&evicter->lock); /* nobody holds it any more */
	free(evicter);
}

/* --- the end ---------------------------------------------------------------------------------- */

static void end(struct eviction *eviction)
{
	struct shk_answer *answer = eviction->answer;

	answer->status = eviction->said.status;
	answer->error = eviction->said.error;
	answer->body = eviction->said.body;
	shk_command_free(eviction->command);
	shk_arena_fini(&eviction->arena);
	free(eviction);
	answer->done(answer);
}

static void refuse(struct eviction *eviction, enum shk_kube_outcome outcome, const char *words)
{
	static const struct {
		enum shk_status status;
		const char *sentence;
	} refusals[] = {
	    [SHK_KUBE_LOST] = {SHK_E_UNAVAILABLE, "the outcome of the eviction is unknown"},
	    [SHK_KUBE_CONFLICT] = {SHK_E_CONFLICT,
				   "the pod was replaced by another with the same name"},
	    [SHK_KUBE_PROTECTED] = {SHK_E_CONFLICT, "a PodDisruptionBudget protects it"},
	    [SHK_KUBE_UNSENT] = {SHK_E_UNAVAILABLE, "the API server is unavailable"},
	};
	const struct shk_kube_request *pod = &eviction->pod;
	struct shk_answer *said = &eviction->said;

	if (outcome == SHK_KUBE_LOST && pod->is_dry_run)
		outcome = SHK_KUBE_UNSENT; /* nothing has happened yet */
	shk_buf_fini(&said->body);
	if (outcome == SHK_KUBE_REFUSED)
		said->status = shk_error_set(&said->error, SHK_E_PERMISSION,
					     "shikirid lacks the RBAC permission to evict pods; "
					     "see docs/guide/tasks.md#evict-a-pod (%s)",
					     words);
	else
		said->status =
		    shk_error_set(&said->error, refusals[outcome].status, "%s/%s: %s: %s",
				  pod->namespace_, pod->name, refusals[outcome].sentence, words);
	end(eviction);
}

/* --- the API server --------------------------------------------------------------------------- */

static void open_question(struct shk_evicter *evicter, struct eviction *eviction)
{
	shk_lock(&evicter->lock);
	eviction->pod.id = BY_HAND | ++evicter->last_id;
	eviction->next = evicter->open;
	evicter->open = eviction;
	shk_unlock(&evicter->lock);
}

/* NULL: none of ours has that id. */
static struct eviction *close_question(struct shk_evicter *evicter, uint64_t id)
{
	struct eviction **at = &evicter->open;
	struct eviction *eviction;

	shk_lock(&evicter->lock);
	while (*at && (*at)->pod.id != id)
		at = &(*at)->next;
	eviction = *at;
	if (eviction)
		*at = eviction->next;
	shk_unlock(&evicter->lock);
	return eviction;
}

static void ask(struct eviction *eviction, bool is_dry_run)
{
	struct shk_evicter *evicter = eviction->evicter;
	uint64_t id;

	eviction->pod.is_dry_run = is_dry_run;
	open_question(evicter, eviction);
	id = eviction->pod.id;
	if (shk_feed_evict(eviction->feed, &eviction->pod))
		return; /* it may have ended by now */
	refuse(close_question(evicter, id), SHK_KUBE_UNSENT, "too many requests are queued");
}

static void succeed(struct eviction *eviction)
{
	struct shk_kube_request event = eviction->pod;

	event.reason = "GPUReclaimed";
	event.message = eviction->is_for_layout
			    ? "evicted to change the node's MIG layout for a higher-priority pod"
			    : "evicted by an administrator; the audit log has the reason";
	event.warning = true;
	(void)shk_feed_event(eviction->feed, &event); /* events are lost first */
	end(eviction);
}

/* --- the audit -------------------------------------------------------------------------------- */

static void note(struct eviction *eviction)
{
	struct shk_command *command = eviction->command;

	eviction->command = NULL;
	shk_loop_submit(eviction->loop, command);
}

static void noted(struct shk_answer *answer)
{
	struct eviction *eviction = answer->context;

	if (answer->status || eviction->is_dry_run || !eviction->feed)
		end(eviction);
	else
		ask(eviction, false);
}

bool shk_evicter_answered(struct shk_evicter *evicter, const struct shk_kube_reply *reply)
{
	struct eviction *eviction = close_question(evicter, reply->id);

	if (!eviction)
		return false;
	if (reply->outcome != SHK_KUBE_OK && reply->outcome != SHK_KUBE_NOT_FOUND)
		refuse(eviction, reply->outcome, reply->message);
	else if (eviction->command)
		note(eviction);
	else
		succeed(eviction);
	return true;
}

/* --- the beginning ---------------------------------------------------------------------------- */

void shk_evicter_begin(struct shk_evicter *evicter, struct shk_loop *loop, struct shk_feed *feed,
		       const struct shk_alloc *alloc, struct shk_command *command)
{
	struct eviction *eviction = calloc(1, sizeof *eviction);

	if (!eviction)
		abort();
	*eviction = (struct eviction){
	    .evicter = evicter,
	    .loop = loop,
	    .feed = feed,
	    .command = command,
	    .said = {.done = noted, .context = eviction},
	    .answer = command->answer,
	    .is_dry_run = command->release.dry_run,
	    .is_for_layout = shk_str_equals(command->caller.source, SHK_SOURCE_REPARTITION),
	};
	shk_arena_init(&eviction->arena, 1024);
	eviction->pod.namespace_ = shk_arena_strdup(&eviction->arena, alloc->namespace_);
	eviction->pod.name = shk_arena_strdup(&eviction->arena, alloc->name);
	eviction->pod.uid = shk_arena_strdup(&eviction->arena, alloc->uid);
	command->answer = &eviction->said;
	if (!feed)
		note(eviction);
	else if (evicter->config->mode == SHK_MODE_ADVISE)
		refuse(eviction, SHK_KUBE_REFUSED, "it runs in advise mode");
	else
		ask(eviction, true);
}
