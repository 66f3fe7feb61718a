/* read.c - reads a trace's directory. test/bench/README.md describes the files. */
#include "trace.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/units.h"

#define LONGEST_S   (366 * DAY_S)
#define MOST_GPUS   INT64_C(65536)
#define MOST_FIELDS 4

struct table {
	const struct trace_source *source;
	struct trace *trace;
	const char *header;
	/* Returns what is wrong with the row, or NULL. */
	const char *(*add_row)(const struct table *table, const struct shk_sv *fields);
};

static bool read_number(struct shk_sv field, int64_t least, int64_t most, int64_t *ret_number)
{
	return strspn(field.data, "0123456789") == field.len &&
	       shk_quantity_integer(field, ret_number) && *ret_number >= least &&
	       *ret_number <= most;
}

/* Returns their number, which may exceed MOST_FIELDS. */
static size_t split(const char *line, struct shk_sv *fields)
{
	for (size_t n = 0;; n++) {
		size_t length = strcspn(line, ",");

		if (n < MOST_FIELDS)
			fields[n] = (struct shk_sv){line, length};
		if (line[length] == '\0')
			return n + 1;
		line += length + 1;
	}
}

static const char *read_line(const struct table *table, char *line, bool is_first)
{
	struct shk_sv fields[MOST_FIELDS];
	size_t n_columns = split(table->header, fields);

	line[strcspn(line, "\r\n")] = '\0';
	if (is_first)
		return strcmp(line, table->header) == 0
			   ? NULL
			   : shk_arena_printf(&table->trace->arena, "the header must be %s",
					      table->header);
	if (*line == '\0')
		return NULL;
	return split(line, fields) == n_columns ? table->add_row(table, fields)
						: "the row does not match the header";
}

static bool read_table(const struct table *table, const char *path)
{
	FILE *file = fopen(path, "r");
	const char *fault = NULL;
	char line[256];
	int number = 0;

	if (!file) {
		perror(path);
		return false;
	}
	while (!fault && fgets(line, sizeof line, file)) {
		number++;
		fault = strchr(line, '\n') || feof(file) ? read_line(table, line, number == 1)
							 : "the line is too long";
	}
	if (!fault && (number == 0 || ferror(file)))
		fault = "the file is empty or cannot be read";
	if (fault)
		(void)fprintf(stderr, "%s:%d: %s\n", path, number, fault);
	(void)fclose(file);
	return !fault;
}

static const char *add_job(const struct table *table, const struct shk_sv *fields)
{
	struct trace *trace = table->trace;
	struct trace_job job = {.tenant = trace->n_tenants};

	if (!read_number(fields[1], 0, LONGEST_S, &job.submitted_s) ||
	    !read_number(fields[2], 1, LONGEST_S, &job.duration_s))
		return "times must be whole seconds of at most a year, and a duration at least 1";
	if (!read_number(fields[3], 1, MOST_GPUS, &job.gpus) ||
	    (job.gpus > NODE_GPUS && job.gpus % NODE_GPUS != 0))
		return "num_gpu must be 1 to 8, or a multiple of 8 up to 65536";
	job.submitted_s -= table->source->first_day * DAY_S;
	if (job.submitted_s < 0 || job.submitted_s >= table->source->n_days * DAY_S)
		return NULL;
	trace->jobs =
	    shk_arena_grow(&trace->arena, trace->jobs, trace->n_jobs, &trace->cap_jobs, sizeof job);
	trace->jobs[trace->n_jobs++] = job;
	return NULL;
}

static const char *add_tenant(const struct table *table, const struct shk_sv *fields)
{
	struct trace *trace = table->trace;
	const struct table jobs = {table->source, trace, "job_id,submission_time,duration,num_gpu",
				   add_job};
	bool lends = (int64_t)trace->n_tenants % table->source->lend_every == 0;
	int64_t number;
	int64_t gpus;

	if (trace->n_tenants == QSIM_TENANTS_MAX)
		return "a trace has at most 16 tenants";
	if (!read_number(fields[0], 0, 99, &number))
		return "cluster must be a number from 0 to 99";
	if (!read_number(fields[2], 0, MOST_GPUS, &gpus) || gpus % NODE_GPUS != 0)
		return "guaranteed must be a multiple of 8 up to 65536";
	if (!read_table(&jobs, shk_arena_printf(&trace->arena, "%s/cluster%02d.csv",
						table->source->directory, (int)number)))
		return "cannot read this tenant's jobs";
	trace->tenants[trace->n_tenants++] =
	    (struct qsim_tenant){.guaranteed = gpus, .lendable = lends ? gpus : 0};
	trace->gpus += gpus;
	return NULL;
}

bool trace_read(const struct trace_source *source, struct trace *trace)
{
	const struct table tenants = {source, trace, "cluster,name,guaranteed", add_tenant};
	const char *path = source->tenants;

	shk_arena_init(&trace->arena, 0);
	if (!path)
		path = shk_arena_printf(&trace->arena, "%s/tenants.csv", source->directory);
	if (!read_table(&tenants, path))
		return false;
	if (trace->n_jobs == 0 || trace->gpus == 0)
		(void)fprintf(stderr, "%s: the trace has no jobs on these days, or no GPUs\n",
			      path);
	return trace->n_jobs > 0 && trace->gpus > 0;
}
