/* predictions.h - compares dry runs, available GPUs and fixes with what then happens. */
#ifndef SHIKIRI_TEST_SIM_PREDICTIONS_H
#define SHIKIRI_TEST_SIM_PREDICTIONS_H

#include "world.h"

enum { COMPARES_DRY_RUNS = 1, COMPARES_ALL }; /* values of compares_dry_runs */

/* The workloads come one by one and stay, and nothing else happens. */
void scene_make_quiet(struct scene *scene, int compares);
void scene_add_predictions(struct scene *scene);

void predictions_note_creation(const struct pod *pod);
void predictions_step(void);
int predictions_next_ms(void);

#endif
