#include "shikiri/app/memberships.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "service_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"

#define N_SURVEYS    ((size_t)1024) /* users who are remembered */
#define MOST_RUNNING ((size_t)16)   /* each has one review open, so logins wait behind few */
#define VALID_MS     INT64_C(50000) /* ends before the approvals in the cache do */
#define WAIT_MS      INT64_C(5000)  /* of one request */
#define REST_MS      INT64_C(2000)  /* for each review, until all namespaces are searched again */

struct waiter {
	struct waiter *next;
	struct shk_answer *answer;
	int64_t until_ms;
};

struct review {
	struct shk_access access;
	uint32_t tenant; /* its number in this survey */
};

struct survey {
	struct shk_service *service;
	struct shk_arena arena;
	const char *key; /* the person as a review names it; NULL: the slot is free */
	struct shk_person person;
	struct review *reviews;
	size_t n_reviews;
	size_t cap_reviews;
	size_t n_awaited; /* requests wait for these first reviews, if one is approved */
	size_t next;
	size_t n_sent;
	bool *is_member;         /* by tenant */
	const char **namespaces; /* in which a review was approved */
	size_t n_namespaces;
	bool is_running;
	bool searches_all;
	int64_t started_ms;
	int64_t known_until_ms;
	int64_t searches_at_ms;
	struct shk_answer reply;
	struct waiter *waiters;
};

struct shk_memberships {
	pthread_mutex_t lock; /* guards the surveys */
	struct survey surveys[N_SURVEYS];
};

struct shk_memberships *shk_memberships_new(void)
{
	struct shk_memberships *memberships = calloc(1, sizeof *memberships);

	if (!memberships || pthread_mutex_init(&memberships->lock, NULL) != 0)
		abort();
	return memberships;
}

void shk_memberships_free(struct shk_memberships *memberships)
{
	if (!memberships)
		return;
	for (size_t i = 0; i < N_SURVEYS; i++)
		shk_arena_fini(&memberships->surveys[i].arena);
	(void)pthread_mutex_destroy(&memberships->lock);
	free(memberships);
}

/* --- planning a survey ------------------------------------------------------------------------ */

static void add_reviews(struct survey *survey, const struct shk_view *view,
			const char *const *namespaces, size_t n, struct shk_map *tenants)
{
	struct shk_arena *arena = &survey->arena;

	for (size_t i = 0; i < SHK_MEMBER_PERMISSIONS * n; i++) {
		const char *namespace_ = shk_arena_strdup(arena, namespaces[i % n]);
		const struct shk_tenant *tenant =
		    shk_tenancy_identify(view->tenancy, view->policy, namespace_, "", arena).tenant;
		const char *name = tenant ? shk_arena_strdup(arena, tenant->name) : NULL;

		if (!name)
			continue;
		survey->reviews = shk_arena_grow(arena, survey->reviews, survey->n_reviews,
						 &survey->cap_reviews, sizeof *survey->reviews);
		survey->reviews[survey->n_reviews++] = (struct review){
		    shk_member_permission(i / n, name, namespace_), shk_map_number(tenants, name)};
	}
}

/* The namespaces that were approved before come first. The others follow when a search is due. */
static void plan(struct survey *survey, const struct survey *previous, struct shk_arena *scratch)
{
	const struct shk_edition *edition = shk_service_edition(survey->service);
	const struct shk_view *view = shk_service_view(edition);
	const char **all = SHK_NEW_ARRAY(scratch, view->tenancy->n_namespaces, const char *);
	const char *const *cached;
	size_t n = shk_service_namespaces_of(survey->service, &survey->person, scratch, &cached);
	struct shk_map tenants;

	shk_map_init(&tenants, scratch, 0);
	add_reviews(survey, view, previous->namespaces, previous->n_namespaces, &tenants);
	add_reviews(survey, view, cached, n, &tenants);
	survey->n_awaited = survey->n_reviews;
	for (size_t i = 0; i < view->tenancy->n_namespaces; i++)
		all[i] = view->tenancy->namespaces[i].name;
	if (survey->searches_all)
		add_reviews(survey, view, all, view->tenancy->n_namespaces, &tenants);
	if (previous->searches_at_ms == 0)
		survey->n_awaited = survey->n_reviews;
	survey->is_member = SHK_NEW_ARRAY(&survey->arena, tenants.n, bool);
	survey->namespaces = SHK_NEW_ARRAY(&survey->arena, tenants.n, const char *);
	shk_service_edition_done(survey->service, edition);
}

