#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <curl/curl.h>

#include "shikiri/base/clock.h"

#include "certificate.h"
#include "client.h"
#include "door.h"
#include "verbs.h"

#define LOOK_MS      500
#define RENEW_S      30
#define CHECK_MS     5000
#define RECONNECT_MS 120000

static const struct cli_option options[] = {
    {"no-browser", 0, NULL, "Print the URL without opening a browser", CLI_ALL, CLI_ONCE},
};

/* --- the certificate, as a browser sees it --------------------------------------------------- */

/* By the CAs of this machine, and by the name in the address. */
static bool is_trusted(const struct cli_door *door)
{
	CURL *curl = curl_easy_init();
	CURLcode code;

	if (!curl)
		abort();
	(void)curl_easy_setopt(curl, CURLOPT_URL, door->address);
	(void)curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L);
	(void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, 5L);
	if (door->is_loopback)
		(void)curl_easy_setopt(curl, CURLOPT_PROXY, "");
	code = curl_easy_perform(curl);
	curl_easy_cleanup(curl);
	return code == CURLE_OK;
}

static void tell_certificate(struct cli *cli)
{
	const struct cli_door *door = cli->door;
	const char *name = NULL;

	if (door->is_https && !is_trusted(door) && door->identity.ca &&
	    cli_certificate_name(cli, door->identity.ca, &name) == CLI_OK)
		cli_say("The browser will ask whether you trust the certificate, which is issued "
			"by the CA \"%s\".",
			name);
}

/* --- the browser ----------------------------------------------------------------------------- */

#ifdef __APPLE__
#define IS_MACOS true
#else
#define IS_MACOS false
#endif

static bool has_display(void)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	return IS_MACOS || getenv("DISPLAY") || getenv("WAYLAND_DISPLAY");
}

/* What a program is called with everybody on the machine may read. So the browser is given a file
 * that only its owner may, which leads it on. NULL: there is no place for one. */
static const char *write_guide(struct cli *cli, const char *address)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	const char *folder = getenv("XDG_RUNTIME_DIR") ? getenv("XDG_RUNTIME_DIR") : getenv("HOME");
	const char *path =
	    shk_arena_printf(&cli->arena, "%s/.shikirictl-ui.html", folder ? folder : "");
	int fd;
	bool is_written;

	(void)unlink(path); /* the one before; usually there is none */
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return NULL;
	is_written = dprintf(fd,
			     "<!doctype html><meta charset=\"utf-8\"><title>shikiri</title>"
			     "<meta http-equiv=\"refresh\" content=\"0; url=%s\">\n",
			     address) > 0;
	return close(fd) == 0 && is_written ? path : NULL;
}

static void open_browser(struct cli *cli, const char *address, bool is_secret)
{
	const char *argv[] = {IS_MACOS ? "open" : "xdg-open",
			      is_secret ? write_guide(cli, address) : address, NULL};

	if (argv[1])
		cli_program_launch(argv);
}

static int64_t next_renewal_s(const struct cli_door *door)
{
	int64_t now_s = shk_clock_wall_s();
	int64_t expires_s = door->config.plugin.expires_s;

	return expires_s > now_s && expires_s < now_s + RENEW_S ? expires_s : now_s + RENEW_S;
}

/* The status of a request without a body; 401 if the login fails, and 503 without a response. */
static long status_of(struct cli *cli, const char *method, const char *path)
{
	const struct cli_call call = {.method = method, .path = path};
	struct cli_reply reply = {0};
	enum cli_exit exit = cli_exchange(cli, &call, &reply);

	shk_buf_fini(&reply.body);
	if (exit == CLI_OK)
		return reply.status;
	return exit == CLI_FORBIDDEN ? 401 : 503;
}

/* Gives the dashboard's session the current token. False: there is no point in trying again. */
static bool renew_session(struct cli *cli, const char *link_id)
{
	bool rereads = cli->door->config.token_file && cli_login_is_renewable(cli->door);
	enum cli_exit exit = rereads ? cli_login_renew(cli) : CLI_OK;
	long status;

	if (exit != CLI_OK)
		return exit != CLI_FORBIDDEN;
	status = status_of(cli, "PUT",
			   shk_arena_printf(&cli->arena, "/ui/links/%s", cli_escape(cli, link_id)));
	return status != 401 && status != 404;
}

