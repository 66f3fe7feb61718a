#include "shikiri/core/volumes.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/view.h"

#define NAME_SIZE      ((size_t)512) /* of a pod's name and a volume's, joined */
#define NO_PROVISIONER "kubernetes.io/no-provisioner"

const char *shk_storage_kind_name(enum shk_storage_kind kind)
{
	static const char *const names[SHK_STORAGE_KINDS] = {
	    "PersistentVolumeClaim", "PersistentVolume", "StorageClass", "CSIDriver"};

	return names[kind];
}

const struct shk_storage *shk_storage_default(const struct shk_storage *best,
					      const struct shk_storage *other)
{
	if (!other->is_default)
		return best;
	if (best && best->created_s == other->created_s)
		return strcmp(best->name, other->name) < 0 ? best : other;
	return best && best->created_s > other->created_s ? best : other;
}

bool shk_snapshot_lists(const struct shk_storage *items, size_t n, enum shk_storage_kind kind)
{
	for (size_t i = 0; i < n; i++) {
		if (items[i].kind == kind ||
		    (kind == SHK_STORAGE_DRIVER && items[i].kind == SHK_STORAGE_CLASS))
			return true;
	}
	return false;
}

uint32_t shk_storage_owner(const char *uid)
{
	return uid ? (uint32_t)shk_str_hash(uid) | 1 : 0;
}

/* --- one claim -------------------------------------------------------------------------------- */

struct reduction {
	const struct shk_node_terms *nodes[2]; /* NULL: every node */
	const char *unready_state;
	bool is_unknown;
	bool is_exclusive;
	bool is_provisioning;
};

static const struct reduction unknown = {.is_unknown = true};

static const struct shk_storage *find(const struct shk_storage_source *source,
				      enum shk_storage_kind kind, const char *namespace_,
				      const char *name)
{
	return source->find ? source->find(source->context, kind, namespace_, name) : NULL;
}

static bool is_unknown(const struct shk_storage *object)
{
	return object->is_unknown || object->fault;
}

static struct reduction absent(const struct shk_storage_source *source, enum shk_storage_kind kind,
			       const char *state)
{
	const struct reduction unready = {.unready_state = state};

	return source->is_listed[kind] ? unready : unknown;
}

static struct reduction reduce_bound(const struct shk_storage_source *source,
				     const struct shk_storage *claim, bool is_ephemeral)
{
	const struct shk_storage *volume = find(source, SHK_STORAGE_VOLUME, NULL, claim->target);

	if (!volume)
		return absent(source, SHK_STORAGE_VOLUME,
			      "refers to a PersistentVolume that does not exist");
	if (is_unknown(volume))
		return unknown;
	/* kube-scheduler's VolumeZone skips ephemeral volumes. */
	return (struct reduction){.nodes = {volume->nodes, is_ephemeral ? NULL : volume->zones}};
}

/* Without a provisioner, only a free PersistentVolume can serve the claim, and we match none. */
static bool provisions_anywhere(const struct shk_storage_source *source,
				const struct shk_storage *class_)
{
	const struct shk_storage *driver;

	if (!class_->target || strcmp(class_->target, NO_PROVISIONER) == 0)
		return false;
	driver = find(source, SHK_STORAGE_DRIVER, NULL, class_->target);
	return driver ? !is_unknown(driver) : source->is_listed[SHK_STORAGE_DRIVER];
}

static struct reduction reduce_unbound(const struct shk_storage_source *source,
				       const struct shk_storage *claim)
{
	bool has_class = claim->target || (claim->is_planned && claim->uses_default_class);
	const struct shk_storage *class_ =
	    has_class ? find(source, SHK_STORAGE_CLASS, NULL, claim->target) : NULL;

	if (class_ && is_unknown(class_))
		return unknown;
	if (!class_ || !class_->waits_for_consumer) {
		if (claim->is_planned) /* it is bound before the pod is scheduled, to any volume */
			return unknown;
		if (has_class && !class_)
			return absent(source, SHK_STORAGE_CLASS,
				      "is not bound, and its StorageClass does not exist");
		return (struct reduction){.unready_state = "is not bound yet"};
	}
	if (!provisions_anywhere(source, class_))
		return (struct reduction){.nodes = {claim->nodes}, .is_unknown = true};
	return (struct reduction){.nodes = {claim->nodes, class_->nodes}};
}

