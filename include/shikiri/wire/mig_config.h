/* mig_config.h - reads mig-parted files. */
#ifndef SHIKIRI_WIRE_MIG_CONFIG_H
#define SHIKIRI_WIRE_MIG_CONFIG_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"
#include "shikiri/core/mig_config.h"

/* "0x233010DE" or "0x233010DE:0x16C110DE" */
bool shk_pci_id_parse(const char *text, struct shk_pci_id *ret_id);
void shk_mig_files_add(struct shk_mig_files *files, const struct shk_mig_configs *file,
		       struct shk_arena *arena);
/* Appends the configurations in text, which are bare or in ConfigMaps among other objects. There
 * must be one, and only one of all files may be without a node. */
enum shk_status shk_mig_configs_decode(struct shk_sv text, struct shk_arena *arena,
				       struct shk_mig_files *files,
				       struct shk_error *err) SHK_MUST_CHECK;

#endif
