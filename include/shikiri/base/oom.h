/* oom.h - reports that the process ran out of memory. */
#ifndef SHIKIRI_BASE_OOM_H
#define SHIKIRI_BASE_OOM_H

/* From now on, an abort() after a failed allocation writes line to stderr and exits with EX_OSERR.
 * Other aborts are unchanged. Call it before any thread starts; line must stay valid. */
void shk_oom_report(const char *line);

#endif
