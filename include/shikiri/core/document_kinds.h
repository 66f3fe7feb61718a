/* document_kinds.h - the one table of document kinds, which storage, API and CLI expand. */
#ifndef SHIKIRI_CORE_DOCUMENT_KINDS_H
#define SHIKIRI_CORE_DOCUMENT_KINDS_H

/* The structs of the kinds that tenancy.h does not define. */
#include "shikiri/core/mig_pool.h"
#include "shikiri/core/node_pool.h"

/* X(symbol, kind, table, schema,   the ledger's table, and the schema version that adds it
 *   type, member, list,            its struct, and its place in shk_document and shk_documents
 *   singular, plural, parameter,   for the CLI and in the route /PLURAL/{PARAMETER}
 *   resource, is_named,            RBAC resource, and whether a rule can name one document
 *   source, reader, editor,        as in http/routes.c
 *   crd)                           the plural of its custom resource
 *
 * Documents are stored in this order and deleted in the reverse. */
#define SHK_DOCUMENT_KINDS(X)                                                                      \
	X(TRUST_DOMAIN, "TrustDomain", "trust_domains", 1, shk_trust_domain, domain, domains,      \
	  "trust-domain", "trust-domains", "domain", "trustdomains", true, LEDGER, READER, ADMIN,  \
	  "trustdomains")                                                                          \
	X(TENANT, "Tenant", "tenants", 1, shk_tenant, tenant, tenants, "tenant", "tenants",        \
	  "tenant", "tenants", true, CLUSTER, KNOWN, TUNER, "tenants")                             \
	X(PRIORITY_BAND, "PriorityBand", "bands", 1, shk_band, band, bands, "priority-band",       \
	  "priority-bands", "band", "prioritybands", true, LEDGER, READER, ADMIN, "prioritybands") \
	X(NODE_FACTS, "NodeFacts", "node_facts", 1, shk_node_facts_doc, node_facts, node_facts,    \
	  "node-facts", "node-facts", "facts", "nodes", false, LEDGER, READER, ADMIN, "nodefacts") \
	X(GRANT, "Grant", "grants", 1, shk_grant, grant, grants, "grant", "grants", "grant",       \
	  "grants", true, LEDGER, KNOWN, ADMIN, "grants")                                          \
	X(MIG_POOL, "MigPool", "mig_pools", 3, shk_mig_pool, mig_pool, mig_pools, "mig-pool",      \
	  "mig-pools", "pool", "nodes", false, LEDGER, READER, ADMIN, "migpools")                  \
	X(NODE_POOL, "NodePool", "node_pools", 5, shk_node_pool, node_pool, node_pools,            \
	  "node-pool", "node-pools", "pool", "nodepools", true, LEDGER, READER, ADMIN,             \
	  "nodepools")

#endif
