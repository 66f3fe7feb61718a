{{- with $version := include "shikiri.mutatingPolicyVersion" . }}
{{- $isKyverno := hasPrefix "policies.kyverno.io/" $version }}
# Sends new GPU pods that name the default scheduler to the second scheduler.
apiVersion: {{ $version }}
kind: {{ $isKyverno | ternary "MutatingPolicy" "MutatingAdmissionPolicy" }}
metadata:
  name: shikiri-scheduler-name
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  {{- if $isKyverno }}
  # While Kyverno is down, other pods still start, and shikiri-pods rejects GPU pods without the name.
  failurePolicy: Ignore
  # A changed pod template would be drift for GitOps tools.
  autogen: {podControllers: {controllers: []}}
  {{- else }}
  failurePolicy: Fail
  {{- end }}
  # A webhook may add a GPU request later.
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [CREATE]
      resources: [pods]
    {{- if $isKyverno }}{{ include "shikiri.guardedNamespaces" $ }}{{ end }}
  matchConditions:
  {{- include "shikiri.hasContainers" $ }}
  - name: default-scheduler
    expression: "object.spec.schedulerName == 'default-scheduler' && object.spec.?nodeName.orValue('') == ''"
  variables:
  - name: pod
    expression: "dyn(object)"
  - name: cards
    expression: {{ include "shikiri.celList" $.Values.policy.resources.cards }}
  {{- include "shikiri.gpuVariables" $ }}
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        variables.mayHoldGPUs ?
        [JSONPatch{op: 'replace', path: '/spec/schedulerName', value: 'shikiri-scheduler'}] : []
{{- if not $isKyverno }}
---
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: shikiri-scheduler-name
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  policyName: shikiri-scheduler-name
  matchResources:
    {{- include "shikiri.guardedNamespaces" $ }}
{{- end }}
{{- end }}
