# Generated from deploy/chart by deploy/generate-manifests.sh.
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shikiri-scheduler
  namespace: shikiri-system
  labels:
    app.kubernetes.io/name: shikiri-scheduler
    app.kubernetes.io/part-of: shikiri
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: shikiri-scheduler
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shikiri-scheduler
        app.kubernetes.io/part-of: shikiri
      annotations:
        checksum/config: fb5e5f87c6126116fc7953083fb6e5b083c43939873960cb22c3d36be8e1b223
    spec:
      serviceAccountName: shikiri-scheduler
      schedulerName: default-scheduler
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-cluster-critical
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      tolerations:
      - effect: NoSchedule
        key: node-role.kubernetes.io/control-plane
        operator: Exists
      containers:
      - name: kube-scheduler
        # Must match the API server's minor version.
        image: registry.k8s.io/kube-scheduler:v1.36.3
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
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: config
          mountPath: /etc/shikiri/config
          readOnly: true
        - name: tls
          mountPath: /etc/shikiri/tls
          readOnly: true
      volumes:
      - name: config
        configMap:
          name: shikiri-scheduler
      - name: tls
        secret:
          secretName: "shikiri-client"
          defaultMode: 0440
