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
	/* Optional. Returns true, after printing why, if the directory must not be read. */
	bool (*refuses_directory)(struct cli *cli, const char *path);
	size_t n_refused;
};

/* Reads every -f into files, which starts empty; there is at least one on success. A directory
 * stands for its .yaml, .yml and .json files in name order. Prints errors. */
enum cli_exit cli_read_files(struct cli *cli, struct cli_files *files);

#endif
