#include "pending_events.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"

#define FIRST_S  INT64_C(10)
#define APART_S  INT64_C(60)
#define REPEAT_S INT64_C(1800) /* half of the time for which the API server keeps an event */

/* --- when an event is due --------------------------------------------------------------------- */

struct shk_event_history shk_event_history_new(int64_t since_s, int64_t leads_since_s)
{
	return (struct shk_event_history){
	    .since_s = since_s, .sent_s = since_s < leads_since_s - FIRST_S ? leads_since_s : 0};
}

bool shk_event_history_is_open(const struct shk_event_history *history, int64_t now_s)
{
	if (history->sent_s == 0)
		return now_s - history->since_s >= FIRST_S;
	return now_s - history->sent_s >= (history->cause ? APART_S : FIRST_S);
}

bool shk_event_history_see(struct shk_event_history *history, uint64_t cause, int64_t now_s)
{
	bool is_steady = cause == history->seen;

	history->seen = cause;
	if (history->sent_s == 0)
		return true;
	if (history->cause == 0)
		history->cause = cause;
	if (now_s - history->sent_s < APART_S)
		return false;
	/* Repeats follow the object's age, so that a restart does not postpone them. */
	return (cause != history->cause && is_steady) ||
	       (now_s - history->since_s) / REPEAT_S >
		   (history->sent_s - history->since_s) / REPEAT_S;
}

void shk_event_history_sent(struct shk_event_history *history, int64_t now_s)
{
	history->sent_s = now_s;
	history->cause = history->seen;
}

/* --- who gets one ----------------------------------------------------------------------------- */

struct record {
	struct shk_object head;
	struct shk_event_history history;
	struct shk_last_check checked;
	int64_t listed_ms; /* the last round in which it was a target */
	char key[];
};

struct target {
	struct record *record;
	const struct shk_pending_workload *workload;
	const struct shk_pod *pod;
	bool is_controller; /* of that pod */
};

struct targets {
	struct shk_pending_events *events;
	const struct shk_publisher_round *round;
	struct shk_rotation_item *items; /* those to check */
	size_t n;
	size_t cap;
};

static struct record *open_record(struct targets *targets, const char *key, int64_t since_s)
{
	struct record *record = (struct record *)shk_index_get(&targets->events->records, key);
	size_t size = strlen(key) + 1;

	if (record)
		return record;
	record = shk_object_alloc(sizeof *record + size, shk_object_free);
	record->history = shk_event_history_new(since_s, targets->round->leads_since_s);
	memcpy(record->key, key, size);
	shk_index_put(&targets->events->records, record->key, &record->head);
	shk_object_unref(&record->head);
	return record;
}

static void add_target(struct targets *targets, const char *tenant, struct target target)
{
	const struct shk_publisher_round *round = targets->round;
	const struct shk_pod *pod = target.pod;
	/* A pod may name any UID as its owner's, so the namespace is part of that key. */
	const char *key =
	    target.is_controller
		? shk_arena_printf(round->arena, "%s/%s", pod->namespace_, pod->controller->uid)
		: pod->uid;
	struct record *record = open_record(targets, key, pod->created_s);
	bool is_listed = record->listed_ms == round->now_ms;
	struct target *kept;

	record->listed_ms = round->now_ms;
	if (is_listed || !shk_event_history_is_open(&record->history, round->moment.now_s) ||
	    !shk_publisher_is_due(round, record->checked))
		return;
	kept = SHK_NEW(round->arena, struct target);
	*kept = target;
	kept->record = record;
	targets->items = shk_arena_grow(round->arena, targets->items, targets->n, &targets->cap,
					sizeof *targets->items);
	targets->items[targets->n++] =
	    (struct shk_rotation_item){.tenant = tenant,
				       .namespace_ = pod->namespace_,
				       .checked_ms = record->checked.at_ms,
				       .subject = kept};
}

/* Outside tenants' namespaces, the pods that are not in the queue are another scheduler's matter.
 */
