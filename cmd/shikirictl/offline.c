#include "offline.h"

#include <stdlib.h>
#include <string.h>

#include "objects.h"
#include "shikiri/advice/repartition.h"
#include "shikiri/base/bundle.h"
#include "shikiri/base/clock.h"
#include "shikiri/core/device_classes.h"
#include "shikiri/core/document_check.h"
#include "shikiri/core/group_census.h"
#include "shikiri/core/group_size.h"
#include "shikiri/core/limit_check.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/dryrun/plan.h"
#include "shikiri/dryrun/report.h"
#include "shikiri/dryrun/workload.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/repartition.h"
#include "shikiri/wire/report.h"

/* Everything that a view looks at, built once and never changed. */
struct world {
	struct shk_arena *arena;
	struct shk_policy policy;
	struct shk_documents documents;
	struct shk_cluster cluster;
	struct shk_tenancy tenancy;
	struct shk_draft draft;
	struct shk_moment moment;
};

static struct shk_sv text_of(const struct shk_buf *buf)
{
	return (struct shk_sv){buf->data ? buf->data : "", buf->len};
}

/* --- reading --------------------------------------------------------------------------------- */

enum cli_exit cli_read_policy(struct cli *cli, struct shk_policy *ret_policy)
{
	const char *path = cli_value(cli, "policy");
	struct shk_buf text = {0};
	struct shk_error err = {0};
	enum cli_exit exit = CLI_OK;

	shk_policy_default(ret_policy);
	shk_policy_fill_hash(ret_policy);
	if (!path)
		return CLI_OK;
	exit = cli_read_file(path, &text);
	if (exit == CLI_OK &&
	    shk_policy_decode(text_of(&text), &cli->arena, ret_policy, &err) != SHK_OK)
		exit = cli_fail_in(path, &err);
	shk_buf_fini(&text);
	return exit;
}

enum cli_exit cli_read_policy_text(struct cli *cli, struct shk_buf *ret_text)
{
	struct shk_policy policy;
	struct shk_json json;
	enum cli_exit exit = cli_read_policy(cli, &policy);

	if (exit != CLI_OK)
		return exit;
	shk_json_begin(&json, ret_text);
	shk_policy_encode(&policy, &json);
	return CLI_OK;
}

enum cli_exit cli_read_documents(struct cli *cli, const char *path,
				 const struct shk_document **ret_documents, size_t *ret_n)
{
	struct shk_buf text = {0};
	struct shk_error err = {0};
	enum cli_exit exit = cli_read_file(path, &text);

	if (exit == CLI_OK &&
	    shk_documents_decode(text_of(&text), &cli->arena, ret_documents, ret_n, &err) != SHK_OK)
		exit = cli_fail_in(path, &err);
	shk_buf_fini(&text);
	return exit;
}

/* A support bundle brings its policy, which counts unless there is --policy. */
static enum cli_exit read_snapshot(struct cli *cli, const char *path, struct shk_cluster *cluster,
				   struct shk_policy *policy)
{
	struct shk_buf text = {0};
	struct shk_buf bundled = {0};
	struct shk_error err = {0};
	enum cli_exit exit = cli_read_file(path, &text);

	if (exit == CLI_OK && (shk_bundle_unpack(&text, CLI_MAX_INPUT, &bundled, &err) ||
			       shk_cluster_read(text_of(&text), &cli->arena, cluster, &err) ||
			       (bundled.len > 0 && !cli_has(cli, "policy") &&
				shk_policy_decode(text_of(&bundled), &cli->arena, policy, &err))))
		exit = cli_fail_in(path, &err);
	shk_buf_fini(&bundled);
	shk_buf_fini(&text);
	return exit;
}

enum cli_exit cli_read_snapshots(struct cli *cli, struct shk_cluster *cluster,
				 struct shk_policy *ret_policy)
{
	enum cli_exit exit = cli_read_policy(cli, ret_policy);
	unsigned noted_kinds = 0;
	size_t n = 0;
	const char **paths = cli_values(cli, "snapshot", &n);

