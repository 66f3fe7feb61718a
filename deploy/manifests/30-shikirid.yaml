# Generated from deploy/chart by deploy/generate-manifests.sh.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/name: shikirid
    app.kubernetes.io/part-of: shikiri
spec:
  replicas: 1
  # The ledger has one writer: the old pod stops before the new one starts.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: shikirid
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shikirid
        app.kubernetes.io/part-of: shikiri
      annotations:
        checksum/config: 700ac15436507e86d9f358588ee74203ff5a45a45a0af29ebee2564e594e6c6a
    spec:
      serviceAccountName: shikirid
      terminationGracePeriodSeconds: 20
      schedulerName: default-scheduler
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
              - key: nvidia.com/gpu.present
                operator: NotIn
                values:
                - "true"
            weight: 100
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
      - name: shikirid
        image: shikiri:0.5.0
        imagePullPolicy: IfNotPresent
        command: [shikirid, --config, /etc/shikiri/config/config.yaml]
        ports:
        - name: extender
          containerPort: 8443
        - name: admin
          containerPort: 8444
        startupProbe:
          httpGet:
            path: /livez
            port: admin
            scheme: HTTPS
          periodSeconds: 5
          timeoutSeconds: 5
          failureThreshold: 17280 # a day, because a ledger migration that is killed starts over
        livenessProbe:
          httpGet:
            path: /livez
            port: admin
            scheme: HTTPS
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: /readyz
            port: admin
            scheme: HTTPS
          periodSeconds: 10
          timeoutSeconds: 5
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 100m
            memory: 64Mi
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
        - name: ledger
          mountPath: /var/lib/shikiri
      volumes:
      - name: config
        configMap:
          name: shikirid
      - name: tls
        secret:
          secretName: "shikiri-serving"
          defaultMode: 0440
      - name: ledger
        persistentVolumeClaim:
          claimName: "shikiri-ledger"
