# Generated from deploy/chart by deploy/generate-manifests.sh.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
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
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: v1
kind: Service
metadata:
  name: shikiri
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  selector:
    app.kubernetes.io/name: shikirid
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
---
# shikirid annotates this with its ledger's ID, and so notices a lost volume.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: shikiri-ledger
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
