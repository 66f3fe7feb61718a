/* ungate.c - removes the quota gate from all pods once the chart no longer adds it. */
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include <curl/curl.h>

#include "shikiri/core/model.h"
#include "shikiri/kube/object.h"
#include "shikiri/wire/json.h"
#include "verbs.h"

#define RBAC         "/apis/rbac.authorization.k8s.io/v1/"
#define OWN_NAME     "shikiri-ungate"
#define PAGE         "20" /* of the largest pods, still within the response limit */
#define PAUSE_S      2
#define QUIET_PASSES 5  /* API servers add the gate for a moment after the policy is deleted */
#define IDLE_S       10 /* during a bypass, after a pass that found no gate */

enum gate_state { GATE_ON, GATE_BYPASSED, GATE_GONE };

static const struct cli_option options[] = {
    {"after", 0, "PATH", "Wait until the gate's policy, at this API path, is gone or bypassed",
     CLI_ALL, CLI_ONCE},
};

/* ret_object NULL: the response is not needed. Reports all errors but NOT_FOUND. */
static enum shk_status call(const struct shk_kube_config *config,
			    struct shk_kube_object_request request, struct shk_value **ret_object)
{
	static const struct shk_scan_limits limits = {(size_t)64 << 20, 128, 128, (size_t)16 << 20};
	struct shk_buf body = {0};
	struct shk_error err;
	enum shk_status status;

	request.description = request.path;
	request.user_agent = CLI_NAME;
	request.timeout_ms = 30000;
	status = shk_kube_object_exchange(config, &request, &body, &err);
	if (!status && ret_object)
		status = shk_value_parse((struct shk_sv){body.data, body.len}, &limits, ret_object,
					 &err);
	if (status && status != SHK_E_NOT_FOUND)
		(void)cli_fail(&err); /* the next pass tries again */
	shk_buf_fini(&body);
	return status;
}

static bool is_gone(const struct shk_kube_config *config, const char *path)
{
	return call(config, (struct shk_kube_object_request){.path = path}, NULL) ==
	       SHK_E_NOT_FOUND;
}

/* A binding that cannot be read counts as on. */
static enum gate_state read_gate_state(const struct shk_kube_config *config, const char *path)
{
	struct shk_value *binding = NULL;
	enum shk_status status =
	    call(config, (struct shk_kube_object_request){.path = path}, &binding);
	const struct shk_value *annotations = shk_value_path(binding, "metadata.annotations");
	bool is_bypassed = shk_str_equals(
	    shk_value_string(shk_value_get(annotations, "shikiri.dev/bypass")), "true");

	shk_value_free(binding);
	if (status == SHK_E_NOT_FOUND)
		return GATE_GONE;
	return is_bypassed ? GATE_BYPASSED : GATE_ON;
}

/* A merge patch replaces the list, so the version is a precondition. false: no quota gate. */
static bool write_patch(const struct shk_value *pod, struct shk_buf *patch)
{
	const struct shk_value *gates = shk_value_path(pod, "spec.schedulingGates");
	bool has_gate = false;
	struct shk_json json;

	shk_json_begin(&json, patch);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "resourceVersion",
			shk_value_string_at(pod, "metadata.resourceVersion"));
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	shk_json_array(&json, "schedulingGates");
	for (size_t i = 0; i < shk_value_size(gates); i++) {
		const char *name = shk_value_string_at(shk_value_at(gates, i), "name");

		if (shk_str_equals(name, SHK_QUOTA_GATE)) {
			has_gate = true;
			continue;
		}
		shk_json_object(&json, NULL);
		shk_json_string(&json, "name", name);
		shk_json_object_end(&json);
	}
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	return has_gate;
}

/* Returns whether the pod had the gate. */
static bool ungate_pod(const struct shk_kube_config *config, const struct shk_value *pod)
{
	struct shk_buf patch = {0};
	struct shk_buf path = {0};
	bool has_gate = write_patch(pod, &patch);

	shk_buf_printf(&path, "/api/v1/namespaces/%s/pods/%s",
		       shk_value_string_at(pod, "metadata.namespace"),
		       shk_value_string_at(pod, "metadata.name"));
	if (has_gate &&
	    !call(config,
		  (struct shk_kube_object_request){.path = path.data, .merge_patch = patch.data},
		  NULL))
		cli_say("ungated %s", path.data);
	shk_buf_fini(&path);
	shk_buf_fini(&patch);
	return has_gate;
}

