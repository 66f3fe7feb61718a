/* probe.c - once a scene has settled, the tenants come back and use their guarantees, pod by pod.
 *
 * promise.c says what each pod is owed. That is judged again at each look, because other pods start
 * and end meanwhile. */
#include <stdio.h>
#include <string.h>

#include "daemon.h"
#include "promise.h"

#define LOOK_MS        (2 * SECOND)
#define GLANCE_MS      200
#define MAX_SERIES     20 /* small pods for one guarantee */
#define MAX_SMALL_PODS 60
#define AT_ONCE_MS     (5 * SECOND)
#define LAPSE_MS       (20 * SECOND) /* the longest turn of an opaque pod */
#define EVICTED_MS     (20 * SECOND) /* without a terminating pod */
#define OUTWAITED_MS   (900 * SECOND)
#define N_GUARANTEES   (MAX_TENANTS * SMALL_LIMITS)

enum round { SMALL_PODS, WHOLE_NODE, STOPPED_TENANT, ROUND_COUNT };

/* What the explanation has to contain, and for a gated pod if that differs. Without words, nothing
 * is asked of it and no pod is submitted. */
static const struct {
	const char *words;
	const char *at_gate;
} names[EXCEPTION_COUNT] = {
    [TENANT_SUSPENDED] = {"TenantSuspended", "suspended"},
    [TENANT_BUDGET] = {"BudgetSpent", "budget"},
    [NO_PRICE] = {"no price", NULL},
    [SUBTENANT_CEILING] = {"QuotaCeiling", "subtenant"},
    [EVICTION_OFF] = {"--reclaim evict", NULL},
    [DISRUPTION_BUDGET] = {"PodDisruptionBudget", NULL},
    [MIN_RUNTIME] = {"minRuntime", NULL},
    [NOT_RECLAIMABLE] = {"reclaimable", NULL},
    [FOREIGN_POOL] = {"preemption.acrossDomains", NULL},
    [SHARED_GUARANTEE] = {"trust domain", NULL},
    [SAME_UNIT] = {"quota.protect", NULL},
};

static struct {
	int look_ms; /* 0: the scene has not settled */
	int next;    /* round * N_GUARANTEES + guarantee */
	struct probe probe;
	struct ruling ruling;
	int since_ms;       /* of that ruling, or of the last reason to wait */
	int kind;           /* of the probe's pods, the present one; n_pods: none is left to try */
	bool lacks_profile; /* when it was submitted, a node needed another MIG layout for it */
	bool was_served_as_lent; /* pods were evicted for it while its GPUs did not count as kept */
	int n_series;            /* the guarantee's pods that have started */
	struct workload_spec
	    specs[MAX_SMALL_PODS]; /* of the pods that have started, and the next */
	int n_started;
	/* The first pod whose explanation lacked words, which are its code. It is reported last, so
	 * that it hides no broken promise. */
	struct pod untold;
} state;

/* --- one pod ---------------------------------------------------------------------------------- */

static void submit(void)
{
	struct pod *pod;

	trace("probe t%d, limit %d: duty %u, exceptions 0x%x", state.probe.tenant,
	      state.probe.limit, state.ruling.duty, state.ruling.exceptions);
	world.scene->workloads[PROBE] = state.specs[state.n_started] = state.probe.pods[state.kind];
	pod = pod_create(PROBE, 0);
	pod->spec = &state.specs[state.n_started];
	state.probe.pod_id = pod->id;
	state.lacks_profile = state.was_served_as_lent = false;
	for (int node = 0; node < world.n_nodes; node++)
		state.lacks_profile |= may_offer(node, pod->spec->resource) &&
				       !node_capacity(node, pod->spec->resource);
	state.since_ms = world.now_ms;
	state.look_ms = world.now_ms + GLANCE_MS;
}

static bool has_opaque_pod(void)
{
	FOR_PODS(pod) {
		if (is_waiting(pod) && pod_is_opaque(pod))
			return true;
	}
	return false;
}

static bool has_stubborn_victim(void)
{
	FOR_PODS(pod) {
		if (pod->spec->refuses_eviction || (pod->spec->hangs && pod->disruption))
			return true;
	}
	return false;
}

static bool awaits_victims(void)
{
	int oldest_ms = world.evicted_ms[world.n_evictions % EVICTIONS_PER_MINUTE];

	FOR_PODS(pod) {
		if (pod->deleted_ms && !pod_is_overdue(pod) && !world.nodes[pod->node].lost_ms)
			return true;
	}
	return oldest_ms && world.now_ms < oldest_ms + 60 * SECOND;
}

