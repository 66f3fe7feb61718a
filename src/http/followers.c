#include "followers.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "events.h"
#include "server.h"
#include "sight.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/patrol.h"

#define MOST_OF_ONE  32    /* of one caller, unless nobody is asked who he is */
#define GATHER_MS    250   /* between two events */
#define LOOK_MS      1000  /* for what isn't news */
#define HEARTBEAT_MS 15000 /* proxies end what is silent for longer */
#define REPLY_MS     60000
#define UNTAKEN_MS   10000U /* until a peer that takes nothing is given up */

struct shk_follower {
	struct shk_follower *prev;
	struct shk_follower *next;
	struct shk_followers *followers;
	struct shk_exchange *x;
	struct shk_answer *wakes; /* NULL: the connection isn't suspended, or is being woken */
	uint64_t known;
	unsigned topics; /* those that he may know of */
	int64_t ends_ms;
	int64_t spoke_ms; /* 0: never */
	bool may_speak;   /* once, since he was woken */
};

struct shk_followers {
	struct shk_news *news;
	size_t most;
	struct shk_patrol *patrol;
	pthread_mutex_t lock; /* guards all below, and the followers */
	struct shk_follower *head;
	size_t n;
	bool is_over;
};

/* --- the thread ------------------------------------------------------------------------------ */

static unsigned missed(const struct shk_follower *follower, const struct shk_latest *latest)
{
	return shk_latest_topics(latest, follower->known) & follower->topics;
}

static bool is_due(const struct shk_follower *follower, const struct shk_latest *latest,
		   int64_t now_ms)
{
	return follower->followers->is_over || now_ms >= follower->ends_ms ||
	       now_ms >= follower->spoke_ms + HEARTBEAT_MS || missed(follower, latest) != 0 ||
	       (follower->x->conn && atomic_load(&follower->x->conn->is_cut));
}

/* Takes those who have something to hear; n of them in arena. */
static struct shk_answer **take_due(struct shk_followers *followers, struct shk_arena *arena,
				    size_t *ret_n)
{
	struct shk_latest latest = shk_news_get(followers->news);
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_answer **due;
	size_t n = 0;

	shk_lock(&followers->lock);
	due = SHK_NEW_ARRAY(arena, followers->n, struct shk_answer *);
	for (struct shk_follower *follower = followers->head; follower; follower = follower->next) {
		if (!follower->wakes || !is_due(follower, &latest, now_ms))
			continue;
		due[n++] = follower->wakes;
		follower->wakes = NULL;
		follower->may_speak = true;
	}
	shk_unlock(&followers->lock);
	*ret_n = n;
	return due;
}

static int64_t wake_followers(void *context)
{
	struct shk_arena arena;
	struct shk_answer **due;
	size_t n;

	shk_arena_init(&arena, 0);
	due = take_due(context, &arena, &n);
	for (size_t i = 0; i < n; i++)
		due[i]->done(due[i]);
	shk_arena_fini(&arena);
	return shk_clock_boot_ms() + LOOK_MS;
}

struct shk_followers *shk_followers_new(struct shk_news *news, size_t most)
{
	struct shk_followers *followers = calloc(1, sizeof *followers);

	if (!followers || pthread_mutex_init(&followers->lock, NULL) != 0)
		abort();
	followers->news = news;
	followers->most = most;
	followers->patrol =
	    shk_patrol_new("http-events", news, GATHER_MS, wake_followers, followers);
	return followers;
}

void shk_followers_dismiss(struct shk_followers *followers)
{
	shk_lock(&followers->lock);
	followers->is_over = true;
	shk_unlock(&followers->lock);
	(void)wake_followers(followers);
}

void shk_followers_free(struct shk_followers *followers)
{
	if (!followers)
		return;
	shk_patrol_free(followers->patrol);
	(void)pthread_mutex_destroy(&followers->lock); /* nobody holds it any more */
	free(followers);
}

/* --- who comes and goes ---------------------------------------------------------------------- */

static size_t count_same(const struct shk_followers *followers, const struct shk_exchange *x)
{
	const struct shk_sv party = shk_person_party(&x->person);
	size_t n = 0;

	for (const struct shk_follower *follower = followers->head; follower;
	     follower = follower->next)
		n += strcmp(follower->x->how, x->how) == 0 &&
		     shk_sv_equals(shk_person_party(&follower->x->person), party);
	return n;
}

