/* set_grant.c - a tenant's quota for a while, as a grant on top of the permanent one. */
#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/core/charge.h"
#include "shikiri/wire/json.h"

#include "objects.h"
#include "set.h"

/* What is asked for beyond what the quota gives anyway, in parts. */
struct raise {
	int64_t guaranteed;
	int64_t ceiling;
	int64_t until_s;
};

/* People leave out the seconds, or all but the date. */
static bool read_time(struct cli *cli, const char *text, int64_t *ret_s)
{
	const size_t to_minute = strlen("2026-12-24T18:00");
	const char *whole =
	    strlen(text) > to_minute
		? shk_arena_printf(&cli->arena, "%.*s:00%s", (int)to_minute, text, text + to_minute)
		: shk_arena_printf(&cli->arena, "%sT00:00:00Z", text);

	return shk_time_parse(shk_sv(text), ret_s) || shk_time_parse(shk_sv(whole), ret_s);
}

/* Durations are those of Kubernetes, which end at hours. */
static enum cli_exit refuse_period(struct cli *cli, const char *period)
{
	int n = (int)strspn(period, "0123456789.");
	const char *rest = period + n + strspn(period + n, "adeksyw");
	int64_t hours = period[n] == 'w' ? 7 * 24 : 24;
	int64_t ms = 0;
	int64_t rest_ms = 0;
	char text[48];

	if ((period[n] != 'd' && period[n] != 'w') ||
	    !shk_duration_ms(shk_sv(shk_arena_printf(&cli->arena, "%.*sh", n, period)), &ms) ||
	    (*rest && !shk_duration_ms(shk_sv(rest), &rest_ms)) || ms < 1000)
		return cli_usage("--for must be a duration like 8h, not \"%s\"", period);
	(void)cli_usage("--for has no unit above hours, so it does not take \"%s\"", period);
	cli_say("next: %s",
		cli_command_with(cli, "for",
				 shk_duration_print(ms * hours + rest_ms, text, sizeof text)));
	return CLI_USAGE;
}

static enum cli_exit read_until(struct cli *cli, int64_t *ret_until_s)
{
	const char *period = cli_value(cli, "for");
	const char *until = cli_value(cli, "until");
	int64_t ms = 0;

	if (period && until)
		return cli_usage("--for and --until are mutually exclusive");
	if (until && !read_time(cli, until, ret_until_s))
		return cli_usage(
		    "--until must be a date or a time like 2026-12-24T18:00Z, not \"%s\"", until);
	if (until)
		return *ret_until_s > shk_clock_wall_s()
			   ? CLI_OK
			   : cli_usage("--until %s is in the past", until);
	assert(period);
	if (!shk_duration_ms(shk_sv(period), &ms) || ms < 1000)
		return refuse_period(cli, period);
	*ret_until_s = shk_clock_wall_s() + ms / 1000;
	return CLI_OK;
}

static enum cli_exit read_wanted(const struct cli *cli, const char *amount, int64_t now,
				 int64_t *ret_more)
{
	const char *text = cli_value(cli, amount);
	int64_t wanted = now;

	if (text && !shk_decimal_parts(shk_sv(text), &wanted))
		return cli_usage("--%s must be an amount like 12 or 0.5, not \"%s\"", amount, text);
	if (wanted < now)
		return cli_usage("a grant can only raise a quota: --%s is below the current value",
				 amount);
	*ret_more = wanted - now;
	return CLI_OK;
}

static bool is_unlimited(const struct shk_value *entry)
{
	return shk_str_equals(shk_value_string_at(entry, "ceiling"), "unlimited");
}

/* A guarantee above the ceiling takes the ceiling along. */
static enum cli_exit compare(const struct cli *cli, const struct shk_value *entry,
			     struct raise *raise)
{
	int64_t guaranteed = cli_quota_amount(entry, "guaranteed", 0);
	int64_t ceiling = cli_quota_amount(entry, "ceiling", guaranteed);
	enum cli_exit exit = read_wanted(cli, "guaranteed", guaranteed, &raise->guaranteed);

