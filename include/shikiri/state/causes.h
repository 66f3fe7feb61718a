/* causes.h - why nothing is decided: constant texts of a view that isn't ready. */
#ifndef SHIKIRI_STATE_CAUSES_H
#define SHIKIRI_STATE_CAUSES_H

#include "shikiri/kube/leader.h"

#define SHK_CAUSE_UNLISTED   "the cluster has not been listed yet"
#define SHK_CAUSE_UNRESOLVED "Bindings of the last run are being resolved"
#define SHK_CAUSE_RESOURCES  "the custom resources have not been read yet"
#define SHK_CAUSE_OWED       "the ledger is catching up with the cluster"

#endif
