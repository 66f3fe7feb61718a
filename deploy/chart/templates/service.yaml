apiVersion: v1
kind: ServiceAccount
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
{{- $needsVolume := or (not (.Values.postgresql).existingSecret) (.Values.postgresql).copy }}
{{- $hasClaim := and $needsVolume (not .Values.storage.existingClaim) }}
{{- /* `helm template` finds nothing, not even kube-system. */}}
{{- if and $hasClaim (lookup "v1" "Namespace" "" "kube-system") }}
{{- $live := lookup "v1" "PersistentVolumeClaim" "shikiri-system" "shikiri-ledger" }}
{{- if .Values.bypass }}
{{- /* --wait would wait for an unbound claim. Helm keeps a claim that is left out. */}}
{{- $hasClaim = eq (toString ($live.status).phase) "Bound" }}
{{- else if not (or $live .Values.storage.storageClassName .Values.storage.volumeName) }}
{{- include "shikiri.requireDefaultStorage" . }}
{{- end }}
{{- end }}
{{- if $hasClaim }}
---
# The ledger needs local or block storage: SQLite's locks are unreliable on network file systems.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shikiri-ledger
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
spec:
  {{- if or .Values.storage.storageClassName .Values.storage.volumeName }}
  storageClassName: {{ .Values.storage.storageClassName | default "" | quote }}
  {{- end }}
  {{- with .Values.storage.volumeName }}
  volumeName: {{ quote . }}
  {{- end }}
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: {{ .Values.storage.size }}
{{- end }}
{{- if include "shikiri.ledgerIdLease" . }}
---
# shikirid annotates this with its ledger's ID, and so notices a lost volume.
apiVersion: coordination.k8s.io/v1
kind: Lease
{{ include "shikiri.metadata" "shikiri-ledger" }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: shikiri
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
  {{- with and (.Values.ingress).enabled .Values.ingress.serviceAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.service.clusterIP }}
  {{- /* The API server would refuse a new address only after Helm had changed other objects. */}}
  {{- $current := ((lookup "v1" "Service" "shikiri-system" "shikiri").spec).clusterIP | default . }}
  {{- if ne $current . }}
  {{- fail (printf "the address of the Service shikiri cannot change: set service.clusterIP to %s" $current) }}
  {{- end }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector:
    app.kubernetes.io/name: shikirid
    {{- if include "shikiri.leaderElection" . }}
    # Matches no pod: the leader writes its own EndpointSlice. If an upgrade removed the selector
    # instead, Kubernetes would keep the previous endpoints forever.
    shikiri.dev/endpoints: written-by-leader
    {{- end }}
  # An unready shikirid rejects pods with a reason and nudges them later. A refused connection
  # would put them into the scheduler's backoff.
  publishNotReadyAddresses: true
  ports:
  - name: extender
    port: 8443
    targetPort: extender
  - name: admin
    port: 8444
    targetPort: admin
