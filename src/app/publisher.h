/* publisher.h - the thread that writes what users read with kubectl: the events of Pending pods,
 * and the GPUQuota of each namespace. It changes no pod, so it causes no retry. */
#ifndef SHIKIRI_APP_PUBLISHER_H
#define SHIKIRI_APP_PUBLISHER_H

struct shk_publisher; /* opaque */
struct shk_service;

/* service is borrowed, and has a feed and a planner. */
struct shk_publisher *shk_publisher_new(struct shk_service *service);
void shk_publisher_free(struct shk_publisher *publisher); /* accepts NULL */

#endif
