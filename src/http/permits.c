#include "permits.h"

#include <string.h>

#include "callers.h"
#include "router.h"
#include "shikiri/app/memberships.h"
#include "shikiri/core/document_kinds.h"

#define GROUP          "shikiri.dev"
#define MOST_QUESTIONS 32 /* for one request */

/* --- asking ---------------------------------------------------------------------------------- */

static void reply_unavailable(struct shk_exchange *x)
{
	shk_reply_problem(
	    x, SHK_PROBLEM_REVIEW_UNAVAILABLE, "%s",
	    x->is_search_pending
		? "shikirid is still searching for your tenants: try again in a minute, or name "
		  "one of your namespaces once, as in `shikirictl get workloads -n NAME`"
		: "authentication is temporarily unavailable");
}

/* The answer itself is remembered by the service. */
static void heard(struct shk_exchange *x, struct shk_answer *answer)
{
	if (answer && answer->status == SHK_OK)
		return;
	reply_unavailable(x);
	/* Why is for the log: the reader may be anybody. */
	if (answer)
		x->error = shk_arena_strdup(&x->arena, answer->error.text);
}

/* Denials are cached for less time than approvals, so a member's cluster-wide review is repeated
 * while the approval in a namespace is still valid. Its failure must not end the request. */
static void heard_optional(struct shk_exchange *x, struct shk_answer *answer)
{
	if (!answer) {
		reply_unavailable(x);
	} else if (answer->status != SHK_OK) {
		x->has_failed_review = true;
		x->is_search_pending = answer->status == SHK_E_BUSY;
		x->error = shk_arena_strdup(&x->arena, answer->error.text);
	}
}

/* The body is there already, and part of the work may be done. */
static void heard_late(struct shk_exchange *x, struct shk_answer *answer)
{
	heard(x, answer);
	if (x->reply.status == 0)
		x->again(x);
}

static enum shk_told ask(struct shk_exchange *x, const struct shk_caller_question *inquiry,
			 struct shk_person *ret_person)
{
	enum shk_told told = shk_service_told(x->service, inquiry, &x->arena, ret_person);
	/* An expired approval is required: an admin must not silently get a member's view. */
	bool is_optional =
	    inquiry->person && !x->again && (told != SHK_TOLD_ONCE || inquiry->access.namespace_);
	struct shk_answer *answer;

	if (told == SHK_TOLD_YES || told == SHK_TOLD_NO)
		return told;
	if (is_optional && x->has_failed_review)
		return SHK_TOLD_NO;
	if (inquiry->person && !shk_callers_may_ask(x))
		return SHK_TOLD_NOTHING;
	/* Whoever was known is, at an address of many strangers, too. */
	if (inquiry->token && told == SHK_TOLD_NOTHING && !shk_callers_may_try(x))
		return SHK_TOLD_NOTHING;
	if (x->n_questions++ >= MOST_QUESTIONS) {
		shk_reply_problem(x, SHK_PROBLEM_REVIEW_UNAVAILABLE,
				  "the request needs too many access reviews");
		return SHK_TOLD_NOTHING;
	}
	answer = x->again ? shk_exchange_wait(x, heard_late)
			  : shk_exchange_ask(x, is_optional ? heard_optional : heard);
	if (answer)
		shk_service_inquire(x->service, inquiry, answer);
	return SHK_TOLD_NOTHING;
}

enum shk_told shk_permits_token(struct shk_exchange *x, const char *token)
{
	const struct shk_caller_question inquiry = {.token = token};

	return ask(x, &inquiry, &x->person);
}

/* --- the route ------------------------------------------------------------------------------- */

/* By the beginning of the pattern; the first row counts. Whatever stands in none takes a right to
 * everything. */
