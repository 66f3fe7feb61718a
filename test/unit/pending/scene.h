/* scene.h - stages pods on a simulated cluster, and plans after each step. */
#ifndef SHIKIRI_TEST_PENDING_SCENE_H
#define SHIKIRI_TEST_PENDING_SCENE_H

#include "queue_sim.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "shikiri/base/units.h"

#define HOURS(n)              ((n) * QSIM_HOUR_MS)
#define POD(who, n, ...)      ((struct qsim_request){.tenant = (who), .devices = (n), __VA_ARGS__})
#define ONE(who, n)           POD(who, n, .n_pods = 1)
#define RANKED(who, n, value) POD(who, n, .n_pods = 1, .priority = (value))

static struct qsim sim;

static inline void replan(int64_t after_ms)
{
	sim.now_ms += after_ms;
	qsim_publish(&sim);
	qsim_plan(&sim);
}

static inline struct qsim_job *submit(struct qsim_request request)
{
	struct qsim_job *one = qsim_submit(&sim, &request);

	replan(0);
	return one;
}

static inline struct qsim_job *bind_new(struct qsim_request request, size_t node)
{
	struct qsim_job *one = qsim_submit(&sim, &request);

	one->request.duration_ms = HOURS(999);
	one->pods->node = &sim.nodes[node];
	one->pods->node->used += request.devices;
	qsim_list_remove(&sim.pending, one->pods);
	assert_true(qsim_bind(&sim, one->pods, one->pods->node));
	return one;
}

static inline struct qsim_job *start(struct qsim_request request, size_t node)
{
	struct qsim_job *one = bind_new(request, node);

	replan(0);
	return one;
}

static inline const struct shk_entry *entry_of(const struct qsim_job *one)
{
	return shk_pending_member(sim.plan, one->pods->pod.uid)->entry;
}

static inline int tear_down(void **)
{
	qsim_fini(&sim);
	return 0;
}

#endif
