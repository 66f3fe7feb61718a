#include "other_devices.h"

#include <string.h>

#include "offers.h"
#include "shikiri/core/held_devices.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

/* One request of a claim, with its alternatives. */
struct request {
	const struct shk_resource_claim *claim;
	const struct shk_device_ask *asks;
	struct shk_ask_filter *filters; /* parallel to asks */
	size_t n;
	int64_t n_sharers; /* other pods on any node that name the same claim */
};

struct shk_other_devices {
	const struct shk_view *view;
	struct shk_arena *arena;
	struct shk_matcher *matcher;
	struct shk_matcher *their_matcher; /* so that other pods cannot spend this pod's steps */
	struct request *requests;          /* without those that might be served from anywhere */
	size_t n;
	const char *uncounted;
	struct shk_pod_list gone;
	struct shk_held_devices held;
	const struct shk_placement *placement;
	bool has_own_claims; /* the counts then also serve the pods that are like this one */
};

static const char *class_of(const struct shk_device_ask *ask)
{
	return ask->resource + strlen(SHK_CLASS_PREFIX);
}

static size_t count_alternatives(const struct shk_resource_claim *claim, size_t first)
{
	size_t n = 1;

	while (first + n < claim->n_asks && claim->asks[first + n].is_alternative)
		n++;
	return n;
}

size_t shk_pod_count_other_asks(const struct shk_view *view, const struct shk_pod *pod)
{
	size_t n = 0;

	for (size_t i = 0; i < pod->n_claims && i < SHK_CLAIMS_MAX; i++) {
		const struct shk_resource_claim *claim = shk_pod_claim(view, pod, i);

		for (size_t k = 0; claim && k < claim->n_asks; k++)
			n += !shk_resource_is_managed(claim->asks[k].resource, view->policy);
	}
	return n;
}

/* A device that lacks an attribute while it is in use has matched the selectors that it was
 * allocated for. */
static bool matches(struct shk_other_devices *devices, const struct shk_device_ask *ask,
		    const struct shk_ask_filter *filter, const struct shk_device *device)
{
	const struct shk_device_result *result;
	enum shk_cel_answer of_class;
	enum shk_cel_answer own;

	if (filter->lacks_class)
		return false;
	of_class = shk_filter_test(filter->of_class, device);
	own = of_class == SHK_CEL_FALSE ? SHK_CEL_FALSE : shk_filter_test(filter->own, device);
	if (own == SHK_CEL_FALSE)
		return false;
	if (of_class != SHK_CEL_ERROR && own != SHK_CEL_ERROR)
		return of_class != SHK_CEL_NOT_TRUE && own != SHK_CEL_NOT_TRUE;
	result = shk_held_devices_find(&devices->held, device);
	return result &&
	       (of_class == SHK_CEL_TRUE || strcmp(result->resource, ask->resource) == 0) &&
	       (own == SHK_CEL_TRUE || result->selectors_hash == shk_str_hash(ask->selectors));
}

/* --- what can be counted ---------------------------------------------------------------------- */

struct reach {
	bool has_local;
	bool has_shared; /* among those of the nodes that the pod selects */
	bool has_others; /* GPUs, or devices that no single node has */
};

static struct reach find_reach(struct shk_other_devices *devices, const struct shk_device_ask *ask,
			       const struct shk_ask_filter *filter)
{
	const struct shk_view *view = devices->view;
	struct reach reach = {.has_local = false};

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;

		for (size_t k = 0; k < base->devices.n; k++)
			reach.has_others |= shk_ask_filter_admits(filter, base->devices.items[k]);
		for (size_t k = 0; k < base->other_devices.n; k++) {
			const struct shk_device *device = base->other_devices.items[k];

			if (!matches(devices, ask, filter, device))
				continue;
			reach.has_local = true;
			reach.has_shared |=
			    (device->is_shared || device->has_counters) &&
			    (!devices->placement ||
			     shk_placement_selects(devices->placement, base->facts));
		}
	}
	for (size_t i = 0; i < view->n_network_slices; i++) {
		const struct shk_slice *slice = view->network_slices[i];

		for (size_t k = 0; k < slice->n_devices; k++)
			reach.has_others |= shk_ask_filter_admits(filter, &slice->devices[k]);
	}
	return reach;
}

static void add_request(struct shk_other_devices *devices, struct request request)
{
	const struct shk_policy *policy = devices->view->policy;
	const char *name = NULL;
	struct reach all = {.has_local = false};

	request.filters = SHK_NEW_ARRAY(devices->arena, request.n, struct shk_ask_filter);
	for (size_t i = 0; i < request.n; i++) {
		struct reach one = {.has_others = true};

		if (!shk_resource_is_managed(request.asks[i].resource, policy)) {
			name = name ? name : class_of(&request.asks[i]);
			request.filters[i] =
			    shk_matcher_ask(devices->matcher, policy, &request.asks[i]);
			one = find_reach(devices, &request.asks[i], &request.filters[i]);
		}
		all.has_local |= one.has_local;
		all.has_shared |= one.has_shared;
		all.has_others |= one.has_others;
	}
	if (all.has_local && !all.has_others)
		devices->requests[devices->n++] = request;
	if (!devices->uncounted && (!all.has_local || all.has_shared || all.has_others))
		devices->uncounted = name;
}

