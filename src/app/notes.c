#include "notes.h"

#include "shikiri/base/log.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/str.h"

struct note_row {
	const char *message;
	const char *event; /* its reason; NULL: none */
	const char *text;  /* of the event; detail comes before it */
	enum shk_log_level level;
	bool warning;
};

static const struct note_row rows[SHK_NOTE_KIND_COUNT] = {
    [SHK_NOTE_PLACED] = {"pod placed", NULL, NULL, SHK_LOG_DEBUG, false},
    [SHK_NOTE_BORROWING] =
	{"pod uses borrowed quota", "GPUBorrowing",
	 "the pod is outside the tenant's guarantee: its GPUs are borrowed and can be reclaimed",
	 SHK_LOG_DEBUG, false},
    [SHK_NOTE_ADOPTED] =
	{"adopted a pod bound without shikiri", "GPUAdopted",
	 "bound without shikiri: usage is counted, but quota and isolation were not checked",
	 SHK_LOG_WARN, true},
    [SHK_NOTE_VOIDED] = {"reservation rolled back", NULL, NULL, SHK_LOG_INFO, false},
    [SHK_NOTE_LINGERS] = {"pod was force-deleted, keeping its allocation", NULL, NULL, SHK_LOG_INFO,
			  false},
    [SHK_NOTE_UNCOUNTED] = {"cannot account for a pod bound without shikiri", NULL, NULL,
			    SHK_LOG_WARN, false},
    [SHK_NOTE_UNRESOLVED] = {"cannot determine the outcome of a Binding, retrying", NULL, NULL,
			     SHK_LOG_WARN, false},
    [SHK_NOTE_UNHEALTHY] = {"node has unhealthy GPUs", "GPUUnhealthy", NULL, SHK_LOG_WARN, true},
    [SHK_NOTE_HEALTHY] = {"node's GPUs are healthy again", "GPUHealthy", NULL, SHK_LOG_INFO, false},
    [SHK_NOTE_FAULT] = {"cannot fully decode an object", NULL, NULL, SHK_LOG_WARN, false},
    [SHK_NOTE_DRA_REFUSED] = {"cannot read a DRA kind, so pods with ResourceClaims wait", NULL,
			      NULL, SHK_LOG_WARN, false},
    [SHK_NOTE_DRA_READABLE] = {"no DRA kind is refused any more", NULL, NULL, SHK_LOG_INFO, false},
    [SHK_NOTE_KUBELET_REFUSED] = {"kubelet rejected a pod, backing off from the node", NULL, NULL,
				  SHK_LOG_WARN, false},
};

static void tell_pod(const struct shk_note *note, const struct note_row *row, struct shk_feed *feed)
{
	struct shk_kube_request event = {
	    .namespace_ = note->namespace_,
	    .name = note->pod,
	    .uid = note->uid,
	    .reason = row->event,
	    .warning = row->warning,
	};
	struct shk_buf text = {0};

	shk_buf_printf(&text, "%s on %s: %s", note->detail, note->node, row->text);
	event.message = text.data;
	(void)shk_feed_event(feed, &event); /* events are lost first */
	shk_buf_fini(&text);
}

static void tell_node(const struct shk_note *note, const struct note_row *row,
		      struct shk_feed *feed)
{
	const struct shk_kube_request event = {
	    .is_about_node = true,
	    .namespace_ = "default", /* where events about cluster-scoped objects belong */
	    .name = note->node,
	    .uid = note->uid,
	    .reason = row->event,
	    .message = note->detail,
	    .warning = row->warning,
	};

	(void)shk_feed_event(feed, &event); /* the metric and the log say the same */
}

static void count(enum shk_note_kind kind)
{
	if (kind == SHK_NOTE_ADOPTED)
		shk_metric_count(SHK_C_PODS_ADOPTED, 0);
	if (kind == SHK_NOTE_VOIDED)
		shk_metric_count(SHK_C_RESERVATIONS_VOIDED, 0);
	if (kind == SHK_NOTE_KUBELET_REFUSED)
		shk_metric_count(SHK_C_KUBELET_REFUSED, 0);
}

void shk_notes_tell(const struct shk_note *notes, size_t n, struct shk_feed *feed)
{
	for (size_t i = 0; i < n; i++) {
		const struct shk_note *note = &notes[i];
		const struct note_row *row = &rows[note->kind];

		count(note->kind);
		shk_log(row->level, row->message, "namespace", note->namespace_, "pod", note->pod,
			"uid", note->uid, "node", note->node, "detail", note->detail, NULL);
		if (row->event && !note->pod)
			tell_node(note, row, feed);
		else if (row->event && feed)
			tell_pod(note, row, feed);
	}
}