	for (size_t i = 0; i < n && exit == CLI_OK; i++) {
		exit = read_snapshot(cli, paths[i], cluster, ret_policy);
		if (exit == CLI_OK && cluster->warning)
			cli_say("warning: %s: %s", paths[i], cluster->warning);
	}
	if (exit != CLI_OK || cluster->n_nodes > 0)
		return exit;
	for (size_t i = 0; i < cluster->n_documents; i++) {
		enum shk_document_kind kind = cluster->documents[i].kind;

		if (!(noted_kinds & 1U << kind))
			cli_say("note: %s has a shikiri.dev/v1 %s, which can be given with --apply",
				paths[0], shk_document_kind_name(kind));
		noted_kinds |= 1U << kind;
	}
	cli_say("error: %s: the snapshot has no nodes; create it with `kubectl get "
		"nodes,pods,namespaces,priorityclasses,resourcequotas -A -o json`",
		paths[0]);
	return CLI_DATA;
}

struct collection {
	struct shk_document *items;
	size_t n;
};

/* A document replaces the one of the same kind and name from an earlier file. */
static size_t add_document(struct shk_document *documents, size_t n,
			   const struct shk_document *document)
{
	for (size_t i = 0; i < n; i++) {
		if (documents[i].kind == document->kind &&
		    shk_str_equals(documents[i].name, document->name)) {
			documents[i] = *document;
			return n;
		}
	}
	documents[n] = *document;
	return n + 1;
}

/* from: for who is told that something is wrong with them. */
static enum cli_exit add_documents(struct world *world, const char *from,
				   const struct shk_document *more, size_t n_more,
				   struct collection *collection)
{
	size_t n = collection->n;
	struct shk_document *all = SHK_NEW_ARRAY(world->arena, n + n_more, struct shk_document);

	if (n > 0)
		memcpy(all, collection->items, n * sizeof all[0]);
	for (size_t i = 0; i < n_more; i++) {
		const char *unit = shk_document_strange_unit(&more[i], &world->policy);

		if (unit) {
			cli_say("error: %s: %s" SHK_STRANGE_UNIT, from, unit);
			return CLI_DATA;
		}
		n = add_document(all, n, &more[i]);
	}
	*collection = (struct collection){all, n};
	return CLI_OK;
}

static enum cli_exit add_files(struct cli *cli, struct world *world, const char *option,
			       struct collection *collection)
{
	size_t n_paths = 0;
	const char **paths = cli_values(cli, option, &n_paths);
	enum cli_exit exit = CLI_OK;

	for (size_t i = 0; i < n_paths && exit == CLI_OK; i++) {
		const struct shk_document *more = NULL;
		size_t n_more = 0;

		exit = cli_read_documents(cli, paths[i], &more, &n_more);
		if (exit == CLI_OK)
			exit = add_documents(world, paths[i], more, n_more, collection);
	}
	return exit;
}

static enum cli_exit check_documents(struct world *world)
{
	const char *object = NULL;
	const char *detail = NULL;

	if (shk_documents_conflict(&world->documents, world->arena, &object, &detail)) {
		cli_say("error: %s: %s", object, detail);
		return CLI_DATA;
	}

	const struct shk_warnings warnings =
	    shk_documents_warnings(&world->documents, world->arena);

	for (size_t i = 0; i < warnings.n; i++)
		cli_say("warning: %s", warnings.items[i].text);
	return CLI_OK;
}

static enum cli_exit read_documents(struct cli *cli, struct world *world,
				    const struct shk_rules *asked)
{
	struct collection collection = {0};
	enum cli_exit exit = add_documents(world, "the snapshot", world->cluster.documents,
					   world->cluster.n_documents, &collection);

	if (exit == CLI_OK)
		exit = add_files(cli, world, "apply", &collection);
	if (exit == CLI_OK)
		exit = add_files(cli, world, "with", &collection);
	if (exit == CLI_OK)
		exit = add_documents(world, "/documents", asked->documents, asked->n_documents,
				     &collection);
	if (exit != CLI_OK)
		return exit;
	shk_documents_collect(collection.items, collection.n, world->arena, &world->documents);
	return check_documents(world);
}

/* --- the cluster ----------------------------------------------------------------------------- */

