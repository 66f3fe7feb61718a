#include "doctor_closed_nodes.h"

#include "shikiri/base/map.h"
#include "shikiri/base/names.h"
#include "shikiri/core/node_health.h"

#include "show.h"

/* A new node gets as long to install its driver as the alert ShikiriNodeFault gives it. */
#define STARTUP_S 1800

/* This says which rule reports a closed node, and with which words. */
struct verdict {
	const char *rule;
	const char *cause;
};

struct wording {
	const char *code;
	const char *text;
};

/* Each of these faults has a rule of its name. */
static const struct wording faults[] = {
    {"MigManagerStalled", "a MIG change left the GPU components paused"},
    {"MigFailed", "a MIG change has failed"},
    {"DriverUpgradeFailed", "a driver upgrade has failed"},
    {"DevicesGone", "no device plugin or DRA driver offers a usable GPU"},
    {NULL, NULL},
};

static const struct wording changes[] = {
    {"MigReconfiguring", "a MIG change is under way"},
    {"DriverUpgrading", "a driver upgrade is under way, or has left a label behind"},
    {"SharingChanging", "a change of GPU sharing is under way"},
    {NULL, NULL},
};

static const struct wording states[] = {
    {"GpuCordoned", "cordoned with " CLI_NAME},
    {"GpuUnhealthy", "cordoned for a GPU fault"},
    {"Cordoned", "cordoned in Kubernetes"},
    {"NodeTainted", "tainted for startup, removal or a node condition"},
    {"DevicesGone", "no GPU is offered to containers"},
    {"NoGpus", "no GPU is offered to containers"},
    {NULL, NULL},
};

static const char *find_text(const struct wording *table, const char *code)
{
	while (table->code && !shk_str_equals(table->code, code))
		table++;
	return table->text;
}

bool doctor_is_changing(const struct shk_value *node)
{
	const char *fence = shk_value_string_at(node, "status.fence");

	return find_text(changes, fence) || shk_str_equals(fence, "MigFailed");
}

/* A node without GPUs has no problems. */
static bool is_closed_gpu_node(const struct shk_value *node)
{
	return shk_value_size(shk_value_path(node, "status.problems")) > 0 &&
	       !shk_str_equals(shk_value_string_at(node, "status.state"), "Ready");
}

static struct verdict judge_fault(const struct doctor *doctor, const struct shk_value *node,
				  const char *fault)
{
	int64_t age_s = doctor->facts.now_s - doctor_time_s(node, "metadata.creationTimestamp");
	bool offers_nothing = shk_str_equals(fault, "DevicesGone");

	if (offers_nothing && cli_show_unusable(node).unhealthy > 0)
		return (struct verdict){"DevicesUnhealthy", "no device is reported as healthy"};
	if (offers_nothing && cli_show_unusable(node).unknown > 0)
		return (struct verdict){"ProfileUnknown", "no device has a known size"};
	if (offers_nothing && age_s < STARTUP_S)
		return (struct verdict){"NodeClosed", "newly added, and no GPU is offered yet"};
	return (struct verdict){fault, find_text(faults, fault)};
}

/* Labels and resources differ during every change. Under a cordon, they still need correcting. */
static struct verdict judge(struct doctor *doctor, const struct shk_value *node)
{
	const char *fault = shk_value_string_at(node, "status.fault");
	const char *fence = shk_value_string_at(node, "status.fence");
	const char *state = cli_scalar_at(doctor->cli, node, "status.state");
	const char *contradiction = cli_scalar_at(doctor->cli, node, "status.contradiction");
	const char *text = find_text(states, state);

	if (find_text(faults, fault))
		return judge_fault(doctor, node, fault);
	if (find_text(changes, fence))
		return (struct verdict){"NodeClosed", find_text(changes, fence)};
	if (*contradiction)
		return (struct verdict){"NodeInconsistent", contradiction};
	/* The rule GpuUnhealthy names the nodes with GPU faults. */
	if (!is_closed_gpu_node(node) || shk_value_path(node, "status.gpuFaults"))
		return (struct verdict){"", ""};
	return (struct verdict){"NodeClosed", text ? text : state};
}

/* These nodes have the same cause. */
struct group {
	const char *cause;
	struct shk_buf names;
	size_t n;
};

