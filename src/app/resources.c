#include "resources.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "call.h"
#include "resource_status.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/patrol.h"
#include "shikiri/state/owners.h"
#include "shikiri/kube/object.h"

#define PAUSE_MS      20
#define POLL_MS       INT64_C(100)   /* for facts, which are not news */
#define EVERY_MS      INT64_C(1000)  /* between rounds without facts */
#define RETRY_MS      INT64_C(5000)  /* between reads of a CRD that is gone or unreadable */
#define PATIENCE_MS   INT64_C(10000) /* at startup, with a request that fails without a refusal */
#define CRD_MS        3000L
#define MOST_REJECTED ((size_t)100) /* in the warnings */

#define CRD_API "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"

struct kind {
	struct shk_resource_cache cache;
	enum shk_status crd_status; /* of the last read of the CRD; OK also if it is gone */
	char crd_uid[129];          /* "": gone, or being deleted */
	char crd_error[256];        /* "": it is there */
	int64_t crd_read_ms;        /* 0: never */
};

struct shk_resources {
	struct shk_resources_options options;
	struct shk_kube *kube;
	struct shk_patrol *patrol;

	/* The thread's own. Times are of the boot clock. */
	struct kind kinds[SHK_DOCUMENT_KIND_COUNT];
	bool has_facts;      /* since the last round */
	int64_t earliest_ms; /* of the next round, */
	int64_t latest_ms;   /* also without facts */
	int64_t able_ms; /* since when this daemon leads and reads the cluster; 0: it does not */
	char last_failure[512];

	pthread_mutex_t lock;      /* of what follows */
	struct shk_buf unreadable; /* JSON lists */
	struct shk_buf rejected;
	struct shk_buf details; /* These are the rejected resources with their messages. */
	size_t n_omitted;       /* So many more are rejected than those two lists hold. */
	struct shk_buf deleted;
	struct shk_map deleted_names; /* This has all of them, whereas the list is cut. */
	struct shk_arena deleted_arena;
	char failure[512]; /* why the last plan was refused, or "" */
};

struct round {
	struct shk_arena arena;
	struct shk_kube_health health;
	struct shk_resource_set set;
	struct shk_cached_resource **cached; /* as set.entries */
	uint64_t resync;                     /* of the oldest list in the set */
	bool is_complete;                    /* no kind is still being read */
};

/* --- CRDs ----------------------------------------------------------------------------------- */

static enum shk_status fetch_crd(const struct shk_resources *resources, enum shk_document_kind kind,
				 struct shk_value **ret_crd, struct shk_error *err)
{
	char path[sizeof CRD_API + 128];
	const struct shk_kube_object_request request = {
	    .path = path,
	    .description = "CustomResourceDefinition",
	    .user_agent = shk_feed_user_agent(resources->options.feed),
	    .timeout_ms = CRD_MS,
	};

	(void)snprintf(path, sizeof path, CRD_API "%s", shk_document_crd_name(kind));
	return shk_kube_object_send(shk_feed_config(resources->options.feed), &request, ret_crd,
				    err);
}

/* Returns whether the CRD is as it was at the previous read. */
static bool read_crd(struct shk_resources *resources, enum shk_document_kind number)
{
	struct kind *kind = &resources->kinds[number];
	struct shk_value *crd = NULL;
	struct shk_error err = {.text = "the CustomResourceDefinition is being deleted"};
	enum shk_status status = fetch_crd(resources, number, &crd, &err);
	bool is_live = !status && !shk_value_path(crd, "metadata.deletionTimestamp");
	const char *uid = is_live ? shk_value_string_at(crd, "metadata.uid") : "";
	bool is_same = strcmp(uid, kind->crd_uid) == 0;

	kind->crd_status = status == SHK_E_NOT_FOUND ? SHK_OK : status;
	if (!kind->crd_status)
		(void)snprintf(kind->crd_uid, sizeof kind->crd_uid, "%s", uid);
	(void)snprintf(kind->crd_error, sizeof kind->crd_error, "%.255s", is_live ? "" : err.text);
	if (is_live && !is_same && kind->crd_read_ms > 0) { /* the cache may be of another CRD */
		kind->cache.is_listed = false;
		shk_kube_list_again(resources->kube, shk_kube_custom_kind(number));
	}
	kind->crd_read_ms = shk_clock_boot_ms();
	shk_value_free(crd);
	return is_same && !kind->crd_status;
}

