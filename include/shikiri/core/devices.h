/* devices.h - GPUs that DRA gives out (Dynamic Resource Allocation): what DeviceClasses name,
 * ResourceSlices list and ResourceClaims hold. Plain data; cel.h evaluates the selectors. */
#ifndef SHIKIRI_CORE_DEVICES_H
#define SHIKIRI_CORE_DEVICES_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/core/placement.h"

#define SHK_CLASS_PREFIX "deviceclass.resource.kubernetes.io/"
#define SHK_CLAIMS_MAX   32  /* of a pod that can be valid */
#define SHK_CLAIMS_KEPT  256 /* what runs may have more */
/* Separates the CEL expressions of a list of selectors, which is kept as one string. */
#define SHK_NEXT_SELECTOR "\x1e"

/* A DeviceClass. All names by which pods ask for it are one: that under which it counts. */
struct shk_device_class {
	const char *name;
	const char *resource;  /* extendedResourceName, else the prefix and its name */
	const char *selectors; /* NULL: none; "": they cannot be read */
	const char *fault;
	bool matches_gpu; /* these two: among the devices seen so far (device_classes.h) */
	bool matches_other;
};

enum shk_attribute_type {
	SHK_ATTRIBUTE_UNKNOWN = 0, /* a list, or text that is not printable ASCII */
	SHK_ATTRIBUTE_BOOL,
	SHK_ATTRIBUTE_INT,
	SHK_ATTRIBUTE_STRING,
	SHK_ATTRIBUTE_VERSION,
	SHK_ATTRIBUTE_CAPACITY,
};

/* An attribute or a capacity of a device, as it is published. */
struct shk_attribute {
	const char *name;
	const char *value;
	enum shk_attribute_type type;
};

#define SHK_VALID_VALUES_MAX 10 /* as in the API */

/* The requestPolicy of one capacity of a shared device. Zeroed, it accepts any amount. */
struct shk_request_policy {
	int64_t default_amount;
	int64_t min;
	int64_t max; /* these two: 0 if there is none */
	int64_t step;
	int64_t values[SHK_VALID_VALUES_MAX]; /* ascending */
	size_t n_values;
};

struct shk_request_policies {
	struct shk_request_policy shares;
	struct shk_request_policy memory_mib;
};

/* What a request takes of a shared device. */
struct shk_consumption {
	int32_t shares;
	int32_t memory_mib;
};

/* One device of a ResourceSlice; of an allocation what the ledger keeps: the first six. */
struct shk_device {
	const char *driver;
	const char *pool;
	const char *name;
	const char *uuid;    /* for an on-demand MIG slice, that of its GPU */
	const char *product; /* as labels write it, with dashes; "" unknown */
	const char *profile; /* of a MIG slice, in resource spelling; "" for a card */
	const char *type;
	const char *card;               /* UUID of the card that it is, or is cut from */
	const char *pci_bus_id;         /* NULL if not published */
	const struct shk_taint *taints; /* only those that prevent allocation */
	size_t n_taints;
	int64_t memory_mib;
	int64_t shares;    /* so many may be had of it; 0: nobody counts them */
	uint32_t units;    /* of the card's memory, a bit each: who shares one excludes the other */
	bool is_shared;    /* by several at once, without a wall */
	bool is_virtual;   /* a vGPU that counts as shared; set only among a node's devices */
	bool has_counters; /* it may overlap with other devices */
	uint64_t digest;   /* shk_cel_digest; 0: it is like no other device */
	const struct shk_attribute *attributes;
	size_t n_attributes;
	const struct shk_request_policies *policies; /* of a shared device; NULL: both are zeroed */
};

struct shk_slice {
	const char *name;
	const char *resource_version;
	const char *node;
	const char *driver;
	const char *pool;
	int64_t generation; /* of the pool: older ones don't count */
	const struct shk_device *devices;
	size_t n_devices;
	const char *fault;
};

/* --- ResourceClaims -------------------------------------------------------------------------- */

/* One request, or one of its alternatives. Exact requests for the same devices are merged. Those
 * with adminAccess are left out, here and below: they cost nothing and hold nothing. */
struct shk_device_ask {
	const char *resource;  /* the prefix and the class */
	int64_t count;         /* 0: all that the node has */
	bool is_alternative;   /* to the one before it */
	const char *selectors; /* as in a class */
	const struct shk_toleration *tolerations;
	size_t n_tolerations;
	struct shk_consumption capacity; /* capacity.requests; 0: not stated */
};

/* A device that was given for a request. */
struct shk_device_result {
	const char *resource; /* of the request, as above */
	const char *driver;
	const char *pool;
	const char *device;
	int64_t shares; /* these two of one that is shared; 0 not stated */
	int64_t memory_mib;
	uint64_t selectors_hash; /* shk_str_hash of the request's; 0: none, or unknown */
};

struct shk_resource_claim {
	const char *uid;
	const char *namespace_;
	const char *name;
	const char *resource_version;
	const struct shk_device_ask *asks;
	size_t n_asks;
	uint64_t digest;      /* of the asks; 0: they are like no others */
	bool is_template;     /* each pod that names it gets a claim of its own */
	bool has_constraints; /* such as matchAttribute */
	bool has_more_asks;   /* than can be kept: nobody needs so many sorts */
	bool is_hidden;       /* all are, from us: this stands for any of them, and has nothing */
	bool is_allocated;
	const struct shk_device_result *results;
	size_t n_results;
	const char *const *users; /* uids of pods for which it is reserved */
	size_t n_users;
	const char *fault;
};

typedef void shk_claim_visitor(void *visitor, const struct shk_resource_claim *claim);

/* Where a view has them. */
struct shk_claims {
	/* NULL: none of that name was shown. */
	const struct shk_resource_claim *(*find)(const void *context, const char *namespace_,
						 const char *name);
	/* Visits each claim, in any order. */
	void (*each)(const void *context, shk_claim_visitor *visit, void *visitor);
	const void *context;
};

#endif
