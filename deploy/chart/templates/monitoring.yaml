{{- $values := .Values.monitoring }}
{{- if and (eq .Values.topology "advise") (or $values.serviceMonitor.enabled $values.alerts.enabled) }}
{{- fail "monitoring needs topology second or default: with advise, shikirid listens on loopback only" }}
{{- end }}
{{- if $values.serviceMonitor.enabled }}
# Prometheus scrapes as this account, because a ServiceMonitor's token must come from a Secret.
apiVersion: v1
kind: ServiceAccount
{{ include "shikiri.metadata" "shikiri-scraper" }}
---
apiVersion: v1
kind: Secret
{{ include "shikiri.metadata" "shikiri-scraper" }}
  annotations:
    kubernetes.io/service-account.name: shikiri-scraper
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shikiri-scraper
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shikiri-metrics}
subjects:
- {kind: ServiceAccount, name: shikiri-scraper, namespace: shikiri-system}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "shikiri.metadata" "shikiri" }}
    {{- with $values.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/part-of: shikiri
  {{- if include "shikiri.leaderElection" . }}
      app.kubernetes.io/component: metrics
  # Keeps job="shikiri".
  jobLabel: app.kubernetes.io/part-of
  {{- end }}
  endpoints:
  - port: admin
    scheme: https
    # Per-pod metrics keep their own namespace and pod labels.
    honorLabels: true
    interval: {{ $values.serviceMonitor.interval }}
    authorization:
      credentials: {name: shikiri-scraper, key: token}
    tlsConfig:
      serverName: shikiri.shikiri-system.svc
      ca:
        secret: {name: {{ quote .Values.certificates.servingSecret }}, key: ca.crt}
{{- end }}
{{- if $values.alerts.enabled }}
{{- /* Certificates are renewed with a third of their lifetime left, so short ones must alert later. */}}
{{- $margin := printf "%d * 86400" (div .Values.certificates.days 5 | min 7) }}
{{- $group := (.Files.Get "monitoring/alerts.yaml" | replace "7 * 86400" $margin | fromYaml).groups | first }}
{{- $unknown := $values.alerts.disabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "shikiri.metadata" "shikiri" }}
    {{- with $values.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
  - name: {{ $group.name }}
    rules:
    {{- range $rule := $group.rules }}
    {{- $unknown = without $unknown $rule.alert }}
    {{- if and $.Values.bypass (eq $rule.alert "ShikiriBypassed") }}
    {{- $_ := set $rule "expr" "vector(1)" }}
    {{- end }}
    {{- with $values.alerts.runbookUrl }}
    {{- $_ := set $rule.annotations "runbook_url" (printf "%s#%s" . (lower $rule.alert)) }}
    {{- end }}
    {{- if not (has $rule.alert $values.alerts.disabled) }}{{ list $rule | toYaml | nindent 4 }}{{ end }}
    {{- end }}
{{- with $unknown }}{{ fail (printf "monitoring.alerts.disabled: unknown alert %s" (first .)) }}{{ end }}
{{- end }}
{{- if $values.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
{{ include "shikiri.metadata" "shikiri-dashboard" }}
    {{- with $values.dashboard.labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  shikiri.json: |
    {{- .Files.Get "monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
