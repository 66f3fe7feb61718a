#include "handlers.h"
#include "permits.h"
#include "shikiri/wire/json.h"

static void write_may(unsigned may, struct shk_json *json, const char *key)
{
	static const struct {
		enum shk_may may;
		const char *word;
	} words[] = {{SHK_MAY_READ, "read"}, {SHK_MAY_TUNE, "tune"}, {SHK_MAY_EDIT, "edit"}};

	shk_json_array(json, key);
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (may & words[i].may)
			shk_json_string(json, NULL, words[i].word);
	}
	shk_json_array_end(json);
}

/* Tenants with no more rights than all have aren't listed. */
void shk_handle_whoami(struct shk_exchange *x)
{
	const struct shk_rights *rights = &x->rights;
	struct shk_json json;

	shk_json_begin(&json, shk_reply_json(x, 200));
	shk_json_object(&json, NULL);
	shk_json_string(&json, "user", x->person.user);
	shk_json_array(&json, "groups");
	for (size_t i = 0; i < x->person.n_groups; i++)
		shk_json_string(&json, NULL, x->person.groups[i]);
	shk_json_array_end(&json);
	shk_json_string(&json, "how", x->how);
	shk_json_bool(&json, "admin", rights->everywhere == SHK_MAY_ALL);
	write_may(rights->everywhere, &json, "everywhere");
	shk_json_object(&json, "tenants");
	for (size_t i = 0; i < rights->n_tenants; i++)
		write_may(rights->tenants[i].may, &json, rights->tenants[i].tenant);
	shk_json_object_end(&json);
	if (shk_service_is_snapshot(x->service))
		shk_json_bool(&json, "simulated", true);
	if (!shk_permits_cover(x))
		shk_json_string(&json, "advice", SHK_NO_ACCESS);
	shk_json_object_end(&json);
}