static enum shk_problem judge(const struct shk_followers *followers, const struct shk_exchange *x)
{
	if (followers->n >= followers->most)
		return SHK_PROBLEM_UNAVAILABLE;
	if (!shk_service_admits_anyone(x->service) && count_same(followers, x) >= MOST_OF_ONE)
		return SHK_PROBLEM_TOO_MANY;
	return SHK_PROBLEM_NONE;
}

static void link_follower(struct shk_followers *followers, struct shk_follower *follower)
{
	follower->next = followers->head;
	if (followers->head)
		followers->head->prev = follower;
	followers->head = follower;
	followers->n++;
}

/* What the peer's machine doesn't take lies with the kernel, which never says so. */
static void limit_patience(const struct shk_conn *conn)
{
	const unsigned most_ms = UNTAKEN_MS;

	if (conn)
		(void)setsockopt(conn->fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &most_ms,
				 sizeof most_ms); /* fails: it takes as long as the kernel likes */
}

bool shk_followers_join(struct shk_followers *followers, struct shk_exchange *x, uint64_t known)
{
	struct shk_follower *follower = SHK_NEW(&x->arena, struct shk_follower);
	enum shk_problem problem;

	*follower = (struct shk_follower){
	    .followers = followers,
	    .x = x,
	    .known = known,
	    .topics = shk_sight_has_any(x) ? SHK_TOPIC_ALL : SHK_TOPIC_TENANTS,
	    .ends_ms = shk_clock_boot_ms() + REPLY_MS,
	    .may_speak = true,
	};
	shk_lock(&followers->lock);
	problem = judge(followers, x);
	if (problem == SHK_PROBLEM_NONE)
		link_follower(followers, follower);
	shk_unlock(&followers->lock);
	if (problem != SHK_PROBLEM_NONE) {
		shk_reply_problem(x, problem, "too many event streams are open");
		return false;
	}
	limit_patience(x->conn);
	x->follower = follower;
	return true;
}

void shk_follower_leave(struct shk_follower *follower)
{
	struct shk_followers *followers;
	struct shk_answer *wakes;

	if (!follower)
		return;
	followers = follower->followers;
	shk_lock(&followers->lock);
	if (follower->prev)
		follower->prev->next = follower->next;
	else
		followers->head = follower->next;
	if (follower->next)
		follower->next->prev = follower->prev;
	followers->n--;
	wakes = follower->wakes;
	shk_unlock(&followers->lock);
	if (wakes)
		wakes->done(wakes); /* the edge stopped, and has woken it by itself */
}

/* --- what each is told ----------------------------------------------------------------------- */

/* false: the edge stops. */
static bool suspend(struct shk_follower *follower)
{
	struct shk_news *news = follower->followers->news;
	struct shk_exchange *x = follower->x;
	struct shk_latest latest;

	shk_waiting_unref(x->waiting);
	x->waiting = shk_gate_wait(shk_server_gate(x->server), x->connection);
	if (!x->waiting)
		return false;
	follower->wakes = shk_waiting_answer(x->waiting);
	latest = shk_news_get(news);
	if (missed(follower, &latest) != 0)
		shk_news_tell(news, 0); /* the thread may have looked already */
	return true;
}

static void speak(struct shk_follower *follower, int64_t now_ms, struct shk_buf *out)
{
	struct shk_latest latest = shk_news_get(follower->followers->news);

	if (follower->spoke_ms == 0)
		shk_buf_puts(out, "retry: 1000\n\n");
	shk_event_write(&latest, missed(follower, &latest), out);
	if (out->len == 0)
		shk_buf_puts(out, ": still here\n\n");
	follower->known = latest.last;
	follower->spoke_ms = now_ms;
	follower->may_speak = false;
}

bool shk_follower_speak(struct shk_follower *follower, struct shk_buf *out)
{
	struct shk_followers *followers = follower->followers;
	int64_t now_ms = shk_clock_boot_ms();
	bool goes_on;

	shk_lock(&followers->lock);
	/* Who is woken by anybody else is so because the edge stops. */
	goes_on = !followers->is_over && !follower->wakes && now_ms < follower->ends_ms;
	if (goes_on && follower->may_speak)
		speak(follower, now_ms, out);
	else if (goes_on)
		goes_on = suspend(follower);
	shk_unlock(&followers->lock);
	return goes_on;
}

void shk_followers_metrics(struct shk_followers *followers, struct shk_buf *out)
{
	size_t n;

	if (!followers)
		return;
	shk_lock(&followers->lock);
	n = followers->n;
	shk_unlock(&followers->lock);
	shk_metric_head(out, "shikiri_event_followers", "gauge", "Open event streams.");
	shk_metric_sample(out, "shikiri_event_followers", NULL, (int64_t)n);
}
