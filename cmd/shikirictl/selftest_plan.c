/* selftest_plan.c - chooses the node and the resource for selftest's pods. */
#include "selftest.h"

#include "shikiri/core/node.h"

#include "client.h"

#define MOST_DRY_RUNS 20
#define N_RANKS       16

static int64_t count(const struct shk_value *pool, const char *key)
{
	return shk_value_int(shk_value_get(pool, key), 0);
}

static bool is_wanted(const struct selftest *test, const char *option, const char *name)
{
	return !cli_has(test->cli, option) || shk_str_equals(cli_value(test->cli, option), name);
}

bool selftest_is_selected(const struct selftest *test, const struct shk_value *node,
			  const struct shk_value *pool)
{
	return is_wanted(test, "node", shk_value_string_at(node, "metadata.name")) &&
	       is_wanted(test, "resource", shk_value_string_at(pool, "resource"));
}

static bool is_idle(const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	int64_t n_used = (int64_t)shk_value_size(shk_value_path(node, "status.strands"));

	for (size_t i = 0; i < shk_value_size(pools); i++)
		n_used += count(shk_value_at(pools, i), "used");
	return n_used == 0;
}

/* Each is KEY:EFFECT or KEY=VALUE:EFFECT. */
static bool has_unusual_taint(const struct shk_value *node)
{
	const struct shk_value *taints = shk_value_path(node, "status.taints");

	for (size_t i = 0; i < shk_value_size(taints); i++) {
		const char *taint = shk_value_string(shk_value_at(taints, i));

		if (taint && !shk_str_starts(taint, "nvidia.com/gpu:") &&
		    !shk_str_starts(taint, "nvidia.com/gpu="))
			return true;
	}
	return false;
}

/* The plan for one device pool; without a node if a test pod may not run there. A shared pool must
 * be empty, so that no tenant's GPU is shared even if shikirid does not work. */
static struct selftest_plan consider(const struct shk_value *node, const struct shk_value *pool)
{
	const char *kind_name = shk_value_string_at(pool, "kind");
	bool is_dra = shk_str_equals(kind_name, "dra");
	enum shk_pool_kind kind =
	    shk_pool_kind_parse(is_dra ? shk_value_string_at(pool, "wall") : kind_name);
	struct selftest_plan plan = {
	    .node = node,
	    .node_name = shk_value_string_at(node, "metadata.name"),
	    .resource = shk_value_string_at(pool, "resource"),
	    .is_idle = is_idle(node),
	    .is_shared = shk_pool_is_soft(kind),
	    .is_mig = kind == SHK_POOL_MIG || kind == SHK_POOL_SHARED_MIG,
	    .is_disguised = shk_value_bool(shk_value_get(pool, "disguised"), false),
	    .is_tainted = has_unusual_taint(node),
	    .n_second = 1,
	};

	if (count(pool, "usable") < 1 || (plan.is_shared && count(pool, "used") > 0))
		plan.node = NULL;
	/* The device plugin spreads replicas, so only all devices together show a hidden one. */
	if (plan.is_idle && !plan.is_shared && !is_dra && count(pool, "usable") > 2)
		plan.n_second = count(pool, "usable") - 1;
	return plan;
}

/* Lower is better. A tainted node may be under repair, an idle node allows all checks, and whole
 * GPUs are what most pods request. */
static int rank_of(const struct selftest_plan *plan)
{
	return 8 * plan->is_tainted + 4 * !plan->is_idle + 2 * plan->is_shared + plan->is_mig;
}

static const char *describe_refusal(const struct selftest *test, const char *code)
{
	bool is_kept =
	    shk_str_equals(code, "QuotaBorrowUnavailable") || shk_str_equals(code, "KeptForOthers");

	return shk_arena_printf(
	    &test->cli->arena, "a test pod would get %s on %s%s", code, test->plan.node_name,
	    is_kept ? ". A tenant must lend a GPU: raise lendable in its quota" : "");
}

/* Whether the plan's pods would start at once. Sets *ret_why if not. */
static bool fits(struct selftest *test, const char **ret_why)
{
	struct shk_buf body = {0};
	const struct cli_call call = {.method = "POST",
				      .path = CLI_API "/dry-runs",
				      .content_type = "application/json",
				      .body = &body};
	const struct shk_value *report = NULL;
	const struct shk_value *pod;
	const char *verdict;

	shk_buf_puts(&body, selftest_dry_run_request(test));
	(void)cli_request_value(test->cli, &call, &report);
	shk_buf_fini(&body);
	verdict = shk_value_string_at(report, "verdict");
	pod = shk_value_at(shk_value_get(report, "pods"), 0);
	*ret_why = report ? describe_refusal(test, shk_value_string_at(pod, "code"))
			  : "shikirid refused the dry run";
	return shk_str_equals(verdict, "Fits") || shk_str_equals(verdict, "FitsByBorrowing");
}

static bool try_plan(struct selftest *test, struct selftest_plan plan, const char **ret_why)
{
	test->plan = plan;
	test->plan.n_second = 0;
	if (!fits(test, ret_why))
		return false;
	test->plan.n_second = plan.n_second;
	test->plan.second_fits = fits(test, ret_why);
	if (!test->plan.second_fits && plan.n_second > 1) {
		test->plan.n_second = 1;
		test->plan.second_fits = fits(test, ret_why);
	}
	return true;
}

void selftest_make_plan(struct selftest *test)
{
	const struct shk_value *nodes = shk_value_get(test->doctor.facts.nodes, "items");
	const char *why = cli_has(test->cli, "node") || cli_has(test->cli, "resource")
			      ? "no free GPU matches --node and --resource"
			      : "no node has a free GPU";
	size_t n_tried = 0;

	if (doctor_finding_of(&test->doctor, "SchedulerDown")) {
		why = "the scheduler is not running";
		nodes = NULL;
	}
	for (int rank = 0; rank < N_RANKS; rank++) {
		for (size_t i = 0; i < shk_value_size(nodes); i++) {
			const struct shk_value *node = shk_value_at(nodes, i);
			const struct shk_value *pools = shk_value_path(node, "status.pools");

			for (size_t k = 0; k < shk_value_size(pools); k++) {
				const struct shk_value *pool = shk_value_at(pools, k);
				const struct selftest_plan plan = consider(node, pool);

				if (plan.node && rank_of(&plan) == rank &&
				    selftest_is_selected(test, node, pool) &&
				    n_tried++ < MOST_DRY_RUNS && try_plan(test, plan, &why))
					return;
			}
		}
	}
	/* The check Admission still needs a manifest, but creates no pod. */
	test->plan = (struct selftest_plan){
	    .node_name = "none", .resource = "nvidia.com/gpu", .obstacle = why};
}
