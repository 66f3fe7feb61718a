/* doctor_node_pools.c - drafts NodePools for GPU nodes that only a taint sets apart. */
#include "doctor.h"

#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/core/node_health.h"

#define MOST_DRAFTS ((size_t)8)

struct survey {
	struct cli *cli;
	const struct shk_value *nodes;
	size_t n_gpu_nodes;
	struct shk_map taints; /* -> index into counts */
	size_t *counts;        /* of GPU nodes */
	size_t cap_counts;
	const char **groups; /* by node: its taints that other GPU nodes lack; or NULL */
};

static bool has_gpus(const struct shk_value *node)
{
	return shk_value_size(shk_value_path(node, "status.pools")) > 0;
}

/* The taint is written as key=value:effect. */
static bool is_temporary(const char *taint)
{
	return shk_taint_is_lifecycle((struct shk_sv){taint, strcspn(taint, "=:")});
}

static size_t *count_of(struct survey *survey, const char *taint)
{
	uint32_t at = (uint32_t)survey->taints.n;

	if (!shk_map_find(&survey->taints, taint, &at)) {
		survey->counts = shk_arena_grow(&survey->cli->arena, survey->counts, at,
						&survey->cap_counts, sizeof *survey->counts);
		(void)shk_map_add(&survey->taints, taint, at);
		survey->counts[at] = 0;
	}
	return &survey->counts[at];
}

static void count_taints(struct survey *survey, const struct shk_value *node)
{
	const struct shk_value *taints = shk_value_path(node, "status.taints");

	survey->n_gpu_nodes++;
	for (size_t i = 0; i < shk_value_size(taints); i++)
		++*count_of(survey, cli_scalar(survey->cli, shk_value_at(taints, i)));
}

static const char *group_of(struct survey *survey, const struct shk_value *node)
{
	const struct shk_value *taints = shk_value_path(node, "status.taints");
	const char *group = NULL;

	if (!has_gpus(node) || shk_value_path(node, "status.nodePool"))
		return NULL;
	for (size_t i = 0; i < shk_value_size(taints); i++) {
		const char *taint = cli_scalar(survey->cli, shk_value_at(taints, i));

		if (!is_temporary(taint) && *count_of(survey, taint) < survey->n_gpu_nodes)
			group = group
				    ? shk_arena_printf(&survey->cli->arena, "%s, %s", group, taint)
				    : taint;
	}
	return group;
}

static const char *label_of(const struct survey *survey, size_t node, const char *key)
{
	const struct shk_value *labels =
	    shk_value_path(shk_value_at(survey->nodes, node), "metadata.labels");
	const struct shk_value *value = shk_value_get(labels, key);

	return value ? cli_scalar(survey->cli, value) : NULL;
}

static bool selects_group(const struct survey *survey, size_t first, const char *key)
{
	const char *value = label_of(survey, first, key);

	for (size_t i = 0; value && i < shk_value_size(survey->nodes); i++) {
		if (has_gpus(shk_value_at(survey->nodes, i)) &&
		    shk_str_equals(value, label_of(survey, i, key)) !=
			shk_str_equals(survey->groups[first], survey->groups[i]))
			return false;
	}
	return value != NULL;
}

/* A label that exactly the GPU nodes of the group have, or a placeholder. */
static const char *choose_label(const struct survey *survey, size_t first)
{
	struct shk_arena *arena = &survey->cli->arena;
	const char *group = survey->groups[first];
	const char *const keys[] = {
	    shk_arena_strndup(arena, group, strcspn(group, "=:")),
	    "cloud.google.com/gke-nodepool",
	    "eks.amazonaws.com/nodegroup",
	    "kubernetes.azure.com/agentpool",
	    "karpenter.sh/nodepool",
	};

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		if (selects_group(survey, first, keys[i]))
			return shk_arena_printf(arena, "%s: \"%s\"", keys[i],
						label_of(survey, first, keys[i]));
	}
	return "<a label that only these nodes have>: <value>";
}

/* Apply refuses the placeholders. */
static void write_drafts(struct doctor *doctor, const struct survey *survey, struct shk_buf *out)
{
	struct shk_map written;

	shk_map_init(&written, &doctor->cli->arena, 0);
	for (size_t i = 0; i < shk_value_size(survey->nodes) && written.n < MOST_DRAFTS; i++) {
		if (!survey->groups[i] || !shk_map_add(&written, survey->groups[i], 0))
			continue;
		doctor_find(
		    doctor,
		    "nodes like %s have the taint %s, but count as capacity for every tenant",
		    cli_scalar_at(doctor->cli, shk_value_at(survey->nodes, i), "metadata.name"),
		    survey->groups[i]);
		shk_buf_printf(out,
			       "\n---\n"
			       "apiVersion: shikiri.dev/v1\n"
			       "kind: NodePool\n"
			       "metadata: {name: <name-%zu>}\n"
			       "spec:\n"
			       "  nodeSelector: {matchLabels: {%s}}\n"
			       "  tenants: [<tenants that may use them>]",
			       written.n, choose_label(survey, i));
	}
}

void doctor_check_unpooled(struct doctor *doctor)
{
	struct cli *cli = doctor->cli;
	struct survey survey = {.cli = cli, .nodes = shk_value_get(doctor->facts.nodes, "items")};
	size_t n = shk_value_size(survey.nodes);
	struct shk_buf documents = {0};

	if (!doctor_knows(doctor, survey.nodes, "nodes"))
		return;
	shk_map_init(&survey.taints, &cli->arena, 0);
	survey.groups = SHK_NEW_ARRAY(&cli->arena, n, const char *);
	for (size_t i = 0; i < n; i++) {
		if (has_gpus(shk_value_at(survey.nodes, i)))
			count_taints(&survey, shk_value_at(survey.nodes, i));
	}
	for (size_t i = 0; i < n; i++)
		survey.groups[i] = group_of(&survey, shk_value_at(survey.nodes, i));
	write_drafts(doctor, &survey, &documents);
	if (documents.len > 0)
		doctor_command(doctor, shk_arena_strdup(&cli->arena, documents.data));
	shk_buf_fini(&documents);
}
