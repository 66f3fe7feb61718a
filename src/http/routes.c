#include "router.h"

#include "handlers.h"
#include "shikiri/core/document_kinds.h"

#define API SHK_API

#define KIB ((size_t)1024)
#define MIB (KIB * 1024)

#define VERB(path_, handler_)                                                                      \
	{.listener = SHK_LISTENER_EXTENDER,                                                        \
	 .method = "POST",                                                                         \
	 .pattern = (path_),                                                                       \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_SCHEDULER,                                                               \
	 .query = "*",                                                                             \
	 .body = SHK_BODY_VERB}
#define PROBE(path_, handler_, query_, auth_)                                                      \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = (path_),                                                                       \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .query = (query_),                                                                        \
	 .is_quiet = true}
#define PAGE(path_, handler_)                                                                      \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = (path_),                                                                       \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_VISITOR}
#define SIGN(method_, path_, handler_, auth_)                                                      \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = (method_),                                                                      \
	 .pattern = (path_),                                                                       \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .max_body = KIB}
#define READ_AS(auth_, path_, handler_, query_, cluster_)                                          \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .query = (query_),                                                                        \
	 .needs_cluster = (cluster_)}
/* Of everything; and where the handler asks of what the caller may know. */
#define READ(path_, handler_, query_, cluster_) READ_AS(READER, path_, handler_, query_, cluster_)
#define OWN(path_, handler_, query_, cluster_)  READ_AS(KNOWN, path_, handler_, query_, cluster_)
/* Goes on until the caller has to show again who he is. */
#define STREAM(path_, handler_, query_)                                                            \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_KNOWN,                                                                   \
	 .query = (query_),                                                                        \
	 .is_quiet = true}
#define WRITE(method_, path_, handler_, query_, body_, max_, cluster_)                             \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = (method_),                                                                      \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_ADMIN,                                                                   \
	 .query = (query_),                                                                        \
	 .body = (body_),                                                                          \
	 .max_body = (max_),                                                                       \
	 .needs_cluster = (cluster_)}
/* Changes nothing, and tells each caller of his own. */
#define ASK(path_, handler_, query_, max_)                                                         \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "POST",                                                                         \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_KNOWN,                                                                   \
	 .query = (query_),                                                                        \
	 .body = SHK_BODY_DOCUMENT,                                                                \
	 .max_body = (max_)}
#define EMULATE(method_, path_, handler_, body_)                                                   \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = (method_),                                                                      \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_ADMIN,                                                                   \
	 .body = (body_),                                                                          \
	 .max_body = 4 * MIB,                                                                      \
	 .snapshot_only = true}

/* A list of documents, or of what is shown of them. */
#define LIST(path_, schema_, cluster_, auth_)                                                      \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = API path_,                                                                     \
	 .handle = shk_handle_objects,                                                             \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .query = "limit|continue|labelSelector",                                                  \
	 .needs_cluster = (cluster_),                                                              \
	 .schema = (schema_)}
#define SHOW(path_, schema_, cluster_, auth_)                                                      \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = "GET",                                                                          \
	 .pattern = API path_,                                                                     \
	 .handle = shk_handle_object,                                                              \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .needs_cluster = (cluster_),                                                              \
	 .schema = (schema_)}
#define EDIT(method_, path_, handler_, body_, schema_, auth_, query_)                              \
	{.listener = SHK_LISTENER_ADMIN,                                                           \
	 .method = (method_),                                                                      \
	 .pattern = API path_,                                                                     \
	 .handle = (handler_),                                                                     \
	 .auth = SHK_AUTH_##auth_,                                                                 \
	 .query = (query_),                                                                        \
	 .body = (body_),                                                                          \
	 .max_body = MIB,                                                                          \
	 .schema = (schema_)}