/* Others make way for them, and what they free isn't anybody's. */
static void keep_places(struct world *world)
{
	const struct shk_cluster *cluster = &world->cluster;
	struct shk_hold *claims = SHK_NEW_ARRAY(world->arena, cluster->n_pods, struct shk_hold);
	size_t n = 0;

	for (size_t i = 0; i < cluster->n_pods; i++) {
		const struct shk_pod *pod = &cluster->pods[i];

		n += pod->nominated_node && !pod->node_name && !pod->deleting &&
		     !shk_pod_is_ended(pod) &&
		     shk_hold_claim(&world->draft.view, pod, pod->nominated_node, world->arena,
				    &claims[n]);
	}
	world->moment.holds = claims;
	world->moment.n_holds = n;
}

/* Those of one node stay in the order of the file. */
static int compare_slices(const void *a, const void *b)
{
	const struct shk_slice *x = *(const struct shk_slice *const *)a;
	const struct shk_slice *y = *(const struct shk_slice *const *)b;
	int order = strcmp(x->node, y->node);

	return order ? order : (x > y) - (x < y);
}

static const struct shk_slice **sort_slices(const struct world *world)
{
	size_t n = world->cluster.n_slices;
	const struct shk_slice **slices = SHK_NEW_ARRAY(world->arena, n, const struct shk_slice *);

	for (size_t i = 0; i < n; i++)
		slices[i] = &world->cluster.slices[i];
	if (n > 0)
		qsort(slices, n, sizeof(void *), compare_slices);
	return slices;
}

static const struct shk_node *imagine(const struct world *world, const struct shk_view *rules,
				      const struct shk_node_facts *facts,
				      const struct shk_slice *const *slices)
{
	size_t first = 0;
	size_t end = world->cluster.n_slices;
	size_t n = 0;

	while (first < end) {
		size_t middle = first + (end - first) / 2;

		if (strcmp(slices[middle]->node, facts->name) < 0)
			first = middle + 1;
		else
			end = middle;
	}
	while (first + n < world->cluster.n_slices &&
	       strcmp(slices[first + n]->node, facts->name) == 0)
		n++;
	return shk_view_imagine(rules, facts, slices + first, n, world->arena);
}

static void warn_of_limits(const struct world *world)
{
	const struct shk_limit_check check =
	    shk_limit_check_tenants(&world->draft.view, world->arena);

	for (size_t i = 0; i < check.n_warnings; i++)
		cli_say("warning: %s", check.warnings[i]);
}

static void build(struct world *world)
{
	static const struct shk_books no_books;
	static const struct shk_map no_index;
	const struct shk_cluster *cluster = &world->cluster;
	struct shk_view rules = {
	    .version = 1,
	    .node_index = &no_index,
	    .tenancy = &world->tenancy,
	    .policy = &world->policy,
	    .books = &no_books,
	    .priority_classes = cluster->priority_classes,
	    .n_priority_classes = cluster->n_priority_classes,
	};
	const struct shk_node **nodes =
	    SHK_NEW_ARRAY(world->arena, cluster->n_nodes, const struct shk_node *);

	const struct shk_slice **slices = sort_slices(world);

	rules.network_slices = slices; /* they are sorted first */
	while (rules.n_network_slices < cluster->n_slices && !*slices[rules.n_network_slices]->node)
		rules.n_network_slices++;
	shk_view_add_claims(&rules, cluster->claims, cluster->n_claims, world->arena);
	shk_view_add_native_groups(&rules, cluster->native_groups, cluster->n_native_groups,
				   world->arena);
	shk_view_add_storage(&rules, cluster->storage, cluster->n_storage, world->arena);
	for (enum shk_storage_kind kind = 0; kind < SHK_STORAGE_KINDS; kind++)
		rules.storage.is_listed[kind] =
		    shk_snapshot_lists(cluster->storage, cluster->n_storage, kind);
	world->policy.device_classes = cluster->device_classes;
	world->policy.n_device_classes = cluster->n_device_classes;
	(void)shk_device_classes_learn(&world->policy, slices, cluster->n_slices, world->arena);
	shk_tenancy_build(world->arena, &world->documents, cluster->namespaces,
			  cluster->n_namespaces, &world->tenancy);
	for (size_t i = 0; i < cluster->n_nodes; i++)
		nodes[i] = imagine(world, &rules, &cluster->nodes[i], slices);
	shk_draft_begin(&world->draft, &rules, world->arena);
	shk_draft_nodes(&world->draft, nodes, cluster->n_nodes);
	shk_draft_gpu_conditions(&world->draft);
	shk_draft_pods(&world->draft, cluster->pods, cluster->n_pods, world->moment.now_s);
	keep_places(world);
}