static void begin(struct survey *survey, struct shk_service *service,
		  const struct shk_person *person, const char *key)
{
	struct shk_arena scratch = survey->arena;
	const struct survey previous =
	    shk_str_equals(survey->key, key) ? *survey : (struct survey){.key = NULL};
	int64_t now_ms = shk_clock_boot_ms();

	*survey = (struct survey){.service = service,
				  .is_running = true,
				  .searches_all = now_ms >= previous.searches_at_ms,
				  .started_ms = now_ms,
				  .searches_at_ms = previous.searches_at_ms};
	survey->key = shk_arena_strdup(&survey->arena, key);
	survey->person = shk_person_copy(person, &survey->arena);
	plan(survey, &previous, &scratch);
	shk_arena_fini(&scratch);
}

/* Only what the next survey needs is kept. */
static void end(struct survey *survey, bool has_failed, int64_t now_ms)
{
	struct shk_arena old = survey->arena;
	const char **found = survey->namespaces;

	survey->is_running = false;
	if (has_failed)
		survey->searches_at_ms = 0;
	else if (survey->searches_all)
		survey->searches_at_ms = now_ms + WAIT_MS + (int64_t)survey->n_sent * REST_MS;
	if (!has_failed && survey->known_until_ms > survey->searches_at_ms)
		survey->known_until_ms = survey->searches_at_ms;
	survey->arena = (struct shk_arena){0};
	survey->key = shk_arena_strdup(&survey->arena, survey->key);
	survey->namespaces = SHK_NEW_ARRAY(&survey->arena, survey->n_namespaces, const char *);
	for (size_t i = 0; i < survey->n_namespaces; i++)
		survey->namespaces[i] = shk_arena_strdup(&survey->arena, found[i]);
	shk_arena_fini(&old);
}

/* --- running it ------------------------------------------------------------------------------- */

static void answer_with(struct shk_answer *answer, bool is_known)
{
	if (!is_known)
		answer->status = shk_error_set(&answer->error, SHK_E_UNAVAILABLE,
					       "the search for the caller's tenants is incomplete");
	answer->done(answer);
}

static void release_waiters(struct survey *survey, bool is_known, int64_t now_ms)
{
	for (struct waiter **at = &survey->waiters; *at;) {
		struct waiter *waiter = *at;

		if (!is_known && survey->is_running && now_ms < waiter->until_ms) {
			at = &waiter->next;
			continue;
		}
		*at = waiter->next;
		answer_with(waiter->answer, is_known);
		free(waiter);
	}
}

static void on_reply(struct shk_answer *reply);

/* Called with the lock, which it releases. The next review is sent without it, because one that
 * cannot be queued is answered at once. */
static void advance(struct survey *survey, bool has_failed)
{
	struct shk_caller_question question = {.person = NULL};
	int64_t now_ms = shk_clock_boot_ms();
	bool is_known;

	while (survey->next < survey->n_reviews &&
	       survey->is_member[survey->reviews[survey->next].tenant])
		survey->next++;
	is_known = survey->next == survey->n_reviews ||
		   (survey->next >= survey->n_awaited && survey->n_namespaces > 0);
	if (is_known)
		survey->known_until_ms = survey->started_ms + VALID_MS;
	if (has_failed || survey->next == survey->n_reviews) {
		end(survey, has_failed, now_ms);
	} else {
		question.person = &survey->person;
		question.access = survey->reviews[survey->next].access;
		survey->reply = (struct shk_answer){.done = on_reply, .context = survey};
		survey->n_sent++;
	}
	release_waiters(survey, is_known, now_ms);
	shk_unlock(&survey->service->memberships->lock);
	if (question.person)
		shk_service_inquire(survey->service, &question, &survey->reply);
}