#define OF_EDIT "dryRun|reason"
/* Grants add up, so the ETag of one does not show whether a concurrent write matters. */
#define OF_PUT(kind_) ((kind_) == SHK_DOCUMENT_GRANT ? OF_EDIT "|unchangedSince" : OF_EDIT)
/* What can be done to documents of any kind. */
#define DOCUMENTS(list_, name_, schema_, cluster_, auth_, edit_, kind_)                            \
	LIST(list_, schema_, cluster_, auth_),                                                     \
	    EDIT("POST", list_, shk_handle_object_create, SHK_BODY_DOCUMENT, schema_, ADMIN,       \
		 OF_PUT(kind_)),                                                                   \
	    SHOW(list_ "/{" name_ "}", schema_, cluster_, auth_),                                  \
	    EDIT("PUT", list_ "/{" name_ "}", shk_handle_object_replace, SHK_BODY_DOCUMENT,        \
		 schema_, edit_, OF_PUT(kind_)),                                                   \
	    EDIT("PATCH", list_ "/{" name_ "}", shk_handle_object_patch, SHK_BODY_PATCH, schema_,  \
		 edit_, OF_EDIT),                                                                  \
	    EDIT("DELETE", list_ "/{" name_ "}", shk_handle_object_delete, SHK_BODY_NONE, schema_, \
		 ADMIN, OF_EDIT)

/* Whether an answer can be given from the ledger alone. */
#define LEDGER  false
#define CLUSTER true

