/* anomalies.h - where an exporter contradicts what a node should hold. Pure. */
#ifndef SHIKIRI_TELEMETRY_ANOMALIES_H
#define SHIKIRI_TELEMETRY_ANOMALIES_H

#include "shikiri/telemetry/samples.h"

/* Fills in the sample's anomalies, and when its devices were last held. before is the node's
 * previous sample, or NULL after a long gap. A failed scrape changes nothing. */
void shk_anomalies_track(const struct shk_sample_input *input, const struct shk_node_sample *before,
			 struct shk_node_sample *sample);

#endif
