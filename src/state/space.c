#include "shikiri/state/space.h"

#include <stdio.h>

#include "shikiri/base/log.h"
#include "shikiri/base/units.h"

#define MOST_DAYS INT64_C(36500)
#define GIB       (INT64_C(1) << 30)

/* Space is low below any of these. */
static const struct margins {
	int64_t bytes;
	int64_t days;         /* until the volume is full */
	int64_t backup_days;  /* until a backup does not fit */
	int64_t backup_bytes; /* beside that backup */
} to_warn = {INT64_C(256) << 20, 14, 30, INT64_C(96) << 20},
  to_recover = {INT64_C(384) << 20, 21, 45, INT64_C(144) << 20};

/* The file grows until it holds the whole retention, and never shrinks. */
static int64_t file_bytes_in(const struct shk_ledger_room *room, int64_t days, int64_t keep_s)
{
	int64_t grown = room->used_bytes + days * room->day_bytes;
	int64_t full = keep_s / SHK_DAY_S * room->day_bytes;

	return shk_max(room->file_bytes, grown < full ? grown : full);
}

void shk_space_assess(struct shk_space *space, const struct shk_ledger_room *room, int64_t keep_s)
{
	const struct margins *margins = space->is_low ? &to_recover : &to_warn;
	int64_t available = room->volume_free_bytes + room->file_bytes;
	int64_t with_backup =
	    2 * file_bytes_in(room, margins->backup_days, keep_s) + margins->backup_bytes;
	/* The ledger, a download and the backup of a migration, beside what else is there. */
	int64_t recommended = 3 * file_bytes_in(room, MOST_DAYS, keep_s) + to_recover.bytes +
			      shk_max(room->volume_bytes - available, 0);

	space->free_bytes = room->free_bytes;
	space->days = room->free_bytes / (room->day_bytes + 1);
	if (space->days > MOST_DAYS)
		space->days = MOST_DAYS;
	space->is_low = space->days < margins->days || space->free_bytes < margins->bytes ||
			(room->volume_bytes > 0 && available < with_backup);
	space->recommended_bytes = (recommended + GIB - 1) / GIB * GIB;
}

static void log_change(const struct shk_space *space)
{
	char bytes[24];
	char days[24];
	char size[24];

	(void)snprintf(size, sizeof size, "%lldGi", (long long)(space->recommended_bytes / GIB));
	(void)snprintf(bytes, sizeof bytes, "%lld", (long long)space->free_bytes);
	(void)snprintf(days, sizeof days, "%lld", (long long)space->days);
	shk_log(
	    space->is_low ? SHK_LOG_WARN : SHK_LOG_INFO,
	    space->is_low
		? "the ledger is low on disk space; GPU scheduling stops when the volume is full"
		: "the ledger has enough disk space again",
	    "#free_bytes", bytes, "#days_left", days, "recommended_size", size, NULL);
}

void shk_space_look(struct shk_space *space, struct shk_ledger *ledger, int64_t now_s,
		    int64_t keep_s)
{
	struct shk_ledger_room room;
	struct shk_error ignored; /* the next write meets it, too */
	bool was_low = space->is_low;

	if (shk_ledger_room(ledger, now_s, &room, &ignored) != SHK_OK)
		return;
	shk_space_assess(space, &room, keep_s);
	if (space->is_low != was_low)
		log_change(space);
}
