#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/state/queue.h"

static struct shk_queue queue;

static int set_up(void **)
{
	shk_queue_init(&queue);
	return 0;
}

static int tear_down(void **)
{
	shk_queue_fini(&queue);
	return 0;
}

static struct shk_command *command(enum shk_command_kind kind)
{
	return shk_command_new(kind, NULL, NULL);
}

/* How many of a kind are taken before the queue is full. */
static size_t fill(enum shk_command_kind kind)
{
	size_t n = 0;

	for (;;) {
		struct shk_command *one = command(kind);

		if (shk_queue_put(&queue, one) != SHK_QUEUE_TAKEN) {
			shk_command_free(one);
			return n;
		}
		n++;
	}
}

static void facts_leave_room_for_callers(void **)
{
	struct shk_command *reply = command(SHK_COMMAND_REPLY);
	struct shk_command *batch[2];
	bool over;

	assert_int_equal(fill(SHK_COMMAND_FACTS), SHK_QUEUE_FACTS);
	assert_int_equal(fill(SHK_COMMAND_BIND), SHK_QUEUE_MAX - SHK_QUEUE_FACTS);
	shk_queue_reply(&queue, reply); /* always */
	assert_int_equal(shk_queue_take(&queue, batch, 2, 0, &over), 2);
	assert_false(over);
	assert_ptr_equal(batch[0], reply); /* replies first */
	assert_int_equal(batch[1]->kind, SHK_COMMAND_FACTS);
	shk_command_free(batch[0]);
	shk_command_free(batch[1]);
}

static void a_long_list_waits_for_the_state_thread(void **)
{
	struct shk_command *pages[2];
	struct shk_command *taken;
	bool over;

	for (size_t i = 0; i < 2; i++) {
		pages[i] = command(SHK_COMMAND_FACTS);
		pages[i]->facts = shk_facts_new();
		for (size_t k = 0; k < SHK_QUEUE_OBJECTS; k++)
			(void)shk_facts_add(pages[i]->facts, SHK_KUBE_VOLUMES, SHK_FACT_PUT);
	}
	assert_int_equal(shk_queue_put(&queue, pages[0]), SHK_QUEUE_TAKEN);
	assert_int_equal(shk_queue_put(&queue, pages[1]), SHK_QUEUE_IS_FULL);
	assert_int_equal(shk_queue_put(&queue, command(SHK_COMMAND_BIND)), SHK_QUEUE_TAKEN);
	assert_int_equal(shk_queue_take(&queue, &taken, 1, 0, &over), 1);
	shk_command_free(taken);
	assert_int_equal(shk_queue_put(&queue, pages[1]), SHK_QUEUE_TAKEN);
}

static void what_waits_is_taken_before_the_end(void **)
{
	struct shk_command *batch[4];
	struct shk_command *late = command(SHK_COMMAND_BIND);
	bool over;

	assert_int_equal(shk_queue_put(&queue, command(SHK_COMMAND_BIND)), SHK_QUEUE_TAKEN);
	shk_queue_stop(&queue);
	assert_int_equal(shk_queue_put(&queue, late), SHK_QUEUE_IS_STOPPING);
	shk_command_free(late);
	shk_queue_reply(&queue, command(SHK_COMMAND_REPLY));
	assert_int_equal(shk_queue_take(&queue, batch, 4, 0, &over), 2);
	assert_false(over);
	shk_command_free(batch[0]);
	shk_command_free(batch[1]);
	assert_int_equal(shk_queue_take(&queue, batch, 4, 1000, &over), 0);
	assert_true(over);
}

static void an_empty_queue_is_waited_for_and_no_longer(void **)
{
	struct shk_command *batch[1];
	bool over;

	assert_int_equal(shk_queue_take(&queue, batch, 1, 1, &over), 0);
	assert_false(over);
}

static void put_pod(enum shk_fact_op op, struct shk_pod pod)
{
	struct shk_command *one = command(SHK_COMMAND_FACTS);

	one->facts = shk_facts_new();
	shk_facts_add(one->facts, SHK_KUBE_PODS, op)->pod = pod;
	assert_int_equal(shk_queue_put(&queue, one), SHK_QUEUE_TAKEN);
}

static void put_reply(enum shk_kube_verb verb, enum shk_kube_outcome outcome)
{
	struct shk_command *one = command(SHK_COMMAND_REPLY);

	one->reply = (struct shk_kube_reply){.verb = verb, .outcome = outcome};
	shk_queue_reply(&queue, one);
}

static size_t take_all(void)
{
	struct shk_command *batch[4];
	bool over;
	size_t n = shk_queue_take(&queue, batch, 4, 0, &over);

	for (size_t i = 0; i < n; i++)
		shk_command_free(batch[i]);
	return n;
}

/* Gathering would take a day if nothing in the queue were that urgent. */
static void assert_gathered(enum shk_urgency urgency, size_t n_queued)
{
	assert_int_equal(queue.urgency, urgency);
	shk_queue_gather(&queue, urgency, INT64_C(86400000));
	assert_int_equal(take_all(), n_queued);
	assert_int_equal(queue.urgency, SHK_URGENCY_CONFIRMATION);
}

static void confirmations_wait_for_the_next_bind(void **)
{
	put_reply(SHK_KUBE_BIND, SHK_KUBE_OK);
	put_pod(SHK_FACT_PUT, (struct shk_pod){.node_name = "n", .phase = SHK_PHASE_RUNNING});
	assert_int_equal(queue.urgency, SHK_URGENCY_CONFIRMATION);
	shk_queue_gather(&queue, SHK_URGENCY_BIND, 1); /* ends by time */
	assert_int_equal(shk_queue_put(&queue, command(SHK_COMMAND_BIND)), SHK_QUEUE_TAKEN);
	shk_queue_gather(&queue, SHK_URGENCY_OTHER, 1);
	assert_gathered(SHK_URGENCY_BIND, 3);
}

static void what_changes_a_decision_does_not_wait(void **)
{
	put_pod(SHK_FACT_PUT, (struct shk_pod){.phase = SHK_PHASE_PENDING});
	assert_gathered(SHK_URGENCY_OTHER, 1);
	put_pod(SHK_FACT_PUT, (struct shk_pod){.node_name = "n", .phase = SHK_PHASE_SUCCEEDED});
	assert_gathered(SHK_URGENCY_OTHER, 1);
	put_pod(SHK_FACT_PUT, (struct shk_pod){.node_name = "n", .deleting = true});
	assert_gathered(SHK_URGENCY_OTHER, 1);
	put_pod(SHK_FACT_GONE, (struct shk_pod){.node_name = "n"});
	assert_gathered(SHK_URGENCY_OTHER, 1);
	put_reply(SHK_KUBE_BIND, SHK_KUBE_CONFLICT);
	assert_gathered(SHK_URGENCY_OTHER, 1);
	put_reply(SHK_KUBE_GET_POD, SHK_KUBE_OK);
	assert_gathered(SHK_URGENCY_OTHER, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_long_list_waits_for_the_state_thread, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(facts_leave_room_for_callers, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(what_waits_is_taken_before_the_end, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(an_empty_queue_is_waited_for_and_no_longer, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(confirmations_wait_for_the_next_bind, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(what_changes_a_decision_does_not_wait, set_up,
					    tear_down),
	};

	return cmocka_run_group_tests_name("queue", tests, NULL, NULL);
}
