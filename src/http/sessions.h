/* sessions.h - logins under names that can't be guessed: of who is signed in to the web page, and
 * of links that sign him in.
 *
 * There are 1,000 at most, and 16 of one person; the oldest goes. What is shown in a header is no
 * longer than a connection's memory, 32 KiB. Names are kept as hashes, tokens are wiped at their
 * end. */
#ifndef SHIKIRI_SRC_HTTP_SESSIONS_H
#define SHIKIRI_SRC_HTTP_SESSIONS_H

#include <stdint.h>

#include "shikiri/base/hash.h"
#include "shikiri/wire/review.h"

struct shk_sessions; /* opaque; any thread */

/* The prefix makes browsers refuse it from anybody but this very host. */
#define SHK_SESSION_COOKIE    "__Host-shikiri"
#define SHK_SESSION_KEY       "X-Shikiri-Key" /* header for what the cookie lacks of the name */
#define SHK_SESSION_NAME_SIZE 65              /* 256 bits in hexadecimal, with the terminator */

/* What somebody has shown, to be judged again each time. */
struct shk_login {
	const char *how;          /* he was known by it, as --auth calls it; constant text */
	const char *token;        /* NULL: it was a certificate */
	struct shk_person person; /* whom it named; of a token only the user, to count his */
	uint8_t authority[SHK_SHA256_SIZE]; /* who vouched for the certificate */
	int64_t until_ms; /* then he has to show it anew, however often he signs in */
	char link_id[SHK_SESSION_NAME_SIZE]; /* of the link that created it; empty: none */
};

struct shk_sessions *shk_sessions_new(void);
void shk_sessions_free(struct shk_sessions *sessions); /* accepts NULL */

/* A copy of the login, until its end or until_ms, whichever is earlier. */
void shk_sessions_add(struct shk_sessions *sessions, const struct shk_login *login,
		      int64_t until_ms, int64_t now_ms, char ret_name[SHK_SESSION_NAME_SIZE]);
/* The login, copied to arena. */
bool shk_sessions_find(struct shk_sessions *sessions, const char *name, int64_t now_ms,
		       struct shk_arena *arena, struct shk_login *ret_login);
/* Whether there was one of that name, which isn't there any more. */
bool shk_sessions_end(struct shk_sessions *sessions, const char *name, int64_t now_ms);
/* Replaces the token of the entries that have the same link_id, user and method as login. Their
 * lifetime is unchanged. False: there is no such entry. */
bool shk_sessions_renew(struct shk_sessions *sessions, const struct shk_login *login,
			int64_t now_ms);
/* 256 random bits in hexadecimal. */
void shk_sessions_make_name(char ret_name[SHK_SESSION_NAME_SIZE]);
/* Wipes those whose time is over. */
void shk_sessions_sweep(struct shk_sessions *sessions, int64_t now_ms);

#endif
