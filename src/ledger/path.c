/* path.c - what lies at the ledger's path, before SQLite looks at it. */
#include "ledger_priv.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

static void put_directory(struct shk_buf *out, const char *path)
{
	const char *slash = strrchr(path, '/');

	if (slash && slash != path)
		shk_buf_add(out, path, (size_t)(slash - path));
	else
		shk_buf_puts(out, slash ? "/" : ".");
}

static void put_owner(struct shk_buf *out, const char *what, const char *path)
{
	struct stat st;

	if (stat(path, &st) == 0)
		shk_buf_printf(out, "; the %s has owner %u:%u and mode %04o", what,
			       (unsigned)st.st_uid, (unsigned)st.st_gid, st.st_mode & 07777U);
}

static enum shk_status denied(const char *path, struct shk_error *err)
{
	struct shk_buf directory = {0};
	struct shk_buf text = {0};
	struct statvfs volume;

	put_directory(&directory, path);
	shk_buf_printf(&text, "%s: is not writable by user %u", path, (unsigned)geteuid());
	if (statvfs(directory.data, &volume) == 0 && (volume.f_flag & ST_RDONLY)) {
		shk_buf_puts(&text, "; the file system is read-only");
	} else {
		put_owner(&text, "directory", directory.data);
		put_owner(&text, "file", path);
	}
	(void)shk_error_set(err, SHK_E_PERMISSION, "%s", text.data);
	shk_buf_fini(&directory);
	shk_buf_fini(&text);
	return SHK_E_PERMISSION;
}

enum shk_status shk_ledger_path_errno(const char *path, int code, struct shk_error *err)
{
	switch (code) {
	case ENOENT:
	case ENOTDIR:
		return shk_error_set(err, SHK_E_NOT_FOUND, "%s: the directory doesn't exist", path);
	case EACCES:
	case EPERM:
	case EROFS:
		return denied(path, err);
	case ENOSPC:
	case EDQUOT:
		return shk_error_set(err, SHK_E_FULL, "%s: no space is left", path);
	default:
		return shk_error_set(err, SHK_E_IO, "%s: can't be opened (errno %d)", path, code);
	}
}

enum shk_status shk_ledger_path_check_directory(const char *path, struct shk_error *err)
{
	struct shk_buf directory = {0};
	bool is_writable;

	put_directory(&directory, path);
	is_writable = access(directory.data, W_OK) == 0;
	shk_buf_fini(&directory);
	return is_writable ? SHK_OK : denied(path, err);
}

int64_t shk_ledger_path_bytes(const char *path, const char *suffix)
{
	struct shk_buf name = {0};
	struct stat st;
	int64_t bytes = 0;

	shk_buf_printf(&name, "%s%s", path, suffix);
	if (lstat(name.data, &st) == 0)
		bytes = st.st_size;
	shk_buf_fini(&name);
	return bytes;
}

static enum shk_status check_kind(const char *path, const struct stat *st, struct shk_error *err)
{
	/* Whoever can place a link chooses which file we lock and write. */
	if (S_ISLNK(st->st_mode))
		return shk_error_set(err, SHK_E_CONFIG, "%s: is a symbolic link", path);
	if (S_ISDIR(st->st_mode))
		return shk_error_set(err, SHK_E_CONFIG, "%s: is a directory", path);
	if (!S_ISREG(st->st_mode))
		return shk_error_set(err, SHK_E_CONFIG, "%s: isn't a regular file", path);
	/* SQLite takes a file of one byte for an empty one, and would write over it. */
	if (st->st_size == 1)
		return shk_error_set(err, SHK_E_CORRUPT, "%s: is not a database", path);
	return access(path, R_OK | W_OK) == 0 ? SHK_OK : shk_ledger_path_errno(path, errno, err);
}

static enum shk_status make_file(const char *path, struct shk_error *err)
{
	int fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR);

	if (fd >= 0)
		return close(fd) == 0 ? SHK_OK : shk_ledger_path_errno(path, errno, err);
	return shk_ledger_path_errno(path, errno, err);
}

struct shk_ledger_volume shk_ledger_path_volume(const char *path)
{
	struct statvfs volume;

	if (statvfs(path, &volume) != 0)
		return (struct shk_ledger_volume){0, 0};
	return (struct shk_ledger_volume){(int64_t)volume.f_blocks * (int64_t)volume.f_frsize,
					  (int64_t)volume.f_bavail * (int64_t)volume.f_frsize};
}

enum shk_status shk_ledger_path_free(const char *path, int64_t *ret_bytes, struct shk_error *err)
{
	struct statvfs volume;

	if (statvfs(path, &volume) != 0)
		return shk_ledger_path_errno(path, errno, err);
	*ret_bytes = (int64_t)volume.f_bavail * (int64_t)volume.f_frsize;
	return SHK_OK;
}

enum shk_status shk_ledger_path_prepare(const char *path, bool must_exist, bool *ret_wal,
					struct shk_error *err)
{
	int64_t wal = shk_ledger_path_bytes(path, "-wal");
	struct stat st = {0};
	bool there = lstat(path, &st) == 0;
	enum shk_status status = SHK_OK;

	if (!there && errno != ENOENT)
		return shk_ledger_path_errno(path, errno, err);
	if (there)
		status = check_kind(path, &st, err);
	if (status != SHK_OK)
		return status;
	/* SQLite would delete that log, and with it what the file held. */
	if (st.st_size == 0 && wal > 0)
		return shk_error_set(err, SHK_E_CORRUPT,
				     "%s: is missing or empty, but its log %s-wal isn't", path,
				     path);
	if (!there && must_exist)
		return shk_error_set(err, SHK_E_NOT_FOUND, "%s: is gone", path);
	if (!there)
		status = make_file(path, err);
	if (status == SHK_OK)
		*ret_wal = wal > 0;
	return status;
}

/* A rename is durable once its directory is synced. */
enum shk_status shk_ledger_path_sync_directory(const char *path, struct shk_error *err)
{
	struct shk_buf name = {0};
	int code = 0;
	int fd;

	put_directory(&name, path);
	fd = open(name.data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	shk_buf_fini(&name);
	if (fd < 0)
		return shk_ledger_path_errno(path, errno, err);
	if (fsync(fd) != 0)
		code = errno;
	if (close(fd) != 0 && code == 0)
		code = errno;
	return code == 0 ? SHK_OK : shk_ledger_path_errno(path, code, err);
}
