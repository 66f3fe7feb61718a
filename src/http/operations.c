#include "operations.h"

#include "handlers.h"

const struct shk_tag_text shk_tags[SHK_TAG_COUNT] = {
    [SHK_TAG_TENANTS] = {"tenants", "The teams that share the GPUs, and their namespaces."},
    [SHK_TAG_QUOTAS] = {"quotas", "What each tenant is guaranteed, lends and may borrow."},
    [SHK_TAG_DRY_RUNS] = {"dry-runs", "Predictions that change nothing."},
    [SHK_TAG_USAGE] = {"usage", "Bills, waste and GPU activity."},
    [SHK_TAG_WORKLOADS] = {"workloads", "What runs, what waits, and why."},
    [SHK_TAG_NODES] = {"nodes", "GPUs, node pools and MIG layouts."},
    [SHK_TAG_POLICY] = {"policy", "The rules of isolation, priority and packing."},
    [SHK_TAG_ADMINISTRATION] = {"administration", "Bulk edits, the audit log and backups."},
    [SHK_TAG_HEALTH] = {"health", "Probes, metrics and warnings."},
    [SHK_TAG_DASHBOARD] = {"dashboard", "The dashboard's files and sessions."},
    [SHK_TAG_SIMULATION] = {"simulation", "Edits of the cluster, only with --snapshot."},
};

#define JSON        "application/json"
#define QUOTA       SHK_API "/tenants/{tenant}/quota"
#define MERGE_PATCH "A JSON merge patch of what GET returns. A null removes its field."

#define OPERATION(handler_, tag_, id_, summary_)                                                   \
	.handler = shk_handle_##handler_, .tag = SHK_TAG_##tag_, .id = (id_), .summary = (summary_)
#define RETURNS(schema_, ...) .statuses = {__VA_ARGS__}, .media_types = {JSON}, .schema = (schema_)
#define NEEDS_ETAG            .headers = "If-Match", .required = "If-Match"

static const char quota_patch[] = "{\"spec\":{\"gpuEquivalents\":{\"ceiling\":16}}}";
static const char dry_run_pod[] =
    "{\"apiVersion\":\"v1\",\"kind\":\"Pod\","
    "\"metadata\":{\"name\":\"train\",\"namespace\":\"team-a\"},"
    "\"spec\":{\"schedulerName\":\"shikiri-scheduler\","
    "\"tolerations\":[{\"key\":\"nvidia.com/gpu\",\"operator\":\"Exists\"}],"
    "\"containers\":[{\"name\":\"train\",\"image\":\"registry.example.com/train\","
    "\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}]}}";

