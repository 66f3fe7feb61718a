/* client_ca.h - the CA by which the cluster knows people's certificates, as a file for a listener.
 *
 * Asked for again every hour, and every minute until it is known. One thread owns it. */
#ifndef SHIKIRI_APP_CLIENT_CA_H
#define SHIKIRI_APP_CLIENT_CA_H

#include <stdint.h>

#include "shikiri/kube/config.h"

struct shk_client_ca; /* opaque */

struct shk_client_ca *shk_client_ca_new(const struct shk_kube_config *config); /* borrowed */
void shk_client_ca_free(struct shk_client_ca *ca);                             /* accepts NULL */

/* Its name, good until the next call; NULL: it isn't known. May wait three seconds for the API
 * server. is_asked: look now, due or not. */
const char *shk_client_ca_file(struct shk_client_ca *ca, bool is_asked, int64_t now_ms);

#endif
