/* test_pod_group.c - the size that a pod's group needs, by each kind of declaration. */
#include "fixture.h"

#include "shikiri/core/group_census.h"
#include "shikiri/core/group_size.h"
#include "shikiri/core/running_groups.h"

static const struct shk_pod_group native = {.key = SHK_GROUP_KEY_NATIVE "g", .name = "g"};
static const struct shk_pod_group kueue = {.key = SHK_GROUP_KEY_KUEUE "g", .name = "g", .size = 4};
static const struct shk_pod_group own = {.key = "label/g", .name = "g", .size = 4};

static int64_t size_of(const struct shk_view *view, const struct shk_pod_group *group)
{
	return shk_pod_group_size(view, &(struct shk_pod){.namespace_ = "a", .group = group});
}

static int64_t six(const void *, const struct shk_pod *)
{
	return 6;
}

/* The group has so many pods like this one, which has no GPUs. */
static struct shk_group_sums sum_copies(const void *context, const struct shk_pod *pod)
{
	const struct shk_group_sums part = shk_pod_sums(&(struct shk_view){0}, pod);
	struct shk_group_sums sums = {{0}};

	for (int64_t i = 0; i < *(const int64_t *)context; i++)
		shk_group_sums_add(&sums, &part, +1);
	return sums;
}

static void members_without_gpus_count_only_where_the_size_includes_them(void **)
{
	int64_t n_without_gpus = 1;
	const struct shk_view view = {
	    .groups = {.min_count = six, .sums = sum_copies, .sums_context = &n_without_gpus}};

	assert_int_equal(size_of(&view, &native), 5);
	assert_int_equal(size_of(&view, &kueue), 3);
	assert_int_equal(size_of(&view, &own), 4);
	n_without_gpus = 9;
	assert_int_equal(size_of(&view, &native), 1);
}

static void listed_pod_groups_come_before_the_clusters(void **)
{
	const struct shk_native_group other = {.namespace_ = "b", .name = "g", .min_count = 2};
	const struct shk_native_group same = {.namespace_ = "a", .name = "g", .min_count = 3};
	struct shk_view cluster = {.groups = {.min_count = six}};
	struct shk_view offline = {0};

	assert_int_equal(size_of(&offline, &native), 0);
	shk_view_add_native_groups(&offline, &other, 1, &town.arena);
	assert_int_equal(size_of(&offline, &native), SHK_GROUP_SIZE_UNKNOWN);
	shk_view_add_native_groups(&cluster, &other, 1, &town.arena);
	assert_int_equal(size_of(&cluster, &native), 6);
	shk_view_add_native_groups(&cluster, &same, 1, &town.arena);
	assert_int_equal(size_of(&cluster, &native), 3);
}

static void an_unreadable_pod_group_is_a_fault(void **)
{
	const struct shk_native_group broken = {.namespace_ = "a", .name = "g", .fault = "bad"};
	const struct shk_pod pod = {.namespace_ = "a", .group = &native};
	struct shk_view view = {0};

	shk_view_add_native_groups(&view, &broken, 1, &town.arena);
	assert_non_null(shk_pod_group_fault(&view, &pod));
	assert_int_equal(shk_pod_group_size(&view, &pod), 0);
}

static void members_share_a_valid_declaration_and_a_namespace(void **)
{
	const struct shk_pod_group invalid = {.key = own.key, .fault = "bad"};
	const struct shk_pod member = {.namespace_ = "a", .group = &own};
	const struct shk_pod others[] = {{.namespace_ = "a"},
					 {.namespace_ = "a", .group = &invalid},
					 {.namespace_ = "a", .group = &kueue},
					 {.namespace_ = "b", .group = &own}};

	assert_true(shk_pods_share_group(&member, &member));
	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
		assert_false(shk_pods_share_group(&member, &others[i]));
		assert_false(shk_pods_share_group(&others[i], &member));
	}
}

static void a_member_that_was_stopped_has_not_succeeded(void **)
{
	static const char *const services[] = {"Deployment", "ReplicaSet", "StatefulSet"};
	static const struct shk_pod_group replica = {.key = SHK_GROUP_KEY_REPLICA "g", .size = 4};
	const struct shk_view *view = &town.draft.view;
	struct shk_pod *pod;

	town_settle(&town);
	pod = town_pod(&town, "p", "a", GPU, 1);
	pod->group = &own;
	pod->phase = SHK_PHASE_SUCCEEDED;
	for (size_t i = 0; i < sizeof services / sizeof *services; i++) {
		pod->owner.kind = services[i];
		assert_false(shk_pod_is_succeeded_member(view, pod));
	}
	pod->owner.kind = "Job";
	assert_true(shk_pod_is_succeeded_member(view, pod));
	pod->group = &replica;
	assert_false(shk_pod_is_succeeded_member(view, pod));
	pod->group = NULL;
	assert_false(shk_pod_is_succeeded_member(view, pod));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(members_without_gpus_count_only_where_the_size_includes_them),
	    TEST(listed_pod_groups_come_before_the_clusters),
	    TEST(a_member_that_was_stopped_has_not_succeeded),
	    TEST(an_unreadable_pod_group_is_a_fault),
	    TEST(members_share_a_valid_declaration_and_a_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
