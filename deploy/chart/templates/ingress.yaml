{{- if (.Values.ingress).enabled }}
{{- $values := .Values.ingress }}
{{- $host := required "ingress.enabled needs ingress.host" $values.host }}
{{- $config := mergeOverwrite (include "shikiri.daemonConfig" . | fromYaml) (.Values.daemon.config | default dict) }}
{{- $methods := toString $config.auth }}
{{- if or (eq .Values.topology "advise") (contains "none" $methods) (not (regexMatch "kube|token" $methods)) }}
{{- fail "ingress.enabled needs authentication: use topology second or default, and keep kube or token, without none, in daemon.config.auth" }}
{{- end }}
{{- if not $config.adminTlsCert }}
{{- fail "ingress.enabled needs TLS on the admin port: remove daemon.config.adminTlsCert" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "shikiri.metadata" "shikiri" }}
  {{- with $values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $values.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  # Users send tokens, and browsers keep the session's cookie only over HTTPS.
  tls:
  - hosts: [{{ quote $host }}]
    {{- with $values.tlsSecret }}
    secretName: {{ quote . }}
    {{- end }}
  rules:
  - host: {{ quote $host }}
    http:
      # Only what the dashboard requests, and never the extender's port.
      paths:
      {{- range $path, $type := dict "/readyz" "Exact" "/ui" "Prefix" "/apis" "Prefix" }}
      - path: {{ $path }}
        pathType: {{ $type }}
        backend: {service: {name: shikiri, port: {name: admin}}}
      {{- end }}
{{- end }}