/* The first row that matches a route describes it. */
static const struct shk_operation operations[] = {
    {OPERATION(subtenants, TENANTS, "listSubtenants",
	       "List the limits and usage of the users or namespaces within tenants"),
     RETURNS("Subtenant", 200)},
    {OPERATION(namespace_tenant, TENANTS, "getNamespaceTenant",
	       "Find the tenant that a namespace belongs to"),
     RETURNS("NamespaceTenant", 200)},
    {OPERATION(whoami, TENANTS, "getCaller",
	       "Show who you are, and which tenants you may read or edit"),
     RETURNS("Caller", 200)},

    {OPERATION(objects, QUOTAS, "listQuotas", "Compare each tenant's quota with its usage"),
     RETURNS("Quota", 200), .pattern = SHK_API "/quotas"},
    {OPERATION(object, QUOTAS, "getQuota", "Read a tenant's quota, usage and budget"),
     RETURNS("Quota", 200), .pattern = QUOTA, .has_etag = true},
    {OPERATION(object_replace, QUOTAS, "replaceQuota", "Replace a tenant's whole quota"),
     RETURNS("Quota", 200), .pattern = QUOTA, NEEDS_ETAG, .has_etag = true,
     .body = "The new quota. Units that it omits are removed."},
    {OPERATION(object_patch, QUOTAS, "patchQuota",
	       "Change a tenant's guarantee, ceiling or lendable amount"),
     RETURNS("Quota", 200), .pattern = QUOTA, NEEDS_ETAG, .has_etag = true, .body = MERGE_PATCH,
     .example = quota_patch},

    {OPERATION(dry_runs, DRY_RUNS, "createDryRun",
	       "Predict where pods would run, and score the nodes"),
     RETURNS("DryRun", 200),
     .body = "Kubernetes manifests, or an object with the list `manifests` and optionally "
	     "`namespace`, `hypotheticalNodes`, `documents`, `policy` and `options`.",
     .example = dry_run_pod},

    {OPERATION(usage, USAGE, "getUsage",
	       "Report the GPU hours and cost of a period, as for a bill"),
     RETURNS("Usage", 200)},
    {OPERATION(waste, USAGE, "getWaste", "Report the GPU hours that were wasted, and why"),
     RETURNS("Waste", 200)},
    {OPERATION(utilization, USAGE, "listUtilization",
	       "Show how busy each running pod keeps its GPUs"),
     RETURNS("Utilization", 200)},

    {OPERATION(workloads, WORKLOADS, "listWorkloads",
	       "List the pending, running and recently ended workloads"),
     RETURNS("Workload", 200)},
    {OPERATION(waiting, WORKLOADS, "listPendingPods",
	       "List the Pending GPU pods, with their causes and positions in the queue"),
     RETURNS("PendingPod", 200)},
    {OPERATION(explanation, WORKLOADS, "explainPod",
	       "Explain a pod's state, and what would let it start"),
     RETURNS("Explanation", 200)},
    {OPERATION(evictions, WORKLOADS, "listEvictions",
	       "List the recently evicted pods, with the reasons"),
     RETURNS("EndedPod", 200)},
    {OPERATION(reclaims, WORKLOADS, "listReclaims",
	       "List the plans to evict pods for a Pending pod"),
     RETURNS("ReclaimList", 200)},
    {OPERATION(allocations, WORKLOADS, "listAllocations", "List the pods that hold GPUs"),
     RETURNS("Allocation", 200)},
    {OPERATION(allocation, WORKLOADS, "getAllocation",
	       "Show what a pod holds, and what it counts as"),
     RETURNS("Allocation", 200)},
    {OPERATION(allocation_evict, WORKLOADS, "evictAllocation",
	       "Evict a pod, unless a PodDisruptionBudget forbids it"),
     RETURNS("Allocation", 200), .required = "reason"},
    {OPERATION(allocation_release, WORKLOADS, "releaseAllocation",
	       "Free the GPUs of a force-deleted pod, or of a bind whose result is unknown"),
     RETURNS("Allocation", 200), .required = "reason"},
    {OPERATION(decisions, WORKLOADS, "listDecisions",
	       "List the recent filter decisions, newest first"),
     RETURNS("Decision", 200)},
    {OPERATION(decision, WORKLOADS, "getDecision", "Read the result of one filter decision"),
     RETURNS("Decision", 200)},
    {OPERATION(decision_replay, WORKLOADS, "replayDecision",
	       "Repeat a filter decision, or try it under another policy"),
     RETURNS("Replay", 200),
     .body = "A Policy to try. Without a body, the decision's own policy applies.",
     .is_body_optional = true},

    {OPERATION(nodes, NODES, "listNodes", "List the nodes, with their free and used GPUs"),
     RETURNS("Node", 200)},
    {OPERATION(node, NODES, "getNode", "Show a node's GPUs, and whether it accepts GPU pods"),
     RETURNS("Node", 200)},
    {OPERATION(node_cordon, NODES, "cordonNodeGpus", "Keep new GPU pods off a node"),
     RETURNS("Node", 200)},
    {OPERATION(node_uncordon, NODES, "uncordonNodeGpus", "Lift a node's GPU cordon"),
     RETURNS("Node", 200)},
    {OPERATION(repartitions, NODES, "listRepartitions",
	       "List the planned, running and recent MIG layout changes"),
     RETURNS("RepartitionList", 200)},

    {OPERATION(policy, POLICY, "getPolicy", "Read the active policy"), RETURNS("Manifest", 200),
     .has_etag = true},
    {OPERATION(policy_replace, POLICY, "replacePolicy", "Replace and store the active policy"),
     RETURNS("Manifest", 200), NEEDS_ETAG, .has_etag = true, .body = "A whole Policy."},
    {OPERATION(policy_validate, POLICY, "validatePolicy", "Check a policy without applying it"),
     RETURNS("PolicyValidation", 200), .body = "A whole Policy."},
    {OPERATION(priority_classes, POLICY, "listPriorityClasses",
	       "List the cluster's PriorityClasses, to compare them with the bands"),
     RETURNS("PriorityClasses", 200)},

    {OPERATION(apply, ADMINISTRATION, "applyDocuments",
	       "Create or change several documents in one transaction"),
     RETURNS("ApplyResult", 200), .body = "A document, a List of documents, or a YAML stream."},
    {OPERATION(export, ADMINISTRATION, "exportDocuments",
	       "Export all documents, in a form that can be applied again"),
     .statuses = {200}, .media_types = {JSON, "application/yaml"}, .schema = "DocumentList"},
    {OPERATION(audit, ADMINISTRATION, "listAuditEntries", "Show who changed what, newest first"),
     RETURNS("AuditEntry", 200)},
    {OPERATION(events, ADMINISTRATION, "watchEvents",
	       "Follow a stream that names the topics to fetch again"),
     .statuses = {200}, .media_types = {"text/event-stream"}, .schema = "Text",
     .headers = "Last-Event-ID"},
    {OPERATION(ledger_verify, ADMINISTRATION, "verifyLedger",
	       "Check that the ledger is consistent"),
     RETURNS("LedgerVerification", 200)},
    {OPERATION(ledger_backup, ADMINISTRATION, "backUpLedger",
	       "Write a backup of the ledger to shikirid's file system"),
     RETURNS("LedgerBackup", 200),
     .body = "An object whose only field is `path`, the absolute path of the backup."},
    {OPERATION(ledger_download, ADMINISTRATION, "downloadLedger",
	       "Download a backup of the ledger, as a SQLite file"),
     .statuses = {200}, .media_types = {"application/vnd.sqlite3"}, .schema = "File"},

    {OPERATION(livez, HEALTH, "getLiveness", "Check that shikirid is running"), .statuses = {200},
     .media_types = {"text/plain"}, .schema = "Text"},
    {OPERATION(readyz, HEALTH, "getReadiness", "Check that shikirid is ready"),
     .statuses = {200, 503}, .media_types = {"text/plain"}, .schema = "Text"},
    {OPERATION(metrics, HEALTH, "getMetrics", "Scrape the Prometheus metrics"), .statuses = {200},
     .media_types = {"text/plain"}, .schema = "Text"},
    {OPERATION(version, HEALTH, "getVersion", "Show shikirid's version"), RETURNS("Version", 200)},
    {OPERATION(openapi, HEALTH, "getOpenApi", "Download this description"), RETURNS("Object", 200)},
    {OPERATION(warnings, HEALTH, "getWarnings",
	       "List the warnings about documents, guarantees and prices"),
     RETURNS("ConfigurationWarnings", 200)},
    {OPERATION(doors, HEALTH, "getDoors",
	       "Show the admission and network policies, and the GPU pods that bypassed shikiri"),
     RETURNS("Doors", 200)},
    {OPERATION(unread_objects, HEALTH, "listUnreadObjects",
	       "List the cluster's objects that are malformed or too large to read"),
     RETURNS("UnreadObject", 200)},

    {OPERATION(page_away, DASHBOARD, "redirectToDashboard", "Redirect to the dashboard"),
     .statuses = {308}},
    {OPERATION(page_file, DASHBOARD, "getDashboard", "Open the dashboard"), .statuses = {200, 304},
     .media_types = {"text/*", "image/svg+xml"}, .schema = "Text", .pattern = SHK_PAGE,
     .headers = "If-None-Match", .has_etag = true},
    {OPERATION(page_file, DASHBOARD, "getDashboardFile", "Load one of the dashboard's files"),
     .statuses = {200, 304}, .media_types = {"text/*", "image/svg+xml"}, .schema = "Text",
     .headers = "If-None-Match", .has_etag = true},
    {OPERATION(sign_in, DASHBOARD, "signIn", "Start a dashboard session"), RETURNS("Session", 200)},
    {OPERATION(sign_out, DASHBOARD, "signOut", "End a dashboard session"), .statuses = {204}},
    {OPERATION(sign_in_link, DASHBOARD, "createSignInLink", "Create a link that signs you in once"),
     RETURNS("SignInLink", 201)},
    {OPERATION(link_renewal, DASHBOARD, "renewSignInLink",
	       "Give a link or its session the token of this request"),
     .statuses = {204}},

    {OPERATION(emulate_pod, SIMULATION, "emulatePod", "Add a pod to the simulated cluster"),
     RETURNS("Manifest", 200, 201), .body = "A Kubernetes Pod."},
    {OPERATION(emulate_pod_gone, SIMULATION, "deleteEmulatedPod",
	       "Delete a simulated pod, and free its GPUs"),
     RETURNS("Manifest", 200)},
    {OPERATION(emulate_node, SIMULATION, "emulateNode",
	       "Add or replace a node of the simulated cluster"),
     RETURNS("Node", 200, 201), .body = "A Kubernetes Node."},
};