static int eviction_bound_ms(void)
{
	int bound_ms = EVICTED_MS + world.scene->reclaim_after_s * SECOND +
		       world.tenants[state.probe.tenant].n_failed_plans * 60 * SECOND;

	if (has_opaque_pod() || has_stubborn_victim())
		return OUTWAITED_MS;
	return bound_ms + (state.lacks_profile ? 2 * (MIN_DWELL + DRAIN_TIMEOUT) : 0);
}

/* A reservation may try every node in turn. */
static int bound_ms(void)
{
	if (state.ruling.duty == AFTER_EVICTION)
		return eviction_bound_ms();
	if (state.ruling.duty == IN_THE_END)
		return eviction_bound_ms() + (world.n_nodes + 3) * RESERVE_AFTER;
	return has_opaque_pod() ? LAPSE_MS : AT_ONCE_MS;
}

static bool asks_for_words(unsigned exceptions)
{
	for (int i = 0; i < EXCEPTION_COUNT; i++) {
		if (exceptions & bit(i) && !names[i].words)
			return false;
	}
	return true;
}

/* The words of the first exception, unless the text names any. */
static const char *find_missing_words(const struct pod *pod, const char *text)
{
	const char *missing = NULL;

	for (int i = EXCEPTION_COUNT - 1; i >= 0; i--) {
		if (!(state.ruling.exceptions & bit(i)))
			continue;
		missing = pod->is_gated && names[i].at_gate ? names[i].at_gate : names[i].words;
		if (strstr(text, missing))
			return NULL;
	}
	return missing;
}

static void report(const struct pod *pod, const char *missing)
{
	static const char *const kinds[DUTY_COUNT] = {
	    [AT_ONCE] = "probe-kept", [AFTER_EVICTION] = "probe-lent", [IN_THE_END] = "probe-node"};

	if (!missing) {
		violate(kinds[state.ruling.duty], pod, "of t%d is owed a start since %d s",
			state.probe.tenant, state.since_ms / SECOND);
	} else if (!state.untold.id) {
		state.untold = *pod;
		(void)snprintf(state.untold.code, sizeof state.untold.code, "%s", missing);
	}
}

/* The pod's time is up. Returns whether to try another kind of device. */
static bool give_up(const struct pod *pod)
{
	static struct shk_buf text;
	const char *missing = NULL;

	daemon_explain();
	shk_buf_clear(&text);
	daemon_explain_fully(pod, &text);
	trace("explain %s in full: %s", pod->name, text.data);
	if (state.ruling.duty == EXPLANATION) {
		missing = find_missing_words(pod, text.data);
		if (!missing)
			return false;
	}
	if (++state.kind < state.probe.n_pods)
		return true;
	report(pod, missing);
	return false;
}

static bool is_worth_a_pod(const struct ruling *ruling)
{
	return ruling->duty != NO_DUTY && asks_for_words(ruling->exceptions);
}

/* Returns whether there is a pod to submit. */
static bool choose(void)
{
	state.ruling = promise_judge(&state.probe);
	state.kind = is_worth_a_pod(&state.ruling) ? 0 : state.probe.n_pods;
	if (state.n_series == 0 || state.kind == 0)
		world.verdict.n_probes[state.kind ? NO_DUTY : state.ruling.duty]++;
	return state.kind == 0;
}

/* A small pod stays, and its tenant submits the next. */
static void go_on(void)
{
	state.n_started++;
	state.n_series++;
	if (state.next > N_GUARANTEES || state.n_series == MAX_SERIES ||
	    state.n_started >= MAX_SMALL_PODS || !promise_choose_pods(&state.probe) || !choose())
		state.kind = state.probe.n_pods;
}

/* shikirid counts whole seconds, so for a moment it is unknown whether the exception applies. */
static bool is_min_runtime_ending(const struct ruling *ruling)
{
	FOR_PODS(pod) {
		if (is_running(pod) && is_young(pod, 2 * SECOND) && !is_young(pod, -SECOND))
			return ruling->exceptions & bit(MIN_RUNTIME);
	}
	return false;
}

static void watch(struct pod *pod)
{
	const struct ruling ruling = promise_judge(&state.probe);
	bool is_kept = state.ruling.duty == AT_ONCE && ruling.duty == AT_ONCE;
	bool has_evicted = pod->was_served && is_kept && !state.was_served_as_lent;
	bool is_due = has_evicted || (is_waiting(pod) && is_worth_a_pod(&ruling));

	state.was_served_as_lent |= pod->was_served && !is_kept;
	if (ruling.duty != state.ruling.duty || (ruling.duty != AT_ONCE && awaits_victims()))
		state.since_ms = world.now_ms;
	state.ruling = ruling;
	if (is_due && !has_evicted &&
	    (world.now_ms <= state.since_ms + bound_ms() || is_min_runtime_ending(&ruling)))
		return;
	state.probe.pod_id = 0;
	if (!is_due && !is_waiting(pod)) {
		if (ruling.exceptions & bit(NO_PRICE))
			violate("unpriced-start", pod, "starts on a model without a price");
		go_on();
		return;
	}
	if (!is_due || !give_up(pod))
		state.kind = state.probe.n_pods;
	pod_delete(pod, NULL);
}

