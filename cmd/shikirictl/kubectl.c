#include "kubectl.h"

#include <assert.h>

#include "shikiri/base/subprocess.h"

#include "door.h"

#define MAX_ARGS   16
#define KUBECTL_MS 120000

enum shk_status cli_kubectl_run(struct cli *cli, const char *const *args, const char *input,
				struct shk_buf *out, struct shk_error *err)
{
	const char *argv[MAX_ARGS] = {"kubectl", cli_context_flag(cli)};
	const struct shk_subprocess call = {argv, shk_sv(input), CLI_MAX_INPUT, KUBECTL_MS};

	for (size_t i = 0; args[i]; i++) {
		assert(i + 3 < MAX_ARGS);
		argv[i + 2] = args[i];
	}
	return shk_subprocess_run(&call, out, err);
}

enum shk_status cli_kubectl_value(struct cli *cli, const char *const *args, const char *input,
				  const struct shk_value **ret_value, struct shk_error *err)
{
	struct shk_value *value = NULL;
	struct shk_buf out = {0};
	enum shk_status status = cli_kubectl_run(cli, args, input, &out, err);

	if (!status)
		status = shk_value_parse((struct shk_sv){out.data, out.len}, &shk_scan_object,
					 &value, err);
	shk_buf_fini(&out);
	if (!status)
		*ret_value = cli_keep(cli, value);
	return status;
}
