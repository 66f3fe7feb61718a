/* doctor_extender.c - rules on our extender in a KubeSchedulerConfiguration. */
#include "doctor.h"

#include "shikiri/base/units.h"

#include "managed_resources.h"
#include "url.h"

#define LEAST_WEIGHT       150
#define LEAST_TIMEOUT_MS   10000
#define SCHEDULERS_DEFAULT 5000 /* its httpTimeout when none is given */

static bool flag_of(const struct doctor *doctor, const char *dotted)
{
	return shk_value_bool(shk_value_path(doctor->facts.extender, dotted), false);
}

static const char *text_of(const struct doctor *doctor, const char *dotted)
{
	return shk_value_string_at(doctor->facts.extender, dotted);
}

/* Filter and nothing else: what `scheduler-config --advise` prints. */
bool doctor_is_adviser(const struct doctor *doctor)
{
	return doctor->facts.extender && text_of(doctor, "bindVerb")[0] == '\0' &&
	       text_of(doctor, "prioritizeVerb")[0] == '\0' &&
	       text_of(doctor, "preemptVerb")[0] == '\0';
}

static void check_adviser(struct doctor *doctor)
{
	if (doctor_is_adviser(doctor))
		doctor_find(doctor,
			    "the extender is registered for advise mode: nothing is enforced");
}

static void check_verbs(struct doctor *doctor)
{
	static const struct {
		const char *key;
		const char *verb;
	} verbs[] = {{"filterVerb", "filter"},
		     {"prioritizeVerb", "prioritize"},
		     {"preemptVerb", "preempt"},
		     {"bindVerb", "bind"}};
	size_t n = doctor_is_adviser(doctor) ? 1 : sizeof verbs / sizeof verbs[0];

	for (size_t i = 0; i < n; i++) {
		const char *given = text_of(doctor, verbs[i].key);

		if (!shk_str_equals(given, verbs[i].verb))
			doctor_find(doctor, "%s is \"%s\", not %s", verbs[i].key, given,
				    verbs[i].verb);
	}
}

static void check_ignorable(struct doctor *doctor)
{
	if (flag_of(doctor, "ignorable") && !doctor_is_adviser(doctor))
		doctor_find(doctor, "if shikirid fails, the scheduler binds pods without it");
}

static void check_full_nodes(struct doctor *doctor)
{
	if (!flag_of(doctor, "nodeCacheCapable"))
		doctor_find(doctor, "the scheduler sends full Node objects with every call");
}

static void check_weight(struct doctor *doctor)
{
	int64_t weight = shk_value_int(shk_value_get(doctor->facts.extender, "weight"), 0);

	if (!doctor_is_adviser(doctor) && weight < LEAST_WEIGHT)
		doctor_find(doctor,
			    "weight is %lld: the scheduler's own scores can outweigh shikiri's",
			    (long long)weight);
}

static void check_timeout(struct doctor *doctor)
{
	const char *text = text_of(doctor, "httpTimeout");
	const char *budget = shk_value_string_at(doctor->facts.policy, "spec.limits.bindTimeout");
	int64_t timeout_ms = SCHEDULERS_DEFAULT;
	int64_t bind_ms = 0;

	if (text[0] != '\0' && !shk_duration_ms(shk_sv(text), &timeout_ms)) {
		doctor_find(doctor, "httpTimeout \"%s\" is not a duration", text);
		return;
	}
	if (timeout_ms < LEAST_TIMEOUT_MS ||
	    (shk_duration_ms(shk_sv(budget), &bind_ms) && timeout_ms <= bind_ms))
		doctor_find(doctor, "httpTimeout is %s: a slow bind would time out",
			    text[0] != '\0' ? text : "5s, the default");
	else if (doctor->facts.is_reached && !doctor->facts.policy)
		doctor_unknown(doctor, "the policy");
}

static void check_verification(struct doctor *doctor)
{
	bool has_ca = text_of(doctor, "tlsConfig.caFile")[0] != '\0' ||
		      text_of(doctor, "tlsConfig.caData")[0] != '\0';

	if (flag_of(doctor, "tlsConfig.insecure"))
		doctor_find(
		    doctor,
		    "tlsConfig.insecure: the scheduler does not verify shikirid's certificate");
	else if (flag_of(doctor, "enableHTTPS") && !has_ca)
		doctor_find(doctor, "enableHTTPS without a CA: the scheduler does not verify "
				    "shikirid's certificate");
}

/* The scheme of urlPrefix decides; enableHTTPS doesn't change it. */
static void check_transport(struct doctor *doctor)
{
	struct cli_url url;

	if (!cli_url_parse(&doctor->cli->arena, text_of(doctor, "urlPrefix"), &url))
		return;
	if (!url.is_https && !url.is_loopback)
		doctor_find(doctor, "calls go over the network in plain HTTP");
	if (url.is_https && text_of(doctor, "tlsConfig.certFile")[0] == '\0' &&
	    text_of(doctor, "tlsConfig.certData")[0] == '\0')
		doctor_find(doctor, "the scheduler has no client certificate");
}

