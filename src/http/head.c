#include "head.h"

#include <assert.h>
#include <string.h>

#include <microhttpd.h>

static bool is_legacy_library(void)
{
	return shk_str_starts(MHD_get_version(), "0.");
}

/* At level 1, libmicrohttpd 1.0 rejects folded headers, NULs and spaces in the target. In 0.9 that
 * level misses the first two, and answers a missing Host with two status lines. */
int shk_head_strictness(void)
{
	return is_legacy_library() ? 0 : 1;
}

/* --- libmicrohttpd 0.9 --- */

static size_t distance(const char *from, const char *to)
{
	return (uintptr_t)to >= (uintptr_t)from ? (uintptr_t)to - (uintptr_t)from : SIZE_MAX;
}

/* The end of a line is one or two bytes that have become NULs. */
static bool starts_next_line(const char *end, const char *start)
{
	return distance(end, start) == 1 || distance(end, start) == 2;
}

/* Only a colon, now a NUL, and blanks stand between a name and its value. */
static bool is_value_of(const char *name, const char *value)
{
	const char *after = name + strlen(name) + 1;

	return distance(after, value) != SIZE_MAX && strspn(after, " \t") == distance(after, value);
}

/* Nothing but an empty line follows the last header: two to four bytes, all NULs by now. */
static bool ends_here(const struct shk_exchange *x, const char *method, const char *end)
{
	const union MHD_ConnectionInfo *info =
	    MHD_get_connection_info(x->connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
	size_t rest = info ? distance(end, method + info->header_size) : 0;

	return rest >= 2 && rest <= 4 && memcmp(end, "\0\0\0\0", rest) == 0;
}

/* 0.9 truncates strings at a NUL and appends a folded line to the header's name ("A: 1", " 2"
 * becomes "A2: 1"). Its API reports neither, but it splits the head in place, so both leave a
 * string at an unexpected address. That layout is undocumented and differs in 1.0. */
static bool is_contiguous(const struct shk_exchange *x, const char *method)
{
	const char *end = x->head.version + strlen(x->head.version);

	for (size_t i = 0; i < x->head.n_headers; i++) {
		const struct shk_header *header = &x->head.headers[i];

		if (!starts_next_line(end, header->name) ||
		    !is_value_of(header->name, header->value))
			return false;
		end = header->value + strlen(header->value);
	}
	return distance(x->uri_end, x->head.version) == 1 && ends_here(x, method, end);
}

/* --- all versions --- */

struct collector {
	struct shk_header *headers;
	size_t n;
	size_t capacity;
};

static enum MHD_Result collect_header(void *context, enum MHD_ValueKind, const char *name,
				      const char *value)
{
	struct collector *collector = context;

	assert(collector->n < collector->capacity);
	if (!name || !value)
		return MHD_NO;
	collector->headers[collector->n++] = (struct shk_header){.name = name, .value = value};
	return MHD_YES;
}

void shk_head_read(struct shk_exchange *x, const char *method, const char *version)
{
	int n = MHD_get_connection_values(x->connection, MHD_HEADER_KIND, NULL, NULL);
	struct collector collector = {.capacity = n > 0 ? (size_t)n : 0};

	collector.headers = SHK_NEW_ARRAY(&x->arena, collector.capacity, struct shk_header);
	(void)MHD_get_connection_values(x->connection, MHD_HEADER_KIND, collect_header, &collector);
	x->head.method = shk_arena_strdup(&x->arena, method);
	x->head.version = version;
	x->head.headers = collector.headers;
	x->head.n_headers = collector.n;
	x->head.is_torn =
	    collector.n < collector.capacity || (is_legacy_library() && !is_contiguous(x, method));
}