static const struct {
	const char *pattern;
	const char *resource;
	const char *name; /* parameter */
} resources[] = {{"/tenants/{tenant}/quota", "quotas", "tenant"},
		 {"/quotas", "quotas", NULL},
		 {"/subtenants", "tenants", NULL},
		 {"/events", "tenants", NULL},
		 {"/namespaces", "tenants", NULL},
		 {"/pods", "tenants", NULL},
		 {"/waiting", "tenants", NULL},
		 {"/workloads", "tenants", NULL},
		 {"/evictions", "tenants", NULL},
		 {"/allocations", "tenants", NULL},
		 {"/reclaims", "tenants", NULL},
		 {"/repartitions", "tenants", NULL},
		 {"/usage", "tenants", NULL},
		 {"/waste", "tenants", NULL},
		 {"/utilization", "tenants", NULL},
		 {"/unread-objects", "tenants", NULL},
		 {"/dry-runs", "tenants", NULL},
		 {"/decisions", "tenants", NULL},
		 {"/nodes", "nodes", "node"},
		 {"/priority-classes", "prioritybands", NULL},
		 {"/policy", "policies", NULL},
		 {"/ledger", "ledgers", NULL},
#define X(symbol, kind, table, schema, type, member, list, singular, plural, parameter, resource,  \
	  is_named, ...)                                                                           \
	{"/" plural, resource, (is_named) ? (parameter) : NULL},
		 SHK_DOCUMENT_KINDS(X)
#undef X
};

static bool writes(const struct shk_route *route)
{
	return route->auth == SHK_AUTH_TUNER || route->auth == SHK_AUTH_ADMIN;
}

static const char *verb_of(const struct shk_route *route, const char *name)
{
	static const char *const verbs[][2] = {
	    {"POST", "create"}, {"PUT", "update"}, {"PATCH", "patch"}, {"DELETE", "delete"}};

	if (!writes(route))
		return name ? "get" : "list";
	if (strchr(route->pattern, ':')) /* an action on what is there */
		return "update";
	for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
		if (strcmp(route->method, verbs[i][0]) == 0)
			return verbs[i][1];
	}
	return "*";
}

static struct shk_access access_of(const struct shk_exchange *x)
{
	const char *pattern = x->route->pattern;

	if (!shk_str_starts(pattern, SHK_API))
		return (struct shk_access){.verb = "get", .path = pattern};
	pattern += strlen(SHK_API);
	for (size_t i = 0; i < sizeof resources / sizeof resources[0]; i++) {
		const char *name;

		if (!shk_str_starts(pattern, resources[i].pattern))
			continue;
		name = resources[i].name ? shk_exchange_param(x, resources[i].name) : NULL;
		return (struct shk_access){.verb = verb_of(x->route, name),
					   .group = GROUP,
					   .resource = resources[i].resource,
					   .name = name};
	}
	return (struct shk_access){
	    .verb = x->route->auth == SHK_AUTH_READER ? "list" : "*",
	    .group = GROUP,
	    .resource = "*",
	};
}

static enum shk_told ask_access(struct shk_exchange *x, struct shk_access access)
{
	const struct shk_caller_question inquiry = {.person = &x->person, .access = access};

	return ask(x, &inquiry, NULL);
}

/* --- single tenants -------------------------------------------------------------------------- */

/* What is granted in a namespace counts for its tenant, and never for more than this. */
static unsigned to_find(const struct shk_exchange *x)
{
	return x->route->auth == SHK_AUTH_TUNER ? SHK_MAY_READ | SHK_MAY_TUNE : SHK_MAY_READ;
}

static struct shk_access doing(const char *verb, const char *tenant, const char *namespace_)
{
	return (struct shk_access){.verb = verb,
				   .group = GROUP,
				   .resource = "tenants",
				   .name = tenant,
				   .namespace_ = namespace_};
}

static const char *said(const struct shk_exchange *x, const char *name)
{
	const char *value = shk_exchange_param(x, name);

	return value ? value : shk_exchange_query(x, name);
}

static bool names_any(const struct shk_exchange *x)
{
	return said(x, "tenant") || said(x, "namespace");
}

/* Whether the request names the namespace, by itself or by its tenant. */
static bool names(const struct shk_exchange *x, const char *tenant, const char *namespace_)
{
	return shk_str_equals(said(x, "tenant"), tenant) ||
	       shk_str_equals(said(x, "namespace"), namespace_);
}

