/* admin_objects.c - every kind of document through one handler: an edit is an apply of one document
 * that has to be as it was when the caller saw it. */
#include <string.h>

#include "callers.h"
#include "conditions.h"
#include "handlers.h"
#include "paging.h"
#include "router.h"
#include "shikiri/app/workloads.h"
#include "shikiri/wire/edit.h"
#include "shikiri/wire/report.h"

/* What a request is about. */
struct subject {
	enum shk_document_kind kind;
	bool only_quota;  /* of the tenant */
	const char *name; /* NULL: the path is the list's */
};

static struct subject subject_of(const struct shk_exchange *x)
{
	struct subject subject = {
	    .only_quota = strcmp(x->route->schema, "Quota") == 0,
	    .name = x->n_path_params > 0 ? x->path_params[0].value : NULL,
	};
	const char *wanted = subject.only_quota ? "Tenant" : x->route->schema;

	for (int kind = 1; kind < SHK_DOCUMENT_KIND_COUNT; kind++) {
		if (strcmp(shk_document_kind_name((enum shk_document_kind)kind), wanted) == 0)
			subject.kind = (enum shk_document_kind)kind;
	}
	return subject;
}

/* --- showing -------------------------------------------------------------------------------- */

/* Whose it is; NULL: nobody's. */
static const char *owner_of(const struct shk_document *document)
{
	if (document->kind == SHK_DOCUMENT_GRANT)
		return document->grant.tenant;
	return document->kind == SHK_DOCUMENT_TENANT ? document->name : NULL;
}

/* What there is to show it by. */
struct scene {
	struct shk_exchange *x;
	const struct shk_edition *edition; /* reference */
	struct shk_quota_totals *totals;   /* NULL: the cluster isn't known */
	struct shk_pending_counts pending; /* only where tenants are shown */
	struct shk_map blocked;            /* likewise */
};

static struct scene scene_open(struct shk_exchange *x)
{
	struct scene scene = {.x = x, .edition = shk_service_edition(x->service)};
	struct shk_moment moment = shk_service_moment(x->service, scene.edition, &x->arena);

	if (!shk_service_why_unknown(x->service, &x->arena))
		scene.totals =
		    shk_quota_totals_new(shk_service_view(scene.edition), &moment, &x->arena);
	if (strcmp(x->route->schema, "Tenant") == 0)
		scene.pending = shk_service_pending_counts(scene.edition, &x->arena);
	if (scene.totals && scene.pending.index.n > 0)
		scene.blocked = shk_service_blocked_tenants(x->service, scene.edition, &x->arena);
	return scene;
}

static int64_t count_pending(const struct scene *scene, const char *tenant)
{
	uint32_t at;

	if (!scene->pending.pods || !shk_map_find(&scene->pending.index, tenant, &at))
		return 0;
	return scene->pending.pods[at];
}

static struct shk_tenant_facts facts_of(const struct scene *scene, const char *tenant)
{
	return (struct shk_tenant_facts){
	    .pending_pods = count_pending(scene, tenant),
	    .is_blocked = shk_map_find(&scene->blocked, tenant, NULL),
	    .is_owned = shk_service_is_tenant_owned(scene->edition, tenant),
	    .is_deleted = shk_service_is_tenant_deleted(scene->x->service, tenant),
	};
}

static void scene_close(const struct scene *scene)
{
	shk_service_edition_done(scene->x->service, scene->edition);
}

static void show(const struct scene *scene, const struct subject *subject,
		 const struct shk_document *document, struct shk_json *json)
{
	if (subject->only_quota)
		shk_report_quota(scene->totals, &document->tenant, json, NULL);
	else if (subject->kind == SHK_DOCUMENT_TENANT)
		shk_report_tenant(scene->totals, &document->tenant, facts_of(scene, document->name),
				  json, NULL);
	else
		shk_report_document(document, json, NULL);
}

/* The one that the path names, or NULL, also where the caller may not know of it. */
static const struct shk_document *find(const struct scene *scene, const struct subject *subject)
{
	const struct shk_document *document =
	    shk_service_document(scene->edition, subject->kind, subject->name);

	return document && shk_exchange_sees(scene->x, owner_of(document)) ? document : NULL;
}

static void reply_missing(struct shk_exchange *x, const struct subject *subject)
{
	shk_reply_problem(x, SHK_PROBLEM_NOT_FOUND, "there is no %s \"%s\"",
			  shk_document_kind_name(subject->kind), subject->name);
}

static void show_page(const struct scene *scene, const struct subject *subject,
		      struct shk_page *page)
{
	struct shk_exchange *x = scene->x;
	struct shk_json json;
	size_t n;
	const struct shk_document *const *documents =
	    shk_service_documents(scene->edition, subject->kind, &x->arena, &n);

	shk_page_open(x, &json);
	for (size_t i = 0; i < n; i++) {
		if (shk_page_selects(page, shk_document_labels(documents[i])) &&
		    shk_exchange_sees(x, owner_of(documents[i])) &&
		    shk_page_takes(page, documents[i]->name))
			show(scene, subject, documents[i], &json);
	}
	shk_page_close(x, page, &json);
}

