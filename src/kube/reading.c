/* reading.c - the bytes of lists and watches into facts. */
#include "reflector_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "intake.h"

#define LARGEST_STATUS ((size_t)64 << 10) /* of a body that isn't 2xx; the rest is passed over */

/* Of something that doesn't say who it is. */
static void note_unread(struct reflector *reflector, const char *why)
{
	reflector->unread++;
	(void)snprintf(reflector->unread_error, sizeof reflector->unread_error,
		       "an event can't be read: %.200s", why);
}

static void add_key(struct reflector *reflector, const char *key)
{
	if (reflector->n_keys == reflector->cap_keys) {
		size_t cap = reflector->cap_keys ? reflector->cap_keys * 2 : 64;
		const char **keys = realloc(reflector->keys, cap * sizeof *keys);

		if (!keys)
			abort();
		reflector->keys = keys;
		reflector->cap_keys = cap;
	}
	reflector->keys[reflector->n_keys++] = shk_arena_strdup(&reflector->keys_arena, key);
}

/* An item without a name can't be kept among the listed, so what it was would count as gone:
 * such a list is worth nothing. */
static enum shk_status take_item(void *context, const struct shk_sifted *item,
				 struct shk_error *err)
{
	struct reflector *reflector = context;
	struct intake_object object;
	enum intake intake =
	    intake_object(reflector->kind, SHK_FACT_PUT, item, reflector->facts, &object, err);

	if (intake == INTAKE_BAD)
		return shk_error_wrap(err, "the list has an item without a name");
	if (intake == INTAKE_OTHER)
		return shk_error_set(err, SHK_E_INPUT, "the list has an item of another kind");
	if (reflector->n_keys == SHK_LIST_MAX_ITEMS)
		return shk_error_set(err, SHK_E_LIMIT, "lists of more than %zu items",
				     SHK_LIST_MAX_ITEMS);
	add_key(reflector, object.key);
	return SHK_OK;
}

void reflector_forget_list(struct reflector *reflector)
{
	shk_buf_clear(&reflector->token);
	shk_arena_fini(&reflector->keys_arena);
	free(reflector->keys);
	reflector->keys = NULL;
	reflector->cap_keys = 0;
	reflector->n_keys = 0;
}

void reflector_add_listed(struct reflector *reflector, const char *version, struct shk_facts *facts)
{
	size_t n = reflector->n_keys;
	const char **keys = SHK_NEW_ARRAY(&facts->arena, n, const char *);

	for (size_t i = 0; i < n; i++)
		keys[i] = reflector->keys[i];
	shk_arena_adopt(&facts->arena, &reflector->keys_arena);
	reflector->n_keys = 0;
	qsort(keys, n, sizeof *keys, shk_str_compare);
	shk_facts_add(facts, reflector->kind, SHK_FACT_LISTED)->listed = (struct shk_listed){
	    .keys = keys,
	    .n = n,
	    .version = shk_arena_strdup(&facts->arena, version),
	};
}

/* --- watches -------------------------------------------------------------------------------- */

static void take_version(struct reflector *reflector, const char *version)
{
	size_t len = version ? strlen(version) : 0;

	reflector->has_news = true;
	reflector->expired_before = false;
	reflector->internal_errors = 0;
	reflector->news_ms = reflector->last_byte_ms;
	reflector->error[0] = '\0';
	if (len > 0 && len <= SHK_MAX_VERSION)
		memcpy(reflector->version, version, len + 1);
}

static void take_change(struct reflector *reflector, enum shk_fact_op op,
			const struct shk_sifted *sifted)
{
	struct intake_object object;
	struct shk_error err;
	enum intake intake =
	    intake_object(reflector->kind, op, sifted, reflector->facts, &object, &err);

	if (intake == INTAKE_BAD)
		note_unread(reflector, err.text);
	if (intake == INTAKE_GOOD)
		take_version(reflector, object.version);
}

static void take_bookmark(struct reflector *reflector, struct shk_sv text)
{
	const char *version;
	struct shk_error err;
	enum intake intake =
	    intake_bookmark(reflector->kind, text, reflector->facts, &version, &err);

	if (intake == INTAKE_BAD)
		note_unread(reflector, err.text);
	if (intake == INTAKE_GOOD)
		take_version(reflector, version);
}

static enum shk_status take_error(struct reflector *reflector, struct shk_sv text,
				  struct shk_error *err)
{
	struct shk_api_status answer;
	enum shk_status status = shk_api_status_read(text, &reflector->facts->arena, &answer, err);

	if (status)
		return status;
	reflector->verdict = reflector_judge(answer.code, &answer);
	reflector->retry_after_s = answer.retry_after_s;
	return shk_error_set(err, SHK_E_UNAVAILABLE, "the watch was ended with %d %.64s: %.128s",
			     answer.code, answer.reason, answer.message);
}

static enum shk_status take_event(void *context, const struct shk_event *event,
				  struct shk_error *err)
{
	struct reflector *reflector = context;

	switch (event->type) {
	case SHK_EVENT_ADDED:
	case SHK_EVENT_MODIFIED:
		take_change(reflector, SHK_FACT_PUT, &event->object);
		return SHK_OK;
	case SHK_EVENT_DELETED:
		take_change(reflector, SHK_FACT_GONE, &event->object);
		return SHK_OK;
	case SHK_EVENT_BOOKMARK:
		take_bookmark(reflector, event->object.text);
		return SHK_OK;
	case SHK_EVENT_ERROR:
		return take_error(reflector, event->object.text, err);
	case SHK_EVENT_UNKNOWN:
		break;
	}
	note_unread(reflector, event->object.fault);
	return SHK_OK;
}

/* --- both ----------------------------------------------------------------------------------- */

void reflector_end_reading(struct reflector *reflector)
{
	shk_list_reader_free(reflector->list);
	shk_watch_reader_free(reflector->watch);
	reflector->list = NULL;
	reflector->watch = NULL;
}

void reflector_begin_reading(struct reflector *reflector)
{
	const struct shape *shape = intake_shape(reflector->kind);

	shk_buf_clear(&reflector->body);
	reflector_end_reading(reflector);
	if (reflector->step == STEP_LIST)
		reflector->list = shk_list_reader_new(shape, take_item, reflector);
	else
		reflector->watch = shk_watch_reader_new(shape, take_event, reflector);
}

static void keep_body(struct reflector *reflector, struct shk_sv bytes)
{
	size_t room = LARGEST_STATUS - reflector->body.len;

	shk_buf_add(&reflector->body, bytes.data, bytes.len < room ? bytes.len : room);
}

enum shk_status reflector_read(struct reflector *reflector, struct shk_sv bytes,
			       struct shk_error *err)
{
	if (reflector->http_status / 100 != 2) {
		keep_body(reflector, bytes);
		return SHK_OK;
	}
	if (reflector->step == STEP_LIST)
		return shk_list_reader_feed(reflector->list, bytes, err);
	return shk_watch_reader_feed(reflector->watch, bytes, err);
}
