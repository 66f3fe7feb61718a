/* Inferring a group delays no pod outside it, except by a reservation. Each scene runs in virtual
 * time, once with the default queue.inferGroups and once with []. */
#include "fixture.h"

#include "shikiri/mirror/world.h"
#include "shikiri/wire/cluster.h"

#define JOB_SET ",\"labels\":{\"jobset.sigs.k8s.io/jobset-name\":\"j\"}"
#define REPLICA_OF_THREE                                                                           \
	",\"labels\":{\"leaderworkerset.sigs.k8s.io/group-key\":\"k\"},"                           \
	"\"annotations\":{\"leaderworkerset.sigs.k8s.io/size\":\"3\"}"
#define LAST_S   6
#define NEVER    (LAST_S + 1)
#define N_SCENES 24
#define SINGLE   0 /* its index among the pods */

struct job {
	const char *meta;
	int n_pods;
	int gpus;
	int pause_s; /* between two of its pods */
};

struct pod {
	char name[16];
	const char *meta;
	int gpus;
	int created_s;
	int started_s;
};

struct scene {
	struct pod pods[8];
	int n_pods;
	bool waits_for_reservation; /* the single pod, at the end */
};

struct tally {
	int n_later;
	int n_overtaking; /* the single pod starts while inference holds a member back */
};

/* The scenes change only the mirror, which is much quicker than a new ledger for each. */
static void begin_change(struct shk_world *world)
{
	shk_world_begin(world, live->f.boot.state->current);
	world->now_s = live->f.env.now_s;
}

static void end_change(struct shk_world *world)
{
	struct shk_edition *old = live->f.boot.state->current;

	live->f.boot.state->current = shk_world_publish(world, old->view.ledger_seq);
	shk_edition_unref(old);
	replan(0);
}

static void set_inferred_kinds(unsigned kinds)
{
	struct shk_policy policy = *live->f.boot.state->current->view.policy;
	struct shk_policy_object *object;
	struct shk_world world;

	policy.queue.infer_groups = kinds;
	object = shk_policy_object_new(&policy);
	begin_change(&world);
	shk_world_policy(&world, object);
	end_change(&world);
	shk_object_unref(&object->head);
}

static void create(const struct pod *pod)
{
	const char *json = shk_arena_printf(
	    &texts,
	    "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%c\",\"uid\":\"%s\"%s},\"spec\":{"
	    "\"containers\":[{\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"%d\"}}}]}}",
	    pod->name, pod->name[0], pod->name, pod->meta, pod->gpus);
	struct shk_pod_object *object;
	struct shk_error err = {0};
	struct shk_world world;
	struct shk_pod decoded;

	assert_int_equal(shk_pod_decode(shk_sv(json), &texts, &decoded, &err), SHK_OK);
	decoded.created_s = live->f.env.now_s;
	object = shk_pod_object_new(&decoded);
	begin_change(&world);
	shk_world_pod(&world, object);
	end_change(&world);
	shk_object_unref(&object->head);
}

static void bind_member(const struct shk_member *member)
{
	struct shk_pod_object *pod = shk_pod_object_bound(
	    shk_edition_pod(live->f.boot.state->current, member->pod->uid), member->turn->node);
	struct shk_alloc alloc = *member->turn;
	struct shk_alloc_object *object;
	struct shk_world world;

	alloc.state = SHK_ALLOC_BOUND;
	object = shk_alloc_object_new(&alloc);
	begin_change(&world);
	shk_world_alloc(&world, object);
	shk_world_pod(&world, pod);
	end_change(&world);
	shk_object_unref(&object->head);
	shk_object_unref(&pod->head);
}

/* Binds one pod that passes filter, to the node of its turn. */
static bool bind_one(struct scene *scene, int now_s)
{
	for (struct pod *pod = scene->pods; pod < scene->pods + scene->n_pods; pod++) {
		const struct shk_member *member = shk_pending_member(plan, pod->name);

		if (!member || !member->turn || *filter(pod->name, member->turn->node))
			continue;
		pod->started_s = now_s;
		bind_member(member);
		return true;
	}
	return false;
}

/* Like a declared group, a complete one that is ahead may reserve nodes and quota for all members.
 */
static bool waits_for_reservation(const struct scene *scene)
{
	const struct shk_member *single = shk_pending_member(plan, scene->pods[SINGLE].name);
	const struct shk_member *member = shk_pending_member(plan, scene->pods[1].name);

	return single && member &&
	       (single->entry->behind == SHK_BEHIND_RESERVATION ||
		single->entry->behind == SHK_BEHIND_KEPT_QUOTA) &&
	       member->entry->state == SHK_ENTRY_BLOCKED && member->entry->reservation.n > 1 &&
	       member->entry->position < single->entry->position;
}