void shk_handle_objects(struct shk_exchange *x)
{
	struct subject subject = subject_of(x);
	struct scene scene;
	struct shk_page page;

	if (!shk_page_begin(x, &page))
		return;
	scene = scene_open(x);
	show_page(&scene, &subject, &page);
	scene_close(&scene);
}

void shk_handle_object(struct shk_exchange *x)
{
	struct subject subject = subject_of(x);
	struct scene scene = scene_open(x);
	const struct shk_document *document = find(&scene, &subject);
	struct shk_json json;

	if (document) {
		shk_reply_etag(x, shk_document_meta(document)->resource_version);
		shk_json_begin(&json, shk_reply_json(x, 200));
		show(&scene, &subject, document, &json);
	} else {
		reply_missing(x, &subject);
	}
	scene_close(&scene);
}

/* --- refusing --------------------------------------------------------------------------------- */

static void add_current(const struct scene *scene, const struct subject *subject,
			const struct shk_document *current)
{
	struct shk_buf text = {0};
	struct shk_json json;

	shk_json_begin(&json, &text);
	if (current)
		show(scene, subject, current, &json);
	else
		shk_json_null(&json, NULL);
	shk_reply_add(scene->x, "current", &text);
	shk_buf_fini(&text);
}

/* In its quotes; NULL when there is no document. */
static const char *etag_of(struct shk_exchange *x, const struct shk_document *document)
{
	unsigned long long version =
	    document ? (unsigned long long)shk_document_meta(document)->resource_version : 0;

	return document ? shk_arena_printf(&x->arena, "\"%llu\"", version) : NULL;
}

/* Each says what to do next. */
static void refuse(const struct scene *scene, const struct subject *subject,
		   const struct shk_document *current, enum shk_problem problem)
{
	struct shk_exchange *x = scene->x;
	const char *kind = shk_document_kind_name(subject->kind);
	const char *etag = etag_of(x, current);

	if (problem == SHK_PROBLEM_PRECONDITION_REQUIRED)
		shk_reply_problem(x, problem,
				  "%s \"%s\" exists: send its ETag as If-Match: %s to avoid "
				  "overwriting a concurrent change",
				  kind, subject->name, etag);
	else if (!current)
		shk_reply_problem(x, problem,
				  "%s \"%s\" no longer exists; omit If-Match to create it again",
				  kind, subject->name);
	else
		shk_reply_problem(x, problem,
				  "%s \"%s\" was modified and now has the ETag %s: apply your "
				  "change to \"current\" and retry",
				  kind, subject->name, etag);
	if (problem == SHK_PROBLEM_PRECONDITION_FAILED)
		add_current(scene, subject, current);
}

static enum shk_problem judge(struct shk_exchange *x, const struct shk_document *current)
{
	return shk_conditions_judge(shk_exchange_header(x, "If-Match"),
				    shk_exchange_header(x, "If-None-Match"), etag_of(x, current));
}

/* --- editing ---------------------------------------------------------------------------------- */

/* Kept until the state thread has answered; all of it is in the exchange's arena. */
struct work {
	struct subject subject;
	struct shk_object_meta meta;      /* before; zeroed where there was none */
	const struct shk_document *after; /* of a deletion: as it was */
	bool goes;
};

/* As the ledger has it after this edit, whatever others have done since. */
static struct shk_document result_of(const struct scene *scene, const struct work *work,
				     uint64_t version)
{
	const struct shk_document *current = find(scene, &work->subject);
	struct shk_document shown = *work->after;
	struct shk_object_meta meta = work->meta;

	if (!meta.uid && current)
		meta = *shk_document_meta(current);
	if (!work->goes)
		meta.resource_version = version;
	shk_document_set_meta(&shown, &meta);
	return shown;
}

static void show_result(struct scene *scene, const struct work *work,
			const struct shk_answer *answer)
{
	struct shk_exchange *x = scene->x;
	struct shk_document shown = result_of(scene, work, answer->resource_version);
	struct shk_json json;

	if (work->goes)
		scene->totals = NULL; /* nobody uses it any more */
	shk_json_begin(&json, shk_reply_json(x, answer->created ? 201 : 200));
	show(scene, &work->subject, &shown, &json);
	if (shk_exchange_sees(x, NULL)) /* they speak of the whole cluster */
		shk_reply_add(x, "warnings", &answer->body);
	x->reply.dry_run = shk_exchange_query(x, "dryRun") != NULL;
	x->reply.is_unchanged = answer->is_unchanged;
	if (!work->goes && !x->reply.dry_run)
		shk_reply_etag(x, answer->resource_version);
}