	if (exit == CLI_OK && is_unlimited(entry) && cli_has(cli, "ceiling"))
		return cli_usage("the tenant's ceiling is unlimited, so remove --ceiling");
	if (exit == CLI_OK)
		exit = read_wanted(cli, "ceiling", ceiling, &raise->ceiling);
	if (exit != CLI_OK || guaranteed + raise->guaranteed <= ceiling + raise->ceiling)
		return exit;
	if (cli_has(cli, "ceiling"))
		return cli_usage("--ceiling is below --guaranteed");
	raise->ceiling = guaranteed + raise->guaranteed - ceiling;
	return CLI_OK;
}

/* A name has lower case letters, digits and dashes. */
static char name_char(char c)
{
	return isalnum((unsigned char)c) ? (char)tolower((unsigned char)c) : '-';
}

/* Long units differ only near their end. */
static const char *abbreviate(const char *text, struct shk_arena *arena)
{
	if (strlen(text) <= 20)
		return text;
	return shk_arena_printf(arena, "%.14s-%05x", text,
				(unsigned)(shk_str_hash(text) & 0xfffffU));
}

/* As unlike others as tenant, unit and time are. */
static const char *name_grant(struct cli *cli, const char *tenant, int64_t until_s)
{
	char time[32];
	char *name = shk_arena_printf(&cli->arena, "%.20s-%s-%s", tenant,
				      abbreviate(cli_value(cli, "unit"), &cli->arena),
				      shk_time_print(until_s, time, sizeof time));

	for (char *at = name; *at; at++)
		*at = name_char(*at);
	return name;
}

static void write_grant(struct cli *cli, const char *tenant, const char *name,
			const struct raise *raise, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "name", name);
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	shk_json_string(&json, "tenant", tenant);
	shk_json_string(&json, "unit", cli_value(cli, "unit"));
	shk_json_parts_exact(&json, "ceiling", raise->ceiling);
	if (raise->guaranteed > 0)
		shk_json_parts_exact(&json, "guaranteed", raise->guaranteed);
	shk_json_time(&json, "until", raise->until_s);
	shk_json_string(&json, "reason", cli_value(cli, "reason"));
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

/* An active grant for the same tenant and unit. */
struct earlier {
	const char *name;
	const char *version;
	const char *until;
	struct raise raise;
	bool is_own; /* set quota created it. A file's next apply would undo any other change. */
	bool is_replaced; /* It gets the new expiry. */
	bool is_counted;  /* Its amounts have been taken from the request's rest. */
};

struct request {
	const char *tenant;
	const struct shk_value *entry; /* This is the permanent quota in the unit. */
	const struct shk_value *list;  /* These are the grants of all tenants. */
	bool names_guarantee;
	bool names_ceiling;
	struct earlier *earlier;
	size_t n_earlier;
	struct raise rest; /* The earlier grants do not give this. */
	const struct earlier *obstacle;
	bool is_sum; /* The problem is of the obstacle together with the counted grants. */
};

/* The time in the name is the first expiry, and a number may have replaced its end. */
static bool is_own_name(struct cli *cli, const char *tenant, const char *name)
{
	const char *own = name_grant(cli, tenant, 0);
	size_t n = strlen(own) - strlen("1970-01-01t00-00-00z");

	return strncmp(name, own, n) == 0 && fnmatch("[0-9]*-*-*t*-*-*", name + n, 0) == 0;
}

static void find_earlier(struct cli *cli, struct request *request)
{
	const struct shk_value *all = shk_value_get(request->list, "items");

	request->earlier = SHK_NEW_ARRAY(&cli->arena, shk_value_size(all), struct earlier);
	for (size_t i = 0; i < shk_value_size(all); i++) {
		const struct shk_value *item = shk_value_at(all, i);
		const struct shk_value *spec = shk_value_get(item, "spec");
		struct earlier one = {.name = shk_value_string_at(item, "metadata.name"),
				      .version =
					  shk_value_string_at(item, "metadata.resourceVersion"),
				      .until = shk_value_string_at(spec, "until"),
				      .raise.guaranteed = cli_quota_amount(spec, "guaranteed", 0)};

		if (!shk_str_equals(shk_value_string_at(spec, "tenant"), request->tenant) ||
		    !shk_unit_equals(shk_value_string_at(spec, "unit"), cli_value(cli, "unit")) ||
		    !shk_time_parse(shk_sv(one.until), &one.raise.until_s) ||
		    one.raise.until_s <= shk_clock_wall_s())
			continue;
		one.raise.ceiling = cli_quota_amount(spec, "ceiling", one.raise.guaranteed);
		one.is_own = is_own_name(cli, request->tenant, one.name);
		request->earlier[request->n_earlier++] = one;
	}
}

