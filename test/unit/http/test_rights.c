/* Who may do what to which tenant, as a table. */
#include "rights.h"
#include "town.h"

#define READ  SHK_MAY_READ
#define LEAD  (SHK_MAY_READ | SHK_MAY_TUNE)
#define ADMIN (LEAD | SHK_MAY_EDIT)

static const char *const vision_leads[] = {"vision-leads"};
static const char *const vision_people[] = {"staff", "vision"};
static const char *const ann[] = {"ann"};

struct caller {
	const char *user;
	const char *groups[3];
	unsigned vision;
	unsigned nlp;
	unsigned nobodys;
};

static const struct caller callers[] = {
    {"root", {"shikiri:admins"}, ADMIN, ADMIN, ADMIN},
    {"eve", {"shikiri:auditors"}, READ, READ, READ},
    {"eve", {"shikiri:auditors", "shikiri:admins"}, ADMIN, ADMIN, ADMIN},
    {"eve", {"shikiri:auditors", "vision-leads"}, LEAD, READ, READ},
    {"lea", {"vision-leads"}, LEAD, 0, 0},
    {"lea", {"vision-leads", "vision"}, LEAD, 0, 0},
    {"mia", {"others", "vision"}, READ, 0, 0},
    {"ann", {NULL}, 0, LEAD, 0},
    {"bob", {"ann"}, 0, 0, 0}, /* a group that is called like a user is none */
    {"vision", {NULL}, 0, 0, 0},
    {"shikiri:admins", {NULL}, 0, 0, 0},
    {"bob", {"shikiri:admin", "SHIKIRI:ADMINS", ""}, 0, 0, 0},
    {"", {""}, 0, 0, 0},
    {NULL, {NULL}, 0, 0, 0},
};

static struct shk_rights ask(struct town *town, const struct caller *caller)
{
	struct shk_person person = {.user = caller->user, .groups = caller->groups};

	while (person.n_groups < 3 && caller->groups[person.n_groups])
		person.n_groups++;
	return shk_rights_of(&person, &town->documents, &town->arena);
}

static void documents_and_two_groups_decide(void **)
{
	struct town town;
	struct shk_tenant *vision;

	town_open(&town);
	vision = &town_tenant(&town, "vision", NULL, "vision-ns")->tenant;
	vision->admins = (struct shk_people){.groups = vision_leads, .n_groups = 1};
	vision->members = (struct shk_people){.groups = vision_people, .n_groups = 2};
	town_tenant(&town, "nlp", NULL, "nlp-ns")->tenant.admins =
	    (struct shk_people){.users = ann, .n_users = 1};
	town_settle(&town);
	for (size_t i = 0; i < sizeof callers / sizeof callers[0]; i++) {
		struct shk_rights rights = ask(&town, &callers[i]);

		assert_int_equal(shk_rights_on(&rights, "vision"), callers[i].vision);
		assert_int_equal(shk_rights_on(&rights, "nlp"), callers[i].nlp);
		assert_int_equal(shk_rights_on(&rights, NULL), callers[i].nobodys);
		assert_int_equal(shk_rights_on(&rights, "no-such-tenant"), callers[i].nobodys);
	}
	town_close(&town);
}

static void only_own_tenants_are_listed(void **)
{
	const struct caller lea = {"lea", {"vision-leads"}, 0, 0, 0};
	const struct caller root = {"root", {"shikiri:admins", "vision-leads"}, 0, 0, 0};
	struct town town;

	town_open(&town);
	town_tenant(&town, "nlp", NULL, "nlp-ns");
	town_tenant(&town, "vision", NULL, "vision-ns")->tenant.admins =
	    (struct shk_people){.groups = vision_leads, .n_groups = 1};
	town_settle(&town);
	assert_int_equal(ask(&town, &lea).n_tenants, 1);
	assert_string_equal(ask(&town, &lea).tenants[0].tenant, "vision");
	assert_int_equal(ask(&town, &root).n_tenants, 0);
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(documents_and_two_groups_decide),
	    cmocka_unit_test(only_own_tenants_are_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