static const char *claim_name(const struct shk_pod *pod, const struct shk_pod_volume *volume,
			      char name[NAME_SIZE])
{
	const char *pod_name = pod->name ? pod->name : "";
	bool is_ephemeral = volume->naming == SHK_CLAIM_EPHEMERAL;

	if (volume->naming == SHK_CLAIM_NAMED)
		return volume->name;
	(void)snprintf(name, NAME_SIZE, "%.253s-%.253s", is_ephemeral ? pod_name : volume->name,
		       is_ephemeral ? volume->name : pod_name);
	return name;
}

/* The first member that starts decides where a shared claim is provisioned, for all of them. A
 * StatefulSet's claims end with their pod's name. */
static bool may_be_shared(const struct shk_view *view, const struct shk_pod *pod,
			  const struct shk_pod_volume *volume)
{
	return shk_pod_is_grouped(view, pod) && volume->naming == SHK_CLAIM_NAMED &&
	       !(pod->name && shk_str_ends(volume->name, pod->name));
}

static struct reduction reduce(const struct shk_view *view, const struct shk_pod *pod,
			       const struct shk_pod_volume *volume, const char *name)
{
	const struct shk_storage_source *source = &view->storage;
	bool is_ephemeral = volume->naming == SHK_CLAIM_EPHEMERAL;
	const struct shk_storage *claim = find(source, SHK_STORAGE_CLAIM, pod->namespace_, name);
	struct reduction reduction;

	if (volume->planned && (is_ephemeral || (!claim && source->is_listed[SHK_STORAGE_CLAIM])))
		claim = volume->planned;
	if (!claim)
		return absent(source, SHK_STORAGE_CLAIM, "does not exist");
	if (is_unknown(claim))
		return unknown;
	if (claim->is_deleting || claim->is_lost)
		return (struct reduction){.unready_state = claim->is_lost ? "has lost its volume"
									  : "is being deleted"};
	if (is_ephemeral && !claim->is_planned && claim->owner != shk_storage_owner(pod->uid))
		return (struct reduction){.unready_state = "was not created for this pod"};
	reduction = claim->is_bound ? reduce_bound(source, claim, is_ephemeral)
				    : reduce_unbound(source, claim);
	reduction.is_exclusive = claim->is_exclusive && !is_ephemeral;
	/* The watch may show a bound claim before its new volume. */
	reduction.is_provisioning =
	    claim->is_bound ? reduction.unready_state != NULL : claim->nodes != NULL;
	if (!claim->is_bound && !claim->nodes && may_be_shared(view, pod, volume))
		reduction.is_unknown = true;
	return reduction;
}

/* --- all claims of a pod ---------------------------------------------------------------------- */

static size_t count_volumes(const struct shk_pod *pod)
{
	return pod->volumes && !pod->node_name ? pod->volumes->n : 0;
}

static bool has_more_volumes(const struct shk_pod *pod)
{
	return pod->volumes && !pod->node_name && pod->volumes->has_more;
}

static int by_digest(const void *a, const void *b)
{
	const struct shk_volume_constraint *x = a;
	const struct shk_volume_constraint *y = b;

	return strcmp(x->nodes->digest, y->nodes->digest);
}

/* Returns the new count. */
static size_t add_constraint(struct shk_volume_constraint *items, size_t n,
			     struct shk_volume_constraint constraint)
{
	if (!constraint.nodes)
		return n;
	for (size_t i = 0; i < n; i++) {
		if (by_digest(&items[i], &constraint) == 0)
			return n;
	}
	items[n] = constraint;
	return n + 1;
}

struct shk_volume_needs shk_volume_needs(const struct shk_view *view, const struct shk_pod *pod,
					 struct shk_arena *arena)
{
	struct shk_volume_needs needs = {.is_unknown = has_more_volumes(pod)};
	size_t n = count_volumes(pod);

	if (n == 0)
		return needs;

	struct shk_volume_constraint *constraints =
	    SHK_NEW_ARRAY(arena, 2 * n, struct shk_volume_constraint);
	const char **exclusive = SHK_NEW_ARRAY(arena, n, const char *);

	for (size_t i = 0; i < n; i++) {
		const struct shk_pod_volume *volume = &pod->volumes->items[i];
		char text[NAME_SIZE];
		const char *name = shk_arena_strdup(arena, claim_name(pod, volume, text));
		const struct reduction one = reduce(view, pod, volume, name);

		for (size_t k = 0; k < 2; k++)
			needs.n_constraints =
			    add_constraint(constraints, needs.n_constraints,
					   (struct shk_volume_constraint){name, one.nodes[k]});
		if (one.unready_state && !needs.unready_claim) {
			needs.unready_claim = name;
			needs.unready_state = one.unready_state;
		}
		if (one.is_exclusive)
			exclusive[needs.n_exclusive++] = name;
		if (one.is_unknown && !needs.unknown_claim)
			needs.unknown_claim = name;
		needs.is_unknown = needs.is_unknown || one.is_unknown;
		needs.is_provisioning = needs.is_provisioning || one.is_provisioning;
	}
	shk_sort(constraints, needs.n_constraints, needs.n_constraints, sizeof *constraints,
		 by_digest);
	needs.constraints = constraints;
	needs.exclusive = exclusive;
	return needs;
}

