/* table.h - rows under titles: aligned for people, CSV or Markdown for other programs. */
#ifndef SHIKIRICTL_TABLE_H
#define SHIKIRICTL_TABLE_H

#include "cli.h"

struct cli_column {
	const char *title;
	/* For rows that are made of a JSON item. */
	const char *path; /* dotted, to the cell's value; NULL: the item itself */
	const char *(*show)(struct cli *cli, const struct shk_value *value); /* NULL: cli_scalar */
	/* A terminal shows it only if there is room: first those with 1, then 2, then 3. */
	unsigned optional;
	bool prose;    /* a terminal may cut its end; the verb must have -o wide */
	bool terminal; /* never in redirected output, whose columns scripts rely on */
	bool wide;     /* in -o wide and csv only */
	bool right;    /* numbers */
	bool picture;  /* for people only */
};

struct cli_table {
	const char *kind; /* for -o name: "node" */
	const struct cli_column *columns;
	size_t n_columns;
	const char **cells;
	const char **names; /* of the rows, for -o name */
	size_t n_rows;
	size_t capacity;
};

/* cells: n_columns strings, borrowed until printed; NULL or "" prints as "-" for people. */
void cli_table_row(struct cli *cli, struct cli_table *table, const char *name,
		   const char *const *cells);
/* The item's cells, by each column's path and show. In the arena of cli. */
const char **cli_table_cells(struct cli *cli, const struct cli_table *table,
			     const struct shk_value *item);
/* Adds those cells as a row that is named after the first. */
void cli_table_add(struct cli *cli, struct cli_table *table, const struct shk_value *item);
/* Rows by the column of that title, in any letter case, '-' for a blank: numbers and ages by size.
 * CLI_USAGE, said, when there is none. */
enum cli_exit cli_table_sort(struct cli *cli, struct cli_table *table, const char *title);
/* In the format of cli; nothing but a word on stderr when there are no rows. */
void cli_table_print(struct cli *cli, const struct cli_table *table);

/* used of ceiling as width cells, with a mark at guaranteed: "######|..". Amounts in any unit;
 * ceiling 0: scaled to the largest of the two others. */
const char *cli_bar(struct cli *cli, double used, double guaranteed, double ceiling, size_t width);

#endif
