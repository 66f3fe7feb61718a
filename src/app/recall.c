#include "recall.h"

#include <pthread.h>
#include <stdlib.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/mirror/kept.h"

#define POD_BYTES  ((size_t)1536) /* of a usual pod */
#define HOLD_BYTES ((size_t)512)  /* of the hold that a decision makes or ends */

/* One with what it costs. An edition is paid for by the last decision that needs it. */
struct place {
	struct shk_recalled *recalled; /* reference */
	size_t bytes;
};

struct shk_recall {
	pthread_mutex_t lock; /* guards all */
	struct shk_waitlist *waitlist;
	size_t most_bytes;
	size_t bytes;
	uint64_t next;                        /* number */
	size_t n;                             /* so many before that are there */
	uint64_t forgotten;                   /* change of holds: what was before isn't known */
	struct place places[SHK_RECALL_MOST]; /* by number, modulo */
};

/* --- one decision --------------------------------------------------------------------------- */

static void free_recalled(struct shk_object *object)
{
	struct shk_recalled *recalled = (struct shk_recalled *)object;

	shk_edition_unref(recalled->edition);
	shk_arena_fini(&recalled->arena);
	free(recalled);
}

static void keep_nodes(struct shk_recalled *recalled, const struct shk_inquiry *call,
		       size_t n_others)
{
	struct shk_arena *arena = &recalled->arena;
	const char **others = SHK_NEW_ARRAY(arena, n_others, const char *);

	recalled->nodes = shk_node_set_copy(&call->nodes, arena);
	if (call->withheld.n_words > 0)
		recalled->withheld = shk_node_set_copy(&call->withheld, arena);
	recalled->withheld_for = call->withheld_for;
	recalled->precedes_nominations = call->precedes_nominations;
	recalled->is_deferred = call->question.is_deferred;
	recalled->others = others;
	for (size_t i = 0; recalled->n_others < n_others; i++) {
		if (!call->candidates[i].node)
			others[recalled->n_others++] =
			    shk_arena_strdup(arena, call->args->names[i]);
	}
}

static void sum_up(struct shk_recalled *recalled, const struct shk_inquiry *call)
{
	const struct shk_decision *decision = &call->decision;
	const struct shk_tenant *tenant = decision->identity.tenant;
	struct shk_arena *arena = &recalled->arena;
	struct shk_decided *decided = &recalled->decided;

	*decided = (struct shk_decided){
	    .at_s = recalled->instant.now_s,
	    .namespace_ = recalled->pod->namespace_,
	    .name = recalled->pod->name,
	    .uid = recalled->pod->uid,
	    .tenant = tenant ? shk_arena_strdup(arena, tenant->name) : NULL,
	    .reason = SHK_FITS,
	    .n_asked = decision->n,
	    .n_passed = decision->n_feasible,
	    .ledger_seq = call->view.ledger_seq,
	};
	if (decision->n_feasible > 0) {
		decided->node = shk_arena_strdup(arena, call->candidates[decision->order[0]].name);
		return;
	}
	decided->reason = decision->furthest;
	decided->subject = shk_arena_strdup(arena, shk_inquiry_subject(call));
}

/* Without a number and an edition. */
static struct shk_recalled *recalled_new(const struct shk_inquiry *call,
					 const struct shk_instant *instant, size_t n_others)
{
	struct shk_recalled *recalled = shk_object_alloc(sizeof *recalled, free_recalled);

	shk_arena_init(&recalled->arena, POD_BYTES + sizeof(struct shk_scoring) +
					     call->nodes.n_words * sizeof(uint64_t));
	recalled->pod = shk_pod_copy(&call->args->pod, &recalled->arena);
	recalled->instant = *instant;
	recalled->not_ready = call->view.not_ready;
	recalled->is_first = call->is_first;
	keep_nodes(recalled, call, n_others);
	sum_up(recalled, call);
	recalled->scoring = shk_scoring_of(&call->decision, call->candidates, &recalled->arena);
	return recalled;
}

/* --- the ring ------------------------------------------------------------------------------- */

struct shk_recall *shk_recall_new(struct shk_waitlist *waitlist, size_t most_bytes)
{
	struct shk_recall *recall = calloc(1, sizeof *recall);

	if (!recall || pthread_mutex_init(&recall->lock, NULL) != 0)
		abort();
	recall->waitlist = waitlist;
	recall->most_bytes = most_bytes;
	recall->next = (uint64_t)shk_clock_wall_s() * 1000; /* above those of an earlier process */
	return recall;
}

static struct place *place_of(struct shk_recall *recall, uint64_t number)
{
	return &recall->places[number % SHK_RECALL_MOST];
}

/* The oldest one, whose reference is the caller's from now on. */
static struct shk_recalled *take_oldest(struct shk_recall *recall)
{
	struct place *place = place_of(recall, recall->next - recall->n);
	struct shk_recalled *recalled = place->recalled;