static struct reduction reduce_all(const struct shk_view *view, const struct shk_pod *pod)
{
	struct reduction all = {.is_unknown = has_more_volumes(pod)};

	for (size_t i = 0; i < count_volumes(pod); i++) {
		const struct shk_pod_volume *volume = &pod->volumes->items[i];
		char text[NAME_SIZE];
		const struct reduction one =
		    reduce(view, pod, volume, claim_name(pod, volume, text));

		all.is_unknown = all.is_unknown || one.is_unknown;
		all.is_exclusive = all.is_exclusive || one.is_exclusive;
	}
	return all;
}

bool shk_pod_has_unknown_volume(const struct shk_view *view, const struct shk_pod *pod)
{
	return reduce_all(view, pod).is_unknown;
}

bool shk_pod_has_exclusive_volume(const struct shk_view *view, const struct shk_pod *pod)
{
	return reduce_all(view, pod).is_exclusive;
}

bool shk_pod_mounts(const struct shk_pod *pod, const char *claim)
{
	for (size_t i = 0; pod->volumes && i < pod->volumes->n; i++) {
		const struct shk_pod_volume *volume = &pod->volumes->items[i];
		char text[NAME_SIZE];

		if (volume->naming != SHK_CLAIM_EPHEMERAL &&
		    strcmp(claim_name(pod, volume, text), claim) == 0)
			return true;
	}
	return false;
}

const char *shk_volume_conflict(const struct shk_volume_needs *needs,
				const struct shk_node_facts *node)
{
	for (size_t i = 0; i < needs->n_constraints; i++) {
		const struct shk_node_terms *terms = needs->constraints[i].nodes;

		if (!shk_node_terms_match(terms->items, terms->n, node))
			return needs->constraints[i].claim;
	}
	return NULL;
}

const char *shk_volume_explain(const struct shk_volume_needs *needs,
			       const struct shk_node_facts *node, struct shk_arena *arena)
{
	const char *claim = node ? shk_volume_conflict(needs, node) : NULL;

	if (needs->unready_claim)
		return shk_arena_printf(arena, "PersistentVolumeClaim %s %s", needs->unready_claim,
					needs->unready_state);
	if (!claim)
		return NULL;
	return shk_arena_printf(
	    arena, "the volume of PersistentVolumeClaim %s is not available on the node", claim);
}

/* --- objects from files ----------------------------------------------------------------------- */

struct added {
	struct shk_storage_source before;
	const struct shk_storage *items;
	struct shk_map index; /* by storage_key */
	const struct shk_storage *default_class;
};

static const char *storage_key(enum shk_storage_kind kind, const char *namespace_, const char *name,
			       char key[2 * NAME_SIZE])
{
	(void)snprintf(key, 2 * NAME_SIZE, "%d/%.253s/%.511s", (int)kind,
		       namespace_ ? namespace_ : "", name);
	return key;
}

static const struct shk_storage *find_added(const void *context, enum shk_storage_kind kind,
					    const char *namespace_, const char *name)
{
	const struct added *added = context;
	const struct shk_storage *found = find(&added->before, kind, namespace_, name);
	char key[2 * NAME_SIZE];
	uint32_t at;

	if (!name)
		return found ? found : added->default_class;
	if (found || !shk_map_find(&added->index, storage_key(kind, namespace_, name, key), &at))
		return found;
	return &added->items[at];
}

void shk_view_add_storage(struct shk_view *view, const struct shk_storage *items, size_t n,
			  struct shk_arena *arena)
{
	struct added *added = SHK_NEW(arena, struct added);
	char key[2 * NAME_SIZE];

	*added = (struct added){.before = view->storage, .items = items};
	shk_map_init(&added->index, arena, n);
	for (uint32_t i = 0; i < n; i++) {
		const struct shk_storage *item = &items[i];

		(void)storage_key(item->kind, item->namespace_, item->name, key);
		(void)shk_map_add(&added->index, shk_arena_strdup(arena, key), i);
		added->default_class = shk_storage_default(added->default_class, item);
	}
	view->storage.find = find_added;
	view->storage.context = added;
}
