#include "verbs.h"

/* ccache 4.7 misses a change of an embedded file. The word __TIME__ in this comment turns its
 * direct mode off, so that it compares the preprocessor's output. */
static const unsigned char bash[] = {
#embed "completion.bash"
};
static const unsigned char fish[] = {
#embed "completion.fish"
};
static const unsigned char zsh[] = {
#embed "completion.zsh"
};

static const struct {
	const char *shell;
	struct shk_sv text;
} scripts[] = {
    {"bash", {(const char *)bash, sizeof bash}},
    {"fish", {(const char *)fish, sizeof fish}},
    {"zsh", {(const char *)zsh, sizeof zsh}},
};

static enum cli_exit run(struct cli *cli)
{
	if (cli->n_words != 1)
		return cli_usage("completion takes a shell: bash, zsh or fish");
	for (size_t i = 0; i < sizeof scripts / sizeof scripts[0]; i++) {
		if (!shk_str_equals(scripts[i].shell, cli->words[0]))
			continue;
		shk_buf_add(&cli->out, scripts[i].text.data, scripts[i].text.len);
		return CLI_OK;
	}
	return cli_usage("completion is for bash, zsh and fish, not for \"%s\"", cli->words[0]);
}

const struct cli_verb cli_verb_completion = {
    .name = "completion",
    .arguments = "bash|zsh|fish",
    .summary = "Print a shell completion script",
    .more =
	"Completes commands, flags and object names. Load it with `source <(" CLI_NAME
	" completion bash)`, likewise for zsh, or `" CLI_NAME
	" completion fish | source`. Names are completed if shikirid responds within two seconds.",
    .examples = "completion bash",
    .run = run,
};
