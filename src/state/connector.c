#include "shikiri/state/connector.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/thread.h"
#include "shikiri/kube/leader.h"
#include "shikiri/kube/lease.h"
#include "shikiri/ledger/peek.h"
#include "shikiri/state/start.h"

#define POLL_MS   INT64_C(50)
#define RETRY_MS  INT64_C(500)
#define PROBE_MS  INT64_C(2000)
#define STABLE_MS INT64_C(10000) /* a ledger that fails sooner counts as a failed attempt */
#define YIELD_MS  INT64_C(5000)
#define ATTEMPTS  3 /* in a row, before another replica gets its turn */

struct shk_connector {
	struct shk_connector_options options;
	pthread_t thread;
	pthread_cond_t changed;

	pthread_mutex_t lock; /* guards the rest; released for I/O */
	bool is_stopping;
	bool is_open;                 /* in opened, or with the state thread */
	struct shk_connection opened; /* not taken yet */
	struct shk_ledger *returned;  /* not closed yet */
	struct shk_error health;
	unsigned failures;
	int64_t opened_ms;
	int64_t next_ms;
	char recorded_id[SHK_LEDGER_ID_SIZE]; /* on the Lease */
	bool has_new_record;
	char cluster_id[SHK_LEDGER_ID_SIZE]; /* these three are of the last open ledger */
	uint64_t epoch;
	uint64_t seq;

	/* The thread's own; these need no lock. */
	char followed_id[SHK_LEDGER_ID_SIZE]; /* recorded_id, as last acted on */
	char required_id[SHK_LEDGER_ID_SIZE]; /* that, or of a ledger opened since; "": any */
	bool has_seen_ledger;
};

static void set_health(struct shk_connector *connector, const struct shk_error *err)
{
	if (err->status && strcmp(err->text, connector->health.text) != 0)
		shk_log(SHK_LOG_ERROR, "cannot use the ledger's database, retrying", "error",
			err->text, NULL);
	connector->health = err->status ? *err : (struct shk_error){.status = SHK_OK};
	connector->next_ms = shk_clock_boot_ms() + (err->status ? RETRY_MS : PROBE_MS);
}

/* A database can answer probes and still be unusable, for example with a newer schema. */
static void count_failure(struct shk_connector *connector, const struct shk_error *err)
{
	set_health(connector, err);
	if (++connector->failures >= ATTEMPTS && connector->options.lease)
		connector->next_ms += YIELD_MS;
}

/* Only a change on the Lease, which is an administrator's or another leader's, makes this daemon
 * forget the ledger that it knows. */
static void follow_lease(struct shk_connector *connector)
{
	connector->has_new_record = false;
	memcpy(connector->followed_id, connector->recorded_id, SHK_LEDGER_ID_SIZE);
	if (connector->recorded_id[0] &&
	    strcmp(connector->required_id, connector->recorded_id) == 0)
		return;
	memcpy(connector->required_id, connector->recorded_id, SHK_LEDGER_ID_SIZE);
	connector->has_seen_ledger = false;
	connector->next_ms = 0;
}

/* An empty database or another ledger must not replace the known one. Other errors are left to the
 * open. */
static enum shk_status find_ledger(struct shk_connector *connector, struct shk_error *err)
{
	char id[SHK_LEDGER_ID_SIZE] = "";
	enum shk_status status = shk_ledger_peek_id(connector->options.uri, id, sizeof id, err);

	if (status && status != SHK_E_NOT_FOUND)
		return SHK_OK;
	if (connector->options.lease &&
	    shk_lease_check_ledger(connector->options.lease, connector->followed_id, id, err))
		return err->status;
	if (!status && !connector->has_seen_ledger) {
		connector->has_seen_ledger = true;
		shk_log(SHK_LOG_INFO, "ledger found", NULL);
	}
	return connector->has_seen_ledger ? status : SHK_OK;
}

