/* handlers.h - what the route table points to, by the file that it stands in. */
#ifndef SHIKIRI_SRC_HTTP_HANDLERS_H
#define SHIKIRI_SRC_HTTP_HANDLERS_H

#include "exchange.h"

/* extender_api.c */
void shk_handle_filter(struct shk_exchange *x);
void shk_handle_prioritize(struct shk_exchange *x);
void shk_handle_preempt(struct shk_exchange *x);
void shk_handle_bind(struct shk_exchange *x);

/* health.c */
void shk_handle_livez(struct shk_exchange *x);
void shk_handle_readyz(struct shk_exchange *x);
void shk_handle_metrics(struct shk_exchange *x);
void shk_handle_version(struct shk_exchange *x);

/* openapi.c */
void shk_handle_openapi(struct shk_exchange *x);

/* page.c */
void shk_handle_page_away(struct shk_exchange *x);
void shk_handle_page_file(struct shk_exchange *x);

/* signing_in.c */
void shk_handle_sign_in(struct shk_exchange *x);
void shk_handle_sign_out(struct shk_exchange *x);
void shk_handle_sign_in_link(struct shk_exchange *x);
void shk_handle_link_renewal(struct shk_exchange *x);

/* admin_objects.c: of the kind that the route's schema names */
void shk_handle_objects(struct shk_exchange *x);
void shk_handle_object(struct shk_exchange *x);
void shk_handle_object_create(struct shk_exchange *x);
void shk_handle_object_replace(struct shk_exchange *x);
void shk_handle_object_patch(struct shk_exchange *x);
void shk_handle_object_delete(struct shk_exchange *x);

/* admin_whoami.c */
void shk_handle_whoami(struct shk_exchange *x);

/* admin_tenants.c */
void shk_handle_namespace_tenant(struct shk_exchange *x);
void shk_handle_subtenants(struct shk_exchange *x);
void shk_handle_priority_classes(struct shk_exchange *x);
void shk_handle_doors(struct shk_exchange *x);
void shk_handle_warnings(struct shk_exchange *x);

/* admin_nodes.c */
void shk_handle_nodes(struct shk_exchange *x);
void shk_handle_node(struct shk_exchange *x);
void shk_handle_node_cordon(struct shk_exchange *x);
void shk_handle_node_uncordon(struct shk_exchange *x);
void shk_handle_unread_objects(struct shk_exchange *x);
void shk_handle_reclaims(struct shk_exchange *x);
void shk_handle_repartitions(struct shk_exchange *x);
void shk_handle_allocations(struct shk_exchange *x);
void shk_handle_utilization(struct shk_exchange *x);
void shk_handle_allocation(struct shk_exchange *x);
void shk_handle_allocation_release(struct shk_exchange *x);
void shk_handle_allocation_evict(struct shk_exchange *x);

/* admin_pods.c */
void shk_handle_waiting(struct shk_exchange *x);
/* The caller, who may have a list of Pending pods explained. */
struct shk_reader shk_list_reader(const struct shk_exchange *x);

/* admin_workloads.c */
struct shk_ended_pod;
void shk_handle_workloads(struct shk_exchange *x);
void shk_handle_evictions(struct shk_exchange *x);
void shk_write_ended_pod(const struct shk_ended_pod *pod, struct shk_json *json);
void shk_handle_explanation(struct shk_exchange *x);

/* admin_decisions.c */
void shk_handle_decisions(struct shk_exchange *x);
void shk_handle_decision(struct shk_exchange *x);
void shk_handle_decision_replay(struct shk_exchange *x);

/* admin_documents.c */
void shk_handle_apply(struct shk_exchange *x);
void shk_handle_export(struct shk_exchange *x);
void shk_handle_dry_runs(struct shk_exchange *x);
void shk_handle_policy(struct shk_exchange *x);
void shk_handle_policy_replace(struct shk_exchange *x);
void shk_handle_policy_validate(struct shk_exchange *x);

/* admin_ledger.c */
void shk_handle_ledger_verify(struct shk_exchange *x);
void shk_handle_ledger_backup(struct shk_exchange *x);
void shk_handle_ledger_download(struct shk_exchange *x);

/* admin_events.c */
void shk_handle_events(struct shk_exchange *x);

/* admin_accounts.c */
void shk_handle_usage(struct shk_exchange *x);
void shk_handle_waste(struct shk_exchange *x);
void shk_handle_audit(struct shk_exchange *x);

/* admin_emulate.c */
void shk_handle_emulate_pod(struct shk_exchange *x);
void shk_handle_emulate_pod_gone(struct shk_exchange *x);
void shk_handle_emulate_node(struct shk_exchange *x);

#endif
