#include "shikiri/base/bundle.h"

#include <string.h>

#include "shikiri/base/subprocess.h"

#define GZIP_MAGIC "\x1f\x8b"
#define TAR_MS     30000
#define SMALL      ((size_t)1 << 20) /* a policy, or the list of members */
#define CLUSTER    SHK_BUNDLE_DIRECTORY "/" SHK_BUNDLE_CLUSTER
#define POLICY     SHK_BUNDLE_DIRECTORY "/" SHK_BUNDLE_POLICY

/* Members go to stdout, so an archive never writes a file. member NULL: lists them. */
static enum shk_status run_tar(const struct shk_buf *archive, const char *member, size_t max_bytes,
			       struct shk_buf *out, struct shk_error *err)
{
	const char *const argv[] = {"tar", member ? "-xzOf" : "-tzf", "-", member, NULL};
	const struct shk_subprocess call = {argv, {archive->data, archive->len}, max_bytes, TAR_MS};

	return shk_subprocess_run(&call, out, err);
}

/* tar fails alike for a missing member and for a damaged archive, but can list only the former. */
static enum shk_status extract(const struct shk_buf *archive, const char *member, size_t max_bytes,
			       struct shk_buf *out, struct shk_error *err)
{
	struct shk_buf names = {0};
	enum shk_status status = run_tar(archive, member, max_bytes, out, err);

	if (status == SHK_E_NOT_FOUND)
		return shk_error_set(err, SHK_E_IO,
				     "opening a support bundle needs tar; unpack it elsewhere, and "
				     "pass its " SHK_BUNDLE_CLUSTER " and " SHK_BUNDLE_POLICY);
	if (status != SHK_E_INPUT)
		return status ? shk_error_wrap(err, "%s", member) : SHK_OK;
	status = run_tar(archive, NULL, SMALL, &names, err);
	shk_buf_fini(&names);
	if (status)
		return shk_error_set(
		    err, SHK_E_INPUT,
		    "the file is truncated or damaged, or is not a support bundle");
	return SHK_OK;
}

enum shk_status shk_bundle_unpack(struct shk_buf *file, size_t max_bytes, struct shk_buf *policy,
				  struct shk_error *err)
{
	struct shk_buf cluster = {0};
	enum shk_status status;

	if (file->len < strlen(GZIP_MAGIC) ||
	    memcmp(file->data, GZIP_MAGIC, strlen(GZIP_MAGIC)) != 0)
		return SHK_OK;
	status = extract(file, CLUSTER, max_bytes, &cluster, err);
	if (!status && cluster.len == 0)
		status = shk_error_set(
		    err, SHK_E_INPUT,
		    "the archive has no " CLUSTER
		    ": it is no support bundle, or was written without access to the cluster");
	if (!status)
		status = extract(file, POLICY, SMALL, policy, err);
	shk_buf_fini(file);
	*file = cluster;
	return status;
}
