/* workload_wrappers.c - objects that stand for other manifests, and the commands that render them.
 */
#include "workload_kinds.h"

#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/shell.h"

#include "expansion.h"

#define MAX_ARGUMENTS 5

/* An argument without a placeholder is left out if the object has no value for it. */
struct argument {
	const char *option;
	const char *path;
	const char *placeholder;
};

/* clang-format off */
#define NAME {"", "metadata.name", "NAME"}
#define HELM(chart, repo, repo_placeholder, version) \
	"helm template -f VALUES", \
	{NAME, {"", (chart), "CHART"}, {"--repo ", (repo), (repo_placeholder)}, \
	 {"--version ", (version), NULL}}

static const struct wrapper {
	const char *group;
	const char *kind;
	const char *command;
	struct argument arguments[MAX_ARGUMENTS];
} wrappers[] = {
	{"helm.toolkit.fluxcd.io", "HelmRelease",
	 HELM("spec.chart.spec.chart", NULL, "URL", "spec.chart.spec.version")},
	{"helm.fluxcd.io", "HelmRelease",
	 HELM("spec.chart.name", "spec.chart.repository", NULL, "spec.chart.version")},
	{"helm.cattle.io", "HelmChart", HELM("spec.chart", "spec.repo", NULL, "spec.version")},
	{"helm.crossplane.io", "Release",
	 HELM("spec.forProvider.chart.name", "spec.forProvider.chart.repository", NULL,
	      "spec.forProvider.chart.version")},
	{"helm.m.crossplane.io", "Release",
	 HELM("spec.forProvider.chart.name", "spec.forProvider.chart.repository", NULL,
	      "spec.forProvider.chart.version")},
	{"fleet.cattle.io", "HelmOp",
	 HELM("spec.helm.chart", "spec.helm.repo", NULL, "spec.helm.version")},
	{"addons.cluster.x-k8s.io", "HelmChartProxy",
	 HELM("spec.chartName", "spec.repoURL", NULL, "spec.version")},
	{"kustomize.toolkit.fluxcd.io", "Kustomization", "flux build kustomization",
	 {NAME, {"-n ", "metadata.namespace", NULL}, {"--path ", "spec.path", "DIR"}}},
	{"fluxcd.controlplane.io", "ResourceSet", "flux-operator build resourceset",
	 {{"-f ", NULL, "FILE"}}},
	{"argoproj.io", "Application", "argocd app manifests", {NAME}},
	{"argoproj.io", "ApplicationSet", "argocd app manifests", {{"", NULL, "APPLICATION"}}},
	{"template.openshift.io", "Template", "oc process --local", {{"-f ", NULL, "FILE"}}},
	{"skaffold", "Config", "skaffold render", {{"-f ", NULL, "FILE"}}},
	/* These name a source that may be a chart, a kustomization or plain manifests. */
	{.group = "fleet.cattle.io", .kind = "GitRepo"},
	{.group = "fleet.cattle.io", .kind = "Bundle"},
	{.group = "kappctrl.k14s.io", .kind = "App"},
	{.group = "packaging.carvel.dev", .kind = "PackageInstall"},
	{.group = "configsync.gke.io", .kind = "RootSync"},
	{.group = "configsync.gke.io", .kind = "RepoSync"},
};

/* argocd renders only an Application that exists, and helm any that names a chart. */
static const struct wrapper argo_chart = {
	"argoproj.io", "Application",
	HELM("spec.source.chart", "spec.source.repoURL", NULL, "spec.source.targetRevision")};
/* clang-format on */

static const struct wrapper *find_wrapper(const struct manifest_object *object)
{
	if (is_kind(object, argo_chart.group, argo_chart.kind) &&
	    member_at(object->value, "spec.source.chart"))
		return &argo_chart;
	for (size_t i = 0; i < sizeof wrappers / sizeof wrappers[0]; i++) {
		if (is_kind(object, wrappers[i].group, wrappers[i].kind))
			return &wrappers[i];
	}
	return NULL;
}

static const char *render_command(const struct wrapper *wrapper, const json_t *object,
				  struct shk_arena *arena)
{
	const char *command = wrapper->command;

	for (size_t i = 0; i < MAX_ARGUMENTS && wrapper->arguments[i].option; i++) {
		const struct argument *argument = &wrapper->arguments[i];
		const char *word =
		    shk_shell_word(arena, json_string_value(member_at(object, argument->path)),
				   argument->placeholder);

		if (word)
			command =
			    shk_arena_printf(arena, "%s %s%s", command, argument->option, word);
	}
	return command;
}

static void enter_target_namespace(struct expansion *x)
{
	static const char *const paths[] = {"spec.targetNamespace", "spec.destination.namespace"};

	for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
		const char *name = json_string_value(member_at(x->object.value, paths[i]));

		if (shk_name_is_label(shk_sv(name)))
			x->object.namespace_ = shk_arena_strdup(x->arena, name);
	}
}

const char *wrapper_refusal(struct expansion *x)
{
	const struct wrapper *wrapper = find_wrapper(&x->object);

	if (!wrapper)
		return NULL;
	enter_target_namespace(x);
	return shk_arena_printf(
	    x->arena,
	    "this %s stands for manifests that are not in the input; render them%s: "
	    "%s" SHK_INTO_DRY_RUN,
	    wrapper->kind, wrapper->command ? "" : " from its source, for example",
	    wrapper->command ? render_command(wrapper, x->object.value, x->arena)
			     : "kubectl kustomize DIR");
}

/* kustomize needs neither apiVersion nor kind. Flux's Kustomization has a spec. */
bool is_kustomization(const json_t *value)
{
	static const char *const keys[] = {"resources",       "bases",
					   "components",      "helmCharts",
					   "patches",         "replicas",
					   "images",          "configMapGenerator",
					   "secretGenerator", "patchesStrategicMerge",
					   "generators",      "transformers",
					   "patchesJson6902"};
	const char *version = member_text(value, "apiVersion");
	const char *kind = member_text(value, "kind");

	if (version && shk_str_starts(version, "kustomize.config.k8s.io/"))
		return true;
	if (kind)
		return strcmp(kind, "Kustomization") == 0 && !member_at(value, "spec");
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		if (json_is_array(json_object_get(value, keys[i])))
			return true;
	}
	return false;
}

bool is_chart_metadata(const json_t *value)
{
	return !member_at(value, "kind") && member_at(value, "apiVersion") &&
	       member_at(value, "name") && member_at(value, "version");
}
