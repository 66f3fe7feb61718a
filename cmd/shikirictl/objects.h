/* objects.h - documents by kind and name, for the verbs that change one. */
#ifndef SHIKIRICTL_OBJECTS_H
#define SHIKIRICTL_OBJECTS_H

#include "client.h"
#include "shikiri/wire/json.h"

/* Options of every verb that changes something. */
#define CLI_REASON {"reason", 0, "TEXT", "Record this reason in the audit log", CLI_ALL, CLI_ONCE}
#define CLI_DRY_RUN                                                                                \
	{"dry-run", 0, NULL, "Show what would change without changing it", CLI_ALL, CLI_ONCE}

struct cli_kind {
	const char *name; /* as people type it: "tenant" */
	const char *kind; /* of the document: "Tenant" */
	const char *path; /* of the list, below the API's prefix: "tenants" */
};

/* By name, plural or kind, in any letter case; NULL after a line about it on stderr. */
const struct cli_kind *cli_kind_find(const char *word);

/* The i-th; NULL beyond the last. */
const struct cli_kind *cli_kind_at(size_t i);
/* get.c: the i-th of what it lists, as people type it, which is its path too; NULL likewise. */
const char *cli_listing_at(size_t i, const char **ret_singular);

struct cli_change {
	const char *method;
	const char *path; /* below the API's prefix: "tenants/vision" */
	const char
	    *if_match; /* version of what is changed, in its quotes; "*": any; NULL: it is new */
	const char *content_type;
	const struct shk_buf *body; /* NULL: none */
	const char *object;         /* "tenant/vision" */
	const char *done;           /* "deleted" */
	const char
	    *why_unchanged; /* It is said instead if nothing was stored. NULL is a default. */
	/* If set, the change fails if what it depends on is newer than the items of this list. */
	const struct shk_value *based_on;
	/* Unless it is NULL, this receives the response, which is in the CLI's arena. */
	const struct shk_value **ret_answer;
};

/* Makes the change with --reason and --dry-run, and tells it with what the daemon warns of. */
enum cli_exit cli_change(struct cli *cli, const struct cli_change *change);

/* Prints the result of a change that was made, as cli_change does. */
void cli_print_change(struct cli *cli, const struct cli_change *change,
		      const struct shk_value *answer, bool is_unchanged);

/* apply.c: the documents of every -f, all or nothing, with --prune; tells what the daemon warns
 * of. ret_answer has their changes. */
enum cli_exit cli_apply(struct cli *cli, bool dry_run, const struct shk_value **ret_answer);
void cli_tell_warnings(struct cli *cli, const struct shk_value *answer);

/* export.c: a list of documents as apply reads them, or their names. */
void cli_print_documents(struct cli *cli, const struct shk_value *list);

/* Write a v1 List around its items. Closing frees the text. */
void cli_list_open(struct shk_json *json, struct shk_buf *text);
enum cli_exit cli_list_close(struct cli *cli, struct shk_json *json,
			     const struct shk_value **ret_list);

#endif
