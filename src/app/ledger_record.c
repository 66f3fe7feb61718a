#include "ledger_record.h"

#include <string.h>

#include "shikiri/base/log.h"
#include "shikiri/kube/lease.h"
#include "shikiri/ledger/peek.h"

#define TIMEOUT_MS 5000

/* Without the record, an existing ledger is used, but none is created. */
static enum shk_status check_file(const struct shk_config *config, const struct shk_error *read,
				  const char *recorded, struct shk_error *err)
{
	char found[SHK_LEDGER_ID_SIZE] = "";
	enum shk_status status = shk_ledger_peek_id(config->ledger, found, sizeof found, err);

	if (status && status != SHK_E_NOT_FOUND)
		return SHK_OK; /* the open reports it */
	if (status && read->status)
		return shk_error_set(
		    err, read->status,
		    "%s: found no ledger, and cannot tell whether there was one: %s",
		    config->ledger, read->text);
	if (shk_lease_check_ledger(config->ledger_id_lease, recorded, found, err))
		return shk_error_wrap(err, "%s", config->ledger);
	return SHK_OK;
}

static enum shk_status boot_and_record(const struct shk_config *config,
				       struct shk_lease_client *client, struct shk_boot *ret_boot,
				       struct shk_error *err)
{
	struct shk_lease lease = {.ledger_id = ""};
	struct shk_error api = {.status = SHK_OK};
	const char *id;

	api.status = shk_lease_get(client, &lease, &api);
	/* Argo CD does not create the chart's Leases. */
	if (api.status == SHK_E_NOT_FOUND)
		api.status = SHK_OK;
	if (check_file(config, &api, lease.ledger_id, err) || shk_boot(config, ret_boot, err))
		return err->status;
	id = shk_ledger_cluster_id(ret_boot->ledger);
	if (shk_lease_check_ledger(config->ledger_id_lease, lease.ledger_id, id, err)) {
		shk_boot_fini(ret_boot);
		return err->status;
	}
	if (!api.status && !lease.ledger_id[0])
		api.status = shk_lease_record_ledger(client, id, &api);
	if (api.status)
		shk_log(SHK_LOG_WARN, "cannot check or record the ledger's ID until the next start",
			"error", api.text, NULL);
	return SHK_OK;
}

enum shk_status shk_ledger_record_boot(const struct shk_config *config,
				       const struct shk_kube_config *api, struct shk_boot *ret_boot,
				       struct shk_error *err)
{
	struct shk_arena arena = {0};
	size_t slash = strcspn(config->ledger_id_lease, "/");
	struct shk_lease_client client = {
	    .config = api,
	    .namespace_ = shk_arena_strndup(&arena, config->ledger_id_lease, slash),
	    .name = config->ledger_id_lease + slash + 1,
	    .timeout_ms = TIMEOUT_MS,
	};
	enum shk_status status = boot_and_record(config, &client, ret_boot, err);

	shk_value_free(client.object);
	shk_arena_fini(&arena);
	return status;
}
