#include "spending.h"

/* --- from the ledger -------------------------------------------------------------------------- */

static void credit_account(struct shk_meter *meters, const struct shk_ledger_account *account,
			   enum shk_calendar calendar, int64_t now_s)
{
	static const enum shk_unit units[SHK_SPENDING_COUNT] = {SHK_UNIT_GPU_EQUIVALENTS,
								SHK_UNIT_COST_PER_HOUR};

	/* Waiting costs nothing. */
	for (int what = 0; !account->held_by && what < SHK_SPENDING_COUNT; what++) {
		shk_meter_run(&meters[what], now_s);
		shk_meter_credit(&meters[what], calendar, &account->used[units[what]]);
	}
}

static bool has_used(const struct shk_ledger_account *account)
{
	const struct shk_hours nothing = {0, 0};

	return shk_hours_compare(&account->used[SHK_UNIT_GPU_EQUIVALENTS], &nothing) != 0 ||
	       shk_hours_compare(&account->used[SHK_UNIT_COST_PER_HOUR], &nothing) != 0;
}

/* What ended in the running month or week. */
static enum shk_status credit(struct shk_world *world, const struct shk_env *env,
			      enum shk_calendar calendar, struct shk_error *err)
{
	struct shk_books *books = &world->next->books;
	const struct shk_period period = shk_calendar_period(calendar, env->now_s);
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(env->ledger, &period, shk_ledger_seq(env->ledger));
	const struct shk_ledger_account *accounts = NULL;
	enum shk_status status;
	bool done = false;
	size_t n = 0;

	status = shk_ledger_usage_step(usage, SIZE_MAX, &done, err);
	if (!status)
		accounts = shk_ledger_usage_accounts(usage, &n);
	for (size_t i = 0; i < n; i++) {
		credit_account(shk_books_spending(books, accounts[i].tenant)->meters, &accounts[i],
			       calendar, env->now_s);
		if (accounts[i].subtenant && has_used(&accounts[i]))
			credit_account(shk_books_spending(books, accounts[i].subtenant)->meters,
				       &accounts[i], calendar, env->now_s);
	}
	shk_ledger_usage_free(usage);
	return status;
}

static void reset_meters(struct shk_books *books, int64_t now_s)
{
	for (size_t i = 0; i < books->n_tenants; i++) {
		for (int what = 0; what < SHK_SPENDING_COUNT; what++)
			books->tenants[i].spent.meters[what] = (struct shk_meter){.at_s = now_s};
	}
}

static void start_meters(struct shk_world *world, const struct shk_env *env)
{
	struct shk_books *books = &world->next->books;
	const struct shk_alloc *const *allocs;
	struct shk_arena scratch;
	size_t n;

	reset_meters(books, env->now_s);
	reset_meters(shk_books_open_subtenants(books), env->now_s);
	shk_arena_init(&scratch, 0);
	allocs = shk_edition_holdings(world->next, &scratch, &n);
	for (size_t i = 0; i < n; i++) {
		if (shk_alloc_is_confirmed(allocs[i]))
			shk_books_meter(books, allocs[i], +1, env->now_s);
	}
	shk_arena_fini(&scratch);
}

enum shk_status shk_spending_load(struct shk_world *world, const struct shk_env *env,
				  struct shk_error *err)
{
	enum shk_status status;

	start_meters(world, env);
	status = credit(world, env, SHK_CALENDAR_MONTH, err);
	return status ? status : credit(world, env, SHK_CALENDAR_WEEK, err);
}

/* --- who is told ------------------------------------------------------------------------------ */

/* What a tenant has come to: 0, 80 or 100 hundredths of one of its budgets. */
struct mark {
	int64_t percent;
	enum shk_spending what;
};

static struct mark mark_of(const struct shk_books *books, const struct shk_tenant *tenant,
			   int64_t now_s)
{
	struct mark mark = {0, SHK_SPENDING_GPU_HOURS};

	for (int i = 0; i < SHK_SPENDING_COUNT; i++) {
		int64_t spent = shk_books_spent(books, tenant, (enum shk_spending)i, now_s);
		int64_t percent = spent >= 100 ? 100 : spent >= 80 ? 80 : 0;

		if (percent > mark.percent)
			mark = (struct mark){percent, (enum shk_spending)i};
	}
	return mark;
}

/* Of which somebody was told in the running period. */
static int64_t told(const struct shk_spent *spent, const struct shk_tenant *tenant, int64_t now_s)
{
	struct shk_period period = shk_calendar_period(tenant->budget.period, now_s);

	return spent->told_from_s == period.from_s ? spent->told : 0;
}