/* Of whom enough was asked nothing more is: he isn't told of what is left. */
static enum shk_told know_namespace(struct shk_exchange *x, const char *tenant,
				    const char *namespace_)
{
	const struct shk_access reading[] = {shk_member_permission(0, tenant, namespace_),
					     shk_member_permission(1, tenant, namespace_)};
	const struct shk_access tuning[] = {doing("tune", tenant, namespace_),
					    doing("tune", tenant, NULL)};
	const struct shk_access *ways = to_find(x) & SHK_MAY_TUNE ? tuning : reading;
	enum shk_told told = SHK_TOLD_NO;

	for (size_t i = 0; i < 2 && told == SHK_TOLD_NO && x->n_questions < MOST_QUESTIONS; i++)
		told = ask_access(x, ways[i]);
	return told;
}

static const struct shk_tenant *tenant_of(struct shk_exchange *x, const struct shk_view *view,
					  const char *namespace_)
{
	return shk_tenancy_identify(view->tenancy, view->policy, namespace_, "", &x->arena).tenant;
}

/* As much is asked about what isn't there: else the time that it takes would tell. */
static enum shk_told ask_in_vain(struct shk_exchange *x, const char *namespace_)
{
	enum shk_told told = know_namespace(x, NULL, namespace_);

	return told == SHK_TOLD_YES ? SHK_TOLD_NO : told;
}

/* false: as NOTHING. */
static bool add_named(struct shk_exchange *x, const struct shk_view *view)
{
	const struct shk_tenancy *tenancy = view->tenancy;
	const char *wanted = said(x, "namespace");
	unsigned may = to_find(x);
	bool is_there = false;

	for (size_t i = 0; i < tenancy->n_namespaces; i++) {
		const char *name = tenancy->namespaces[i].name;
		const struct shk_tenant *tenant = tenant_of(x, view, name);
		enum shk_told told;

		if (!tenant || !names(x, tenant->name, name))
			continue;
		is_there = true;
		if ((shk_rights_on(&x->rights, tenant->name) & may) == may)
			continue;
		told = know_namespace(x, tenant->name, name);
		if (told == SHK_TOLD_NOTHING)
			return false;
		if (told == SHK_TOLD_YES)
			shk_rights_add(&x->rights, tenant->name, may, &x->arena);
	}
	return is_there || ask_in_vain(x, wanted ? wanted : said(x, "tenant")) != SHK_TOLD_NOTHING;
}

bool shk_permits_are_in_body(const struct shk_exchange *x)
{
	return strcmp(x->route->pattern, SHK_API "/dry-runs") == 0;
}

/* A request that names no tenant is about all of the caller's. false: as NOTHING. */
static bool find_all(struct shk_exchange *x)
{
	struct shk_answer *answer;

	if (x->has_failed_review || shk_permits_are_in_body(x) ||
	    shk_memberships_are_known(x->service, &x->person))
		return true;
	answer = shk_exchange_ask(x, heard_optional);
	if (answer)
		shk_memberships_find(x->service, &x->person, answer);
	return false;
}

static void add_remembered(struct shk_exchange *x, const struct shk_view *view)
{
	const char *const *namespaces;
	size_t n = shk_service_namespaces_of(x->service, &x->person, &x->arena, &namespaces);

	for (size_t i = 0; i < n; i++) {
		const struct shk_tenant *tenant = tenant_of(x, view, namespaces[i]);

		if (tenant && !shk_exchange_sees(x, tenant->name))
			shk_rights_add(&x->rights, tenant->name, SHK_MAY_READ, &x->arena);
	}
}

enum shk_told shk_permits_namespace(struct shk_exchange *x, const struct shk_view *view,
				    const char *namespace_, void (*again)(struct shk_exchange *x))
{
	const struct shk_tenant *tenant = tenant_of(x, view, namespace_);
	enum shk_told told;

	if (!shk_callers_has_permits(x))
		return SHK_TOLD_NO;
	x->again = again;
	if (!tenant)
		return ask_in_vain(x, namespace_);
	told = know_namespace(x, tenant->name, namespace_);
	if (told == SHK_TOLD_YES)
		shk_rights_add(&x->rights, tenant->name, SHK_MAY_READ, &x->arena);
	return told;
}