static void add_namespace(struct targets *targets, const struct shk_pending_namespace *namespace_)
{
	const struct shk_publisher_round *round = targets->round;
	const struct shk_identity who = shk_tenancy_identify(
	    round->view->tenancy, round->view->policy, namespace_->name, "", round->arena);

	for (size_t i = 0; i < namespace_->n_workloads; i++) {
		const struct shk_pending_workload *workload = &namespace_->workloads[i];

		for (size_t k = 0; k < workload->n_pods && k < SHK_FIRST_PODS; k++) {
			struct target target = {.workload = workload, .pod = workload->first[k]};

			if (!who.tenant && !shk_pending_member(round->plan, target.pod->uid))
				continue;
			add_target(targets, who.tenant_name, target);
			target.is_controller = true;
			if (target.pod->controller)
				add_target(targets, who.tenant_name, target);
		}
	}
}

/* A record outlives its pods for a while, because its controller may replace them. */
static void drop_unlisted(struct shk_pending_events *events,
			  const struct shk_publisher_round *round)
{
	size_t n = events->records.n;
	struct shk_object **all = shk_index_all(&events->records, round->arena);

	for (size_t i = 0; i < n; i++) {
		const struct record *record = (struct record *)all[i];

		if (record->listed_ms != round->now_ms &&
		    round->moment.now_s - record->history.sent_s >= APART_S)
			(void)shk_index_remove(&events->records,
					       shk_arena_strdup(round->arena, record->key));
	}
}

/* --- sending it ------------------------------------------------------------------------------- */

static struct shk_kube_request
make_event(const struct target *target, const struct shk_explanation *why, struct shk_arena *arena)
{
	const struct shk_pod *pod = target->pod;
	struct shk_kube_request event = {
	    .verb = SHK_KUBE_EVENT,
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .uid = pod->uid,
	    .reason = "GPUWaiting",
	    .message = shk_arena_printf(arena, "%s: %s", why->code, why->headline),
	    .warning = true,
	};

	if (why->queue.has_jobs_ahead)
		event.message = shk_arena_printf(arena, "%s. Jobs ahead for the same GPUs: %u",
						 event.message, (unsigned)why->queue.jobs_ahead);
	if (!target->is_controller)
		return event;
	event.api_version = pod->controller->api_version;
	event.kind = pod->controller->kind;
	event.name = pod->controller->name;
	event.uid = pod->controller->uid;
	event.message = shk_arena_printf(arena, "%s. This is about pod %s (%zu Pending)",
					 event.message, pod->name, target->workload->n_pods);
	return event;
}

/* A group's obstacles share one code, although waiting helps with only some of them. */
static uint64_t hash_cause(const struct shk_explanation *why)
{
	bool is_of_group =
	    strcmp(why->code, shk_reason_row(SHK_REASON_GROUP_DOES_NOT_FIT)->code) == 0;

	return shk_str_hash(is_of_group ? why->headline : why->code);
}

/* false: its event has to wait. */
static bool check_target(const struct shk_publisher_round *round, const struct target *target,
			 struct shk_write_budget *budget)
{
	const struct shk_explanation *why = shk_publisher_explain(round, target->pod);
	struct shk_event_history *history = &target->record->history;

	if (shk_event_history_see(history, hash_cause(why), round->moment.now_s)) {
		const struct shk_kube_request event = make_event(target, why, round->arena);

		if (!shk_publisher_send(round, budget, &event))
			return false;
		shk_event_history_sent(history, round->moment.now_s);
	}
	target->record->checked = shk_publisher_check(round);
	return true;
}

void shk_pending_events_write(struct shk_pending_events *events,
			      const struct shk_publisher_round *round,
			      struct shk_write_budget *budget)
{
	struct targets targets = {.events = events, .round = round};
	int64_t until_us;

	for (size_t i = 0; i < round->pending.by_name.n; i++)
		add_namespace(&targets, &round->pending.namespaces[i]);
	drop_unlisted(events, round);
	if (targets.n == 0)
		return;
	shk_rotation_sort(&events->rotation, targets.items, targets.n);
	until_us = shk_publisher_begin_checks(round);
	for (size_t i = 0; i < targets.n && check_target(round, targets.items[i].subject, budget);
	     i++) {
		shk_rotation_serve(&events->rotation, &targets.items[i]);
		if (shk_clock_thread_us() > until_us)
			break;
	}
}

void shk_pending_events_fini(struct shk_pending_events *events)
{
	shk_index_fini(&events->records);
	shk_rotation_fini(&events->rotation);
}
