/* conditions.h - If-Match and If-None-Match: may an object be changed as it is now? Pure. */
#ifndef SHIKIRI_SRC_HTTP_CONDITIONS_H
#define SHIKIRI_SRC_HTTP_CONDITIONS_H

#include "problem.h"

/* The headers, NULL where they are absent. etag is the object's, in its quotes; NULL: there is
 * none. NONE: it may. PRECONDITION_FAILED: the caller means another version, or that there is none.
 * PRECONDITION_REQUIRED: he doesn't say which one he has seen. */
enum shk_problem shk_conditions_judge(const char *if_match, const char *if_none_match,
				      const char *etag);

/* Whether the header is * or lists the tag, which is NULL where there is no object. */
bool shk_conditions_name(const char *header, const char *etag);

#endif
