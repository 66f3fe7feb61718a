/* lease.h - blocking requests for the leader's Lease and EndpointSlice.
 *
 * Each has its own connection, so none waits behind binds. They fail like shk_kube_object_send. */
#ifndef SHIKIRI_KUBE_LEASE_H
#define SHIKIRI_KUBE_LEASE_H

#include "shikiri/kube/election.h"
#include "shikiri/kube/kube.h"
#include "shikiri/wire/value.h"

struct shk_lease_client {
	const struct shk_kube_config *config;
	const char *namespace_;
	const char *name;
	long timeout_ms;
	struct shk_value *object; /* as last read or written, or NULL; the owner frees it */
};

enum shk_status shk_lease_get(struct shk_lease_client *client, struct shk_lease *ret_lease,
			      struct shk_error *err) SHK_MUST_CHECK;
/* Replaces the object that was last read, or creates one. Sets lease->renew_time. */
enum shk_status shk_lease_put(struct shk_lease_client *client, struct shk_lease *lease,
			      struct shk_error *err) SHK_MUST_CHECK;

/* Changes only the ledger ID of the object that was last read, or creates one. */
enum shk_status shk_lease_record_ledger(struct shk_lease_client *client, const char *id,
					struct shk_error *err) SHK_MUST_CHECK;
/* Fails, naming the remedy, if the Lease NAMESPACE/NAME records another ledger than the one found.
 * An ID is "" if there is none. */
enum shk_status shk_lease_check_ledger(const char *lease, const char *recorded, const char *found,
				       struct shk_error *err) SHK_MUST_CHECK;

struct shk_endpoint {
	const char *service; /* also the name of the EndpointSlice */
	const char *address;
	const char *pod;
	uint16_t extender_port;
	uint16_t admin_port;
};

/* Creates or repairs the EndpointSlice in the Lease's namespace, if the daemon still leads. */
enum shk_status shk_lease_publish(const struct shk_lease_client *client, struct shk_kube *kube,
				  const struct shk_endpoint *endpoint,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Empties the EndpointSlice if it names this endpoint, so that kube-proxy refuses connections. */
enum shk_status shk_lease_withdraw(const struct shk_lease_client *client,
				   const struct shk_endpoint *endpoint,
				   struct shk_error *err) SHK_MUST_CHECK;

#endif
