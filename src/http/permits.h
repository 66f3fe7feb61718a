/* permits.h - what the API server lets a caller do here, beside his groups and the documents.
 *
 * Questions take time: the exchange waits for each, and its admission begins anew with what is
 * remembered then. */
#ifndef SHIKIRI_SRC_HTTP_PERMITS_H
#define SHIKIRI_SRC_HTTP_PERMITS_H

#include "exchange.h"

/* Whose token it is. NOTHING: the exchange waits, or its reply says why it doesn't. */
enum shk_told shk_permits_token(struct shk_exchange *x, const char *token);

/* Adds to the rights of the exchange what it needs and the API server grants. false: as
 * NOTHING. */
bool shk_permits_add(struct shk_exchange *x);

/* Whether the caller's rights cover the tenants that the request names, or any if it names none. */
bool shk_permits_cover(struct shk_exchange *x);
/* Whether only the body, which is read later, names the namespaces. */
bool shk_permits_are_in_body(const struct shk_exchange *x);

#define SHK_NO_ACCESS                                                                              \
	"you are not a member of any tenant in this request, so nothing is shown. Ask an "         \
	"administrator for a place among the tenant's members. With Kubernetes credentials, the "  \
	"role edit in one of its namespaces or the role shikiri-auditor works too"

/* Adds what comes of a namespace that only the body names. NOTHING: as above, and again is called
 * once that is known. */
enum shk_told shk_permits_namespace(struct shk_exchange *x, const struct shk_view *view,
				    const char *namespace_, void (*again)(struct shk_exchange *x));

/* Whether he may set what is in force for everybody, where only the body asks for that. false: his
 * reply says so, or the exchange waits, and again is called once it is known. */
bool shk_permits_rules(struct shk_exchange *x, void (*again)(struct shk_exchange *x));

#endif
