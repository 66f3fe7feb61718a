{{- include "shikiri.validate" . -}}
{{- include "shikiri.validateLedger" . -}}
{{- include "shikiri.checkPrices" . -}}
{{- $database := .Values.postgresql | default dict -}}
{{- $elects := include "shikiri.leaderElection" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/name: shikirid
    app.kubernetes.io/part-of: shikiri
  {{- if .Values.bypass }}
  annotations: {shikiri.dev/bypass: "true"}
  {{- end }}
spec:
  replicas: {{ if .Values.bypass }}0{{ else }}{{ include "shikiri.replicas" . }}{{ end }}
  {{- if $elects }}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  {{- else }}
  # The ledger has one writer: the old pod stops before the new one starts.
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: shikirid
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shikirid
        app.kubernetes.io/part-of: shikiri
        {{- with .Values.daemon.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "shikiri.checksum" (list . "config.yaml") }}
        {{- if $database.existingSecret }}
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: ledger
        {{- end }}
        {{- with .Values.daemon.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: shikirid
      terminationGracePeriodSeconds: 20
      {{- include "shikiri.replicaPodSpec" (list . .Values.daemon "shikirid") | nindent 6 }}
      containers:
      - name: shikirid
        {{- include "shikiri.image" . | nindent 8 }}
        command: [shikirid, --config, /etc/shikiri/config/config.yaml]
        {{- if $elects }}
        args: [--pod-name=$(POD_NAME), --advertise-address=$(POD_IP)]
        {{- end }}
        {{- if $database.existingSecret }}
        env:
        {{- if $elects }}
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        {{- end }}
        - {name: TMPDIR, value: /var/lib/shikiri}
        - {name: SHIKIRI_PG_CREDENTIALS, value: /etc/shikiri/postgresql-credentials}
        {{- include "shikiri.postgresqlEnv" $database | trim | nindent 8 }}
        {{- end }}
        ports:
        - name: extender
          containerPort: 8443
        {{- if ne .Values.topology "advise" }}
        - name: admin
          containerPort: 8444
        {{- end }}
        startupProbe:
          {{- include "shikiri.probe" (list . "livez") | nindent 10 }}
          periodSeconds: 5
          timeoutSeconds: 5
          failureThreshold: 17280 # a day, because a ledger migration that is killed starts over
        livenessProbe:
          {{- include "shikiri.probe" (list . "livez") | nindent 10 }}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          {{- include "shikiri.probe" (list . "readyz") | nindent 10 }}
          periodSeconds: 10
          timeoutSeconds: 5
        resources:
          {{- toYaml .Values.daemon.resources | nindent 10 }}
        {{- include "shikiri.containerSecurity" . | nindent 8 }}
        volumeMounts:
        - name: config
          mountPath: /etc/shikiri/config
          readOnly: true
        - name: tls
          mountPath: /etc/shikiri/tls
          readOnly: true
        - name: ledger
          mountPath: /var/lib/shikiri
        {{- if $database.existingSecret }}
        - {name: postgresql-credentials, mountPath: /etc/shikiri/postgresql-credentials, readOnly: true}
        {{- end }}
        {{- if $database.caSecret }}{{ include "shikiri.postgresqlCAMount" $database | nindent 8 }}{{ end }}
      volumes:
      - name: config
        configMap:
          name: shikirid
      - name: tls
        secret:
          {{- include "shikiri.tlsVolume" (list . .Values.certificates.servingSecret) | nindent 10 }}
      - name: ledger
        {{- if $database.existingSecret }}
        # Holds a backup while it is downloaded.
        emptyDir: {}
        {{- else }}
        persistentVolumeClaim:
          claimName: {{ .Values.storage.existingClaim | default "shikiri-ledger" | quote }}
        {{- end }}
      {{- with $database.existingSecret }}
      - name: postgresql-credentials
        secret:
          secretName: {{ quote . }}
          defaultMode: 0440
          optional: true # the Secret may have no password
          items: [{key: user, path: user}, {key: password, path: password}]
      {{- end }}
      {{- if $database.caSecret }}{{ include "shikiri.postgresqlCAVolume" $database | nindent 6 }}{{ end }}
