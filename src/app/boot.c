#include "boot.h"

#include "inputs.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/log.h"
#include "shikiri/state/apply_files.h"

void shk_boot_fini(struct shk_boot *boot)
{
	shk_arena_fini(&boot->resource_quotas.arena);
	shk_state_free(boot->state);
	shk_ledger_close(boot->ledger, shk_clock_wall_s());
	*boot = (struct shk_boot){.ledger = NULL};
}

static void keep_resource_quotas(const struct shk_cluster *cluster,
				 struct shk_resource_quotas *kept)
{
	struct shk_arena *arena = &kept->arena;

	kept->n = cluster->n_resource_quotas;
	kept->items = SHK_NEW_ARRAY(arena, kept->n, struct shk_resource_quota);
	for (size_t i = 0; i < cluster->n_resource_quotas; i++) {
		struct shk_resource_quota quota = cluster->resource_quotas[i];
		struct shk_pair *hard = SHK_NEW_ARRAY(arena, quota.hard.n, struct shk_pair);

		for (size_t k = 0; k < quota.hard.n; k++) {
			hard[k].key = shk_arena_strdup(arena, quota.hard.items[k].key);
			hard[k].value = shk_arena_strdup(arena, quota.hard.items[k].value);
		}
		quota.namespace_ = shk_arena_strdup(arena, quota.namespace_);
		quota.name = shk_arena_strdup(arena, quota.name);
		quota.hard.items = hard;
		kept->items[i] = quota;
	}
}

static bool is_transient(const struct shk_config *config, enum shk_status status)
{
	return status == SHK_E_UNAVAILABLE && shk_ledger_is_uri(config->ledger);
}

static enum shk_status open_and_start(const struct shk_config *config,
				      const struct shk_start *start, struct shk_boot *boot,
				      struct shk_error *err)
{
	const struct shk_ledger_options options = {.path = config->ledger,
						   .now_s = shk_clock_wall_s(),
						   .on_migration = shk_state_log_migration};
	enum shk_status status = shk_ledger_open(&options, &boot->ledger, err);

	if (status)
		return status;
	if (shk_ledger_migration_backup(boot->ledger))
		shk_log(SHK_LOG_INFO, "ledger migrated", "backup",
			shk_ledger_migration_backup(boot->ledger), NULL);
	return shk_state_start(start, boot->ledger, &boot->state, &boot->report, err);
}

/* A replica, or a daemon whose database is down, starts without its ledger. */
static enum shk_status start_state(const struct shk_config *config, const struct shk_start *start,
				   struct shk_arena *arena, struct shk_boot *boot,
				   struct shk_error *err)
{
	enum shk_status status = config->lease ? shk_ledger_probe(config->ledger, 0, err)
					       : open_and_start(config, start, boot, err);

	if (is_transient(config, status))
		boot->probed = *err;
	else if (status || boot->state)
		return status;
	shk_ledger_close(boot->ledger, shk_clock_wall_s());
	boot->ledger = NULL;
	/* Without --policy, quota units are checked later, against the ledger's policy. */
	status = shk_apply_files_check(&start->apply, arena, err);
	return status ? status : shk_state_start(start, NULL, &boot->state, &boot->report, err);
}

static enum shk_status build(const struct shk_config *config, struct shk_arena *arena,
			     struct shk_boot *boot, struct shk_error *err)
{
	struct shk_start start = {.only_advises = config->mode == SHK_MODE_ADVISE,
				  .reads_resources = config->custom_resources};
	struct shk_cluster cluster = {.n_nodes = 0};
	struct shk_policy policy;
	enum shk_status status = shk_inputs_policy(config->policy, arena, &policy, err);

	/* All files are read before the ledger is touched, so that a bad one changes nothing. */
	if (!status)
		status = shk_inputs_applies(&config->applies, arena, &start.apply, err);
	if (!status && config->snapshots.n > 0)
		status = shk_inputs_snapshots(&config->snapshots, arena, &cluster,
					      config->policy ? NULL : &start.policy, err);
	if (status)
		return status;
	shk_inputs_add_resources(&cluster, arena, &start.apply);
	keep_resource_quotas(&cluster, &boot->resource_quotas);
	if (config->policy)
		start.policy = &policy;
	start.cluster = config->snapshots.n > 0 ? &cluster : NULL;
	start.apply.policy = start.policy;
	return start_state(config, &start, arena, boot, err);
}

enum shk_status shk_boot(const struct shk_config *config, struct shk_boot *ret_boot,
			 struct shk_error *err)
{
	struct shk_boot boot = {.ledger = NULL};
	struct shk_arena arena;
	enum shk_status status;

	shk_arena_init(&arena, (size_t)64 << 10);
	status = build(config, &arena, &boot, err);
	shk_arena_fini(&arena);
	if (status)
		shk_boot_fini(&boot);
	else
		*ret_boot = boot;
	return status;
}