struct shk_other_devices *shk_other_devices_new(const struct shk_view *view,
						const struct shk_pod *pod,
						struct shk_matcher *matcher,
						struct shk_arena *arena)
{
	size_t most = shk_pod_count_other_asks(view, pod);
	struct shk_other_devices *devices;

	if (most == 0)
		return NULL;
	devices = SHK_NEW(arena, struct shk_other_devices);
	*devices =
	    (struct shk_other_devices){view,
				       arena,
				       matcher ? matcher : shk_matcher_new(arena),
				       shk_matcher_new(arena),
				       .requests = SHK_NEW_ARRAY(arena, most, struct request),
				       .held = {.view = view, .arena = arena},
				       .placement = pod->placement,
				       .has_own_claims = pod->has_own_claims};
	for (size_t i = 0; i < pod->n_claims && i < SHK_CLAIMS_MAX; i++) {
		const struct shk_resource_claim *claim = shk_pod_claim(view, pod, i);

		for (size_t k = 0; claim && k < claim->n_asks; k += count_alternatives(claim, k))
			add_request(devices, (struct request){claim, &claim->asks[k],
							      .n = count_alternatives(claim, k)});
	}
	return devices;
}

const char *shk_other_devices_uncounted(const struct shk_other_devices *devices)
{
	return devices ? devices->uncounted : NULL;
}

/* --- other pods ------------------------------------------------------------------------------- */

static bool shares(const struct shk_pod *pod, const struct shk_resource_claim *claim)
{
	for (size_t i = 0; i < pod->n_claims && !claim->is_template; i++) {
		if (strcmp(pod->claims[i], claim->name) == 0)
			return shk_str_equals(pod->namespace_, claim->namespace_);
	}
	return false;
}

void shk_other_devices_count(struct shk_other_devices *devices, const struct shk_pod *other,
			     int sign)
{
	for (size_t i = 0; devices && !devices->has_own_claims && i < devices->n; i++)
		devices->requests[i].n_sharers +=
		    shares(other, devices->requests[i].claim) ? sign : 0;
}

static size_t find_gone(const struct shk_other_devices *devices, const struct shk_pod *pod)
{
	size_t at = 0;

	while (at < devices->gone.n && strcmp(devices->gone.items[at]->uid, pod->uid) != 0)
		at++;
	return at;
}

void shk_other_devices_assume(struct shk_other_devices *devices, const struct shk_pod *other,
			      int sign)
{
	if (!devices || other->n_claims == 0)
		return;

	struct shk_pod_list *gone = &devices->gone;
	size_t at = find_gone(devices, other);

	if (sign > 0 && at < gone->n) {
		gone->items[at] = gone->items[--gone->n];
	} else if (sign < 0) {
		gone->items = shk_arena_grow(devices->arena, gone->items, gone->n, &gone->cap,
					     sizeof(void *));
		gone->items[gone->n++] = other;
	}
}

/* Whether one of the first n pods that are not gone names the claim. */
static bool is_used(const struct shk_other_devices *devices, const struct shk_pod_list *pods,
		    size_t n, const struct shk_resource_claim *claim)
{
	for (size_t i = 0; i < n; i++) {
		if (shares(pods->items[i], claim) &&
		    find_gone(devices, pods->items[i]) == devices->gone.n)
			return true;
	}
	return false;
}

/* --- one node --------------------------------------------------------------------------------- */

struct candidates {
	struct shk_device_set free;
	int64_t n_free;
	int64_t n_wanted;
	bool are_all_free;
};

static struct candidates list_candidates(struct shk_other_devices *devices,
					 const struct shk_node_devices *listed,
					 const struct shk_device_ask *ask,
					 const struct shk_ask_filter *filter,
					 const struct shk_device_set *taken)
{
	struct candidates found = {.are_all_free = true};
	int64_t n_matching = 0;

	for (size_t i = 0; i < listed->n; i++) {
		if (!matches(devices, ask, filter, listed->items[i]))
			continue;
		n_matching++;
		found.are_all_free &= !shk_device_set_has(taken, i);
		if (shk_device_set_has(taken, i) || !shk_ask_tolerates(ask, listed->items[i]))
			continue;
		shk_device_set_add(&found.free, i);
		found.n_free++;
	}
	found.n_wanted = ask->count > 0 ? ask->count : n_matching + (n_matching == 0);
	return found;
}

static void take(const struct shk_node_devices *listed, size_t device, struct shk_device_set *taken)
{
	if (device < listed->n && !listed->items[device]->is_shared)
		shk_device_set_add(taken, device);
}

