#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "shikiri/base/clock.h"

#include "door.h"

/* The name in the daemon's certificate: the address is kubectl's. */
#define SERVER     "https://shikiri.shikiri-system.svc:8444"
#define FORWARDING "Forwarding from 127.0.0.1:"
#define READY_MS   30000
#define LEASE_MS   10000

/* Of the port that kubectl chose; 0: it didn't say yet. */
static long port_in(const struct shk_buf *printed)
{
	const char *at = printed->len > 0 ? strstr(printed->data, FORWARDING) : NULL;

	return at && strchr(at, '\n') ? strtol(at + strlen(FORWARDING), NULL, 10) : 0;
}

static long await_port(const struct cli_program *kubectl)
{
	int64_t deadline_ms = shk_clock_boot_ms() + READY_MS;
	struct shk_buf printed = {0};
	size_t before;
	long port;

	do {
		before = printed.len;
		port =
		    cli_program_read(kubectl, true, deadline_ms, &printed) ? port_in(&printed) : 0;
	} while (port == 0 && printed.len > before);
	shk_buf_fini(&printed);
	return port;
}

/* The pod that holds the Lease as "POD_UUID". NULL without a holder, a Lease or the permission. */
static const char *read_leader(struct cli *cli)
{
	const char *const argv[] = {
	    "kubectl",
	    cli_context_flag(cli),
	    "--namespace=shikiri-system",
	    "get",
	    "leases.coordination.k8s.io",
	    "shikirid",
	    "--output=jsonpath={.spec.holderIdentity}",
	    NULL,
	};
	struct shk_buf holder = {0};
	const char *pod = NULL;

	if (cli_program_run_quietly(argv, LEASE_MS, &holder) == 0 && holder.len > 0)
		pod = shk_arena_strndup(&cli->arena, holder.data, strcspn(holder.data, "_"));
	shk_buf_fini(&holder);
	return pod;
}

static bool start_kubectl(struct cli *cli, struct cli_door *door, const char *target)
{
	const char *local_port = door->keeps_port ? strrchr(door->local_url, ':') + 1 : "";
	const char *const argv[] = {
	    "kubectl",
	    cli_context_flag(cli),
	    "--namespace=shikiri-system",
	    "port-forward",
	    "--address=127.0.0.1",
	    target,
	    shk_arena_printf(&cli->arena, "%s:8444", local_port),
	    NULL,
	};
	long port;

	cli_forward_close(door);
	cli_program_start(argv, NULL, &door->forward);
	port = await_port(&door->forward);
	if (port < 1 || port > 65535)
		return false;
	door->connect_to =
	    curl_slist_append(NULL, shk_arena_printf(&cli->arena, "::127.0.0.1:%ld", port));
	if (!door->connect_to)
		abort();
	(void)snprintf(door->local_url, sizeof door->local_url, "https://127.0.0.1:%hu",
		       (unsigned short)port);
	return true;
}

/* If the leader is unknown or its pod is gone, any replica will do: a standby names the leader. */
static enum cli_exit forward_to(struct cli *cli, struct cli_door *door, const char *pod)
{
	bool is_open =
	    pod && start_kubectl(cli, door, shk_arena_printf(&cli->arena, "pod/%s", pod));

	if (!is_open && !start_kubectl(cli, door, "deployment/shikirid")) {
		cli_say("error: kubectl port-forward to shikirid failed: check that kubectl is in "
			"PATH and that you have permission");
		cli_say("next: the ClusterRole shikiri-connect grants the RBAC permissions; if the "
			"pod is not running, wait with: kubectl -n shikiri-system rollout status "
			"deployment/shikirid");
		return CLI_UNREACHABLE;
	}
	door->server = SERVER;
	door->address = door->local_url;
	door->is_https = true;
	door->is_loopback = true;
	door->n_forwards++;
	return CLI_OK;
}

enum cli_exit cli_forward_open(struct cli *cli, struct cli_door *door)
{
	return forward_to(cli, door, read_leader(cli));
}

void cli_forward_renew(struct cli *cli, struct cli_door *door, const char *pod)
{
	if (door->forward.pid != 0)
		door->exit = forward_to(cli, door, pod ? pod : read_leader(cli));
}

void cli_forward_close(struct cli_door *door)
{
	if (door->forward.pid != 0)
		cli_program_stop(&door->forward);
	curl_slist_free_all(door->connect_to);
	door->connect_to = NULL;
}
