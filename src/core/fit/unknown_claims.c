#include "shikiri/core/unknown_claims.h"

#include <string.h>

#include "other_devices.h"
#include "shikiri/core/held_devices.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

struct survey {
	const struct shk_view *view;
	const struct shk_pod *pod;
	struct shk_matcher *matcher;
	struct shk_ask_filter filter;
	const char *class_; /* these two are names */
	const char *claim;  /* NULL if it is generated, so that like pods get the same text */
	const char *found;
	struct shk_held_devices held;
	bool tests_held;     /* as kube-scheduler does for allocationMode All */
	bool needs_gpu_node; /* on other nodes, kube-scheduler gives up before this request */
};

static const char *describe(const struct survey *survey, enum shk_cel_answer answer, bool is_class)
{
	struct shk_arena *arena = survey->matcher->arena;
	const char *missing = survey->matcher->run.missing;
	const char *name = is_class ? survey->class_ : survey->claim;
	const char *selector =
	    name ? shk_arena_printf(arena, "a selector of the %s %.262s",
				    is_class ? "DeviceClass" : "ResourceClaim", name)
		 : "a selector of the pod's ResourceClaim";

	if (answer != SHK_CEL_ERROR)
		return shk_arena_printf(
		    arena, "%s is invalid, too costly or outside the supported CEL", selector);
	if (*missing)
		return shk_arena_printf(arena, "%s fails on a device that lacks %s", selector,
					missing);
	return shk_arena_printf(arena, "%s fails with an error on a device", selector);
}

static void test_device(struct survey *survey, const struct shk_device *device)
{
	enum shk_cel_answer answer = shk_filter_test(survey->filter.of_class, device);
	bool is_class = answer != SHK_CEL_TRUE;

	if (!is_class)
		answer = shk_filter_test(survey->filter.own, device);
	if (answer == SHK_CEL_ERROR && !survey->tests_held &&
	    shk_held_devices_find(&survey->held, device))
		return;
	if (answer != SHK_CEL_TRUE && answer != SHK_CEL_FALSE && !survey->found)
		survey->found = describe(survey, answer, is_class);
}

static bool may_try(const struct survey *survey, const struct shk_node_base *base)
{
	const struct shk_placement *placement = survey->pod->placement;

	return (base->n_pools > 0 || !survey->needs_gpu_node) &&
	       (!placement || shk_placement_selects(placement, base->facts));
}

/* kube-scheduler tries the devices of every driver. A container's resource, which may be NULL,
 * needs none on nodes that a device plugin serves. */
static void test_cluster(struct survey *survey, const char *resource)
{
	const struct shk_view *view = survey->view;

	for (size_t i = 0; i < view->n_nodes && !survey->found; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		const struct shk_pool *pool = resource ? shk_node_pool(base, resource) : NULL;

		if ((pool && !pool->devices) || !may_try(survey, base))
			continue;
		for (size_t k = 0; k < base->devices.n; k++)
			test_device(survey, base->devices.items[k]);
		for (size_t k = 0; k < base->other_devices.n; k++)
			test_device(survey, base->other_devices.items[k]);
	}
	for (size_t i = 0; i < view->n_network_slices; i++) {
		for (size_t k = 0; k < view->network_slices[i]->n_devices; k++)
			test_device(survey, &view->network_slices[i]->devices[k]);
	}
}

static void test_claim(struct survey *survey, const struct shk_resource_claim *claim)
{
	for (size_t i = 0; i < claim->n_asks && !survey->found; i++) {
		survey->filter =
		    shk_matcher_ask(survey->matcher, survey->view->policy, &claim->asks[i]);
		survey->class_ = claim->asks[i].resource + strlen(SHK_CLASS_PREFIX);
		survey->claim =
		    survey->pod->has_own_claims && !claim->is_template ? NULL : claim->name;
		survey->tests_held = claim->asks[i].count == 0;
		if (!survey->filter.lacks_class)
			test_cluster(survey, NULL);
		if (!claim->asks[i].is_alternative &&
		    (i + 1 == claim->n_asks || !claim->asks[i + 1].is_alternative))
			survey->needs_gpu_node |=
			    shk_resource_is_managed(claim->asks[i].resource, survey->view->policy);
	}
}

static void test_need(struct survey *survey, const struct shk_need *need)
{
	const struct shk_policy *policy = survey->view->policy;
	const char *resource = shk_resource_counted(need->resource, policy);

	for (size_t i = 0; i < policy->n_device_classes && need->count > 0; i++) {
		const struct shk_device_class *class_ = &policy->device_classes[i];

		if (strcmp(class_->resource, resource) != 0 ||
		    !shk_resource_is_managed(resource, policy))
			continue;
		survey->filter = (struct shk_ask_filter){
		    .of_class = shk_matcher_filter(survey->matcher, class_->selectors)};
		survey->class_ = class_->name;
		test_cluster(survey, resource);
	}
}

const char *shk_matcher_unknown_selector(struct shk_matcher *matcher, const struct shk_view *view,
					 const struct shk_pod *pod)
{
	struct survey survey = {.view = view,
				.pod = pod,
				.matcher = matcher,
				.held = {.view = view, .arena = matcher->arena}};

	for (size_t i = 0; i < pod->n_needs; i++) {
		test_need(&survey, &pod->needs[i]);
		survey.needs_gpu_node |=
		    pod->needs[i].count > 0 &&
		    shk_resource_is_managed(pod->needs[i].resource, view->policy);
	}

	for (size_t i = 0; i < pod->n_claims && i < SHK_CLAIMS_MAX; i++) {
		const struct shk_resource_claim *claim = shk_pod_claim(view, pod, i);

		if (claim && !claim->is_allocated)
			test_claim(&survey, claim);
	}
	return survey.found;
}

const char *shk_pod_unknown_selector(const struct shk_view *view, const struct shk_pod *pod,
				     struct shk_arena *arena, int64_t *work)
{
	if (view->policy->n_device_classes == 0)
		return NULL;

	struct shk_matcher *matcher = shk_matcher_new(arena);
	const char *cause = shk_matcher_unknown_selector(matcher, view, pod);

	if (work)
		*work += shk_matcher_work(matcher);
	return cause;
}

const char *shk_pod_uncounted_class(const struct shk_view *view, const struct shk_pod *pod,
				    struct shk_matcher *matcher)
{
	struct shk_arena scratch = {0};
	const char *name =
	    shk_other_devices_uncounted(shk_other_devices_new(view, pod, matcher, &scratch));

	shk_arena_fini(&scratch);
	return name;
}
