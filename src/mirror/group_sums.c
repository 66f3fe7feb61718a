#include "shikiri/mirror/group_sums.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "group_tables.h"

/* A group's sums, or what one pod adds to them. */
struct sums_object {
	struct shk_object head;
	struct shk_group_sums sums;
	const char *group; /* of a pod: its key in the index of sums */
	char key[];
};

/* A cluster may have tens of thousands, so it has only the two sums that a Job adds to. */
struct job_object {
	struct shk_object head;
	const char *group; /* as above; "" outside a JobSet */
	int32_t size;
	int32_t n_set_jobs;
	bool is_in_sum;
	char key[];
};

/* Writes both texts, and returns the second. */
static const char *copy_keys(char *to, const char *key, const char *group)
{
	size_t size = strlen(key) + 1;

	memcpy(to, key, size);
	return memcpy(to + size, group, strlen(group) + 1);
}

/* Sums that are all zero are not stored. */
static void store(struct shk_index *index, const char *key, const char *group,
		  const struct shk_group_sums *sums)
{
	struct sums_object *object;

	if (shk_group_sums_are_zero(sums)) {
		(void)shk_index_remove(index, key);
		return;
	}
	object =
	    shk_object_alloc(sizeof *object + strlen(key) + strlen(group) + 2, shk_object_free);
	object->sums = *sums;
	object->group = copy_keys(object->key, key, group);
	shk_index_put(index, object->key, &object->head);
	shk_object_unref(&object->head);
}

static struct shk_group_sums find(const struct shk_index *index, const char *key)
{
	const struct sums_object *object = (struct sums_object *)shk_index_get(index, key);

	return object ? object->sums : (struct shk_group_sums){{0}};
}

static void add(struct shk_world *world, const char *group, const struct shk_group_sums *part,
		int sign)
{
	struct shk_group_sums sums = find(&world->next->groups.sums, group);

	shk_group_sums_add(&sums, part, sign);
	store(&world->next->groups.sums, group, "", &sums);
}

/* --- pods ------------------------------------------------------------------------------------- */

void shk_world_sum_pod(struct shk_world *world, const char *uid, const struct shk_pod *pod)
{
	struct shk_index *parts = &world->next->groups.parts;
	const struct sums_object *old = (struct sums_object *)shk_index_get(parts, uid);
	const struct shk_group_sums part =
	    pod ? shk_pod_sums(&world->next->view, pod) : (struct shk_group_sums){{0}};
	bool counts = pod && !shk_group_sums_are_zero(&part);
	char key[KEY_SIZE];
	const char *group = counts ? key_of(key, pod->namespace_, pod->group->key) : "";

	if (old ? strcmp(old->group, group) == 0 && memcmp(&old->sums, &part, sizeof part) == 0
		: !counts)
		return;
	/* The planner hears of a GPU member anyway. */
	if ((old ? &old->sums : &part)->of[SHK_SUM_MEMBERS] == 0)
		note_change(world);
	if (old)
		add(world, old->group, &old->sums, -1);
	if (counts)
		add(world, group, &part, +1);
	store(parts, uid, group, &part);
}

struct shk_group_sums shk_edition_group_sums(const void *context, const struct shk_pod *pod)
{
	const struct shk_edition_groups *groups = context;
	char key[KEY_SIZE];

	return find(&groups->sums, key_of(key, pod->namespace_, pod->group->key));
}

/* --- Jobs ------------------------------------------------------------------------------------- */

static void count_job(struct shk_world *world, const struct job_object *job, int sign)
{
	const struct shk_group_sums part = {
	    .of = {[SHK_SUM_JOBS] = 1, [SHK_SUM_JOB_PODS] = job->is_in_sum ? job->size : 0}};

	if (*job->group)
		add(world, job->group, &part, sign);
	note_change(world);
}

static void remove_job(struct shk_world *world, const char *key)
{
	struct shk_index *jobs = &world->next->groups.jobs;
	const struct job_object *old = (struct job_object *)shk_index_get(jobs, key);

	if (!old)
		return;
	count_job(world, old, -1);
	(void)shk_index_remove(jobs, key);
}

static struct job_object *new_job(const struct shk_view *view, const char *key,
				  const struct shk_batch_job *from)
{
	char text[KEY_SIZE];
	const char *group = from->set_key ? key_of(text, from->namespace_, from->set_key) : "";
	struct job_object *job =
	    shk_object_alloc(sizeof *job + strlen(key) + strlen(group) + 2, shk_object_free);

	job->group = copy_keys(job->key, key, group);
	job->size = (int32_t)from->size;
	job->n_set_jobs = (int32_t)from->n_set_jobs;
	job->is_in_sum = shk_job_has_members(view, from);
	return job;
}

static bool are_same(const struct job_object *a, const struct job_object *b)
{
	return a->size == b->size && a->n_set_jobs == b->n_set_jobs &&
	       a->is_in_sum == b->is_in_sum && strcmp(a->group, b->group) == 0;
}

/* A JobSet's finished Job still counts as one that exists. */
void shk_world_job(struct shk_world *world, const struct shk_batch_job *job)
{
	struct shk_index *jobs = &world->next->groups.jobs;
	char key[KEY_SIZE];
	const struct job_object *old =
	    (struct job_object *)shk_index_get(jobs, key_of(key, job->namespace_, job->id));
	struct job_object *object;

	if (!job->set_key && (!job->is_indexed || job->size == 0)) {
		remove_job(world, key);
		return;
	}
	object = new_job(&world->next->view, key, job);
	if (!old || !are_same(old, object)) {
		remove_job(world, key);
		count_job(world, object, +1);
		shk_index_put(jobs, object->key, &object->head);
	}
	shk_object_unref(&object->head);
}

void shk_world_job_gone(struct shk_world *world, const struct shk_batch_job *job)
{
	char key[KEY_SIZE];

	remove_job(world, key_of(key, job->namespace_, job->id));
}

void shk_world_jobs_keep(struct shk_world *world, const char *const *keys, size_t n,
			 struct shk_arena *arena)
{
	struct shk_edition_groups *groups = &world->next->groups;
	size_t n_known = groups->jobs.n;
	struct shk_object **all = shk_index_all(&groups->jobs, arena);

	for (size_t i = 0; i < n_known; i++) {
		const char *key = ((struct job_object *)all[i])->key;

		if (n == 0 || !bsearch(&key, keys, n, sizeof *keys, shk_str_compare))
			remove_job(world, shk_arena_strdup(arena, key));
	}
	world->changed |= !groups->are_jobs_listed;
	groups->are_jobs_listed = true;
}

struct shk_job_size shk_edition_job_size(const void *context, const struct shk_pod *pod)
{
	const struct shk_edition_groups *groups = context;
	char key[KEY_SIZE];
	const struct job_object *job = (struct job_object *)shk_index_get(
	    &groups->jobs, key_of(key, pod->namespace_, pod->group->controller));

	if (!job)
		return (struct shk_job_size){0};
	return (struct shk_job_size){
	    .size = job->size, .n_set_jobs = job->n_set_jobs, .is_in_sum = job->is_in_sum};
}
