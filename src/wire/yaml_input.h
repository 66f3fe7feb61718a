/* yaml_input.h - feeds text to libyaml. Private to wire. */
#ifndef SHIKIRI_WIRE_YAML_INPUT_H
#define SHIKIRI_WIRE_YAML_INPUT_H

#include <yaml.h>

#include "shikiri/base/str.h"

struct yaml_input {
	struct shk_sv text;
	size_t offset;
};

/* Drops a byte order mark at the start of a line: YAML allows one before each document, as in
 * files that were joined, but libyaml does not. input must outlive the parser. */
void yaml_input_attach(struct yaml_input *input, yaml_parser_t *parser);

/* locate.c: a second parser that runs ahead, because kubectl prints a List's kind after its items.
 */
struct yaml_lookahead;

struct yaml_head {
	char kind[128]; /* "" if the document has none, or is broken before it */
	char api_version[128];
	bool has_aliases; /* so either may be stated elsewhere */
};

struct yaml_lookahead *yaml_lookahead_new(struct shk_sv text);
void yaml_lookahead_free(struct yaml_lookahead *ahead);
/* The head that goes with the next key "items" at the top of a document. Documents count from 1,
 * with the empty ones, and must be asked for in order. Valid until the next call. */
const struct yaml_head *yaml_lookahead_head(struct yaml_lookahead *ahead, size_t document);

#endif
