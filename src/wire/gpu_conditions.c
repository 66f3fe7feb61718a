#include "gpu_conditions.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "shikiri/base/names.h"
#include "shikiri/core/gpu_health.h"

#define MAX_XIDS 8

/* Where the codes begin in "ErrorCode:31", "XID-31" or the kernel's "Xid (PCI:0000:3b:00): 31".
 * NULL if the text starts otherwise. */
static const char *skip_keyword(const char *text)
{
	if (shk_str_starts(text, "ErrorCode"))
		return text + strlen("ErrorCode");
	if (strncasecmp(text, "xid", 3) != 0)
		return NULL;
	text += 3;
	if (shk_str_starts(text, " (PCI:"))
		text += 1 + strspn(text + 1, "(PCI:.0123456789abcdefABDEF");
	return text;
}

/* The error codes that a message names. */
struct codes {
	long xids[MAX_XIDS]; /* of hardware, each once */
	size_t n_xids;
	bool has_application_xid;
	bool has_dcgm_error;
};

static void add_xid(struct codes *codes, long xid)
{
	for (size_t i = 0; i < codes->n_xids; i++) {
		if (codes->xids[i] == xid)
			return;
	}
	if (shk_xid_is_from_application(xid))
		codes->has_application_xid = true;
	else if (codes->n_xids < MAX_XIDS)
		codes->xids[codes->n_xids++] = xid;
}

static struct codes read_codes(const char *message)
{
	struct codes codes = {.n_xids = 0};

	for (const char *at = message; at && *at; at++) {
		char *end = NULL;

		if (shk_str_starts(at, "DCGM_FR_") && !shk_str_starts(at, "DCGM_FR_XID"))
			codes.has_dcgm_error = true;
		for (const char *next = skip_keyword(at); next; next = end) {
			long xid = strtol(next + strspn(next, " :=,-)"), &end, 10);

			if (xid <= 0)
				break;
			add_xid(&codes, xid);
		}
	}
	return codes;
}

static bool reports_fault(const char *type, const char *status)
{
	static const struct {
		const char *type;
		const char *status;
	} known[] = {
	    {"AcceleratedHardwareReady", "False"}, /* EKS */
	    {"XidCriticalError", "True"},          /* GKE */
	    {"GPUMissing", "True"},                /* AKS */
	    {"NVLinkStatusInactive", "True"},
	    {"XIDErrors", "True"},
	    {"SysLogsGPUFallenOff", "True"}, /* NVSentinel, like Gpu*Watch */
	    {"SysLogsXIDError", "True"},
	};
	bool is_bad = type && shk_str_starts(type, "Gpu") && shk_str_ends(type, "Watch") &&
		      shk_name_is_label_key(shk_sv(type)) && shk_str_equals(status, "True");

	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		is_bad |=
		    shk_str_equals(type, known[i].type) && shk_str_equals(status, known[i].status);
	return is_bad;
}

const char *gpu_condition_evidence(const char *type, const char *status, const char *message,
				   struct shk_arena *arena)
{
	const char *lines = NULL;

	if (!reports_fault(type, status))
		return NULL;

	const struct codes codes = read_codes(message);

	if (codes.has_dcgm_error || (codes.n_xids == 0 && !codes.has_application_xid))
		lines = shk_arena_printf(arena, "Node condition %s is %s\n", type, status);
	for (size_t i = 0; i < codes.n_xids; i++)
		lines = shk_arena_printf(arena, "%sNode condition %s is %s: XID %ld\n",
					 lines ? lines : "", type, status, codes.xids[i]);
	return lines;
}
