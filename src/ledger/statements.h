/* statements.h - every statement that runs after opening, prepared once.
 *
 * Lists of columns come in the order that the C code reads; the keys of a state table stand
 * first in its GET and SCAN.
 *
 * Both databases run this text; pg_dialect.c lists the differences. A statement without a table
 * always runs in SQLite, and may use its JSON functions. */
#ifndef SHIKIRI_LEDGER_STATEMENTS_H
#define SHIKIRI_LEDGER_STATEMENTS_H

#include "shikiri/core/document_kinds.h"

#define SHK_COLUMNS_JOURNAL "seq, cluster_id, epoch, ts, kind, object, body, state_hash, prev, hash"
#define SHK_COLUMNS_ALLOC                                                                          \
	"pod_uid, namespace, name, tenant, domain, node, model, profile, resources, devices, "     \
	"gpu_equivalents, compute_slices, memory_gib, cost_per_hour, priority, state, "            \
	"quota_class, isolation, annotation, seq, since_s, counted_s, grace_s, told_seq, "         \
	"node_pool, subtenant, is_deferred, workload, created_s, end_reason, closed_s"
#define SHK_COLUMNS_TOTAL                                                                          \
	"id, day, tenant, namespace, model, profile, class, gpu_equivalents, "                     \
	"gpu_equivalents_rest, compute_slices, compute_slices_rest, memory_gib, "                  \
	"memory_gib_rest, cost_per_hour, cost_per_hour_rest, unpriced, unpriced_rest"
#define SHK_COLUMNS_PARTS "gpu_equivalents, compute_slices, memory_gib, cost_per_hour"
#define SHK_COLUMNS_POD   "pod, workload, node, created_s, bound_s, end_reason"
/* The same from a journal row. */
#define SHK_JOURNAL_POD                                                                            \
	"?2 ->> 'pod', ?2 ->> 'workload', ?2 ->> '$.end.node', ?2 ->> '$.end.created',"            \
	" ?2 ->> '$.end.bound', ?2 ->> '$.end.reason'"
#define SHK_SELECT_ENDED                                                                           \
	"SELECT to_s, seq, tenant, namespace, class, gpu_equivalents, " SHK_COLUMNS_POD            \
	" FROM uses LEFT JOIN accounts ON id = account WHERE end_reason IS NOT NULL"
#define SHK_COLUMNS_AUDIT                                                                          \
	"seq, ts, actor, source, verb, object, before, after, request_id, reason, groups, how, "   \
	"tenant"
/* Of the columns that may hold whole documents. */
#define SHK_SIZE_AUDIT "coalesce(length(before), 0) + coalesce(length(after), 0)"
/* Audit rows of release 63e0735 have no tenant column; the changed document names it. */
#define SHK_AUDIT_TENANT                                                                           \
	"CASE WHEN ?1 GLOB 'Tenant/*' THEN substr(?1, 8)"                                          \
	" WHEN ?1 GLOB 'Grant/*' AND json_valid(?2) THEN ?2 ->> '$.spec.tenant' END"
/* The class of an account ends with its node pool, if it has one: "borrowed@lab". */
#define SHK_CLASS_SUFFIX                                                                           \
	" || coalesce('@' || (?2 ->> 'nodePool'), '')"                                             \
	" || coalesce('/' || (?2 ->> 'subtenant'), '')"
#define SHK_MAX_SUM          "4611686018427387904" /* 2^62 */
#define SHK_COLUMNS_DOCUMENT "name, uid, resource_version, created_s, body"
#define SHK_COLUMNS_HEALTH   "node, boot_id, evidence, acknowledged, cordoned"
#define SHK_KEYS_ACTIVITY    "day, kind, tenant, namespace, model, profile, subject"
#define SHK_COLUMNS_ACTIVITY                                                                       \
	SHK_KEYS_ACTIVITY ", from_s, to_s, gpu_us, active_us, cost_us, peak_mib"
#define SHK_COLUMNS_QUOTA "tenant, unit, has_guaranteed, guaranteed, ceiling, unlimited, lendable"

