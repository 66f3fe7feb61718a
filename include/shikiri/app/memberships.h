/* memberships.h - finds the tenants of which Kubernetes' authorizer makes a user a member.
 *
 * The API server cannot list a user's namespaces, so a survey reviews each namespace of each
 * tenant. Its approvals go into the cache that shk_service_namespaces_of reads. Any thread. */
#ifndef SHIKIRI_APP_MEMBERSHIPS_H
#define SHIKIRI_APP_MEMBERSHIPS_H

#include "shikiri/app/service.h"

#define SHK_MEMBER_PERMISSIONS ((size_t)2)

/* Either permission in one of a tenant's namespaces makes a member. Borrows the names. */
static inline struct shk_access shk_member_permission(size_t index, const char *tenant,
						      const char *namespace_)
{
	if (index == 0)
		return (struct shk_access){
		    .verb = "create", .group = "", .resource = "pods", .namespace_ = namespace_};
	return (struct shk_access){.verb = "get",
				   .group = "shikiri.dev",
				   .resource = "tenants",
				   .name = tenant,
				   .namespace_ = namespace_};
}

/* Whether the cached approvals are enough to answer a list. */
bool shk_memberships_are_known(struct shk_service *service, const struct shk_person *person);
/* Answers once they are. UNAVAILABLE if a review fails, and BUSY if the search takes too long. */
void shk_memberships_find(struct shk_service *service, const struct shk_person *person,
			  struct shk_answer *answer);

struct shk_memberships *shk_memberships_new(void);
void shk_memberships_free(struct shk_memberships *memberships); /* no review may be open */

#endif