/* These serve every kind of document. The kind's row completes the id and the summary. */
static const struct shk_operation document_operations[] = {
    {.handler = shk_handle_objects,
     .id = "list",
     .summary = "List",
     .statuses = {200},
     .media_types = {JSON}},
    {.handler = shk_handle_object,
     .id = "get",
     .summary = "Read",
     .statuses = {200},
     .media_types = {JSON},
     .has_etag = true},
    {.handler = shk_handle_object_create,
     .id = "create",
     .summary = "Create",
     .statuses = {201},
     .media_types = {JSON},
     .has_etag = true,
     .body = "The document, with its name in `metadata`."},
    {.handler = shk_handle_object_replace,
     .id = "replace",
     .summary = "Replace or create",
     .statuses = {200, 201},
     .media_types = {JSON},
     .headers = "If-Match|If-None-Match",
     .has_etag = true,
     .body = "The whole document."},
    {.handler = shk_handle_object_patch,
     .id = "patch",
     .summary = "Change",
     .statuses = {200},
     .media_types = {JSON},
     NEEDS_ETAG,
     .has_etag = true,
     .body = MERGE_PATCH},
    {.handler = shk_handle_object_delete,
     .id = "delete",
     .summary = "Delete",
     .statuses = {200},
     .media_types = {JSON},
     NEEDS_ETAG},
};

