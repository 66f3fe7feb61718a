/* setting_names.h - how a message names a setting, for sites with and without the Helm chart. */
#ifndef SHIKIRI_BASE_SETTING_NAMES_H
#define SHIKIRI_BASE_SETTING_NAMES_H

#define SHK_SETTING(name, chart_value) name " (chart value " chart_value ")"
#define SHK_POLICY_SETTING(field)      SHK_SETTING(field, "policy." field)

#define SHK_EVICTION_SETTING   SHK_SETTING("--reclaim evict", "reclaim: evict")
#define SHK_EXPORTERS_SETTING  SHK_SETTING("--dcgm-pods", "telemetry.exporters")
#define SHK_PRICES_SETTING     SHK_POLICY_SETTING("units.pricesPerHour")
#define SHK_QUOTA_GATE_SETTING SHK_SETTING("--quota-gate", "quotaGate: true")

#endif
