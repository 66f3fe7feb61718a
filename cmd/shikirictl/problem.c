#include <string.h>

#include "client.h"
#include "door.h"

static enum cli_exit exit_of(long status)
{
	switch (status) {
	case 401:
	case 403:
		return CLI_FORBIDDEN;
	case 404:
		return CLI_NOT_FOUND;
	case 409:
	case 412:
	case 428:
		return CLI_CONFLICT;
	case 400:
	case 413:
	case 415:
	case 422:
		return CLI_DATA;
	case 408:
	case 504:
		return CLI_TIMEOUT;
	case 502:
	case 503:
		return CLI_UNREACHABLE;
	default:
		return CLI_FAILURE;
	}
}

/* What to try, where the answer itself doesn't say. */
static const char *next_step(const struct cli *cli, long status)
{
	switch (status) {
	case 401:
		return cli->door->is_https ? CLI_TOKEN_ADVICE
					   : "credentials are sent over https:// only: the daemon "
					     "needs --admin-tls-cert and --admin-tls-key";
	case 403:
		return "ask a shikiri administrator for permission";
	case 404:
		return "`" CLI_NAME " get` lists existing objects";
	case 412:
		return "the object was modified concurrently: review it and retry";
	case 502:
	case 503:
		return "the daemon isn't ready; /readyz?verbose on the same address says why";
	default:
		return NULL;
	}
}

static void tell_places(struct cli *cli, const struct shk_value *problem)
{
	const struct shk_value *errors = shk_value_get(problem, "errors");

	for (size_t i = 0; i < shk_value_size(errors); i++) {
		const struct shk_value *error = shk_value_at(errors, i);
		struct shk_error err;
		char text[sizeof err.pointer + sizeof err.text + 2];

		(void)shk_error_at(&err, SHK_E_INPUT, cli_scalar_at(cli, error, "pointer"), "%s",
				   cli_scalar_at(cli, error, "detail"));
		cli_say("  %s", shk_error_print(&err, text, sizeof text));
	}
}

static void tell_problem(struct cli *cli, const struct cli_reply *reply,
			 const struct shk_value *problem)
{
	const char *title = cli_scalar_at(cli, problem, "title");
	const char *detail = cli_scalar_at(cli, problem, "detail");
	const char *hint = cli_scalar_at(cli, problem, "hint");
	const char *request = cli_scalar_at(cli, problem, "requestId");
	const char *text =
	    shk_arena_printf(&cli->arena, "%s%s%s", title,
			     title[0] != '\0' && detail[0] != '\0' ? ": " : "", detail);

	if (shk_str_equals(cli->told, text))
		return; /* the same about another request of this verb */
	cli->told = text;
	cli_say("error: %s", text);
	if (shk_str_equals(cli_scalar_at(cli, problem, "code"), "NotReady"))
		return; /* that was all there is to say */
	tell_places(cli, problem);
	if (hint[0] == '\0' && !strstr(detail, "see docs/") &&
	    !shk_str_equals(cli_scalar_at(cli, problem, "code"), "ReviewUnavailable"))
		hint = next_step(cli, reply->status);
	if (hint && hint[0] != '\0')
		cli_say("next: %s", hint);
	if (strstr(detail, "kubectl "))
		cli_note_context(cli);
	if (reply->status >= 500 && request[0] != '\0')
		cli_say("request: %s (in the daemon's log)", request);
}

enum cli_exit cli_problem(struct cli *cli, const struct cli_reply *reply)
{
	struct shk_value *problem = NULL;
	struct shk_error err = {0};
	struct shk_sv text = {reply->body.data, reply->body.len};

	if (reply->body.len > 0 &&
	    shk_value_parse(text, &shk_scan_document, &problem, &err) == SHK_OK &&
	    (shk_value_get(problem, "title") || shk_value_get(problem, "detail"))) {
		tell_problem(cli, reply, problem);
	} else {
		cli_say("error: the server answered with status %ld and no explanation; is it "
			"shikirid?",
			reply->status);
	}
	(void)cli_keep(cli, problem);
	return exit_of(reply->status);
}