	recall->bytes -= place->bytes;
	recall->n--;
	recall->forgotten = recalled->instant.change;
	*place = (struct place){0};
	return recalled;
}

void shk_recall_free(struct shk_recall *recall)
{
	if (!recall)
		return;
	while (recall->n > 0)
		shk_object_unref(&take_oldest(recall)->head);
	(void)pthread_mutex_destroy(&recall->lock); /* nobody holds it any more */
	free(recall);
}

/* That of the newest decision, if nothing has changed since. */
static struct shk_edition *keep_edition(struct shk_recall *recall,
					const struct shk_edition *edition)
{
	struct place *newest = recall->n > 0 ? place_of(recall, recall->next - 1) : NULL;
	struct shk_edition *last = newest ? newest->recalled->edition : NULL;
	size_t weight;

	if (last && last->view.version == edition->view.version)
		return shk_edition_ref(last);
	if (newest) {
		weight = shk_edition_weigh(last, edition);
		newest->bytes += weight;
		recall->bytes += weight;
	}
	return shk_edition_keep(edition);
}

static void put(struct shk_recall *recall, const struct shk_edition *edition,
		struct shk_recalled *recalled)
{
	size_t bytes = sizeof *recalled + recalled->arena.used + HOLD_BYTES;

	recalled->edition = keep_edition(recall, edition);
	recalled->decided.policy = recalled->edition->policy->policy.hash;
	recalled->decided.number = recall->next;
	*place_of(recall, recall->next++) = (struct place){recalled, bytes};
	recall->bytes += bytes;
	recall->n++;
}

/* Makes room for one more; they are linked by older. */
static struct shk_recalled *drop_some(struct shk_recall *recall)
{
	struct shk_recalled *dropped = NULL;

	while (recall->n == SHK_RECALL_MOST ||
	       (recall->n > 0 && recall->bytes > recall->most_bytes)) {
		struct shk_recalled *oldest = take_oldest(recall);

		oldest->older = dropped;
		dropped = oldest;
	}
	return dropped;
}

void shk_recall_add(struct shk_recall *recall, const struct shk_inquiry *call,
		    const struct shk_instant *instant)
{
	size_t n_others = call->question.n - shk_node_set_count(&call->nodes);
	struct shk_recalled *recalled;
	struct shk_recalled *dropped;
	uint64_t forgotten;
	bool is_late;

	if (call->args->full_nodes && n_others > 0)
		return;
	recalled = recalled_new(call, instant, n_others);
	shk_lock(&recall->lock);
	dropped = drop_some(recall);
	forgotten = recall->forgotten;
	is_late = instant->change < forgotten; /* many others were faster */
	if (!is_late)
		put(recall, call->edition, recalled);
	shk_unlock(&recall->lock);
	if (is_late)
		shk_object_unref(&recalled->head);
	if (dropped)
		shk_waitlist_forget(recall->waitlist, forgotten);
	while (dropped) {
		struct shk_recalled *older = dropped->older;

		shk_object_unref(&dropped->head);
		dropped = older;
	}
}

/* --- looking -------------------------------------------------------------------------------- */

struct shk_recalled *shk_recall_get(struct shk_recall *recall, uint64_t number)
{
	struct shk_recalled *found = NULL;

	shk_lock(&recall->lock);
	if (number < recall->next && recall->next - number <= recall->n)
		found = (struct shk_recalled *)shk_object_ref(
		    &place_of(recall, number)->recalled->head);
	shk_unlock(&recall->lock);
	return found;
}

struct shk_recalled **shk_recall_all(struct shk_recall *recall, struct shk_arena *arena,
				     size_t *ret_n)
{
	struct shk_recalled **all;

	shk_lock(&recall->lock);
	all = SHK_NEW_ARRAY(arena, recall->n, struct shk_recalled *);
	for (size_t i = 0; i < recall->n; i++)
		all[i] = (struct shk_recalled *)shk_object_ref(
		    &place_of(recall, recall->next - 1 - i)->recalled->head);
	*ret_n = recall->n;
	shk_unlock(&recall->lock);
	return all;
}

const struct shk_scoring *shk_recall_scoring(struct shk_recall *recall, const char *uid,
					     struct shk_arena *arena)
{
	const struct shk_scoring *scoring = NULL;

	shk_lock(&recall->lock);
	for (size_t i = 0; i < recall->n; i++) {
		const struct shk_recalled *recalled =
		    place_of(recall, recall->next - 1 - i)->recalled;

		if (shk_str_equals(recalled->decided.uid, uid)) {
			scoring = shk_scoring_copy(recalled->scoring, arena);
			break;
		}
	}
	shk_unlock(&recall->lock);
	return scoring;
}

size_t shk_recall_bytes(struct shk_recall *recall)
{
	size_t bytes;

	shk_lock(&recall->lock);
	bytes = recall->bytes;
	shk_unlock(&recall->lock);
	return bytes;
}