static void on_reply(struct shk_answer *reply)
{
	struct survey *survey = reply->context;
	bool has_failed = reply->status != SHK_OK;

	shk_lock(&survey->service->memberships->lock);

	const struct review *review = &survey->reviews[survey->next];
	const struct shk_caller_question question = {.person = &survey->person,
						     .access = review->access};

	if (!has_failed &&
	    shk_service_told(survey->service, &question, NULL, NULL) == SHK_TOLD_YES) {
		survey->is_member[review->tenant] = true;
		survey->namespaces[survey->n_namespaces++] = review->access.namespace_;
	}
	survey->next += !has_failed;
	advance(survey, has_failed);
}

/* --- requests --------------------------------------------------------------------------------- */

static const char *key_of(const struct shk_person *person, struct shk_buf *text)
{
	shk_access_review_write(person, &(struct shk_access){.verb = "", .path = ""}, text);
	return text->data;
}

/* The user's survey, or else the idle one that began first. */
static struct survey *find_slot(struct shk_memberships *memberships, const char *key)
{
	struct survey *oldest = memberships->surveys;

	for (struct survey *one = oldest; one < memberships->surveys + N_SURVEYS; one++) {
		if (shk_str_equals(one->key, key))
			return one;
		if (oldest->is_running ||
		    (!one->is_running && one->started_ms < oldest->started_ms))
			oldest = one;
	}
	return oldest;
}

/* A namespace can have any number of service accounts, so they share a few of the places. */
static bool may_begin(const struct shk_memberships *memberships, const struct shk_person *person)
{
	const struct shk_sv own = shk_person_party(person);
	size_t n_running = 0;
	size_t n_own = 0;

	for (size_t i = 0; i < N_SURVEYS; i++) {
		if (!memberships->surveys[i].is_running)
			continue;
		const struct shk_sv party = shk_person_party(&memberships->surveys[i].person);

		n_running++;
		n_own += party.len == own.len && memcmp(party.data, own.data, own.len) == 0;
	}
	return n_running < MOST_RUNNING && n_own < MOST_RUNNING / 4;
}

bool shk_memberships_are_known(struct shk_service *service, const struct shk_person *person)
{
	struct shk_buf text = {0};
	const char *key = key_of(person, &text);
	const struct survey *survey;
	bool is_known;

	shk_lock(&service->memberships->lock);
	survey = find_slot(service->memberships, key);
	is_known = shk_str_equals(survey->key, key) && shk_clock_boot_ms() < survey->known_until_ms;
	shk_unlock(&service->memberships->lock);
	shk_buf_fini(&text);
	return is_known;
}

static void add_waiter(struct survey *survey, struct shk_answer *answer)
{
	struct waiter *waiter = malloc(sizeof *waiter);

	if (!waiter)
		abort();
	*waiter = (struct waiter){survey->waiters, answer, shk_clock_boot_ms() + WAIT_MS};
	survey->waiters = waiter;
}

void shk_memberships_find(struct shk_service *service, const struct shk_person *person,
			  struct shk_answer *answer)
{
	struct shk_memberships *memberships = service->memberships;
	struct shk_buf text = {0};
	const char *key = key_of(person, &text);
	struct survey *survey;

	shk_lock(&memberships->lock);
	survey = find_slot(memberships, key);
	if (survey->is_running) {
		add_waiter(survey, answer);
		shk_unlock(&memberships->lock);
	} else if (may_begin(memberships, person)) {
		begin(survey, service, person, key);
		add_waiter(survey, answer);
		advance(survey, false);
	} else {
		shk_unlock(&memberships->lock);
		answer_with(answer, false);
	}
	shk_buf_fini(&text);
}
