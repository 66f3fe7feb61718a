/* verbs.h - the verbs, one file each. */
#ifndef SHIKIRICTL_VERBS_H
#define SHIKIRICTL_VERBS_H

#include "cli.h"

extern const struct cli_verb cli_verb_apply;
extern const struct cli_verb cli_verb_assess;
extern const struct cli_verb cli_verb_audit;
extern const struct cli_verb cli_verb_certs;
extern const struct cli_verb cli_verb_completion;
extern const struct cli_verb cli_verb_cordon;
extern const struct cli_verb cli_verb_create;
extern const struct cli_verb cli_verb_delete;
extern const struct cli_verb cli_verb_describe;
extern const struct cli_verb cli_verb_diff;
extern const struct cli_verb cli_verb_doctor;
extern const struct cli_verb cli_verb_dry_run;
extern const struct cli_verb cli_verb_edit;
extern const struct cli_verb cli_verb_evict;
extern const struct cli_verb cli_verb_explain;
extern const struct cli_verb cli_verb_export;
extern const struct cli_verb cli_verb_get;
extern const struct cli_verb cli_verb_import;
extern const struct cli_verb cli_verb_ledger;
extern const struct cli_verb cli_verb_map;
extern const struct cli_verb cli_verb_move;
extern const struct cli_verb cli_verb_policy;
extern const struct cli_verb cli_verb_probe;
extern const struct cli_verb cli_verb_recommend;
extern const struct cli_verb cli_verb_release;
extern const struct cli_verb cli_verb_replay;
extern const struct cli_verb cli_verb_resume;
extern const struct cli_verb cli_verb_scheduler_config;
extern const struct cli_verb cli_verb_selftest;
extern const struct cli_verb cli_verb_set;
extern const struct cli_verb cli_verb_support_bundle;
extern const struct cli_verb cli_verb_suspend;
extern const struct cli_verb cli_verb_top;
extern const struct cli_verb cli_verb_ui;
extern const struct cli_verb cli_verb_uncordon;
extern const struct cli_verb cli_verb_ungate;
extern const struct cli_verb cli_verb_usage;
extern const struct cli_verb cli_verb_waste;
extern const struct cli_verb cli_verb_version;
extern const struct cli_verb cli_verb_whoami;

/* explain_pod.c: the part of explain that asks the daemon. */
enum cli_exit cli_explain_pod(struct cli *cli);

enum cli_exit cli_import_mig_config(struct cli *cli);
enum cli_exit cli_recommend_sharing(struct cli *cli);

/* top.c: the table of one tenant's subtenants; NULL: of all. */
enum cli_exit cli_top_subtenants(struct cli *cli, const char *tenant);

/* empty.c: If the answer has no items, it warns of -n shikiri-system, and of a --node or a tenant
 * that does not exist. tenant is the one that the request was filtered by, or NULL. */
void cli_warn_if_empty(struct cli *cli, const struct shk_value *answer, const char *tenant);

/* watch.c: shows it once, or with --watch until something fails. */
enum cli_exit cli_watch(struct cli *cli, enum cli_exit (*show)(struct cli *cli));

/* complete.c: what could stand in the place of the last word, as the scripts of completion ask for
 * it. Never says a word on stderr. */
enum cli_exit cli_complete(struct cli *cli, int argc, char **argv,
			   const struct cli_verb *const *verbs, size_t n_verbs);

/* top_pods.c */
enum cli_exit cli_top_pods(struct cli *cli);

#endif
