/* preset_bands.h - a preset's priority bands, fitted to the cluster's PriorityClasses. */
#ifndef SHIKIRICTL_PRESET_BANDS_H
#define SHIKIRICTL_PRESET_BANDS_H

#include "cli.h"
#include "shikiri/advice/sharing.h"
#include "shikiri/core/view.h"
#include "shikiri/wire/json.h"

/* Writes the chart value `documents` into the open object. offline NULL: the classes are read from
 * shikirid. If that fails, it prints why and writes nothing. */
void cli_put_preset_bands(struct cli *cli, const struct shk_view *offline,
			  const struct shk_preset *preset, bool tenants_lend,
			  struct shk_json *json);

#endif