/* Returns the problem, which completes a sentence about the grant. */
static const char *blocked_by(struct request *request, const struct earlier *earlier,
			      const char *problem)
{
	request->obstacle = earlier;
	return problem;
}

static const char *blocked_by_sum(struct request *request, const struct earlier *earlier,
				  const char *problem)
{
	request->is_sum = true;
	return blocked_by(request, earlier, problem);
}

static bool is_within(const struct raise *part, const struct raise *whole)
{
	return part->guaranteed <= whole->guaranteed && part->ceiling <= whole->ceiling;
}

/* Whether the grant raises a limit that the command was given, or that it has to raise. */
static bool overlaps(const struct request *request, const struct raise *old)
{
	return (old->guaranteed > 0 && request->names_guarantee) ||
	       (old->ceiling > 0 && (request->names_ceiling || request->rest.ceiling > 0));
}

/* Such a grant gives its part for the whole time, without a change. */
static bool stays(const struct earlier *earlier, const struct raise *wanted)
{
	return earlier->raise.until_s > wanted->until_s ||
	       (earlier->raise.until_s == wanted->until_s &&
		!(earlier->is_own && is_within(&earlier->raise, wanted)));
}

/* ret_last is the last grant that stays, if there is one. Returns a problem, or NULL. */
static const char *count_staying(struct request *request, const struct raise *wanted,
				 const struct earlier **ret_last)
{
	struct raise *rest = &request->rest;

	for (size_t i = 0; i < request->n_earlier; i++) {
		struct earlier *one = &request->earlier[i];

		if (!stays(one, wanted) || !overlaps(request, &one->raise))
			continue;
		if ((request->names_guarantee && one->raise.guaranteed > rest->guaranteed) ||
		    (request->names_ceiling && one->raise.ceiling > rest->ceiling))
			return blocked_by_sum(request, one, "already gives more");
		rest->guaranteed = shk_max(rest->guaranteed - one->raise.guaranteed, 0);
		rest->ceiling = shk_max(rest->ceiling - one->raise.ceiling, 0);
		one->is_counted = true;
		*ret_last = one;
	}
	return NULL;
}

static const char *blocked_by_excess(struct request *request, const struct earlier *earlier)
{
	bool exceeds_guarantee = earlier->raise.guaranteed > request->rest.guaranteed;

	if (exceeds_guarantee && request->names_guarantee)
		return blocked_by_sum(request, earlier,
				      "gives a higher guarantee than you ask for");
	if (earlier->raise.ceiling > request->rest.ceiling && request->names_ceiling)
		return blocked_by_sum(request, earlier, "gives a higher ceiling than you ask for");
	return blocked_by(request, earlier,
			  exceeds_guarantee
			      ? "also raises the guarantee, which would be extended with it"
			      : "also raises the ceiling, which would be extended with it");
}

/* Grants add up, so those that would end sooner are extended, and count too. Running pods may rely
 * on a grant, so none is lowered or shortened. Returns a problem, or NULL. */
static const char *count_earlier(struct request *request)
{
	const struct raise wanted = request->rest;
	const struct earlier *staying = NULL;
	const char *problem = count_staying(request, &wanted, &staying);
	bool is_given = staying && is_within(&request->rest, &(struct raise){0});

	for (size_t i = 0; i < request->n_earlier && !problem; i++) {
		struct earlier *one = &request->earlier[i];

		if (stays(one, &wanted) || !overlaps(request, &one->raise))
			continue;
		if (!one->is_own)
			return blocked_by(request, one,
					  "raises this quota too, and is not from set quota");
		if (!is_within(&one->raise, &request->rest))
			return blocked_by_excess(request, one);
		request->rest.guaranteed -= one->raise.guaranteed;
		request->rest.ceiling -= one->raise.ceiling;
		one->is_replaced = one->is_counted = true;
	}
	return !problem && is_given
		   ? blocked_by_sum(request, staying, "already gives that for at least as long")
		   : problem;
}