/* NULL if the kind's CRD is there and its watch works. */
static const char *why_unreadable(const struct shk_resources *resources, const struct round *round,
				  enum shk_document_kind kind)
{
	const char *error = round->health.kinds[shk_kube_custom_kind(kind)].error;

	if (resources->kinds[kind].crd_error[0])
		return resources->kinds[kind].crd_error;
	return error[0] ? error : NULL;
}

/* After one timeout the rest waits for the next round, so that shutdown is not held up. */
static void read_due_crds(struct shk_resources *resources, const struct round *round)
{
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++) {
		const struct kind *kind = &resources->kinds[i];

		if (kind->crd_read_ms > 0 && (!why_unreadable(resources, round, i) ||
					      shk_clock_boot_ms() - kind->crd_read_ms < RETRY_MS))
			continue;
		if (!read_crd(resources, i) && kind->crd_status == SHK_E_UNAVAILABLE)
			return;
	}
}

/* The API server marks a CRD as being deleted before it deletes any of its resources. This read
 * follows the facts behind the plan, so it shows whether they came from such a deletion. */
static bool confirm_crds(struct shk_resources *resources, const struct shk_resources_input *plan)
{
	bool is_confirmed[SHK_DOCUMENT_KIND_COUNT] = {false};

	for (size_t i = 0; i < plan->n_owners; i++) {
		enum shk_document_kind kind = plan->owners[i].kind;

		if (!is_confirmed[kind] && !read_crd(resources, kind))
			return false;
		is_confirmed[kind] = true;
	}
	return true;
}

/* --- one round ------------------------------------------------------------------------------ */

static void add_cache(struct round *round, const struct shk_resource_cache *cache)
{
	struct shk_object **all = shk_index_all(&cache->resources, &round->arena);

	for (size_t i = 0; i < cache->resources.n; i++, round->set.n++) {
		round->cached[round->set.n] = (struct shk_cached_resource *)all[i];
		round->set.entries[round->set.n] = &round->cached[round->set.n]->entry;
	}
	if (cache->resync < round->resync)
		round->resync = cache->resync;
}

static void add_kind(const struct shk_resources *resources, struct round *round,
		     enum shk_document_kind number)
{
	const struct kind *kind = &resources->kinds[number];
	bool is_refused = kind->crd_status == SHK_E_PERMISSION ||
			  round->health.kinds[shk_kube_custom_kind(number)].is_absent;

	if (kind->crd_read_ms > 0 && !kind->crd_status && !kind->crd_uid[0]) {
		round->set.crd_uids[number] = "";
	} else if (why_unreadable(resources, round, number)) {
		round->is_complete &=
		    is_refused || shk_clock_boot_ms() - resources->able_ms > PATIENCE_MS;
	} else if (kind->crd_read_ms > 0 && kind->cache.is_listed) {
		round->set.crd_uids[number] = shk_arena_strdup(&round->arena, kind->crd_uid);
		add_cache(round, &kind->cache);
	} else {
		round->is_complete = false;
	}
}

static void gather(struct shk_resources *resources, struct round *round)
{
	size_t n = 0;

	shk_kube_health(resources->kube, &round->health);
	if (resources->able_ms == 0 || round->health.error[0])
		resources->able_ms = shk_clock_boot_ms();
	if (round->health.away_ms == 0)
		read_due_crds(resources, round);
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++)
		n += resources->kinds[i].cache.resources.n;
	round->cached = SHK_NEW_ARRAY(&round->arena, n, struct shk_cached_resource *);
	round->set.entries = SHK_NEW_ARRAY(&round->arena, n, struct shk_resource_entry *);
	round->resync = UINT64_MAX;
	round->is_complete = true;
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++)
		add_kind(resources, round, i);
}

