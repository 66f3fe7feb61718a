/* thread.h - thread names, as top -H, gdb and /proc/PID/task show them. */
#ifndef SHIKIRI_BASE_THREAD_H
#define SHIKIRI_BASE_THREAD_H

#include <sys/prctl.h>

/* Names the calling thread. The kernel keeps the first 15 bytes. */
static inline void shk_thread_set_name(const char *name)
{
	(void)prctl(PR_SET_NAME, name); /* a name is only a diagnostic */
}

#endif
