#include "shikiri/wire/score.h"

#include <inttypes.h>
#include <stdio.h>

static void put_entry(const char *name, int32_t value, struct shk_json *json)
{
	char text[16];

	(void)snprintf(text, sizeof text, "%" PRId32, value);
	shk_json_object(json, NULL);
	shk_json_string(json, "name", name);
	shk_json_string(json, "value", text);
	shk_json_object_end(json);
}

static void put_term(const struct shk_node_score *score, enum shk_term term, struct shk_json *json)
{
	put_entry(shk_term_describe(term).name, score->terms[term], json);
}

void shk_score_terms_encode(const struct shk_node_score *score, struct shk_json *json)
{
	shk_json_array(json, "terms");
	for (int term = 0; term < SHK_TERM_COUNT; term++) {
		if ((term != SHK_TERM_NODE_POOL && term != SHK_TERM_REJECTED &&
		     term != SHK_TERM_ALTERNATIVE && term != SHK_TERM_SERVICE_PEERS) ||
		    score->terms[term] != 0)
			put_term(score, (enum shk_term)term, json);
	}
	shk_json_array_end(json);
}

void shk_score_key_encode(const struct shk_node_score *score, struct shk_json *json)
{
	shk_json_array(json, "key");
	put_term(score, SHK_TERM_OPENS_POOL, json);
	put_term(score, SHK_TERM_POOL_SIZE, json);
	put_entry("fragmentation", 0, json); /* deprecated */
	put_term(score, SHK_TERM_FREE_SLICES, json);
	put_term(score, SHK_TERM_FREE_CPU, json);
	put_term(score, SHK_TERM_NAME_HASH, json);
	shk_json_array_end(json);
}

void shk_deciding_term_encode(const struct shk_deciding_term *term, struct shk_json *json)
{
	if (!term->name)
		return;
	shk_json_object(json, "decidedBy");
	shk_json_string(json, "term", term->name);
	shk_json_string(json, "text", term->text);
	shk_json_object_end(json);
}