/* A document table: four statements, for the macro X that is in scope. */
#define SHK_SQL_DOCUMENT(ID, kind, table, ...)                                                     \
	X(ID##_GET, "SELECT " SHK_COLUMNS_DOCUMENT " FROM " table " WHERE name = ?1")              \
	X(ID##_SCAN,                                                                               \
	  "SELECT " SHK_COLUMNS_DOCUMENT " FROM " table " WHERE name > ?1 ORDER BY name LIMIT ?2") \
	X(ID##_PUT, "INSERT INTO " table "(" SHK_COLUMNS_DOCUMENT ") VALUES (?1, ?2, ?3, ?4, ?5)"  \
		    " ON CONFLICT (name) DO UPDATE SET resource_version = ?3, body = ?5")          \
	X(ID##_DELETE, "DELETE FROM " table " WHERE name = ?1")

#define SHK_SQL_STATEMENTS(X)                                                                      \
	X(META, "SELECT cluster_id, schema, began_s, seen_s FROM meta WHERE id = 1")               \
	X(META_MAKE, "INSERT INTO meta(id, cluster_id, schema, began_s) VALUES (1, ?1, ?2, ?3)")   \
	X(META_SCHEMA, "UPDATE meta SET schema = ?1 WHERE id = 1")                                 \
	X(PODS_SINCE_GET, "SELECT pods_since_s FROM meta WHERE id = 1")                            \
	X(PODS_SINCE_PUT, "UPDATE meta SET pods_since_s = ?1 WHERE id = 1")                        \
	X(SEEN_PUT, "UPDATE meta SET seen_s = ?1 WHERE id = 1")                                    \
	X(GAP_ADD, "INSERT INTO gaps(from_s, to_s) VALUES (?1, ?2) ON CONFLICT DO NOTHING")        \
	X(GAP_SCAN, "SELECT from_s, to_s FROM gaps WHERE to_s > ?1 AND from_s < ?2 ORDER BY to_s") \
	X(JOURNAL_ADD, "INSERT INTO journal(" SHK_COLUMNS_JOURNAL                                  \
		       ") VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)")                       \
	X(JOURNAL_LAST, "SELECT " SHK_COLUMNS_JOURNAL " FROM journal ORDER BY seq DESC LIMIT 1")   \
	X(JOURNAL_GET, "SELECT " SHK_COLUMNS_JOURNAL " FROM journal WHERE seq = ?1")               \
	X(JOURNAL_FROM,                                                                            \
	  "SELECT " SHK_COLUMNS_JOURNAL " FROM journal WHERE seq >= ?1 ORDER BY seq LIMIT ?2")     \
	X(JOURNAL_FROM_SIZES,                                                                      \
	  "SELECT length(body) + coalesce(CASE WHEN kind = 'audit' THEN"                           \
	  " (SELECT " SHK_SIZE_AUDIT " FROM audit WHERE audit.seq = journal.seq) END, 0)"          \
	  " FROM journal WHERE seq >= ?1 ORDER BY seq LIMIT ?2")                                   \
	X(JOURNAL_CHECKPOINT, "SELECT max(seq) FROM journal WHERE kind = 'checkpoint'")            \
	X(JOURNAL_FIRST, "SELECT seq, ts FROM journal ORDER BY seq LIMIT 1")                       \
	X(CHECKPOINT_BEFORE, "SELECT seq, ts FROM journal WHERE kind = 'checkpoint' AND ts < ?1"   \
			     " ORDER BY seq DESC LIMIT 1")                                         \
	X(CHECKPOINT_TIMES,                                                                        \
	  "SELECT MAX(ts, 0) FROM journal WHERE kind = 'checkpoint' ORDER BY seq DESC")            \
	X(JOURNAL_DROP, "DELETE FROM journal WHERE seq <= ?1")                                     \
	X(FOLD_END, "SELECT seq FROM (SELECT seq, ts FROM journal WHERE kind = 'checkpoint'"       \
		    " AND seq > ?1 ORDER BY seq LIMIT 32) AS c"                                    \
		    " WHERE ts < ?2 ORDER BY seq LIMIT 1")                                         \
	X(FOLDED_GET, "SELECT what, seq, hash, kept FROM folded WHERE what = ?1")                  \
	X(FOLDED_SCAN, "SELECT what, seq, hash, kept FROM folded"                                  \
		       " WHERE what > ?1 ORDER BY what LIMIT ?2")                                  \
	X(FOLDED_PUT, "INSERT INTO folded(what, seq, hash, kept) VALUES (?1, ?2, ?3, ?4)"          \
		      " ON CONFLICT (what) DO UPDATE SET seq = ?2, hash = ?3, kept = ?4")          \
	X(RECEIPT_GET, "SELECT coalesce(?2 ->> 'to', ?1),"                                         \
		       " coalesce(?2 ->> 'from', ?2 ->> 'counted'),"                               \
		       " ?2 ->> 'tenant', ?2 ->> 'namespace',"                                     \
		       " ?2 ->> 'model', ?2 ->> 'profile',"                                        \
		       " coalesce(?2 ->> 'was', ?2 ->> 'class')" SHK_CLASS_SUFFIX ","              \
		       " ?2 ->> '$.parts[0]', ?2 ->> '$.parts[1]', ?2 ->> '$.parts[2]',"           \
		       " ?2 ->> '$.parts[3]', " SHK_JOURNAL_POD " WHERE CASE WHEN json_valid(?2)"  \
		       " THEN ?2 ->> 'cause' <> 'voided'"                                          \
		       " AND ?2 ->> 'tenant' IS NOT NULL END")                                     \
	X(WAIT_GET,                                                                                \
	  "SELECT ?1, ?1 - 1, ?2 ->> 'tenant', ?2 ->> 'namespace', ?2 ->> 'model',"                \
	  " ?2 ->> 'profile', (?2 ->> 'class')" SHK_CLASS_SUFFIX                                   \
	  " || ' ' || coalesce(?2 ->> 'heldBy', ''), (?2 ->> 'waited') * 5354228880,"              \
	  " (?2 ->> 'pending') * 5354228880, NULL, NULL, " SHK_JOURNAL_POD                         \
	  " WHERE CASE WHEN json_valid(?2) THEN ?2 ->> 'waited' > 0 OR ?2 ->> 'pending' > 0 END")  \
	X(TOTAL_GET, "SELECT " SHK_COLUMNS_TOTAL " FROM totals WHERE day = ?1 AND tenant = ?2"     \
		     " AND namespace = ?3 AND model = ?4 AND profile = ?5 AND class = ?6")         \
	X(TOTAL_ADD, "INSERT INTO totals(" SHK_COLUMNS_TOTAL ")"                                   \
		     " VALUES (coalesce(?1, NULL /* next id in totals */), ?2, ?3, ?4, ?5, ?6,"    \
		     " ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17)")                       \
	X(TOTAL_DAY, "SELECT day FROM totals WHERE day >= ?1 ORDER BY day LIMIT 1")                \
	X(TOTAL_DROP, "DELETE FROM totals WHERE id = ?1")                                          \
	X(TOTAL_SCAN,                                                                              \
	  "SELECT " SHK_COLUMNS_TOTAL " FROM totals WHERE id > ?1 ORDER BY id LIMIT ?2")           \
	X(ACCOUNT_ADD, "INSERT INTO accounts(id, tenant, namespace, model, profile, class)"        \
		       " VALUES (NULL /* next id in accounts */, ?1, ?2, ?3, ?4, ?5)"              \
		       " ON CONFLICT DO NOTHING")                                                  \
	X(ACCOUNT_SCAN, "SELECT id, tenant, namespace, model, profile, class FROM accounts"        \
			" WHERE id > ?1 ORDER BY id LIMIT ?2")                                     \
	X(USE_ADD, "INSERT INTO uses(to_s, seq, from_s, account, " SHK_COLUMNS_PARTS               \
		   ", " SHK_COLUMNS_POD ") SELECT ?6, ?7, ?8, id, ?9, ?10, ?11, ?12,"              \
		   " ?13, ?14, ?15, ?16, ?17, ?18 FROM accounts WHERE tenant = ?1"                 \
		   " AND namespace = ?2 AND model = ?3 AND profile = ?4 AND class = ?5")           \
	X(USE_GET,                                                                                 \
	  "SELECT to_s, from_s, tenant, namespace, model, profile, class, " SHK_COLUMNS_PARTS      \
	  ", " SHK_COLUMNS_POD " FROM uses LEFT JOIN accounts ON id = account"                     \
	  " WHERE to_s = ?1 AND seq = ?2")                                                         \
	X(USE_SCAN, "SELECT to_s, seq, from_s, account, " SHK_COLUMNS_PARTS " FROM uses"           \
		    " WHERE (to_s, seq) > (?1, ?2) ORDER BY to_s, seq LIMIT ?3")                   \
	X(USE_ITEMS, "SELECT to_s, seq, from_s, account, " SHK_COLUMNS_PARTS ", pod, workload"     \
		     " FROM uses WHERE (to_s, seq) > (?1, ?2) ORDER BY to_s, seq LIMIT ?3")        \
	X(ENDED_GET, SHK_SELECT_ENDED " AND pod = ?1 ORDER BY to_s DESC, seq DESC LIMIT 1")        \
	/* An adopted pod has its creation in bound_s. */                                          \
	X(ENDED_KNOWN, "SELECT to_s FROM uses WHERE end_reason IS NOT NULL AND pod = ?1"           \
		       " AND coalesce(nullif(created_s, 0), bound_s) = ?2 LIMIT 1")                \
	X(ENDED_SCAN, SHK_SELECT_ENDED " AND (to_s, seq) > (?1, ?2) ORDER BY to_s, seq LIMIT ?3")  \
	X(USE_DROP, "DELETE FROM uses WHERE to_s = ?1 AND seq = ?2")                               \
	X(TOTAL_USES,                                                                              \
	  "SELECT totals.id, day, accounts.id, gpu_equivalents, gpu_equivalents_rest, "            \
	  "compute_slices, compute_slices_rest, memory_gib, memory_gib_rest, "                     \
	  "cost_per_hour, cost_per_hour_rest, unpriced, unpriced_rest FROM totals"                 \
	  " JOIN accounts USING (tenant, namespace, model, profile, class)"                        \
	  " WHERE totals.id > ?1 ORDER BY totals.id LIMIT ?2")                                     \
	X(ALLOC_GET, "SELECT " SHK_COLUMNS_ALLOC " FROM allocations WHERE pod_uid = ?1")           \
	X(ALLOC_SCAN, "SELECT " SHK_COLUMNS_ALLOC                                                  \
		      " FROM allocations WHERE pod_uid > ?1 ORDER BY pod_uid LIMIT ?2")            \
	X(ALLOC_ADD, "INSERT INTO allocations(" SHK_COLUMNS_ALLOC ") VALUES (?1, ?2, ?3, ?4, ?5, " \
		     "?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, "     \
		     "?21, ?22, ?23, ?24, ?25, ?26, ?27, ?28, ?29, ?30, ?31)")                     \
	X(ALLOC_MOVE, "UPDATE allocations SET state = ?2 WHERE pod_uid = ?1")                      \
	X(ALLOC_CLASS, "UPDATE allocations SET quota_class = ?2, counted_s = ?3, told_seq = ?4,"   \
		       " is_deferred = NULL WHERE pod_uid = ?1")                                   \
	X(ALLOC_END, "DELETE FROM allocations WHERE pod_uid = ?1")                                 \
	X(ALLOC_COUNT, "SELECT count(*) FROM allocations")                                         \
	SHK_DOCUMENT_KINDS(SHK_SQL_DOCUMENT)                                                       \
	X(NAMESPACE_GET, "SELECT namespace, tenant FROM namespaces WHERE namespace = ?1")          \
	X(NAMESPACE_SCAN, "SELECT namespace, tenant FROM namespaces"                               \
			  " WHERE namespace > ?1 ORDER BY namespace LIMIT ?2")                     \
	X(NAMESPACE_OF, "SELECT namespace, tenant FROM namespaces WHERE tenant = ?1")              \
	X(NAMESPACE_ADD, "INSERT INTO namespaces(namespace, tenant) VALUES (?1, ?2)")              \
	X(NAMESPACE_DROP, "DELETE FROM namespaces WHERE tenant = ?1")                              \
	X(QUOTA_GET, "SELECT " SHK_COLUMNS_QUOTA " FROM quotas WHERE tenant = ?1 AND unit = ?2")   \
	X(QUOTA_SCAN, "SELECT " SHK_COLUMNS_QUOTA " FROM quotas"                                   \
		      " WHERE (tenant, unit) > (?1, ?2) ORDER BY tenant, unit LIMIT ?3")           \
	X(QUOTA_OF, "SELECT " SHK_COLUMNS_QUOTA " FROM quotas WHERE tenant = ?1")                  \
	X(QUOTA_ADD, "INSERT INTO quotas(" SHK_COLUMNS_QUOTA ")"                                   \
		     " VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")                                       \
	X(QUOTA_DROP, "DELETE FROM quotas WHERE tenant = ?1")                                      \
	X(APPLIED_GET, "SELECT file, kind, name, hash FROM applied"                                \
		       " WHERE file = ?1 AND kind = ?2 AND name = ?3")                             \
	X(APPLIED_SCAN, "SELECT file, kind, name, hash FROM applied"                               \
			" WHERE (file, kind, name) > (?1, ?2, ?3)"                                 \
			" ORDER BY file, kind, name LIMIT ?4")                                     \
	X(APPLIED_PUT, "INSERT INTO applied(file, kind, name, hash) VALUES (?1, ?2, ?3, ?4)"       \
		       " ON CONFLICT (file, kind, name) DO UPDATE SET hash = ?4")                  \
	X(CORDON_GET, "SELECT node FROM cordons WHERE node = ?1")                                  \
	X(CORDON_SCAN, "SELECT node FROM cordons WHERE node > ?1 ORDER BY node LIMIT ?2")          \
	X(CORDON_ADD, "INSERT INTO cordons(node) VALUES (?1)")                                     \
	X(CORDON_DROP, "DELETE FROM cordons WHERE node = ?1")                                      \
	X(HEALTH_GET, "SELECT " SHK_COLUMNS_HEALTH " FROM gpu_health WHERE node = ?1")             \
	X(HEALTH_SCAN, "SELECT " SHK_COLUMNS_HEALTH " FROM gpu_health"                             \
		       " WHERE node > ?1 ORDER BY node LIMIT ?2")                                  \
	X(HEALTH_ADD,                                                                              \
	  "INSERT INTO gpu_health(" SHK_COLUMNS_HEALTH ") VALUES (?1, ?2, ?3, ?4, ?5)")            \
	X(HEALTH_DROP, "DELETE FROM gpu_health WHERE node = ?1")                                   \
	X(REPARTITION_GET, "SELECT node, running, body FROM repartitions WHERE node = ?1")         \
	X(REPARTITION_SCAN,                                                                        \
	  "SELECT node, running, body FROM repartitions WHERE node > ?1 ORDER BY node LIMIT ?2")   \
	X(REPARTITION_PUT, "INSERT INTO repartitions(node, running, body) VALUES (?1, ?2, ?3)"     \
			   " ON CONFLICT (node) DO UPDATE SET running = ?2, body = ?3")            \
	X(REPARTITION_DELETE, "DELETE FROM repartitions WHERE node = ?1")                          \
	X(OWNER_GET, "SELECT document, crd_uid, reused_reason FROM owners WHERE document = ?1")    \
	X(OWNER_SCAN, "SELECT document, crd_uid, reused_reason FROM owners"                        \
		      " WHERE document > ?1 ORDER BY document LIMIT ?2")                           \
	X(OWNER_PUT, "INSERT INTO owners(document, crd_uid, reused_reason) VALUES (?1, ?2, ?3)"    \
		     " ON CONFLICT (document) DO UPDATE SET crd_uid = ?2, reused_reason = ?3")     \
	X(OWNER_DELETE, "DELETE FROM owners WHERE document = ?1")                                  \
	X(EDIT_ADD,                                                                                \
	  "INSERT INTO edit_bytes(hour, tenant, actor, bytes) VALUES (?1, ?2, ?3, ?4)"             \
	  " ON CONFLICT (hour, tenant, actor) DO UPDATE SET bytes = edit_bytes.bytes + ?4")        \
	X(EDIT_SCAN, "SELECT hour, bytes FROM edit_bytes WHERE hour BETWEEN ?1 AND ?2"             \
		     " AND (tenant = ?3 OR actor = ?4) ORDER BY hour DESC")                        \
	X(EDIT_EXPIRE, "DELETE FROM edit_bytes WHERE hour < ?1 OR hour > ?2")                      \
	X(ACTIVITY_ADD,                                                                            \
	  "INSERT INTO gpu_activity(id, " SHK_COLUMNS_ACTIVITY ")"                                 \
	  " VALUES (NULL /* next id in gpu_activity */, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, " \
	  "?11, ?12, ?13)"                                                                         \
	  " ON CONFLICT (" SHK_KEYS_ACTIVITY ") DO UPDATE SET"                                     \
	  " from_s = MIN(gpu_activity.from_s, ?8), to_s = MAX(gpu_activity.to_s, ?9),"             \
	  " gpu_us = MIN(gpu_activity.gpu_us, " SHK_MAX_SUM " - ?10) + ?10,"                       \
	  " active_us = MIN(gpu_activity.active_us, " SHK_MAX_SUM " - ?11) + ?11,"                 \
	  " cost_us = MIN(gpu_activity.cost_us, " SHK_MAX_SUM " - ?12) + ?12,"                     \
	  " peak_mib = MAX(gpu_activity.peak_mib, ?13)")                                           \
	X(ACTIVITY_DAY, "SELECT day FROM gpu_activity WHERE day >= ?1 ORDER BY day LIMIT 1")       \
	X(ACTIVITY_SCAN,                                                                           \
	  "SELECT " SHK_COLUMNS_ACTIVITY " FROM gpu_activity WHERE day = ?1"                       \
	  " AND (kind, tenant, namespace, model, profile, subject) > (?2, ?3, ?4, ?5, ?6, ?7)"     \
	  " AND kind <= ?8 ORDER BY " SHK_KEYS_ACTIVITY " LIMIT ?9")                               \
	/* Without the first condition, PostgreSQL joins the whole table. */                       \
	X(ACTIVITY_EXPIRE,                                                                         \
	  "DELETE FROM gpu_activity WHERE day = (SELECT min(day) FROM gpu_activity)"               \
	  " AND id IN (SELECT id FROM gpu_activity"                                                \
	  " WHERE day < (SELECT ts / 86400 FROM journal ORDER BY seq LIMIT 1)"                     \
	  " ORDER BY day LIMIT ?1)")                                                               \
	X(AUDIT_ADD, "INSERT INTO audit(" SHK_COLUMNS_AUDIT                                        \
		     ") VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13)")          \
	X(AUDIT_GET, "SELECT " SHK_COLUMNS_AUDIT " FROM audit WHERE seq = ?1")                     \
	X(AUDIT_BEFORE, "SELECT " SHK_COLUMNS_AUDIT " FROM audit"                                  \
			" WHERE seq < ?1 ORDER BY seq DESC LIMIT ?2")                              \
	X(AUDIT_BEFORE_SIZES, "SELECT " SHK_SIZE_AUDIT " FROM audit"                               \
			      " WHERE seq < ?1 ORDER BY seq DESC LIMIT ?2")                        \
	X(AUDIT_HEADS, "SELECT seq, ts, verb, object FROM audit"                                   \
		       " WHERE seq < ?1 ORDER BY seq DESC LIMIT ?2")                               \
	X(AUDIT_OLD_DOCUMENT, "SELECT before FROM audit WHERE seq = ?1")                           \
	X(AUDIT_SCAN_SIZES, "SELECT " SHK_SIZE_AUDIT " FROM audit"                                 \
			    " WHERE seq > ?1 AND seq <= ?2 ORDER BY seq LIMIT ?3")                 \
	X(AUDIT_SCAN, "SELECT " SHK_COLUMNS_AUDIT " FROM audit"                                    \
		      " WHERE seq > ?1 AND seq <= ?2 ORDER BY seq LIMIT ?3")                       \
	X(AUDIT_KEYS, "SELECT seq FROM audit WHERE seq > ?1 ORDER BY seq LIMIT ?2")                \
	X(AUDIT_TENANT, "SELECT " SHK_AUDIT_TENANT)                                                \
	X(AUDIT_KNOWN, "SELECT ts FROM audit WHERE (verb = ?1 AND object = ?2 AND reason = ?3)"    \
		       " OR ts < ?4 ORDER BY seq DESC LIMIT 1")                                    \
	X(AUDIT_REASON, "SELECT reason FROM audit WHERE verb = ?1 AND object = ?2"                 \
			" ORDER BY seq DESC LIMIT 1")                                              \
	X(POLICY_ADD, "INSERT INTO policy_revisions(seq, hash, body) VALUES (?1, ?2, ?3)")         \
	X(POLICY_LAST, "SELECT seq, hash, body FROM policy_revisions ORDER BY seq DESC LIMIT 1")   \
	X(POLICY_AT, "SELECT seq, body FROM policy_revisions"                                      \
		     " WHERE seq <= ?1 ORDER BY seq DESC LIMIT 1")                                 \
	X(POLICY_GET, "SELECT seq, hash, body FROM policy_revisions WHERE seq = ?1")               \
	X(POLICY_SCAN, "SELECT seq, hash, body FROM policy_revisions"                              \
		       " WHERE seq > ?1 AND seq <= ?2 ORDER BY seq LIMIT ?3")                      \
	X(POLICY_KEYS, "SELECT seq FROM policy_revisions WHERE seq > ?1 ORDER BY seq LIMIT ?2")

enum shk_sql {
#define X(id, sql) SHK_SQL_##id,
	SHK_SQL_STATEMENTS(X)
#undef X
	    SHK_SQL_COUNT
};

#endif
