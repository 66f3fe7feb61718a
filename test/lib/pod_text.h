/* pod_text.h - fragments of pod specs with inter-pod constraints, as JSON with single quotes. */
#ifndef SHIKIRI_TEST_POD_TEXT_H
#define SHIKIRI_TEST_POD_TEXT_H

#include <string.h>

#include "shikiri/base/arena.h"

#define APP(name)       "'labelSelector':{'matchLabels':{'app':'" name "'}}"
#define TERM(key, rest) "{'topologyKey':'" key "'," rest "}"
#define REQUIRES(kind, terms)                                                                      \
	"'affinity':{'" kind "':{'requiredDuringSchedulingIgnoredDuringExecution':[" terms "]}},"
#define NEAR(key, rest)  REQUIRES("podAffinity", TERM(key, rest))
#define APART(key, rest) REQUIRES("podAntiAffinity", TERM(key, rest))
#define SPREAD(key, rest)                                                                          \
	"'topologySpreadConstraints':[" TERM(                                                      \
	    key, "'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule'," rest) "],"
#define PORT(fields) "'initContainers':[{'restartPolicy':'Always','ports':[{" fields "}]}],"

static inline char *double_quoted(char *text)
{
	for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\''))
		*quote = '"';
	return text;
}

#endif