static bool has_news(const struct shk_books *books, const struct shk_tenant *tenant, int64_t now_s)
{
	const struct shk_books_tenant *found = shk_books_tenant(books, tenant->name);

	return found && tenant->budget.period != SHK_CALENDAR_NONE &&
	       mark_of(books, tenant, now_s).percent > told(&found->spent, tenant, now_s);
}

static bool has_ended(enum shk_calendar calendar, int64_t since_s, int64_t now_s)
{
	return shk_calendar_period(calendar, since_s).to_s <= now_s;
}

/* The clock was put back, to a period that the meters know nothing of any more. */
static bool is_forgotten(const struct shk_books *books, int64_t now_s)
{
	for (size_t i = 0; i < books->n_tenants; i++) {
		int64_t at_s = books->tenants[i].spent.meters[SHK_SPENDING_GPU_HOURS].at_s;

		if (now_s < shk_calendar_period(SHK_CALENDAR_MONTH, at_s).from_s ||
		    now_s < shk_calendar_period(SHK_CALENDAR_WEEK, at_s).from_s)
			return true;
	}
	return false;
}

bool shk_spending_is_due(const struct shk_state *state, int64_t now_s)
{
	const struct shk_edition *edition = state->current;
	const struct shk_documents *documents = edition->view.tenancy->documents;
	size_t i = 0;

	if (state->ledger_down || !edition->is_known)
		return false;
	if (has_ended(SHK_CALENDAR_MONTH, state->spending_looked_s, now_s) ||
	    has_ended(SHK_CALENDAR_WEEK, state->spending_looked_s, now_s) ||
	    is_forgotten(&edition->books, now_s))
		return true;
	while (i < documents->n_tenants &&
	       !has_news(&edition->books, &documents->tenants[i], now_s))
		i++;
	return i < documents->n_tenants;
}

static enum shk_status tell(struct shk_step *step, struct shk_command *command,
			    const struct shk_tenant *tenant, const struct mark *mark,
			    struct shk_error *err)
{
	const char *calendar = shk_calendar_name(tenant->budget.period);
	const char *what = shk_spending_names[mark->what];
	const struct shk_ledger_audit row = {
	    .verb = "budget",
	    .object = shk_arena_printf(&step->arena, "Tenant/%s", tenant->name),
	    .tenant = tenant->name,
	    .reason = shk_arena_printf(&step->arena, "%lld %% of this %s's %s are used up",
				       (long long)mark->percent, calendar, what),
	};
	struct shk_period period = shk_calendar_period(tenant->budget.period, step->env->now_s);
	bool is_known = false;
	enum shk_status status =
	    shk_ledger_audited(step->env->ledger, &row, period.from_s, &is_known, err);

	/* Before a restart, perhaps. */
	if (status || is_known)
		return status;
	status = shk_step_write(step, err);
	return status ? status : shk_step_audit(step, command, &row, err);
}

/* Who waits for the next period is asked again when it begins. */
static enum shk_status look(struct shk_step *step, struct shk_command *command,
			    const struct shk_tenant *tenant, struct shk_error *err)
{
	int64_t now_s = step->env->now_s;
	struct shk_books *books = &step->world.next->books;
	struct shk_spent *spent = shk_books_spending(books, tenant->name);
	struct mark mark = mark_of(books, tenant, now_s);
	int64_t known = told(spent, tenant, now_s);
	enum shk_status status = SHK_OK;

	if (spent->told == 100 && known == 0)
		step->world.loosened = true;
	if (mark.percent > known)
		status = tell(step, command, tenant, &mark, err);
	spent->told = mark.percent > known ? mark.percent : known;
	spent->told_from_s = shk_calendar_period(tenant->budget.period, now_s).from_s;
	return status;
}

static void run_meters(struct shk_books *books, int64_t now_s)
{
	for (size_t i = 0; i < books->n_tenants; i++) {
		for (int what = 0; what < SHK_SPENDING_COUNT; what++)
			shk_meter_run(&books->tenants[i].spent.meters[what], now_s);
	}
}

enum shk_status shk_spending_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *err)
{
	const struct shk_documents *documents = step->world.next->view.tenancy->documents;
	struct shk_books *books = &step->world.next->books;
	enum shk_status status = SHK_OK;

	if (is_forgotten(books, step->env->now_s))
		status = shk_spending_load(&step->world, step->env, err);
	step->state->spending_looked_s = step->env->now_s;
	step->world.changed = true;
	run_meters(books, step->env->now_s);
	/* A subtenant's budget may have begun anew, or it may be idle now. */
	run_meters(shk_books_open_subtenants(books), step->env->now_s);
	step->world.loosened |= step->world.next->subtenants.n > 0;
	for (size_t i = 0; !status && i < documents->n_tenants; i++) {
		if (documents->tenants[i].budget.period != SHK_CALENDAR_NONE)
			status = look(step, command, &documents->tenants[i], err);
	}
	return status;
}
