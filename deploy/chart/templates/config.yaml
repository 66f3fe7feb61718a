{{- define "shikiri.daemonConfig" -}}
{{- if eq .Values.topology "advise" }}
mode: advise
listen: 127.0.0.1:8443
adminListen: 127.0.0.1:8444
auth: [none]
{{- else }}
mode: enforce
listen: 0.0.0.0:8443
tlsCert: /etc/shikiri/tls/tls.crt
tlsKey: /etc/shikiri/tls/tls.key
clientCa: /etc/shikiri/tls/ca.crt
clientName: ["system:kube-scheduler"]
adminListen: 0.0.0.0:8444
adminTlsCert: /etc/shikiri/tls/tls.crt
adminTlsKey: /etc/shikiri/tls/tls.key
auth: [kube, cert]
{{- end }}
{{- /* YAML reads an unquoted off as false. */}}
reclaim: {{ .Values.reclaim | default "off" | quote }}
repartition: {{ .Values.repartition | default "off" | quote }}
{{- if include "shikiri.customResources" . }}
customResources: true
{{- end }}
{{- if include "shikiri.namespaceStatus" . }}
namespaceStatus: true
{{- end }}
{{- if .Values.quotaGate }}
quotaGate: true
{{- end }}
{{- with .Values.telemetry }}
{{- with .exporters }}
dcgmPods: {{ toJson . }}
{{- end }}
dcgmInterval: {{ .interval }}
{{- if .podMetrics }}
{{- if not (or .exporters $.Values.daemon.config.dcgmUrl) }}{{ fail "telemetry.podMetrics needs telemetry.exporters" }}{{ end }}
podMetrics: true
{{- end }}
{{- end }}
ledger: {{ empty (.Values.postgresql).existingSecret | ternary "/var/lib/shikiri/ledger.db" "postgresql://" }}
{{- if include "shikiri.ledgerIdLease" . }}
ledgerIdLease: shikiri-system/shikiri-ledger
{{- end }}
{{- if include "shikiri.leaderElection" . }}
lease: shikiri-system/shikirid
endpointSlice: shikiri
{{- end }}
policy: /etc/shikiri/config/policy.yaml
apply: [/etc/shikiri/config/tenants.yaml]
{{- end }}
{{- $policy := eq .Values.topology "second" | ternary (dict "packing" (dict "narrow" true)) dict -}}
{{- $bands := dict -}}
{{- with .Values.preset -}}
{{- $policy = mergeOverwrite $policy ($.Files.Get (printf "presets/%s/policy.yaml" .) | fromYaml).spec -}}
{{- range $.Files.Get (printf "presets/%s/bands.yaml" .) | splitList "\n---\n" -}}
{{- $_ := set $bands (printf "PriorityBand/%s" (fromYaml .).metadata.name) (fromYaml .) -}}
{{- end -}}
{{- end -}}
{{- $policy = deepCopy .Values.policy | mergeOverwrite $policy -}}
{{- /* Without the field, shikirid bills at its example prices. A default in values.yaml would be lost to null or --reuse-values. */ -}}
{{- if kindIs "invalid" ($policy.units).pricesPerHour -}}
{{- $_ := set ($policy.units | default dict) "pricesPerHour" dict | set $policy "units" -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
data:
  config.yaml: |
    apiVersion: shikiri.dev/v1
    kind: DaemonConfiguration
    {{- mergeOverwrite (include "shikiri.daemonConfig" . | fromYaml) .Values.daemon.config | toYaml | nindent 4 }}
  policy.yaml: |
    # Omitted fields have their defaults: docs/reference/policy.md.
    apiVersion: shikiri.dev/v1
    kind: Policy
    metadata: {name: default}
    spec:
      {{- toYaml $policy | nindent 6 }}
  tenants.yaml: |
    # GPU pods in namespaces without a tenant stay Pending.
    {{- range $name, $spec := .Values.tenants }}
    {{- if kindIs "map" $spec }}
    ---
    apiVersion: shikiri.dev/v1
    kind: Tenant
    metadata: {name: {{ quote $name }}}
    spec:
      {{- toYaml $spec | nindent 6 }}
    {{- end }}
    {{- end }}
    {{- range .Values.documents }}
    {{- $_ := unset $bands (printf "%s/%s" .kind (.metadata).name) }}
    ---
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- range $bands }}
    ---
    {{- toYaml . | nindent 4 }}
    {{- end }}