static const struct kind {
	const char *name;
	const char *plural;
	enum shk_tag tag;
	const char *one;
	const char *all;
} kinds[] = {
    {"Tenant", "Tenants", SHK_TAG_TENANTS, "a tenant, which gives namespaces a quota",
     "the tenants, with their usage and state"},
    {"Grant", "Grants", SHK_TAG_QUOTAS, "a grant, which raises a quota until a given time",
     "the grants, which raise quotas until a given time"},
    {"TrustDomain", "TrustDomains", SHK_TAG_POLICY, "a trust domain, whose tenants may share a GPU",
     "the trust domains, within which tenants may share a GPU"},
    {"PriorityBand", "PriorityBands", SHK_TAG_POLICY,
     "a band, which sets the rules for a range of priorities",
     "the bands, which set the rules for ranges of priorities"},
    {"NodeFacts", "NodeFacts", SHK_TAG_NODES,
     "a NodeFacts document, which states what GPUs nodes have",
     "the NodeFacts documents, which state what GPUs nodes have"},
    {"MigPool", "MigPools", SHK_TAG_NODES,
     "a MigPool, which names the MIG layouts that nodes may take",
     "the MigPools, which name the MIG layouts that nodes may take"},
    {"NodePool", "NodePools", SHK_TAG_NODES, "a node pool, which groups nodes for quota and access",
     "the node pools, which group nodes for quota and access"},
};

static const struct shk_operation *find_row(const struct shk_operation *rows, size_t n,
					    const struct shk_route *route)
{
	for (size_t i = 0; i < n; i++) {
		if (rows[i].handler == route->handle &&
		    (!rows[i].pattern || shk_str_equals(rows[i].pattern, route->pattern)))
			return &rows[i];
	}
	return NULL;
}

static const struct shk_operation *complete_row(const struct shk_operation *row,
						const struct kind *kind, struct shk_arena *arena)
{
	struct shk_operation *operation = SHK_NEW(arena, struct shk_operation);
	bool is_list = row->handler == shk_handle_objects;

	*operation = *row;
	operation->tag = kind->tag;
	operation->schema = kind->name;
	operation->id =
	    shk_arena_printf(arena, "%s%s", row->id, is_list ? kind->plural : kind->name);
	operation->summary =
	    shk_arena_printf(arena, "%s %s", row->summary, is_list ? kind->all : kind->one);
	return operation;
}

const struct shk_operation *shk_operation_find(const struct shk_route *route,
					       struct shk_arena *arena)
{
	const struct shk_operation *shared = find_row(
	    document_operations, sizeof document_operations / sizeof document_operations[0], route);

	for (size_t i = 0; shared && i < sizeof kinds / sizeof kinds[0]; i++) {
		if (shk_str_equals(kinds[i].name, route->schema))
			return complete_row(shared, &kinds[i], arena);
	}
	return find_row(operations, sizeof operations / sizeof operations[0], route);
}