/* Somebody was faster, between our look and the state thread's. */
static void reply_outdated(const struct scene *scene, const struct work *work)
{
	const struct shk_document *current = find(scene, &work->subject);
	enum shk_problem problem = judge(scene->x, current);

	if (scene->x->n_path_params == 0)
		shk_reply_problem(scene->x, SHK_PROBLEM_CONFLICT,
				  "%s \"%s\" already exists: use PATCH or PUT to change it",
				  shk_document_kind_name(work->subject.kind), work->subject.name);
	else if (problem == SHK_PROBLEM_NONE)
		shk_reply_problem(scene->x, SHK_PROBLEM_CONFLICT,
				  "%s \"%s\" was modified concurrently: retry the request",
				  shk_document_kind_name(work->subject.kind), work->subject.name);
	else
		refuse(scene, &work->subject, current, problem);
}

static void finish(struct shk_exchange *x, struct shk_answer *answer)
{
	const struct work *work = x->context;
	struct scene scene;

	if (!answer || answer->status != SHK_OK) {
		shk_reply_answer(x, answer);
		return;
	}
	scene = scene_open(x);
	if (answer->outdated)
		reply_outdated(&scene, work);
	else
		show_result(&scene, work, answer);
	scene_close(&scene);
}

static void submit(struct shk_exchange *x, const struct work *work, bool dry_run)
{
	struct shk_document_edit wanted = {
	    .kind = work->subject.kind,
	    .name = work->subject.name,
	    .canonical = work->goes ? NULL : work->after->canonical,
	    .version = work->meta.resource_version,
	    .dry_run = dry_run,
	    .is_by_tenant_admin = !(x->rights.everywhere & SHK_MAY_EDIT),
	};
	struct work *kept = SHK_NEW(&x->arena, struct work);
	struct shk_caller caller = shk_exchange_caller(x);
	struct shk_answer *answer;

	if (!shk_exchange_unseen_version(x, &wanted.unseen_version))
		return;
	*kept = *work;
	x->context = kept;
	answer = shk_exchange_wait(x, finish);
	if (answer)
		shk_service_edit(x->service, &wanted, &caller, answer);
}

/* Who may edit only what is his is held to that here; else the reply is a problem. */
static bool check_extent(struct shk_exchange *x, const struct shk_document *before,
			 const struct shk_document *after)
{
	if (x->rights.everywhere & SHK_MAY_EDIT)
		return true;
	if (before && shk_edit_only_tunes(before, after))
		return shk_exchange_query(x, "dryRun") || shk_callers_may_tune(x, before->name);
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN,
			  "a tenant admin may only change displayName, members and the subtenants' "
			  "default and overrides, and lower the "
			  "quota; other changes require the role admin, which %s lacks",
			  x->person.user);
	return false;
}

typedef enum shk_status (*decoder)(const struct shk_edit *edit, struct shk_sv text,
				   struct shk_arena *arena,
				   const struct shk_document **ret_document, struct shk_error *err);

/* before: in the edition, which may go before the answer comes, or NULL. */
static void edit(struct shk_exchange *x, struct work *work, const struct shk_document *before,
		 struct shk_sv text, decoder decode)
{
	const struct shk_edit basis = {
	    .kind = work->subject.kind,
	    .name = work->subject.name,
	    .before = before,
	    .only_quota = work->subject.only_quota,
	};
	struct shk_error err;
	bool dry_run;

	if (!shk_exchange_dry_run(x, &dry_run))
		return;
	if (decode(&basis, text, &x->arena, &work->after, &err)) {
		shk_reply_error(x, &err);
		return;
	}
	if (!check_extent(x, before, work->after))
		return;
	work->subject.name = work->after->name;
	if (before) {
		work->meta = *shk_document_meta(before);
		work->meta.uid = shk_arena_strdup(&x->arena, work->meta.uid);
	}
	submit(x, work, dry_run);
}

/* An edit of what the path names. must_exist: there is nothing to do where there is nothing. */
static void edit_named(struct shk_exchange *x, struct work *work, bool must_exist, decoder decode)
{
	struct scene scene = scene_open(x);
	const struct shk_document *before = find(&scene, &work->subject);
	enum shk_problem problem = judge(x, before);

	if (!before && must_exist)
		reply_missing(x, &work->subject);
	else if (problem != SHK_PROBLEM_NONE)
		refuse(&scene, &work->subject, before, problem);
	else
		edit(x, work, before, work->goes ? shk_sv(before->canonical) : shk_exchange_body(x),
		     decode);
	scene_close(&scene);
}

void shk_handle_object_replace(struct shk_exchange *x)
{
	struct work work = {.subject = subject_of(x)};

	edit_named(x, &work, work.subject.only_quota, shk_edit_replace);
}

void shk_handle_object_patch(struct shk_exchange *x)
{
	struct work work = {.subject = subject_of(x)};

	edit_named(x, &work, true, shk_edit_merge);
}

void shk_handle_object_delete(struct shk_exchange *x)
{
	struct work work = {.subject = subject_of(x), .goes = true};

	edit_named(x, &work, true, shk_edit_replace);
}

/* The name stands in the body; one that is taken is found out by the state thread. */
void shk_handle_object_create(struct shk_exchange *x)
{
	struct work work = {.subject = subject_of(x)};

	edit(x, &work, NULL, shk_exchange_body(x), shk_edit_replace);
}
