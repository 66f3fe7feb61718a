{{- if eq .Values.topology "second" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shikiri-scheduler
  namespace: shikiri-system
  labels:
    app.kubernetes.io/name: shikiri-scheduler
    app.kubernetes.io/part-of: shikiri
spec:
  replicas: {{ include "shikiri.replicas" . | int | min 2 | max 1 }}
  selector:
    matchLabels:
      app.kubernetes.io/name: shikiri-scheduler
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shikiri-scheduler
        app.kubernetes.io/part-of: shikiri
        {{- with .Values.scheduler.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "shikiri.checksum" (list . "scheduler-config.yaml") }}
        {{- with .Values.scheduler.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: shikiri-scheduler
      {{- include "shikiri.replicaPodSpec" (list . .Values.scheduler "shikiri-scheduler") | nindent 6 }}
      containers:
      - name: kube-scheduler
        # Must match the API server's minor version.
        {{- $upstream := semver .Capabilities.KubeVersion.Version }}
        {{- /* AKS numbers its long-term support patches from 100. Another repository may have such a tag. */}}
        {{- if and (ge (int $upstream.Patch) 100) (not .Values.scheduler.image.tag) (hasSuffix ".k8s.io/kube-scheduler" .Values.scheduler.image.repository) }}
        {{- fail (printf "Kubernetes publishes no kube-scheduler image for %s: set scheduler.image.tag to its last v%d.%d release" $upstream.Original $upstream.Major $upstream.Minor) }}
        {{- end }}
        image: {{ .Values.scheduler.image.repository }}:{{ .Values.scheduler.image.tag | default (printf "v%d.%d.%d" $upstream.Major $upstream.Minor $upstream.Patch) }}
        command: [kube-scheduler, --config=/etc/shikiri/config/config.yaml]
        ports:
        - name: metrics
          containerPort: 10259
        livenessProbe:
          httpGet:
            path: /livez
            port: metrics
            scheme: HTTPS
          periodSeconds: 10
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet:
            path: /readyz
            port: metrics
            scheme: HTTPS
          periodSeconds: 5
          timeoutSeconds: 15
        resources:
          {{- toYaml .Values.scheduler.resources | nindent 10 }}
        {{- include "shikiri.containerSecurity" . | nindent 8 }}
        volumeMounts:
        - name: config
          mountPath: /etc/shikiri/config
          readOnly: true
        {{- if not .Values.bypass }}
        - name: tls
          mountPath: /etc/shikiri/tls
          readOnly: true
        {{- end }}
      volumes:
      - name: config
        configMap:
          name: shikiri-scheduler
      {{- if not .Values.bypass }}
      - name: tls
        secret:
          {{- include "shikiri.tlsVolume" (list . .Values.certificates.clientSecret) | nindent 10 }}
      {{- end }}
{{- if .Values.networkPolicy.enabled }}
---
# Opens the extender port to this scheduler, and the admin port to labelled namespaces.
# Probes and port-forwards come from the node and are unaffected.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: shikirid
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: shikiri-scheduler
    ports:
    - protocol: TCP
      port: 8443
  - from:
    - namespaceSelector:
        matchLabels:
          shikiri.dev/connects: "true"
    ports:
    - protocol: TCP
      port: 8444
{{- end }}
{{- end }}
