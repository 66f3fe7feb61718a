#include "shikiri/core/shared_claims.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

#define NO_HOLD UINT32_MAX

const char *shk_claims_key(const struct shk_resource_claim *claim, struct shk_arena *arena)
{
	if (claim->is_template)
		return "";
	/* A claim from a manifest has no UID yet. */
	return claim->uid ? claim->uid
			  : shk_arena_printf(arena, "%s/%s", claim->namespace_, claim->name);
}

/* --- one pod ---------------------------------------------------------------------------------- */

int64_t shk_claims_waived(const struct shk_claim_charges *claims, const char *resource)
{
	int64_t sum = 0;

	for (size_t i = 0; i < claims->n; i++) {
		const struct shk_claim_charge *item = &claims->items[i];

		if (item->is_waived && strcmp(item->amount.resource, resource) == 0)
			sum = shk_add_saturated(sum, item->amount.count);
	}
	return sum;
}

int64_t shk_alloc_charged(const struct shk_alloc *alloc, size_t i)
{
	const struct shk_amount *amount = &alloc->resources.items[i];
	int64_t waived = shk_claims_waived(&alloc->claims, amount->resource);

	return amount->count > waived ? amount->count - waived : 0;
}

/* Moves the item's parts out of the charge if it is waived, and into it otherwise. */
static void adjust(struct shk_charge *charge, const struct shk_claim_charge *item)
{
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++) {
		int64_t *parts = &charge->parts[unit];

		if (item->is_waived)
			*parts = *parts > item->parts[unit] ? *parts - item->parts[unit] : 0;
		else
			*parts = shk_add_saturated(*parts, item->parts[unit]);
	}
}

void shk_claims_discount(const struct shk_claim_charges *claims, struct shk_charge *charge)
{
	for (size_t i = 0; i < claims->n; i++) {
		if (claims->items[i].is_waived)
			adjust(charge, &claims->items[i]);
	}
}

struct shk_alloc shk_claims_part(const struct shk_alloc *alloc, size_t i)
{
	struct shk_alloc part = *alloc;

	part.resources = (struct shk_vector){.items = &alloc->claims.items[i].amount, .n = 1};
	part.claims.n = 0;
	memcpy(part.charge.parts, alloc->claims.items[i].parts, sizeof part.charge.parts);
	return part;
}

/* Waives the items that payers assigns to another index than self. Returns whether any changed. */
static bool apply_payers(struct shk_claim_charges *claims, struct shk_charge *charge,
			 const uint32_t *payers, size_t self, struct shk_arena *arena)
{
	struct shk_claim_charge *items = NULL;

	for (size_t i = 0; i < claims->n; i++) {
		if (claims->items[i].is_waived == (payers[i] != self))
			continue;
		if (!items) {
			items = SHK_NEW_ARRAY(arena, claims->n, struct shk_claim_charge);
			claims->items = memcpy(items, claims->items, claims->n * sizeof *items);
		}
		items[i].is_waived = !items[i].is_waived;
		adjust(charge, &items[i]);
	}
	return items != NULL;
}

/* --- users of a claim ------------------------------------------------------------------------- */

static bool uses(const struct shk_alloc *alloc, const char *key)
{
	for (size_t i = 0; i < alloc->claims.n && *key; i++) {
		if (strcmp(alloc->claims.items[i].claim, key) == 0)
			return true;
	}
	return false;
}

const struct shk_alloc *shk_claims_user(const struct shk_resident *residents, size_t n,
					const char *key)
{
	for (size_t i = 0; i < n && *key; i++) {
		if (uses(residents[i].alloc, key))
			return residents[i].alloc;
	}
	return NULL;
}

bool shk_claims_are_shared(const struct shk_resident *residents, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < residents[i].alloc->claims.n; k++) {
			if (residents[i].alloc->claims.items[k].is_waived)
				return true;
		}
	}
	return false;
}

/* Adds to found (may be NULL) the wanted claims that residents use. Returns whether there are any.
 */
static bool find_used(const struct shk_node *node, const struct shk_map *wanted,
		      struct shk_map *found)
{
	bool has_any = false;

	for (size_t i = 0; i < node->n_residents && node->base->devices.n > 0; i++) {
		const struct shk_claim_charges *claims = &node->residents[i].alloc->claims;

		for (size_t k = 0; k < claims->n; k++) {
			if (!shk_map_find(wanted, claims->items[k].claim, NULL))
				continue;
			has_any = true;
			if (found)
				(void)shk_map_add(found, claims->items[k].claim, NO_HOLD);
		}
	}
	return has_any;
}

static struct shk_map keys_of(const struct shk_claim *claim, struct shk_arena *arena)
{
	struct shk_map keys;

	shk_map_init(&keys, arena, 0);
	for (size_t i = 0; claim && i < claim->n_requests; i++) {
		if (*claim->requests[i].key)
			(void)shk_map_add(&keys, claim->requests[i].key, NO_HOLD);
	}
	return keys;
}

const char *shk_claims_node(const struct shk_view *view, const struct shk_claim *claim,
			    struct shk_arena *arena)
{
	const struct shk_map keys = keys_of(claim, arena);
	const char *node = NULL;

	for (size_t i = 0; i < view->n_nodes && keys.n > 0; i++) {
		if (find_used(view->nodes[i], &keys, NULL))
			node = node ? "" : view->nodes[i]->base->facts->name;
	}
	return node;
}

/* --- which pod pays --------------------------------------------------------------------------- */

