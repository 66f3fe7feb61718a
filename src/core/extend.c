/* extend.c - a view with nodes that don't exist yet: "what if there were two more of these". */
#include "shikiri/core/view.h"

#include "shikiri/core/node_health.h"

/* A view on its way to more nodes. */
struct extension {
	const struct shk_view *from;
	struct shk_arena *arena;
	const struct shk_node **added;
	size_t n;
	struct shk_map names; /* of the added ones */
};

/* Each copy is a topology domain of its own. */
static void set_hostname(struct shk_node_facts *facts, struct shk_arena *arena)
{
	struct shk_pair *labels = SHK_NEW_ARRAY(arena, facts->labels.n, struct shk_pair);

	for (size_t i = 0; i < facts->labels.n; i++) {
		labels[i] = facts->labels.items[i];
		if (shk_str_equals(labels[i].key, "kubernetes.io/hostname"))
			labels[i].value = facts->name;
	}
	facts->labels.items = labels;
}

/* Numbers that are taken are passed over, so that asking twice gives different nodes. */
static void add_copies(struct extension *extension, const struct shk_node *like, int64_t count)
{
	int64_t number = 0;

	while (count > 0) {
		struct shk_node_facts *facts;
		const char *name = shk_arena_printf(extension->arena, "%s-hypothetical-%lld",
						    like->base->facts->name, (long long)number++);

		if (shk_view_node(extension->from, name) ||
		    !shk_map_add(&extension->names, name, 0))
			continue;
		facts = SHK_NEW(extension->arena, struct shk_node_facts);
		*facts = *like->base->facts;
		facts->name = name;
		facts->uid = NULL;
		set_hostname(facts, extension->arena);
		shk_node_make_healthy(facts, extension->arena);
		extension->added[extension->n++] =
		    shk_view_imagine(extension->from, facts, like->base->slices,
				     like->base->n_slices, extension->arena);
		count--;
	}
}

size_t shk_view_extend(const struct shk_view *view, const struct shk_hypothetical *wishes, size_t n,
		       struct shk_arena *arena, struct shk_view *ret_view)
{
	struct extension extension = {.from = view, .arena = arena};
	struct shk_draft *draft;
	size_t total = 0;

	if (n == 0) {
		*ret_view = *view;
		return 0;
	}
	for (size_t i = 0; i < n; i++)
		total += (size_t)wishes[i].count;
	extension.added = SHK_NEW_ARRAY(arena, total, const struct shk_node *);
	shk_map_init(&extension.names, arena, total);
	for (size_t i = 0; i < n; i++) {
		/* Like a real node, never like another wish. */
		const struct shk_node *like = shk_view_node(view, wishes[i].like);

		if (!like)
			return i;
		add_copies(&extension, like, wishes[i].count);
	}
	draft = SHK_NEW(arena, struct shk_draft);
	shk_draft_begin(draft, view, arena);
	shk_draft_nodes(draft, extension.added, extension.n);
	*ret_view = draft->view;
	return n;
}
