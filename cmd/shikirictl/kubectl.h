/* kubectl.h - runs kubectl in the command's context, and returns its complaint unprinted. */
#ifndef SHIKIRICTL_KUBECTL_H
#define SHIKIRICTL_KUBECTL_H

#include "cli.h"

#define CLI_ARGS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* args: CLI_ARGS. input may be NULL. The caller frees out in any case. Fails as
 * shk_subprocess_run does. */
enum shk_status cli_kubectl_run(struct cli *cli, const char *const *args, const char *input,
				struct shk_buf *out, struct shk_error *err) SHK_MUST_CHECK;
/* The same for a command that prints one JSON object, which is kept until the process ends. */
enum shk_status cli_kubectl_value(struct cli *cli, const char *const *args, const char *input,
				  const struct shk_value **ret_value,
				  struct shk_error *err) SHK_MUST_CHECK;

#endif
