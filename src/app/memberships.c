#include "shikiri/app/memberships.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "service_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "survey.h"

#define N_USERS     ((size_t)1024) /* who are remembered */
#define MOST_OPEN   ((size_t)16)   /* reviews of searches, so that logins wait behind few */
#define MOST_HELD   ((size_t)16)   /* users whose requests hold a connection during their search */
#define PATIENCE_MS INT64_C(5000)  /* for how long they do */

struct waiter {
	struct waiter *next;
	struct shk_answer *answer;
};

struct user {
	struct shk_service *service;
	struct shk_arena arena;
	const char *key; /* the person as a review names it */
	struct shk_person person;
	struct shk_survey survey;
	bool is_open;    /* a review is under way */
	bool is_urgent;  /* and the user could not be served when it was sent */
	bool has_failed; /* the survey rests until the user's next request */
	int64_t asked_ms;
	int64_t held_until_ms;
	struct shk_answer reply;
	struct waiter *waiters;
};

struct shk_memberships {
	pthread_mutex_t lock; /* guards all that follows */
	bool is_dispatching;
	struct user users[N_USERS];
	size_t n_users;
};

struct shk_memberships *shk_memberships_new(void)
{
	struct shk_memberships *memberships = calloc(1, sizeof *memberships);

	if (!memberships || pthread_mutex_init(&memberships->lock, NULL) != 0)
		abort();
	return memberships;
}

static void user_fini(struct user *user)
{
	shk_survey_fini(&user->survey);
	shk_arena_fini(&user->arena);
}

void shk_memberships_free(struct shk_memberships *memberships)
{
	if (!memberships)
		return;
	for (size_t i = 0; i < memberships->n_users; i++)
		user_fini(&memberships->users[i]);
	(void)pthread_mutex_destroy(&memberships->lock);
	free(memberships);
}

static bool is_held(const struct user *user, int64_t now_ms)
{
	return user->survey.is_searching && now_ms < user->held_until_ms;
}

/* A small cluster is searched whole before the first answer. On a large one, one tenant will do. */
static bool needs_search(const struct user *user, int64_t now_ms)
{
	return is_held(user, now_ms) || (user->survey.n_found == 0 && !user->survey.has_searched);
}

static bool is_known(const struct user *user, int64_t now_ms)
{
	return now_ms < user->survey.valid_until_ms && !needs_search(user, now_ms);
}

static bool is_same_party(const struct shk_person *a, const struct shk_person *b)
{
	return shk_sv_equals(shk_person_party(a), shk_person_party(b));
}

/* --- whose review is next --------------------------------------------------------------------- */

struct open_searches {
	const struct user *urgent[MOST_OPEN];
	size_t n_urgent;
	bool has_background;
};

static struct open_searches open_searches_of(const struct shk_memberships *memberships)
{
	struct open_searches open = {.n_urgent = 0};

	for (size_t i = 0; i < memberships->n_users; i++) {
		const struct user *user = &memberships->users[i];

		if (!user->is_open || user->survey.asks_renewal)
			continue;
		if (!user->is_urgent)
			open.has_background = true;
		else if (open.n_urgent < MOST_OPEN)
			open.urgent[open.n_urgent++] = user;
	}
	return open;
}

/* A namespace can have any number of service accounts, so they share a few of the places. */
static bool has_place(const struct open_searches *open, const struct user *user, int64_t now_ms)
{
	size_t n_own = 0;

	if (!needs_search(user, now_ms))
		return !open->has_background;
	if (open->n_urgent == MOST_OPEN)
		return false;
	for (size_t i = 0; i < open->n_urgent; i++)
		n_own += is_same_party(&open->urgent[i]->person, &user->person);
	return n_own < MOST_OPEN / 4;
}

/* Most members may create pods, so nobody's first permission waits for another's second. */
static bool goes_before(const struct shk_survey *a, const struct shk_survey *b)
{
	if (a->has_searched != b->has_searched)
		return b->has_searched;
	if (!a->has_searched && a->permission != b->permission)
		return a->permission < b->permission;
	return a->began_ms < b->began_ms;
}

/* A renewal needs no place, so others' searches lock nobody out. */
static struct user *next_user(struct shk_memberships *memberships, int64_t now_ms)
{
	const struct open_searches open = open_searches_of(memberships);
	struct user *next = NULL;

	for (size_t i = 0; i < memberships->n_users; i++) {
		struct user *user = &memberships->users[i];

		if (user->is_open || user->has_failed)
			continue;
		if (user->survey.is_renewing)
			return user;
		if (user->survey.is_searching &&
		    (!next || goes_before(&user->survey, &next->survey)) &&
		    has_place(&open, user, now_ms))
			next = user;
	}
	return next;
}

/* --- sending reviews -------------------------------------------------------------------------- */

static void answer_with(struct shk_answer *answer, enum shk_status status)
{
	if (status != SHK_OK)
		answer->status = shk_error_set(&answer->error, status,
					       "the search for the caller's tenants is incomplete");
	answer->done(answer);
}

static void release_waiters(struct user *user, int64_t now_ms)
{
	enum shk_status status = SHK_E_BUSY;

	if (is_known(user, now_ms))
		status = SHK_OK;
	else if (user->has_failed)
		status = SHK_E_UNAVAILABLE;
	else if (user->survey.is_renewing || is_held(user, now_ms))
		return;
	while (user->waiters) {
		struct waiter *waiter = user->waiters;

		user->waiters = waiter->next;
		answer_with(waiter->answer, status);
		free(waiter);
	}
}

static void on_reply(struct shk_answer *reply);

