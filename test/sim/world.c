#include "world.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "circles.h"
#include "daemon.h"

#define QUIET_MS   (25 * SECOND) /* a scene ends so long after its last change */
#define HORIZON_MS (10800 * SECOND)
#define MAX_STEPS  2000000

struct world world;
struct settings settings;

void trace(const char *format, ...)
{
	va_list arguments;

	if (!settings.traces)
		return;
	printf("%8.3f  ", world.now_ms / 1000.0);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	printf("\n");
	(void)fflush(stdout); /* the daemon may crash next */
}

static bool is_listed(const char *kinds, const char *kind)
{
	for (const char *at = strstr(kinds, kind); at; at = strstr(at + 1, kind)) {
		if ((at == kinds || at[-1] == ',') && strcspn(at, ",") == strlen(kind))
			return true;
	}
	return false;
}

void violate(const char *kind, const struct pod *pod, const char *format, ...)
{
	struct verdict *verdict = &world.verdict;
	va_list arguments;
	int n;

	if (verdict->kind[0] || (settings.only && !is_listed(settings.only, kind)) ||
	    (settings.skipped && is_listed(settings.skipped, kind)))
		return;
	verdict->at_ms = world.now_ms;
	(void)snprintf(verdict->kind, sizeof verdict->kind, "%s", kind);
	(void)snprintf(verdict->code, sizeof verdict->code, "%s", pod ? pod->code : "");
	n = snprintf(verdict->text, sizeof verdict->text, "%s ", pod ? pod->name : "the cluster");
	va_start(arguments, format);
	(void)vsnprintf(verdict->text + n, sizeof verdict->text - (size_t)n, format, arguments);
	va_end(arguments);
}

void note_change(void)
{
	world.changed_ms = world.now_ms;
	FOR_PODS(pod)
		pod->n_calls = pod->n_refused_binds = 0;
}

void disturb(int for_ms)
{
	world.faulted_ms = later(world.faulted_ms, world.now_ms + for_ms);
	world.disturbed_ms = later(world.disturbed_ms, world.faulted_ms);
}

static bool is_over(void)
{
	bool has_waiting = false;

	if (is_busy())
		return !circles_may_resume() && audit_is_due();
	FOR_PODS(pod)
		has_waiting =
		    has_waiting || (pod->node == NO_NODE && pod->spec->resource != NO_GPU);
	if (!has_waiting)
		return !cluster_has_more_pods();
	return !world.has_open_timer && cluster_is_settled() &&
	       world.now_ms > later(world.changed_ms, world.disturbed_ms) + QUIET_MS;
}

static int next_ms(void)
{
	int due_ms = earlier(world.sample_ms, probe_next_ms());

	due_ms = earlier(due_ms, earlier(cluster_next_ms(), mig_manager_next_ms()));
	due_ms = earlier(due_ms, earlier(threads_next_ms(), scheduler_next_ms()));
	return earlier(due_ms, api_next_ms());
}

struct verdict world_run(const struct scene *scene)
{
	static struct scene copy;
	bool has_settled = false;
	int n_steps = 0;

	copy = *scene;
	world.scene = &copy;
	world.n_nodes = 1;
	for (int node = 0; node < MAX_NODES; node++)
		world.n_nodes = scene->nodes[node].gpus ? node + 1 : world.n_nodes;
	for (int i = 0; i < MAX_WORKLOADS; i++)
		world.n_workloads =
		    i < SMALL_WORKLOADS || scene->workloads[i].exists ? i + 1 : world.n_workloads;
	world.now_ms = world.version = 1;
	cluster_begin();
	daemon_start();
	while (!world.verdict.kind[0] || is_busy()) {
		bool is_sampled = world.now_ms >= world.sample_ms;

		cluster_step();
		mig_manager_step();
		api_step();
		threads_step();
		scheduler_step();
		liveness_step();
		probe_step();
		has_settled = has_settled || (is_sampled && is_over());
		if (has_settled && probes_are_over())
			break;
		if (world.now_ms > later(HORIZON_MS, 2 * scene->calm_s * SECOND) ||
		    ++n_steps > MAX_STEPS) {
			violate("unsettled", NULL, "is still changing");
			break;
		}
		world.now_ms = later(world.now_ms, next_ms());
	}
	trace("end");
	if (is_busy()) {
		circles_judge();
		audit_judge();
	}
	return world.verdict;
}
