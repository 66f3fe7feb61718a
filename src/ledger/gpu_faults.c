#include "gpu_faults.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/str.h"

/* How a line is written. The capitals after % stand for fields: Kind, Gpu, Subject, Uuid in
 * parentheses, condition Type and status Value, Code, and Number of errors. */
struct format {
	const char *pattern;
	enum shk_gpu_fault_kind kind;
};

static const struct format fields[] = {{"%K %G %S %C %N", SHK_GPU_FAULT_NONE}, {0}};

static const struct format english[] = {
    {"GPU %G %U XID %C", SHK_GPU_FAULT_XID},
    {"GPU %G %U row remap failed", SHK_GPU_FAULT_ROW_REMAP},
    {"GPU %G %U double-bit ECC errors = %N", SHK_GPU_FAULT_DOUBLE_BIT},
    {"Sustained heat on GPU %G %U %C C or more", SHK_GPU_FAULT_HEAT},
    {"Node condition %T is %V", SHK_GPU_FAULT_CONDITION},
    {"Node condition %T is %V XID %C", SHK_GPU_FAULT_CONDITION},
    {0},
};

static bool read_number(const char *word, int64_t *number)
{
	char *end = NULL;

	errno = 0;
	*number = strtoll(word, &end, 10);
	return errno == 0 && end != word && !*end;
}

static bool append_subject(struct shk_gpu_fault *fault, const char *text, size_t len,
			   const char *end)
{
	size_t used = strlen(fault->subject);

	(void)snprintf(fault->subject + used, sizeof fault->subject - used, "%.*s%s", (int)len,
		       text, end);
	return len > 0;
}

static bool read_field(char field, const char *word, struct shk_gpu_fault *fault)
{
	size_t len = strlen(word);

	switch (field) {
	case 'K':
		fault->kind = shk_gpu_fault_kind_parse(word);
		return fault->kind != SHK_GPU_FAULT_NONE;
	case 'G':
		return read_number(word, &fault->gpu);
	case 'C':
		return read_number(word, &fault->code);
	case 'N':
		return read_number(word, &fault->count);
	case 'U':
		return *word == '(' && shk_str_ends(word, "):") &&
		       append_subject(fault, word + 1, len - 3, "");
	case 'T':
		return append_subject(fault, word, len, "=");
	case 'V':
		return append_subject(fault, word, strcspn(word, ":"), "");
	default:
		return append_subject(fault, word, len, "");
	}
}

/* Whether the text starts with a line of the format. */
static bool read_line(const char *text, const struct format *format, struct shk_gpu_fault *fault)
{
	*fault = (struct shk_gpu_fault){.kind = format->kind, .gpu = -1};
	for (const char *pattern = format->pattern; *pattern; pattern++) {
		char word[512];
		size_t len = strcspn(text, " \n");

		if (*pattern != '%') {
			if (*text++ != *pattern)
				return false;
			continue;
		}
		(void)snprintf(word, sizeof word, "%.*s", (int)len, text);
		if (!read_field(*++pattern, word, fault))
			return false;
		text += len;
	}
	return *text == '\n';
}

static bool read_lines(const char *text, const struct format *formats, struct shk_arena *arena,
		       const struct shk_gpu_fault **ret_list)
{
	struct shk_gpu_faults faults = {0};

	for (; *text; text += strcspn(text, "\n") + 1) {
		const struct format *format = formats;
		struct shk_gpu_fault fault = {0};

		while (format->pattern && !read_line(text, format, &fault))
			format++;
		if (!format->pattern)
			return false;
		shk_gpu_faults_add(&faults, &fault, arena);
	}
	*ret_list = faults.list;
	return true;
}

bool shk_gpu_faults_decode(const char *text, struct shk_arena *arena,
			   const struct shk_gpu_fault **ret_list)
{
	return read_lines(text, fields, arena, ret_list);
}

bool shk_gpu_faults_decode_english(const char *text, struct shk_arena *arena,
				   const struct shk_gpu_fault **ret_list)
{
	return read_lines(text, english, arena, ret_list);
}

const char *shk_gpu_faults_encode(const struct shk_gpu_fault *list, struct shk_arena *arena)
{
	struct shk_buf lines = {0};
	const char *text;

	for (; list && list->kind; list++)
		shk_buf_printf(&lines, "%s %lld %s %lld %lld\n",
			       shk_gpu_fault_kind_name(list->kind), (long long)list->gpu,
			       list->subject, (long long)list->code, (long long)list->count);
	text = lines.data ? shk_arena_strdup(arena, lines.data) : "";
	shk_buf_fini(&lines);
	return text;
}