static size_t find_result(const struct shk_node_devices *listed,
			  const struct shk_device_result *result)
{
	return shk_offers_find(listed, result->driver, result->pool, result->device);
}

/* For a pod that has no devices yet: the first free ones, as kube-scheduler would pick them. */
static void pick(struct shk_other_devices *devices, const struct shk_node_devices *listed,
		 const struct shk_resource_claim *claim, struct shk_device_set *taken)
{
	const struct shk_policy *policy = devices->view->policy;
	bool is_served = false;

	for (const struct shk_device_ask *ask = claim->asks; ask < claim->asks + claim->n_asks;
	     ask++) {
		is_served = is_served && ask->is_alternative;
		if (is_served || shk_resource_is_managed(ask->resource, policy))
			continue;

		const struct shk_ask_filter filter =
		    shk_matcher_ask(devices->their_matcher, policy, ask);
		struct candidates found = list_candidates(devices, listed, ask, &filter, taken);

		is_served = found.n_free >= found.n_wanted;
		for (size_t i = 0; is_served && found.n_wanted > 0; i++) {
			if (!shk_device_set_has(&found.free, i))
				continue;
			take(listed, i, taken);
			found.n_wanted--;
		}
	}
}

static void take_for(struct shk_other_devices *devices, const struct shk_node_devices *listed,
		     const struct shk_pod_list *pods, bool are_allocated,
		     struct shk_device_set *taken)
{
	for (size_t i = 0; i < pods->n; i++) {
		const struct shk_pod *pod = pods->items[i];

		if (find_gone(devices, pod) < devices->gone.n)
			continue;
		for (size_t k = 0; k <= pod->n_claims; k++) {
			const struct shk_resource_claim *claim =
			    shk_pod_claim(devices->view, pod, k);

			if (!claim || claim->is_allocated != are_allocated)
				continue;
			for (size_t r = 0; r < claim->n_results; r++)
				take(listed, find_result(listed, &claim->results[r]), taken);
			if (!are_allocated && claim->n_asks > 0 &&
			    !is_used(devices, pods, i, claim))
				pick(devices, listed, claim, taken);
		}
	}
}

static bool is_allocated_on(const struct shk_node_devices *listed, const struct request *request)
{
	for (size_t i = 0; i < request->claim->n_results; i++) {
		const struct shk_device_result *result = &request->claim->results[i];

		for (size_t k = 0; k < request->n; k++) {
			if (strcmp(result->resource, request->asks[k].resource) == 0 &&
			    find_result(listed, result) == listed->n)
				return false;
		}
	}
	return true;
}

/* Adds the devices that the request could use, and the fewest that it would, to the sum. */
static bool add_needs(struct shk_other_devices *devices, const struct shk_node_devices *listed,
		      const struct request *request, const struct shk_device_set *taken,
		      bool is_strict, struct candidates *sum)
{
	int64_t fewest = INT64_MAX;

	for (size_t i = 0; i < request->n; i++) {
		const struct candidates found = list_candidates(devices, listed, &request->asks[i],
								&request->filters[i], taken);

		if (found.n_free < found.n_wanted ||
		    (is_strict && request->claim->has_constraints && !found.are_all_free))
			continue;
		fewest = found.n_wanted < fewest ? found.n_wanted : fewest;
		for (size_t k = 0; k < listed->n; k++) {
			if (!shk_device_set_has(&found.free, k) ||
			    shk_device_set_has(&sum->free, k))
				continue;
			shk_device_set_add(&sum->free, k);
			sum->n_free += listed->items[k]->is_shared ? SHK_DEVICES_MAX : 1;
		}
	}
	if (fewest == INT64_MAX)
		return false;
	sum->n_wanted += fewest;
	return sum->n_wanted <= sum->n_free;
}

/* It tests each request and their sum, and so never rejects a node that kube-scheduler accepts. */
const char *shk_other_devices_lack(struct shk_other_devices *devices,
				   const struct shk_node_base *base,
				   const struct shk_pod_list *pods, bool is_strict)
{
	const struct shk_node_devices *listed = &base->other_devices;

	if (!devices)
		return NULL;

	struct shk_device_set taken = {{0}};
	struct candidates sum = {.n_free = 0};

	if (pods) {
		take_for(devices, listed, pods, true, &taken);
		take_for(devices, listed, pods, false, &taken);
	}
	for (size_t i = 0; i < devices->n; i++) {
		const struct request *request = &devices->requests[i];
		bool fits;

		if (request->claim->is_allocated)
			fits = is_allocated_on(listed, request);
		else if (pods && request->n_sharers > 0)
			fits = is_used(devices, pods, pods->n, request->claim);
		else
			fits = add_needs(devices, listed, request, &taken, is_strict, &sum);
		if (!fits)
			return class_of(request->asks);
	}
	return NULL;
}
