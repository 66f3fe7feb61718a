/* devices.h - GPUs that DRA gives out: news of them, and claims that keep what nobody may use. */
#ifndef SHIKIRI_STATE_DEVICES_H
#define SHIKIRI_STATE_DEVICES_H

#include "step.h"

enum shk_status shk_device_classes_take(struct shk_step *step, const struct shk_fact *facts,
					size_t n, struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_slices_take(struct shk_step *step, const struct shk_fact *facts, size_t n,
				struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_claims_take(struct shk_step *step, const struct shk_fact *facts, size_t n,
				struct shk_error *err) SHK_MUST_CHECK;
/* A list of a DRA kind is complete, and its objects have been taken; or it was refused. */
enum shk_status shk_dra_list_ended(struct shk_step *step, const struct shk_fact *fact,
				   struct shk_error *err) SHK_MUST_CHECK;
/* A claim as the API server has it, whoever said so. */
enum shk_status shk_claim_seen(struct shk_step *step, const struct shk_resource_claim *claim,
			       struct shk_error *err) SHK_MUST_CHECK;

/* Drivers, classes or slices have changed: of what pods have more may be known by now. */
enum shk_status shk_devices_review(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

/* A bind was refused, and with it what DRA had given the pod. Its scheduler takes back the
 * reservation but not the devices: nobody else gets them, and the pod gets the same again. So we
 * take them back once they are reserved for nobody. */
void shk_claims_stick(struct shk_step *step, const struct shk_pod *pod);
/* After a restart it may have been any pod that waits. */
void shk_claims_recall(struct shk_live *live, const struct shk_edition *edition, int64_t now_ms);
/* After a failed bind, the watch may still show the devices of that attempt. This returns the next
 * claim that the pod's new bind must read itself, or NULL. */
const char *shk_claim_to_reread(struct shk_step *step, const struct shk_pod *pod);
void shk_claims_tick(struct shk_step *step);

#endif
