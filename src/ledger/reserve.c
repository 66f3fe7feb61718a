/* reserve.c - disk space that is set aside for the way out of a full volume.
 *
 * Opening the ledger, storing a shorter retention and compacting all have to write. A file beside
 * the ledger holds space for them, and is deleted when the volume is full. Until it fits again,
 * other writes must make do with the free pages inside the ledger. */
#include "ledger_priv.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define SUFFIX        ".reserve"
#define RESERVE_BYTES (INT64_C(16) << 20)
#define FULL_BYTES    (INT64_C(2) << 20)   /* with less free space, the reserve is released */
#define ROOMY_BYTES   (INT64_C(24) << 20)  /* with this much, it is taken */
#define YOUNG_BYTES   (INT64_C(1) << 20)   /* a smaller ledger has too little to compact */
#define BATCH_BYTES   (INT64_C(256) << 10) /* of free pages, for the next transaction */

static void remove_beside(const struct shk_ledger *ledger, const char *suffix)
{
	struct shk_buf name = {0};

	shk_buf_printf(&name, "%s%s", ledger->path, suffix);
	(void)unlink(name.data); /* may be absent */
	shk_buf_fini(&name);
}

/* The ledger works without it, so a failure is not reported and not retried. */
static void take_reserve(struct shk_ledger *ledger)
{
	struct shk_buf name = {0};
	int fd;

	shk_buf_printf(&name, "%s" SUFFIX, ledger->path);
	fd = open(name.data, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR);
	shk_buf_fini(&name);
	ledger->has_reserve = true;
	if (fd < 0)
		return;
	(void)posix_fallocate(fd, 0, RESERVE_BYTES);
	(void)close(fd);
}

/* Returns the volume as it is afterwards. */
static struct shk_ledger_volume release_if_full(struct shk_ledger *ledger)
{
	struct shk_ledger_volume volume = shk_ledger_path_volume(ledger->path);

	if (volume.bytes == 0 || volume.free_bytes >= FULL_BYTES)
		return volume;
	remove_beside(ledger, SUFFIX);
	ledger->has_reserve = false;
	return shk_ledger_path_volume(ledger->path);
}

void shk_ledger_reserve_open(struct shk_ledger *ledger)
{
	remove_beside(ledger, SHK_LEDGER_DOWNLOAD_SUFFIX);
	ledger->has_reserve = shk_ledger_path_bytes(ledger->path, SUFFIX) == RESERVE_BYTES;
	(void)release_if_full(ledger);
}

bool shk_ledger_make_room(struct shk_ledger *ledger)
{
	struct shk_ledger_volume volume;
	struct shk_error ignored; /* the next write meets it too */
	int64_t used = 0;
	int64_t unused = 0;

	if (!ledger->path || ledger->dead.status || shk_ledger_file_bytes(ledger) < YOUNG_BYTES)
		return true;
	volume = release_if_full(ledger);
	if (!ledger->has_reserve && volume.free_bytes >= ROOMY_BYTES)
		take_reserve(ledger);
	if (ledger->has_reserve || volume.bytes == 0)
		return true;
	shk_ledger_idle(ledger); /* the write-ahead log must not grow into the released space */
	return ledger->backend->measure(ledger, &used, &unused, &ignored) != SHK_OK ||
	       shk_ledger_file_bytes(ledger) - used >= BATCH_BYTES;
}
