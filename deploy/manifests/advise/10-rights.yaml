# Generated from deploy/chart by deploy/generate-manifests.sh.
---
# shikirid's permissions. deploy/chart/README.md explains each.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikirid
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes, namespaces]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [persistentvolumeclaims, persistentvolumes]
  verbs: [list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csidrivers]
  verbs: [list, watch]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses, podgroups]
  verbs: [list, watch]
- apiGroups: [scheduling.x-k8s.io, scheduling.volcano.sh]
  resources: [podgroups]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
  verbs: [list, watch]
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceslices]
  verbs: [list, watch]
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shikirid
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shikirid
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shikirid
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
