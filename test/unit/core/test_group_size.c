/* test_group_size.c - the size that a job states, and when it is not believed. */
#include "fixture.h"

#include "shikiri/core/group_size.h"

#define INFERRED SHK_GROUP_SIZE_INFERRED

/* What the cluster knows of one group. */
struct known {
	struct shk_group_sums sums;
	struct shk_job_size job;
	struct shk_group_history history;
};

static struct shk_group_sums sums_of(const void *context, const struct shk_pod *)
{
	return ((const struct known *)context)->sums;
}

static struct shk_job_size job_of(const void *context, const struct shk_pod *)
{
	return ((const struct known *)context)->job;
}

static struct shk_group_history history_of(const void *context, const struct shk_pod *)
{
	return ((const struct known *)context)->history;
}

static struct shk_view view_with(const struct known *known)
{
	struct shk_view view;

	town_settle(&town);
	view = town.draft.view;
	view.groups = (struct shk_group_source){.history = history_of,
						.context = known,
						.sums = sums_of,
						.job = job_of,
						.sums_context = known};
	return view;
}

static struct shk_pod_group group_of_job(enum shk_group_kind kind)
{
	return (struct shk_pod_group){.key = "job/g",
				      .name = "g",
				      .controller = "job",
				      .size = INFERRED,
				      .inferred_from = kind,
				      .is_of_job = true};
}

static struct shk_pod *member_of(const struct shk_pod_group *group)
{
	struct shk_pod *pod = gpu_pod("p", "a", 1);

	pod->group = group;
	return pod;
}

static void a_job_states_the_size_only_if_all_of_it_is_known(void **)
{
	static const struct {
		struct shk_job_size job;
		int64_t n_jobs;
		int64_t size;
		enum shk_group_kind kind;
	} rows[] = {
	    {{.size = 4}, 0, 4, SHK_GROUP_INDEXED_JOB},
	    {{.size = 4, .is_guess = true}, 0, INFERRED, SHK_GROUP_INDEXED_JOB},
	    {{.size = SHK_GROUP_SIZE_MAX + 1}, 0, INFERRED, SHK_GROUP_INDEXED_JOB},
	    {{.size = 4, .n_set_jobs = 1}, 1, 4, SHK_GROUP_JOB_SET},
	    {{.size = 4, .n_set_jobs = 2}, 2, INFERRED, SHK_GROUP_JOB_SET},
	    {{.size = 4, .n_set_jobs = 2, .is_in_sum = true}, 2, 8, SHK_GROUP_JOB_SET},
	    {{.size = 4, .n_set_jobs = 3, .is_in_sum = true}, 2, INFERRED, SHK_GROUP_JOB_SET},
	    {{.size = 4, .is_in_sum = true}, 2, INFERRED, SHK_GROUP_JOB_SET},
	};
	struct known known = {.job.size = 0};
	const struct shk_view view = view_with(&known);

	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_pod_group group = group_of_job(rows[i].kind);
		const struct shk_pod *pod = member_of(&group);

		known = (struct known){
		    .sums.of = {[SHK_SUM_JOBS] = rows[i].n_jobs, [SHK_SUM_JOB_PODS] = 8},
		    .job = rows[i].job};
		assert_int_equal(shk_pod_group_size(&view, pod), rows[i].size);
		assert_int_equal(shk_group_size_warning(&view, pod) != NULL,
				 rows[i].job.size > SHK_GROUP_SIZE_MAX);
	}
}

static void exclusive_placement_hides_the_size(void **)
{
	struct known known = {.job = {.size = 4, .n_set_jobs = 1}};
	const struct shk_view view = view_with(&known);
	struct shk_pod_group group = group_of_job(SHK_GROUP_JOB_SET);
	const struct shk_pod *pod = member_of(&group);

	group.min_nodes = group.max_nodes = 4;
	group.is_exclusive = true;
	known.sums = shk_pod_sums(&view, pod);
	known.sums.of[SHK_SUM_JOBS] = 1;
	assert_int_equal(shk_pod_group_size(&view, pod), INFERRED);
	assert_non_null(strstr(shk_group_size_warning(&view, pod), "PET_NNODES"));
}

