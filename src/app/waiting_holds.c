#include "waiting_priv.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/mirror/block.h"

#define MOST_HELD (2 * SHK_HOLDS_MAX) /* live ones and marks of lapsed ones */

/* --- one hold --- */

static void copy_hold(struct shk_block *block, const struct shk_hold *from, struct shk_hold *to)
{
	*to = *from;
	to->uid = shk_block_text(block, from->uid);
	to->tenant = shk_block_text(block, from->tenant);
	to->subtenant = shk_block_text(block, from->subtenant);
	to->domain = shk_block_text(block, from->domain);
	to->model = shk_block_text(block, from->model);
	to->node_pool = shk_block_text(block, from->node_pool);
	to->node = shk_block_text(block, from->node);
	to->pool_resource = shk_block_text(block, from->pool_resource);
	to->resources = shk_block_vector(block, &from->resources);
	to->claims = shk_block_claims(block, &from->claims);
}

static struct held *held_new(const struct shk_hold *hold)
{
	struct shk_block block = {0};
	struct shk_hold measured;
	struct held *held;

	copy_hold(&block, hold, &measured);
	held = calloc(1, sizeof *held + block.used);
	if (!held)
		abort();
	held->size = block.used;
	block = (struct shk_block){.base = (char *)(held + 1)};
	copy_hold(&block, hold, &held->hold);
	return held;
}

/* --- those that hold something --- */

