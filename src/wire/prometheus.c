#include "shikiri/wire/prometheus.h"

#include <stdlib.h>
#include <string.h>

#define MAX_NUMBER 64

/* The text up to a newline, which is taken off the rest too. */
static struct shk_sv take_line(struct shk_sv *rest)
{
	const char *end = memchr(rest->data, '\n', rest->len);
	struct shk_sv line = {rest->data, end ? (size_t)(end - rest->data) : rest->len};
	size_t taken = line.len + (end ? 1 : 0);

	*rest = (struct shk_sv){rest->data + taken, rest->len - taken};
	return line;
}

static struct shk_sv skip(struct shk_sv text, size_t len)
{
	return (struct shk_sv){text.data + len, text.len - len};
}

static size_t span_name(struct shk_sv text)
{
	static const char name_chars[] =
	    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_:";
	size_t len = 0;

	while (len < text.len && text.data[len] != '\0' && strchr(name_chars, text.data[len]))
		len++;
	return len;
}

/* Where the closing brace stands; text.len when there is none. Quoted braces don't count. */
static size_t find_brace(struct shk_sv text)
{
	bool is_quoted = false;

	for (size_t i = 0; i < text.len; i++) {
		if (is_quoted && text.data[i] == '\\')
			i++;
		else if (text.data[i] == '"')
			is_quoted = !is_quoted;
		else if (text.data[i] == '}' && !is_quoted)
			return i;
		else if (text.data[i] == '{' && !is_quoted)
			break; /* a second sample starts inside this one */
	}
	return text.len;
}

/* The number that text begins with; what follows would be a timestamp. */
static bool read_number(struct shk_sv text, double *ret_value)
{
	char copy[MAX_NUMBER];
	char *end = NULL;

	while (text.len > 0 && text.data[0] == ' ')
		text = skip(text, 1);
	if (text.len == 0 || text.len >= sizeof copy)
		return false;
	memcpy(copy, text.data, text.len);
	copy[text.len] = '\0';
	*ret_value = strtod(copy, &end);
	return end != copy && (*end == '\0' || *end == ' ' || *end == '\r');
}

bool shk_sample_read(struct shk_sv line, struct shk_sample *sample)
{
	size_t name = span_name(line);
	struct shk_sv rest = skip(line, name);

	*sample = (struct shk_sample){.name = {line.data, name}};
	if (name == 0)
		return false;
	if (rest.len > 0 && rest.data[0] == '{') {
		rest = skip(rest, 1);

		size_t brace = find_brace(rest);

		if (brace == rest.len)
			return false;
		sample->labels = (struct shk_sv){rest.data, brace};
		rest = skip(rest, brace + 1);
	}
	return read_number(rest, &sample->value);
}

static bool read_type(struct shk_sv line, struct shk_sv *ret_name)
{
	static const char type[] = "# TYPE ";
	size_t len = sizeof type - 1;

	if (line.len < len || memcmp(line.data, type, len) != 0)
		return false;
	line = skip(line, len);
	*ret_name = (struct shk_sv){line.data, span_name(line)};
	return ret_name->len > 0;
}

void shk_scrape_read(struct shk_arena *arena, struct shk_sv text, struct shk_scrape *ret_scrape)
{
	struct shk_sv rest = text;
	size_t n_lines = 0;

	for (; rest.len > 0; n_lines++)
		(void)take_line(&rest);

	struct shk_sample *samples = SHK_NEW_ARRAY(arena, n_lines, struct shk_sample);
	struct shk_sv *names = SHK_NEW_ARRAY(arena, n_lines, struct shk_sv);

	*ret_scrape = (struct shk_scrape){.samples = samples, .names = names};
	while (text.len > 0) {
		struct shk_sv line = take_line(&text);

		if (read_type(line, &names[ret_scrape->n_names]))
			ret_scrape->n_names++;
		else if (shk_sample_read(line, &samples[ret_scrape->n_samples]))
			ret_scrape->n_samples++;
	}
}

bool shk_scrape_has(const struct shk_scrape *scrape, const char *name)
{
	size_t at = 0;

	for (size_t i = 0; i < scrape->n_names; i++) {
		if (shk_sv_is(scrape->names[i], name))
			return true;
	}
	return shk_scrape_next(scrape, name, &at) != NULL;
}

bool shk_sample_next_label(struct shk_sv *labels, struct shk_sv *ret_key, struct shk_sv *ret_value)
{
	struct shk_sv rest = *labels;
	size_t end = 0;

	while (rest.len > 0 && (rest.data[0] == ',' || rest.data[0] == ' '))
		rest = skip(rest, 1);

	const struct shk_sv key = {rest.data, span_name(rest)};

	if (key.len == 0 || rest.len - key.len < 2 || memcmp(rest.data + key.len, "=\"", 2) != 0)
		return false;
	rest = skip(rest, key.len + 2);
	while (end < rest.len && rest.data[end] != '"')
		end += rest.data[end] == '\\' ? 2 : 1;
	if (end >= rest.len)
		return false;
	*ret_key = key;
	*ret_value = (struct shk_sv){rest.data, end};
	*labels = skip(rest, end + 1);
	return true;
}

struct shk_sv shk_sample_label(const struct shk_sample *sample, const char *key)
{
	struct shk_sv rest = sample->labels;
	struct shk_sv name;
	struct shk_sv value;

	while (shk_sample_next_label(&rest, &name, &value)) {
		if (shk_sv_is(name, key))
			return value;
	}
	return (struct shk_sv){NULL, 0};
}

const struct shk_sample *shk_scrape_next(const struct shk_scrape *scrape, const char *name,
					 size_t *at)
{
	while (*at < scrape->n_samples) {
		const struct shk_sample *sample = &scrape->samples[(*at)++];

		if (shk_sv_is(sample->name, name))
			return sample;
	}
	return NULL;
}