/* false: as NOTHING. */
static bool add_own_tenants(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	bool is_whole = names_any(x) || find_all(x);

	if (is_whole)
		add_remembered(x, shk_service_view(edition));
	if (names_any(x))
		is_whole = add_named(x, shk_service_view(edition));
	shk_service_edition_done(x->service, edition);
	return is_whole;
}

/* --- all of them ----------------------------------------------------------------------------- */

/* Granted for all tenants, a right holds for whatever the request is about. */
static enum shk_told add_everywhere(struct shk_exchange *x, struct shk_access access)
{
	bool is_all = writes(x->route) || strcmp(access.verb, "*") == 0;
	unsigned may = is_all ? SHK_MAY_ALL : SHK_MAY_READ;
	enum shk_told told = SHK_TOLD_YES;

	if ((x->rights.everywhere & may) != may)
		told = ask_access(x, access);
	if (told == SHK_TOLD_YES)
		x->rights.everywhere |= may;
	return told;
}

static bool add_rights(struct shk_exchange *x)
{
	struct shk_access access = access_of(x);
	enum shk_told told;

	if (shk_str_starts(x->route->pattern, SHK_PAGE)) /* to sign in takes no right */
		return true;
	told = add_everywhere(x, access);
	if (told == SHK_TOLD_NO && x->route->auth == SHK_AUTH_KNOWN &&
	    strcmp(access.verb, "*") == 0) {
		access.verb = "list";
		told = add_everywhere(x, access);
	}
	if (told != SHK_TOLD_NO ||
	    (x->route->auth != SHK_AUTH_KNOWN && x->route->auth != SHK_AUTH_TUNER))
		return told != SHK_TOLD_NOTHING;
	return add_own_tenants(x);
}

static bool has_rights_on(const struct shk_exchange *x, const char *tenant)
{
	return (shk_rights_on(&x->rights, tenant) & to_find(x)) == to_find(x);
}

bool shk_permits_cover(struct shk_exchange *x)
{
	const char *namespace_ = said(x, "namespace");
	const struct shk_edition *edition;
	const struct shk_tenant *tenant;
	bool is_covered;

	if (x->route->auth != SHK_AUTH_KNOWN && x->route->auth != SHK_AUTH_TUNER)
		return false;
	if (said(x, "tenant") && !has_rights_on(x, said(x, "tenant")))
		return false;
	if (!namespace_)
		return x->rights.n_tenants > 0 || has_rights_on(x, NULL);
	edition = shk_service_edition(x->service);
	tenant = tenant_of(x, shk_service_view(edition), namespace_);
	is_covered = has_rights_on(x, tenant ? tenant->name : NULL);
	shk_service_edition_done(x->service, edition);
	return is_covered;
}

bool shk_permits_add(struct shk_exchange *x)
{
	if (!add_rights(x))
		return false;
	if (!x->has_failed_review || shk_permits_cover(x))
		return true;
	reply_unavailable(x);
	return false;
}

bool shk_permits_rules(struct shk_exchange *x, void (*again)(struct shk_exchange *x))
{
	const struct shk_access all = {.verb = "*", .group = GROUP, .resource = "*"};
	bool is_known = (x->rights.everywhere & SHK_MAY_ALL) == SHK_MAY_ALL;
	enum shk_told told = is_known ? SHK_TOLD_YES : SHK_TOLD_NO;

	if (!is_known && shk_callers_has_permits(x)) {
		x->again = again;
		told = ask_access(x, all);
	}
	if (told == SHK_TOLD_NO)
		shk_reply_problem(
		    x, SHK_PROBLEM_FORBIDDEN,
		    "overriding documents or the policy requires the role admin, which %s lacks",
		    x->person.user);
	return told == SHK_TOLD_YES;
}
