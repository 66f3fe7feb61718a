#define _GNU_SOURCE /* memfd_create */
#include "sealed.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static bool write_all(int fd, struct shk_sv bytes)
{
	while (bytes.len > 0) {
		ssize_t n = write(fd, bytes.data, bytes.len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return false;
		bytes = (struct shk_sv){bytes.data + n, bytes.len - (size_t)n};
	}
	return true;
}

#if defined(__linux__) && !defined(SHK_NO_MEMFD)
static struct sealed create_file(void)
{
	struct sealed sealed = {.fd = memfd_create("shikiri", MFD_CLOEXEC)};

	(void)snprintf(sealed.path, sizeof sealed.path, "/proc/self/fd/%d", sealed.fd);
	return sealed;
}
#else
/* /dev/fd/N would not do: it shares the descriptor's offset, so only the first read would work. */
static struct sealed create_file(void)
{
	struct sealed sealed = {.path = "/tmp/shikiri.XXXXXX"};

	sealed.fd = mkstemp(sealed.path);
	if (sealed.fd >= 0) {
		(void)fcntl(sealed.fd, F_SETFD, FD_CLOEXEC);
		shk_watchdog_start("/bin/rm \"$1\"", sealed.path, &sealed.remover);
	}
	return sealed;
}
#endif

enum shk_status sealed_open(struct shk_sv bytes, struct sealed *ret_sealed, struct shk_error *err)
{
	struct sealed sealed = create_file();

	if (sealed.fd < 0 || !write_all(sealed.fd, bytes)) {
		sealed_close(&sealed);
		return shk_error_set(err, SHK_E_IO, "no memory file for a certificate or key");
	}
	*ret_sealed = sealed;
	return SHK_OK;
}

void sealed_close(struct sealed *sealed)
{
	if (sealed->fd < 0)
		return;
	if (sealed->remover.pid != 0)
		(void)unlink(sealed->path);
	shk_watchdog_cancel(&sealed->remover);
	(void)close(sealed->fd);
	sealed->fd = -1;
}
