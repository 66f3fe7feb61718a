/* sift.h - a JSON value as it comes in, reduced to what a shape reads of it. Private to wire.
 *
 * Tenants write most of what an API server sends. What nobody reads may be as long, as deep and as
 * odd as it likes: it is passed over by its quotes and brackets alone, without a copy, a stack or a
 * limit. The rest comes out as JSON for a strict reader.
 *
 * Strict about everything around what it passes over. A key with escapes is kept with its value:
 * the reader behind finds out which it is. */
#ifndef SHIKIRI_SRC_WIRE_SIFT_H
#define SHIKIRI_SRC_WIRE_SIFT_H

#include "fields.h"
#include "split.h"

#define SIFT_MOST_LEVELS 12 /* of shapes in shapes */

enum sift_result {
	SIFT_MORE = 0, /* all bytes were taken */
	SIFT_ITEM,     /* one is handed out */
	SIFT_WHOLE,
	SIFT_BROKEN, /* no object, not JSON, or more to keep than any object has */
};

/* What becomes of a value. */
struct sift_worth {
	size_t start;   /* of an open container: where it begins in the text, */
	bool is_filled; /* and whether it has a member that matters */
	bool is_kept;
	bool is_list;
	const struct shape *shape; /* of the object, or of the list's items; NULL: kept as it is */
	const struct field *matcher; /* of a list for read_last_match; else NULL */
};

struct sift {
	struct shk_buf text; /* what was kept */
	size_t item;         /* in it: where that begins which is handed out */
	size_t n_bytes;      /* of the same, as it came */
	bool is_deep;
	unsigned around; /* levels around the objects */

	unsigned char place; /* what may come between two tokens */
	unsigned char token; /* what is under way */
	size_t start;        /* of it, in text */
	struct splitter splitter;
	struct sift_worth worth; /* of the next value */
	unsigned n_levels;
	struct sift_worth levels[SIFT_MOST_LEVELS]; /* containers that are open */
};

/* A zeroed struct may begin, and each may begin again. around: how many levels stand around the
 * objects that it is about; if the last of them is a list, its items are handed out one by one. */
void sift_begin(struct sift *s, const struct shape *shape, unsigned around);
void sift_fini(struct sift *s);

/* Takes bytes off the front of *bytes, up to the end of an item or of the whole. */
enum sift_result sift_feed(struct sift *s, struct shk_sv *bytes) SHK_MUST_CHECK;

/* What is handed out, or there so far; valid until the next call. */
struct shk_sv sift_text(const struct sift *s);
/* A limit that it passes although it can be read, or NULL. */
const char *sift_fault(const struct sift *s);

#endif
