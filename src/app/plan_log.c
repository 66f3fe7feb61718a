#include "plan_log.h"

#include "shikiri/base/log.h"

/* What the log says of an entry. Zeroed: it has none of these. */
struct standing {
	const char *turn;     /* the node of each member, joined by commas */
	const char *reserved; /* likewise */
	bool has_lapsed;
	bool backs_off;
};

static const char *const state_names[] = {
    [SHK_ENTRY_UNFIT] = "unfit",     [SHK_ENTRY_INCOMPLETE] = "incomplete",
    [SHK_ENTRY_INVALID] = "invalid", [SHK_ENTRY_BLOCKED] = "blocked",
    [SHK_ENTRY_BACKOFF] = "backoff", [SHK_ENTRY_TURN] = "turn",
};

/* NULL if there are none. */
static const char *join_places(const struct shk_entry *entry, struct shk_arena *arena)
{
	struct shk_buf text = {0};
	const char *nodes;

	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_alloc *place = shk_member_place(&entry->members[i]);

		if (place)
			shk_buf_printf(&text, "%s%s", text.len > 0 ? "," : "", place->node);
	}
	nodes = text.len > 0 ? shk_arena_strndup(arena, text.data, text.len) : NULL;
	shk_buf_fini(&text);
	return nodes;
}

static struct standing standing_of(const struct shk_entry *entry, struct shk_arena *arena)
{
	const char *nodes = entry ? join_places(entry, arena) : NULL;

	if (!entry)
		return (struct standing){0};
	return (struct standing){.turn = entry->state == SHK_ENTRY_TURN ? nodes : NULL,
				 .reserved = entry->state == SHK_ENTRY_TURN ? NULL : nodes,
				 .has_lapsed = entry->has_lapsed,
				 .backs_off = entry->state == SHK_ENTRY_BACKOFF};
}

/* One of the two entries may be NULL. */
static void log_change(const struct shk_entry *before, const struct shk_entry *after,
		       struct shk_arena *arena)
{
	const struct shk_entry *entry = after ? after : before;
	const struct standing was = standing_of(before, arena);
	const struct standing is = standing_of(after, arena);

	if (!entry ||
	    (shk_str_equals(was.turn, is.turn) && shk_str_equals(was.reserved, is.reserved) &&
	     was.has_lapsed == is.has_lapsed && was.backs_off == is.backs_off))
		return;
	shk_log(SHK_LOG_DEBUG, "queue entry changed", "namespace", entry->members->pod->namespace_,
		"pod", entry->members->pod->name, "tenant", entry->tenant, "#position",
		shk_arena_printf(arena, "%u", entry->position), "class",
		entry->is_entitled ? "guaranteed" : "borrowed", "state",
		after ? state_names[after->state] : "gone", "turn", is.turn, "reserved",
		is.reserved, "lapsed", is.has_lapsed ? "true" : NULL, "previous_turn", was.turn,
		"previous_reserved", was.reserved, NULL);
}

/* An entry is followed by its first pod. plan may be NULL. */
static const struct shk_entry *find_same(const struct shk_pending_plan *plan,
					 const struct shk_entry *entry)
{
	const struct shk_member *member =
	    plan ? shk_pending_member(plan, entry->members->pod->uid) : NULL;

	return member && member == member->entry->members ? member->entry : NULL;
}

void shk_plan_log_changes(const struct shk_pending_plan *previous,
			  const struct shk_pending_plan *plan)
{
	struct shk_arena arena = {0};

	if (!shk_log_enabled(SHK_LOG_DEBUG))
		return;
	for (size_t i = 0; previous && i < previous->n_entries; i++) {
		if (!find_same(plan, previous->entries[i]))
			log_change(previous->entries[i], NULL, &arena);
	}
	for (size_t i = 0; i < plan->n_entries; i++)
		log_change(find_same(previous, plan->entries[i]), plan->entries[i], &arena);
	shk_arena_fini(&arena);
}