/* Returns the subject of the problem's sentence. */
static const char *name_obstacle(struct cli *cli, const struct request *request)
{
	const char *others = "";

	for (size_t i = 0; request->is_sum && i < request->n_earlier; i++) {
		const struct earlier *one = &request->earlier[i];

		if (one->is_counted && one != request->obstacle)
			others = shk_arena_printf(&cli->arena, "%s%s %s", others,
						  *others ? " and" : ", together with", one->name);
	}
	return shk_arena_printf(&cli->arena, "%s%s%s", request->obstacle->name, others,
				*others ? "," : "");
}

/* If the command names one limit, tries it with the other at its present value. */
static void suggest_both(struct cli *cli, struct request trial, struct raise wanted)
{
	int64_t guaranteed = cli_quota_amount(trial.entry, "guaranteed", 0);
	int64_t ceiling = cli_quota_amount(trial.entry, "ceiling", guaranteed);
	bool adds_ceiling = !trial.names_ceiling;
	struct raise active = {0};
	char text[32];

	if ((trial.names_guarantee && trial.names_ceiling) || is_unlimited(trial.entry))
		return;
	for (size_t i = 0; i < trial.n_earlier; i++) {
		active.guaranteed += trial.earlier[i].raise.guaranteed;
		active.ceiling += trial.earlier[i].raise.ceiling;
	}
	if (adds_ceiling)
		wanted.ceiling = shk_max(wanted.ceiling, active.ceiling);
	else
		wanted.guaranteed = active.guaranteed;
	guaranteed += wanted.guaranteed;
	ceiling += wanted.ceiling;
	trial.rest = wanted;
	trial.names_guarantee = trial.names_ceiling = true;
	if (guaranteed > ceiling || count_earlier(&trial))
		return;
	cli_say("next: to raise both limits for the whole time, run: %s",
		cli_command_with(
		    cli, adds_ceiling ? "ceiling" : "guaranteed",
		    shk_parts_exact(adds_ceiling ? ceiling : guaranteed, text, sizeof text)));
}

static bool is_taken(const struct request *request, const char *name)
{
	const struct shk_value *all = shk_value_get(request->list, "items");

	for (size_t i = 0; i < shk_value_size(all); i++) {
		if (shk_str_equals(shk_value_string_at(shk_value_at(all, i), "metadata.name"),
				   name))
			return true;
	}
	return false;
}

/* A number replaces the seconds, because a longer name may not be valid. */
static const char *find_free_name(struct cli *cli, const struct request *request)
{
	const char *first = name_grant(cli, request->tenant, request->rest.until_s);
	const char *name = first;

	for (int i = 2; is_taken(request, name); i++)
		name = shk_arena_printf(&cli->arena, "%.*sn%d",
					(int)(strlen(first) - strlen("00z")), first, i);
	return name;
}

/* Without an earlier one, the grant is new. based_on is that of cli_change. */
static enum cli_exit send_grant(struct cli *cli, const struct request *request,
				const struct earlier *earlier, const struct raise *raise,
				const struct shk_value *based_on)
{
	const char *name = earlier ? earlier->name : find_free_name(cli, request);
	const char *version = earlier ? earlier->version : NULL;
	struct shk_arena *arena = &cli->arena;
	struct shk_buf text = {0};
	char time[32];
	enum cli_exit exit;

	write_grant(cli, request->tenant, name, raise, &text);
	exit = cli_change(
	    cli, &(struct cli_change){
		     .method = version ? "PUT" : "POST",
		     .path = version ? shk_arena_printf(arena, "grants/%s", cli_escape(cli, name))
				     : "grants",
		     .if_match = version ? shk_arena_printf(arena, "\"%s\"", version) : NULL,
		     .content_type = "application/json",
		     .body = &text,
		     .object = shk_arena_printf(arena, "grant/%s", name),
		     .done = shk_arena_printf(arena, "%s: expires at %s",
					      version ? "replaced" : "created",
					      shk_time_print(raise->until_s, time, sizeof time)),
		     .based_on = based_on,
		 });
	shk_buf_fini(&text);
	return exit;
}

