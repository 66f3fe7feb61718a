/* documents.h - the rules in force as shared values: the policy, administrators' documents, and
 * what the cluster says of namespaces, classes and the doors beside us. */
#ifndef SHIKIRI_MIRROR_DOCUMENTS_H
#define SHIKIRI_MIRROR_DOCUMENTS_H

#include "shikiri/core/doors.h"
#include "shikiri/core/ledger_document.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/tenancy.h"
#include "shikiri/mirror/object.h"
#include "shikiri/wire/documents.h"

struct shk_policy_object {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_policy policy; /* hash is filled */
	const char *canonical;
};

/* A deep copy, by way of its canonical form; DeviceClasses, which aren't in that, too. NULL makes
 * the built-in policy. */
struct shk_policy_object *shk_policy_object_new(const struct shk_policy *policy);

/* What the cluster says besides nodes and pods. */
struct shk_cluster_object {
	struct shk_object head;
	struct shk_arena arena;
	const struct shk_namespace *namespaces;
	size_t n_namespaces;
	const struct shk_priority_class *classes;
	size_t n_classes;
};

struct shk_cluster_object *shk_cluster_object_new(const struct shk_namespace *namespaces,
						  size_t n_namespaces,
						  const struct shk_priority_class *classes,
						  size_t n_classes);

/* The doors beside us, as the cluster has them. */
struct shk_doors_object {
	struct shk_object head;
	struct shk_arena arena;
	unsigned listed; /* bit 1 << kind for each kind with a complete list */
	struct shk_doors doors;
};

/* One document, decoded once for as long as it stays as it is. */
struct shk_document_object {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_document document;
};

/* The NodeFacts among the documents, which are all that nodes are made from: the same object for as
 * long as none of them changes. */
struct shk_node_facts_object {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_document_object **items; /* references */
	size_t n;
	struct shk_documents documents; /* no others */
};

/* All documents in force, with the look-ups that decisions need. */
struct shk_documents_object {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_cluster_object *cluster;       /* reference */
	struct shk_document_object **items;       /* references, by kind, then name */
	struct shk_node_facts_object *node_facts; /* reference */
	size_t n;
	struct shk_documents documents;
	struct shk_tenancy tenancy;
};

/* No documents yet. */
struct shk_documents_object *shk_documents_object_new(struct shk_cluster_object *cluster);
/* Those of before with these rows of the ledger in their places; one without a body has gone.
 * A body that can't be read is CORRUPT. */
enum shk_status shk_documents_object_edit(const struct shk_documents_object *before,
					  const struct shk_ledger_document *rows, size_t n,
					  struct shk_documents_object **ret_documents,
					  struct shk_error *err) SHK_MUST_CHECK;
/* The same documents about another cluster. */
struct shk_documents_object *
shk_documents_object_again(const struct shk_documents_object *documents,
			   struct shk_cluster_object *cluster);
/* NULL when there is none. */
const struct shk_document *shk_documents_object_find(const struct shk_documents_object *documents,
						     enum shk_document_kind kind, const char *name);
/* NodeFacts that came, went or changed, as they were and as they are; in arena. */
const struct shk_document **shk_node_facts_object_news(const struct shk_node_facts_object *before,
						       const struct shk_node_facts_object *after,
						       struct shk_arena *arena, size_t *ret_n);
/* Adds the names of tenants and trust domains that ask for another least wall than before. */
void shk_documents_object_walls(const struct shk_documents_object *before,
				const struct shk_documents_object *after, struct shk_map *moved);

#endif
