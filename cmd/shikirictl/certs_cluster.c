#include "certs_cluster.h"

#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "shikiri/base/clock.h"
#include "shikiri/kube/object.h"
#include "shikiri/wire/json.h"

#include "certificate.h"

#define NAMESPACE    "shikiri-system"
#define CA_NAME      "shikiri-ca"
#define TIMEOUT_MS   30000L
#define CA_WARNING_S (INT64_C(30) * 86400)
#define REPLACE_CA   "next: see \"Replace the CA\" in docs/reference/certificates.md"

struct session {
	struct cli *cli;
	struct shk_kube_config config;
	struct pki_pair ca;
	const char *ca_pem; /* NULL until the CA is stored */
};

static enum cli_exit open_session(struct session *session)
{
	const struct shk_kube_source service_account = {0};
	struct shk_error err;

	if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
		abort();
	if (!shk_kube_config_in_cluster(NULL))
		return cli_usage("--secrets and --publish-ca work only in a pod with a service "
				 "account; elsewhere use --dir");
	return shk_kube_config_load(&service_account, &session->config, &err) ? cli_fail(&err)
									      : CLI_OK;
}

static void close_session(struct session *session)
{
	pki_pair_fini(&session->ca);
	shk_kube_config_fini(&session->config);
	curl_global_cleanup();
}

static enum cli_exit call_api(struct session *session, const char *resource, const char *name,
			      const char *patch, const struct shk_value **ret_object)
{
	struct shk_arena *arena = &session->cli->arena;
	const struct shk_kube_object_request request = {
	    .path =
		shk_arena_printf(arena, "/api/v1/namespaces/" NAMESPACE "/%ss/%s", resource, name),
	    .description = shk_arena_printf(arena, "%s " NAMESPACE "/%s", resource, name),
	    .merge_patch = patch,
	    .user_agent = CLI_NAME,
	    .timeout_ms = TIMEOUT_MS,
	};
	struct shk_value *object = NULL;
	struct shk_error err;

	if (shk_kube_object_send(&session->config, &request, &object, &err) != SHK_OK)
		return cli_fail(&err);
	*ret_object = cli_keep(session->cli, object);
	return CLI_OK;
}

/* Moves GnuTLS' output into the arena. */
static char *take_text(struct session *session, gnutls_datum_t *datum)
{
	char *text = shk_arena_strndup(&session->cli->arena,
				       datum->data ? (const char *)datum->data : "", datum->size);

	gnutls_free(datum->data);
	return text;
}

static gnutls_datum_t datum_of(char *text)
{
	return (gnutls_datum_t){(unsigned char *)text, (unsigned)strlen(text)};
}

/* Returns "" for a missing key. */
static char *read_key(struct session *session, const struct shk_value *secret, const char *key)
{
	const char *text = shk_value_string(shk_value_get(shk_value_get(secret, "data"), key));
	gnutls_datum_t encoded = datum_of(shk_arena_strdup(&session->cli->arena, text ? text : ""));
	gnutls_datum_t decoded = {0};

	if (gnutls_base64_decode2(&encoded, &decoded) != 0)
		decoded = (gnutls_datum_t){0};
	return take_text(session, &decoded);
}

static bool read_pair(struct session *session, const struct shk_value *secret,
		      struct pki_pair *ret_pair)
{
	gnutls_datum_t certificate = datum_of(read_key(session, secret, "tls.crt"));
	gnutls_datum_t key = datum_of(read_key(session, secret, "tls.key"));

	return pki_read(&certificate, &key, ret_pair) == 0;
}

/* The resourceVersion is a precondition, so two runs cannot both create a CA. */
static int write_patch(struct session *session, const struct shk_value *secret,
		       const struct pki_pair *pair, struct shk_buf *out)
{
	gnutls_datum_t certificate = {0};
	gnutls_datum_t key = {0};
	struct shk_json json;
	int error = pki_print(pair, &certificate, &key);

	if (error)
		return error;
	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "resourceVersion",
			shk_value_string_at(secret, "metadata.resourceVersion"));
	shk_json_object_end(&json);
	shk_json_object(&json, "stringData");
	shk_json_string(&json, "tls.crt", take_text(session, &certificate));
	shk_json_string(&json, "tls.key", take_text(session, &key));
	if (session->ca_pem) {
		shk_json_string(&json, "ca.crt", session->ca_pem);
		shk_json_string(&json, "issuer", CA_NAME); /* the chart's pods wait for this key */
	}
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	return 0;
}

