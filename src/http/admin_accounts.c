#include <string.h>

#include "handlers.h"
#include "paging.h"
#include "server.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"

#define MOST_CHANGES ((size_t)1000) /* in a page: each has two documents */
#define LARGE_BYTES  ((size_t)1 << 20)
#define UNSENT_BYTES ((size_t)96 << 20) /* of large reports; the last one may exceed it */

static const char *const keys[] = {
#define X(symbol, name) name,
    SHK_USAGE_KEYS(X)
#undef X
};

/* RFC 3339, or a date, which is its first second. An absent one leaves *ret_s; else false is a
 * problem. */
static bool read_time(struct shk_exchange *x, const char *name, int64_t *ret_s)
{
	const char *text = shk_exchange_query(x, name);

	if (!text || shk_time_parse(shk_sv(text), ret_s) ||
	    shk_time_parse(shk_sv(shk_arena_printf(&x->arena, "%sT00:00:00Z", text)), ret_s))
		return true;
	shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST,
			  "%s must be a date or a time such as 2026-12-01T18:00:00Z", name);
	return false;
}

/* Up to now, and from the first of the month on that the end lies in. */
static bool read_period(struct shk_exchange *x, struct shk_period *ret_period)
{
	struct shk_period period = {0, shk_clock_wall_s()};

	if (!read_time(x, "to", &period.to_s))
		return false;
	period.from_s = shk_period_month(period.to_s - 1).from_s;
	if (!read_time(x, "from", &period.from_s))
		return false;
	if (period.from_s >= period.to_s) {
		shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST, "the period ends before it begins");
		return false;
	}
	*ret_period = period;
	return true;
}

static bool take_key(struct shk_sv word, bool ret_by[SHK_USAGE_KEY_COUNT])
{
	for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++) {
		if (shk_sv_is(word, keys[i])) {
			ret_by[i] = true;
			return true;
		}
	}
	return false;
}

/* "tenant,model" */
static bool read_keys(struct shk_exchange *x, bool ret_by[SHK_USAGE_KEY_COUNT])
{
	const char *text = shk_exchange_query(x, "by");
	const char *at = text ? text : keys[SHK_USAGE_TENANT];

	while (at) {
		size_t len = strcspn(at, ",");

		if (!take_key((struct shk_sv){at, len}, ret_by)) {
			shk_reply_problem(
			    x, SHK_PROBLEM_BAD_REQUEST,
			    "by must be a comma-separated list of tenant, namespace, "
			    "model, profile, class, nodePool, subtenant, workload, pod and day");
			return false;
		}
		at = at[len] ? at + len + 1 : NULL;
	}
	/* Names are unique only within a namespace or a tenant. */
	ret_by[SHK_USAGE_NAMESPACE] |= ret_by[SHK_USAGE_WORKLOAD] || ret_by[SHK_USAGE_POD];
	ret_by[SHK_USAGE_TENANT] |=
	    ret_by[SHK_USAGE_SUBTENANT] || ret_by[SHK_USAGE_WORKLOAD] || ret_by[SHK_USAGE_POD];
	return true;
}

/* Who may not know of everybody is told of the tenants that are his: false, and these. */
static bool sees_all(struct shk_exchange *x, const char *const **ret_tenants, size_t *ret_n)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	const struct shk_documents *documents = shk_service_view(edition)->tenancy->documents;
	const char **tenants = SHK_NEW_ARRAY(&x->arena, documents->n_tenants, const char *);
	bool all = shk_exchange_sees(x, NULL);

	*ret_tenants = tenants;
	*ret_n = 0;
	for (size_t i = 0; !all && i < documents->n_tenants; i++) {
		if (shk_exchange_sees(x, documents->tenants[i].name))
			tenants[(*ret_n)++] =
			    shk_arena_strdup(&x->arena, documents->tenants[i].name);
	}
	shk_service_edition_done(x->service, edition);
	return all;
}

/* A response stays in memory until its client has read it. false: the reply is a problem. */
static bool admit_report(struct shk_exchange *x, size_t bytes)
{
	if (bytes < LARGE_BYTES)
		return true;
	x->report_bytes = bytes;
	if (atomic_fetch_add(&x->server->report_bytes, bytes) < UNSENT_BYTES)
		return true;
	shk_reply_problem(x, SHK_PROBLEM_TOO_MANY, "too many large reports are being downloaded");
	return false;
}

static void finish_report(struct shk_exchange *x, struct shk_answer *answer)
{
	if (answer && answer->status == SHK_E_LIMIT)
		shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST, "%s", answer->error.text);
	else if (!answer || admit_report(x, answer->body.len))
		shk_reply_answer(x, answer);
}

static void report(struct shk_exchange *x, bool is_waste)
{
	struct shk_usage_query query = {.is_waste = is_waste,
					.tenant = shk_exchange_query(x, "tenant"),
					.namespace_ = shk_exchange_query(x, "namespace")};
	const struct shk_caller caller = shk_exchange_caller(x);
	struct shk_answer *answer;

	if (!read_period(x, &query.period) || !read_keys(x, query.by))
		return;
	query.is_narrowed = !sees_all(x, &query.tenants, &query.n_tenants);
	answer = shk_exchange_wait(x, finish_report);
	if (answer)
		shk_service_usage(x->service, &query, &caller, answer);
}

void shk_handle_usage(struct shk_exchange *x)
{
	report(x, false);
}

void shk_handle_waste(struct shk_exchange *x)
{
	report(x, true);
}

/* --- audit ------------------------------------------------------------------------------------ */

static void finish_audit(struct shk_exchange *x, struct shk_answer *answer)
{
	struct shk_page page = {.has_more = answer && answer->more > 0};
	struct shk_json json;

	if (!answer || answer->status) {
		shk_reply_answer(x, answer);
		return;
	}
	if (page.has_more)
		page.last = shk_arena_printf(&x->arena, "%llu", (unsigned long long)answer->more);
	shk_page_open(x, &json);
	if (answer->body.len > 0)
		shk_json_raw(&json, NULL, answer->body.data, answer->body.len);
	shk_page_close(x, &page, &json);
}

void shk_handle_audit(struct shk_exchange *x)
{
	struct shk_audit_query query = {
	    .tenant = shk_exchange_query(x, "tenant"),
	    .user = shk_exchange_query(x, "user"),
	};
	const struct shk_caller caller = shk_exchange_caller(x);
	struct shk_answer *answer;
	struct shk_page page;
	int64_t before = 0;

	if (!read_time(x, "since", &query.since_s) || !shk_page_begin(x, &page))
		return;
	if (page.after && !shk_quantity_integer(shk_sv(page.after), &before)) {
		shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST,
				  "continue is not a token from an earlier response");
		return;
	}
	query.room = page.room < MOST_CHANGES ? page.room : MOST_CHANGES;
	query.before = (uint64_t)before;
	query.is_narrowed = !sees_all(x, &query.tenants, &query.n_tenants);
	answer = shk_exchange_wait(x, finish_audit);
	if (answer)
		shk_service_audit(x->service, &query, &caller, answer);
}
