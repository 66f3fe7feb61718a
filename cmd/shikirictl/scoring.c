#include "scoring.h"

#include <string.h>

#include "show.h"
#include "style.h"

/* A node omits nodePool if it is 0. */
static const char *term_value(struct cli *cli, const struct shk_value *terms, const char *name)
{
	for (size_t i = 0; i < shk_value_size(terms); i++) {
		if (strcmp(cli_scalar_at(cli, shk_value_at(terms, i), "name"), name) == 0)
			return cli_scalar_at(cli, shk_value_at(terms, i), "value");
	}
	return "0";
}

void cli_print_scoring(struct cli *cli, const struct shk_value *scoring)
{
	const struct shk_value *decided = shk_value_get(scoring, "decidedBy");
	const struct shk_value *first = shk_value_at(shk_value_get(scoring, "nodes"), 0);
	const struct shk_value *second = shk_value_at(shk_value_get(scoring, "nodes"), 1);

	if (!decided || !second)
		return;
	cli_wrap(cli,
		 shk_arena_printf(
		     &cli->arena, "%s ranks above %s: %s", cli_scalar_at(cli, first, "name"),
		     cli_scalar_at(cli, second, "name"), cli_scalar_at(cli, decided, "text")),
		 2, cli->columns);
	shk_buf_printf(&cli->out, "    %-22s %7s %7s\n", "TERM (LOWER WINS)", "FIRST", "SECOND");

	const struct shk_value *of_first = shk_value_get(first, "terms");
	const struct shk_value *of_second = shk_value_get(second, "terms");
	const struct shk_value *all =
	    shk_value_size(of_first) < shk_value_size(of_second) ? of_second : of_first;

	for (size_t i = 0; i < shk_value_size(all); i++) {
		const char *name = cli_scalar_at(cli, shk_value_at(all, i), "name");
		const char *a = term_value(cli, of_first, name);
		const char *b = term_value(cli, of_second, name);
		bool decides = strcmp(name, cli_scalar_at(cli, decided, "term")) == 0;

		if (decides || cli->format == CLI_WIDE || strcmp(a, b) != 0)
			shk_buf_printf(&cli->out, "    %-22s %7s %7s%s\n", name, a, b,
				       decides ? "  decides" : "");
	}
}
