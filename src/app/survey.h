/* survey.h - the access reviews that find one user's tenants, one at a time (private).
 *
 * A search goes through all tenants' namespaces, once for each permission. A renewal repeats only
 * the reviews that were approved, and interrupts a search. No I/O, clock or locks. */
#ifndef SHIKIRI_SRC_APP_SURVEY_H
#define SHIKIRI_SRC_APP_SURVEY_H

#include "shikiri/app/memberships.h"
#include "shikiri/base/map.h"

/* Zeroed: nothing is known, and a search is due. */
struct shk_survey {
	struct shk_arena arena; /* of `found`, `tenants` and `candidates` */
	const char **found;     /* one approved namespace of each tenant */
	size_t n_found;
	size_t cap_found;
	struct shk_map tenants; /* of those */
	int64_t valid_until_ms;

	bool is_renewing;
	int64_t renewed_ms;
	const char **candidates;
	size_t n_candidates;
	size_t n_renewed; /* reviews, of SHK_MEMBER_PERMISSIONS for each candidate */

	bool is_searching;
	bool has_searched; /* to the end, at some time */
	int64_t began_ms;
	int64_t due_ms;
	size_t permission;
	struct shk_buf after; /* the namespace that was searched last */
	size_t n_searched;

	struct shk_arena scratch; /* of the current review */
	struct shk_access access;
	const char *tenant;
	bool asks_renewal;
};

void shk_survey_fini(struct shk_survey *survey);

/* Begins to renew the known namespaces and the given ones. No review of a renewal may be open. */
void shk_survey_renew(struct shk_survey *survey, const char *const *namespaces, size_t n,
		      int64_t now_ms);
/* Whether a search has begun. Call shk_survey_renew first. */
bool shk_survey_search_if_due(struct shk_survey *survey, int64_t now_ms);

/* Sets `access` to the next review. false: the renewal has ended or, without one, the search. */
bool shk_survey_next(struct shk_survey *survey, const struct shk_view *view, int64_t now_ms);
/* Without this, the same review comes again. */
void shk_survey_record(struct shk_survey *survey, bool is_approved);

#endif
