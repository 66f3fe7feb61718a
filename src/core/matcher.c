#include "matcher.h"

#include <string.h>

#include "shikiri/core/resource.h"

#define MOST_STEPS      INT64_C(2000000)
#define STEPS_PER_CHECK 16
#define FIRST_SLOTS     ((size_t)8)

struct slot {
	uint64_t key; /* 0: free */
	enum shk_cel_answer answer;
};

struct shk_filter {
	struct shk_matcher *matcher;
	const struct shk_cel **expressions;
	size_t n;
	struct slot last; /* consecutive devices are mostly alike */
	struct slot *slots;
	size_t n_slots; /* a power of two */
	size_t n_used;
};

struct shk_matcher *shk_matcher_new(struct shk_arena *arena)
{
	struct shk_matcher *matcher = SHK_NEW(arena, struct shk_matcher);

	matcher->arena = arena;
	matcher->run.steps_left = MOST_STEPS;
	shk_map_init(&matcher->index, arena, 0);
	return matcher;
}

struct shk_matcher *shk_matcher_new_shared(struct shk_arena *arena)
{
	struct shk_matcher *matcher = shk_matcher_new(arena);

	matcher->is_shared = true;
	return matcher;
}

static int64_t count_work(const struct shk_matcher *matcher)
{
	return (MOST_STEPS - matcher->run.steps_left + matcher->n_tests) / STEPS_PER_CHECK;
}

int64_t shk_matcher_work(const struct shk_matcher *matcher)
{
	return matcher && !matcher->is_shared ? count_work(matcher) : 0;
}

int64_t shk_matcher_take_work(struct shk_matcher *matcher)
{
	int64_t work;

	if (!matcher)
		return 0;
	work = count_work(matcher) - matcher->taken_work;
	matcher->taken_work += work;
	return work;
}

/* --- compiling -------------------------------------------------------------------------------- */

static struct shk_filter *compile(struct shk_matcher *matcher, const char *selectors)
{
	struct shk_filter *filter = SHK_NEW(matcher->arena, struct shk_filter);
	size_t cap = 0;

	filter->matcher = matcher;
	filter->n_slots = FIRST_SLOTS;
	filter->slots = SHK_NEW_ARRAY(matcher->arena, FIRST_SLOTS, struct slot);
	do {
		const struct shk_sv text = {selectors, strcspn(selectors, SHK_NEXT_SELECTOR)};

		filter->expressions = shk_arena_grow(matcher->arena, filter->expressions, filter->n,
						     &cap, sizeof(void *));
		filter->expressions[filter->n++] =
		    shk_cel_compile(text, &matcher->run, matcher->arena);
		selectors += text.len;
	} while (*selectors++);
	return filter;
}

struct shk_filter *shk_matcher_filter(struct shk_matcher *matcher, const char *selectors)
{
	uint32_t at = (uint32_t)matcher->index.n;

	if (!selectors)
		return NULL;
	/* No number of decisions may turn a known answer into an unknown one. */
	if (matcher->is_shared && shk_map_find(&matcher->index, selectors, &at)) {
		matcher->n_tests += (int64_t)strlen(selectors) / STEPS_PER_CHECK;
		return matcher->filters[at];
	}
	if (matcher->run.steps_left <= 0)
		selectors = "";
	matcher->run.steps_left -= (int64_t)strlen(selectors) / STEPS_PER_CHECK;
	if (!shk_map_find(&matcher->index, selectors, &at)) {
		matcher->filters = shk_arena_grow(matcher->arena, matcher->filters, at,
						  &matcher->cap, sizeof(void *));
		matcher->filters[at] = compile(matcher, selectors);
		(void)shk_map_add(&matcher->index, selectors, at);
	}
	return matcher->filters[at];
}

struct shk_ask_filter shk_matcher_ask(struct shk_matcher *matcher, const struct shk_policy *policy,
				      const struct shk_device_ask *ask)
{
	const struct shk_device_class *class_ = shk_resource_class(ask->resource, policy);
	struct shk_ask_filter filter = {.lacks_class = !class_};

	if (class_) {
		filter.of_class = shk_matcher_filter(matcher, class_->selectors);
		filter.own = shk_matcher_filter(matcher, ask->selectors);
	}
	return filter;
}