/* Where uid stands, or where it would have to. */
static size_t place_of(const struct shk_waitlist *list, const char *uid)
{
	size_t low = 0;
	size_t high = list->n_held;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (strcmp(list->held[middle]->uid, uid) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void insert(struct shk_waitlist *list, struct entry *entry)
{
	size_t at = place_of(list, entry->uid);

	if (list->n_held == list->cap_held) {
		list->cap_held = list->cap_held ? list->cap_held * 2 : 64;
		list->held = realloc(list->held, list->cap_held * sizeof(void *));
		if (!list->held)
			abort();
	}
	memmove(&list->held[at + 1], &list->held[at], (list->n_held - at) * sizeof(void *));
	list->held[at] = entry;
	list->n_held++;
}

void waitlist_unhold(struct shk_waitlist *list, struct entry *entry)
{
	size_t at;

	if (!entry->held)
		return;
	at = place_of(list, entry->uid);
	waitlist_retire(list, entry->held);
	entry->held = NULL;
	list->n_held--;
	memmove(&list->held[at], &list->held[at + 1], (list->n_held - at) * sizeof(void *));
}

static size_t count_live(const struct shk_waitlist *list, const char *group_name, int64_t now_ms)
{
	size_t n = 0;

	for (size_t i = 0; i < list->n_held; i++) {
		n += now_ms < list->held[i]->held->ends_ms &&
		     (!group_name || strcmp(list->held[i]->group->name, group_name) == 0);
	}
	return n;
}

static bool has_room(const struct shk_waitlist *list, const char *group_name, int64_t now_ms)
{
	/* Below the smaller cap there is room whoever holds them. */
	if (list->n_held < SHK_HOLDS_PER_TENANT)
		return true;
	return list->n_held < MOST_HELD && count_live(list, NULL, now_ms) < SHK_HOLDS_MAX &&
	       count_live(list, group_name, now_ms) < SHK_HOLDS_PER_TENANT;
}

static void expire(struct shk_waitlist *list, int64_t now_ms)
{
	int64_t next_end_ms = INT64_MAX;
	size_t kept = 0;

	if (now_ms < list->next_end_ms)
		return;
	for (size_t i = 0; i < list->n_held; i++) {
		struct entry *entry = list->held[i];

		if (now_ms >= entry->held->forgotten_ms) {
			waitlist_retire(list, entry->held);
			entry->held = NULL;
			continue;
		}
		if (entry->held->forgotten_ms < next_end_ms)
			next_end_ms = entry->held->forgotten_ms;
		list->held[kept++] = entry;
	}
	list->n_held = kept;
	list->next_end_ms = next_end_ms;
}

/* --- what is asked of them --- */

/* What is there is moved; its end stays. */
static void move(struct shk_waitlist *list, struct entry *entry, const struct shk_hold *hold)
{
	struct held *fresh = held_new(hold);

	fresh->ends_ms = entry->held->ends_ms;
	fresh->forgotten_ms = entry->held->forgotten_ms;
	waitlist_retire(list, entry->held);
	fresh->since = list->n_changes;
	entry->held = fresh;
}

static bool put(struct shk_waitlist *list, const struct shk_hold *hold, const char *group_name,
		int64_t ttl_ms, int64_t now_ms)
{
	struct entry *entry;

	expire(list, now_ms);
	entry = waitlist_find(list, hold->uid);
	if (entry && entry->held) {
		if (now_ms >= entry->held->ends_ms)
			return false;
		move(list, entry, hold);
		return true;
	}
	if (ttl_ms <= 0 || !has_room(list, group_name, now_ms))
		return false;
	entry = waitlist_open(list, hold->uid, group_name);
	if (!entry)
		return false;
	entry->held = held_new(hold);
	entry->held->ends_ms = now_ms + ttl_ms;
	entry->held->forgotten_ms = now_ms + 2 * ttl_ms;
	entry->held->since = ++list->n_changes;
	insert(list, entry);
	if (entry->held->forgotten_ms < list->next_end_ms)
		list->next_end_ms = entry->held->forgotten_ms;
	return true;
}

bool shk_waitlist_hold(struct shk_waitlist *list, const struct shk_hold *hold,
		       const char *group_name, int64_t ttl_ms, int64_t now_ms)
{
	bool is_made;

	shk_lock(&list->lock);
	is_made = put(list, hold, group_name, ttl_ms, now_ms);
	shk_unlock(&list->lock);
	return is_made;
}

void shk_waitlist_refused(struct shk_waitlist *list, const char *uid, int64_t now_ms)
{
	struct entry *entry;

	shk_lock(&list->lock);
	entry = waitlist_find(list, uid);
	if (entry && entry->held && now_ms < entry->held->ends_ms)
		waitlist_unhold(list, entry);
	shk_unlock(&list->lock);
}

static const char *moved(const char *text, const struct held *from, const char *to)
{
	return text ? to + (text - (const char *)(from + 1)) : NULL;
}

/* One piece, in which everything stands where it stood: much cheaper than text by text. */
void waitlist_copy_hold(const struct held *held, struct shk_arena *arena, struct shk_hold *ret_hold)
{
	char *block = shk_arena_alloc(arena, held->size);
	struct shk_hold hold = held->hold;
	size_t items_at = (size_t)((const char *)hold.resources.items - (const char *)(held + 1));
	struct shk_amount *items = (void *)(block + items_at);
	struct shk_claim_charge *claims =
	    (void *)(block + ((const char *)hold.claims.items - (const char *)(held + 1)));

	memcpy(block, held + 1, held->size);
	hold.uid = moved(hold.uid, held, block);
	hold.tenant = moved(hold.tenant, held, block);
	hold.subtenant = moved(hold.subtenant, held, block);
	hold.domain = moved(hold.domain, held, block);
	hold.model = moved(hold.model, held, block);
	hold.node_pool = moved(hold.node_pool, held, block);
	hold.node = moved(hold.node, held, block);
	hold.pool_resource = moved(hold.pool_resource, held, block);
	hold.resources.items = items;
	for (size_t i = 0; i < hold.resources.n; i++)
		items[i].resource = moved(items[i].resource, held, block);
	hold.claims.items = claims;
	for (size_t i = 0; i < hold.claims.n; i++) {
		claims[i].claim = moved(claims[i].claim, held, block);
		claims[i].amount.resource = moved(claims[i].amount.resource, held, block);
	}
	*ret_hold = hold;
}

/* Those of now_ms; the change is written. */
static const struct shk_hold *take(struct shk_waitlist *list, struct shk_instant *instant,
				   struct shk_arena *arena, size_t *ret_n)
{
	struct shk_hold *live;
	size_t n = 0;

	shk_lock(&list->lock);
	expire(list, instant->now_ms);
	live = SHK_NEW_ARRAY(arena, list->n_held, struct shk_hold);
	for (size_t i = 0; i < list->n_held; i++) {
		if (instant->now_ms < list->held[i]->held->ends_ms)
			waitlist_copy_hold(list->held[i]->held, arena, &live[n++]);
	}
	instant->change = list->n_changes;
	shk_unlock(&list->lock);
	*ret_n = n;
	return live;
}

/* Both sorted by uid. A pod is on its way in once: what is kept for it on its node says more than
 * the hold that it got when it passed filter. */
static size_t merge(const struct shk_hold *claims, size_t n_claims, const struct shk_hold *holds,
		    size_t n_holds, struct shk_hold *merged)
{
	size_t claim = 0;
	size_t n = 0;

	for (size_t hold = 0; hold < n_holds || claim < n_claims;) {
		int order = hold == n_holds     ? -1
			    : claim == n_claims ? 1
						: strcmp(claims[claim].uid, holds[hold].uid);

		merged[n] = order <= 0 ? claims[claim] : holds[hold];
		merged[n++].has_passed = order == 0;
		claim += order <= 0;
		hold += order >= 0;
	}
	return n;
}

/* moment: with the holds alone. */
static struct shk_moment with_claims(struct shk_moment moment, const struct shk_edition *edition,
				     struct shk_arena *arena)
{
	struct shk_hold *merged;

	if (edition->n_claims == 0)
		return moment;
	merged = SHK_NEW_ARRAY(arena, moment.n_holds + edition->n_claims, struct shk_hold);
	moment.n_holds =
	    merge(edition->claims, edition->n_claims, moment.holds, moment.n_holds, merged);
	moment.holds = merged;
	return moment;
}

/* The change is written. */
static struct shk_moment moment_at(struct shk_waitlist *list, const struct shk_edition *edition,
				   struct shk_instant *instant, struct shk_arena *arena)
{
	struct shk_moment moment = {.now_s = instant->now_s};

	moment.holds = take(list, instant, arena, &moment.n_holds);
	return with_claims(moment, edition, arena);
}

struct shk_moment shk_waitlist_moment(struct shk_waitlist *list, const struct shk_edition *edition,
				      int64_t now_ms, struct shk_arena *arena)
{
	struct shk_instant instant = {.now_ms = now_ms, .now_s = shk_clock_wall_s()};

	return moment_at(list, edition, &instant, arena);
}

struct shk_moment shk_waitlist_moment_noted(struct shk_waitlist *list,
					    const struct shk_edition *edition,
					    struct shk_arena *arena,
					    struct shk_instant *ret_instant)
{
	*ret_instant =
	    (struct shk_instant){.now_ms = shk_clock_boot_ms(), .now_s = shk_clock_wall_s()};
	return moment_at(list, edition, ret_instant, arena);
}

struct shk_moment shk_waitlist_moment_again(struct shk_waitlist *list,
					    const struct shk_edition *edition,
					    const struct shk_instant *instant,
					    struct shk_arena *arena)
{
	struct shk_moment moment = {.now_s = instant->now_s};

	moment.holds = waitlist_holds_again(list, instant, arena, &moment.n_holds);
	return with_claims(moment, edition, arena);
}

int64_t shk_waitlist_next_end_ms(struct shk_waitlist *list, int64_t now_ms)
{
	int64_t next_ms = INT64_MAX;

	shk_lock(&list->lock);
	for (size_t i = 0; i < list->n_held; i++) {
		int64_t ends_ms = list->held[i]->held->ends_ms;

		if (now_ms < ends_ms && ends_ms < next_ms)
			next_ms = ends_ms;
	}
	shk_unlock(&list->lock);
	return next_ms;
}
