#include "shikiri/app/service.h"

#include "boot.h"
#include "feed.h"
#include "inputs.h"
#include "shikiri/base/clock.h"
#include "shikiri/ledger/peek.h"
#include "shikiri/state/apply_files.h"
#include "shikiri/state/warnings.h"

/* --check: everything that start reads, and nothing that it writes. */

static void finding(struct shk_buf *out, const struct shk_error *err)
{
	char text[sizeof err->pointer + sizeof err->text + 2];

	shk_buf_printf(out, "%s\n", shk_error_print(err, text, sizeof text));
}

static void print_warnings(FILE *out, const struct shk_warnings *found, bool need_cluster)
{
	for (size_t i = 0; i < found->n; i++) {
		if (found->items[i].needs_cluster == need_cluster)
			(void)fprintf(out, "warning: %s\n", found->items[i].text);
	}
}

static void keep_first(enum shk_status *first, enum shk_status status)
{
	if (*first == SHK_OK)
		*first = status;
}

static struct shk_documents_object *no_documents(void)
{
	struct shk_cluster_object *cluster = shk_cluster_object_new(NULL, 0, NULL, 0);
	struct shk_documents_object *none = shk_documents_object_new(cluster);

	shk_object_unref(&cluster->head);
	return none;
}

/* The ledger's documents, and those of the files that a start would apply to them. */
static enum shk_status read_ledger(const char *path, struct shk_apply_input *files,
				   struct shk_arena *arena,
				   struct shk_documents_object **ret_stored, struct shk_error *err)
{
	struct shk_documents_object *none = no_documents();
	const struct shk_ledger_document *rows = NULL;
	struct shk_ledger *ledger = NULL;
	size_t n = 0;
	enum shk_status status = shk_ledger_peek_open(path, &ledger, err);

	if (!status)
		status = shk_ledger_documents(ledger, arena, &rows, &n, err);
	if (!status)
		status = shk_documents_object_edit(none, rows, n, ret_stored, err);
	if (!status)
		status = shk_apply_files_changed(ledger, &(*ret_stored)->documents, files, arena,
						 files, err);
	shk_ledger_peek_close(ledger);
	shk_object_unref(&none->head);
	return status;
}

/* Against each other, then against the ledger if there is one. */
static enum shk_status check_together(const struct shk_config *config,
				      struct shk_apply_input *files, struct shk_arena *arena,
				      struct shk_buf *out, FILE *warnings)
{
	const char *ledger = config->ledger;
	struct shk_documents_object *stored = NULL;
	struct shk_changes changes;
	char shown[1024];
	struct shk_error err;
	enum shk_status status = shk_apply_files_check(files, arena, &err);

	if (!status && !config->check_offline && (files->n > 0 || shk_ledger_is_uri(ledger)) &&
	    read_ledger(ledger, files, arena, &stored, &err)) {
		if (err.status == SHK_E_CONFIG && shk_ledger_is_uri(ledger))
			status = shk_error_wrap(&err, "--ledger");
		else if (err.status != SHK_E_NOT_FOUND)
			shk_buf_printf(out, "note: %s the ledger %s: %s\n",
				       files->n > 0 ? "--apply was not compared with"
						    : "cannot read",
				       shk_ledger_redact(ledger, shown, sizeof shown), err.text);
	}
	if (!status && !stored)
		stored = no_documents();
	if (!status)
		status = shk_apply_files_plan(stored, files, arena, &changes, &err);
	if (status) {
		finding(out, &err);
	} else {
		const struct shk_warnings found = shk_warnings_of_documents(
		    &changes.after, config->reclaim != SHK_RECLAIM_EVICT, arena);

		print_warnings(warnings, &found, false);
	}
	if (stored)
		shk_object_unref(&stored->head);
	return status;
}

static enum shk_status check_documents(const struct shk_config *config,
				       const struct shk_policy *policy, struct shk_arena *arena,
				       struct shk_buf *out, FILE *warnings)
{
	enum shk_status first = SHK_OK;
	struct shk_apply_input input;
	struct shk_error err;

	for (size_t i = 0; i < config->applies.n; i++) {
		const struct shk_apply_item *items;
		size_t n;
		enum shk_status status =
		    shk_inputs_apply(config->applies.items[i], arena, &items, &n, &err);

		if (status)
			finding(out, &err);
		keep_first(&first, status);
	}
	if (!first && shk_inputs_applies(&config->applies, arena, &input, &err) == SHK_OK) {
		input.policy = policy;
		first = check_together(config, &input, arena, out, warnings);
	}
	return first;
}

static enum shk_status check_snapshots(const struct shk_config *config, struct shk_arena *arena,
				       struct shk_buf *out)
{
	const struct shk_policy *bundled;
	struct shk_cluster cluster;
	struct shk_error err;
	enum shk_status status = shk_inputs_snapshots(&config->snapshots, arena, &cluster,
						      config->policy ? NULL : &bundled, &err);

	if (status)
		finding(out, &err);
	return status;
}

/* The other warnings depend on the cluster, so this starts on a ledger in memory. */
static enum shk_status check_limits(const struct shk_config *config, struct shk_arena *arena,
				    struct shk_buf *out, FILE *warnings)
{
	struct shk_config *trial = SHK_NEW(arena, struct shk_config);
	struct shk_boot *boot = SHK_NEW(arena, struct shk_boot);
	struct shk_error err;

	*trial = *config;
	trial->ledger = ":memory:";
	trial->lease = NULL;
	if (shk_boot(trial, boot, &err)) {
		finding(out, &err);
		return err.status;
	}

	const struct shk_warnings found = shk_edition_warnings(
	    shk_state_edition(boot->state), false, NULL, shk_clock_wall_s(), arena);

	print_warnings(warnings, &found, true);
	shk_boot_fini(boot);
	return SHK_OK;
}

static enum shk_status check_kubeconfig(const struct shk_config *config, struct shk_buf *out)
{
	struct shk_feed *feed = NULL;
	struct shk_error err;
	enum shk_status status = shk_feed_new(config, &feed, &err);

	if (status)
		finding(out, &err);
	shk_feed_free(feed);
	return status;
}

enum shk_status shk_service_check(const struct shk_config *config, struct shk_buf *out,
				  FILE *warnings)
{
	struct shk_policy policy;
	struct shk_arena arena;
	struct shk_error err;
	enum shk_status first = shk_config_check(config, &err);

	shk_policy_default(&policy); /* where the file's can't be read */

	if (first)
		finding(out, &err);
	shk_arena_init(&arena, 0);
	if (shk_inputs_policy(config->policy, &arena, &policy, &err)) {
		finding(out, &err);
		keep_first(&first, err.status);
	}
	if (shk_inputs_policy_warning(config, &policy))
		(void)fprintf(warnings, "warning: %s\n",
			      shk_inputs_policy_warning(config, &policy));
	keep_first(&first, check_documents(config, &policy, &arena, out, warnings));
	if (config->snapshots.n > 0)
		keep_first(&first, check_snapshots(config, &arena, out));
	else if (!first && !config->check_offline)
		keep_first(&first, check_kubeconfig(config, out));
	if (!first && config->snapshots.n > 0 && (config->applies.n > 0 || config->policy))
		first = check_limits(config, &arena, out, warnings);
	shk_arena_fini(&arena);
	return first;
}