/* Keeps the session's token current, until the port-forward stops or no longer leads to the daemon
 * that has the session. */
static void stay(struct cli *cli, const char *link_id)
{
	const struct cli_door *door = cli->door;
	const unsigned n_forwards = door->n_forwards;
	bool renews = link_id[0] && cli_login_is_renewable(door);
	int64_t due_s = next_renewal_s(door);
	int64_t check_ms = shk_clock_boot_ms() + CHECK_MS;
	long status = 200;

	while (status != 503 && door->n_forwards == n_forwards &&
	       cli_program_drain(&door->forward, LOOK_MS)) {
		if (renews && shk_clock_wall_s() >= due_s) {
			renews = renew_session(cli, link_id);
			due_s = next_renewal_s(door);
		} else if (status != 401 && shk_clock_boot_ms() >= check_ms) {
			status = status_of(cli, "GET", CLI_API "/whoami");
			check_ms = shk_clock_boot_ms() + CHECK_MS;
		}
	}
}

static bool reconnect(struct cli *cli)
{
	int64_t deadline_ms = shk_clock_boot_ms() + RECONNECT_MS;

	cli_say("Lost the connection to shikirid. Reconnecting.");
	while (shk_clock_boot_ms() < deadline_ms) {
		cli_forward_renew(cli, cli->door, NULL);
		if (status_of(cli, "GET", CLI_API "/whoami") != 503)
			return true;
		(void)poll(NULL, 0, CHECK_MS);
	}
	cli_say("error: kubectl port-forward to shikirid has stopped");
	cli_say("next: run the command again to reopen the dashboard");
	return false;
}

/* Printed first, for whoever has no browser here, or another one in mind. */
static enum cli_exit show(struct cli *cli, const char *address)
{
	bool is_secret = strchr(address, '#') != NULL;

	shk_buf_printf(&cli->out, "%s\n", address);
	if (!cli_flush(cli))
		return CLI_FAILURE;
	if (is_secret)
		cli_say("This sign-in URL works once and expires in one minute.");
	tell_certificate(cli);
	if (!cli_has(cli, "no-browser") && has_display())
		open_browser(cli, address, is_secret);
	return CLI_OK;
}

static enum cli_exit sign_in(struct cli *cli, const char **ret_link_id)
{
	const struct cli_call call = {.method = "POST", .path = "/ui/links"};
	const struct shk_value *link = NULL;
	enum cli_exit exit = cli_request_value(cli, &call, &link);

	if (exit != CLI_OK)
		return exit;
	*ret_link_id = shk_value_string_at(link, "id");
	return show(cli, shk_arena_printf(&cli->arena, "%s%s", cli->door->address,
					  shk_value_string_at(link, "path")));
}

static enum cli_exit run(struct cli *cli)
{
	const char *link_id = "";
	enum cli_exit exit;

	if (cli->n_words != 0)
		return cli_usage("ui takes no arguments");
	exit = sign_in(cli, &link_id);
	if (exit != CLI_OK || cli->door->forward.pid == 0)
		return exit;
	cli->door->keeps_port = true;
	while (exit == CLI_OK) {
		cli_say(
		    "The dashboard is available while this command runs. Press Ctrl-C to stop.");
		stay(cli, link_id);
		if (!reconnect(cli))
			return CLI_UNREACHABLE;
		/* Sessions are in the daemon's memory, so a new leader has none. */
		if (!link_id[0] || !renew_session(cli, link_id))
			exit = sign_in(cli, &link_id);
	}
	return exit;
}

const struct cli_verb cli_verb_ui = {
    .name = "ui",
    .arguments = "[--no-browser]",
    .summary = "Open the dashboard, signed in with your current credentials",
    .examples = "ui --no-browser",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .run = run,
};
