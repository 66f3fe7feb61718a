#include "handlers.h"
#include "paging.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/names.h"
#include "shikiri/wire/json.h"
#include "shikiri/wire/report.h"
#include "sight.h"

static void write_mapping(struct shk_exchange *x, const struct shk_view *view, const char *name)
{
	struct shk_identity identity =
	    shk_tenancy_identify(view->tenancy, view->policy, name, "", &x->arena);
	bool is_somebody = identity.reason == SHK_FITS;
	struct shk_json json;

	if (!shk_sight_has_namespace(x, view, name)) {
		shk_reply_problem(x, SHK_PROBLEM_NOT_FOUND, "none of your tenants has \"%s\"",
				  name);
		return;
	}

	shk_json_begin(&json, shk_reply_json(x, 200));
	shk_json_object(&json, NULL);
	shk_json_string(&json, "namespace", name);
	shk_json_string(&json, "tenant", is_somebody ? identity.tenant_name : "");
	shk_json_string(&json, "trustDomain", is_somebody ? identity.domain : "");
	shk_json_bool(&json, "infrastructure", identity.infrastructure);
	shk_json_string(&json, "code", shk_reason_row(identity.reason)->code);
	shk_json_string(&json, "why",
			shk_tenancy_why(view->tenancy, view->policy, name, &x->arena));
	shk_json_object_end(&json);
}

void shk_handle_namespace_tenant(struct shk_exchange *x)
{
	const char *name = shk_exchange_param(x, "namespace");
	const struct shk_edition *edition;

	if (!shk_name_is_label(shk_sv(name))) {
		shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST,
				  "\"%s\" is not a valid namespace name", name);
		return;
	}
	edition = shk_service_edition(x->service);
	write_mapping(x, shk_service_view(edition), name);
	shk_service_edition_done(x->service, edition);
}

static bool is_wanted(void *context, const char *tenant)
{
	const char *asked = shk_exchange_query(context, "tenant");

	return (!asked || shk_str_equals(asked, tenant)) && shk_exchange_sees(context, tenant);
}

void shk_handle_subtenants(struct shk_exchange *x)
{
	const struct shk_moment moment = {.now_s = shk_clock_wall_s()};
	const struct shk_edition *edition;
	const struct shk_tenant **all;
	struct shk_page page;
	struct shk_json json;
	size_t n;

	if (!shk_page_begin(x, &page))
		return;
	edition = shk_service_edition(x->service);
	all = shk_service_subtenants(edition, is_wanted, x, &x->arena, &n);
	shk_page_open(x, &json);
	for (size_t i = 0; i < n; i++) {
		if (shk_page_takes(&page, all[i]->name))
			shk_report_subtenant(shk_service_view(edition), &moment, all[i], &x->arena,
					     &json);
	}
	shk_page_close(x, &page, &json);
	shk_service_edition_done(x->service, edition);
}

void shk_handle_priority_classes(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	const struct shk_view *view = shk_service_view(edition);
	struct shk_json json;

	shk_json_begin(&json, shk_reply_json(x, 200));
	shk_json_object(&json, NULL);
	shk_json_array(&json, "items");
	for (size_t i = 0; i < view->n_priority_classes; i++) {
		const struct shk_priority_class *one = &view->priority_classes[i];

		shk_json_object(&json, NULL);
		shk_json_string(&json, "name", one->name);
		shk_json_int(&json, "value", one->value);
		shk_json_bool(&json, "globalDefault", one->global_default);
		shk_json_object_end(&json);
	}
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	shk_service_edition_done(x->service, edition);
}

void shk_handle_doors(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);

	shk_service_doors(edition, shk_reply_json(x, 200));
	shk_service_edition_done(x->service, edition);
}

void shk_handle_warnings(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	struct shk_json json;

	shk_json_begin(&json, shk_reply_json(x, 200));
	shk_json_object(&json, NULL);
	shk_json_string(&json, "applyConflict", shk_service_apply_conflict(edition));
	shk_service_warnings(x->service, edition, &x->arena, &json);
	shk_service_resource_warnings(x->service, &json);
	shk_json_object_end(&json);
	shk_service_edition_done(x->service, edition);
}