/* --- testing ---------------------------------------------------------------------------------- */

/* The key's slot, or the free one that it would get. */
static struct slot *find_slot(const struct shk_filter *filter, uint64_t key)
{
	size_t at = (size_t)(key ^ key >> 32) & (filter->n_slots - 1);

	while (filter->slots[at].key != 0 && filter->slots[at].key != key)
		at = (at + 1) & (filter->n_slots - 1);
	return &filter->slots[at];
}

static void remember(struct shk_filter *filter, struct slot slot)
{
	const struct slot *old = filter->slots;
	size_t n_old = filter->n_slots;

	if (2 * ++filter->n_used > n_old) {
		filter->n_slots *= 4;
		filter->slots = SHK_NEW_ARRAY(filter->matcher->arena, filter->n_slots, struct slot);
		for (size_t i = 0; i < n_old; i++) {
			if (old[i].key != 0)
				*find_slot(filter, old[i].key) = old[i];
		}
	}
	*find_slot(filter, slot.key) = slot;
}

static uint64_t identity_of(const struct shk_device *device)
{
	return (shk_str_hash(device->driver) * 31 + shk_str_hash(device->pool)) * 31 +
	       shk_str_hash(device->name);
}

/* Unlike &&, a list of selectors stops at an error. */
static enum shk_cel_answer evaluate(const struct shk_filter *filter,
				    const struct shk_device *device)
{
	bool is_known = true;

	for (size_t i = 0; i < filter->n; i++) {
		enum shk_cel_answer answer =
		    shk_cel_evaluate(filter->expressions[i], device, &filter->matcher->run);

		if (answer == SHK_CEL_UNKNOWN)
			is_known = false;
		else if (answer != SHK_CEL_TRUE)
			return is_known ? answer : SHK_CEL_NOT_TRUE;
	}
	return is_known ? SHK_CEL_TRUE : SHK_CEL_UNKNOWN;
}

static enum shk_cel_answer look_up(struct shk_filter *filter, const struct shk_device *device)
{
	struct shk_cel_run *run = &filter->matcher->run;
	struct slot slot = *find_slot(filter, device->digest);
	uint64_t identity;

	if (slot.key != 0) {
		filter->last = slot;
		return slot.answer;
	}
	identity = identity_of(device);
	slot = *find_slot(filter, identity);
	if (slot.key != 0 || run->steps_left <= 0)
		return slot.answer;
	run->is_individual = device->digest == 0;
	slot.answer = evaluate(filter, device);
	slot.key = run->is_individual ? identity : device->digest;
	remember(filter, slot);
	return slot.answer;
}

enum shk_cel_answer shk_filter_test(struct shk_filter *filter, const struct shk_device *device)
{
	if (!filter)
		return SHK_CEL_TRUE;
	filter->matcher->n_tests++;
	return filter->last.key == device->digest && device->digest != 0 ? filter->last.answer
									 : look_up(filter, device);
}

bool shk_filter_admits(struct shk_filter *filter, const struct shk_device *device)
{
	enum shk_cel_answer answer = shk_filter_test(filter, device);

	return answer == SHK_CEL_TRUE || answer == SHK_CEL_UNKNOWN;
}

bool shk_ask_filter_admits(const struct shk_ask_filter *filter, const struct shk_device *device)
{
	return !filter->lacks_class && shk_filter_admits(filter->of_class, device) &&
	       shk_filter_admits(filter->own, device);
}

bool shk_ask_tolerates(const struct shk_device_ask *ask, const struct shk_device *device)
{
	for (size_t i = 0; i < device->n_taints; i++) {
		const struct shk_placement placement = {.tolerations = ask->tolerations,
							.n_tolerations = ask->n_tolerations};

		if (shk_taint_keeps_off(&device->taints[i], &placement))
			return false;
	}
	return true;
}
