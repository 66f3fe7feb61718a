# Mounts the ledger's volume for an hour, to restore a backup or remove files: docs/guide/upgrade.md.
# On OpenShift, leave out the fixed IDs: grep -v 65532 ledger-pod.yaml | kubectl apply -f -
apiVersion: v1
kind: Pod
metadata:
  name: shikiri-ledger
  namespace: shikiri-system
  labels:
    app.kubernetes.io/name: shikiri-ledger
  annotations:
    # The same user as shikirid, even if an administrator creates the pod.
    openshift.io/required-scc: restricted-v2
spec:
  nodeSelector: {kubernetes.io/os: linux}
  restartPolicy: Never
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  # The volume attaches to one node, so this pod must run beside shikirid. It matches the term
  # itself, which lets it run anywhere while shikirid is stopped.
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchExpressions:
          - {key: app.kubernetes.io/name, operator: In, values: [shikirid, shikiri-ledger]}
  tolerations:
  - {operator: Exists, effect: NoSchedule}
  containers:
  - name: shell
    image: busybox:1.37
    command: [sleep, "3600"]
    workingDir: /var/lib/shikiri
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    volumeMounts:
    - {name: ledger, mountPath: /var/lib/shikiri}
  volumes:
  - name: ledger
    persistentVolumeClaim: {claimName: shikiri-ledger}
