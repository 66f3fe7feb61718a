/* storage.h - an edition's PersistentVolumeClaims, PersistentVolumes, StorageClasses and
 * CSIDrivers. The view reads them through shk_view.storage. */
#ifndef SHIKIRI_MIRROR_STORAGE_H
#define SHIKIRI_MIRROR_STORAGE_H

#include "shikiri/mirror/world.h"

/* In one block. Equal node selector terms are shared. */
struct shk_storage_object {
	struct shk_object head;
	struct shk_storage storage;
	char key[]; /* "namespace/name" of a claim, else the name */
};

/* Copies the object. Returns whether anything that we keep of it is new. */
bool shk_world_storage(struct shk_world *world, const struct shk_storage *object);
void shk_world_storage_gone(struct shk_world *world, const struct shk_storage *object);
/* Drops the objects of the kind whose keys are not among these, which are sorted. */
void shk_world_storage_keep(struct shk_world *world, enum shk_storage_kind kind,
			    const char *const *keys, size_t n, struct shk_arena *arena);
/* The view sees no object of a kind that is not listed. */
void shk_world_storage_listed(struct shk_world *world, enum shk_storage_kind kind, bool is_listed);

/* For edition.c. */
struct shk_storage_source shk_edition_storage_source(const struct shk_edition_storage *storage);
void shk_edition_storage_copy(struct shk_edition_storage *ret_copy,
			      const struct shk_edition_storage *from);
void shk_edition_storage_fini(struct shk_edition_storage *storage);

#endif