static void nnodes_counts_only_if_the_job_creates_that_many_pods(void **)
{
	struct known known = {.job.size = 4};
	const struct shk_view view = view_with(&known);
	struct shk_pod_group group = group_of_job(SHK_GROUP_INDEXED_JOB);
	const struct shk_pod *pod = member_of(&group);

	group.min_nodes = 3;
	group.max_nodes = 4;
	known.sums = shk_pod_sums(&view, pod);
	assert_int_equal(shk_pod_group_size(&view, pod), 3);
	assert_null(shk_group_size_warning(&view, pod));
	known.job.size = 2;
	assert_int_equal(shk_pod_group_size(&view, pod), 2);
	assert_non_null(strstr(shk_group_size_warning(&view, pod), "PET_NNODES"));
	known.job.size = 0; /* the Job has not been seen yet */
	assert_int_equal(shk_pod_group_size(&view, pod), INFERRED);
	assert_null(shk_group_size_warning(&view, pod));
}

static void a_group_that_started_with_too_many_members_is_none(void **)
{
	struct known known = {.history.size = SHK_GROUP_SIZE_MAX};
	const struct shk_view view = view_with(&known);
	const struct shk_pod_group group = group_of_job(SHK_GROUP_INDEXED_JOB);
	const struct shk_pod *pod = member_of(&group);

	assert_int_equal(shk_pod_group_size(&view, pod), SHK_GROUP_SIZE_MAX);
	known.history.size++;
	assert_int_equal(shk_pod_group_size(&view, pod), 0);
}

static void a_master_without_gpus_blocks_only_while_it_is_unschedulable(void **)
{
	const struct known known = {.job.size = 0};
	const struct shk_view view = view_with(&known);
	const struct shk_pod_group group = {
	    .key = "job/g", .inferred_from = SHK_GROUP_KUBEFLOW_JOB, .min_nodes = 3};
	struct shk_pod master = {.namespace_ = "a", .group = &group};

	assert_int_equal(shk_pod_sums(&view, &master).of[SHK_SUM_TORCHRUN_CPU + SHK_CPU_UNTRIED],
			 1);
	master.is_unschedulable = true;
	assert_int_equal(shk_pod_sums(&view, &master).of[SHK_SUM_TORCHRUN_CPU], 0);
	master.gated = true;
	assert_int_equal(shk_pod_sums(&view, &master).of[SHK_SUM_TORCHRUN_CPU], 1);
}

static void a_job_has_members_if_its_template_may_get_gpus(void **)
{
	const struct known known = {.job.size = 0};
	const struct shk_view view = view_with(&known);
	const struct shk_pod_group of_set = group_of_job(SHK_GROUP_JOB_SET);
	const struct shk_pod_group declared = {.key = "label/g", .size = 2};
	struct shk_pod without_gpus = {.namespace_ = "a"};
	struct shk_batch_job job = {.template = NULL};

	assert_false(shk_job_has_members(&view, &job));
	job.template = member_of(NULL);
	assert_true(shk_job_has_members(&view, &job));
	job.template = member_of(&of_set);
	assert_true(shk_job_has_members(&view, &job));
	job.template = member_of(&declared);
	assert_false(shk_job_has_members(&view, &job));
	job.template = &without_gpus;
	assert_false(shk_job_has_members(&view, &job));
	without_gpus.claims = (const char *const[]){"c"};
	without_gpus.n_claims = 1;
	assert_true(shk_job_has_members(&view, &job));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_job_states_the_size_only_if_all_of_it_is_known),
	    TEST(exclusive_placement_hides_the_size),
	    TEST(nnodes_counts_only_if_the_job_creates_that_many_pods),
	    TEST(a_group_that_started_with_too_many_members_is_none),
	    TEST(a_master_without_gpus_blocks_only_while_it_is_unschedulable),
	    TEST(a_job_has_members_if_its_template_may_get_gpus),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
