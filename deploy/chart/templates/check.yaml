{{- /* A hook runs before the release's other objects exist. So this pod has no ServiceAccount of its own, and no
       PriorityClass, which may need the chart's ResourceQuota. */}}
{{- define "shikiri.checkJob" -}}
{{- $daemon := .Values.daemon }}
{{- $pod := omit (include "shikiri.podSpec" (list . $daemon) | fromYaml) "priorityClassName" }}
{{- with $pod.affinity }}{{ $_ := unset . "podAntiAffinity" }}{{ end }}
{{- /* A mesh's sidecar could keep the Job from ending. */}}
{{- $labels := dict "app.kubernetes.io/name" "shikiri-check" "app.kubernetes.io/part-of" "shikiri" "sidecar.istio.io/inject" "false" }}
{{- $annotations := dict "checksum/config" (include "shikiri.checksum" (list . "config.yaml")) "linkerd.io/inject" "disabled" -}}
backoffLimit: 0
# Argo CD would wait forever for a pod that cannot start.
activeDeadlineSeconds: 600
ttlSecondsAfterFinished: 3600
template:
  metadata:
    labels:
      {{- merge $labels ($daemon.podLabels | default dict) | toYaml | nindent 6 }}
    annotations:
      {{- merge $annotations ($daemon.podAnnotations | default dict) | toYaml | nindent 6 }}
  spec:
    restartPolicy: Never
    automountServiceAccountToken: false
    {{- toYaml $pod | nindent 4 }}
    containers:
    - name: check
      {{- include "shikiri.image" . | nindent 6 }}
      command: [shikirid, --config, /etc/shikiri/config/config.yaml, --check-offline]
      {{- if include "shikiri.leaderElection" . }}
      args: [--advertise-address=127.0.0.1] # the configuration needs one
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        requests: {cpu: 10m, memory: 32Mi}
        limits: {memory: 256Mi}
      {{- include "shikiri.containerSecurity" . | nindent 6 }}
      volumeMounts:
      - {name: config, mountPath: /etc/shikiri/config, readOnly: true}
    volumes:
    - name: config
      configMap: {name: shikiri-check}
{{- end }}
{{- /* No pre-rollback: if that fails, Helm leaves the release pending and refuses every upgrade. */}}
{{- define "shikiri.checkHook" -}}
{{ include "shikiri.metadata" . }}
    app.kubernetes.io/name: shikiri-check
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- $startsDaemon := and (not .Values.bypass) (ne (include "shikiri.replicas" .) "0") }}
{{- if and $startsDaemon (ne (toString .Values.checkValues) "false") }}
{{- $job := include "shikiri.checkJob" . }}
apiVersion: v1
kind: ConfigMap
{{ include "shikiri.checkHook" "shikiri-check" }}
    helm.sh/hook-weight: "0"
{{ pick (include (print .Template.BasePath "/config.yaml") . | fromYaml) "data" | toYaml }}
---
# kubectl applies this as an ordinary Job, which is immutable. So its name changes with its spec.
apiVersion: batch/v1
kind: Job
{{ sha256sum $job | trunc 8 | print "shikiri-check-" | include "shikiri.checkHook" }}
    helm.sh/hook-weight: "1"
    {{- /* Before 1.7, Flux's helm-controller crashes when Helm prints a hook's log. */}}
    {{- if not (.Capabilities.APIVersions.Has "helm.toolkit.fluxcd.io/v2") }}
    helm.sh/hook-output-log-policy: hook-failed
    {{- end }}
spec:
  {{- $job | nindent 2 }}
{{- end }}
