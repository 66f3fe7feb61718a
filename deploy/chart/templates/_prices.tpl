{{/* Fails if the policy would have no prices although a tenant has a limit in cost, which then refuses all its new pods. */}}
{{- define "shikiri.checkPrices" }}
{{- if not (or (.Values.policy.units).pricesPerHour (eq .Values.topology "advise") (hasKey (.Values.daemon.config | default dict) "policy")) }}
{{- $installed := (lookup "v1" "ConfigMap" "shikiri-system" "shikirid").data | default dict }}
{{- $units := ((get $installed "policy.yaml" | fromYaml).spec).units | default dict }}
{{- $specs := dict }}
{{- include "shikiri.addTenantSpecs" (list (include (print .Template.BasePath "/config.yaml") . | fromYaml).data $specs) }}
{{- $limited := dict }}
{{- /* Once the prices are gone, a tenant that the values do not define must not stop an upgrade. */}}
{{- if ne (toJson $units.pricesPerHour) "{}" }}
{{- $before := dict }}
{{- include "shikiri.addTenantSpecs" (list $installed $before) }}
{{- if .Capabilities.APIVersions.Has "shikiri.dev/v1/GPUQuota" }}
{{- /* These show what the API has stored, which a changed spec in the values overwrites. */}}
{{- range (lookup "shikiri.dev/v1" "GPUQuota" "" "").items }}
{{- $tenant := (.status).tenant | default "" }}
{{- $isReplaced := and (hasKey $specs $tenant) (not (deepEqual (get $specs $tenant) (get $before $tenant))) }}
{{- if and (not $isReplaced) (regexMatch `"unit":"cost(PerHour[^"]*)?"` (toJson .status)) }}
{{- $_ := set $limited $tenant true }}
{{- end }}
{{- end }}
{{- end }}
{{- /* A tenant that leaves the values stays in the ledger. */}}
{{- range $name, $spec := $before }}
{{- if and (not (hasKey $specs $name)) (include "shikiri.limitsCost" $spec) }}
{{- $_ := set $limited $name true }}
{{- end }}
{{- end }}
{{- if and (include "shikiri.customResources" .) (.Capabilities.APIVersions.Has "shikiri.dev/v1/Tenant") }}
{{- range (lookup "shikiri.dev/v1" "Tenant" "" "").items }}
{{- if include "shikiri.limitsCost" .spec }}
{{- $_ := set $limited .metadata.name true }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $spec := $specs }}
{{- if include "shikiri.limitsCost" $spec }}
{{- $_ := set $limited $name true }}
{{- end }}
{{- end }}
{{- with $limited }}
{{- $cure := "Give each GPU model a price in policy.units.pricesPerHour (docs/guide/install.md#write-your-values), or remove those limits." }}
{{- /* A policy without the field has shikirid's built-in examples. */}}
{{- $examples := dict "NVIDIA-A100-SXM4-80GB" "3.5" "NVIDIA-GeForce-RTX-4090" "0.8" "NVIDIA-H100-80GB-HBM3" "4.5" "NVIDIA-H200" "6" "NVIDIA-L40S" "1.5" }}
{{- $keep := "%s To keep %s, add this flag, and write the same in your values:\n  --set-json 'policy.units.pricesPerHour=%s'" }}
{{- if $units.pricesPerHour }}
{{- $cure = printf $keep $cure "the installed prices" (toJson $units.pricesPerHour) }}
{{- else if and $installed (kindIs "invalid" $units.pricesPerHour) }}
{{- $cure = printf $keep $cure "the example prices that have applied so far" (toJson $examples) }}
{{- else }}
{{- $cure = printf "%s Before 0.5.0, the chart had these example prices:\n  --set-json 'policy.units.pricesPerHour=%s'" $cure (toJson $examples) }}
{{- end }}
{{- fail (printf "the values set no prices, so nothing was changed. These tenants have a costPerHour limit or a cost budget, so their new pods would stay Pending: %s.\n%s" (include "shikiri.someOf" (keys .)) $cure) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the data of shikirid's ConfigMap and a dict. It adds the specs of the tenants, by name. */}}
{{- define "shikiri.addTenantSpecs" }}
{{- $specs := last . }}
{{- range get (first .) "tenants.yaml" | splitList "\n---\n" }}
{{- $document := fromYaml . }}
{{- if eq (toString $document.kind) "Tenant" }}
{{- $_ := set $specs (toString ($document.metadata).name) $document.spec }}
{{- end }}
{{- end }}
{{- end }}

{{/* It is not empty for a spec that limits the cost of its tenant or of a subtenant. A grant only raises a limit.
It skips a field of the wrong type, which shikirid's check of the values then reports. */}}
{{- define "shikiri.limitsCost" }}
{{- if kindIs "map" . }}
{{- if and (kindIs "map" .budget) (not (kindIs "invalid" .budget.cost)) }}true{{ end }}
{{- if kindIs "map" .quota }}
{{- range $unit, $limit := .quota }}
{{- if and $limit (hasPrefix "costPerHour" $unit) }}true{{ end }}
{{- end }}
{{- end }}
{{- if kindIs "map" .subtenants }}
{{- include "shikiri.limitsCost" .subtenants.default }}
{{- if kindIs "map" .subtenants.overrides }}
{{- range .subtenants.overrides }}{{ include "shikiri.limitsCost" . }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
