/* subtenants.h - stores the books of each subtenant as an object that editions share. */
#ifndef SHIKIRI_MIRROR_SUBTENANTS_H
#define SHIKIRI_MIRROR_SUBTENANTS_H

#include "shikiri/mirror/edition.h"

#define SHK_SUBTENANT_BYTES ((size_t)3072) /* of one such object, about */

/* Lets the edition's books find its stored subtenants. */
void shk_edition_subtenants_show(struct shk_edition *edition);
/* Stores the changed subtenants with their history as of now_s, and forgets the idle ones. */
void shk_edition_subtenants_store(struct shk_edition *edition, int64_t now_s);

#endif