/* Returns whether the plan is in force. The command borrows it until it is answered. */
static bool submit(struct shk_resources *resources, const struct shk_resources_input *plan)
{
	struct shk_sync_call call;
	struct shk_command *command;
	enum shk_status status;

	shk_sync_call_begin(&call, "", "the custom resource was deleted");
	command = shk_command_new(SHK_COMMAND_RESOURCES, &call.caller, &call.answer);
	command->resources = *plan;
	shk_loop_submit(resources->options.loop, command);
	status = shk_sync_call_wait(&call);
	if (status && strcmp(resources->last_failure, call.answer.error.text) != 0)
		shk_log(SHK_LOG_WARN, "cannot apply the custom resources, retrying", "error",
			call.answer.error.text, NULL);
	(void)snprintf(resources->last_failure, sizeof resources->last_failure, "%.511s",
		       status ? call.answer.error.text : "");
	return !status && !call.answer.outdated;
}

/* A plan that the ledger refuses must not keep every GPU pod waiting. */
static void start_without(struct shk_resources *resources, const struct shk_resources_input *plan)
{
	const struct shk_resources_input nothing = {.resync = plan->resync,
						    .is_complete = plan->is_complete,
						    .knows_usage = plan->knows_usage};

	(void)submit(resources, &nothing);
}

static void write_statuses(const struct shk_resources *resources, struct round *round)
{
	struct shk_edition *edition = shk_loop_edition(resources->options.loop);
	const struct shk_status_round statuses = {
	    .feed = resources->options.feed,
	    .edition = edition,
	    .queue = shk_planner_latest(resources->options.planner, edition),
	    .resources = round->cached,
	    .n = round->set.n,
	    .lenders_wait = resources->options.lenders_wait,
	};

	if (statuses.n > 0 && !shk_leader_why_paused(resources->kube, &edition->view))
		shk_resource_status_write(&statuses, &round->arena);
	shk_pending_plan_unref(statuses.queue);
	shk_edition_unref(edition);
}

static void print_list(const char **texts, size_t n, struct shk_buf *out)
{
	struct shk_json json;

	shk_buf_clear(out);
	shk_json_begin(&json, out);
	shk_json_array(&json, NULL);
	if (n > 0)
		qsort(texts, n, sizeof *texts, shk_str_compare);
	for (size_t i = 0; i < n && i < MOST_REJECTED; i++)
		shk_json_string(&json, NULL, texts[i]);
	shk_json_array_end(&json);
}

static int compare_entries(const void *a, const void *b)
{
	const struct shk_resource_entry *x = a;
	const struct shk_resource_entry *y = b;
	int order = strcmp(shk_document_kind_name(x->kind), shk_document_kind_name(y->kind));

	return order ? order : strcmp(x->resource.name, y->resource.name);
}

static void print_details(struct shk_resource_entry *entries, size_t n, struct shk_buf *out)
{
	struct shk_json json;

	shk_buf_clear(out);
	shk_json_begin(&json, out);
	shk_json_array(&json, NULL);
	if (n > 0)
		qsort(entries, n, sizeof *entries, compare_entries);
	for (size_t i = 0; i < n && i < MOST_REJECTED; i++) {
		shk_json_object(&json, NULL);
		shk_json_string(&json, "kind", shk_document_kind_name(entries[i].kind));
		shk_json_string(&json, "name", entries[i].resource.name);
		shk_json_string(&json, "reason", entries[i].reason);
		shk_json_string(&json, "message", entries[i].message ? entries[i].message : "");
		shk_json_object_end(&json);
	}
	shk_json_array_end(&json);
}

/* The tenants that are suspended, and not deleted with their resource, because they have pods. */
static size_t find_deleted(const struct shk_edition *edition, struct round *round,
			   const char **names)
{
	const struct shk_documents *documents = edition->view.tenancy->documents;
	const char *crd_uid = round->set.crd_uids[SHK_DOCUMENT_TENANT];
	struct shk_map existing;
	size_t n = 0;

	shk_map_init(&existing, &round->arena, round->set.n);
	for (size_t i = 0; i < round->set.n; i++) {
		if (round->set.entries[i]->kind == SHK_DOCUMENT_TENANT)
			(void)shk_map_add(&existing, round->set.entries[i]->resource.name, 0);
	}
	for (size_t i = 0; crd_uid && i < documents->n_tenants; i++) {
		const char *name = documents->tenants[i].name;

		if (documents->tenants[i].suspended &&
		    shk_str_equals(shk_owners_find(&edition->owners, SHK_DOCUMENT_TENANT, name),
				   crd_uid) &&
		    shk_map_add(&existing, name, 0))
			names[n++] = name;
	}
	return n;
}