/* The lock is released meanwhile, because a review that cannot be queued is answered at once. */
static void send_review(struct user *user, int64_t now_ms)
{
	struct shk_service *service = user->service;
	const struct shk_edition *edition = shk_service_edition(service);

	user->is_open = shk_survey_next(&user->survey, shk_service_view(edition), now_ms);
	shk_service_edition_done(service, edition);
	if (!user->is_open)
		return;

	const struct shk_caller_question question = {.person = &user->person,
						     .access = user->survey.access};

	user->is_urgent = needs_search(user, now_ms);
	user->reply = (struct shk_answer){.done = on_reply, .context = user};
	shk_unlock(&service->memberships->lock);
	shk_service_inquire(service, &question, &user->reply);
	shk_lock(&service->memberships->lock);
}

/* Called with the lock. If a call is under way, that one sees the change. */
static void dispatch(struct shk_memberships *memberships)
{
	if (memberships->is_dispatching)
		return;
	memberships->is_dispatching = true;
	for (;;) {
		int64_t now_ms = shk_clock_boot_ms();
		struct user *user = next_user(memberships, now_ms);

		for (size_t i = 0; i < memberships->n_users; i++)
			release_waiters(&memberships->users[i], now_ms);
		if (!user)
			break;
		send_review(user, now_ms);
	}
	memberships->is_dispatching = false;
}

static void on_reply(struct shk_answer *reply)
{
	struct user *user = reply->context;
	struct shk_service *service = user->service;

	shk_lock(&service->memberships->lock);

	const struct shk_caller_question question = {.person = &user->person,
						     .access = user->survey.access};

	user->is_open = false;
	user->has_failed = reply->status != SHK_OK;
	if (!user->has_failed)
		shk_survey_record(&user->survey,
				  shk_service_told(service, &question, NULL, NULL) == SHK_TOLD_YES);
	dispatch(service->memberships);
	shk_unlock(&service->memberships->lock);
}

/* --- requests --------------------------------------------------------------------------------- */

static const char *key_of(const struct shk_person *person, struct shk_buf *text)
{
	shk_access_review_write(person, &(struct shk_access){.verb = "", .path = ""}, text);
	return text->data;
}

static struct user *find_user(struct shk_memberships *memberships, const char *key)
{
	for (size_t i = 0; i < memberships->n_users; i++) {
		if (shk_str_equals(memberships->users[i].key, key))
			return &memberships->users[i];
	}
	return NULL;
}

/* In a full table, the newcomer's own party gives way first. NULL: every slot is in use. */
static struct user *free_slot(struct shk_memberships *memberships, const struct shk_person *person)
{
	struct user *oldest[2] = {NULL, NULL}; /* of other parties, and of the same */

	if (memberships->n_users < N_USERS)
		return &memberships->users[memberships->n_users++];
	for (struct user *user = memberships->users; user < memberships->users + N_USERS; user++) {
		struct user **best = &oldest[is_same_party(&user->person, person)];

		if (!user->is_open && !user->waiters &&
		    (!*best || user->asked_ms < (*best)->asked_ms))
			*best = user;
	}
	return oldest[1] ? oldest[1] : oldest[0];
}

static struct user *add_user(struct shk_service *service, const struct shk_person *person,
			     const char *key)
{
	struct user *user = free_slot(service->memberships, person);

	if (!user)
		return NULL;
	user_fini(user);
	*user = (struct user){.service = service};
	user->key = shk_arena_strdup(&user->arena, key);
	user->person = shk_person_copy(person, &user->arena);
	return user;
}

static bool may_hold(const struct shk_memberships *memberships, int64_t now_ms)
{
	size_t n_held = 0;

	for (size_t i = 0; i < memberships->n_users; i++)
		n_held += is_held(&memberships->users[i], now_ms);
	return n_held < MOST_HELD;
}

static void resume(struct user *user, int64_t now_ms)
{
	struct shk_survey *survey = &user->survey;
	struct shk_arena scratch = {0};
	const char *const *cached;
	size_t n = shk_service_namespaces_of(user->service, &user->person, &scratch, &cached);

	if (!survey->is_renewing || user->has_failed)
		shk_survey_renew(survey, cached, n, now_ms);
	if (shk_survey_search_if_due(survey, now_ms) &&
	    (!survey->has_searched || survey->n_candidates == 0) &&
	    may_hold(user->service->memberships, now_ms))
		user->held_until_ms = now_ms + PATIENCE_MS;
	user->has_failed = false;
	user->asked_ms = now_ms;
	shk_arena_fini(&scratch);
}

bool shk_memberships_are_known(struct shk_service *service, const struct shk_person *person)
{
	struct shk_buf text = {0};
	const char *key = key_of(person, &text);
	const struct user *user;
	bool are_known;

	shk_lock(&service->memberships->lock);
	user = find_user(service->memberships, key);
	are_known = user && is_known(user, shk_clock_boot_ms());
	shk_unlock(&service->memberships->lock);
	shk_buf_fini(&text);
	return are_known;
}

static void add_waiter(struct user *user, struct shk_answer *answer)
{
	struct waiter *waiter = malloc(sizeof *waiter);

	if (!waiter)
		abort();
	*waiter = (struct waiter){user->waiters, answer};
	user->waiters = waiter;
}

void shk_memberships_find(struct shk_service *service, const struct shk_person *person,
			  struct shk_answer *answer)
{
	struct shk_memberships *memberships = service->memberships;
	struct shk_buf text = {0};
	const char *key = key_of(person, &text);
	struct user *user;

	shk_lock(&memberships->lock);
	user = find_user(memberships, key);
	if (!user)
		user = add_user(service, person, key);
	if (user) {
		resume(user, shk_clock_boot_ms());
		add_waiter(user, answer);
		dispatch(memberships);
	} else {
		answer_with(answer, SHK_E_BUSY);
	}
	shk_unlock(&memberships->lock);
	shk_buf_fini(&text);
}