/* The first grant also gets the rest, so that write fails if a concurrent command has added to the
 * grants. No step takes anything away, so a failure may stop at any. */
static enum cli_exit send_grants(struct cli *cli, const struct request *request)
{
	struct raise rest = request->rest;
	enum cli_exit exit = CLI_OK;
	bool is_sent = false;

	for (size_t i = 0; i < request->n_earlier && exit == CLI_OK; i++) {
		const struct earlier *one = &request->earlier[i];
		const struct raise raise = {.guaranteed = one->raise.guaranteed + rest.guaranteed,
					    .ceiling = one->raise.ceiling + rest.ceiling,
					    .until_s = rest.until_s};

		if (!one->is_replaced)
			continue;
		exit = send_grant(cli, request, one, &raise, is_sent ? NULL : request->list);
		rest.guaranteed = rest.ceiling = 0;
		is_sent = true;
	}
	return is_sent ? exit : send_grant(cli, request, NULL, &rest, request->list);
}

static enum cli_exit raise_quota(struct cli *cli, const char *tenant, const struct shk_value *quota,
				 const struct raise *raise)
{
	struct request request = {
	    .tenant = tenant,
	    .entry = shk_value_get(shk_value_get(quota, "spec"), cli_value(cli, "unit")),
	    .names_guarantee = cli_has(cli, "guaranteed"),
	    .names_ceiling = cli_has(cli, "ceiling"),
	    .rest = *raise,
	};
	enum cli_exit exit = cli_get_list(cli, CLI_API "/grants", &request.list);
	const char *problem;

	if (exit != CLI_OK)
		return exit;
	find_earlier(cli, &request);
	problem = count_earlier(&request);
	if (problem) {
		cli_say("error: grant %s %s. It expires at %s; change it with \"edit grant %s\"",
			name_obstacle(cli, &request), problem, request.obstacle->until,
			request.obstacle->name);
		suggest_both(cli, request, *raise);
		return CLI_CONFLICT;
	}
	if (!is_within(raise, &(struct raise){0}))
		return send_grants(cli, &request);
	cli_print_change(cli,
			 &(struct cli_change){
			     .object = shk_arena_printf(&cli->arena, "tenant/%s", tenant),
			     .why_unchanged = "its permanent quota gives that already",
			 },
			 quota, true);
	return CLI_OK;
}

enum cli_exit cli_set_grant(struct cli *cli, const char *tenant)
{
	const struct shk_value *quota = NULL;
	const struct shk_value *entry;
	struct raise raise = {0};
	enum cli_exit exit;

	if (!cli_has(cli, "reason"))
		return cli_usage(
		    "a temporary quota needs --reason TEXT, which is stored in the grant");
	if (cli_has(cli, "lendable"))
		return cli_usage("--lendable can't be set temporarily");
	exit = read_until(cli, &raise.until_s);
	if (exit != CLI_OK)
		return exit;
	exit = cli_get(
	    cli,
	    shk_arena_printf(&cli->arena, CLI_API "/tenants/%s/quota", cli_escape(cli, tenant)),
	    &quota);
	if (exit != CLI_OK)
		return exit;
	entry = shk_value_get(shk_value_get(quota, "spec"), cli_value(cli, "unit"));
	if (!entry) {
		cli_say("error: tenant %s has no limit in %s that a grant could raise; "
			"write the unit as \"get quotas\" lists it",
			tenant, cli_value(cli, "unit"));
		return CLI_CONFLICT;
	}
	if (cli_has(cli, "guaranteed") && !shk_value_get(entry, "guaranteed")) {
		cli_say("error: tenant %s has no guarantee in %s that a grant could raise", tenant,
			cli_value(cli, "unit"));
		return CLI_CONFLICT;
	}
	exit = compare(cli, entry, &raise);
	if (exit == CLI_OK)
		exit = raise_quota(cli, tenant, quota, &raise);
	if (exit == CLI_OK && raise.ceiling > 0 && !cli_has(cli, "ceiling") && !is_unlimited(entry))
		cli_say(CEILING_FOLLOWS);
	return exit;
}