/* self pays for the claims that have no payer yet. With a node, claims are told apart by it: a
 * claim can be allocated anew elsewhere while a force-deleted pod still has its old devices. */
static const uint32_t *find_payers(struct shk_map *paid, const struct shk_claim_charges *claims,
				   const char *node, size_t self)
{
	uint32_t *payers = SHK_NEW_ARRAY(paid->arena, claims->n, uint32_t);

	for (size_t i = 0; i < claims->n; i++) {
		const char *key = claims->items[i].claim;

		payers[i] = (uint32_t)self;
		if (*key && node)
			key = shk_arena_printf(paid->arena, "%s %s", node, key);
		if (*key && !shk_map_add(paid, key, payers[i]))
			(void)shk_map_find(paid, key, &payers[i]);
	}
	return payers;
}

const struct shk_claims_payment *shk_claims_assign(const struct shk_alloc *const *allocs, size_t n,
						   struct shk_arena *arena)
{
	struct shk_claims_payment *payments = SHK_NEW_ARRAY(arena, n, struct shk_claims_payment);
	struct shk_map paid;

	shk_map_init(&paid, arena, 0);
	for (size_t i = 0; i < n; i++) {
		payments[i].alloc = allocs[i];
		if (allocs[i]->claims.n == 0)
			continue;

		struct shk_alloc alloc = *allocs[i];

		payments[i].payers = find_payers(&paid, &alloc.claims, alloc.node, i);
		if (apply_payers(&alloc.claims, &alloc.charge, payments[i].payers, i, arena))
			payments[i].alloc =
			    memcpy(SHK_NEW(arena, struct shk_alloc), &alloc, sizeof alloc);
	}
	return payments;
}

static int by_age(const void *a, const void *b)
{
	const struct shk_alloc *x = *(const struct shk_alloc *const *)a;
	const struct shk_alloc *y = *(const struct shk_alloc *const *)b;
	int order = shk_compare(x->since_s, y->since_s);

	if (order == 0)
		order = shk_compare((int64_t)x->seq, (int64_t)y->seq);
	return order != 0 ? order : strcmp(x->uid, y->uid);
}

const struct shk_claims_payment *shk_claims_assign_oldest(const struct shk_alloc **allocs, size_t n,
							  struct shk_arena *arena)
{
	shk_sort(allocs, n, n, sizeof(void *), by_age);
	return shk_claims_assign(allocs, n, arena);
}

const struct shk_moment *shk_claims_waive_holds(const struct shk_view *view,
						const struct shk_moment *moment,
						const struct shk_claim *own,
						struct shk_arena *arena)
{
	struct shk_map paid = keys_of(own, arena);
	struct shk_map held;
	struct shk_moment *waived;
	struct shk_hold *holds;

	shk_map_init(&held, arena, 0);
	for (size_t i = 0; i < moment->n_holds; i++) {
		if (moment->holds[i].claims.n > 0)
			(void)find_payers(&held, &moment->holds[i].claims, NULL, i);
	}
	if (held.n == 0 || moment->are_claims_waived)
		return moment;
	for (size_t i = 0; i < view->n_nodes; i++)
		(void)find_used(view->nodes[i], &held, &paid);
	holds = SHK_NEW_ARRAY(arena, moment->n_holds, struct shk_hold);
	for (size_t i = 0; i < moment->n_holds; i++) {
		holds[i] = moment->holds[i];
		(void)apply_payers(&holds[i].claims, &holds[i].charge,
				   find_payers(&paid, &holds[i].claims, NULL, i), i, arena);
	}
	waived = SHK_NEW(arena, struct shk_moment);
	*waived = *moment;
	waived->holds = holds;
	waived->are_claims_waived = true;
	return waived;
}

/* --- victims ---------------------------------------------------------------------------------- */

static void shift_paid(struct shk_limits *limits, const struct shk_alloc *alloc, const char *key,
		       int sign)
{
	for (size_t i = 0; i < alloc->claims.n; i++) {
		if (alloc->claims.items[i].is_waived ||
		    strcmp(alloc->claims.items[i].claim, key) != 0)
			continue;

		const struct shk_alloc part = shk_claims_part(alloc, i);

		shk_limits_shift(limits, &part, sign);
	}
}

static bool has_other_user(const struct shk_node *node, const bool *is_away, size_t resident,
			   const char *key)
{
	for (size_t i = 0; i < node->n_residents; i++) {
		if (i != resident && !is_away[i] && uses(node->residents[i].alloc, key))
			return true;
	}
	return false;
}

void shk_claims_shift(struct shk_limits *limits, const struct shk_node *node, const bool *is_away,
		      size_t resident)
{
	const struct shk_alloc *alloc = node->residents[resident].alloc;
	struct shk_alloc earlier = *alloc;
	int sign = is_away[resident] ? -1 : +1;

	shk_limits_shift(limits, alloc, sign);
	if (alloc->claims.n == 0 || !shk_claims_are_shared(node->residents, node->n_residents))
		return;
	for (size_t i = 0; i < alloc->claims.n; i++) {
		const char *key = alloc->claims.items[i].claim;

		earlier.claims.n = i;
		if (*key == '\0' || uses(&earlier, key))
			continue;
		shift_paid(limits, alloc, key, -sign);
		if (has_other_user(node, is_away, resident, key))
			continue;
		for (size_t k = 0; k < node->n_residents; k++)
			shift_paid(limits, node->residents[k].alloc, key, sign);
	}
}
