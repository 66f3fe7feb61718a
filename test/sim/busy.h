/* busy.h - scenes of a busy site that follows the guide. */
#ifndef SHIKIRI_TEST_SIM_BUSY_H
#define SHIKIRI_TEST_SIM_BUSY_H

#include "scene.h"

/* Returns false, and adds nothing, if the seed is not one of its own. */
bool scene_make_busy(struct scene *scene);

#endif
