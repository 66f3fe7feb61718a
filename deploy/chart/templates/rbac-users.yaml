{{- if ne .Values.topology "advise" }}
# Permissions to authenticate admin API callers, and unbound roles for users: deploy/chart/README.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikirid-callers
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shikirid-callers
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shikirid-callers
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shikirid
  namespace: kube-system
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-admin
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [shikiri.dev]
  resources: ["*"]
  verbs: ["*"]
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-auditor
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [shikiri.dev]
  resources: ["*"]
  verbs: [get, list]
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-tenant-admin
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [shikiri.dev]
  resources: [tenants, quotas]
  verbs: [get, tune]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-metrics
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-connect
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [shikiri-ca]
  verbs: [get]
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [shikirid]
  verbs: [get]
{{- if include "shikiri.leaderElection" . }}
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [shikirid]
  verbs: [get]
{{- end }}
{{- end }}