static void join_group(struct group *group, const char *cause, const char *name)
{
	shk_buf_printf(&group->names, "%s%s", group->n > 0 ? ", " : "", name);
	group->cause = cause;
	group->n++;
}

/* Also frees the groups' names. */
static void report_groups(struct doctor *doctor, struct group *groups, size_t n)
{
	struct shk_buf text = {0};

	for (size_t i = 0; i < n; i++) {
		bool is_one = groups[i].n == 1;

		shk_buf_printf(&text, "%s%s %s %s no GPU pods: %s", i > 0 ? "; " : "",
			       is_one ? "node" : "nodes", groups[i].names.data,
			       is_one ? "accepts" : "accept", groups[i].cause);
		shk_buf_fini(&groups[i].names);
	}
	if (n > 0)
		doctor_find(doctor, "%s", text.data);
	shk_buf_fini(&text);
}

/* Reports the nodes of the rule being asked, and returns them in a list that ends with NULL. */
static const struct shk_value **find_closed(struct doctor *doctor)
{
	const struct shk_value *nodes = shk_value_get(doctor->facts.nodes, "items");
	size_t n_nodes = shk_value_size(nodes);
	const struct shk_value **found =
	    SHK_NEW_ARRAY(&doctor->cli->arena, n_nodes + 1, const struct shk_value *);
	struct group *groups = SHK_NEW_ARRAY(&doctor->cli->arena, n_nodes, struct group);
	struct shk_map causes;
	size_t n = 0;

	if (!nodes)
		doctor_unknown(doctor, "nodes");
	shk_map_init(&causes, &doctor->cli->arena, 0);
	for (size_t i = 0; i < n_nodes; i++) {
		const struct shk_value *node = shk_value_at(nodes, i);
		const struct verdict verdict = judge(doctor, node);

		if (!shk_str_equals(verdict.rule, doctor->rule->id))
			continue;
		join_group(&groups[shk_map_number(&causes, verdict.cause)], verdict.cause,
			   cli_scalar_at(doctor->cli, node, "metadata.name"));
		found[n++] = node;
	}
	report_groups(doctor, groups, causes.n);
	return found;
}

static bool has_upgrade_label(const struct shk_value *node)
{
	return shk_str_equals(shk_value_string_at(node, "status.fence"), "DriverUpgrading") &&
	       shk_value_get(shk_value_path(node, "metadata.labels"),
			     "nvidia.com/gpu-driver-upgrade-state");
}

/* The GPU Operator advances the label of an upgrade only on nodes that have a driver pod. */
void doctor_check_closed(struct doctor *doctor)
{
	const struct shk_value **node = find_closed(doctor);

	while (*node && !has_upgrade_label(*node))
		node++;
	if (*node)
		doctor_fix(
		    doctor,
		    shk_arena_printf(&doctor->cli->arena,
				     "%s. If a node has no driver pod and its GPUs work, its label "
				     "nvidia.com/gpu-driver-upgrade-state is left over, and you "
				     "may remove it; see docs/reference/reasons.md#driverupgrading",
				     doctor->rule->fix));
}

void doctor_check_contradictions(struct doctor *doctor)
{
	bool has_overlap = false;
	bool has_other = false;

	for (const struct shk_value **node = find_closed(doctor); *node; node++) {
		if (shk_str_equals(shk_value_string_at(*node, "status.contradiction"),
				   SHK_NODE_POOLS_OVERLAP))
			has_overlap = true;
		else
			has_other = true;
	}
	if (has_overlap)
		doctor_fix(doctor,
			   shk_arena_printf(&doctor->cli->arena,
					    "change the NodePools' nodeSelectors or the node's "
					    "labels, so that only one pool selects the node%s%s",
					    has_other ? ". For the other causes, " : "",
					    has_other ? doctor->rule->fix : ""));
}

void doctor_check_mig_manager(struct doctor *doctor)
{
	struct shk_buf commands = {0};

	for (const struct shk_value **node = find_closed(doctor); *node; node++) {
		const char *name = shk_value_string_at(*node, "metadata.name");

		if (shk_name_is_subdomain(shk_sv(name)))
			shk_buf_printf(&commands, "%s" SHK_RESTART_MIG_MANAGER "%s",
				       commands.len > 0 ? "; " : "", name);
	}
	if (commands.len > 0)
		doctor_command(doctor, shk_arena_strdup(&doctor->cli->arena, commands.data));
	shk_buf_fini(&commands);
}