enum cli_exit cli_offline_view(struct cli *cli, const struct shk_cluster *cluster,
			       const struct shk_policy *policy, const struct shk_view **ret_view)
{
	struct world *world = SHK_NEW(&cli->arena, struct world);
	enum cli_exit exit;

	world->policy = *policy;
	world->arena = &cli->arena;
	world->cluster = *cluster;
	world->moment.now_s = shk_clock_wall_s();
	world->policy.allow_unmapped = true;
	exit = read_documents(cli, world, &(struct shk_rules){0});
	if (exit != CLI_OK)
		return exit;
	build(world);
	*ret_view = &world->draft.view;
	return CLI_OK;
}

enum cli_exit cli_read_nodes(struct cli *cli, const struct shk_value **ret_nodes,
			     const struct shk_view **ret_view)
{
	const struct shk_value *list = NULL;
	const struct shk_view *view = NULL;
	struct shk_cluster cluster = {0};
	struct shk_policy policy;
	struct shk_buf text = {0};
	struct shk_json json;
	enum cli_exit exit = cli_has(cli, "snapshot") ? cli_read_snapshots(cli, &cluster, &policy)
						      : cli_get_list(cli, CLI_API "/nodes", &list);

	if (exit == CLI_OK && cli_has(cli, "snapshot"))
		exit = cli_offline_view(cli, &cluster, &policy, &view);
	if (view) {
		cli_list_open(&json, &text);
		for (size_t i = 0; i < view->n_nodes; i++)
			shk_report_node(view, view->nodes[i], &json, NULL);
		exit = cli_list_close(cli, &json, &list);
	}
	if (exit == CLI_OK)
		*ret_nodes = shk_value_get(list, "items");
	if (exit == CLI_OK && ret_view)
		*ret_view = view;
	return exit;
}

/* There is no queue to form the groups, so each needs all the members that it lacks. */
static void count_groups(struct world *world, struct shk_pending_pod *pods, size_t n)
{
	struct shk_view view = world->draft.view;
	struct shk_group_census *census =
	    shk_group_census_new(&view, world->moment.now_s, world->arena);
	struct shk_group_totals *totals = shk_view_total_groups(&view, world->arena);

	for (size_t i = 0; i < n; i++) {
		shk_group_census_add(census, pods[i].pod, pods[i].pod->node_name != NULL);
		shk_group_totals_add(totals, pods[i].pod, +1);
	}
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod *pod = pods[i].pod;
		int64_t size = pod->node_name ? 0 : shk_pod_group_size(&view, pod);

		if (size > 1)
			pods[i].n_together =
			    shk_group_census_count(census, pod, size, size).n_missing;
	}
}

enum cli_exit cli_offline_repartitions(struct cli *cli, const struct shk_value **ret_list)
{
	struct world world = {.arena = &cli->arena, .moment = {.now_s = shk_clock_wall_s()}};
	struct shk_repartition_input input = {.view = &world.draft.view,
					      .now_s = world.moment.now_s};
	struct shk_pending_pod *pods;
	struct shk_repartitions plans;
	struct shk_buf text = {0};
	enum cli_exit exit = cli_read_snapshots(cli, &world.cluster, &world.policy);

	if (exit == CLI_OK)
		exit = read_documents(cli, &world, &(struct shk_rules){0});
	if (exit != CLI_OK)
		return exit;
	build(&world);
	pods = SHK_NEW_ARRAY(world.arena, world.cluster.n_pods, struct shk_pending_pod);
	for (size_t i = 0; i < world.cluster.n_pods; i++)
		pods[input.n_pods++].pod = &world.cluster.pods[i];
	count_groups(&world, pods, input.n_pods);
	input.pods = pods;
	plans = shk_repartition_plan(&input, world.arena);
	shk_repartitions_report(&plans, world.arena, &text);
	return cli_read_back(cli, &text, ret_list);
}