/* Stores a new key and certificate, and updates *secret. */
static enum cli_exit issue(struct session *session, const char *name, const struct pki_wish *wish,
			   const struct shk_value **secret)
{
	struct pki_pair pair = {0};
	struct shk_buf patch = {0};
	enum cli_exit exit = CLI_FAILURE;
	int error = pki_make(wish, wish->use == PKI_CA ? NULL : &session->ca, &pair);

	if (!error)
		error = write_patch(session, *secret, &pair, &patch);
	if (error)
		cli_say("error: cannot issue %s: %s", name, gnutls_strerror(error));
	else
		exit = call_api(session, "secret", name, patch.data, secret);
	if (exit == CLI_OK)
		shk_buf_printf(&session->cli->out, "secret/%s issued\n", name);
	shk_buf_fini(&patch);
	pki_pair_fini(&pair);
	return exit;
}

/* An existing CA is never replaced: kube-scheduler reads it only at startup. */
static enum cli_exit sync_ca(struct session *session, const struct pki_wish *wish)
{
	const struct shk_value *secret = NULL;
	enum cli_exit exit = call_api(session, "secret", CA_NAME, NULL, &secret);

	if (exit == CLI_OK && shk_value_size(shk_value_get(secret, "data")) == 0)
		exit = issue(session, CA_NAME, wish, &secret);
	if (exit != CLI_OK)
		return exit;
	if (!read_pair(session, secret, &session->ca) ||
	    gnutls_x509_crt_get_ca_status(session->ca.certificate, NULL) <= 0) {
		cli_say("error: secret " CA_NAME ": tls.crt and tls.key are not a CA and its key");
		cli_say(REPLACE_CA);
		return CLI_DATA;
	}
	if (pki_expiry_s(&session->ca) < shk_clock_wall_s() + CA_WARNING_S) {
		cli_say("error: secret " CA_NAME ": the CA has less than 30 days left");
		cli_say(REPLACE_CA);
		return CLI_DATA;
	}
	session->ca_pem = read_key(session, secret, "tls.crt");
	return CLI_OK;
}

static enum cli_exit sync_leaf(struct session *session, const char *name, struct pki_wish wish)
{
	const struct shk_value *secret = NULL;
	struct pki_pair pair = {0};
	enum cli_exit exit = call_api(session, "secret", name, NULL, &secret);

	if (exit != CLI_OK)
		return exit;
	if (wish.until_s > pki_expiry_s(&session->ca))
		wish.until_s = pki_expiry_s(&session->ca);
	if (shk_str_equals(read_key(session, secret, "issuer"), CA_NAME) &&
	    shk_str_equals(read_key(session, secret, "ca.crt"), session->ca_pem) &&
	    read_pair(session, secret, &pair) && pki_is_current(&pair, &wish, &session->ca))
		shk_buf_printf(&session->cli->out, "secret/%s unchanged\n", name);
	else
		exit = issue(session, name, &wish, &secret);
	pki_pair_fini(&pair);
	return exit;
}

static enum cli_exit publish(struct session *session, const char *pem)
{
	const struct shk_value *config_map = NULL;
	struct shk_buf patch = {0};
	struct shk_json json;
	enum cli_exit exit;

	shk_json_begin(&json, &patch);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "data");
	shk_json_string(&json, "ca.crt", pem);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	exit = call_api(session, "configmap", CA_NAME, patch.data, &config_map);
	if (exit == CLI_OK)
		shk_buf_puts(&session->cli->out, "configmap/" CA_NAME " published\n");
	shk_buf_fini(&patch);
	return exit;
}

enum cli_exit certs_sync_secrets(struct cli *cli, const struct certs_spec *spec)
{
	struct session session = {.cli = cli};
	enum cli_exit exit = open_session(&session);

	if (exit == CLI_OK)
		exit = sync_ca(&session, &spec->ca);
	if (exit == CLI_OK)
		exit = sync_leaf(&session, "shikiri-serving", spec->server);
	if (exit == CLI_OK)
		exit = sync_leaf(&session, "shikiri-client", spec->client);
	if (exit == CLI_OK)
		exit = publish(&session, session.ca_pem);
	close_session(&session);
	return exit;
}

static enum cli_exit read_public_pem(const char *path, struct shk_buf *pem)
{
	int64_t end_s = 0;
	enum cli_exit exit = cli_certificate_end(path, &end_s); /* fails unless it parses */

	if (exit == CLI_OK)
		exit = cli_read_file(path, pem);
	if (exit != CLI_OK || (pem->len > 0 && !strstr(pem->data, "PRIVATE KEY")))
		return exit;
	cli_say("error: %s: must be a file of certificates without a private key", path);
	return CLI_DATA;
}

enum cli_exit certs_publish_ca(struct cli *cli, const char *path)
{
	struct session session = {.cli = cli};
	struct shk_buf pem = {0};
	enum cli_exit exit = read_public_pem(path, &pem);

	if (exit == CLI_OK) {
		exit = open_session(&session);
		if (exit == CLI_OK)
			exit = publish(&session, pem.data);
		close_session(&session);
	}
	shk_buf_fini(&pem);
	return exit;
}