/* --- one probe after the other ---------------------------------------------------------------- */

/* A Job that borrows now ends, and its tenant submits the next pod. Services and bare pods stay. */
static void give_borrowers_an_end(void)
{
	FOR_PODS(pod) {
		struct workload_spec *spec = &world.scene->workloads[pod->workload];

		if (!is_running(pod) || spec->resource == NO_GPU || !surely_runs_borrowed(pod) ||
		    (spec->controller != JOB && spec->controller != STREAM))
			continue;
		spec->controller = is_grouped(spec) ? JOB : STREAM;
		spec->duration_s = 50;
		spec->skew_s = 5;
		pod->due_ms = earlier(
		    pod->due_ms, world.now_ms + (20 + 3 * pod->workload + 5 * pod->index) * SECOND);
	}
}

static bool is_enabled(enum round round)
{
	if (round == STOPPED_TENANT)
		return world.scene->probes_stop;
	return round == SMALL_PODS ? world.scene->probes_small : world.scene->probes_node;
}

static void prepare(enum round round)
{
	if (round != SMALL_PODS) /* one probe is enough */
		state.next = ((int)round + 1) * N_GUARANTEES;
	if (round == WHOLE_NODE)
		give_borrowers_an_end();
	if (round == STOPPED_TENANT) {
		world.tenants[state.probe.tenant].stop = world.scene->probes_stop;
		disturb(LAPSE_MS); /* no other property knows of it */
		daemon_apply_documents();
	}
}

static bool begin_next(void)
{
	enum round round = state.next / N_GUARANTEES;
	int guarantee =
	    (int)((scene_hash(world.scene->seed, -52, 0) + (uint32_t)state.next++) % N_GUARANTEES);

	state.probe = (struct probe){.tenant = guarantee / SMALL_LIMITS,
				     .limit = guarantee % SMALL_LIMITS,
				     .needs_node = round == WHOLE_NODE};
	state.n_series = 0;
	if (!is_enabled(round) || state.n_started >= MAX_SMALL_PODS ||
	    !promise_choose_pods(&state.probe)) {
		state.kind = state.probe.n_pods;
		return false;
	}
	prepare(round);
	return choose();
}

static bool has_more(void)
{
	return state.kind < state.probe.n_pods || state.next < ROUND_COUNT * N_GUARANTEES;
}

/* Returns whether there were any. */
static bool delete_probes(void)
{
	bool has_pods = false;

	FOR_PODS(pod) {
		if (pod->workload != PROBE)
			continue;
		has_pods = true;
		pod_delete(pod, NULL);
	}
	state.n_started = 0;
	return has_pods;
}

/* Each round begins with the guarantees unused again. */
static bool find_next(void)
{
	while (state.next < ROUND_COUNT * N_GUARANTEES &&
	       world.now_ms > world.disturbed_ms + LOOK_MS) {
		if (state.next % N_GUARANTEES == 0 && is_enabled(state.next / N_GUARANTEES) &&
		    delete_probes())
			return false;
		if (begin_next())
			return true;
	}
	return false;
}

/* Nothing is judged while a pod is being bound, or a deleted probe is still there. */
static bool is_in_flux(void)
{
	FOR_PODS(pod) {
		if (pod->assumed != NO_NODE || (pod->workload == PROBE && pod->deleted_ms))
			return true;
	}
	return false;
}

void probe_step(void)
{
	if (world.changed_ms == world.now_ms)
		note_losses(false);
	if (world.now_ms < probe_next_ms())
		return;
	state.look_ms = world.now_ms + (is_in_flux() ? GLANCE_MS : LOOK_MS);
	if (is_in_flux())
		return;
	if (state.probe.pod_id)
		watch(pod_by_id(state.probe.pod_id));
	if (!state.probe.pod_id && !is_in_flux() &&
	    (state.kind < state.probe.n_pods || find_next()))
		submit();
}

int probe_next_ms(void)
{
	return state.look_ms ? state.look_ms : NEVER;
}

bool probes_are_over(void)
{
	if (!is_enabled(SMALL_PODS) && !is_enabled(WHOLE_NODE) && !is_enabled(STOPPED_TENANT))
		return true;
	if (!state.look_ms)
		state.look_ms = world.now_ms + LOOK_MS;
	if (has_more())
		return false;
	if (state.untold.id)
		violate("unnamed-exception", &state.untold,
			"of %s, created at %d s, is not told why it waits", state.untold.namespace_,
			state.untold.created_ms / SECOND);
	return true;
}

bool probe_needs_streams(void)
{
	return state.probe.pod_id && state.probe.needs_node;
}