/* The caller holds the lock. */
static void keep_deleted(struct shk_resources *resources, const char **names, size_t n)
{
	struct shk_arena *arena = &resources->deleted_arena;

	print_list(names, n, &resources->deleted);
	shk_arena_reset(arena);
	shk_map_init(&resources->deleted_names, arena, n);
	for (size_t i = 0; i < n; i++)
		(void)shk_map_add(&resources->deleted_names, shk_arena_strdup(arena, names[i]), 0);
}

static uint64_t hash_warnings(struct shk_resources *resources)
{
	struct shk_buf text = {0};
	struct shk_json json;
	uint64_t hash;

	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_resources_warnings(resources, &json);
	shk_json_object_end(&json);
	hash = shk_str_hash(text.data);
	shk_buf_fini(&text);
	return hash;
}

static void publish_warnings(struct shk_resources *resources, const struct shk_edition *edition,
			     struct round *round)
{
	const char **deleted =
	    SHK_NEW_ARRAY(&round->arena, edition->view.tenancy->documents->n_tenants, const char *);
	size_t n_deleted = find_deleted(edition, round, deleted);
	const char **rejected = SHK_NEW_ARRAY(&round->arena, round->set.n, const char *);
	struct shk_resource_entry *details =
	    SHK_NEW_ARRAY(&round->arena, round->set.n, struct shk_resource_entry);
	const char *unreadable[SHK_DOCUMENT_KIND_COUNT];
	size_t n_rejected = 0;
	size_t n_unreadable = 0;

	for (size_t i = 0; i < round->set.n; i++) {
		const struct shk_resource_entry *entry = round->set.entries[i];

		if (strcmp(entry->reason, SHK_READY_APPLIED) == 0)
			continue;
		details[n_rejected] = *entry;
		rejected[n_rejected++] = shk_arena_printf(&round->arena, "%s/%s (%s)",
							  shk_document_kind_name(entry->kind),
							  entry->resource.name, entry->reason);
	}
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++) {
		if (why_unreadable(resources, round, i))
			unreadable[n_unreadable++] =
			    shk_arena_printf(&round->arena, "%s: %s", shk_document_crd_name(i),
					     why_unreadable(resources, round, i));
	}
	shk_lock(&resources->lock);
	memcpy(resources->failure, resources->last_failure, sizeof resources->failure);
	print_list(rejected, n_rejected, &resources->rejected);
	print_details(details, n_rejected, &resources->details);
	resources->n_omitted = n_rejected > MOST_REJECTED ? n_rejected - MOST_REJECTED : 0;
	keep_deleted(resources, deleted, n_deleted);
	print_list(unreadable, n_unreadable, &resources->unreadable);
	shk_unlock(&resources->lock);
}

static void run_round(struct shk_resources *resources, const struct shk_edition *edition)
{
	struct round round = {.is_complete = false};
	struct shk_resources_input plan;
	uint64_t warnings_before = hash_warnings(resources);
	bool is_in_force = true;

	shk_arena_init(&round.arena, 0);
	gather(resources, &round);
	plan = shk_resource_plan(edition, &round.set, &round.arena);
	plan.resync = round.resync;
	plan.is_complete = round.is_complete;
	if (plan.n_owners > 0 || edition->view.not_ready)
		is_in_force = confirm_crds(resources, &plan) && submit(resources, &plan);
	else
		resources->last_failure[0] = '\0';
	publish_warnings(resources, edition, &round);
	/* A rejected resource changes no document, so the state thread has no news of it. */
	if (hash_warnings(resources) != warnings_before)
		shk_news_tell(resources->options.news, SHK_TOPIC_TENANTS);
	if (resources->last_failure[0] && edition->view.not_ready)
		start_without(resources, &plan);
	if (is_in_force)
		write_statuses(resources, &round);
	shk_arena_fini(&round.arena);
}

