/* gpu_quota_text.h - the fields of a GPUQuota that are for people: its columns and its summary. */
#ifndef SHIKIRI_APP_GPU_QUOTA_TEXT_H
#define SHIKIRI_APP_GPU_QUOTA_TEXT_H

#include "gpu_quota_manifest.h"
#include "shikiri/wire/json.h"

const char *shk_gpu_quota_device_type(enum shk_pool_kind kind); /* "whole GPU" */
/* Adds them to the status. */
void shk_gpu_quota_put_text(const struct shk_gpu_quota_content *content, struct shk_arena *arena,
			    struct shk_json *json);

#endif
