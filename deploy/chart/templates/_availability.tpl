{{/* Not empty if the replicas elect a leader. A single one does too, so that scaling is safe. */}}
{{- define "shikiri.leaderElection" -}}
{{- if and (.Values.postgresql).existingSecret (ne .Values.topology "advise") }}true{{ end }}
{{- end }}

{{/* Not empty if the ledger is a SQLite file whose ID shikirid records on a Lease. */}}
{{- define "shikiri.ledgerIdLease" -}}
{{- $config := .Values.daemon.config | default dict }}
{{- $isAdvising := has "advise" (list .Values.topology $config.mode) }}
{{- if not (or (.Values.postgresql).existingSecret $isAdvising $config.snapshot (eq (toString $config.ledger) ":memory:")) }}true{{ end }}
{{- end }}

{{/* `helm upgrade --reuse-values` omits values that the installed chart did not have. */}}
{{- define "shikiri.replicas" -}}
{{ hasKey .Values "replicas" | ternary .Values.replicas 1 }}
{{- end }}

{{- define "shikiri.validateLedger" -}}
{{- $replicas := include "shikiri.replicas" . | int }}
{{- $database := .Values.postgresql | default dict }}
{{- if and (gt $replicas 1) (eq .Values.topology "advise") }}
{{- fail "more than one replica needs topology second or default: with advise, shikirid cannot write a Lease" }}
{{- end }}
{{- if and (gt $replicas 1) (not $database.existingSecret) }}
{{- fail "more than one replica needs a PostgreSQL ledger: set postgresql.existingSecret (docs/reference/high-availability.md)" }}
{{- end }}
{{- if and (or $database.caSecret $database.copy) (not $database.existingSecret) }}
{{- fail "postgresql.caSecret and postgresql.copy need postgresql.existingSecret" }}
{{- end }}
{{- if and (eq (toString $database.verifyHostname) "false") (not $database.caSecret) }}
{{- fail "postgresql.verifyHostname: false needs postgresql.caSecret" }}
{{- end }}
{{- if and $database.copy (gt $replicas 0) }}
{{- fail "postgresql.copy needs replicas: 0" }}
{{- end }}
{{- range $key, $value := .Values.daemon.config }}
{{- $isDatabase := and (eq $key "ledger") (or $database.existingSecret (regexMatch "^postgres(ql)?://" (toString $value))) }}
{{- if or $isDatabase (has $key (list "lease" "endpointSlice" "podName" "advertiseAddress")) }}
{{- fail (printf "remove daemon.config.%s: postgresql.existingSecret sets it" $key) }}
{{- end }}
{{- end }}
{{- /* Daemons with different ledgers must never run together. `helm template` finds no Deployment. */}}
{{- $live := lookup "apps/v1" "Deployment" "shikiri-system" "shikirid" }}
{{- if ($live.spec).replicas }}
{{- $hadDatabase := toJson $live.spec.template.spec.containers | contains "\"PGHOST\"" }}
{{- if or $database.copy (eq $hadDatabase (empty $database.existingSecret)) }}
{{- fail "stop shikirid before you change or copy its ledger: upgrade with your current values and replicas=0 first (docs/reference/high-availability.md)" }}
{{- end }}
{{- end }}
{{- end }}

{{/* Fails if nothing could bind a claim that names no class. */}}
{{- define "shikiri.requireDefaultStorage" -}}
{{- $names := list }}
{{- $canBind := false }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- $names = append $names .metadata.name }}
{{- if toJson .metadata.annotations | contains "kubernetes.io/is-default-class\":\"true\"" }}{{ $canBind = true }}{{ end }}
{{- end }}
{{- if not $canBind }}
{{- range (lookup "v1" "PersistentVolume" "" "").items }}
{{- if and (not .spec.storageClassName) (has (.spec.claimRef).name (list nil "shikiri-ledger")) }}{{ $canBind = true }}{{ end }}
{{- end }}
{{- end }}
{{- if not $canBind }}
{{- fail (printf "the ledger needs a volume, and the cluster has no default StorageClass: set storage.storageClassName (found: %s), storage.volumeName or storage.existingClaim" (join ", " $names | default "none")) }}
{{- end }}
{{- end }}

{{/* libpq's environment variables. These three templates take .Values.postgresql. */}}
{{- define "shikiri.postgresqlEnv" -}}
{{- $keys := dict "PGHOST" "host" "PGPORT" "port" "PGDATABASE" "dbname" "PGUSER" "user" "PGPASSWORD" "password" "PGSSLMODE" "sslmode" }}
{{- if .caSecret }}
{{- $_ := unset $keys "PGSSLMODE" }}
- {name: PGSSLMODE, value: {{ .verifyHostname | toString | eq "false" | ternary "verify-ca" "verify-full" }}}
- {name: PGSSLROOTCERT, value: /etc/shikiri/postgresql/ca.crt}
{{- end }}
{{- range $name, $key := $keys }}
- name: {{ $name }}
  valueFrom:
    secretKeyRef: {name: {{ quote $.existingSecret }}, key: {{ $key }}, optional: {{ has $key (list "port" "password" "sslmode") }}}
{{- end }}
{{- end }}

{{- define "shikiri.postgresqlCAMount" -}}
- {name: postgresql-ca, mountPath: /etc/shikiri/postgresql, readOnly: true}
{{- end }}

{{- define "shikiri.postgresqlCAVolume" -}}
- name: postgresql-ca
  secret:
    secretName: {{ quote .caSecret }}
    # The Secret may also hold the CA's private key.
    items: [{key: ca.crt, path: ca.crt}]
{{- end }}

{{/* (list ROOT VALUES NAME): shikiri.podSpec for a Deployment, with its replicas on different nodes. */}}
{{- define "shikiri.replicaPodSpec" -}}
{{- $values := index . 1 | deepCopy }}
{{- $affinity := $values.affinity | default dict }}
{{- if and (gt (include "shikiri.replicas" (first .) | int) 1) (not (hasKey $affinity "podAntiAffinity")) }}
{{- $_ := include "shikiri.antiAffinity" (last .) | fromYaml | set $affinity "podAntiAffinity" | set $values "affinity" }}
{{- end }}
{{- include "shikiri.podSpec" (list (first .) $values) }}
{{- end }}

{{/* Only pods of one revision repel each other, so a rolling update needs no spare node. */}}
{{- define "shikiri.antiAffinity" -}}
requiredDuringSchedulingIgnoredDuringExecution:
- topologyKey: kubernetes.io/hostname
  labelSelector: {matchLabels: {app.kubernetes.io/name: {{ . }}}}
  matchLabelKeys: [pod-template-hash]
preferredDuringSchedulingIgnoredDuringExecution:
- weight: 50
  podAffinityTerm:
    topologyKey: topology.kubernetes.io/zone
    labelSelector: {matchLabels: {app.kubernetes.io/name: {{ . }}}}
    matchLabelKeys: [pod-template-hash]
{{- end }}