/* Returns whether all pods were listed and none had the gate. */
static bool ungate_all(const struct shk_kube_config *config)
{
	char *token = curl_easy_escape(NULL, "", 0);
	struct shk_buf path = {0};
	bool is_clean = true;

	do {
		struct shk_value *list = NULL;

		shk_buf_clear(&path);
		shk_buf_printf(&path,
			       "/api/v1/pods?fieldSelector=spec.nodeName%%3D&limit=" PAGE
			       "&continue=%s",
			       token);
		is_clean =
		    !call(config, (struct shk_kube_object_request){.path = path.data}, &list) &&
		    is_clean;
		for (size_t i = 0; i < shk_value_size(shk_value_get(list, "items")); i++)
			is_clean =
			    !ungate_pod(config, shk_value_at(shk_value_get(list, "items"), i)) &&
			    is_clean;
		curl_free(token);
		token = curl_easy_escape(NULL, shk_value_string_at(list, "metadata.continue"), 0);
		shk_value_free(list);
		if (!token)
			abort();
	} while (*token);
	curl_free(token);
	shk_buf_fini(&path);
	return is_clean;
}

/* The permissions go last, so the process must outlive the deletion of its Deployment. */
static enum cli_exit remove_self(const struct shk_kube_config *config)
{
	static const char *const paths[] = {
	    "/apis/apps/v1/namespaces/shikiri-system/deployments/" OWN_NAME,
	    RBAC "clusterrolebindings/" OWN_NAME};

	(void)signal(SIGTERM, SIG_IGN);
	for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
		enum shk_status status =
		    call(config,
			 (struct shk_kube_object_request){.path = paths[i], .deletes = true}, NULL);

		if (status && status != SHK_E_NOT_FOUND)
			return CLI_FAILURE;
	}
	return CLI_OK;
}

/* Helm creates the binding after this pod, but shikirid's ClusterRole before it. */
static void await_removal(const struct shk_kube_config *config, const char *binding)
{
	for (int quiet = 0; quiet < QUIET_PASSES;) {
		(void)sleep(PAUSE_S); /* NOLINT(concurrency-mt-unsafe): one thread */
		enum gate_state state = read_gate_state(config, binding);
		bool is_clean = state != GATE_ON && ungate_all(config);
		bool is_quiet = is_clean && state == GATE_GONE &&
				is_gone(config, RBAC "clusterroles/shikirid-quota-gate");

		quiet = is_quiet ? quiet + 1 : 0;
		if (is_clean && state == GATE_BYPASSED)
			(void)sleep(IDLE_S); /* NOLINT(concurrency-mt-unsafe): one thread */
	}
}

static enum cli_exit run(struct cli *cli)
{
	const char *binding = cli_value(cli, "after");
	struct shk_kube_config config;
	struct shk_error err;
	enum cli_exit exit;

	if (cli->n_words > 0 || !binding || !shk_str_starts(binding, "/apis/"))
		return cli_usage("expected `%s ungate --after /apis/...`", CLI_NAME);
	if (!shk_kube_config_in_cluster(NULL))
		return cli_usage("ungate works only in a pod with a service account");
	if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
		abort();
	if (shk_kube_config_load(&(struct shk_kube_source){0}, &config, &err))
		return cli_fail(&err);
	await_removal(&config, binding);
	exit = remove_self(&config);
	shk_kube_config_fini(&config);
	curl_global_cleanup();
	return exit;
}

const struct cli_verb cli_verb_ungate = {
    .name = "ungate",
    .arguments = "--after PATH",
    .summary = "Remove the quota gate from all pods when it is turned off",
    .more = "The chart runs this in the Deployment " OWN_NAME ", which it deletes when it is done.",
    .examples = "ungate --after /apis/GROUP/v1/mutatingadmissionpolicybindings/NAME",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .run = run,
};