/* Of patterns that match the same path, the first one counts: actions stand before objects. */
const struct shk_route shk_routes[] = {
    VERB("/scheduler/v1/filter", shk_handle_filter),
    VERB("/scheduler/v1/prioritize", shk_handle_prioritize),
    VERB("/scheduler/v1/preempt", shk_handle_preempt),
    VERB("/scheduler/v1/bind", shk_handle_bind),

    PROBE("/livez", shk_handle_livez, NULL, OPEN),
    PROBE("/readyz", shk_handle_readyz, "verbose", OPEN),
    PROBE("/metrics", shk_handle_metrics, NULL, READER),
    PROBE("/version", shk_handle_version, NULL, OPEN),
    PROBE("/openapi.json", shk_handle_openapi, NULL, OPEN),

    PAGE("/ui", shk_handle_page_away),
    PAGE("/ui/", shk_handle_page_file),
    SIGN("POST", "/ui/session", shk_handle_sign_in, KNOWN),
    SIGN("DELETE", "/ui/session", shk_handle_sign_out, VISITOR),
    SIGN("POST", "/ui/links", shk_handle_sign_in_link, KNOWN),
    SIGN("PUT", "/ui/links/{id}", shk_handle_link_renewal, KNOWN),
    PAGE("/ui/{file}", shk_handle_page_file),

#define X(symbol, kind, table, schema, type, member, list, singular, plural, parameter, resource,  \
	  is_named, source, reader, editor, ...)                                                   \
	DOCUMENTS("/" plural, parameter, kind, source, reader, editor, SHK_DOCUMENT_##symbol),
    SHK_DOCUMENT_KINDS(X)
#undef X

	LIST("/quotas", "Quota", CLUSTER, KNOWN),
    SHOW("/tenants/{tenant}/quota", "Quota", CLUSTER, KNOWN),
    EDIT("PUT", "/tenants/{tenant}/quota", shk_handle_object_replace, SHK_BODY_DOCUMENT, "Quota",
	 TUNER, OF_EDIT),
    EDIT("PATCH", "/tenants/{tenant}/quota", shk_handle_object_patch, SHK_BODY_PATCH, "Quota",
	 TUNER, OF_EDIT),

    OWN("/subtenants", shk_handle_subtenants, "tenant|limit|continue", CLUSTER),
    OWN("/whoami", shk_handle_whoami, NULL, LEDGER),
    OWN("/namespaces/{namespace}/tenant", shk_handle_namespace_tenant, NULL, CLUSTER),
    READ("/priority-classes", shk_handle_priority_classes, NULL, CLUSTER),
    READ("/doors", shk_handle_doors, NULL, CLUSTER),
    READ("/warnings", shk_handle_warnings, NULL, false),

    WRITE("POST", "/nodes/{node}:cordon-gpu", shk_handle_node_cordon, "reason", SHK_BODY_NONE,
	  64 * KIB, LEDGER),
    WRITE("POST", "/nodes/{node}:uncordon-gpu", shk_handle_node_uncordon, "reason", SHK_BODY_NONE,
	  64 * KIB, LEDGER),
    OWN("/nodes", shk_handle_nodes, "after|limit|continue|labelSelector", CLUSTER),
    OWN("/nodes/{node}", shk_handle_node, NULL, CLUSTER),

    OWN("/unread-objects", shk_handle_unread_objects, "limit|continue", CLUSTER),

    STREAM("/events", shk_handle_events, "after"),

    OWN("/reclaims", shk_handle_reclaims, NULL, CLUSTER),
    OWN("/repartitions", shk_handle_repartitions, NULL, CLUSTER),

    OWN("/waiting", shk_handle_waiting, "tenant|namespace|limit|continue", CLUSTER),
    OWN("/workloads", shk_handle_workloads, "tenant|namespace|state|pending|limit|continue",
	CLUSTER),
    OWN("/evictions", shk_handle_evictions, "tenant|namespace|limit|continue", CLUSTER),
    /* That the cluster can't be read is an answer here. */
    OWN("/pods/{namespace}/{name}/explanation", shk_handle_explanation, NULL, LEDGER),

    OWN("/decisions", shk_handle_decisions, "pod|tenant|namespace|code|limit|continue", LEDGER),
    ASK("/decisions/{decision}:replay", shk_handle_decision_replay, NULL, MIB),
    OWN("/decisions/{decision}", shk_handle_decision, NULL, LEDGER),

    OWN("/allocations", shk_handle_allocations,
	"after|tenant|namespace|node|state|stuck|limit|continue", CLUSTER),
    WRITE("POST", "/allocations/{uid}:release", shk_handle_allocation_release, "reason|dryRun",
	  SHK_BODY_NONE, 64 * KIB, CLUSTER),
    WRITE("POST", "/allocations/{uid}:evict", shk_handle_allocation_evict, "reason|dryRun",
	  SHK_BODY_NONE, 64 * KIB, CLUSTER),
    OWN("/allocations/{uid}", shk_handle_allocation, NULL, CLUSTER),

    WRITE("POST", "/apply", shk_handle_apply, "prune|dryRun|reason|unchangedSince",
	  SHK_BODY_DOCUMENT, MIB, LEDGER),
    READ("/export", shk_handle_export, NULL, LEDGER),
    ASK("/dry-runs", shk_handle_dry_runs, "namespace", 4 * MIB),
    ASK("/policy:validate", shk_handle_policy_validate, NULL, MIB),
    READ("/policy", shk_handle_policy, NULL, LEDGER),
    WRITE("PUT", "/policy", shk_handle_policy_replace, "dryRun|reason", SHK_BODY_DOCUMENT, MIB,
	  LEDGER),

    OWN("/audit", shk_handle_audit, "tenant|user|since|limit|continue", LEDGER),
    OWN("/usage", shk_handle_usage, "from|to|by|tenant|namespace", CLUSTER),
    OWN("/waste", shk_handle_waste, "from|to|namespace", CLUSTER),
    OWN("/utilization", shk_handle_utilization, "tenant|namespace|node|limit|continue", CLUSTER),

    READ("/ledger/verify", shk_handle_ledger_verify, "recent", LEDGER),
    WRITE("POST", "/ledger:backup", shk_handle_ledger_backup, NULL, SHK_BODY_JSON, 64 * KIB,
	  LEDGER),
    WRITE("POST", "/ledger:download", shk_handle_ledger_download, NULL, SHK_BODY_NONE, KIB, LEDGER),

    EMULATE("POST", "/emulate/pods", shk_handle_emulate_pod, SHK_BODY_JSON),
    EMULATE("DELETE", "/emulate/pods/{namespace}/{name}", shk_handle_emulate_pod_gone,
	    SHK_BODY_NONE),
    EMULATE("PUT", "/emulate/nodes/{node}", shk_handle_emulate_node, SHK_BODY_JSON),
};

const size_t shk_n_routes = sizeof shk_routes / sizeof shk_routes[0];
