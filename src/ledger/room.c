/* room.c - how much the ledger grows, and how much it may. */
#include "ledger_priv.h"

#define DAY_S INT64_C(86400)

/* A row of about a week ago, or the first: a checkpoint, as these have an index. */
static enum shk_status find_week(struct shk_ledger *ledger, int64_t now_s, int64_t *ret_seq,
				 int64_t *ret_s, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_CHECKPOINT_BEFORE,
				 SHK_SQL_VALUES(shk_sql_int(now_s - 7 * DAY_S)), &stmt, err);

	if (status == SHK_OK && !stmt)
		status = shk_ledger_sql_first(ledger, SHK_SQL_JOURNAL_FIRST, NULL, 0, &stmt, err);
	if (status != SHK_OK)
		return status;
	if (!stmt)
		return shk_error_set(err, SHK_E_CORRUPT, "the journal is empty");
	*ret_seq = shk_column_int(stmt, 0);
	*ret_s = shk_column_int(stmt, 1);
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

static void measure_volume(const struct shk_ledger *ledger, struct shk_ledger_room *room)
{
	struct shk_ledger_volume volume = shk_ledger_path_volume(ledger->path);

	room->volume_bytes = volume.bytes;
	room->volume_free_bytes = volume.free_bytes;
	room->file_bytes = shk_ledger_file_bytes(ledger);
}

enum shk_status shk_ledger_room(struct shk_ledger *ledger, int64_t now_s,
				struct shk_ledger_room *ret_room, struct shk_error *err)
{
	int64_t rows = (int64_t)(ledger->head.seq - ledger->head.folded.seq);
	int64_t used = 0;
	int64_t unused = 0;
	int64_t seq = 0;
	int64_t since_s = 0;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = ledger->backend->measure(ledger, &used, &unused, err);
	if (status == SHK_OK)
		status = find_week(ledger, now_s, &seq, &since_s, err);
	if (status != SHK_OK)
		return status;
	/* The first day says little about a week: at start all that runs is written down. */
	if (now_s - since_s < DAY_S)
		since_s = now_s - DAY_S;
	*ret_room = (struct shk_ledger_room){
	    .free_bytes = unused,
	    .day_bytes =
		used / rows * ((int64_t)ledger->head.seq - seq) * DAY_S / (now_s - since_s),
	    .used_bytes = used,
	};
	if (ledger->path)
		measure_volume(ledger, ret_room);
	return SHK_OK;
}

bool shk_ledger_has_moved(struct shk_ledger *ledger)
{
	int has_moved = 0;

	if (ledger->path)
		(void)sqlite3_file_control(ledger->db, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
	return has_moved != 0;
}
