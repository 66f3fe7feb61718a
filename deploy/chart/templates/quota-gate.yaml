{{- if .Values.quotaGate }}
{{- $version := include "shikiri.mutatingApi" . }}
{{- if eq .Values.topology "advise" }}{{ fail "quotaGate needs topology second or default" }}{{ end }}
{{- if not $version }}
{{- fail "quotaGate needs MutatingAdmissionPolicy to add the gate: use Kubernetes 1.36 or later, or enable its v1beta1 API (docs/reference/admission.md)" }}
{{- end }}
{{- if hasKey (.Values.daemon.config | default dict) "quotaGate" }}{{ fail "remove daemon.config.quotaGate: quotaGate sets it" }}{{ end }}
{{- $labels := "labels: {app.kubernetes.io/part-of: shikiri}" }}
{{- $argo := "argocd.argoproj.io/sync-options: Prune=false, argocd.argoproj.io/compare-options: IgnoreExtraneous" }}
{{- $keep := printf "annotations: {helm.sh/resource-policy: keep, %s}" $argo }}
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicy
metadata: {name: shikiri-quota-gate, {{ $labels }}}
spec:
  failurePolicy: Fail
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
  {{- include "shikiri.hasContainers" . }}
  - name: can-be-gated
    expression: >-
      object.spec.?nodeName.orValue('') == '' &&
      !object.spec.?schedulingGates.orValue([]).exists(gate, gate.name == 'shikiri.dev/quota')
  variables:
  - name: pod
    expression: "dyn(object)"
  - name: cards
    expression: {{ include "shikiri.celList" .Values.policy.resources.cards }}
  {{- include "shikiri.gpuVariables" . }}
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        !variables.mayHoldGPUs ? [] : size(variables.pod.spec.?schedulingGates.orValue([])) > 0 ?
        [JSONPatch{op: 'add', path: '/spec/schedulingGates/-', value: {'name': 'shikiri.dev/quota'}}] :
        [JSONPatch{op: 'add', path: '/spec/schedulingGates', value: [{'name': 'shikiri.dev/quota'}]}]
---
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: shikiri-quota-gate
  {{ $labels }}
  {{- if .Values.bypass }}
  # Tells shikiri-ungate to remove the gates.
  annotations: {shikiri.dev/bypass: "true"}
  {{- end }}
spec:
  policyName: shikiri-quota-gate
  matchResources:
    {{- if .Values.bypass }}
    # Matches no namespace. The binding stays, because Argo CD does not prune by default.
    namespaceSelector:
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: DoesNotExist}
    {{- else }}
    {{- include "shikiri.guardedNamespaces" . }}
    {{- end }}
---
# Tenants may not remove the gate themselves.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shikiri-quota-gate, {{ $labels }}}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  validations:
  - expression: >-
      !oldObject.spec.?schedulingGates.orValue([]).exists(gate, gate.name == 'shikiri.dev/quota') ||
      object.spec.?schedulingGates.orValue([]).exists(gate, gate.name == 'shikiri.dev/quota') ||
      authorizer.group('').resource('pods').check('patch').allowed()
    message: "removing the gate shikiri.dev/quota requires cluster-wide permission to patch pods"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shikiri-quota-gate, {{ $labels }}}
spec:
  policyName: shikiri-quota-gate
  validationActions: {{ eq .Values.admission.action "Deny" | ternary "[Deny]" "[Warn, Audit]" }}
  matchResources:
    {{- include "shikiri.guardedNamespaces" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: shikirid-quota-gate, {{ $labels }}}
rules:
- {apiGroups: [""], resources: [pods], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: shikirid-quota-gate, {{ $labels }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shikirid-quota-gate}
subjects:
- {kind: ServiceAccount, name: shikirid, namespace: shikiri-system}
---
# Helm and Argo CD keep the objects below, so that they can remove the gates after the ones above are gone.
# A hook cannot: a rollback runs only the hooks of the revision that it returns to.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shikiri-ungate, {{ $labels }}, {{ $keep }}}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  matchConditions:
  - name: is-shikiri
    expression: >-
      request.userInfo.username in ['system:serviceaccount:shikiri-system:shikirid',
      'system:serviceaccount:shikiri-system:shikiri-ungate']
  variables:
  - name: specs
    expression: "[dyn(oldObject.spec), dyn(object.spec)]"
  - name: metadata
    expression: "[dyn(oldObject.metadata), dyn(object.metadata)]"
  {{- include "shikiri.mutatedKeysVariable" . }}
  validations:
  - expression: >-
      variables.specs.all(spec, spec.all(key, key == 'schedulingGates' ||
      variables.specs[0][?key] == variables.specs[1][?key])) &&
      variables.metadata.all(metadata, metadata.all(key, key in ['managedFields', 'generation'] ||
      variables.metadata[0][?key] == variables.metadata[1][?key] || key in variables.mutatedKeys)) &&
      object.spec.?schedulingGates.orValue([]).map(gate, gate.name) ==
      oldObject.spec.?schedulingGates.orValue([]).map(gate, gate.name).filter(name, name != 'shikiri.dev/quota')
    message: "shikiri may only remove the scheduling gate shikiri.dev/quota"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shikiri-ungate, {{ $labels }}, {{ $keep }}}
spec:
  policyName: shikiri-ungate
  validationActions: [Deny]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: shikiri-ungate, namespace: shikiri-system, {{ $labels }}, {{ $keep }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: shikiri-ungate, {{ $labels }}, {{ $keep }}}
rules:
- {apiGroups: [""], resources: [pods], verbs: [list, patch]}
- {apiGroups: [admissionregistration.k8s.io], resources: [mutatingadmissionpolicybindings], resourceNames: [shikiri-quota-gate], verbs: [get]}
- {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: [shikirid-quota-gate], verbs: [get]}
- {apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings], resourceNames: [shikiri-ungate], verbs: [delete]}
- {apiGroups: [apps], resources: [deployments], resourceNames: [shikiri-ungate], verbs: [delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: shikiri-ungate, {{ $labels }}, {{ $keep }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shikiri-ungate}
subjects:
- {kind: ServiceAccount, name: shikiri-ungate, namespace: shikiri-system}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shikiri-ungate, namespace: shikiri-system, {{ $labels }}, {{ $keep }}}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: shikiri-ungate}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shikiri-ungate
        app.kubernetes.io/part-of: shikiri
        {{- with .Values.daemon.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.daemon.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: shikiri-ungate
      terminationGracePeriodSeconds: 10
      {{- include "shikiri.podSpec" (list . .Values.daemon) | nindent 6 }}
      containers:
      - name: ungate
        {{- include "shikiri.image" . | nindent 8 }}
        command: [shikirictl, ungate, --after=/apis/{{ $version }}/mutatingadmissionpolicybindings/shikiri-quota-gate]
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 1Gi}
        {{- include "shikiri.containerSecurity" . | nindent 8 }}
{{- end }}
