/* resource_plan.h - what the custom resources change in the documents that are in force.
 *
 * Each resource is accepted or rejected by itself. The plan depends only on the resources and the
 * edition, so the order in which they arrived does not matter. No I/O. */
#ifndef SHIKIRI_STATE_RESOURCE_PLAN_H
#define SHIKIRI_STATE_RESOURCE_PLAN_H

#include "shikiri/mirror/edition.h"
#include "shikiri/state/command.h"
#include "shikiri/wire/custom_resource.h"

struct shk_resource_entry {
	enum shk_document_kind kind;
	struct shk_custom_resource resource;
	const struct shk_document *document; /* NULL: the resource has a fault */

	/* The verdict, for the condition Ready. The plan sets it, in its arena. */
	const char *reason;
	const char *message;
};

struct shk_resource_set {
	struct shk_resource_entry **entries; /* all resources of the kinds that have a CRD */
	size_t n;
	/* By kind. NULL: its resources are not known. "": the CRD is gone or being deleted. */
	const char *crd_uids[SHK_DOCUMENT_KIND_COUNT];
};

/* The result borrows from all three arguments. It changes
 * nothing if it has no owners: every document that it changes is among them. */
struct shk_resources_input shk_resource_plan(const struct shk_edition *edition,
					     const struct shk_resource_set *set,
					     struct shk_arena *arena);

#endif
