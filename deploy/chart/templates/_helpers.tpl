{{/* Checks that values.schema.json cannot make, or cannot explain. */}}
{{- define "shikiri.validate" -}}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled: false needs a parent chart whose dependency has condition: shikiri.enabled" }}
{{- end }}
{{- if ne .Release.Namespace "shikiri-system" }}
{{- fail "use --namespace shikiri-system: shikirictl and shikirid expect that namespace" }}
{{- end }}
{{- if and (eq .Values.topology "advise") (eq (toString .Values.reclaim) "evict") }}
{{- fail "reclaim: evict needs topology second or default" }}
{{- end }}
{{- if and (eq .Values.topology "advise") .Values.bypass }}
{{- fail "bypass needs topology second or default: with advise, no pod waits for shikirid" }}
{{- end }}
{{- range $name, $spec := .Values.tenants }}
{{- range $unit, $_ := ($spec).quota }}
{{- if not (regexMatch "^(gpuEquivalents|computeSlices|memoryGiB|costPerHour)($|@)|/" $unit) }}
{{- fail (printf "tenants.%s.quota.%s is not a quota unit: use gpuEquivalents, computeSlices, memoryGiB, costPerHour or a resource such as nvidia.com/gpu/H100" $name $unit) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $key, $port := dict "listen" "8443" "adminListen" "8444" }}
{{- with get ($.Values.daemon.config | default dict) $key }}
{{- if not (hasSuffix (print ":" $port) (toString .)) }}
{{- fail (printf "daemon.config.%s must keep port %s, which the pod and the Service declare" $key $port) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and (eq .Values.topology "advise") (eq (toString .Values.repartition) "apply") }}
{{- fail "repartition: apply needs topology second or default" }}
{{- end }}
{{- with .Values.certificates }}
{{- if and (eq .source "job") (or (ne .servingSecret "shikiri-serving") (ne .clientSecret "shikiri-client")) }}
{{- fail "other Secret names need certificates.source existing or cert-manager" }}
{{- end }}
{{- if and .issuerRef (ne .source "cert-manager") }}
{{- fail "certificates.issuerRef needs certificates.source cert-manager" }}
{{- end }}
{{- end }}
{{- end }}

{{- define "shikiri.image" -}}
{{- $repository := required "set image.repository; deploy/image/build.sh builds and pushes the image. On an upgrade, pass all your values or add --reset-then-reuse-values, because Helm drops the others. If helm history shows the last revision as failed, first repeat that upgrade, because that flag skips its values" .Values.image.repository -}}
{{- if regexMatch "[:@][^/]*$" $repository }}
{{- fail "image.repository must not include a tag or digest: use image.tag or image.digest" }}
{{- end -}}
image: {{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* (list ROOT FILE): restarts a pod when its ConfigMap or the source of its CA changes. */}}
{{- define "shikiri.checksum" -}}
{{- $root := first . -}}
{{- $config := include (print $root.Template.BasePath "/" (last .)) $root -}}
{{ pick $root.Values.certificates "source" "issuerRef" | toJson | print $config | sha256sum }}
{{- end }}

{{/* (list ROOT VALUES): the fields that all pods have. They must not depend on the second scheduler. */}}
{{- define "shikiri.podSpec" -}}
{{- $values := (first .).Values -}}
{{- $security := $values.podSecurityContext | default dict -}}
{{- /* OpenShift assigns the IDs from the namespace's range, and rejects others. */ -}}
{{- if (first .).Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- range list "runAsUser" "runAsGroup" "fsGroup" -}}
{{- if eq (get $security . | int) 65532 }}{{ $security = omit $security . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $common := dict "securityContext" $security "priorityClassName" $values.priorityClassName "imagePullSecrets" $values.imagePullSecrets -}}
schedulerName: default-scheduler
{{- range $key, $value := merge $common (pick (last .) "nodeSelector" "tolerations" "affinity") }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "shikiri.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* (list ROOT PATH). In advise mode the admin listener is on loopback, which kubelet cannot reach. */}}
{{- define "shikiri.probe" -}}
{{- if eq (first .).Values.topology "advise" -}}
exec:
  command: [shikirictl, probe, {{ last . }}, --timeout, 4s]
{{- else -}}
httpGet:
  path: /{{ last . }}
  port: admin
  scheme: HTTPS
{{- end }}
{{- end }}

{{/* (list ROOT SECRET) */}}
{{- define "shikiri.tlsVolume" -}}
{{- $values := (first .).Values -}}
secretName: {{ last . | quote }}
defaultMode: 0440
{{- if eq $values.topology "advise" }}
optional: true
{{- else if eq $values.certificates.source "job" }}
# kubelet starts the pod once these keys exist. Only the Job writes issuer, so the pod cannot
# start with an earlier CA that the Job is about to replace.
items:
{{- range list "ca.crt" "tls.crt" "tls.key" "issuer" }}
- {key: {{ . }}, path: {{ . }}}
{{- end }}
{{- end }}
{{- end }}

{{/* The names and addresses of the serving certificate, separated by spaces. */}}
{{- define "shikiri.hosts" -}}
{{ concat (list "shikiri.shikiri-system.svc" .Values.service.clusterIP) .Values.certificates.extraHosts | compact | uniq | join " " }}
{{- end }}

{{/* The metadata of a namespaced object with this name. */}}
{{- define "shikiri.metadata" -}}
metadata:
  name: {{ . }}
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
{{- end }}

{{/* Not empty if the CRDs are installed. With --reuse-values, an upgrade may lack the value. */}}
{{- define "shikiri.customResources" -}}
{{- if and (ne .Values.topology "advise") (ne (toString .Values.customResources) "false") }}true{{ end }}
{{- end }}