/* Returns the scene with the time at which each pod started. */
static struct scene play(struct scene scene, unsigned kinds)
{
	struct shk_edition *start = shk_edition_ref(live->f.boot.state->current);
	int64_t first_s = live->f.env.now_s;

	set_inferred_kinds(kinds);
	for (int now_s = 0; now_s <= LAST_S; now_s++) {
		live->f.env.now_s = first_s + now_s;
		replan(1000);
		for (int i = 0; i < scene.n_pods; i++) {
			if (scene.pods[i].created_s == now_s)
				create(&scene.pods[i]);
		}
		while (bind_one(&scene, now_s))
			continue;
	}
	scene.waits_for_reservation = waits_for_reservation(&scene);
	shk_pending_plan_unref(plan);
	plan = NULL;
	shk_edition_unref(live->f.boot.state->current);
	live->f.boot.state->current = start;
	live->f.env.now_s = first_s;
	return scene;
}

/* The job and the single pod are each the borrower's or the lender's. The pod has 1, 2 or 4 GPUs,
 * and comes while the members are being counted, or afterwards. */
static struct scene make_scene(const struct job *job, int number)
{
	struct scene scene = {.n_pods = 1 + job->n_pods};

	for (int i = 0; i < scene.n_pods; i++) {
		scene.pods[i] = (struct pod){.meta = i == SINGLE ? "" : job->meta,
					     .gpus = job->gpus,
					     .created_s = (i - 1) * job->pause_s,
					     .started_s = NEVER};
		(void)snprintf(scene.pods[i].name, sizeof scene.pods[i].name, "%c%d",
			       number & (i == SINGLE ? 2 : 1) ? 'v' : 'a', i);
	}
	scene.pods[SINGLE].created_s = number & 4 ? 5 : 1;
	scene.pods[SINGLE].gpus = 1 << (number / 8);
	return scene;
}

static void compare(const struct job *job, int number, struct tally *tally)
{
	const struct scene scene = make_scene(job, number);
	const struct scene with = play(scene, SHK_GROUP_KINDS_DEFAULT);
	const struct scene without = play(scene, 0);
	int started_s = with.pods[SINGLE].started_s;
	bool is_later = started_s > without.pods[SINGLE].started_s;

	if (is_later && !with.waits_for_reservation)
		fail_msg("scene %d: the pod starts at %d s, and without inference at %d s", number,
			 started_s, without.pods[SINGLE].started_s);
	tally->n_later += is_later;
	tally->n_overtaking +=
	    without.pods[1].started_s < started_s && started_s < with.pods[1].started_s;
}

/* Returns in how many scenes the single pod starts later because of the job's reservation. */
static int compare_all(struct job job)
{
	static const int busy[][2] = {{0, 0}, {1, 3}, {2, 2}, {3, 3}, {1, 4}};
	struct tally tally = {0};
	void *state = NULL;

	for (size_t i = 0; i < sizeof busy / sizeof busy[0]; i++) {
		assert_int_equal(set_up(&state), 0);
		if (i > 0) {
			run("a-1", busy[i][0], "n1");
			run("a-2", busy[i][1], "n2");
		}
		for (int number = 0; number < N_SCENES; number++)
			compare(&job, number, &tally);
		assert_int_equal(tear_down(&state), 0);
	}
	assert_true(tally.n_overtaking > 0);
	return tally.n_later;
}

static void a_small_job_delays_no_other_pod(void **)
{
	assert_int_equal(compare_all((struct job){.meta = JOB_SET, .n_pods = 2, .gpus = 1}), 0);
}

static void a_job_that_lacks_room_delays_no_other_pod(void **)
{
	assert_int_equal(compare_all((struct job){.meta = JOB_SET, .n_pods = 2, .gpus = 2}), 0);
}

static void a_job_that_could_never_fit_delays_no_other_pod(void **)
{
	assert_int_equal(compare_all((struct job){.meta = JOB_SET, .n_pods = 3, .gpus = 3}), 0);
}

static void a_job_that_keeps_growing_delays_no_other_pod(void **)
{
	assert_int_equal(
	    compare_all((struct job){.meta = JOB_SET, .n_pods = 4, .gpus = 1, .pause_s = 2}), 0);
}

static void an_incomplete_replica_delays_no_other_pod(void **)
{
	assert_int_equal(
	    compare_all((struct job){.meta = REPLICA_OF_THREE, .n_pods = 2, .gpus = 2}), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_small_job_delays_no_other_pod),
	    cmocka_unit_test(a_job_that_lacks_room_delays_no_other_pod),
	    cmocka_unit_test(a_job_that_could_never_fit_delays_no_other_pod),
	    cmocka_unit_test(a_job_that_keeps_growing_delays_no_other_pod),
	    cmocka_unit_test(an_incomplete_replica_delays_no_other_pod),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
