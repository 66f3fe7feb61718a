#include "gpu_conditions.h"

#include <stdio.h>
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
	bool has_other_code;
	bool has_absence;     /* a code that only says that some software is not running */
	bool has_fault_words; /* how EKS's agent, which joins its messages, words a fault */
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

static bool starts_with_any(const char *text, const char *const *prefixes)
{
	for (; *prefixes; prefixes++) {
		if ((*text | ' ') == (**prefixes | ' ') &&
		    strncasecmp(text, *prefixes, strlen(*prefixes)) == 0)
			return true;
	}
	return false;
}

static void read_name(struct codes *codes, const char *at)
{
	/* EKS's agent gives DCGM's codes as numbers; 122 is that of IMEX. */
	static const char *const absences[] = {"DCGM_FR_IMEX_UNHEALTHY", "DCGM_CONNECTIVITY_ERROR",
					       "system with error code 122", NULL};
	static const char *const faults[] = {"double bit",
					     "double-bit",
					     "NVLink error",
					     "page retirement",
					     "were detected",
					     "diagnostic failed",
					     "Fabric Manager status",
					     "fabric health",
					     "fallen off",
					     "system with error code",
					     NULL};
	const char *name = shk_str_starts(at, "ErrorCode:") ? at + strlen("ErrorCode:") : at;

	if (starts_with_any(name, absences))
		codes->has_absence = true;
	else if (shk_str_starts(at, "DCGM_FR_") && !shk_str_starts(at, "DCGM_FR_XID"))
		codes->has_dcgm_error = true;
	else if (name != at)
		codes->has_other_code = true;
	else if (starts_with_any(at, faults))
		codes->has_fault_words = true;
}

static struct codes read_codes(const char *message)
{
	struct codes codes = {.n_xids = 0};

	for (const char *at = message; at && *at; at++) {
		char *end = NULL;

		read_name(&codes, at);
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

/* Whether the condition is evidence apart from its hardware XIDs. */
static bool has_other_fault(const struct codes *codes, const char *reason)
{
	bool is_absence = codes->has_absence || shk_str_equals(reason, "DCGMError") ||
			  shk_str_equals(reason, "DCGMHealthCode122");

	if (codes->has_dcgm_error || codes->n_xids > 0)
		return codes->has_dcgm_error;
	return codes->has_fault_words ||
	       (!codes->has_application_xid && (!is_absence || codes->has_other_code));
}

void gpu_condition_read(const struct gpu_condition *condition, struct shk_gpu_faults *faults,
			struct shk_arena *arena)
{
	if (!reports_fault(condition->type, condition->status))
		return;

	const struct codes codes = read_codes(condition->message);
	struct shk_gpu_fault fault = {.kind = SHK_GPU_FAULT_CONDITION, .gpu = -1};

	(void)snprintf(fault.subject, sizeof fault.subject, "%s=%s", condition->type,
		       condition->status);
	if (has_other_fault(&codes, condition->reason))
		shk_gpu_faults_add(faults, &fault, arena);
	for (size_t i = 0; i < codes.n_xids; i++) {
		fault.code = codes.xids[i];
		shk_gpu_faults_add(faults, &fault, arena);
	}
}