/* --- the thread ----------------------------------------------------------------------------- */

static void take_facts(struct shk_resources *resources)
{
	struct shk_facts *batches[SHK_FEED_BATCHES];
	size_t n = shk_feed_take_resources(resources->options.feed, SHK_INBOX_DOCUMENTS, batches);

	for (size_t i = 0; i < n; i++) {
		enum shk_document_kind kind = shk_kube_document_kind(batches[i]->items[0].kind);

		shk_resource_cache_take(&resources->kinds[kind].cache, batches[i]);
		shk_facts_free(batches[i]);
		resources->has_facts = true;
	}
}

static int64_t look(void *context)
{
	struct shk_resources *resources = context;
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_edition *edition;
	bool is_due;

	take_facts(resources);
	edition = shk_loop_edition(resources->options.loop);
	is_due = resources->has_facts || edition->view.not_ready || now_ms >= resources->latest_ms;
	if (!shk_leader_is_elected(resources->kube) ||
	    !shk_loop_health(resources->options.loop).ledger_ok) {
		resources->able_ms = 0;
	} else if (is_due && now_ms >= resources->earliest_ms) {
		resources->has_facts = false;
		run_round(resources, edition);
		/* With many resources, rounds take at most half of the time, unless pods wait for
		 * them. */
		resources->earliest_ms = now_ms + POLL_MS;
		if (!edition->view.not_ready)
			resources->earliest_ms += 2 * (shk_clock_boot_ms() - now_ms);
		resources->latest_ms = now_ms + EVERY_MS;
	}
	shk_edition_unref(edition);
	return now_ms + POLL_MS;
}

struct shk_resources *shk_resources_new(const struct shk_resources_options *options)
{
	struct shk_resources *resources = calloc(1, sizeof *resources);

	if (!resources || pthread_mutex_init(&resources->lock, NULL) != 0)
		abort();
	resources->options = *options;
	resources->kube = shk_feed_kube(options->feed);
	print_list(NULL, 0, &resources->unreadable);
	print_list(NULL, 0, &resources->rejected);
	print_list(NULL, 0, &resources->details);
	keep_deleted(resources, NULL, 0);
	resources->patrol = shk_patrol_new("resources", options->news, PAUSE_MS, look, resources);
	return resources;
}

void shk_resources_free(struct shk_resources *resources)
{
	if (!resources)
		return;
	shk_patrol_free(resources->patrol);
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++)
		shk_index_fini(&resources->kinds[i].cache.resources);
	shk_buf_fini(&resources->unreadable);
	shk_buf_fini(&resources->rejected);
	shk_buf_fini(&resources->details);
	shk_buf_fini(&resources->deleted);
	shk_arena_fini(&resources->deleted_arena);
	(void)pthread_mutex_destroy(&resources->lock);
	free(resources);
}

bool shk_resources_is_deleted(struct shk_resources *resources, const char *tenant)
{
	bool is_deleted;

	if (!resources)
		return false;
	shk_lock(&resources->lock);
	is_deleted = shk_map_find(&resources->deleted_names, tenant, NULL);
	shk_unlock(&resources->lock);
	return is_deleted;
}

void shk_resources_warnings(struct shk_resources *resources, struct shk_json *json)
{
	if (!resources)
		return;
	shk_lock(&resources->lock);
	shk_json_raw(json, "unreadableResources", resources->unreadable.data,
		     resources->unreadable.len);
	shk_json_raw(json, "rejectedResources", resources->rejected.data, resources->rejected.len);
	shk_json_raw(json, "rejectedResourceDetails", resources->details.data,
		     resources->details.len);
	shk_json_int(json, "rejectedResourcesOmitted", (int64_t)resources->n_omitted);
	shk_json_raw(json, "deletedTenants", resources->deleted.data, resources->deleted.len);
	shk_json_string(json, "resourcesError", resources->failure);
	shk_unlock(&resources->lock);
}
