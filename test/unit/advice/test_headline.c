#include "town.h"

#include <string.h>

#include "shikiri/advice/headline.h"

#define WORDS "one two three four five six seven eight nine ten eleven twelve"
#define LONG  WORDS " " WORDS

static void test_split(void **)
{
	static const char *const cases[][3] = {
	    {"", "", ""},
	    {"Uses 4.5 of nvidia.com/gpu: 1 too many", "Uses 4.5 of nvidia.com/gpu: 1 too many",
	     ""},
	    {"Short: it stays. " LONG ". More", "Short: it stays", LONG ". More"},
	    {"Taint a:NoSchedule; offered: " LONG ". More", "Taint a:NoSchedule",
	     "offered: " LONG ". More"},
	    {"Inconsistent: " LONG "; fix", "Inconsistent", LONG "; fix"},
	    {LONG ". Next: more", LONG, "Next: more"},
	    {LONG ":", LONG ":", ""},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const char *detail = NULL;

		assert_string_equal(shk_headline_split(cases[i][0], &arena, &detail), cases[i][1]);
		assert_string_equal(detail, cases[i][2]);
	}
	shk_arena_fini(&arena);
}

static enum shk_known knows_all(void *, const struct shk_alloc *)
{
	return SHK_KNOWN_THERE;
}

/* Each reason is put into the verdict of one real decision, with long texts wherever one is quoted.
 */
static void test_every_reason_has_a_short_headline(void **)
{
	struct shk_tenant subtenant = {.name = "vision/mia",
				       .quota = &(struct shk_quota_entry){.unit = GPU},
				       .n_quota = 1,
				       .budget.period = SHK_CALENDAR_WEEK};
	struct town town;

	town_open(&town);
	struct town_tenant *tenant = town_tenant(&town, "vision", NULL, "vision-train");

	town_quota(tenant, GPU, 2, 4, -1);
	town_cards(&town, "gpu-h100-01", 8);
	town_settle(&town);
	town_decide(&town, town_pod(&town, "u", "vision-train", GPU, 8));
	town.decision.identity.subtenant = &subtenant;
	town.claim.invalid_detail = LONG;
	town.claim.unseen = LONG;
	town.claim.bad_name = "nvidia.com/mig-1g";

	struct shk_node node = *town_find(&town, "gpu-h100-01");
	struct shk_node_base base = *node.base;
	const struct shk_plight plight = {
	    .view = &town.draft.view,
	    .moment = &(struct shk_moment){.now_s = town.now_s},
	    .claim = &town.claim,
	    .candidates = &(struct shk_candidate){.name = "gpu-h100-01", .node = &node},
	    .n = 1,
	    .decision = &town.decision,
	    .knows = knows_all,
	};

	base.contradiction = LONG;
	node.base = &base;
	for (unsigned i = 0; i < SHK_REASON_COUNT; i++) {
		enum shk_reason reason = (enum shk_reason)i;
		const char *detail = NULL;

		if (reason == SHK_UNDECIDED || reason == SHK_FITS)
			continue;
		town.decision.furthest = reason;
		town.decision.verdicts[0].reason = reason;
		town.decision.verdicts[0].subject =
		    reason == SHK_REASON_BUDGET_SPENT || reason == SHK_REASON_SUBTENANT_BUDGET
			? shk_spending_names[SHK_SPENDING_GPU_HOURS]
			: GPU;
		const char *headline =
		    shk_headline_split(shk_headline(&plight, &town.arena), &town.arena, &detail);

		if (!*headline || strlen(headline) > SHK_HEADLINE_LENGTH || strstr(headline, ". "))
			fail_msg("%s: %s", shk_reason_row(reason)->code, headline);
		if (reason == SHK_REASON_NODE_INCONSISTENT)
			assert_string_equal(detail, LONG);
	}
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_split),
	    cmocka_unit_test(test_every_reason_has_a_short_headline),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
