/* files.h - the input that -f names: files, directories, URLs and stdin. */
#ifndef SHIKIRICTL_FILES_H
#define SHIKIRICTL_FILES_H

#include "cli.h"

struct cli_file {
	const char *name;
	struct shk_sv text; /* UTF-8, not blank, in cli's arena */
};

struct cli_files {
	struct cli_file *items;
	size_t n;
	size_t cap;
	size_t bytes;
	bool refuses_unrendered; /* the directory of a kustomization or a Helm chart */
	size_t n_refused;
};

/* Reads every -f into files, which starts empty; there is at least one on success. A directory
 * stands for its .yaml, .yml and .json files in name order. Prints errors. */
enum cli_exit cli_read_files(struct cli *cli, struct cli_files *files);

/* Returns true, after printing the command that renders it, if the file defines a kustomization or
 * a Helm chart, or is a chart's template. */
bool cli_refuses_unrendered(struct cli *cli, const struct cli_file *file);

#endif
