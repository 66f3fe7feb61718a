/* selftest_probe.c - the script in selftest's pods, and what its output means. */
#include "selftest.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/map.h"

#define UUID_MARK "(UUID: "

/* GKE mounts the driver under /usr/local/nvidia. */
const char selftest_probe_script[] =
    "export PATH=$PATH:/usr/local/nvidia/bin LD_LIBRARY_PATH=/usr/local/nvidia/lib64\n"
    "[ \"$NVIDIA_VISIBLE_DEVICES\" != all ] || echo '#all'\n"
    "for file in /dev/nvidia[0-9]*; do [ ! -e \"$file\" ] || echo '#file'; done\n"
    "if command -v nvidia-smi >/dev/null; then echo '#smi'; nvidia-smi -L 2>&1; fi\n"
    "echo; echo '#end'\n"
    "trap exit TERM; sleep 3600 & wait\n";

struct reader {
	struct shk_arena *arena;
	struct selftest_probe probe;
	struct shk_map seen;
	size_t cap;
};

/* nvidia-smi lists a MIG slice below its GPU, which the container cannot use. */
static void add_uuid(struct reader *r, const char *text, size_t len)
{
	const char *uuid = shk_arena_strndup(r->arena, text, len);
	struct selftest_probe *probe = &r->probe;
	bool is_mig = shk_str_starts(uuid, "MIG-");

	if (!is_mig && (probe->is_mig || !shk_str_starts(uuid, "GPU-")))
		return;
	if (is_mig && !probe->is_mig)
		probe->n_uuids = 0;
	probe->is_mig = is_mig;
	if (!shk_map_add(&r->seen, uuid, 0))
		return;
	probe->uuids =
	    shk_arena_grow(r->arena, probe->uuids, probe->n_uuids, &r->cap, sizeof *probe->uuids);
	probe->uuids[probe->n_uuids++] = uuid;
}

/* As GPU Feature Discovery writes a name: without punctuation, and with dashes for blanks. */
static const char *product_of(const char *name, const char *end, struct shk_arena *arena)
{
	char *product = shk_arena_strndup(arena, name, (size_t)(end - name));
	size_t n = 0;

	for (const char *at = name; at < end; at++) {
		if (*at == ' ' && n > 0 && product[n - 1] != '-')
			product[n++] = '-';
		else if (!strchr(" ()[],/", *at))
			product[n++] = *at;
	}
	product[n - (n > 0 && product[n - 1] == '-')] = '\0';
	return product;
}

/* "GPU 0: NVIDIA A100-SXM4-40GB (UUID: GPU-5d5b)" or "  MIG 1g.5gb Device 0: (UUID: MIG-c6d4)" */
static void read_smi_line(struct reader *r, const char *line)
{
	const char *mark = strstr(line, UUID_MARK);
	const char *colon = strchr(line, ':');

	if (!mark) {
		r->probe.other = *r->probe.other ? r->probe.other : line;
		return;
	}
	if (!r->probe.model && shk_str_starts(line, "GPU ") && colon < mark)
		r->probe.model = product_of(colon + 1, mark, r->arena);
	mark += strlen(UUID_MARK);
	add_uuid(r, mark, strcspn(mark, ")"));
}

bool selftest_probe_read(const char *log, struct shk_arena *arena, struct selftest_probe *ret_probe)
{
	struct reader r = {.arena = arena, .probe.other = ""};
	const char *line = "";

	shk_map_init(&r.seen, arena, 0);
	while (strcmp(line, "#end") != 0) {
		size_t len = strcspn(log, "\n");

		if (log[len] == '\0')
			return false;
		line = shk_arena_strndup(arena, log, len);
		log += len + 1;
		r.probe.asks_for_all |= strcmp(line, "#all") == 0;
		r.probe.n_device_files += strcmp(line, "#file") == 0;
		r.probe.has_smi |= strcmp(line, "#smi") == 0;
		if (*line != '#')
			read_smi_line(&r, line);
	}
	*ret_probe = r.probe;
	return true;
}
