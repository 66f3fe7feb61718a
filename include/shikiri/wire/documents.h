/* documents.h - the admin documents of apiVersion shikiri.dev/v1, and the policy.
 *
 * JSON or YAML, several documents in a stream, a v1 List too. Unknown fields, kinds and values
 * are errors with a pointer ("/spec/quota/gpuEquivalents/ceiling: not a decimal"), prefixed by the
 * document's number when there is more than one ("document 2: /spec/..."). The status, and the
 * metadata that GET and kubectl show besides name and labels, are accepted and ignored. Amounts are
 * decimal strings or whole numbers; a bare 0.5 is refused, so that no amount ever passes through a
 * double. */
#ifndef SHIKIRI_WIRE_DOCUMENTS_H
#define SHIKIRI_WIRE_DOCUMENTS_H

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/core/document_kinds.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/tenancy.h"
#include "shikiri/wire/json.h"
#include "shikiri/wire/value.h"

enum shk_document_kind {
	SHK_DOCUMENT_UNKNOWN = 0,
#define X(symbol, ...) SHK_DOCUMENT_##symbol,
	SHK_DOCUMENT_KINDS(X)
#undef X
	    SHK_DOCUMENT_KIND_COUNT,
};

const char *shk_document_kind_name(enum shk_document_kind kind); /* "TrustDomain" */
const char *shk_document_plural(enum shk_document_kind kind);    /* "trustdomains" */
const char *shk_document_crd_name(enum shk_document_kind kind);  /* "trustdomains.shikiri.dev" */
/* "Tenant/vision", in arena. */
const char *shk_document_key(enum shk_document_kind kind, const char *name,
			     struct shk_arena *arena);

struct shk_document {
	enum shk_document_kind kind;
	const char *name;
	const char *canonical; /* compact JSON with sorted keys, as shk_document_encode writes it */
	union {
#define X(symbol, kind, table, schema, type, member, ...) struct type member;
		SHK_DOCUMENT_KINDS(X)
#undef X
	};
};

/* What the ledger knows of it, where somebody has told, and its labels. */
const struct shk_object_meta *shk_document_meta(const struct shk_document *document);
void shk_document_set_meta(struct shk_document *document, const struct shk_object_meta *meta);
const struct shk_labels *shk_document_labels(const struct shk_document *document);

/* What is in force for one question alone, beside what is in force anyway. */
struct shk_rules {
	const struct shk_document *documents;
	size_t n_documents;
	const struct shk_policy *policy; /* NULL: the one that there is */
};

bool shk_rules_are_given(const struct shk_rules *rules);

/* Order of the stream. A name that stands twice for one kind is an error. */
enum shk_status shk_documents_decode(struct shk_sv text, struct shk_arena *arena,
				     const struct shk_document **ret_documents, size_t *ret_n,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Sorts documents into the lists that the core reads. */
void shk_documents_collect(const struct shk_document *documents, size_t n, struct shk_arena *arena,
			   struct shk_documents *ret_documents);

/* What speaks against these documents as a whole: a namespace named twice, overlapping bands,
 * a tenant whose own name is a domain that others use. Writes the sentence and "Kind/name" of
 * the offender into arena strings; false when nothing does. */
bool shk_documents_conflict(const struct shk_documents *documents, struct shk_arena *arena,
			    const char **ret_object, const char **ret_detail);

struct shk_conflict {
	const char *object; /* as shk_document_key writes them */
	const char *other;
	const char *detail; /* about object */
};

/* Visits such conflicts until every document that has one was named. Of two documents that claim
 * the same, the earlier counts as its holder. Each conflict is in arena. */
void shk_documents_conflicts(const struct shk_document *documents, size_t n,
			     struct shk_arena *arena,
			     void (*visit)(void *context, const struct shk_conflict *conflict),
			     void *context);

/* What to say after such a unit. */
#define SHK_STRANGE_UNIT                                                                           \
	" is not a GPU resource; write a unit such as nvidia.com/gpu or nvidia.com/gpu/H100. "     \
	"Only "                                                                                    \
	"if nodes advertise this name, add it to the policy's resources.cards"
/* The first unit of the document's quota or grant that is no unit under this policy, or NULL. */
const char *shk_document_strange_unit(const struct shk_document *document,
				      const struct shk_policy *policy);

/* The document as JSON (apiVersion, kind, metadata, spec) that decodes to itself. What equals its
 * default is left out, a ceiling that equals the guarantee too; selectors are sorted. */
void shk_document_encode(const struct shk_document *document, struct shk_json *json);
/* Only the members of spec, or of spec.quota, into an object that is open already. */
void shk_document_spec_encode(const struct shk_document *document, struct shk_json *json);
void shk_tenant_spec_encode(const struct shk_tenant *tenant, struct shk_json *json);
void shk_quota_encode(const struct shk_tenant *tenant, struct shk_json *json);

/* One Policy document. Fields that are left out have the defaults of shk_policy_default; hash is
 * filled. */
enum shk_status shk_policy_decode(struct shk_sv text, struct shk_arena *arena,
				  struct shk_policy *ret_policy,
				  struct shk_error *err) SHK_MUST_CHECK;
/* The form that is stored and hashed. It omits some fields while they have their defaults. */
void shk_policy_encode(const struct shk_policy *policy, struct shk_json *json);
/* With every field. It decodes to a policy with the same hash. */
void shk_policy_encode_whole(const struct shk_policy *policy, struct shk_json *json);
/* For a policy that wasn't decoded, as the built-in one: fills hash. */
void shk_policy_fill_hash(struct shk_policy *policy);

/* kind DaemonConfiguration: a flat list of camelCase keys and their values as text, in file
 * order; a list value gives one entry per item. Which keys exist is app's table. */
struct shk_setting {
	const char *key;
	const char *value;
};

enum shk_status shk_daemon_configuration_decode(struct shk_sv text, struct shk_arena *arena,
						const struct shk_setting **ret_settings,
						size_t *ret_n,
						struct shk_error *err) SHK_MUST_CHECK;

#endif
