{{- if include "shikiri.customResources" . }}
{{- /* The CRDs are templates, because Helm never upgrades those in a chart's crds folder. */}}
{{- $plurals := list }}
{{- $names := list }}
{{- $statuses := list }}
{{- range $path, $_ := .Files.Glob "custom-resources/*.yaml" }}
{{- $plural := base $path | trimSuffix ".yaml" }}
{{- $plurals = append $plurals $plural }}
{{- $names = append $names (printf "%s.shikiri.dev" $plural) }}
{{- $statuses = append $statuses (printf "%s/status" $plural) }}
---
{{ $.Files.Get $path }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikirid-custom-resources
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [shikiri.dev]
  resources: [{{ join ", " $plurals }}]
  verbs: [list, watch]
- apiGroups: [shikiri.dev]
  resources: [{{ join ", " $statuses }}]
  verbs: [patch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [{{ join ", " $names }}]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shikirid-custom-resources
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shikirid-custom-resources
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
---
# The same RBAC verbs authorize the admin API. This keeps each verb from allowing more than it does there.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: shikiri-custom-resources
  labels:
    app.kubernetes.io/part-of: shikiri
    shikiri.dev/revision: "1"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [shikiri.dev]
      apiVersions: [v1]
      operations: [CREATE, UPDATE, DELETE]
      resources: ["*"]
      scope: Cluster
  variables:
  - name: access
    expression: >-
      authorizer.group('shikiri.dev').resource(request.resource.resource)
      .name(object == null ? oldObject.metadata.name : object.metadata.name)
  validations:
  - expression: >-
      request.operation != 'CREATE' || variables.access.check('update').allowed() ||
      variables.access.check('patch').allowed()
    message: "a new resource replaces the document of its name, so creating it also requires update or patch"
    reason: Forbidden
  - expression: >-
      (object != null && object.metadata.?ownerReferences.orValue([]) ==
      (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))) ||
      variables.access.check('delete').allowed()
    message: "deleting a resource, also through a collection or an owner reference, requires delete"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: shikiri-custom-resources
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  policyName: shikiri-custom-resources
  validationActions: [Deny]
{{- end }}
