#include "live.h"

#include "shikiri/base/news.h"

static const struct shk_view *view_of(const struct live *l)
{
	return &l->f.boot.state->current->view;
}

static void refuse(struct live *l, enum shk_kube_kind kind)
{
	live_forbidden(l, kind);
	live_deliver(l);
}

static void list(struct live *l, enum shk_kube_kind kind)
{
	static const char *const none[] = {NULL};

	live_listed(l, kind, none);
	live_deliver(l);
}

static void a_refusal_lasts_until_every_kind_is_listed(void **state)
{
	struct live *l = *state;
	int64_t began_s = l->f.env.now_s;
	uint64_t loosened;

	refuse(l, SHK_KUBE_SLICES);
	l->f.env.now_s += 30;
	refuse(l, SHK_KUBE_CLAIMS);
	list(l, SHK_KUBE_CLAIMS);
	assert_string_equal(view_of(l)->dra_refusal,
			    "shikirid has no permission to list resourceslices");
	assert_int_equal(view_of(l)->dra_refused_s, began_s);
	loosened = l->f.boot.state->current->loosened;
	list(l, SHK_KUBE_SLICES);
	assert_null(view_of(l)->dra_refusal);
	assert_true(l->f.boot.state->current->loosened > loosened);
}

static void a_watch_that_is_refused_after_each_list_is_one_refusal(void **state)
{
	struct live *l = *state;
	int64_t began_s = l->f.env.now_s;

	refuse(l, SHK_KUBE_SLICES);
	l->f.env.now_s += 30;
	list(l, SHK_KUBE_SLICES);
	l->f.env.now_s += 1;
	refuse(l, SHK_KUBE_SLICES);
	assert_int_equal(view_of(l)->dra_refused_s, began_s);

	list(l, SHK_KUBE_SLICES);
	l->f.env.now_s += 30;
	refuse(l, SHK_KUBE_SLICES);
	assert_int_equal(view_of(l)->dra_refused_s, l->f.env.now_s);
}

static void a_refusal_is_news_for_every_topic(void **state)
{
	struct live *l = *state;
	struct shk_edition *before = shk_edition_ref(l->f.boot.state->current);

	refuse(l, SHK_KUBE_SLICES);
	assert_int_equal(shk_edition_news(before, l->f.boot.state->current), SHK_TOPIC_ALL);
	shk_edition_unref(before);
}

static void only_a_pending_pod_with_a_claim_becomes_managed(void **state)
{
	struct live *l = *state;
	struct shk_pod pod = {.namespace_ = "a", .device_claim = "nic"};

	assert_false(shk_pod_is_managed(&pod, view_of(l)));
	refuse(l, SHK_KUBE_CLAIMS);
	assert_true(shk_pod_is_managed(&pod, view_of(l)));
	pod.node_name = "n1";
	assert_false(shk_pod_is_managed(&pod, view_of(l)));
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, live_set_up, live_tear_down)
	const struct CMUnitTest tests[] = {
	    T(a_refusal_lasts_until_every_kind_is_listed),
	    T(a_watch_that_is_refused_after_each_list_is_one_refusal),
	    T(a_refusal_is_news_for_every_topic),
	    T(only_a_pending_pod_with_a_claim_becomes_managed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
