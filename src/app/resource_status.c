#include "resource_status.h"

#include <stdlib.h>
#include <string.h>

#include "quota_text.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/quota.h"
#include "shikiri/state/warnings.h"

#define EVERY_MS  INT64_C(10000)
#define TEXT_SIZE ((size_t)48) /* of an amount or a time */

struct writer {
	const struct shk_status_round *round;
	struct shk_arena *arena;
	struct shk_map tenants; /* name -> index into pending */
	int64_t *pending;
	struct shk_warning_index warnings;
	int64_t now_s;
};

struct update {
	struct shk_cached_resource *cached;
	const char *patch;
	bool is_awaited; /* it changes the condition, and not only the usage */
};

static void count_pending(struct writer *writer)
{
	const struct shk_pending_plan *queue = writer->round->queue;

	shk_map_init(&writer->tenants, writer->arena, 0);
	writer->pending = SHK_NEW_ARRAY(writer->arena, queue->n_entries, int64_t);
	for (size_t i = 0; i < queue->n_entries; i++) {
		const struct shk_entry *entry = queue->entries[i];

		writer->pending[shk_map_number(&writer->tenants, entry->tenant)] +=
		    (int64_t)entry->n_members;
	}
}

static void find_warnings(struct writer *writer)
{
	const struct shk_edition *edition = writer->round->edition;
	const struct shk_warnings found = shk_edition_warnings(edition, writer->round->lenders_wait,
							       NULL, writer->now_s, writer->arena);

	writer->warnings =
	    shk_warnings_index(&found, edition->view.tenancy, writer->now_s, writer->arena);
}

static const char *print_time(const struct writer *writer, int64_t time_s)
{
	return shk_time_print(time_s, SHK_NEW_ARRAY(writer->arena, TEXT_SIZE, char), TEXT_SIZE);
}

static const char *print_parts(const struct writer *writer, int64_t parts)
{
	return shk_parts_print(parts, SHK_NEW_ARRAY(writer->arena, TEXT_SIZE, char), TEXT_SIZE);
}

static void add_usage(const struct writer *writer, const struct shk_tenant *tenant,
		      struct shk_custom_status *status)
{
	const struct shk_view *view = &writer->round->edition->view;
	const char *unit = shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS];
	const struct shk_quota_entry *entry = shk_tenant_quota(tenant, unit);
	const struct shk_account account = shk_books_get(view->books, tenant->name, unit);
	struct shk_limit limit;
	uint32_t at;

	status->quota = shk_quota_column(view, tenant, writer->now_s, writer->arena);
	status->used = print_parts(writer, account.used);
	status->borrowed = print_parts(writer, account.borrowed);
	if (shk_map_find(&writer->tenants, tenant->name, &at))
		status->pending_pods = writer->pending[at];
	if (!entry)
		return;
	limit = shk_limit_stated(view, tenant, entry, writer->now_s);
	if (limit.has_guaranteed)
		status->guaranteed = print_parts(writer, limit.guaranteed);
	status->ceiling = limit.unlimited ? "unlimited" : print_parts(writer, limit.ceiling);
}

/* Of a resource that is in effect. An expired Grant stays Ready, because Flux waits for that. */
static void add_notes(const struct writer *writer, const struct shk_resource_entry *entry,
		      struct shk_custom_status *status)
{
	const struct shk_custom_status *old = &entry->resource.status;

	if (entry->kind == SHK_DOCUMENT_GRANT && entry->document->grant.until_s <= writer->now_s)
		status->message =
		    shk_arena_printf(writer->arena, "the grant expired at %s, and can be deleted",
				     print_time(writer, entry->document->grant.until_s));
	status->warning = shk_warning_index_find(
	    &writer->warnings, shk_document_key(entry->kind, entry->resource.name, writer->arena));
	status->warned_since =
	    old->warned_since ? old->warned_since : print_time(writer, writer->now_s);
}

static struct shk_custom_status status_of(const struct writer *writer,
					  const struct shk_resource_entry *entry)
{
	const struct shk_custom_status *old = &entry->resource.status;
	const struct shk_tenant *tenant =
	    entry->kind == SHK_DOCUMENT_TENANT
		? shk_tenancy_tenant(writer->round->edition->view.tenancy, entry->resource.name)
		: NULL;
	struct shk_custom_status status = {
	    .generation = entry->resource.generation,
	    .reason = entry->reason,
	    .message = entry->message,
	    .since = old->since,
	};

	if (!old->since || shk_str_equals(old->reason, SHK_READY_APPLIED) !=
			       shk_str_equals(entry->reason, SHK_READY_APPLIED))
		status.since = print_time(writer, writer->now_s);
	if (shk_str_equals(entry->reason, SHK_READY_APPLIED))
		add_notes(writer, entry, &status);
	if (tenant)
		add_usage(writer, tenant, &status);
	return status;
}

/* Returns false if the resource has that status already. */
static bool prepare(const struct writer *writer, struct shk_cached_resource *cached,
		    struct update *ret_update)
{
	const struct shk_custom_resource *resource = &cached->entry.resource;
	const struct shk_custom_status status = status_of(writer, &cached->entry);

	*ret_update = (struct update){
	    .cached = cached,
	    .patch = shk_custom_status_patch(&status, resource->uid, writer->arena),
	    .is_awaited = status.generation != resource->status.generation ||
			  !shk_str_equals(status.reason, resource->status.reason),
	};
	return strcmp(ret_update->patch, shk_custom_status_patch(&resource->status, resource->uid,
								 writer->arena)) != 0;
}

static int compare_updates(const void *a, const void *b)
{
	const struct update *x = a;
	const struct update *y = b;

	if (x->is_awaited != y->is_awaited)
		return x->is_awaited ? -1 : 1;
	return (x->cached->next_write_ms > y->cached->next_write_ms) -
	       (x->cached->next_write_ms < y->cached->next_write_ms);
}

static bool send_update(const struct writer *writer, const struct update *update, int64_t now_ms)
{
	const struct shk_resource_entry *entry = &update->cached->entry;
	const struct shk_kube_request request = {
	    .verb = SHK_KUBE_STATUS,
	    .path = shk_arena_printf(writer->arena, SHK_KUBE_CUSTOM_API "%s/%s/status",
				     shk_document_plural(entry->kind), entry->resource.name),
	    .text = update->patch,
	    .deadline_ms = now_ms + EVERY_MS,
	};

	if (!shk_feed_send(writer->round->feed, &request))
		return false;
	update->cached->next_write_ms = now_ms + EVERY_MS;
	return true;
}

void shk_resource_status_write(const struct shk_status_round *round, struct shk_arena *arena)
{
	struct writer writer = {.round = round, .arena = arena, .now_s = shk_clock_wall_s()};
	struct update *updates = SHK_NEW_ARRAY(arena, round->n, struct update);
	int64_t now_ms = shk_clock_boot_ms();
	size_t n = 0;

	count_pending(&writer);
	find_warnings(&writer);
	for (size_t i = 0; i < round->n; i++) {
		struct shk_cached_resource *cached = round->resources[i];

		if (cached->entry.resource.uid && now_ms >= cached->next_write_ms)
			n += prepare(&writer, cached, &updates[n]);
	}
	if (n > 0)
		qsort(updates, n, sizeof *updates, compare_updates);
	for (size_t i = 0; i < n && send_update(&writer, &updates[i], now_ms);)
		i++;
}