static void probe(struct shk_connector *connector)
{
	bool is_unsure = !connector->has_seen_ledger || connector->health.status;
	struct shk_error err = {.status = SHK_OK};

	shk_unlock(&connector->lock);
	err.status = shk_ledger_probe(connector->options.uri, 0, &err);
	if (!err.status && is_unsure)
		err.status = find_ledger(connector, &err);
	shk_lock(&connector->lock);
	set_health(connector, &err);
	if (err.status || !shk_leader_is_elected(connector->options.kube))
		connector->failures = 0;
}

static void remember(struct shk_connector *connector, const struct shk_ledger *ledger)
{
	(void)snprintf(connector->cluster_id, sizeof connector->cluster_id, "%s",
		       shk_ledger_cluster_id(ledger));
	memcpy(connector->required_id, connector->cluster_id, SHK_LEDGER_ID_SIZE);
	connector->epoch = shk_ledger_epoch(ledger);
	connector->seq = shk_ledger_seq(ledger);
	connector->opened_ms = shk_clock_boot_ms();
	connector->is_open = true;
	connector->has_seen_ledger = true;
}

/* Opening appends one row, so a complete ledger is ahead of the last commit. */
static bool report_regression(const struct shk_connector *connector,
			      const struct shk_ledger *ledger)
{
	char rows[24];

	if (shk_ledger_seq(ledger) > connector->seq)
		return false;
	(void)snprintf(rows, sizeof rows, "%llu",
		       (unsigned long long)(connector->seq + 1 - shk_ledger_seq(ledger)));
	shk_metric_count(SHK_C_LEDGER_REGRESSIONS, 0);
	shk_log(SHK_LOG_ERROR,
		"the database lost committed transactions: running pods are adopted again, but "
		"recent edits must be repeated",
		"#journal_rows_lost", rows, NULL);
	return true;
}

static bool is_resumed(const struct shk_connector *connector, const struct shk_ledger *ledger)
{
	if (connector->epoch > 0 &&
	    strcmp(connector->cluster_id, shk_ledger_cluster_id(ledger)) != 0)
		return false;
	return !report_regression(connector, ledger) &&
	       shk_ledger_epoch(ledger) == connector->epoch + 1;
}

struct attempt {
	struct shk_kube *kube;
	uint64_t term;
};

static bool is_leader(void *context)
{
	const struct attempt *attempt = context;

	return shk_leader_term(attempt->kube) == attempt->term;
}

static void open_ledger(struct shk_connector *connector, uint64_t term)
{
	struct attempt attempt = {connector->options.kube, term};
	const struct shk_ledger_options options = {
	    .path = connector->options.uri,
	    .must_exist = connector->has_seen_ledger || connector->required_id[0],
	    .cluster_id = connector->required_id[0] ? connector->required_id : NULL,
	    .now_s = shk_clock_wall_s(),
	    .take_over = connector->options.lease != NULL,
	    .is_leader = is_leader,
	    .context = &attempt,
	    .on_migration = shk_state_log_migration,
	};
	struct shk_error err = {.status = SHK_OK};
	struct shk_error mismatch;
	struct shk_ledger *ledger = NULL;

	shk_unlock(&connector->lock);
	err.status = shk_ledger_open(&options, &ledger, &err);
	if ((err.status == SHK_E_NOT_FOUND || err.status == SHK_E_CORRUPT) &&
	    find_ledger(connector, &mismatch))
		err = mismatch;
	shk_lock(&connector->lock);
	if (err.status) {
		count_failure(connector, &err);
		return;
	}
	connector->opened = (struct shk_connection){
	    .ledger = ledger,
	    .term = term,
	    .is_resumed = is_resumed(connector, ledger),
	};
	remember(connector, ledger);
	set_health(connector, &err);
}

static void close_returned(struct shk_connector *connector)
{
	struct shk_ledger *ledger = connector->returned;

	connector->returned = NULL;
	shk_unlock(&connector->lock);
	shk_ledger_close(ledger, shk_clock_wall_s());
	shk_lock(&connector->lock);
	connector->is_open = false;
}

