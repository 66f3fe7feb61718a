#include "shikiri/mirror/kept.h"

#include "shikiri/mirror/subtenants.h"
#include "world_priv.h"

/* --- keeping -------------------------------------------------------------------------------- */

static void keep_nodes(struct shk_edition *kept, const struct shk_edition *edition)
{
	shk_object_unref(&kept->directory->head);
	kept->directory = (struct shk_directory *)shk_object_ref(&edition->directory->head);
	kept->chunks = SHK_NEW_ARRAY(&kept->arena, edition->n_chunks, struct shk_chunk *);
	kept->n_chunks = edition->n_chunks;
	for (size_t i = 0; i < edition->n_chunks; i++)
		kept->chunks[i] = (struct shk_chunk *)shk_object_ref(&edition->chunks[i]->head);
}

/* With the pods that they are for. */
static void keep_nominations(struct shk_edition *kept, const struct shk_edition *edition)
{
	struct shk_object **all = shk_index_all(&edition->nominations, &kept->arena);

	shk_index_copy(&kept->nominations, &edition->nominations);
	for (size_t i = 0; i < edition->nominations.n; i++) {
		const char *uid = ((struct shk_nomination_object *)all[i])->uid;
		struct shk_pod_object *pod = shk_edition_pod(edition, uid);

		if (pod)
			shk_index_put(&kept->pods, pod->pod.uid, &pod->head);
	}
}

/* Of the books only this can't be added up again. */
static void keep_spending(struct shk_edition *kept, const struct shk_edition *edition)
{
	const struct shk_documents *documents = &edition->documents->documents;

	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];
		const struct shk_books_tenant *found =
		    tenant->budget.period == SHK_CALENDAR_NONE &&
			    tenant->subtenants.by == SHK_SUBTENANTS_NONE
			? NULL
			: shk_books_tenant(&edition->books, tenant->name);

		if (found)
			*shk_books_spending(&kept->books, tenant->name) = found->spent;
	}
}

struct shk_edition *shk_edition_keep(const struct shk_edition *edition)
{
	struct shk_edition *kept = shk_edition_new(edition->policy, edition->documents);

	kept->view = edition->view;
	kept->loosened = edition->loosened;
	kept->is_live = edition->is_live;
	kept->is_known = edition->is_known;
	keep_nodes(kept, edition);
	keep_nominations(kept, edition);
	keep_spending(kept, edition);
	shk_index_copy(&kept->subtenants, &edition->subtenants);
	shk_index_copy(&kept->allocs, &edition->allocs);
	shk_index_copy(&kept->resource_claims, &edition->resource_claims);
	shk_index_copy(&kept->slices, &edition->slices);
	shk_index_copy(&kept->barred, &edition->barred);
	for (int mark = 0; mark < SHK_MARK_COUNT; mark++)
		shk_index_copy(&kept->marks[mark], &edition->marks[mark]);
	return kept;
}

struct shk_edition *shk_edition_revive(const struct shk_edition *kept)
{
	struct shk_world world;

	shk_world_begin(&world, kept);
	shk_world_recount(&world);
	return shk_world_publish(&world, kept->view.ledger_seq);
}

/* --- weighing ------------------------------------------------------------------------------- */

/* What hangs on one of them, about. */
#define FACTS_BYTES    ((size_t)2048)
#define ALLOC_BYTES    ((size_t)768)
#define DOCUMENT_BYTES ((size_t)4096)

static size_t weigh_node(const struct shk_node_object *node, const struct shk_node_object *newer)
{
	const struct shk_base_object *base = node->base;
	size_t size = sizeof *node + shk_arena_size(&node->arena);

	if (node == newer)
		return 0;
	if (newer && newer->base == base)
		return size;
	size += sizeof *base + shk_arena_size(&base->arena);
	return newer && newer->base->facts == base->facts ? size : size + FACTS_BYTES;
}

/* Where no node came or went, each is where it was. */
static size_t weigh_chunk(const struct shk_edition *kept, const struct shk_edition *newer, size_t i)
{
	const struct shk_chunk *chunk = kept->chunks[i];
	bool is_aligned = kept->directory == newer->directory;
	size_t size = sizeof *chunk;

	if (i < newer->n_chunks && chunk == newer->chunks[i])
		return 0;
	for (size_t k = 0; k < SHK_CHUNK_NODES && chunk->nodes[k]; k++) {
		const char *name = chunk->nodes[k]->base->facts->facts.name;
		int64_t at = is_aligned ? (int64_t)(i * SHK_CHUNK_NODES + k)
					: shk_edition_node_index(newer, name);

		size += weigh_node(chunk->nodes[k],
				   at < 0 ? NULL : shk_edition_node(newer, (size_t)at));
	}
	return size;
}

size_t shk_edition_weigh(const struct shk_edition *kept, const struct shk_edition *newer)
{
	size_t size = sizeof *kept + kept->arena.used;

	for (size_t i = 0; i < kept->n_chunks; i++)
		size += weigh_chunk(kept, newer, i);
	size += shk_index_apart(&kept->allocs, &newer->allocs, ALLOC_BYTES);
	size += shk_index_apart(&kept->resource_claims, &newer->resource_claims, ALLOC_BYTES);
	size += shk_index_apart(&kept->subtenants, &newer->subtenants, SHK_SUBTENANT_BYTES);
	size += shk_index_apart(&kept->slices, &newer->slices, FACTS_BYTES);
	if (kept->directory != newer->directory)
		size += shk_arena_size(&kept->directory->arena);
	if (kept->documents != newer->documents)
		size += shk_arena_size(&kept->documents->arena) + DOCUMENT_BYTES;
	return kept->policy == newer->policy ? size : size + DOCUMENT_BYTES;
}
