{{- if include "shikiri.leaderElection" . }}
# Owns the leader's EndpointSlice, so that Helm removes both.
apiVersion: coordination.k8s.io/v1
kind: Lease
{{ include "shikiri.metadata" "shikirid" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "shikiri.metadata" "shikirid-leader-election" }}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [shikirid], verbs: [get, update]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [create]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], resourceNames: [shikiri], verbs: [get, update]}
# OpenShift requires this for a pod's address. Other clusters have no such subresource.
- {apiGroups: [discovery.k8s.io], resources: [endpointslices/restricted], resourceNames: [shikiri], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "shikiri.metadata" "shikirid-leader-election" }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shikirid-leader-election}
subjects:
- {kind: ServiceAccount, name: shikirid, namespace: shikiri-system}
---
# RBAC cannot limit create to a name, or an EndpointSlice to one Service.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: shikirid-leader-election
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: shikiri-system}
    resourceRules:
    - {apiGroups: [coordination.k8s.io], apiVersions: [v1], resources: [leases], operations: [CREATE]}
    - {apiGroups: [discovery.k8s.io], apiVersions: [v1], resources: [endpointslices], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: is-shikirid
    expression: "request.userInfo.username == 'system:serviceaccount:shikiri-system:shikirid'"
  validations:
  - expression: >-
      request.resource.resource == 'leases' ? object.metadata.name == 'shikirid' :
      object.metadata.name == 'shikiri' &&
      object.metadata.?labels[?'kubernetes.io/service-name'].orValue('') == 'shikiri'
    message: "shikirid may only write its own Lease and EndpointSlice"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: shikirid-leader-election
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  policyName: shikirid-leader-election
  validationActions: [Deny]
---
# Lists every replica for Prometheus.
apiVersion: v1
kind: Service
{{ include "shikiri.metadata" "shikiri-metrics" }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: shikirid
  publishNotReadyAddresses: true
  ports:
  - {name: admin, port: 8444, targetPort: admin}
{{- end }}