/* --- the dry run ----------------------------------------------------------------------------- */

/* Pods that name shikiri's own scheduler show that it is not registered with the default one. */
static void infer_scheduler(const struct shk_cluster *cluster, struct shk_manifest *manifest)
{
	static const char *const second = SHK_SECOND_SCHEDULER;

	manifest->schedulers = &second;
	for (size_t i = 0; i < cluster->n_pods; i++) {
		if (shk_str_equals(cluster->pods[i].scheduler_name, second))
			manifest->n_schedulers = 1;
	}
}

static int by_namespace(const void *a, const void *b)
{
	return strcmp((*(const struct shk_budget *const *)a)->namespace_,
		      (*(const struct shk_budget *const *)b)->namespace_);
}

static struct shk_plan_cluster plan_cluster(const struct shk_cluster *cluster,
					    struct shk_arena *arena)
{
	const struct shk_pod **pods = SHK_NEW_ARRAY(arena, cluster->n_pods, const struct shk_pod *);
	const struct shk_budget **pdbs =
	    SHK_NEW_ARRAY(arena, cluster->n_budgets, const struct shk_budget *);

	for (size_t i = 0; i < cluster->n_pods; i++)
		pods[i] = &cluster->pods[i];
	for (size_t i = 0; i < cluster->n_budgets; i++)
		pdbs[i] = &cluster->budgets[i];
	qsort(pdbs, cluster->n_budgets, sizeof(void *), by_namespace);
	return (struct shk_plan_cluster){
	    .pods = pods,
	    .n_pods = cluster->n_pods,
	    .pdbs = pdbs,
	    .n_pdbs = cluster->n_budgets,
	    .resource_quotas = cluster->resource_quotas,
	    .n_resource_quotas = cluster->n_resource_quotas,
	};
}

static enum cli_exit plan(struct world *world, struct shk_dry_run_request *request,
			  struct shk_buf *ret_report)
{
	const struct shk_report_basis basis = {.policy_hash = world->policy.hash};
	struct shk_plan plan = {0};
	struct shk_view view;
	size_t granted = shk_view_extend(&world->draft.view, request->hypothetical,
					 request->n_hypothetical, world->arena, &view);

	if (granted < request->n_hypothetical) {
		cli_say("error: /hypotheticalNodes/%zu/like: no node %s", granted,
			request->hypothetical[granted].like);
		return CLI_NOT_FOUND;
	}
	infer_scheduler(&world->cluster, &request->manifest);
	if (!shk_manifest_resolve(&request->manifest, &view, &request->order, world->arena)) {
		cli_say("error: more than %d pods", SHK_DRY_RUN_MAX_PODS);
		return CLI_DATA;
	}
	shk_plan_run(&view, &world->moment, &request->order, world->arena, &plan);
	shk_manifest_annotate(&request->manifest, &plan, world->arena);
	shk_report_plan(&plan, &basis, ret_report);
	return CLI_OK;
}

enum cli_exit cli_offline_dry_run(struct cli *cli, const struct shk_buf *manifests,
				  struct shk_buf *ret_report)
{
	struct world world = {.arena = &cli->arena, .moment = {.now_s = shk_clock_wall_s()}};
	struct shk_dry_run_request request = {0};
	struct shk_error err = {0};
	enum cli_exit exit = shk_dry_run_check_body(manifests, &err) == SHK_OK
				 ? cli_read_snapshots(cli, &world.cluster, &world.policy)
				 : cli_fail(&err);

	if (exit != CLI_OK)
		return exit;

	const struct shk_plan_cluster cluster = plan_cluster(&world.cluster, world.arena);

	if (shk_dry_run_decode_for(
		&cluster,
		(struct shk_dry_run_input){text_of(manifests), true, cli_value(cli, "namespace")},
		world.arena, &request, &err) != SHK_OK)
		return cli_fail(&err);
	if (request.rules.policy)
		world.policy = *request.rules.policy;
	exit = read_documents(cli, &world, &request.rules);
	if (exit != CLI_OK)
		return exit;
	build(&world);
	warn_of_limits(&world);
	return plan(&world, &request, ret_report);
}