/* --- managedResources ------------------------------------------------------------------------ */

/* Returns false if the list is empty, which sends every pod to shikirid. */
static bool read_listed(struct doctor *doctor, struct cli_resources *resources)
{
	const struct shk_value *managed = shk_value_get(doctor->facts.extender, "managedResources");

	cli_resources_init(resources, &doctor->cli->arena);
	for (size_t i = 0; i < shk_value_size(managed); i++)
		cli_resources_add(resources, shk_value_string_at(shk_value_at(managed, i), "name"));
	return shk_value_size(managed) > 0;
}

static void check_managed(struct doctor *doctor)
{
	struct cli_resources resources;
	size_t n_listed;

	if (!read_listed(doctor, &resources))
		return;
	if (!doctor->facts.nodes)
		doctor_unknown(doctor, "the nodes' resources");
	n_listed = resources.n;
	cli_resources_add_offered(&resources, doctor->facts.nodes);
	if (resources.n > n_listed)
		doctor_find_names(doctor, "managedResources lacks", resources.names + n_listed,
				  resources.n - n_listed);
}

/* The names that nodes offer today are left to check_managed. */
static void check_complete(struct doctor *doctor)
{
	const struct doctor_facts *facts = &doctor->facts;
	struct cli_resources resources;
	size_t n_covered;

	if (!read_listed(doctor, &resources))
		return;
	if (!facts->policy || !facts->mig_pools)
		doctor_unknown(doctor, facts->policy ? "the MigPools" : "the policy");
	cli_resources_add_offered(&resources, facts->nodes);
	n_covered = resources.n;
	cli_resources_add_configured(&resources, facts->policy, facts->mig_pools);
	cli_resources_complete(&resources);
	if (resources.n > n_covered)
		doctor_find_names(doctor,
				  "managedResources lacks names that nodes may offer later:",
				  resources.names + n_covered, resources.n - n_covered);
}

static void check_ignored(struct doctor *doctor)
{
	const struct shk_value *managed = shk_value_get(doctor->facts.extender, "managedResources");

	for (size_t i = 0; i < shk_value_size(managed); i++) {
		const struct shk_value *row = shk_value_at(managed, i);
		const char *name = cli_scalar_at(doctor->cli, row, "name");

		if (shk_value_bool(shk_value_get(row, "ignoredByScheduler"), false))
			doctor_find(doctor, "the scheduler ignores %s", name);
	}
}

const struct doctor_rule doctor_extender_rules[] = {
    {"AdviceOnly", DOCTOR_WARNING, check_adviser,
     "when the recorded decisions look right, use --mode enforce (chart value topology: second or "
     "default) and register all verbs (`" CLI_NAME " scheduler-config`)"},
    {"VerbMissing", DOCTOR_ERROR, check_verbs,
     "set filterVerb, prioritizeVerb, preemptVerb and bindVerb; without bind no quota is "
     "committed, and without preempt pods are evicted from nodes that shikiri rejects"},
    {"Ignorable", DOCTOR_ERROR, check_ignorable, "set ignorable: false"},
    {"FullNodes", DOCTOR_ERROR, check_full_nodes,
     "set nodeCacheCapable: true; requests become much smaller, and the scheduler's own scoring is "
     "wrong without it"},
    {"WeightLow", DOCTOR_WARNING, check_weight, "set weight: 150"},
    {"TimeoutShort", DOCTOR_WARNING, check_timeout,
     "set httpTimeout to at least 10s, and above the policy's bindTimeout"},
    {"ServerUnverified", DOCTOR_ERROR, check_verification,
     "set tlsConfig.caFile and remove insecure; enableHTTPS alone silently skips verification"},
    {"TransportOpen", DOCTOR_ERROR, check_transport,
     "use https:// with tlsConfig.caFile, certFile and keyFile; plain HTTP is for loopback"},
    {"ResourcesUnmanaged", DOCTOR_ERROR, check_managed,
     "run `" CLI_NAME " scheduler-config --topology default` again; pods that request only "
     "unlisted resources bypass shikiri"},
    {"ResourcesIncomplete", DOCTOR_NOTE, check_complete,
     "run `" CLI_NAME " scheduler-config --topology default` again and restart the scheduler; "
     "otherwise renameByDefault or a new MIG layout can let pods bypass quota and isolation"},
    {"ResourcesIgnored", DOCTOR_ERROR, check_ignored,
     "set ignoredByScheduler: false; the scheduler's own accounting protects against overcommit"},
};
const size_t doctor_n_extender_rules =
    sizeof doctor_extender_rules / sizeof doctor_extender_rules[0];