static void *run(void *context)
{
	struct shk_connector *connector = context;

	shk_thread_set_name("connector");
	shk_lock(&connector->lock);
	while (!connector->is_stopping) {
		uint64_t term = shk_leader_term(connector->options.kube);
		bool is_due = shk_clock_boot_ms() >= connector->next_ms;
		bool may_open = !connector->health.status || (is_due && !connector->options.lease);

		if (connector->returned)
			close_returned(connector);
		else if (connector->is_open)
			shk_condition_wait(&connector->changed, &connector->lock, STABLE_MS);
		else if (connector->has_new_record)
			follow_lease(connector);
		else if (term != 0 && may_open)
			open_ledger(connector, term);
		else if (is_due)
			probe(connector);
		else
			shk_condition_wait(&connector->changed, &connector->lock, POLL_MS);
	}
	shk_unlock(&connector->lock);
	return NULL;
}

struct shk_connector *shk_connector_new(const struct shk_connector_options *options,
					const struct shk_ledger *ledger,
					const struct shk_error *probed)
{
	struct shk_connector *connector = calloc(1, sizeof *connector);

	if (!connector || pthread_mutex_init(&connector->lock, NULL) != 0)
		abort();
	connector->options = *options;
	shk_condition_init(&connector->changed);
	if (ledger)
		remember(connector, ledger);
	else
		set_health(connector, probed);
	if (pthread_create(&connector->thread, NULL, run, connector) != 0)
		abort();
	return connector;
}

void shk_connector_free(struct shk_connector *connector)
{
	if (!connector)
		return;
	shk_lock(&connector->lock);
	connector->is_stopping = true;
	shk_unlock(&connector->lock);
	(void)pthread_cond_signal(&connector->changed);
	if (pthread_join(connector->thread, NULL) != 0)
		abort();
	shk_ledger_close(connector->opened.ledger, shk_clock_wall_s());
	shk_ledger_close(connector->returned, shk_clock_wall_s());
	(void)pthread_cond_destroy(&connector->changed);
	(void)pthread_mutex_destroy(&connector->lock);
	free(connector);
}

bool shk_connector_take(struct shk_connector *connector, struct shk_connection *ret_connection)
{
	shk_lock(&connector->lock);
	*ret_connection = connector->opened;
	connector->opened.ledger = NULL;
	shk_unlock(&connector->lock);
	return ret_connection->ledger != NULL;
}

void shk_connector_return(struct shk_connector *connector, struct shk_ledger *ledger, uint64_t seq,
			  const struct shk_error *failure)
{
	shk_lock(&connector->lock);
	connector->returned = ledger;
	if (seq > connector->seq)
		connector->seq = seq;
	if (shk_clock_boot_ms() - connector->opened_ms >= STABLE_MS)
		connector->failures = 0;
	/* One broken connection is no reason for a failover: reconnect first. */
	if (failure && connector->failures == 0)
		connector->failures++;
	else if (failure)
		count_failure(connector, failure);
	shk_unlock(&connector->lock);
	(void)pthread_cond_signal(&connector->changed);
}

void shk_connector_expect(struct shk_connector *connector, const char *ledger_id)
{
	shk_lock(&connector->lock);
	connector->has_new_record |= strcmp(connector->recorded_id, ledger_id) != 0;
	(void)snprintf(connector->recorded_id, sizeof connector->recorded_id, "%s", ledger_id);
	shk_unlock(&connector->lock);
}

void shk_connector_ledger_id(struct shk_connector *connector, uint64_t term,
			     char ledger_id[SHK_LEDGER_ID_SIZE])
{
	shk_lock(&connector->lock);
	if (connector->is_open && connector->opened.term == term)
		memcpy(ledger_id, connector->cluster_id, SHK_LEDGER_ID_SIZE);
	shk_unlock(&connector->lock);
}

enum shk_status shk_connector_health(struct shk_connector *connector, struct shk_error *err)
{
	if (!connector)
		return SHK_OK;
	shk_lock(&connector->lock);
	*err = connector->health;
	shk_unlock(&connector->lock);
	return err->status;
}
